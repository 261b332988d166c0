/// Reads the throughput traces that are tables, with or without a header, and tells their format by their columns.
package struct TraceTable {
  typealias Period = ThroughputTrace.Period

  package let table: TableReader
  /// The units that the user set.
  let given: TraceUnits

  package init(table: TableReader, given: TraceUnits) {
    self.table = table
    self.given = given
  }

  package var place: InputPlace { InputPlace(source: table.source) }

  /// Cells up to the last one that is not empty.
  package static func filled(_ cells: [String]) -> Int { (cells.lastIndex { !$0.isEmpty } ?? -1) + 1 }

  /// The next row; without a header it must have so many cells.
  func next(width: Int, _ content: String) throws -> CSVRow? {
    guard let row = try table.next() else { return nil }
    guard !table.header.names.isEmpty || row.count == width || Self.filled(row.texts) == width else {
      throw InputError(
        InputPlace(source: row.source, line: row.line), "a line holds \(content), not \(row.count) fields")
    }
    return row
  }

  /// A number from 0 to 10^19, which leaves room for nanoseconds since 1970.
  func number(_ row: CSVRow, _ column: Int, _ what: String, in unit: StatedUnit? = nil) throws(InputError) -> Double {
    let value = if let unit, let stated = row.stated(column, in: unit) { stated } else { try row.double(column) }
    guard value >= 0, value < 1e19 else { throw InputError(row.place(column), "'\(row[column])' is not \(what)") }
    return value
  }

  func period(ms: Double, kbps: Double, line: Int) throws(InputError) -> Period {
    guard kbps <= ThroughputTrace.highestKbps else {
      throw InputError(InputPlace(source: table.source, line: line), "the rate is above 1 Pbit/s")
    }
    return Period(durationMs: ms, kbps: kbps)
  }

  // MARK: Times and rates

  /// Rows of a time and the rate that held since the row before.
  package func samples(time: TraceColumn, rate: TraceColumn) throws -> ThroughputTrace {
    var rows: [(time: Double, rate: Double, line: Int)] = []
    let isDated =
      table.layout.rows.first.map { $0.count > time.index && Self.seconds(ofDate: $0[time.index]) != nil } ?? false
    var units = TraceUnits(time: isDated ? .seconds : given.time ?? time.unit, rate: given.rate ?? rate.unit)
    while let row = try next(width: 2, "a time and a rate") {
      let moment = isDated ? try date(row, time.index) : try number(row, time.index, "a time", in: units.time)
      rows.append((moment, try number(row, rate.index, "a bandwidth", in: units.rate), row.line))
    }
    let isOboe = units.time ?? .milliseconds == .milliseconds && Self.isOboe(rows)
    (units.isTimeAssumed, units.isRateAssumed) = (units.time == nil, units.rate == nil)
    let (timeUnit, rateUnit) = (
      units.time ?? (isOboe ? .milliseconds : .seconds), units.rate ?? (isOboe ? .kilobits : .megabits)
    )
    (units.time, units.rate) = (timeUnit, rateUnit)
    var samples: [(seconds: Double, megabits: Double)] = []
    var periods: [Period] = []
    for row in rows {
      let sample = (seconds: row.time / timeUnit.perBase, megabits: row.rate / rateUnit.perBase)
      let step = (sample.seconds - (samples.last?.seconds ?? sample.seconds)) * 1000
      // In Oboe's traces a download may begin before the one before it has ended.
      guard step >= 0 || isOboe else {
        let (from, to) = (NumberText.shortest(samples[samples.count - 1].seconds), NumberText.shortest(sample.seconds))
        throw InputError(InputPlace(source: table.source, line: row.line), "time goes back from \(from) s to \(to) s")
      }
      periods.append(try period(ms: step, kbps: sample.megabits * 1000, line: row.line))
      if samples.isEmpty || step >= ThroughputTrace.shortestMs { samples.append(sample) }
    }
    let hadPauses = removePauses(from: &periods, lines: rows.map(\.line))
    var trace = try ThroughputTrace(periods, format: .samples, units: units, at: place)
    // The times of the rows still have the pauses.
    if !hadPauses { trace.samples = samples }
    return trace
  }

  /// Whether rows are laid out like Oboe's: two for each download, with its start and end in milliseconds and its kbit/s.
  ///
  /// In seconds and Mbit/s such numbers would be hours at 50 Mbit/s and more.
  private static func isOboe(_ rows: [(time: Double, rate: Double, line: Int)]) -> Bool {
    guard rows.count >= 4, rows[rows.count - 1].time - rows[0].time >= 5000 else { return false }
    return stride(from: 1, to: rows.count, by: 2).allSatisfy { rows[$0].rate == rows[$0 - 1].rate }
      && rows.contains { $0.rate != rows[0].rate } && rows.reduce(0) { $0 + $1.rate } >= 50 * Double(rows.count)
  }

  /// Rows of a duration and a rate, perhaps with a latency: Sabre's trace as a table.
  package func durations(_ duration: TraceColumn, rate: TraceColumn) throws -> ThroughputTrace {
    var units = TraceUnits(time: given.time ?? duration.unit, rate: given.rate ?? rate.unit)
    (units.isTimeAssumed, units.isRateAssumed) = (units.time == nil, units.rate == nil)
    let (timeUnit, rateUnit) = (units.time ?? .seconds, units.rate ?? .megabits)
    (units.time, units.rate) = (timeUnit, rateUnit)
    let latency = table.header.column("latency_ms")
    var periods: [Period] = []
    while let row = try table.next() {
      var period = try period(
        ms: try number(row, duration.index, "a duration", in: timeUnit) * (1000 / timeUnit.perBase),
        kbps: try number(row, rate.index, "a bandwidth", in: rateUnit) * (1000 / rateUnit.perBase), line: row.line)
      if let latency { period.latencyMs = try row.double(latency, in: 0...ThroughputTrace.longestLatencyMs) }
      periods.append(period)
    }
    return try ThroughputTrace(periods, format: .durations, units: units, at: place)
  }

  // MARK: Dates

  /// Seconds since 1970 of a date with its time, also in the form `2020.02.03_10.00.01`.
  private static func seconds(ofDate text: String) -> Double? {
    let parts = text.split(separator: "_", maxSplits: 1)
    var text = parts.count == 2 ? parts[0] + "_" + parts[1].replacing(".", with: ":", maxReplacements: 2) : text
    guard case .time(let microseconds) = text.withUTF8({ DateText.read(UnsafeRawBufferPointer($0)) }) else {
      return nil
    }
    return Double(microseconds) / 1e6
  }

  /// Seconds since 1970 of a cell.
  func date(_ row: CSVRow, _ column: Int) throws(InputError) -> Double {
    guard let seconds = Self.seconds(ofDate: row[column]) else {
      throw InputError(
        row.place(column), "'\(row[column].shortened(to: 40))' is not an unambiguous date and time",
        suggestion: "2020-02-03 10:00:01")
    }
    return seconds
  }
}
