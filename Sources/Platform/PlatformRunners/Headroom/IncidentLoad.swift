package import PlatformCore
import Scenarios
package import SimEngine
import TextFormats

/// The load on the links to viewers, if the scenario's largest failure of several sites happened at the worst time.
package struct IncidentLoad: Sendable {
  /// The number of sites that are down together, and since when in the scenario.
  package let sites: Int
  package let start: SimTime
  /// The links whose peak it raises, with their highest demand in bit/s if no link were too small.
  package let peaks: [(link: PlatformLink, rate: Double)]

  /// `nil` if no two sites are down at once.
  init?(_ load: NormalLoad) {
    let topology = load.topology
    let downtimes = topology.sites.map(load.scenario.downtimes(ofSite:))
    let outages = Set(downtimes.joined().map(\.lowerBound)).sorted().map { start in
      (start: start, lost: topology.sites.filter { downtimes[$0].contains { $0.contains(start) } })
    }
    func share(_ sites: [Int]) -> Double { sites.reduce(0) { $0 + topology.shares[$1] } }
    // determinism: the outages are sorted by their start.
    guard let largest = outages.filter({ $0.lost.count > 1 }).max(by: { share($0.lost) < share($1.lost) }) else {
      return nil
    }
    func highestRates(without lost: Set<Int>) -> [Double] {
      load.accounts.periods.indices.reduce(topology.links.map { _ in 0 }) { highest, period in
        let rates = load.outcome(in: period, without: lost, isAmple: true).rates
        return zip(highest, rates).map { max($0, $1) }
      }
    }
    let (normal, failed) = (highestRates(without: []), highestRates(without: Set(largest.lost)))
    sites = largest.lost.count
    start = largest.start
    peaks = topology.links.enumerated().compactMap { number, link in
      guard [.edge, .shared, .provider].contains(link.kind), link.capacity.isFinite,
        failed[number] > 1.001 * normal[number]
      else { return nil }
      return (link, failed[number] / link.keptShare)
    }
  }
}
