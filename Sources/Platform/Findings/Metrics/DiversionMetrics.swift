/// Sites whose load makes overflow or steering send viewers elsewhere.
package struct DiversionMetrics: MetricGroup {
  package typealias Subject = Double

  package let peakShare = Measure<Double>(
    "diverted_share_peak",
    "share of its viewers that a site sends elsewhere because of its load, in the five minutes in which it sends most",
    in: [.summary, .eachSummary], .namesParts
  ) { $0 }
}
