internal import TextFormats

/// Finds out how a log is written from its first lines.
struct FormatRecognition {
  static let iisSoftware = "#Software: Microsoft Internet Information"

  /// The lines, empty ones and comments included.
  private let all: [[UInt8]]
  /// Those that may be requests.
  private let content: [[UInt8]]
  private let columns: LogColumns?

  init(lines: [[UInt8]], columns: LogColumns? = nil) {
    all = Array(lines.prefix(1000))
    content = all.filter { !LogLines.isBlank($0) && $0[0] != UInt8(ascii: "#") }
    self.columns = columns
  }

  /// Whether the lines are only comments and directives.
  var isEmpty: Bool { content.isEmpty }

  /// The format that reads most of the lines and how many, nil if none reads a fifth of them.
  ///
  /// Declared formats come before those that name their fields, and these before a guess.
  /// - Throws: `InputError` where `--columns` fits no way of splitting the lines.
  func best(given: LineFormat? = nil) throws(InputError) -> (format: LineFormat, lines: Int)? {
    let detected = LineFormat.known.map { format in { validated(format) } } + [json, ltsv, table, guessed]
    let directive = { all.firstIndex { $0.starts(with: "#Fields:".utf8) }.flatMap { w3c(directive: all[$0]) } }
    var best: (format: LineFormat, lines: Int)?
    var failure: InputError?
    for candidate in given.map({ format in [{ format }] }) ?? [directive] + detected {
      guard var format = candidate() else { continue }
      format.numberColumns(lines: content)
      let wasComplete = format.missing == nil
      do { try columns?.apply(to: &format) } catch {
        failure = failure ?? error
        continue
      }
      if let missing = format.missing {
        if wasComplete {
          failure = InputError(InputPlace(source: "--columns"), "these columns do not fit the log: \(missing)")
        }
        continue
      }
      format.refine(lines: format.headerLines > 0 ? Array(all.dropFirst(format.headerLines)) : content)
      let read = format.readableCount(of: content)
      if read > best?.lines ?? (given == nil ? 0 : -1) { best = (format, read) }
      if read * 10 >= content.count * 9 { break }
    }
    if let best, given != nil || best.lines * 5 >= content.count - best.format.headerLines { return best }
    if let failure { throw failure }
    return nil
  }

  /// Why no format reads the lines, judged by the one that comes nearest.
  var fault: String? {
    let directive = all.first { $0.starts(with: "#Fields:".utf8) }.flatMap(w3c)
    let formats = ([directive, json(), ltsv(), table(), guessed()]).compactMap { $0 }.map { format in
      var format = format
      try? columns?.apply(to: &format)
      return format
    }
    func used(_ format: LineFormat) -> Int { format.sources.count { $0.role != .ignored } }
    // A known format that cuts a line whole has only a wrong value in it.
    let known = LineFormat.known.first { $0.rows(in: content.prefix(20)).count * 2 > min(20, content.count) }
    guard let format = known ?? formats.max(by: { used($0) < used($1) }), used(format) >= 2 else { return nil }
    let faults = content.dropFirst(format.headerLines > 0 ? 1 : 0).prefix(20).compactMap(format.fault)
    return format.missing.map { "as \(format.name) \($0)" } ?? faults.first
  }

  /// A declared format, if the values look like what it says; many formats differ only in that.
  func validated(_ format: LineFormat) -> LineFormat? {
    let rows = format.rows(in: content.prefix(100))
    guard !rows.isEmpty else { return nil }
    var format = format
    for (index, values) in format.values(in: rows).enumerated() {
      let role = format.sources[index].role
      guard role.fits(values) else { return nil }
      // `%v %h %l %u` has as many fields as `%h %l %u` with a blank in the user's name.
      if ["%l", "%u", "$remote_user"].contains(format.sources[index].name), !values.isEmpty,
        values.mostly({ NetworkAddress.isOne($0.prefix { $0 != " " && $0 != "," }) || $0.hasPrefix("- ") })
      {
        return nil
      }
      if role == .microseconds {
        guard values.allSatisfy({ Int64($0) != nil }) else { return nil }
        format.sources[index].isUnitAssumed = true
      }
      if role == .cache && !values.isEmpty && !values.contains(where: CacheWords.looksLikeOne) { return nil }
    }
    return format
  }

