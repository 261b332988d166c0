internal import AccessLogs
internal import TextFormats

extension TraceLayout {
  /// What the replay uses, besides the ids.
  struct Needs {
    var times = false
    var sizes = true
    var files = false
  }

  /// Names of the columns as `TableLayout.key` spells them, the best first.
  private static let timeNames = ["time", "timestamp", "ts", "clocktime", "realtime", "reqtime", "datetime", "date"]
    .flatMap { name in ["", "s", "sec", "ms", "us", "ns"].map { name + $0 } }
  private static let idNames = [
    "objid", "objectid", "cachekey", "key", "object", "obj", "id", "name", "contentid", "url", "uri", "path", "lbn",
  ]
  private static let sizeNames =
    [
      "objsize", "objectsize", "size", "bytes", "length", "sizebytes", "objectsizebytes", "responsesize", "timesize",
      "contentlength", "filesize", "valuesize", "valsize", "iosize", "requestsize",
    ] + FieldNames.names(of: .bytes, .bytesWithHeaders, .wholeBytes)
  static let titleNames =
    ["title", "titleid", "video", "videoid", "asset", "assetid"]
    + FieldNames.titles.split(separator: " ").map(String.init)
  static let renditionNames = ["rendition", "representation", "bitrate", "quality"]
  static let segmentNames = ["segment", "segmentnumber", "segmentindex", "chunk", "chunkindex", "position"]
  /// Columns of session exports and of daily plays.
  private static let viewingNames =
    ["plays", "views", "playcount", "viewcount", "sessions", "streams", "viewstart"]
    + ["watch", "watchtime", "playingtime", "playtime"].flatMap { name in
      ["", "s", "seconds", "ms", "minutes", "hours"].map { name + $0 }
    }

  static let knownNames = Set(timeNames + idNames + sizeNames)

  init(_ table: TableReader, given: TraceColumns?, needs: Needs) throws(InputError) {
    self.init()
    let keys = table.header.names.map(TableLayout.key)
    let times = table.header.names.map { StatedUnit.heading($0, of: .duration) }
    let sizes = table.header.names.map { StatedUnit.heading($0, of: .byteSize) }
    /// The first column with one of some names, or else with such a name and a unit.
    func find(_ names: [String], stems: [[String?]]) -> Int? {
      ([keys] + stems).lazy.compactMap { keys in names.lazy.compactMap(keys.firstIndex).first }.first.map { $0 + 1 }
    }
    func find(_ names: [String]) -> Int? { find(names, stems: []) }
    func findSize(_ names: [String]) -> Int? {
      // Unlike a bare `sent`, one with a unit is certainly a size.
      find(
        names, stems: [sizes.map { $0?.stem == "sent" ? nil : $0?.stem }, sizes.map { $0.map { $0.stem + "bytes" } }])
    }
    let named = [find(Self.timeNames, stems: [times.map { $0?.stem }]), find(Self.idNames), findSize(Self.sizeNames)]
    for (column, size) in sizes.enumerated() where size?.unit != .bytes { sizeUnits[column] = size?.unit }
    if given == nil, named[2] == nil, let column = find(Self.viewingNames) {
      throw InputError(
        table.header.place(column - 1),
        "the column '\(table.header.names[column - 1].shortened(to: 40))' shows that this is viewing data, not a request trace",
        suggestion: "simrun fit turns it into a scenario")
    }
    let roles = ["time", "id", "size"]
    for index in roles.indices {
      if let column = [given?.time, given?.id, given?.size][index], let other = named[index], other != column {
        InputWarnings.post(
          table.header.place(other - 1),
          "column \(other) is called '\(table.header.names[other - 1])', but the \(roles[index]) is read from column \(column)"
        )
      }
    }
    let width = table.layout.rows.first?.count ?? 3
    if let given {
      columns = given
    } else if keys.isEmpty {
      columns = TraceColumns(size: needs.sizes || width > 2 ? 3 : nil)
    } else {
      columns = try TraceColumnSearch(table).complete(time: named[0], id: named[1], size: named[2], needs: needs)
    }
    let chosen = [columns.time, columns.id, columns.size]
    var isGuess = zip(chosen, named).map { given == nil && $0 != $1 }
    var units = ["", "", columns.size.flatMap { sizeUnits[$0 - 1] }.map { " (\($0.symbol))" } ?? ""]
    if let time = columns.time {
      let heading = time <= keys.count ? times[time - 1]?.unit : nil
      let times = table.layout.rows.compactMap { time <= $0.count ? $0[time - 1] : nil }
      dateOrder = times.lazy.compactMap { Array($0.utf8).withUnsafeBytes(DateOrder.init) }.first
      let name = time <= keys.count && Self.timeNames.contains(keys[time - 1]) ? keys[time - 1] : ""
      let written = heading ?? StatedUnit(String(name.suffix(2)), of: .duration)
      // Times since 1970 are often called seconds, whatever they are.
      let stated = given?.timeUnitsPerSecond ?? written.flatMap { $0 == .seconds ? nil : 1e9 / $0.size }
      // Times since 1970 show their unit by their digits.
      let first = times.first.flatMap { Double($0) } ?? 0
      let shown: Double? = [1e3, 1e6, 1e9].first { (9e8..<4.2e9).contains(first / $0) }
      unitsPerSecond = stated ?? shown ?? 1
      if stated == nil && shown != nil { isGuess[0] = true }
      let words = [1: "seconds", 1e3: "milliseconds", 1e6: "microseconds", 1e9: "nanoseconds"]
      units[0] = " (\(words[unitsPerSecond] ?? written?.symbol ?? ""))"
    }
    if needs.files, let title = find(Self.titleNames) {
      videoColumns = [title, find(Self.renditionNames) ?? 0, find(Self.segmentNames) ?? 0]
    }
    ranges = RangeColumns(size: columns.size, find: findSize)
    let further = Array(zip(["title", "rendition", "segment"], videoColumns)) + (ranges?.named ?? []).map { ($0, $1) }
    let files = further.map(\.1)
    let fileTexts = further.filter { $1 > 0 }.map { "\($0)=\($1)" }
    let texts = roles.indices.compactMap { index in
      chosen[index].map { "\(roles[index])=\($0)\(units[index])\(isGuess[index] ? "?" : "")" }
    }
    let unused = keys.indices.filter { !chosen.contains($0 + 1) && !files.contains($0 + 1) }.map {
      table.header.names[$0].shortened(to: 30)
    }
    summary =
      "read as a trace: \(table.source); " + (texts + fileTexts).joined(separator: ", ")
      + (unused.isEmpty ? "" : "; not used: \(unused.prefix(50).joined(separator: ", "))")
      + (isGuess.contains(true) ? " (? marks a guess; --columns overrides it)" : "")
    if given == nil, keys.isEmpty { Self.checkSizes(table, column: 3, id: 2) }
  }

