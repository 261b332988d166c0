import Scenarios

/// The demand that no site or provider delivers; `nil` where nothing fails that could cause it.
package struct UnservedDemand: Sendable {
  let toleratedQualityLoss: Double
  var share: Double?
  var shareInOutages: Double?
  var throttledShare: Double?
}

/// What keeps a cheaper design from being recommended.
package struct UnservedMetrics: MetricGroup {
  package typealias Subject = UnservedDemand

  package let share = Measure<UnservedDemand>(
    "unserved_share", "share of the month's demand that nobody delivers because of the failures", better: .less,
    when: { $0.share != nil }
  ) { $0.share ?? 0 }
  package let shareInOutages = Measure<UnservedDemand>(
    "unserved_outage_share", "share of the demand that nobody delivers while a site or a vendor is down",
    better: .less, when: { $0.shareInOutages != nil }
  ) { $0.shareInOutages ?? 0 }
  package let throttledShare = Measure<UnservedDemand>(
    "throttled_event_share", "largest share of the demand during an event that full links hold back", better: .less,
    when: { $0.throttledShare != nil }
  ) { $0.throttledShare ?? 0 }
  package let toleratedQualityLoss = Measure<UnservedDemand>(
    "tolerated_quality_loss", "points of video quality that a recommended design may lose, if that is not the default",
    when: { $0.toleratedQualityLoss != ViewerSettings().toleratedQualityLoss }
  ) { $0.toleratedQualityLoss }
}
