package import Scenarios
package import SimEngine

/// A period in which the health checks of steering leave out a site or a vendor that may still respond.
package struct CheckDrain: Sendable, Equatable {
  /// The name of the site or the vendor.
  package let name: String
  package let period: Range<SimTime>
}

extension Scenario {
  /// The drains of the health checks that overlap the run, in time order.
  package var checkDrains: [CheckDrain] {
    guard !failures.isEmpty else { return [] }
    let sites = simulatedEdgeSites
    let points = providerPoints
    let steering = Steering(scenario: self, sites: sites)
    let run = SimTime.zero..<SimTime.zero + duration
    var drains: [CheckDrain] = []
    for (place, periods) in steering.drainsOfChecks.enumerated() {
      // A vendor has a place for each of its contracts.
      let isRepeated =
        place >= sites && points[..<(place - sites)].contains { $0.number == points[place - sites].number }
      let name = place < sites ? cdn.edge.name(ofSite: place) : points[place - sites].provider.name
      if !isRepeated { drains += periods.filter(run.overlaps).map { CheckDrain(name: name, period: $0) } }
    }
    return drains.sorted { $0.period.lowerBound < $1.period.lowerBound }
  }
}
