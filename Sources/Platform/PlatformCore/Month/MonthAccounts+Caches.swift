import CDNModel
package import Scenarios
import SimEngine

/// How much the ordinary days of one tier of caches owe to its prefill.
package struct PrefillUse: Sendable {
  /// The hits on prefilled objects as a share of what the tier would fetch without them, and the same for refused objects.
  package let share: Double
  package let refusedShare: Double
  /// The time from the prefill to the middle of those days.
  package let ageDays: Double
  /// The time in which the slowest cache that still has such hits misses as many bytes as its disk holds.
  package let turnoverDays: Double
}

extension MonthAccounts {
  /// The byte hit ratio of the own sites; NaN if they send nothing.
  package var byteHitRatio: Double {
    let topology = events.topology
    let payload = traffic(.sent, of: Array(topology.sites)).gigabytes / topology.wireFactor
    return payload > 0 ? max(0, 1 - traffic(.fetched, of: Array(topology.sites)).gigabytes / payload) : .nan
  }

  /// One for each tier that has hits on its prefill.
  package func prefillUse(in scenario: Scenario) -> [PrefillUse] {
    let days = ordinary.cycle
    let topology = days.topology
    let start = ordinary.basis == .history ? -Double(ordinary.simulatedDays) : scenario.warmup / .day
    let age = scenario.cdn.history / .day + start + Double(ordinary.simulatedDays) / 2
    return [topology.sites, topology.regionals, topology.regionals.upperBound..<topology.origin].compactMap { tier in
      var all = LinkTraffic()
      var turnover = 0.0
      for link in tier {
        let own = days.rows.reduce(into: LinkTraffic()) { $0.add($1[link], times: 1 / Double(ordinary.count)) }
        all.add(own, times: 1)
        guard own.prefillHits.bytes > 0, let cache = topology.links[link].cache else { continue }
        turnover = max(turnover, Double(cache.reactiveBytes) / max(1, own.fetched - own.liveFetched))
      }
      guard all.prefillHits.bytes > 0 else { return nil }
      let upstream = all.fetched + all.filled
      let hits = all.prefillHits
      return PrefillUse(
        share: hits.bytes / (hits.bytes + upstream),
        refusedShare: hits.refusedBytes / max(1, hits.refusedBytes + upstream),
        ageDays: age, turnoverDays: turnover)
    }
  }
}
