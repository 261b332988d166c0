// What failures cost in viewers: the first thing that somebody wants to know who has let something fail.

import Findings
import Reporting

/// Viewers who left unserved while something failed, beyond those who leave so at other times.
///
/// Whether they left because of it, only a run without the failure tells: a crowd may have come just then.
struct FailureLosses {
  private struct Window {
    let start: Double
    let end: Double
    /// Viewers who leave unserved in a second.
    let rate: Double
  }

  private struct Loss {
    let failure: LineChart.Span
    /// Beyond the usual number, and that number.
    let viewers: Double
    let expected: Double
  }

  private let losses: [Loss]
  private let leftOut: [String]

  /// Failures that are named; more are counted.
  private static let mostNamed = 2

  /// - Parameter leaving: viewers who leave unserved in a second, window by window, each at its end.
  init(_ timeline: ScenarioTimeline, leaving: [(endS: Double, perSecond: Double)]) {
    let failures = timeline.failures
    leftOut = timeline.failuresLeftOut.map(\.name)
    var start = 0.0
    let windows = leaving.map { window in
      defer { start = window.endS }
      return Window(start: start, end: window.endS, rate: window.perSecond)
    }
    /// Who has to wait stays for a while.
    func isHit(_ window: Window, by failure: LineChart.Span) -> Bool {
      window.end > failure.range.lowerBound && window.start < failure.range.upperBound + Self.patience
    }
    func sum(of windows: [Window]) -> (viewers: Double, seconds: Double) {
      (
        windows.reduce(0) { $0 + $1.rate * ($1.end - $1.start) }, windows.reduce(0) { $0 + $1.end - $1.start }
      )
    }
    let quiet = sum(of: windows.filter { window in !failures.contains { isHit(window, by: $0) } })
    let usual = quiet.viewers / max(1, quiet.seconds)
    losses = failures.map { failure in
      let those = sum(of: windows.filter { isHit($0, by: failure) })
      let expected = usual * those.seconds
      return Loss(failure: failure, viewers: (those.viewers - expected).rounded(), expected: expected)
    }
  }

  private static let patience = 60.0

  /// What each failure cost, the worst first; `nil` where nothing fails.
  func text(_ figures: MetricSummary, axis: ChartAxis) -> String? {
    let isSampled = figures.mean(Metrics.viewerSample.sampledSites) ?? 0 > 0
    let weight = isSampled ? figures.mean(Metrics.viewerSample.rate) ?? 1 : 1
    // Three standard deviations of a Poisson count, in which each played viewer stands for `weight` viewers.
    let costly = losses.filter { $0.viewers > 3 * (weight * max(weight, $0.expected)).squareRoot() }.sorted {
      $0.viewers > $1.viewers
    }
    var parts = costly.prefix(Self.mostNamed).map { loss in
      let range = loss.failure.range
      return "\(loss.failure.name), \(axis.text(range.lowerBound)) to \(axis.text(range.upperBound)): "
        + "\(figures.whole(loss.viewers)) more sessions abandoned than usual"
    }
    if costly.count > parts.count { parts.append("\(costly.count - parts.count) more with less impact") }
    // An outage of the workers loses viewers when a title is due, which may be long after its end.
    if !losses.isEmpty, let late = figures.mean(Metrics.earlyPlays.lost), late > 0 {
      parts.append("late publication lost \(figures.whole(late)) of the run's plays")
    } else if costly.isEmpty, !losses.isEmpty {
      parts.append("no increase in abandoned sessions")
    }
    if !leftOut.isEmpty {
      parts.append("not simulated, because of 'scale.fraction': \(leftOut.joined(separator: ", "))")
    }
    return parts.isEmpty ? nil : parts.joined(separator: "; ")
  }
}
