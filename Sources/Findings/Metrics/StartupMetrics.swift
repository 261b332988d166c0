import PlatformCore

/// What the services cost the viewers; for scenarios with services.
package struct ServiceUseMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let retries = Measure<SiteSpan>(
    "service_retries", "calls that players sent again", better: .less, .chart(.serviceTrouble, as: "calls repeated")
  ) { Double($0.totals.serviceRetries) }
  package let lost = Measure<SiteSpan>(
    "lost_to_services", "viewers lost to services that failed them", better: .less, in: [.summary, .series],
    .chart(.serviceTrouble, as: "viewers lost"), .chart(.lostToServices, as: "lost")
  ) { Double($0.totals.lostToServices) }
  package let lateAnswers = Measure<SiteSpan>(
    "late_service_answers", "answers that nobody waited for any more", better: .less
  ) {
    Double($0.totals.lateServiceAnswers)
  }
  package let positions = Measure<SiteSpan>("positions_sent_per_s", "the rate of positions sent", unit: "1/s") {
    Double($0.totals.positionsSent) / $0.seconds
  }
  package let retryRate = Measure<SiteSpan>(
    "service_retries_per_s", "the rate of calls sent again", unit: "1/s", in: .series, .chart(.serviceRetries)
  ) { Double($0.totals.serviceRetries) / $0.seconds }
}

/// One part of the way to the first frame, in a stretch of time.
package struct StartupPartSpan: Sendable {
  let totals: SiteCounters
  /// Position of the part in the counters.
  let part: Int

  init(_ totals: SiteCounters, _ part: StartupPart) {
    self.totals = totals
    self.part = Int(part.rawValue)
  }
}

/// How long each part of a start-up takes, and which part is to blame; for scenarios with services.
package struct StartupPartMetrics: MetricGroup {
  package typealias Subject = StartupPartSpan

  package let time = Measure<StartupPartSpan>(
    "startup_part_mean_s", "the time that a part of the start-up takes", unit: "s", better: .less,
    in: [.eachSummary, .eachSeries],
    .chart(.startupParts)
  ) { Double($0.totals.startupPartNs[$0.part]) / 1e9 / Double($0.totals.starts) }
  /// Of the sessions that started, those that started late because this part took longest.
  package let delayedShare = Measure<StartupPartSpan>(
    "delayed_share", "the share of the sessions that a part of the start-up delayed", better: .less,
    in: [.eachSummary, .eachSeries],
    .chart(.startupBlame), .chart(.startupDelayed)
  ) { Double($0.totals.delayedBy[$0.part]) / Double($0.totals.starts) }
  /// Of the sessions that arrived, those that gave up while they waited for this part.
  package let lostShare = Measure<StartupPartSpan>(
    "lost_share", "the share of the viewers who gave up on a part of the start-up", better: .less, in: .eachSummary,
    .chart(.startupLost)
  ) { Double($0.totals.lostIn[$0.part]) / Double($0.totals.arrivals) }
}
