internal import TextFormats

/// Guesses what the fields without a known name are, from their values in the first lines.
struct RoleGuess {
  private var format: LineFormat
  private let rows: [[String]]
  private let values: [[String]]

  static func assignRoles(_ format: inout LineFormat, rows: [[String]]) {
    var guess = RoleGuess(format: format, rows: rows, values: format.values(in: rows))
    guess.assignTexts()
    guess.assignNumbers()
    format = guess.format
    format.hasGuessedRoles = true
    for index in format.sources.indices where format.sources[index].role == .ignored {
      format.sources[index].wasEmpty = guess.values[index].isEmpty
    }
  }

  /// Guesses the roles that no name gave, if the log cannot do without them.
  static func completeRoles(_ format: inout LineFormat, rows: [[String]]) {
    if format.missing != nil || !format.has(FieldRole.sizes) { return assignRoles(&format, rows: rows) }
    var guess = RoleGuess(format: format, rows: rows, values: format.values(in: rows))
    guess.assignStatus()
    format = guess.format
  }

  static func assignDuration(_ format: inout LineFormat, rows: [[String]]) {
    var guess = RoleGuess(format: format, rows: rows, values: format.values(in: rows))
    guess.assignDuration()
    format = guess.format
  }

  /// Looks in later lines for what the fields hold that were empty in the first ones.
  static func assignLateRoles(_ format: inout LineFormat, lines: [[UInt8]]) {
    var guess = RoleGuess(format: format, rows: [], values: format.lateValues(in: lines))
    guess.assignRareTexts()
    format = guess.format
  }

  /// Fields that have values and no role.
  private var free: [Int] { values.indices.filter { format.sources[$0].role == .ignored && !values[$0].isEmpty } }

  private func most(_ index: Int, _ test: (String) -> Bool) -> Bool { values[index].mostly(test) }

  private mutating func assign(_ role: FieldRole, to index: Int?) {
    guard let index, !format.has(role == .forwardedFor ? [role] : role.alternatives) else { return }
    format.sources[index].role = role
    format.sources[index].isGuess = true
  }

  private mutating func assignTexts() {
    assign(
      .requestLine,
      to: free.first { most($0) { $0.has(" HTTP/") || $0.hasPrefix("GET /") || $0.hasPrefix("GET http") } })
    if !format.has([.date]) {
      assign(.time, to: free.first { FieldRole.time.fits(values[$0]) && most($0) { $0.withBytes(LogTime.isRecent) } })
    }
    if !format.has([.time]), let date = free.first(where: { FieldRole.date.fits(values[$0]) }) {
      assign(.date, to: date)
      assign(.clock, to: free.first { $0 > date && FieldRole.clock.fits(values[$0]) })
    }
    // Of several addresses the server's own has the fewest values.
    let addresses = free.filter { FieldRole.forwardedFor.fits(values[$0]) && values[$0].count * 2 > rows.count }
    assign(
      .client,
      to: addresses.first {
        values[$0].distinctCount > 1 && !most($0, NetworkAddress.hasPort) || values[$0].distinctCount > 8
      } ?? addresses.first)
    if format.has([.client]) {
      assign(.forwardedFor, to: free.first { addresses.contains($0) && !most($0, NetworkAddress.hasPort) })
    }
    assign(.method, to: free.first { FieldRole.method.fits(values[$0]) })
    // A referrer is a URL, too, but has few values.
    let urls = free.filter { most($0) { $0.hasPrefix("/") || $0.hasPrefix("http://") || $0.hasPrefix("https://") } }
    let afterMethod = format.index(of: [.method]).flatMap { method in
      free.first { $0 == method + 1 && FieldRole.url.fits(values[$0]) }
    }
    assign(
      .url, to: ([afterMethod].compactMap(\.self) + urls).max { values[$0].distinctCount < values[$1].distinctCount })
    assignRareTexts()
    assign(
      .agent,
      to: free.first {
        Set(values[$0].filter { $0.utf8.contains(0x2F) }).sorted().prefix(40).contains(
          where: ProgramNames.looksLikeAgent)
      })
    assign(.host, to: free.first { most($0, Self.isHostName) && !Self.isServerName(values[$0][0]) })
  }

  /// Fields that many lines leave empty.
  private mutating func assignRareTexts() {
    assign(.cache, to: free.first { most($0, CacheWords.looksLikeOne) })
    assign(.range, to: free.first { most($0) { $0.hasPrefix("bytes=") } })
    assign(.contentRange, to: free.first { most($0) { $0.hasPrefix("bytes ") } })
  }