  /// Warns of a column that was taken for the size by its position, and is no likely one.
  private static func checkSizes(_ table: TableReader, column: Int, id: Int) {
    let rows = table.layout.rows
    guard rows.count >= 10, rows[0].count > 3 else { return }
    func cells(_ column: Int) -> [String] { rows.map { column <= $0.count ? $0[column - 1] : "" } }
    let values = Set(cells(column))
    var (doubt, better) = ("", "N")
    if values.isSubset(of: ["0", "1", "2", "200", "206", "304", "404"]) {
      doubt =
        "column \(column) has only \(values.sorted().joined(separator: ", ")), so it is probably not the size"
    } else {
      let ids = cells(id)
      let own = SizeColumn(cells(column), ids: ids)
      let rival = (1...rows[0].count).first { other in
        other > column && SizeColumn(cells(other), ids: ids)?.isLikelier(than: own) == true
      }
      if let rival {
        (doubt, better) = ("column \(rival) looks more like the size of the objects than column \(column)", "\(rival)")
      } else {
        guard TraceColumnSearch(table).evidence(id: id, size: column) == .contradicted else { return }
        return InputWarnings.post(
          InputPlace(source: table.source), "an id in column \(id) has several sizes in column \(column)",
          suggestion: "if other columns are meant, name them: --columns time=1,id=N,size=N")
      }
    }
    InputWarnings.post(
      InputPlace(source: table.source), doubt, suggestion: "name the right one: --columns time=1,id=2,size=\(better)")
  }

  /// How well a column of numbers fits the sizes of objects.
  private struct SizeColumn {
    /// Whether nearly every object has one value, and not all have the same.
    let isPerObject: Bool
    let isConstant: Bool
    let largest: Double

    init?(_ cells: [String], ids: [String]) {
      let numbers = cells.compactMap { Double($0) }
      guard numbers.count == cells.count else { return nil }
      var last: [String: Double] = [:]
      let repeats = zip(ids, numbers).compactMap { id, number in
        last.updateValue(number, forKey: id).map { $0 == number }
      }
      isConstant = Set(numbers).count == 1
      isPerObject = !isConstant && repeats.count { !$0 } * 5 <= repeats.count && numbers != numbers.sorted()
      largest = numbers.max() ?? 0
    }

    /// A key has at most 255 bytes, so a column of smaller numbers may be the keys' lengths.
    func isLikelier(than other: SizeColumn?) -> Bool {
      guard isPerObject, largest > 255, let other else { return false }
      return other.largest <= 255 || !other.isPerObject && !other.isConstant
    }
  }
}

extension TextTraceParser {
  /// - Parameters:
  ///   - columns: nil to go by the header, or else by position.
  ///   - first: an earlier part of the trace, whose columns this one has unless it has another header.
  init(
    _ input: TextInput, columns: TraceColumns?, format: TraceFormat, needs: TraceLayout.Needs,
    after first: TextTraceParser?
  ) throws {
    let hints = TableLayout.Hints(
      allowsBareData: true, delimiter: format == .lrb ? 0x20 : nil, isKnown: TraceLayout.knownNames.contains)
    // Keys are only compared, so their encoding does not matter.
    input.keepsStrayBytes = true
    let table = try TableReader(input, hints)
    if let first, [[], first.table.header.names].contains(table.header.names) {
      self.init(table, layout: first.layout)
    } else {
      self.init(table, layout: try TraceLayout(table, given: columns, needs: needs))
    }
  }
}
