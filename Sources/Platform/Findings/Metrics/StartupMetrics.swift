import PlatformCore

/// What the services cost the viewers; for scenarios with services.
package struct ServiceUseMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let retries = Measure<SiteSpan>(
    "service_retries", "service calls retried by players", better: .less, .chart(.serviceTrouble, as: "retries")
  ) { Double($0.totals.serviceRetries) }
  package let lost = Measure<SiteSpan>(
    "lost_to_services", "sessions abandoned after service failures", better: .less, in: [.summary, .series],
    .chart(.serviceTrouble, as: "abandoned sessions"), .chart(.lostToServices, as: "abandoned")
  ) { Double($0.totals.lostToServices) }
  package let failedStarts = Measure<SiteSpan>(
    "service_failed_start_share", "share of the attempts to start that failed or timed out at the services",
    better: .less
  ) { span in
    let failed = Double(span.totals.serviceRetries + span.totals.lostToServices)
    return failed / (failed + Double(span.totals.starts))
  }
  package let lostViewers = Measure<SiteSpan>(
    "service_lost_viewers", "viewers who ran out of retries or patience while waiting for the services", better: .less
  ) { Double($0.totals.people.lostAtBackEnd) }
  package let wait = Measure<SiteSpan>(
    "service_wait_mean_s", "mean wait for the services at the start of a session, retries included", unit: "s",
    better: .less
  ) { span in
    let waitNs = span.totals.startupPartNs[...Int(StartupPart.resume.rawValue)].reduce(0, +)
    return Double(waitNs) / 1e9 / Double(span.totals.starts)
  }
  package let lateAnswers = Measure<SiteSpan>(
    "late_service_answers", "service responses that arrived after the timeout", better: .less, .backEnd(.byViewers)
  ) {
    Double($0.totals.lateServiceAnswers)
  }
  package let positions = Measure<SiteSpan>("positions_sent_per_s", "rate of resume position writes", unit: "1/s") {
    Double($0.totals.positionsSent) / $0.seconds
  }
  package let retryRate = Measure<SiteSpan>(
    "service_retries_per_s", "rate of service call retries", unit: "1/s", in: .series, .chart(.serviceRetries)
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
    "startup_part_mean_s", "mean duration of a start-up phase", unit: "s", better: .less,
    in: [.eachSummary, .eachSeries],
    .chart(.startupParts)
  ) { Double($0.totals.startupPartNs[$0.part]) / 1e9 / Double($0.totals.starts) }
  /// Of the sessions that started, those that started late because this part took longest.
  package let delayedShare = Measure<StartupPartSpan>(
    "delayed_share", "share of sessions delayed by a start-up phase", better: .less,
    in: [.eachSummary, .eachSeries],
    .chart(.startupBlame), .chart(.startupDelayed)
  ) { Double($0.totals.delayedBy[$0.part]) / Double($0.totals.starts) }
  /// Of the sessions that arrived, those that gave up while they waited for this part.
  package let lostShare = Measure<StartupPartSpan>(
    "lost_share", "share of sessions abandoned in a start-up phase", better: .less, in: .eachSummary,
    .chart(.startupLost)
  ) { span in
    // Some of the lost sessions may have arrived during the warm-up.
    let lost = span.totals.lostIn[span.part]
    return Double(lost) / Double(max(lost, span.totals.arrivals))
  }
}
