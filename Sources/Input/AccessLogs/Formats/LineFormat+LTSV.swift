internal import TextFormats

extension LineFormat {
  /// The format of labelled tab-separated values (http://ltsv.org); `nil` if most lines are something else.
  init?(labelledLines lines: [[UInt8]]) {
    guard let labels = Self.labels(inMostOf: lines) else { return nil }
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
}
