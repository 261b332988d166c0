// The first thing on a report: what happened, in a few sentences with figures, and the figures once more, large.

import Findings
import Reporting

/// What a run came to, in words.
struct RunVerdict {
  private let folder: ResultFolder
  private let runs: [Int]
  private let figures: MetricSummary
  private let timeline: ScenarioTimeline
  private var axis: ChartAxis { timeline.axis }

  /// The verdict on some runs of a folder; `timeline` tells how times are called, and what fails.
  init(folder: ResultFolder, runs: [Int], timeline: ScenarioTimeline) {
    self.folder = folder
    self.runs = runs
    figures = MetricSummary(folder: folder, runs: runs)
    self.timeline = timeline
  }

  /// A sentence for each topic that the run has.
  var sentences: [String] {
    [audience, start, playback, live, delivery, failures, PlatformLimit(figures).sentence, cost].compactMap { $0 }
  }

  // MARK: - Sentences

  private var audience: String? {
    guard let sessions = figures.mean(Metrics.arrivals.sessions) else { return nil }
    guard let peak = figures.mean(Metrics.viewers.concurrencyPeak) else {
      guard let sent = figures.text(Metrics.edge.edgeBytes), let upstream = figures.text(Metrics.upstream.bytes) else {
        return nil
      }
      return figures.placed(
        "In {period}, the edge sent \(sent) to \(figures.whole(sessions)) sessions, and fetched or filled \(upstream).",
        Metrics.cost.hours)
    }
    var text = "\(figures.whole(sessions)) sessions, with a peak of \(figures.whole(peak)) concurrent viewers"
    if let moment = peakMoment(Metrics.viewers.concurrency) { text += ", at \(moment)" }
    if let whole = figures.mean(Metrics.viewers.wholeConcurrencyPeak) {
      text += " (\(figures.whole(Double(DisplayNumber.significant(whole, digits: 3)) ?? whole)) on the whole platform)"
    }
    return text + "."
  }

  private var start: String? {
    guard let median = figures.text(Metrics.startupDelays.median), let late = figures.text(Metrics.startupDelays.late)
    else { return nil }
    let lost = figures.mean(Metrics.viewers.leftAtStartup) ?? 0
    return "Median start-up time was \(median), p95 \(late); "
      + (lost > 0
        ? "\(figures.whole(lost)) sessions were abandoned before video start."
        : "no session was abandoned before video start.")
  }

  private var playback: String? {
    guard let ratio = figures.text(Metrics.playback.rebufferRatio),
      let rate = figures.text(Metrics.playback.meanBitrate)
    else { return nil }
    let lost = figures.mean(Metrics.viewers.leftInStall) ?? 0
    let stalls =
      figures.mean(Metrics.playback.rebufferRatio) == 0
      ? "Playback never rebuffered" : "Rebuffering took \(ratio) of the viewing time"
    let jumped = figures.mean(Metrics.viewers.leftAfterJump) ?? 0
    return "\(stalls), at a mean bit rate of \(rate); " + (lost > 0 ? "\(figures.whole(lost)) sessions" : "no sessions")
      + " were abandoned while rebuffering" + (jumped > 0 ? ", \(figures.whole(jumped)) after a seek." : ".")
  }

  private var live: String? {
    guard let median = figures.text(Metrics.live.median), let late = figures.text(Metrics.live.late),
      let requests = figures.text(Metrics.live.originRequests)
    else { return nil }
    return "Median live latency was \(median), p95 \(late); the origin received \(requests) requests per new segment."
  }

  private var delivery: String? {
    guard let bytes = figures.text(Metrics.edge.byteHitRatio), let requests = figures.text(Metrics.edge.hitRatio) else {
      return nil
    }
    var text = "The edge hit ratio was \(requests) by requests and \(bytes) by bytes"
    if let peak = figures.text(Metrics.origin.peakTraffic) {
      text += "; origin traffic peaked at \(peak)"
      if let moment = peakMoment(Metrics.origin.traffic) { text += ", at \(moment)" }
    }
    return text + "."
  }

  private var cost: String? { BillText.month(figures).map { "Cost: \($0)." } }

  /// What failures cost in the first run.
  private var failures: String? {
    guard let first = runs.first,
      let leaving = folder.timeSeries(Metrics.viewers.leaving.component, Metrics.viewers.leaving.name)
    else { return nil }
    return FailureLosses(
      timeline, leaving: leaving.points[first].filter { $0.y.isFinite }.map { (endS: $0.x, perSecond: $0.y) }
    ).text(figures, axis: axis).map { "Failures: \($0)." }
  }

  /// When a series was highest in the first run; after the warm-up, as the figure that it is told with.
  private func peakMoment(_ metric: Metric) -> String? {
    guard let first = runs.first, let points = folder.timeSeries(metric.component, metric.name)?.points[first] else {
      return nil
    }
    let highest = points.filter { $0.x > timeline.warmup && $0.y.isFinite }.max { $0.y < $1.y }
    return highest.map { timeline.text($0.x) }
  }

  // MARK: - Large figures

  /// What a reader compares between reports.
  var keyFigures: [(value: String, meaning: String)] {
    Metrics.all.flatMap { metric in
      metric.shown.compactMap { shown in
        guard case .tile(let words) = shown, let (value, halfWidth, unit) = figures.split(metric) else { return nil }
        let meaning = figures.placed(words, metric)
        return (value + unit, meaning + (halfWidth.map { ", ± \($0)\(unit)" } ?? ""))
      }
    }
  }
}
