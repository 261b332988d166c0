import TextFormats

// Finds the columns that have the times.
extension AudienceTimes {
  static func isName(_ key: String) -> Bool {
    ColumnRole.meanings[key]?.role == .time || ["at", "minute", "hour", "interval", "label"].contains(key)
  }

  /// - Parameter keepsZones: whether times are returned in UTC, and not as they are written.
  init(_ samples: [ColumnSample], order: DateOrder?, keepsZones: Bool) {
    func isElapsed(_ sample: ColumnSample) -> Bool {
      sample.words.contains(where: ["elapsed", "position", "offset", "since"].contains)
    }
    let named = samples.filter { Self.isName($0.key) }
    let ordered = (named + samples).filter { $0.distinct > 1 } + named + samples
    let date = ordered.first { $0.hasTimes && ($0.content == .date || $0.index == 0 || Self.isName($0.key)) }
    func hasClock(_ sample: ColumnSample) -> Bool { sample.filled.first?.prefix(3).contains(":") == true }
    let hour = ordered.first { hasClock($0) && (Self.isName($0.key) || $0.index < 2) || $0.key == "hour" }
    let time = date ?? hour ?? named.first ?? samples.first(where: isElapsed) ?? samples[0]
    let mentioned = time.words.lazy.filter { $0.count > 1 }.compactMap { StatedUnit($0, of: .duration) }.first
    let unitS = (StatedUnit.heading(time.name, of: .duration)?.unit ?? time.namedUnit ?? mentioned)?.factor
    let clock: AudienceExport.Clock
    if time.numbers.contains(where: { ExportTimes.seconds(number: $0) == nil && !$0.isNaN })
      || time.filled.first.flatMap(StatedUnit.seconds.amount) != nil
    {
      clock = time.key == "hour" ? .timesOfDay : .elapsed
    } else if hasClock(time) {
      clock = isElapsed(time) ? .elapsed : .timesOfDay
    } else {
      clock = .dates
    }
    self.init(
      column: time.index, clock: clock, unitS: unitS, hasZone: time.key.contains("utc"), order: order,
      keepsZones: keepsZones)
    if let date, hour?.index != date.index, ExportTimes.step(of: date) == 86_400 { timeOfDay = hour?.index }
    let start = timeOfDay.map { samples[$0] } ?? time
    func isAdjacent(_ end: ColumnSample) -> Bool {
      let starts = Set(start.values)
      return zip(start.values, end.values).count { $0 != $1 && starts.contains($1) } * 4 >= start.values.count * 3
    }
    let ends = samples.filter {
      !uses($0) && $0.distinct > 1 && ($0.hasTimes || $0.content == .clock || $0.meaning?.role == .endTime)
    }
    let found = ends.first { $0.meaning?.role == .endTime } ?? ends.first(where: isAdjacent)
    (end, hasAdjacentIntervals) = (found?.index, found.map(isAdjacent) ?? false)
  }

  func uses(_ sample: ColumnSample) -> Bool { [column, timeOfDay, end].contains(sample.index) }

  /// Whether each combination of some labels has its rows on one regular grid of times.
  func isRegular(in samples: [ColumnSample], for labels: [ColumnSample]) -> Bool {
    let own = samples[timeOfDay ?? column]
    let days = timeOfDay == nil ? [] : ExportTimes.seconds(of: samples[column])
    let seconds = zip(ExportTimes.seconds(of: own), own.values).map { $0 ?? ExportCells.seconds(ofClock: $1) }
    let rows = seconds.indices.filter { seconds[$0] != nil }
    let times: [Double] = rows.map { (seconds[$0] ?? 0) + (days.isEmpty ? 0 : days[$0] ?? 0) }
    var names = ColumnNames(ignoresCase: true)
    let sources = rows.map { row in labels.map { Int(names.number(of: $0.values[row])) } }
    guard let grid = TimeGrid(times: times, sources: sources) else { return false }
    return zip(times, grid.snapped).count { $0 - $1 > TimeGrid.jitter * grid.stepS } * 10 <= times.count
  }
}
