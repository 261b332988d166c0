import AccessLogs
package import TextFormats

/// Concurrent viewers over time, as dashboards export them: one channel, or a column or rows for each of several.
package struct AudienceExport: Sendable {
  /// What its times count from: 1970 on the local clock, midnight, or the start of the stream.
  package enum Clock: Sendable {
    case dates, timesOfDay, elapsed
  }

  package let clock: Clock
  package let source: InputPlace
  package var rowCount: Int { times.count }
  package var columnNames: [String] { columns.map(\.name) }
  private(set) var times: [Double] = []
  private(set) var lines: [Int] = []
  private var columns: [AudienceColumn]
  /// The rows of each channel; a single one if no time repeats.
  private var groups: [(label: String, rows: [Int])] = []

  private static let mostCells = 50_000_000

  private static func rows(of input: TextInput) throws -> any ExportRows {
    let words = ["concurren", "simultan", "ccv", "viewers", "audience", "plays", "views", "value"]
    let hints = TableLayout.Hints(allowsBareData: true) { key in
      AudienceTimes.isName(key) || words.contains { key.contains($0) }
    }
    return try input.exportRows(givenNames: [], hints: hints)
  }

  /// Whether the beginning of a text is such a table, and not sessions, counts of plays or a log.
  package static func recognises(_ sample: [UInt8]) -> Bool {
    guard let rows = try? rows(of: TextInput(decoded: Array(sample.prefix(16_384)))), rows.names.count > 1 else {
      return false
    }
    let samples = ColumnSample.all(of: rows)
    let time = AudienceTimes(samples, order: nil, keepsZones: false)
    let others = samples.filter { $0.index != time.column && $0.index != time.timeOfDay }
    let roles = Set(others.compactMap(\.meaning?.role))
    let ranks = others.filter { $0.content != .empty }.compactMap { AudienceColumn($0)?.rank }
    guard let best = ranks.min(), roles.isDisjoint(with: [.view, .viewer, .endTime]) else { return false }
    let stepS = time.timeOfDay == nil ? ExportTimes.step(of: samples[time.column]) : 0
    let hasPlays = !roles.isDisjoint(with: [.watch, .meanWatch, .plays])
    guard stepS < 86_400, !hasPlays || !roles.contains(.title) else { return false }
    if best <= .viewers { return best < .viewers || stepS == 0 || !roles.contains(.title) }
    // A column for each channel: nothing but numbers, at regular times.
    let times = samples[time.timeOfDay ?? time.column]
    let seconds = zip(ExportTimes.seconds(of: times), times.values).compactMap {
      $0 ?? ExportCells.seconds(ofClock: $1)
    }
    let steps = zip(seconds, seconds.dropFirst()).map { $1 - $0 }
    return !hasPlays && ranks.count == others.count(where: { $0.content != .empty }) && steps.count >= 3
      && steps[0] != 0
      && steps.count { $0 == steps[0] } * 10 >= steps.count * 8
  }

  /// - Parameter zone: into which the times are converted; `nil` to take them as they are written.
  package init(_ input: TextInput, zone: LocalTime?, dateOrder: DateOrder? = nil) throws {
    let rows = try Self.rows(of: input)
    let samples = ColumnSample.all(of: rows)
    source = InputPlace(source: input.source)
    guard !rows.sample.isEmpty else { throw InputError(source, "the table has no rows") }
    var time = AudienceTimes(samples, order: dateOrder, keepsZones: zone != nil)
    clock = time.clock
    let others = samples.filter { $0.index != time.column && $0.index != time.timeOfDay }
    columns = others.compactMap(AudienceColumn.init)
    let texts = others.filter { AudienceColumn($0) == nil && !$0.hasTimes }
    let label = (texts.first { $0.key.contains("channel") } ?? texts.first { $0.distinct > 1 } ?? texts.first)?.index
    var (numbers, monthFirst) = ([UInt64: Int](), [Double]())
    let hasPlainNumbers = rows.marks.isPlain
    while let row = try rows.next() {
      let cells = ExportCells(cells: row, rows: rows, hasPlainNumbers: hasPlainNumbers, source: input.source)
      guard let seconds = try time.read(cells) else { continue }
      guard times.count * (columns.count + 4) < Self.mostCells else {
        throw InputError(cells.place(0), "the table is larger than the limit", suggestion: "export longer intervals")
      }
      let hash = cells[label].map { NameTable.hash($0) } ?? 0
      let number = numbers[hash] ?? groups.count
      if number == groups.count {
        numbers[hash] = number
        groups.append((cells.text(label) ?? "", []))
      }
      groups[number].rows.append(times.count)
      times.append(seconds[0])
      monthFirst.append(seconds[1])
      lines.append(rows.line)
      for index in columns.indices { columns[index].append(cells) }
    }
    columns.removeAll { $0.error == nil && $0.values.allSatisfy(\.isNaN) }
    guard !columns.isEmpty else {
      throw InputError(source, "expected a column of times and one with numbers of viewers")
    }
    for index in columns.indices { columns[index].resolvePoints() }
    // The rows of successive days would be a month apart in the wrong order.
    func length(_ times: [Double]) -> Double { (times.max() ?? 0) - (times.min() ?? 0) }
    if (try? time.dates.isMonthFirst()) ?? (length(monthFirst) < length(times)) { times = monthFirst }
    let namesChannels = label.map { samples[$0].key.contains("channel") } ?? false
    if groups.count > 1, !namesChannels, Set(times).count * 10 > times.count * 9, groups.count > 100 || !overlapsInTime
    {
      groups = [("", Array(times.indices))]
    }
    if let zone { try convert(to: zone, hasZone: time.hasZone) }
  }

  /// Whether several labels alternate, as those of channels do; those of programmes follow each other.
  private var overlapsInTime: Bool {
    let rows = groups.enumerated().flatMap { number, group in group.rows.map { (times[$0], number) } }.sorted(by: <)
    return zip(rows, rows.dropFirst()).count { $0.1 != $1.1 } > max(2 * groups.count, rows.count / 2)
      || Set(times).count < times.count
  }

  private mutating func convert(to zone: LocalTime, hasZone: Bool) throws(InputError) {
    guard clock != .elapsed else { return InputWarnings.post(source, "the time zone has no effect on elapsed times") }
    guard clock == .dates || zone.isFixed else {
      throw InputError(source, "the times have no date, which \(zone.name) needs", suggestion: "an offset, like +02:00")
    }
    if !hasZone, zone.name != LocalTime.utc.name {
      InputWarnings.post(
        source, "the times have no zone, so they were read as UTC and converted to \(zone.name)",
        suggestion: "omit the time zone if they are local times")
    }
    let offset = zone.offsets()
    times = times.map { $0 + offset($0) }
  }

  func place(ofRow row: Int) -> InputPlace { InputPlace(source: source.source, line: lines[row]) }

  /// The channels, and the columns that they were read from.
  ///
  /// - Parameters:
  ///   - name: the name or number of the column; `nil` to choose it.
  ///   - option: how the user names it, for messages.
  ///   - label: that of the only channel to return.
  package func channels(column name: String?, option: String, label: String? = nil) throws(InputError)
    -> (series: [AudienceSeries], columns: [String])
  {
    var chosen = name == nil ? likeliestColumns : columns.filter { $0.name == name?.shortened(to: 60) }
    if let name, chosen.isEmpty {
      chosen = columns.filter { TableLayout.key($0.name) == TableLayout.key(name) || Int(name) == $0.index + 1 }
    }
    guard chosen.count == 1 || chosen.count > 1 && groups.count == 1 else {
      let problem =
        name.map { "there is no column of numbers '\($0.shortened(to: 60))'" }
        ?? (chosen.isEmpty
          ? "the table has a running total, and no column of concurrent viewers"
          : "it is not clear which column has the concurrent viewers")
      throw InputError(source, problem, suggestion: "set \(option) to one of \(Self.list(columnNames))")
    }
    var series: [AudienceSeries] = []
    for (group, column) in groups.flatMap({ group in chosen.map { (group, $0) } }) {
      let name = chosen.count > 1 || group.label.isEmpty ? column.name : group.label
      let isSum = groups.count * chosen.count > 1 && (CellWords.isTotal(name) || TableLayout.key(name) == "all")
      guard label.map({ $0 == name }) ?? !isSum else { continue }
      if let own = try AudienceSeries(name, rows: group.rows, of: column, in: self) { series.append(own) }
    }
    guard !series.isEmpty else {
      throw InputError(
        source, "the table has no channel" + (label.map { " '\($0.shortened(to: 60))'" } ?? ""),
        suggestion: "it has \(Self.list(groups.count > 1 ? groups.map(\.label) : columnNames))")
    }
    return (series, chosen.map(\.name))
  }

  package static func list(_ names: [String]) -> String {
    names.prefix(5).map { "'\($0.shortened(to: 30))'" }.joined(separator: ", ")
      + (names.count > 5 ? " and \(names.count - 5) more" : "")
  }

  /// The columns with the best name, apart from running totals; several are channels.
  private var likeliestColumns: [AudienceColumn] {
    var rows = groups.max { $0.rows.count < $1.rows.count }?.rows ?? []
    if clock != .timesOfDay { rows.sort { times[$0] < times[$1] } }
    let growing = columns.filter { $0.rank > .active && $0.accumulates(in: rows) }.map(\.index)
    // An audience may also grow for a few hours.
    let isLong = rows.count >= 12 && times[rows[rows.count - 1]] - times[rows[0]] > 12 * 3_600
    let hasOther = columns.contains { $0.rank < .plays && !growing.contains($0.index) }
    let isWide = columns.count > 2 && columns.allSatisfy { $0.rank == columns[0].rank }
    let audiences = columns.filter {
      !growing.contains($0.index)
        || !(!isWide && (isLong || hasOther) || $0.rank == .plays || $0.words.contains("total"))
    }
    guard let rank = audiences.map(\.rank).min() else { return [] }
    // One of many channels may have such a word in its name.
    if rank > .viewers, audiences.count(where: { $0.rank == .unknown }) > max(1, audiences.count / 2) {
      return audiences
    }
    var best = audiences.filter { $0.rank == rank }
    guard rank < .unknown else { return best.count == 1 && columns.count > 1 ? [] : best }
    let preferences = [
      (["average", "avg", "mean"], true), (["total", "min", "minimum"], false), (["peak", "max"], false),
    ]
    for (words, isWanted) in preferences {
      let kept = best.filter { $0.words.contains(where: words.contains) == isWanted }
      if !kept.isEmpty { best = kept }
    }
    return best
  }
}
