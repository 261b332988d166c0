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
  private var labels: [AudienceLabels]
  /// The rows of each combination of labels; a single one if no time repeats.
  private var groups: [(labels: [String], rows: [Int])] = []
  /// The first date, if nothing shows whether its day or its month comes first.
  package private(set) var unsettledDate: String?

  private static let mostCells = 50_000_000

  private static func rows(of input: TextInput) throws -> any ExportRows {
    let words = ["concurren", "simultan", "ccv", "viewers", "audience", "plays", "views", "value"]
    // CloudWatch describes its metrics in several rows, of which the last has the user's labels.
    let isCloudWatch = String(decoding: try input.sample().text.prefix(16_384), as: UTF8.self).contains("Full label")
    let hints = TableLayout.Hints(allowsBareData: true) { key in
      isCloudWatch ? key == "label" : AudienceTimes.isName(key) || words.contains { key.contains($0) }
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
    // An index, remarks and a place may stand beside them.
    let hasPlaces = others.contains { AudienceLabels($0).namesPlaces && $0.content == .text }
    let steps = zip(seconds, seconds.dropFirst()).map { $1 - $0 }.filter { $0 != 0 || !hasPlaces }
    let texts = others.filter { AudienceColumn($0) == nil && !$0.isIndex && !AudienceLabels($0).namesPlaces }
    let areRemarks = texts.allSatisfy {
      $0.filledShare <= 0.5 || $0.distinct <= 3 && $0.meaning == nil && ranks.count > 1
    }
    return (!hasPlays || ranks.count { $0 == .unknown } > 1) && areRemarks && steps.count >= 3 && steps[0] != 0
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
    labels = others.filter { AudienceColumn($0) == nil && !$0.hasTimes && !$0.isIndex }.map(AudienceLabels.init)
    var monthFirst: [Double] = []
    let hasPlainNumbers = rows.marks.isPlain
    while let row = try rows.next() {
      let cells = ExportCells(cells: row, rows: rows, hasPlainNumbers: hasPlainNumbers, source: input.source)
      guard let seconds = try time.read(cells) else { continue }
      guard times.count * (columns.count + labels.count + 3) < Self.mostCells else {
        throw InputError(cells.place(0), "the table is larger than the limit", suggestion: "export longer intervals")
      }
      for index in labels.indices { labels[index].append(cells) }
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
    if time.dates.order == nil, times != monthFirst, length(times) == length(monthFirst) {
      unsettledDate = samples[time.column].filled.first?.shortened(to: 40)
    }
    if (try? time.dates.isMonthFirst()) ?? (length(monthFirst) < length(times)) { times = monthFirst }
    labels = AudienceLabels.needed(labels, times: times)
    let grouped = Dictionary(grouping: times.indices) { row in labels.map { $0.numbers[row] } }
    groups = grouped.values.sortedOutOfLine { $0[0] < $1[0] }.map { rows in
      (labels.map { $0.texts[$0.numbers[rows[0]]] }, rows)
    }
    if let zone { try convert(to: zone, hasZone: time.hasZone) }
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
  ///   - wantsOne: whether the caller needs a single curve.
  package func channels(column name: String?, option: String, label: String? = nil, wantsOne: Bool = false)
    throws(InputError)
    -> (series: [AudienceSeries], columns: [String], sums: [String])
  {
    let named = columns.filter { $0.name == label }
    let choice = ColumnChoice(name == nil && named.isEmpty ? withoutRunningTotals : named, wantsOne: wantsOne)
    var chosen = name == nil ? choice.columns : columns.filter { $0.name == name?.shortened(to: 60) }
    if let name, chosen.isEmpty {
      chosen = columns.filter { TableLayout.key($0.name) == TableLayout.key(name) || Int(name) == $0.index + 1 }
    }
    guard chosen.count == 1 || chosen.count > 1 && (groups.count == 1 || labels.allSatisfy(\.namesPlaces)) else {
      let problem =
        name.map { "there is no column of numbers '\($0.shortened(to: 60))'" }
        ?? (chosen.isEmpty
          ? "the table has a running total, and no column of concurrent viewers"
          : "it is not clear which column has the concurrent viewers")
      throw InputError(source, problem, suggestion: "set \(option) to one of \(Self.list(columnNames))")
    }
    var series: [AudienceSeries] = []
    var doubts = choice.doubts
    var sums: [String] = []
    var missing: [(name: String, row: Int)] = []
    for column in chosen {
      var parts: [(labels: [String], series: AudienceSeries)] = []
      for (labels, rows) in groups {
        let name = chosen.count > 1 || labels.first ?? "" == "" ? column.name : labels[0]
        guard label ?? name == name, let own = try AudienceSeries(name, rows: rows, of: column, in: self) else {
          continue
        }
        parts.append((labels, own))
      }
      for ((labels, own), isSum) in zip(parts, Self.areSums(parts)) {
        let name = chosen.count > 1 && groups.count == 1 ? own.name : labels.joined(separator: ", ")
        // A total may include channels that the table does not list.
        let isTotal = (labels + [name]).contains {
          $0 != label && (CellWords.isTotal($0) || TableLayout.key($0) == "all")
        }
        if isSum || isTotal && parts.count * chosen.count > 1 && labels.count <= 1 {
          sums.append(name)
          doubts.removeAll { $0.name == name }
          if !isSum || !AudienceSums.isNamedAsSum(name) { doubts.append((name, ColumnChoice.doubtfulSum)) }
          continue
        }
        missing += own.rowsWithMissingData.map { (own.name, $0) }
        if groups.count > 1, let index = series.firstIndex(where: { $0.name == own.name }) {
          series[index].add(own)
        } else {
          series.append(own)
        }
      }
    }
    warn(aboutMissing: missing)
    let sizes = series.map { $0.viewers.reduce(0, +) }
    for (own, size) in zip(series, sizes)
    where series.count > 1 && size > 0.48 * sizes.reduce(0, +) && AudienceSums.isNamedAsSum(own.name) {
      doubts.append((own.name, "read as a channel, but may include the others"))
    }
    for (treatment, all) in Dictionary(grouping: doubts, by: \.treatment).sortedOutOfLine(by: { $0.key < $1.key }) {
      InputWarnings.post(
        source, "\(Self.list(Set(all.map(\.name)).sorted(), limit: 50)): \(treatment)",
        suggestion: "if that is wrong, edit the table, or choose one column with \(option)")
    }
    guard !series.isEmpty else {
      throw InputError(
        source, "the table has no channel" + (label.map { " '\($0.shortened(to: 60))'" } ?? ""),
        suggestion: "it has \(Self.list(groups.count > 1 ? labels[0].texts : columnNames))")
    }
    return (series, chosen.map(\.name), sums)
  }

  private func warn(aboutMissing cells: [(name: String, row: Int)]) {
    guard let firstRow = cells.map(\.row).min() else { return }
    let names = Self.list(Set(cells.map(\.name)).sorted())
    let subject = cells.count == 1 ? "a cell without a number counts" : "\(cells.count) cells without a number count"
    InputWarnings.post(
      place(ofRow: firstRow), "\(names): \(subject) as no viewers, which lowers the viewing hours",
      suggestion: "fill in the viewers, or 0 for a time off air")
  }

  /// Whether each curve adds up others that differ from it in one label, or all that are no sums.
  private static func areSums(_ parts: [(labels: [String], series: AudienceSeries)]) -> [Bool] {
    let times = parts.count > 1 ? Set(parts.flatMap(\.series.times)).sorted() : []
    let probed = stride(from: 0, to: times.count, by: times.count * parts.count / 2_000_000 + 1).map { times[$0] }
    let curves = parts.map { probed.isEmpty ? [] : $0.series.values(at: probed) }
    let sizes = parts.map { $0.series.viewers.reduce(0, +) }
    var areSums = parts.map { _ in false }
    func find(in family: [Int], isNamed: (Int) -> Bool) {
      for part in family.sortedOutOfLine(by: { sizes[$0] > sizes[$1] }).prefix(30) where !areSums[part] {
        let others = family.filter { $0 != part }.map { curves[$0] }
        areSums[part] = AudienceSums.parts(of: curves[part], among: others, least: isNamed(part) ? 1 : 2) != nil
      }
    }
    for label in parts.first?.labels.indices ?? 0..<0 {
      // determinism: the families are disjoint.
      for family in Dictionary(
        grouping: parts.indices, by: { parts[$0].labels[..<label] + parts[$0].labels[(label + 1)...] }
      ).values {
        find(in: family) { AudienceSums.isNamedAsSum(parts[$0].labels[label]) }
      }
    }
    find(in: parts.indices.filter { !areSums[$0] }) { _ in false }
    return areSums
  }

  package static func list(_ names: [String], limit: Int = 5) -> String {
    names.prefix(limit).map { "'\($0.shortened(to: 30))'" }.joined(separator: ", ")
      + (names.count > limit ? " and \(names.count - limit) more" : "")
  }

  private var withoutRunningTotals: [AudienceColumn] {
    var rows = groups.max { $0.rows.count < $1.rows.count }?.rows ?? []
    if clock != .timesOfDay { rows.sort { times[$0] < times[$1] } }
    let growing = columns.filter { $0.rank > .active && $0.accumulates(in: rows) }.map(\.index)
    // An audience may also grow for a few hours.
    let isLong = rows.count >= 12 && times[rows[rows.count - 1]] - times[rows[0]] > 12 * 3_600
    let hasOther = columns.contains { $0.rank < .plays && !growing.contains($0.index) }
    let isWide = columns.count > 2 && columns.allSatisfy { $0.rank == columns[0].rank }
    let audiences = columns.filter {
      // `New York viewers` counts no plays.
      let countsPlays = $0.rank == .plays && ($0.subject.isEmpty || ["plays", "views"].contains($0.words.last))
      let isChannel = !$0.subject.isEmpty && $0.isNamedAsAudience && !isLong
      return !growing.contains($0.index) || isChannel
        || !(!isWide && (isLong || hasOther) || countsPlays || $0.words.contains("total"))
    }
    return audiences.count == 1 && columns.count > 1 && audiences[0].rank == .unknown ? [] : audiences
  }
}
