package import Scenarios
import SimEngine
import TextFormats

/// How far the sites of a platform are from each other.
package struct Neighbourhood: Sendable {
  /// Where each site lies; empty where sites have numbers only.
  private let places: [Place]
  /// The sites around each, the best first, where somebody said so, or places or regions tell.
  private let known: [[Int]]
  private let count: Int
  /// Between sites without a place.
  private let roundTrip: SimDuration

  /// More neighbours of one site nobody needs.
  private static let mostKnown = 64

  /// - Parameter sites: how many of them are simulated.
  package init(scenario: Scenario, sites: Int) {
    count = sites
    roundTrip = scenario.cdn.steering?.extraRoundTrip ?? .zero
    let listed = scenario.cdn.edge.listed.prefix(sites)
    let places = listed.compactMap { site in
      site.latitude.flatMap { latitude in site.longitude.map { Place(latitude: latitude, longitude: $0) } }
    }
    self.places = places
    let regions = listed.map(\.region)
    let names = listed.indices.map { scenario.cdn.edge.name(ofSite: $0) }
    guard !places.isEmpty || Set(regions).count > 1 || listed.contains(where: { !$0.neighbours.isEmpty }) else {
      known = []
      return
    }
    known = listed.enumerated().map { site, settings in
      let chosen = settings.neighbours.compactMap { names.firstIndex(of: $0) }
      if !chosen.isEmpty { return chosen }
      if places.isEmpty { return Self.byRegion(around: site, regions) }
      let ways = places.indices.map { places[site].kilometres(to: places[$0]) }
      return Array(
        places.indices.filter { $0 != site }.sortedOutOfLine { (ways[$0], $0) < (ways[$1], $1) }.prefix(Self.mostKnown))
    }
  }

  /// Sites of the same region come first, then the others; among them who is near by number.
  private static func byRegion(around site: Int, _ regions: [String]) -> [Int] {
    let others = (1..<max(1, regions.count)).flatMap { [site - $0, site + $0] }.filter { regions.indices ~= $0 }
    let near = others.filter { regions[$0] == regions[site] }
    return Array((near + others.filter { regions[$0] != regions[site] }).prefix(mostKnown))
  }

  /// The nearest sites that are as they should be.
  package func nearest(to site: Int, _ limit: Int, where isGood: (Int) -> Bool) -> [Int] {
    if !known.isEmpty { return Array(known[site].lazy.filter(isGood).prefix(limit)) }
    var found: [Int] = []
    var distance = 1
    while found.count < limit, distance < count {
      for other in [site - distance, site + distance] where found.count < limit && 0..<count ~= other && isGood(other) {
        found.append(other)
      }
      distance += 1
    }
    return found
  }

  /// How much longer the round trip of a site's viewers is to another site.
  func extraRoundTrip(from home: Int, to site: Int) -> SimDuration {
    if home == site { return .zero }
    return places.isEmpty ? roundTrip : places[home].roundTrip(to: places[site])
  }
}
