package import Scenarios

/// The loads from which on players get other traffic than visits do.
package struct LinkLimits {
  /// Visits fill a link up to this utilisation.
  static let full = 0.99
  /// Live players all ask at the same moment, and so switch down on a link that is this busy.
  package static let busy = 0.7
  /// A smaller live audience does not change what the other viewers get.
  static let leastLiveShare = 0.1
  /// Steering reacts to single minutes, whose load exceeds the mean of five by less than a tenth.
  private static let nearThreshold = 0.9

  private let topology: Topology
  /// The utilisation at which viewers are sent elsewhere, or find their link full.
  package let ofCrowds: Double
  /// The utilisation from which on some viewers may be sent to a vendor.
  private let ofOverflow: Double

  package init(_ scenario: Scenario, _ topology: Topology) {
    self.topology = topology
    let threshold = min(scenario.cdn.overflow?.above ?? .infinity, scenario.cdn.steering?.above ?? .infinity)
    ofCrowds = Self.full * min(1, threshold)
    let free = 1 - (scenario.network.crossTraffic?.share ?? 0)
    ofOverflow = topology.providers.isEmpty || threshold > 1 ? .infinity : Self.nearThreshold * threshold * free
  }

  /// The utilisation of the busiest link to viewers.
  func highestUse(in row: [LinkTraffic]) -> Double {
    (Array(topology.places) + topology.shared + topology.vendors).reduce(0) { max($0, row[$1].utilisation) }
  }

  /// For each limit that some periods reach, the demand of these; that of the other periods is 0.
  package func demandAtLimits(in cycle: TrafficAccounts, demand: [Double]) -> [ShortcutLimit: [Double]] {
    var found: [ShortcutLimit: [Double]] = [:]
    for period in cycle.rows.indices {
      for limit in reached(in: cycle.rows[period]) {
        found[limit, default: Array(repeating: 0, count: demand.count)][period] = demand[period]
      }
    }
    return found
  }

  /// Those that a period of an ordinary day reaches.
  private func reached(in row: [LinkTraffic]) -> [ShortcutLimit] {
    let (use, all) = (highestUse(in: row), topology.total(of: row))
    var limits: [ShortcutLimit] = []
    if use >= (all.live >= Self.leastLiveShare * all.sent ? Self.busy : Self.full) { limits.append(.fullLinks) }
    if use >= ofOverflow { limits.append(.overflow) }
    // Nobody waits for a fill.
    func isFull(_ link: Int, besides fills: Double) -> Bool {
      row[link].possible > 0 && row[link].sent - fills > row[link].possible
    }
    if (topology.middle.lowerBound...topology.origin).contains(where: { isFull($0, besides: all.filled) })
      || topology.backhauls.contains(where: { isFull($0, besides: row[topology.links[$0].number].filled) })
    {
      limits.append(.fullUpstreamLinks)
    }
    return limits
  }
}
