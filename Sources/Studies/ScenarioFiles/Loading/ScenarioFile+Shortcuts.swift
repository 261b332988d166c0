import Platform
import Reporting
import Scenarios
import SimEngine
package import TextFormats

extension ScenarioFile {
  /// The settings that a slice or visits cannot represent: the first warning of each code.
  package static func warningsOfShortcuts(in configurations: [ScenarioFile]) -> [RunWarning] {
    let checks: [String: (ScenarioFile) -> RunWarning?] = [
      RunWarning.unlikeSites: { SliceCheck.warning(for: $0.scenario) },
      "partial-slice": { SliceCheck.warningOfSharedParts(in: $0.scenario) },
      "fewer-viewers": \.warningOfFewerViewers, "billed-refills": \.warningOfBilledRefills,
    ]
    // The bill of every mode rests on a cache run. The other codes of the table follow from the metrics of a run.
    let ofTable = Feature.warnings(in: .cacheRun).withoutRepeats.compactMap { checks[$0] }
    let others: [(ScenarioFile) -> RunWarning?] = [
      \.warningOfEndlessEvent, \.warningOfIgnoredPlaylistKeys, \.warningOfIdleMaxRate,
      \.warningOfShortenedBuffer, \.warningOfNeverStarting,
    ]
    return (ofTable + others).compactMap {
      configurations.lazy.compactMap($0).first
    }
  }

  /// What a cache misses once weighs more among fewer viewers, and it has fewer requests to learn from.
  private var warningOfFewerViewers: RunWarning? {
    guard scenario.kind == .platform, scenario.scale.viewers < 1, ViewerSample.expectedSessions(scenario) > 0,
      scenario.cdn.tiers.contains(where: { $0.cache.reactiveBytes > 0 })
    else { return nil }
    let upstream = scenario.hasLiveViewers ? ", and upstream links look emptier than they are" : ""
    let cure = scenario.runsCachesOnly ? "set it to 1" : "use viewers.sample_rate instead"
    return RunWarning(
      "fewer-viewers",
      "scale.viewers also shrinks the demand on the caches, so VOD hit ratios may be ten points "
        + "too low\(upstream) (\(cure))")
  }

  private var warningOfBilledRefills: RunWarning? {
    scenario.refillIntervalOfBilledDay.map { interval in
      RunWarning(
        "billed-refills",
        "the day behind the monthly bill refills only every \(DisplayNumber.duration(interval.seconds)) to save time, so "
          + "its fill traffic may be too low (--days 2 keeps cdn.edge.refill)")
    }
  }

  /// A channel with a time of day looks like an event, and costs hundreds of times as much without a length.
  private var warningOfEndlessEvent: RunWarning? {
    let number = scenario.live.firstIndex { channel in
      channel.audience.viewers > 0 && !channel.isEvent && !channel.audience.hasCurve
        && (channel.start != nil || channel.audience.at != nil)
    }
    guard scenario.kind == .platform, let number else { return nil }
    return RunWarning(
      "no-length",
      "live[\(number)] has no length, so it is billed as on air and watched all month (for an event, set "
        + "live[\(number)].length)")
  }
}
