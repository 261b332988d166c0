import CDNModel
import PlatformCore
package import PlatformRunners
import Scenarios
import SimEngine

/// What the vendors bill for one outage of an own site, on top of an ordinary month.
package struct OutageCost: Sendable {
  /// The names of those that take its viewers.
  package let vendors: [String]
  /// `nil` if one of them has no price.
  package let amount: Double?
  /// The part of it that larger own links would save.
  package let avoidable: Double
}

extension PlatformResults {
  /// `nil` if no vendor gets more traffic; these must be the results of a `headroomRun`.
  package func cost(of outage: SiteOutage) -> OutageCost? {
    let takers = zip(topology.providers, scenario.providerPoints).filter { link, _ in
      outage.asBuilt.contains { $0.failed[link] > $0.normal[link] + 1_000 }
    }
    guard !takers.isEmpty else { return nil }
    let today = takers.reduce(0) { $0 + surcharge(of: $1.1, at: $1.0, in: outage.asBuilt) }
    let enlarged = takers.reduce(0) { $0 + surcharge(of: $1.1, at: $1.0, in: outage.ample) }
    return OutageCost(
      vendors: takers.map(\.1.provider.name), amount: takers.allSatisfy(\.1.contract.hasPrice) ? today : nil,
      avoidable: max(0, today - enlarged))
  }

  /// The difference between two monthly bills of a contract, so that its tiers, commitments and percentile apply.
  private func surcharge(of point: ProviderPoint, at link: Int, in periods: [SiteOutage.Period]) -> Double {
    let contract = point.contract
    let kept = scale.keptShare
    let ordinary = month.traffic(.sent, of: [link], days: contract.days).samples.map { ($0.mbps / kept, $0.count) }
    func bill(isDown: Bool) -> ContractBill {
      // A slice scales the ordinary traffic, but only one site fails.
      let samples = periods.map { period -> (Double, Double) in
        let moved = isDown ? period.failed[link] - period.normal[link] : 0
        return ((period.normal[link] / kept + moved) / 1e6, period.seconds / TrafficAccounts.interval.seconds)
      }
      let use = ContractBill.Use([MonthAccounts.Traffic(samples: ordinary + samples)], percentile: contract.percentile)
      return ContractBill(contract, use: use, keptShare: 1)
    }
    let before = bill(isDown: false)
    let after = bill(isDown: true)
    var perGB = 0.0
    if contract.perMillionRequests > 0 {
      let places = Array(topology.places)
      let requestsPerGB = month.requests(.sent, of: places) / month.traffic(.sent, of: places).gigabytes
      perGB = requestsPerGB / 1e6 * contract.perMillionRequests
    }
    return after.monthly - before.monthly + perGB * (after.gigabytes - before.gigabytes)
  }
}
