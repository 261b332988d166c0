internal import TextFormats

/// The fields that could have each role, judged by the look of their values.
package struct FieldCandidates {
  /// Fields of addresses, and of lists of them.
  package private(set) var addresses: [Int] = []
  /// Other fields that have a value in every line, and not always the same.
  package private(set) var labels: [Int] = []
  package private(set) var sizes: [Int] = []
  package private(set) var agents: [Int] = []
  /// Fields of words such as `HIT`, and fields of `true` and `false` or 0 and 1.
  package private(set) var (cacheWords, flags): ([Int], [Int]) = ([], [])
  /// The values of each field in some lines, without the absent ones.
  package let values: [[String]]
  package let rows: [[String]]

  /// Most fields of one kind that are tried.
  private static let limit = 24

  package init(_ format: LineFormat, lines: [[UInt8]]) {
    rows = format.rows(
      in: lines.dropFirst(format.headerLines).filter { $0 != format.header }.thinned(to: 400, runs: 400))
    values = format.values(in: rows)
    for (index, source) in format.sources.enumerated() where !values[index].isEmpty {
      let (role, values) = (source.role, values[index])
      let isFree = role == .ignored
      let distinct = Set(values)
      let isAddress = FieldRole.forwardedFor.fits(values)
      if isAddress && (isFree || FieldRole.clients.contains(role) || role == .host && !source.isDeclared) {
        addresses.append(index)
      } else if isFree && distinct.count > 1 && isComplete(index) {
        labels.append(index)
      }
      if isFree || FieldRole.sizes.contains(role) || source.isGuess && FieldRole.durations.contains(role) {
        let size = format.sizeReader(field: index)
        let numbers = values.compactMap { $0.withBytes(size) }
        if numbers.count * 2 > rows.count && numbers.count(where: { $0 >= 2000 }) * 10 > numbers.count {
          sizes.append(index)
        }
      }
      if (isFree || role == .agent) && values.mostly(ProgramNames.looksLikeProduct) { agents.append(index) }
      guard isFree || role == .cache else { continue }
      if values.mostly(CacheWords.looksLikeOne) && !agents.contains(index) {
        cacheWords.append(index)
      } else if distinct.count == 2 && values.allSatisfy({ $0.utf8.count <= 5 && CacheWords.answer($0) != .unknown }) {
        flags.append(index)
      }
    }
    for kind in [\Self.addresses, \.labels, \.sizes, \.agents, \.cacheWords, \.flags] {
      self[keyPath: kind] = Array(self[keyPath: kind].prefix(Self.limit))
    }
  }

  /// Whether several fields could have one role, or the lines do not show what the fields hold.
  package func leaveChoice(in format: LineFormat) -> Bool {
    if format.sources.contains(where: \.isProxyHeader) { return true }
    return format.sources.contains { !$0.isDeclared }
      && (sizes.count != 1 || addresses.count > 1 || cacheWords.count + flags.count > 1
        || format.sources.indices.contains { values[$0].isEmpty && format.sources[$0].role == .ignored })
  }

  /// Whether nearly every line has a value for a field.
  package func isComplete(_ field: Int) -> Bool { values[field].count * 20 >= rows.count * 19 }

  package func hasPorts(_ field: Int) -> Bool { !values[field].isEmpty && values[field].mostly(NetworkAddress.hasPort) }
}
