package import Scenarios
import SimEngine

// A run starts with the viewers and the cache content of a running service, unless its scenario says otherwise.

/// The start that all designs of a study get, so that they see the same viewers and none wins by its prefill.
package struct SharedWarmUp: Sendable {
  fileprivate let history: SimDuration
  /// Whether the designs differ in their caches.
  fileprivate let comparesCaches: Bool

  package init(_ designs: [(scenario: Scenario, pattern: SegmentPattern)]) {
    let comparesCaches = designs.contains { !$0.scenario.hasSameCaches(as: designs[0].scenario) }
    self.comparesCaches = comparesCaches
    history = designs.reduce(.zero) { longest, design in
      let (scenario, pattern) = design
      let own =
        scenario.cdn.chosenHistory?.needed ?? (comparesCaches ? scenario.missingWarmUp(pattern: pattern) : .zero)
      return max(longest, own)
    }
  }
}

extension Scenario {
  /// The most sessions of a chosen history that exact mode replays, which it does without sampling.
  static let mostUnsampledHistorySessions = 150_000.0
  /// A session counts so many times if a cache cannot take its requests as one log.
  private static let costOfSingleRequests = 20.0
  /// From this length on, the warm-up of a cache run takes the place of an omitted history.
  private static let leastCacheWarmup = SimDuration.day / 2
  /// A history has one of these lengths, so that a small change of a scenario seldom draws another.
  private static let historyDays = [0, 0.125, 0.25, 0.5, 0.75, 1, 2, 3, 4, 5, 7, 10, 14, 21, 28, 42, 56]
  /// The hit ratio of so many sessions is within a point of its mean.
  private static let leastBilledSessions = 10_000.0
  private static let leastEarlier = SimDuration.seconds(3 * 3_600)

  private var statesWarmup: Bool { runsCachesOnly && warmup >= Self.leastCacheWarmup }
  /// A record has no time before it, and its sessions give the caches their content.
  private var mayGetHistory: Bool { kind == .platform && cdn.statedHistory == nil && viewers.recording == nil }

  /// The same scenario with the `viewers.earlier` and the `cdn.history` that it omits; a second call changes nothing.
  package func inSteadyState(pattern: SegmentPattern, sharing study: SharedWarmUp? = nil) -> Scenario {
    guard kind == .platform else { return self }
    var run = self
    if viewers.earlierNanoseconds == nil, !statesWarmup { run.viewers.earlier = timeOfEarlierViewers }
    let choosesHistory = mayGetHistory && !statesWarmup && cdn.chosenHistory == nil
    if choosesHistory || study?.comparesCaches == true { run = run.withoutLastingPrefills(pattern: pattern) }
    let shared = mayGetHistory ? study?.history ?? .zero : .zero
    guard choosesHistory || shared > cdn.chosenHistory?.needed ?? .zero else { return run }
    let own = choosesHistory ? run.ownHistory(pattern: pattern) : .zero
    run.cdn.chosenHistory = ChosenHistory(needed: max(own, shared))
    run.limitReplayedHistory()
    return run
  }

  /// Shortens a chosen history to what the mode of the run can afford.
  package mutating func limitReplayedHistory() {
    guard var chosen = cdn.chosenHistory else { return }
    let hourly =
      (replaysRequestByRequest ? Self.costOfSingleRequests : 1) * sessionsPerDay
      * PlatformScale(scenario: self).keptShare / scale.viewers / 24
    let hours = samplesCaches ? .infinity : (Self.mostUnsampledHistorySessions / hourly).rounded(.down)
    chosen.replayed = hours * 3_600 < chosen.needed.seconds ? .seconds(hours * 3_600) : chosen.needed
    cdn.chosenHistory = chosen
  }

  private var replaysRequestByRequest: Bool {
    cdn.edge.listed.contains { $0.servers ?? 1 > 1 }
      || cdn.tiers.contains { $0.cache.servers > 1 || $0.cache.memoryBytes > 0 || $0.cache.timeToLive > .zero }
  }

  /// Whether the caches may still be cold after the warm-up, because simrun was not free to warm them.
  package var mayStartCold: Bool {
    cdn.chosenHistory.map { $0.isShortened && cdn.tiers.contains { $0.cache.prefill == .empty } } ?? true
  }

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

  /// A bill rests on the last third of a history, a week at most, so a small audience needs more than its caches do.
  private func ownHistory(pattern: SegmentPattern) -> SimDuration {
    guard let days = warmUpEstimate(pattern: pattern)?.days, days > 0 else { return .zero }
    let billedDays = min(7, Self.leastBilledSessions / sessionsPerDay)
    return Self.history(days: billedDays > 1 ? max(days, 3 * billedDays) : days)
  }

  private static func history(days: Double) -> SimDuration {
    .seconds((historyDays.first { $0 >= days } ?? historyDays[historyDays.count - 1]) * 86_400)
  }

  /// The history that a stated warm-up needs before it, so that no prefill is left.
  fileprivate func missingWarmUp(pattern: SegmentPattern) -> SimDuration {
    guard mayGetHistory, cdn.tiers.contains(where: { $0.cache.statedPrefill == .popular }) else { return .zero }
    guard let estimate = withoutLastingPrefills(pattern: pattern).warmUpEstimate(pattern: pattern),
      estimate.prefilledDays > warmup / .day
    else {
      return .zero
    }
    return .day * Int64(max(0, (Self.history(days: estimate.days) - warmup) / .day).rounded(.up))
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
