package import AccessLogs
package import Advice
import Reporting
package import ViewingExports

/// The hours, bytes and peak of the fitted period, counted from the rows without regard to titles, segments or channels.
package struct FileTotals {
  package let lengthS: Double
  /// As far as the file has them.
  package var figures: [(kind: StatedFigure.Kind, value: Double)] = []
  /// The number of independent sessions, which decides what chance can explain.
  package var sessions: Double
  /// The time of the peak, from the start.
  package var peakS = 0.0
  /// The week that the figures describe, counted from 0, if they do not cover the whole file.
  package var week: Int?
  /// What was dropped on purpose.
  package var dropped: String?
  /// The share by which a run may have more, because players fetch beyond what is watched.
  package var unwatchedShare = 0.0
  /// Whether the replayed players choose their own rungs, as those of a log do.
  package var choosesRungs = false
  /// The likely cause of a difference in the totals.
  package var cause = "a channel's curve does not cover its rows"

  private static let windowS = 300.0

  private static func timeOfPeak(_ windows: [Double]) -> Double {
    windowS * Double(windows.firstIndex(of: windows.max() ?? 0) ?? 0)
  }
}

extension FileTotals {
  /// - Parameter period: in microseconds since 1970.
  package init(_ log: ViewingLog.Content, period: Range<Int64>, sessions: Int) {
    self.init(lengthS: Double(period.count) / 1e6, sessions: Double(sessions))
    var windows = [Double](repeating: 0, count: Int(lengthS / Self.windowS) + 1)
    var (other, unmatched) = (0.0, 0.0)
    let mayBeMedia = log.objects.mayBeMedia
    for request in log.requests where period.lowerBound - MeasuredFigures.ragged..<period.upperBound ~= request.begin {
      let (object, bytes) = (Int(request.object), Double(request.bytes))
      guard request.isViewer, mayBeMedia[object] else {
        other += bytes
        continue
      }
      windows[Int(Double(max(0, request.begin - period.lowerBound)) / 1e6 / Self.windowS)] += bytes
      if log.addresses.entries[object].segment < 0 { unmatched += bytes }
    }
    let bytes = windows.reduce(0, +)
    figures = [(.traffic, bytes), (.peakTraffic, (windows.max() ?? 0) * 8e-9 / min(lengthS, Self.windowS))]
    peakS = Self.timeOfPeak(windows)
    choosesRungs = true
    if other > 0.001 * bytes { dropped = "\(DisplayNumber.amount(other, "bytes")) of manifests, other files and bots" }
    cause =
      unmatched > 0.05 * bytes
      ? "\(Int(100 * unmatched / bytes)) % of the bytes match no address pattern (--url)"
      : "parts, renditions or viewers are misread (check them with simrun logs; --url, --columns)"
  }

  /// The totals of a table of viewers; of more than 31 days, which have no events, only the week of the peak.
  package init(_ streams: [RecordedStream], minutes: Int) {
    var viewers = (0..<minutes).map { minute in streams.reduce(0) { $0 + $1.viewers[minute] } }
    let weekMinutes = 7 * 1_440
    let week = minutes > 31 * 1_440 ? (viewers.firstIndex(of: viewers.max() ?? 0) ?? 0) / weekMinutes : nil
    if let week { viewers = Array(viewers[(week * weekMinutes)...].prefix(weekMinutes)) }
    let windows = stride(from: 0, to: viewers.count, by: 5).map { viewers[$0...].prefix(5) }
    let means: [Double] = windows.map { $0.reduce(0, +) / Double($0.count) }
    let peak = means.max() ?? 0
    self.init(lengthS: 60 * Double(viewers.count), sessions: peak, week: week)
    figures = [(.hours, viewers.reduce(0, +) / 60), (.peakViewers, peak)]
  }

  package init(_ record: ExportRecord, lengthS: Double) {
    self.init(lengthS: lengthS, sessions: 0)
    var viewers = Concurrency(intervals: Int((lengthS / Self.windowS).rounded(.up)), ofS: Self.windowS)
    var (unknown, seconds, ratedS, kilobits) = (0.0, 0.0, 0.0, 0.0)
    record.forEachPlay { startS, plays, watchS, kbps in
      sessions += plays
      guard watchS > 0 else { return unknown += plays }
      let endS = min(lengthS, startS + watchS)
      viewers.add(from: startS, to: endS, weight: plays)
      seconds += plays * (endS - startS)
      guard let kbps else { return }
      ratedS += plays * (endS - startS)
      kilobits += plays * (endS - startS) * kbps
    }
    guard unknown <= 0.02 * sessions, seconds > 0 else { return }
    figures = [(.hours, seconds / 3_600)]
    if ratedS > 0.9 * seconds { figures.append((.traffic, 125 * kilobits * seconds / ratedS)) }
    if record.period.stepS <= Self.windowS { figures.append((.peakViewers, viewers.means.max() ?? 0)) }
    peakS = Self.timeOfPeak(viewers.means)
    unwatchedShare = 20 * sessions / seconds
    let droppedS = RowLedger.Reason.allCases.filter(\.dropsRow).reduce(0) { $0 + record.ledger[$1].watchedS }
    if droppedS > 0 { dropped = "\(DisplayNumber.significant(droppedS / 3_600, digits: 3)) h of dropped rows" }
    cause =
      record.ledger[.longerThanTitle].watchedS > 0.1 * seconds
      ? "watch times were cut to the lengths of their titles (check the units; --columns length=none)"
      : "a column or its unit is misread (--columns)"
  }
}
