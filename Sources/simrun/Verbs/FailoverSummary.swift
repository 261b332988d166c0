import ClusterModel
import Reporting
import TextFormats

/// Failovers on a terminal: the median and p95 of the outage, and of each stage.
struct FailoverSummary {
  let timelines: [FailoverTimeline]

  /// With fewer runs, the p95 is only the slowest of them.
  private static let enoughRuns = 20

  func screen(width: Int) -> Screen {
    var screen = Screen(width: width)
    screen.paragraph(verdict, hanging: 2)
    screen.gap()
    let stages: [(String, KeyPath<FailoverTimeline, Double?>)] = [
      ("first suspected (PFAIL)", \.firstSuspectedMs), ("declared failed (FAIL)", \.declaredMs),
      ("election started", \.electionStartedMs), ("election won", \.wonMs), ("slots served", \.servedMs),
      ("all nodes agree", \.allAgreeMs),
    ]
    let quantiles = timelines.count == 1 ? [("after", 0.5)] : [("median", 0.5), ("p95", 0.95), ("slowest", 1)]
    var table = MarkedTable([Table.Column("stage", .text)] + quantiles.map { Table.Column($0.0) })
    for (name, stage) in stages {
      table.append(([name] + quantiles.map { time(of: stage, at: $0.1) ?? "never" }).map { MarkedTable.Cell($0) })
    }
    screen.table(table)
    screen.gap()
    screen.paragraph(
      (timelines.count < Self.enoughRuns ? "Use --runs 200 for a reliable median and p95. " : "")
        + "--format table lists every run.")
    return screen
  }

  private var verdict: String {
    let count = timelines.count
    let failed = timelines.count { $0.servedMs == nil }
    guard failed < count else {
      return "No failover: the slots were not served again" + (count > 1 ? " in any run" : "")
    }
    let (median, late) = (time(of: \.servedMs, at: 0.5) ?? "never", time(of: \.servedMs, at: 0.95) ?? "never")
    return
      "Time until the slots are served again: median \(median), p95 \(late), in \(count) run\(count == 1 ? "" : "s")"
      + (failed > 0 ? "; \(failed) of them had no failover" : "")
  }

  /// A quantile of a stage's times by the nearest rank; `nil` if that run never reached the stage.
  private func time(of stage: KeyPath<FailoverTimeline, Double?>, at quantile: Double) -> String? {
    let times = timelines.compactMap { $0[keyPath: stage] }.sorted()
    let rank = Int((quantile * Double(timelines.count)).rounded(.up))
    return rank <= times.count ? DisplayNumber.amount(times[rank - 1] / 1_000, "s") : nil
  }
}
