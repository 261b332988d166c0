// A recorder that was switched off leaves a long interval between two rows, which says nothing about the link.

extension TraceTable {
  /// A pause is longer than this many milliseconds, and than this many median intervals.
  private static let shortestPauseMs = 60_000.0
  private static let intervalsPerPause = 30.0
  /// A shorter table is a schedule, whose long intervals are meant.
  private static let leastRecordedRows = 20
  /// A recorder that writes a row for each download spans an outage with one slow row: below this share of the mean rate,
  /// and up to this many milliseconds long.
  private static let outageRateShare = 0.1
  private static let longestOutageMs = 900_000.0

  /// Shortens each pause of a recording to the median interval, and warns of them.
  ///
  /// - Parameter lines: the line of the file that has the rate of each period.
  /// - Returns: whether there was any pause.
  @discardableResult
  func removePauses(from periods: inout [Period], lines: [Int]) -> Bool {
    guard periods.contains(where: { $0.durationMs > Self.shortestPauseMs }) else { return false }
    let intervals = periods.map(\.durationMs).filter { $0 >= ThroughputTrace.shortestMs }.sortedOutOfLine()
    guard intervals.count >= Self.leastRecordedRows else { return false }
    let usualMs = intervals[intervals.count / 2]
    let limitMs = max(Self.shortestPauseMs, Self.intervalsPerPause * usualMs)
    let meanKbps = periods.reduce(0) { $0 + $1.kbps } / Double(periods.count)
    let pauses = periods.indices.filter { index in
      let period = periods[index]
      let isOutage = period.kbps < Self.outageRateShare * meanKbps && period.durationMs <= Self.longestOutageMs
      return period.durationMs > limitMs && !isOutage
    }
    guard let first = pauses.first else { return false }
    let length = ThroughputTrace.lengthText(ms: periods[first].durationMs)
    let others = pauses.count > 1 ? " and \(pauses.count - 1) more are" : " is"
    InputWarnings.post(
      InputPlace(source: table.source, line: lines[first]),
      "a pause of \(length) in the recording\(others) left out",
      suggestion: "if a rate holds for so long, give each rate its duration, under the header duration_s,bandwidth_mbps"
    )
    for index in pauses { periods[index].durationMs = usualMs }
    return true
  }
}
