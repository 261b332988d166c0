import BackendModel
import NetModel
import Platform
import Reporting
import Scenarios
import SimEngine
package import TextFormats

extension ScenarioFile {
  /// The share of a segment's duration that a miss may take before players request noticeably less.
  private static let slowMissShare = 0.1

  /// The settings that a slice or visits cannot represent: the first warning of each code.
  package static func warningsOfShortcuts(in configurations: [ScenarioFile]) -> [RunWarning] {
    let checks: [String: (ScenarioFile) -> RunWarning?] = [
      RunWarning.unlikeSites: { SliceCheck.warning(for: $0.scenario) },
      "partial-slice": { SliceCheck.warningOfSharedParts(in: $0.scenario) }, "slow-misses": \.warningOfSlowMisses,
      "fewer-viewers": \.warningOfFewerViewers, "billed-refills": \.warningOfBilledRefills,
    ]
    // The bill of every mode rests on a cache run. The other codes of the table follow from the metrics of a run.
    let ofTable = Feature.warnings(in: .cacheRun).withoutRepeats.compactMap { checks[$0] }
    let others: [(ScenarioFile) -> RunWarning?] = [
      \.warningOfSlowLiveOrigin, \.warningOfEndlessEvent, \.warningOfIgnoredPlaylistKeys, \.warningOfIdleMaxRate,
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

  private var warningOfSlowMisses: RunWarning? {
    guard scenario.kind == .platform else { return nil }
    let delays = missDelays
    let total = delays.reduce(0) { $0 + $1.seconds }
    guard total > Self.slowMissShare * pattern.segmentDuration.seconds, ViewerSample.expectedSessions(scenario) > 0,
      let longest = delays.max(by: { $0.seconds < $1.seconds })
    else { return nil }
    let effect =
      scenario.runsCachesOnly || viewerSampleRate > 1
      ? "traffic and cost may be too high; check the traffic with fidelity=fast and viewers.sample_rate=1"
      : "the monthly bill and limits may be too high"
    return RunWarning(
      "slow-misses",
      "a miss can take \(DisplayNumber.duration(total)), mostly because of \(longest.key), so viewers may switch down or leave. "
        + "Visits do not wait for misses, so \(effect)")
  }

  /// The platform is too large for exact mode, which such a channel gets otherwise.
  private var warningOfSlowLiveOrigin: RunWarning? {
    guard viewerSampleRate > 1, let number = scenario.channelBehindSlowOrigin else { return nil }
    return RunWarning(
      "slow-live-origin",
      "live[\(number)] waits \(DisplayNumber.duration(scenario.edgeFirstByteS)) for a first byte, so the rebuffering of sampled "
        + "viewers may be off by a factor of three or more (check a slice with --exact)")
  }

  /// What each key adds to the fetch of a segment of the top rendition from the origin.
  private var missDelays: [(key: String, seconds: Double)] {
    let cdn = scenario.cdn
    let store = scenario.services?.objectStore?.firstByte
    let topRate = pattern.meanRates(in: scenario.catalog).max() ?? 0
    let bits = topRate * pattern.segmentDuration.seconds
    // Caches pass a miss on as it arrives, so only the slowest hop counts.
    let betweenCaches = cdn.tiers.count > 1 ? Double(scenario.network.fetchBitsPerSecond) : .infinity
    let transfer = bits / min(scenario.originFetchRate.bitsPerSecond, betweenCaches)
    let backhaul = (0..<scenario.simulatedEdgeSites).map(scenario.backhaulLatency(ofSite:)).max() ?? .zero
    let delays: [(key: String, seconds: Double)] = [
      (store == nil ? "cdn.origin.service" : "services.object_store.first_byte", scenario.originFirstByteS),
      ("network.fetch_rate", transfer),
      (
        backhaul == scenario.network.backhaulLatency ? "network.backhaul_latency" : "a site's latency",
        2 * backhaul.seconds
      ),
      ("cdn.regional.origin_latency", 2 * (cdn.regional?.tier.originLatency.seconds ?? 0)),
      ("cdn.shield.origin_latency", 2 * (cdn.shield?.originLatency.seconds ?? 0)),
    ]
    return delays + cdn.tiers.map { ("\($0.key).disk_latency", $0.cache.diskLatency.seconds) }
  }
}
