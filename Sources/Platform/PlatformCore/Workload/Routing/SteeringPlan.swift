// Who goes where while sites are too full: worked out from what every site carried over the last interval.
//
//   site above its limit     --> near sites with room --> the overflow provider, if it has room --> the rest stays
//   provider above its limit --> other providers with room --> the viewer's own site, if it has room --> the rest stays

import SimEngine

/// What a site carries, and could carry.
package struct SiteLoad: Equatable, Sendable {
  /// Mean rate over the last interval, in bit/s; of a lost site that before its loss.
  package var rate: Double
  /// What its link could have carried.
  package var capacity: Double
  var isLost: Bool

  package init(rate: Double, capacity: Double, isLost: Bool = false) {
    self.rate = rate
    self.capacity = capacity
    self.isLost = isLost
  }

  /// Use of the link.
  var use: Double { capacity > 0 ? rate / capacity : 0 }

  /// The utilisation of all working sites together.
  static func use(ofWorking loads: [SiteLoad]) -> Double {
    let working = loads.filter { !$0.isLost }
    return working.reduce(0) { $0 + $1.rate } / max(1, working.reduce(0) { $0 + $1.capacity })
  }
}

/// Where the viewers of each site go for one interval.
struct SteeringPlan: Equatable, Sendable {
  /// A site or provider that takes a share of them.
  struct FailoverTarget: Equatable, Sendable {
    /// Number of the partition: a site, or a provider behind all sites.
    let place: Int
    /// Viewers whose draw lies below this, and not below that of the failover target before, go there.
    let upTo: Double
  }

  /// What becomes of the viewers of one site.
  struct Course: Equatable, Sendable {
    /// Where those go who come now; who finds no place among these stays.
    var newcomers: [FailoverTarget] = []
    /// Share of those who ask for the way again in this interval that has to move.
    var movingShare = 0.0
    /// Where everybody goes if the site is lost; empty if the nearest sites have room for equal parts.
    var afterLoss: [FailoverTarget] = []
  }

  /// By site, and then by provider if any has a capacity.
  var courses: [Course]
  /// The places above `cdn.steering.above`; empty unless a provider is among them.
  private(set) var busyPlaces: Set<Int> = []

  /// What decides about a plan.
  struct Rules: Sendable {
    /// Use from which on sites send viewers to others; `nil` where they never do.
    var neighboursAbove: Double?
    /// Sites among which the viewers of one are spread.
    var candidates = 2
    /// Use from which on sites send viewers to a provider; `nil` where there is none.
    var providerAbove: Double?
    /// Whether the use of all sites together decides about that.
    var followsPlatform = false
    /// Sites whose viewers go to a provider before the neighbours.
    var providerFirst: Set<Int> = []
    /// Share of those who watch who ask for the way again within an interval; 0 where they never do.
    var askingShare = 0.0

    /// The load that a site can take from its neighbours.
    func room(at load: SiteLoad) -> Double {
      load.isLost ? 0 : max(0, (neighboursAbove ?? 1) * load.capacity - load.rate)
    }

    /// The utilisation of a site beyond the thresholds for steering and for overflow.
    func excess(of load: SiteLoad, platformUse: Double, hasProvider: Bool) -> (toNeighbours: Double, toProvider: Double)
    {
      let providerLimit = providerAbove.map { followsPlatform ? $0 * load.use / max(1e-9, platformUse) : $0 }
      return (
        max(0, load.use - (neighboursAbove ?? .infinity)),
        hasProvider ? max(0, load.use - (providerLimit ?? .infinity)) : 0
      )
    }
  }

