import Findings
import Runs
import SimEngine

/// A difference that viewers notice: it exceeds both its tolerance and its noise.
struct ViewerChange {
  let metric: Metric
  let words: String
  let today: Double
  let design: Double
  let tolerance: Tolerance

  /// What players measure; `spread` is about the standard deviation between sessions, relative to the mean.
  static let measures: [(metric: Metric, words: String, tolerance: Tolerance, spread: Double)] = [
    (Metrics.playback.rebufferRatio, "rebuffering", .rebuffering, 5),
    (Metrics.playback.meanBitrate, "bit rate", .bitRate, 0.5), (Metrics.startupDelays.mean, "start-up time", .delay, 1),
    (Metrics.live.median, "live latency", .delay, 0.2),
  ]

  /// What stands before the words of a measure beside its figures: `mean `, `median `, or nothing.
  static func statistic(of metric: Metric) -> String {
    [Metrics.startupDelays.mean: "mean ", Metrics.live.median: "median "][metric] ?? ""
  }

  /// In multiples of the tolerance, which compares changes of different units.
  var size: Double { abs(design - today) / tolerance.amount(at: today) }
  var isWorse: Bool { (design > today) == (metric.better == .less) }
  var verb: String { design > today ? "rises" : "falls" }
}

extension Assessment {
  /// What played viewers notice, the largest change first.
  var viewerChanges: [ViewerChange] {
    // A better codec lowers the bit rate, and viewers see nothing of that.
    measuredChanges.filter { qualityChange(along: $0) ?? .infinity >= ViewerHarm.shownQualityChange }
  }

  /// A change of the bit rate, if the video quality changes in the other direction.
  var bitRateAgainstPicture: ViewerChange? {
    measuredChanges.first { qualityChange(along: $0) ?? 0 <= -ViewerHarm.shownQualityChange }
  }

  /// How far the video quality follows a change of the bit rate; `nil` for other changes.
  private func qualityChange(along change: ViewerChange) -> Double? {
    guard change.metric == Metrics.playback.meanBitrate else { return nil }
    let quality = means(Metrics.playback.pictureQuality)
    return (quality.design - quality.today) * (change.isWorse ? -1 : 1)
  }

  private var measuredChanges: [ViewerChange] {
    let players = [runs.today, runs.design].map {
      $0.mean(Metrics.arrivals.sessions) / max(1, $0.mean(Metrics.viewerSample.rate))
    }
    return ViewerChange.measures.compactMap { metric, words, tolerance, spread -> ViewerChange? in
      let values = results.values(of: metric)
      guard let paired = PairedComparison(known: values[results.baseline], alternative: values[design]) else {
        return nil
      }
      let (old, new) = means(metric)
      // Without an interval, the noise follows from the number of players.
      let variance: Double = old * old / max(1, players[0]) + new * new / max(1, players[1])
      let noise = paired.difference.halfWidth ?? MetricSummary.studentOfSubsamples * spread * variance.squareRoot()
      guard abs(new - old) > max(noise, tolerance.amount(at: old)) else { return nil }
      return ViewerChange(metric: metric, words: words, today: old, design: new, tolerance: tolerance)
    }.sorted { $0.size > $1.size }
  }

  /// The harms to the picture, which a cache run shows too.
  var pictureHarms: [ViewerChange] {
    [
      (Metrics.playback.pictureQuality, "estimated video quality", Tolerance(absolute: results.toleratedQualityLoss)),
      (Metrics.unserved.throttledShare, "the throttled share of the traffic", .throttling),
    ].filter { isHarmed(in: $0.0) }.map {
      ViewerChange(metric: $0, words: $1, today: means($0).today, design: means($0).design, tolerance: $2)
    }
  }
}
