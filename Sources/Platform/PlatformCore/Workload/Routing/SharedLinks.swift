import NetModel
import Scenarios
import SimEngine
import TextFormats

/// Links that several sites share, and providers with several contracts, divided anew at every weighing.
///
/// Sites run on their own between two weighings, so each has a part of the link for that long: what it asked for, max-min
/// fair, and an equal part of what is left. The parts never add up to more than the link.
struct SharedLinks: Sendable {
  private let links: [(members: [Int], capacity: Double)]

  /// More than what a site carried it may want by the next weighing.
  static let growth = 1.25
  /// From this use on a site may have wanted more than it was given.
  private static let full = 0.9

  init(scenario: Scenario) {
    let topology = Topology(scenario)
    links = topology.links[topology.origin + 1..<topology.backhauls.lowerBound].filter(\.capacity.isFinite).map {
      ($0.members, $0.capacity * $0.keptShare)
    }
  }

  var isEmpty: Bool { links.isEmpty }

  /// What each site may carry until the next weighing, in bit/s; infinite behind no shared link.
  ///
  /// - Parameters:
  ///   - loads: what sites carried since the last one, and what their own links could have.
  ///   - limits: what they were allowed.
  func limits(_ loads: [SiteLoad], before limits: [Double]) -> [Double] {
    var next = [Double](repeating: .infinity, count: loads.count)
    for link in links {
      let demands = link.members.map { site in
        let allowed = min(loads[site].capacity, limits[site])
        return loads[site].rate >= Self.full * allowed ? loads[site].capacity : loads[site].rate * Self.growth
      }
      for (site, part) in zip(link.members, Self.divide(link.capacity, among: demands)) {
        next[site] = min(next[site], part)
      }
    }
    return next
  }

  /// Before anybody has carried anything, links are divided like those of the sites.
  func limits(capacities: [Double]) -> [Double] {
    var next = [Double](repeating: .infinity, count: capacities.count)
    for link in links {
      let sum = link.members.reduce(0) { $0 + capacities[$1] }
      for site in link.members { next[site] = min(next[site], link.capacity * capacities[site] / max(1, sum)) }
    }
    return next
  }

  /// Divides a capacity max-min fair among demands; what nobody asked for is divided equally.
  static func divide(_ capacity: Double, among demands: [Double]) -> [Double] {
    var parts = [Double](repeating: 0, count: demands.count)
    var left = capacity
    var open = demands.count
    for place in demands.indices.sortedOutOfLine(by: { (demands[$0], $0) < (demands[$1], $1) }) {
      parts[place] = min(demands[place], left / Double(open))
      left -= parts[place]
      open -= 1
    }
    return parts.map { $0 + max(0, left) / Double(demands.count) }
  }
}
