package import PlatformCore
package import Scenarios
import SimEngine

// A run starts with the viewers and the cache content of a running service, unless its scenario says otherwise.

/// The start that all designs of a study get, so that they see the same viewers and none wins by its prefill.
package struct SharedWarmUp: Sendable {
  fileprivate let history: SimDuration
  /// Whether the designs differ in their caches.
  fileprivate let comparesCaches: Bool

  package init(_ designs: [Scenario]) {
    comparesCaches = designs.contains { !$0.hasSameCaches(as: designs[0]) }
    history = designs.compactMap(\.cdn.chosenHistory).max() ?? .zero
  }
}

extension Scenario {
  /// A history has one of these lengths, so that a small change of a scenario seldom draws another.
  private static let historyDays = [0, 0.125, 0.25, 0.5, 0.75, 1, 2, 3, 4, 5, 7, 10, 14, 21, 28, 42, 56]
  private static let leastEarlier = SimDuration.seconds(3 * 3_600)
  /// A cache run with so long a warm-up draws all viewers of its measured period itself.
  private static let warmupWithoutEarlierViewers = SimDuration.day / 2

  /// A record has no time before it, and its sessions give the caches their content.
  private var mayGetHistory: Bool { kind == .platform && cdn.statedHistory == nil && viewers.recording == nil }

  /// The same scenario with the `viewers.earlier` and the `cdn.history` that it omits; a second call changes nothing.
  package func inSteadyState(pattern: SegmentPattern, sharing study: SharedWarmUp? = nil) -> Scenario {
    guard kind == .platform else { return self }
    var run = self
    let drawsAllViewers = runsCachesOnly && warmup >= Self.warmupWithoutEarlierViewers
    if viewers.earlierNanoseconds == nil, !drawsAllViewers { run.viewers.earlier = timeOfEarlierViewers }
    let choosesHistory = mayGetHistory && cdn.chosenHistory == nil
    if choosesHistory || study?.comparesCaches == true { run = run.withoutLastingPrefills(pattern: pattern) }
    guard mayGetHistory else { return run }
    run.cdn.chosenHistory = max(cdn.chosenHistory ?? run.ownHistory(pattern: pattern), study?.history ?? .zero)
    return run
  }

  /// Whether some cache takes the requests of a history one by one, which is several times slower.
  package var replaysRequestByRequest: Bool {
    cdn.edge.listed.contains { $0.servers ?? 1 > 1 }
      || cdn.tiers.contains { $0.cache.servers > 1 || $0.cache.memoryBytes > 0 || $0.cache.timeToLive > .zero }
  }

  /// Whether the caches may still be cold after the warm-up: the history is stated, or is the longest that simrun chooses.
  package var mayStartCold: Bool {
    guard let history = cdn.chosenHistory else { return true }
    return history + wholeDaysOfWarmup >= Self.history(days: .infinity)
      && cdn.tiers.contains { $0.cache.prefill == .empty }
  }

  /// They warm the caches as a history does.
  private var wholeDaysOfWarmup: SimDuration { warmup - warmup.remainder(of: .day) }

  /// The same scenario without what `inSteadyState` has chosen for its caches.
  package var withoutChosenWarmUp: Scenario {
    var stated = self
    stated.cdn.chosenHistory = nil
    stated.cdn.changeCaches { $1.forgoesPrefill = false }
    return stated
  }

  /// Long enough for nearly all views; generated titles are seldom more than twice as long as their mean.
  private var timeOfEarlierViewers: SimDuration {
    guard sessionsPerDay > 0 else { return .zero }
    let lengths = catalog.listed.isEmpty ? catalog.lengths.map { 2 * $0.mean.seconds } : catalog.listed.map(\.lengthS)
    let hours = min(24, ((lengths.max() ?? 0) / 3_600).rounded(.up))
    return min(max(Self.leastEarlier, .seconds(hours * 3_600)), viewers.recording == nil ? .day : recordOffset)
  }

  private func warmUpEstimate(pattern: SegmentPattern) -> WarmUpEstimate? {
    guard sessionsPerDay > 0, has(.caches) else { return nil }
    return WarmUpEstimate(self, title: .singleTitle(like: catalog, pattern: pattern))
  }

  /// The history that the caches need before the warm-up.
  ///
  /// The bill of a short run rests on its last days. A small audience needs more of these than a third, and they follow
  /// the other two thirds.
  private func ownHistory(pattern: SegmentPattern) -> SimDuration {
    guard let estimate = warmUpEstimate(pattern: pattern), estimate.days > 0 else { return .zero }
    if wholeDaysOfWarmup > .zero, wholeDaysOfWarmup / .day >= estimate.leastWarmupDays { return .zero }
    var days = estimate.days
    if billedDaysOfRun == nil, sessionsPerDay < Self.leastBilledSessions {
      let billedDays = Double(daysWithBilledSessions)
      let daysBefore = max(2 * days / 3, min(2 * billedDays, Double(Self.leastDaysBeforeBill)))
      days = max(days, daysBefore + billedDays)
    }
    return max(.zero, Self.history(days: days) - wholeDaysOfWarmup)
  }

  private static func history(days: Double) -> SimDuration {
    .seconds((historyDays.first { $0 >= days } ?? historyDays[historyDays.count - 1]) * 86_400)
  }

  /// The same scenario, in which the caches start empty that would live on their prefill.
  private func withoutLastingPrefills(pattern: SegmentPattern) -> Scenario {
    guard viewers.recording == nil, cdn.tiers.contains(where: { $0.cache.admission != "none" }) else { return self }
    var run = self
    let title = Catalog.singleTitle(like: catalog, pattern: pattern)
    let (segmentBytes, siteBytes) = (title.meanSegmentBytes / title.complexity(ofTitle: 0), cdn.edge.typicalDiskBytes)
    run.cdn.changeCaches { tier, cache in
      var typical = cache
      if tier == "edge" { typical.diskBytes = siteBytes }
      cache.forgoesPrefill = typical.refusesPopularObjects(segmentBytes: segmentBytes)
    }
    return run
  }

  /// Whether the same caches store by the same rules, for the same share of the viewers.
  fileprivate func hasSameCaches(as other: Scenario) -> Bool {
    func caches(of scenario: Scenario) -> [CacheSettings] {
      let edge = scenario.cdn.edge
      return (0..<max(1, edge.listed.count)).map(edge.cache(ofSite:)) + scenario.cdn.tiers.dropFirst().map(\.cache)
    }
    return cdn.edge.sites == other.cdn.edge.sites && regionalCount == other.regionalCount
      && titleRouting == other.titleRouting
      && (!has(.caches) || providerShares(ofSite: 0).map(\.share) == other.providerShares(ofSite: 0).map(\.share))
      && caches(of: self).elementsEqual(caches(of: other)) {
        $0.policy == $1.policy && $0.admission == $1.admission && $0.diskBytes == $1.diskBytes
          && $0.prefixSegments == $1.prefixSegments && $0.refetches == $1.refetches && $0.sessionKeys == $1.sessionKeys
      }
  }
}