  /// - Parameters:
  ///   - providers: the partition of the provider for each site's viewers; `nil` where they may not go there.
  ///   - providerLoads: what the providers carry.
  init(
    _ loads: [SiteLoad], _ rules: Rules, _ neighbourhood: Neighbourhood, providers: [Int?],
    providerLoads: ProviderRoom = .unlimited
  ) {
    var (room, providerRoom) = (loads.map(rules.room), providerLoads)
    /// Near sites take what they have room for.
    func spread(_ demand: Double, of site: Int) -> (taken: [(site: Int, share: Double)], left: Double) {
      guard demand > 0 else { return ([], 1) }
      var left = demand
      var taken: [(Int, Double)] = []
      for near in neighbourhood.nearest(to: site, rules.candidates, where: { room[$0] > 0 }) where left > 0 {
        let part = min(room[near], left)
        room[near] -= part
        left -= part
        taken.append((near, part / demand))
      }
      return (taken, left / demand)
    }
    func failoverTargets(_ taken: [(site: Int, share: Double)], then place: Int?) -> [FailoverTarget] {
      var sum = 0.0
      var failoverTargets = taken.map { part in
        sum += part.share
        return FailoverTarget(place: part.site, upTo: sum)
      }
      if let place, sum < 1 { failoverTargets.append(FailoverTarget(place: place, upTo: 1)) }
      return failoverTargets
    }
    let platform = SiteLoad.use(ofWorking: loads)
    courses = loads.indices.map { site in
      var course = Course()
      let load = loads[site]
      // A lost site, and one that may be lost before the next plan.
      let before = (room, providerRoom)
      let near = neighbourhood.nearest(to: site, rules.candidates) { !loads[$0].isLost }
      let evenly = near.enumerated().map { FailoverTarget(place: $1, upTo: Double($0 + 1) / Double(near.count)) }
      let part = load.rate / Double(max(1, near.count))
      let hasRoom = !near.isEmpty && near.allSatisfy { room[$0] >= part }
      if hasRoom {
        for other in near { room[other] -= part }
      } else if rules.neighboursAbove != nil || providers[site] != nil {
        var (taken, left) = spread(load.rate, of: site)
        // Somebody has to take them.
        if let provider = providers[site], case let wanted = left * load.rate,
          case let rest = wanted - providerRoom.take(wanted, at: provider), rest > 0
        {
          taken += near.map { ($0, rest / load.rate / Double(near.count)) }
        }
        course.afterLoss = providers[site] == nil && left > 0 ? evenly : failoverTargets(taken, then: providers[site])
      }
      if load.isLost { return course }
      (room, providerRoom) = before
      guard load.capacity > 0 else {
        // A dead link serves nobody, so all go where they would if the site were lost.
        course.newcomers = hasRoom && rules.neighboursAbove != nil ? evenly : course.afterLoss
        course.movingShare = course.newcomers.isEmpty || rules.askingShare == 0 ? 0 : 1
        return course
      }
      var (toNeighbours, toProvider) = rules.excess(
        of: load, platformUse: platform, hasProvider: providers[site].map(providerLoads.isFull) == false)
      let provider = toProvider > 0 ? providers[site] : nil
      if let provider, !providerRoom.isUnlimited {
        toProvider = providerRoom.take(toProvider * load.capacity, at: provider) / load.capacity
      }
      if toNeighbours > 0, provider == nil || !rules.providerFirst.contains(site) {
        course.newcomers = failoverTargets(spread(toNeighbours * load.capacity, of: site).taken, then: provider)
      } else if let provider {
        course.newcomers = [FailoverTarget(place: provider, upTo: 1)]
      }
      if !course.newcomers.isEmpty, rules.askingShare > 0 {
        course.movingShare = min(1, max(toNeighbours, toProvider) / load.use / rules.askingShare)
      }
      return course
    }
  }

  /// Adds the courses of the providers, whose viewers leave them only above the threshold of steering.
  ///
  /// - Parameter loads: those of all places.
  mutating func addProviders(_ loads: [SiteLoad], _ providerLoads: ProviderRoom, _ rules: Rules) {
    let sites = courses.indices
    for place in loads.indices.dropFirst(sites.count) {
      let excess = rules.neighboursAbove == nil ? 0 : providerLoads.excessShare(at: place)
      courses.append(Course(movingShare: rules.askingShare > 0 ? min(1, excess / rules.askingShare) : 0))
      if excess > 0 { busyPlaces.insert(place) }
    }
    if !busyPlaces.isEmpty { busyPlaces.formUnion(sites.filter { rules.room(at: loads[$0]) == 0 }) }
  }
}

extension [SteeringPlan.FailoverTarget] {
  /// The place of a viewer with a draw from 0 to 1, or the next one that is not lost; `nil` where there is none.
  func place(draw: Double, where isThere: (Int) -> Bool) -> Int? {
    guard let first = firstIndex(where: { draw < $0.upTo }) else { return nil }
    return (self[first...] + self[..<first]).first { isThere($0.place) }?.place
  }
}
