// Sums over the sites, which incidents and their effects take for every window.

package import PlatformCore
import SimEngine

extension [SiteResults] {
  /// What happened to the people of all places between two snapshots; `nil` is the start of the run.
  package func people(from start: Int?, to end: Int?) -> PeopleCounters {
    func people(at place: Int, _ snapshot: Int?) -> PeopleCounters {
      snapshot.map { self[place].snapshots[$0].totals.people } ?? PeopleCounters()
    }
    return indices.reduce(PeopleCounters()) { $0 + (people(at: $1, end) - people(at: $1, start)) }
  }
}

extension ArraySlice<SiteResults> {
  /// The sample rate of some sites, as a mean over their viewers.
  ///
  /// - Parameter shares: the share of the viewers that each site has.
  package func meanSampleRate(of members: [Int], shares: [Double]) -> Double {
    let wanted = Set(members)
    var weighted = 0.0
    var viewers = 0.0
    for place in indices where wanted.contains(self[place].index) {
      let own = shares[self[place].index] + 1e-9
      weighted += Double(self[place].sampling.rate) * own
      viewers += own
    }
    return viewers == 0 ? 1 : weighted / viewers
  }
}

extension Topology {
  /// Whether a link carries the traffic of any of some places.
  package func link(_ link: Int, servesAnyOf places: [Int]) -> Bool {
    places.contains { place in
      links[link].members.contains(place) || sequence(first: place) { self.links[$0].parent }.contains(link)
    }
  }
}
