internal import TextFormats

extension LineFormat {
  /// The format of labelled tab-separated values (http://ltsv.org); `nil` if most lines are something else.
  init?(labelledLines lines: [[UInt8]]) {
    let labelled = lines.compactMap(Self.labels)
    guard labelled.count * 2 > lines.count else { return nil }
    var seen: Set<String> = []
    let labels = Array(labelled.joined().filter { seen.insert($0).inserted }.prefix(1000))
    self.init(
      name: "ltsv", syntax: .labelled, sources: labels.map { FieldSource(.ignored, path: [$0]) }, stampsEnd: false)
    isStampGuessed = true
    let rows = rows(in: lines)
    let values = values(in: rows)
    // By convention, `host` is the client and `vhost` the server.
    if let host = labels.firstIndex(of: "host"), !labels.contains(where: { FieldNames.role(of: $0) == .client }),
      FieldRole.forwardedFor.fits(values[host])
    {
      sources[host].role = .client
    }
    NamedFormat.assignRoles(&self, values: values)
    RoleGuess.completeRoles(&self, rows: rows)
    // Fractions of seconds come from nginx, which stamps the end of a response. Apache stamps its start.
    if isStampGuessed, let duration = index(of: [.seconds]) { stampsEnd = values[duration].contains { $0.has(".") } }
  }

  private static func labels(in line: [UInt8]) -> [String]? {
    var labels: [String] = []
    for field in line.split(separator: 0x09).map({ $0.drop { $0 == 0x20 } }) where !field.isEmpty {
      let label = field.prefix { ($0 | 0x20) &- 0x61 < 26 || $0 &- 0x30 <= 9 || "_.-".utf8.contains($0) }
      guard !label.isEmpty, field.dropFirst(label.count).first == UInt8(ascii: ":") else { return nil }
      labels.append(String(decoding: label, as: UTF8.self))
    }
    return labels.count >= 2 ? labels : nil
  }
}
