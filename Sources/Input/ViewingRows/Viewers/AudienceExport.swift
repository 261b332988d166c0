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
  /// The columns of numbers, and the empty ones.
  package let columnNames: [String]
  package private(set) var times: [Double] = []
  /// How long each row's interval is; empty without end times.
  private(set) var lengthsS: [Double] = []
  private(set) var lines: [Int] = []
  package private(set) var columns: [AudienceColumn]
  package private(set) var labels: [AudienceLabels]
  /// The unused labels that alternate within one channel.
  package private(set) var doubtfulLabels: [String] = []
  /// The rows of each combination of labels; a single one if no time repeats.
  package private(set) var groups: [(labels: [String], rows: [Int])] = []
  /// The first date, if nothing shows whether its day or its month comes first.
  package private(set) var unsettledDate: String?

  private static let mostCells = 50_000_000

  /// A table without rows.
  package init(
    clock: Clock, source: InputPlace, columnNames: [String], columns: [AudienceColumn], labels: [AudienceLabels]
  ) {
    self.clock = clock
    self.source = source
    self.columnNames = columnNames
    self.columns = columns
    self.labels = labels
  }

  /// Reads all rows, and groups them by their labels.
  ///
  /// - Parameter end: reads the end of each row's interval.
  package mutating func read(
    _ rows: any ExportRows, samples: [ColumnSample], time: inout AudienceTimes, end: inout AudienceTimes?
  ) throws {
    var monthFirst: [Double] = []
    let hasPlainNumbers = rows.marks.isPlain
    while let row = try rows.next() {
      let cells = ExportCells(cells: row, rows: rows, hasPlainNumbers: hasPlainNumbers, source: source.source)
      guard let seconds = try time.read(cells) else { continue }
      guard times.count * (columns.count + labels.count + 3) < Self.mostCells else {
        throw InputError(cells.place(0), "the table is larger than the limit", suggestion: "export longer intervals")
      }
      for index in labels.indices { labels[index].append(cells) }
      times.append(seconds[0])
      monthFirst.append(seconds[1])
      if end != nil { lengthsS.append(AudienceTimes.length(from: seconds[0], to: try? end?.read(cells)?[0])) }
      lines.append(rows.line)
      for index in columns.indices { columns[index].append(cells) }
    }
    columns.removeAll { $0.error == nil && $0.values.allSatisfy(\.isNaN) }
    guard !columns.isEmpty else {
      throw InputError(source, "expected a column of times and one with numbers of viewers")
    }
    for index in columns.indices { columns[index].finish() }
    // The rows of successive days would be a month apart in the wrong order.
    func length(_ times: [Double]) -> Double { (times.max() ?? 0) - (times.min() ?? 0) }
    if time.dates.order == nil, times != monthFirst, length(times) == length(monthFirst) {
      unsettledDate = samples[time.column].filled.first?.shortened(to: 40)
    }
    if (try? time.dates.isMonthFirst()) ?? (length(monthFirst) < length(times)) { times = monthFirst }
    let recurring = labels.filter { 2...max(2, times.count / 3) ~= $0.texts.count }
    if !recurring.isEmpty {
      times =
        TimeGrid(times: times, sources: times.indices.map { row in recurring.map { $0.numbers[row] } })?.snapped
        ?? times
    }
    labels = AudienceLabels.needed(labels, times: times)
    let grouped = Dictionary(grouping: times.indices) { row in labels.map { $0.numbers[row] } }
    groups = grouped.values.sortedOutOfLine { $0[0] < $1[0] }.map { rows in
      (labels.map { $0.texts[$0.numbers[rows[0]]] }, rows)
    }
    doubtfulLabels = recurring.filter { $0.alternates(at: times, rows: groups.first?.rows ?? []) }.map {
      samples[$0.index].name
    }
  }

  /// Turns times in UTC into those of a zone.
  package mutating func shift(to zone: LocalTime) {
    let offset = zone.offsets()
    times = times.map { $0 + offset($0) }
  }

  package func place(ofRow row: Int) -> InputPlace { InputPlace(source: source.source, line: lines[row]) }

  package var withoutRunningTotals: [AudienceColumn] {
    var rows = groups.max { $0.rows.count < $1.rows.count }?.rows ?? []
    if clock != .timesOfDay { rows = rows.sortedOutOfLine { times[$0] < times[$1] } }
    let growing = columns.filter { column in
      column.rank > .active && column.accumulates(in: rows) && !columns.contains(where: column.alternates)
    }.map(\.index)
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
