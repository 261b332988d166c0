import Platform
import Scenarios
import SimEngine
import TextFormats

// The values that depend on what a text leaves out.

extension Scenario {
  /// A slice is widened to at most so many sites, and so many sessions a day or live viewers.
  private static let mostWidenedSites = 1_000
  private static let mostWidenedSessions = 1e6

  /// Replaces the defaults that do not suit this scenario.
  mutating func adaptDefaults(to text: JSONNode) {
    guard kind == .platform else { return }
    if Self.isPrintoutWithoutStart(text) {
      if text["viewers"]?["earlier"] == nil { viewers.earlier = .zero }
      if text["cdn"]?["history"] == nil { cdn.history = .zero }
    }
    // Live segments lie in memory.
    guard !has(.onDemand) else { return }
    cdn.changeCaches { tier, cache in
      if text["cdn"]?[tier]?["disk"] == nil { cache.diskBytes = 0 }
    }
  }

  /// Whether a text has all keys of a time before `viewers.earlier` and `cdn.history` existed, when runs started empty.
  private static func isPrintoutWithoutStart(_ text: JSONNode) -> Bool {
    ["description", "kind", "scale", "services", "ingest", "cluster", "output", "vary", "replications"].allSatisfy {
      text[$0] != nil
    } && text["cdn"]?["edge"]?["promotion_hits"] != nil && text["fidelity"] == nil
  }

  /// The sites of its slice and those that share a cache with them; `nil` if there are no others, or too many.
  ///
  /// A cache fetches a title once however many sites ask for it, so its misses cannot be scaled up from some of them.
  var sitesOfWholeCacheGroups: Int? {
    let (kept, all) = (simulatedEdgeSites, cdn.edge.sites)
    guard kind == .platform, kept < all, has(.upperTiers) else { return nil }
    var needed = all
    if cdn.shield == nil {
      let map = RegionalMap(scenario: self)
      var lastSites: [Int: Int] = [:]
      for site in 0..<all { lastSites[map.regional(of: site)] = site }
      var site = 0
      needed = kept
      while site < needed {
        needed = max(needed, (lastSites[map.regional(of: site)] ?? 0) + 1)
        site += 1
      }
    }
    let sessions = live.reduce(sessionsPerDay) { $0 + Double($1.audience.viewers) }
    let share = cdn.edge.siteShares.prefix(needed).reduce(0, +) / Double(all)
    return needed > kept && needed <= Self.mostWidenedSites && sessions * share <= Self.mostWidenedSessions
      ? needed : nil
  }
}