  private static func isHostName(_ text: String) -> Bool {
    let labels = text.prefix { $0 != ":" }.split(separator: ".", omittingEmptySubsequences: false)
    return labels.count > 1 && labels.allSatisfy { $0.allSatisfy { $0.isLetter || $0.isNumber || $0 == "-" } }
      && labels[labels.count - 1].count > 1 && labels[labels.count - 1].allSatisfy(\.isLetter)
  }

  /// Whether a name is more likely that of the machine that wrote the line, or of its upstream.
  private static func isServerName(_ text: String) -> Bool {
    ["edge", "cache", "origin", "node", "ip-", "upstream", "backend"].contains(where: text.hasPrefix)
  }

  // MARK: Numbers

  private mutating func assignNumbers() {
    guard let address = format.index(of: FieldRole.addresses) else { return }
    assignStatus()
    assign(.bytes, to: sizeColumn(after: format.index(of: [.status]) ?? address, address: address))
    assignDuration()
  }

  private mutating func assignStatus() {
    guard let address = format.index(of: FieldRole.addresses) else { return }
    let usual: Set = ["200", "204", "206", "301", "302", "304", "400", "403", "404", "416", "499", "500", "502", "503"]
    // An upstream's status is missing for hits.
    let all = free.filter { most($0, usual.contains) }
    let statuses = all.filter { index in !all.contains { values[$0].count > values[index].count } }
    assign(.status, to: statuses.first { $0 > address } ?? statuses.last)
  }

  private mutating func assignDuration() {
    if format.has(FieldRole.durations + [.endTime]) || format.settledRoles.contains(.seconds) { return }
    let decimals = free.filter { index in
      most(index) { value in
        !value.allSatisfy(\.isNumber) && value.withBytes { LogDuration.microseconds($0, unit: .seconds) != nil }
      }
        && !most(index) { $0.withBytes(LogTime.isRecent) }
    }
    // The time of the whole request is there for hits, too, and is longer than its parts.
    let longest = decimals.map { (index: Int) -> (Int, Double, Int) in
      let total: Double = values[index].compactMap { Double($0) }.reduce(0, +)
      return (values[index].count, total, -index)
    }
    .max { $0 < $1 }.map { -$0.2 }
    guard let index = longest ?? integers.first(where: growsWithSize) else { return }
    assign(longest == nil ? .microseconds : .seconds, to: index)
    format.sources[index].isUnitAssumed = true
    // Apache and Varnish write whole numbers, and the time when the request arrived.
    if longest == nil { format.stampsEnd = false }
  }

  private var integers: [Int] { free.filter { most($0) { UInt64($0) != nil && $0.utf8.count < 13 } } }

  private func percentile(_ numbers: [Double], _ share: Double) -> Double {
    numbers.isEmpty ? 0 : numbers.sorted()[Int(Double(numbers.count - 1) * share)]
  }

  /// The first whole number after the status, unless it is too small for media and another one is an object's size.
  private func sizeColumn(after status: Int, address: Int) -> Int? {
    let ordered = integers.filter { $0 > status } + integers.filter { $0 < status }.reversed()
    let large = ordered.first { index in
      guard percentile(values[index].compactMap { Double($0) }, 0.9) >= 10_000 else { return false }
      if index == ordered.first && index > status { return true }
      var sizes: [String: Double] = [:]
      var (same, other) = (0, 0)
      for row in rows {
        guard let size = Double(row[index]), let before = sizes.updateValue(size, forKey: row[address]) else {
          continue
        }
        if abs(before - size) <= 0.01 * size { same += 1 } else { other += 1 }
      }
      return same >= other && values[index].distinctCount > 1
    }
    return large ?? ordered.first
  }

  /// Whether a number is much larger for large responses than for small ones, without being their size.
  private func growsWithSize(_ index: Int) -> Bool {
    guard let bytes = format.index(of: FieldRole.sizes) else { return false }
    let pairs = rows.compactMap { row in Double(row[bytes]).flatMap { size in Double(row[index]).map { (size, $0) } } }
      .sorted { $0 < $1 }
    let quarter = pairs.count / 4
    guard quarter >= 2, pairs.count(where: { abs($0.0 - $0.1) < 2000 && $0.0 > 10_000 }) < quarter else { return false }
    return percentile(pairs.suffix(quarter).map(\.1), 0.5) > 2 * percentile(pairs.prefix(quarter).map(\.1), 0.5)
  }
}
