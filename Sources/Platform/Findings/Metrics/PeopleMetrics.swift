import PlatformCore
package import Scenarios
import SimEngine

/// The people behind some sessions.
package struct PeopleSpan: Sendable {
  var totals: SiteCounters
  /// The share of the platform's viewers that the sessions are.
  let keptShare: Double

  fileprivate func ofPlatform(_ count: Int64) -> Double { (Double(count) / keptShare).rounded() }
}

/// The one count of people that `run`, `what-if` and `compare` read: of the whole platform, on demand and live.
package struct PeopleMetrics: MetricGroup {
  package typealias Subject = PeopleSpan

  /// The entities of `gaveUp`.
  package enum Cause: String, CaseIterable, Sendable {
    case failover, delivery
    case backEnd = "back_end"
  }

  package let arrived = Measure<PeopleSpan>(
    "people_arrived", "sessions on the whole platform, without returns and replacements of live viewers"
  ) { $0.ofPlatform($0.totals.arrivals - $0.totals.furtherAttempts) }
  package let gaveUp = Measure<PeopleSpan>(
    "people_gave_up", "people on the whole platform who gave up at least once", better: .less,
    in: [.summary, .eachSummary], .samplingError
  ) { $0.ofPlatform($0.totals.people.all.gaveUp) }
  package let returned = Measure<PeopleSpan>(
    "people_returned", "people on the whole platform who gave up, and whose video plays again"
  ) { $0.ofPlatform($0.totals.people.all.returned) }
  package let lost = Measure<PeopleSpan>(
    "people_lost", "people on the whole platform who gave up and do not try again", better: .less, .samplingError
  ) { $0.ofPlatform($0.totals.people.all.lost) }
  package let neverPlayed = Measure<PeopleSpan>(
    "people_never_played", "lost people on the whole platform whose video never started", better: .less,
    .samplingError
  ) { $0.ofPlatform($0.totals.people.neverPlayed) }
  /// Its difference between two runs with the same viewers does not depend on when the runs end.
  package let hoursToEnd = Measure<PeopleSpan>(
    "hours_played_to_end",
    "hours watched on the whole platform, with what viewers have left at the end (live: up to 1 h)",
    unit: "h", better: .more, .samplingError
  ) { Double($0.totals.playNs + $0.totals.remainingNs) / 3.6e12 / $0.keptShare }
}

/// The size of a run's trouble.
package struct TroubleMetrics: MetricGroup {
  package typealias Subject = Double

  package let exposure = Measure<Double>(
    "failure_exposure", "largest share of the measured viewing that one failure hits"
  ) { $0 }
}

extension PlatformResults {
  /// Rows of summary.csv: all people, and those who gave up by cause.
  var peopleRows: [MetricRow] {
    var span = PeopleSpan(totals: observed.everyone, keptShare: scale.keptShare)
    let people = span.totals.people
    var rows = Metrics.people.rows(of: span, in: .summary)
    for cause in PeopleMetrics.Cause.allCases {
      span.totals.people.all =
        switch cause {
        case .failover: people.inFailures
        case .delivery: people[.edgeLink] + people[.upstream] + people[.other]
        case .backEnd: people[.backEnd]
        }
      rows += Metrics.people.rows(of: span, entity: cause.rawValue, in: .eachSummary)
    }
    return rows + (failureExposure.map { Metrics.trouble.rows(of: $0, in: .summary) } ?? [])
  }
}

extension Scenario {
  /// The factor from the viewers whom a failure costs in a slice to those on the whole platform.
  ///
  /// A failure that names its sites or caches does not also hit the ones that the slice leaves out.
  package func platformFactor(of failure: (any FailureKind)?) -> Double {
    let whole = 1 / PlatformScale(scenario: self).keptShare
    guard let failure, !failure.which.isEmpty, case let victims = type(of: failure).victims,
      let simulated = victims.simulated?(self)
    else { return whole }
    return failure.target == .regionalCache
      ? whole * Double(simulated) / Double(victims.count(self)) : 1 / scale.viewers
  }
}