  /// The columns after `#Fields:` of a W3C log.
  func w3c(directive: [UInt8]) -> LineFormat? {
    let names = directive.dropFirst(8).split { $0 == 0x20 || $0 == 0x09 }.map { String(decoding: $0, as: UTF8.self) }
    // CloudFront separates names by blanks and values by tabs; IIS both by blanks.
    let separator: UInt8 = content.first?.contains(0x09) ?? false ? 0x09 : 0x20
    let sources = names.enumerated().map {
      FieldSource(.ignored, name: $1, end: $0 + 1 < names.count ? [separator] : [], column: $0 + 1)
    }
    guard (2...1000).contains(names.count) else { return nil }
    let hasQuotes = content.first?.has(separator == 0x09 ? "\t\"" : " \"") ?? false
    var format = LineFormat(
      name: "w3c", syntax: hasQuotes ? .delimited(separator) : .pattern(start: []), sources: sources, stampsEnd: true)
    format.header = directive
    let isIIS = all.contains { $0.starts(with: Self.iisSoftware.utf8) }
    let rows = format.rows(in: content.prefix(200))
    NamedFormat.assignRoles(&format, values: format.values(in: rows), vendor: isIIS ? .iis : nil)
    if !format.sources.contains(where: \.isDeclared) { RoleGuess.completeRoles(&format, rows: rows) }
    return format
  }

  /// JSON lines whose keys have names that tell what they are.
  private func json() -> LineFormat? {
    let paths = LineFormat.keyPaths(in: content)
    if paths.isEmpty { return nil }
    var format = LineFormat(
      name: "json", syntax: .json, sources: paths.map { FieldSource(.ignored, path: $0) }, stampsEnd: false)
    format.isStampGuessed = true
    NamedFormat.assignRoles(&format, values: format.values(in: format.rows(in: content)))
    if !format.sources.contains(where: \.isDeclared) {
      RoleGuess.completeRoles(&format, rows: format.rows(in: content))
    }
    return format
  }

  private func ltsv() -> LineFormat? { LineFormat(labelledLines: content) }

  /// A table, whose header names its columns or which has none.
  private func table() -> LineFormat? {
    // Searching for a layout is slow, and lines of nginx and its like have none.
    if columns == nil && content.prefix(20).allSatisfy({ $0.has(" \"GET /") }) { return nil }
    let hints = TableLayout.Hints(allowsBareData: true) { FieldNames.role(of: $0) != nil || columns?.names($0) == true }
    let layout = TableLayout(sample: Array(all.prefix(50).joined(separator: [0x0A])), isWholeInput: false, hints)
    let width =
      layout.names.isEmpty ? layout.rows.dropFirst(layout.rows.count / 2).first?.count ?? 0 : layout.names.count
    guard (2...1000).contains(width), layout.delimiter != 0x20 || !layout.names.isEmpty else { return nil }
    let sources = (0..<width).map {
      FieldSource(.ignored, name: layout.names.isEmpty ? "" : layout.names[$0], column: $0 + 1)
    }
    var format = LineFormat(name: "csv", syntax: .delimited(layout.delimiter), sources: sources, stampsEnd: false)
    (format.marks, format.isStampGuessed) = (layout.marks, true)
    if layout.names.isEmpty {
      // A comma in a user agent makes no table.
      if width < 4 && columns == nil { return nil }
      RoleGuess.assignRoles(&format, rows: format.rows(in: content))
      // Without a status it is a trace of time, object and size.
      return format.has([.status]) || columns != nil ? format : nil
    }
    (format.header, format.headerLines) = (all[min(layout.firstLine, all.count) - 1], layout.firstLine)
    let rows = format.rows(in: all.dropFirst(layout.firstLine).filter { !LogLines.isBlank($0) })
    NamedFormat.assignRoles(&format, values: format.values(in: rows))
    let keys = layout.names.map(TableLayout.key)
    if columns == nil && !format.has([.status]) && ["objid", "objectid"].contains(where: keys.contains) { return nil }
    RoleGuess.completeRoles(&format, rows: rows)
    if columns == nil && !format.has([.status]) && format.sources.contains(where: \.isGuess) { return nil }
    return format
  }

  private func guessed() -> LineFormat? {
    guard content.first?.first != UInt8(ascii: "{"), var format = ColumnGuess.pattern(of: content) else { return nil }
    let rows = format.rows(in: content)
    NamedFormat.assignRoles(&format, values: format.values(in: rows))
    RoleGuess.assignRoles(&format, rows: rows)
    return format
  }
}
