import CDNModel
import Scenarios
import SimEngine

extension RunRecord {
  /// Writes the observations of all caches into the totals of their snapshots.
  mutating func settleCaches() {
    let endOfWarmup = origin.snapshots.map(\.at).endOfWarmup(scenario.warmup)
    let curves = CacheCurves(usesPredictions: (fastMode?.sampling.rate ?? 1) > 1, endOfWarmup: endOfWarmup)
    let moments = origin.snapshots.map(\.at)
    let faults = scenario.faults.filter { $0.target == .origin || $0.effect.isBrownout && !$0.target.servesViewers }
      .compactMap(\.hindrance)
    let originFails = zip([.zero] + moments, moments).map { start, end in
      faults.contains { $0.lowerBound < end && start < $0.upperBound }
    }
    let shapes =
      curves.usesPredictions && viewerSample.sampledSites > 0
      ? CountedShapes(
        sites: sites.map(\.observations), middle: (regionals + [shield].compactMap(\.self)).map(\.observations),
        sampleRate: fastMode?.sampling.rate ?? 1, originFails: originFails) : nil
    let topology = Topology(scenario)
    /// By link: running totals of what the caches below it have fetched and filled.
    var requested = topology.links.map { _ in origin.snapshots.map { _ in Int64(0) } }
    func pass(_ bytes: [Int64], upFrom link: Int) {
      guard shapes != nil, let parent = topology.links[link].parent else { return }
      requested[parent] = zip(requested[parent], bytes).map(+)
    }
    // Only the failed requests of players reach the tiers.
    let playedShare = viewerSample.playedShare(of: scenario)
    func scale(_ count: inout Int64) { count = Int64(nearest: Double(count) / playedShare) }
    for index in origin.snapshots.indices { scale(&origin.snapshots[index].totals.failures) }
    func settle(_ place: inout SiteResults, _ curves: CacheCurves, isSite: Bool) {
      place.settle(curves, shapes?.shape(ofPlace: place.observations, isSite: isSite))
      pass(place.snapshots.map { $0.totals.cache[.fetchedBytes] + $0.totals.fills.bytes }, upFrom: place.index)
    }
    func settle(_ tier: inout RegionalResults, link: Int) {
      let (reached, bypassed) = CountedShapes.divide(requested[link], at: tier.observations)
      tier.settle(curves, shapes?.shape(ofTier: tier.observations, requested: reached))
      for index in tier.snapshots.indices {
        scale(&tier.snapshots[index].totals.refusals)
        scale(&tier.snapshots[index].totals.refused)
      }
      pass(bypassed, upFrom: link)
      pass(tier.snapshots.map { $0.totals.cache[.fetchedBytes] }, upFrom: link)
    }
    for index in sites.indices { settle(&sites[index], curves, isSite: true) }
    for (index, point) in zip(providers.indices, scenario.providerPoints) {
      var own = curves
      own.correctsMisses = point.isOrigin
      settle(&providers[index], own, isSite: false)
    }
    for (index, link) in zip(regionals.indices, topology.regionals) { settle(&regionals[index], link: link) }
    if var tier = shield.take() {
      settle(&tier, link: topology.regionals.upperBound)
      shield = tier
    }
    origin.settle(curves, shapes?.shape(ofTier: origin.observations, requested: requested[topology.origin]))
    for link in topology.links[topology.backhauls] {
      sites[link.number].settleBackhaul(bitsPerSecond: link.capacity * link.keptShare, in: scenario)
    }
    if scenario.live.contains(where: { $0.advertising != nil }) { addPersonalManifestsOfVisits(topology) }
    estimateSamplingError()
  }

  /// Adds what the visits fetch of the manifests that no cache can share; only those of the players have crossed the links.
  private mutating func addPersonalManifestsOfVisits(_ topology: Topology) {
    for place in sites + providers where place.sampling.rate > 1 {
      let share = 1 - 1 / Double(place.sampling.rate)
      let above = topology.caches(above: [place.index])
      for (index, snapshot) in place.snapshots.enumerated() {
        let bytes = Int64(Double(snapshot.totals.live.personalManifestBytes) * share)
        let added = EgressObservation(sent: 0, sentBytes: bytes, carriedBytes: bytes, possibleBytes: 0)
        for link in above {
          if topology.regionals.contains(link) {
            regionals[link - topology.regionals.lowerBound].snapshots[index].totals.link.add(added)
          } else {
            shield?.snapshots[index].totals.link.add(added)
          }
        }
        origin.snapshots[index].totals.link.add(added)
        origin.snapshots[index].totals.manifestRequests += Int64(Double(snapshot.totals.live.personalManifests) * share)
      }
    }
  }

  /// Estimates the error of the edge's byte hit ratio in the measured period.
  private mutating func estimateSamplingError() {
    var (edge, requestedBytes) = (CacheTally(), Int64(0))
    for site in sites {
      let endOfWarmup = site.snapshots.map(\.at).endOfWarmup(scenario.warmup)
      for case (let index?, let sign) in [(site.snapshots.indices.last, Int64(1)), (endOfWarmup, -1)] {
        edge.add(site.observations[index].counted, times: sign)
        requestedBytes += sign * site.snapshots[index].totals.cache.requestedBytes
      }
    }
    fastMode?.sampling.estimateError(from: edge, requestedBytes: requestedBytes)
  }
}

extension SiteResults {
  /// Counts the misses and fills on the backhaul, which has carried its capacity while visits filled it, and never more.
  ///
  /// Both limits apply to periods that do not depend on `output.interval`.
  fileprivate mutating func settleBackhaul(bitsPerSecond: Double, in scenario: Scenario) {
    var start = (carried: 0.0, wanted: 0.0, full: 0.0, at: SimTime.zero)
    for (index, snapshot) in snapshots.enumerated() {
      let (at, full) = (snapshot.at, observations[index].fullLinkBytes)
      let wanted = Double(snapshot.totals.cache[.fetchedBytes] + snapshot.totals.fills.bytes)
      let possible = bitsPerSecond / 8 * (at - start.at).seconds
      let carried = start.carried + min(possible, max(wanted - start.wanted, full - start.full))
      snapshots[index].totals.backhaulBytes = Int64(carried)
      if at.nanoseconds.isMultiple(of: scenario.observationStep.nanoseconds) || at == .zero + scenario.warmup {
        start = (carried, wanted, full, at)
      }
    }
  }

  fileprivate mutating func settle(_ curves: CacheCurves, _ shape: CacheCurves.Shape?) {
    for (index, var tally) in curves.totals(observations, seesEveryRequest: true, shape: shape).enumerated() {
      let observation = observations[index]
      tally.add(observation.live)
      (snapshots[index].totals.cache, snapshots[index].totals.fills) = (tally, observation.fills)
      let serverBytes = observation.serverBytes(withLive: observation.live.requestedBytes)
      snapshots[index].totals.serverBytes = serverBytes.isEmpty ? [0] : serverBytes
      snapshots[index].residentBytes = observation.residentBytes
    }
  }
}

extension RegionalResults {
  fileprivate mutating func settle(_ curves: CacheCurves, _ shape: CacheCurves.Shape?) {
    let tallies = curves.totals(observations, seesEveryRequest: false, shape: shape)
    for (index, var tally) in tallies.enumerated() {
      tally.add(observations[index].live)
      snapshots[index].totals.cache = tally
      snapshots[index].residentBytes = observations[index].residentBytes
    }
    for (index, link) in EgressObservation.corrected(links, to: tallies, observations, curves).enumerated() {
      snapshots[index].totals.link = link
    }
  }
}

extension OriginResults {
  fileprivate mutating func settle(_ curves: CacheCurves, _ shape: CacheCurves.Shape?) {
    let tallies = curves.totals(observations, seesEveryRequest: false, shape: shape)
    for (index, link) in EgressObservation.corrected(links, to: tallies, observations, curves).enumerated() {
      snapshots[index].totals.link = link
      if observations[index].isEstimated { snapshots[index].totals.revalidations = tallies[index][.revalidated] }
    }
  }
}

extension EgressObservation {
  /// Replaces the predicted on-demand segments in what a link has sent by the counted ones.
  ///
  /// No window carries less than nothing, and that rule does not change the totals of the warm-up and of the run. A window
  /// that would exceed the link's capacity leaves the excess to the next. A link that visits have filled is known to have carried
  /// its capacity, whatever the error of the sample.
  fileprivate static func corrected(
    _ links: [EgressObservation], to tallies: [CacheTally], _ observations: [CacheObservation], _ curves: CacheCurves
  ) -> [EgressObservation] {
    guard observations.contains(where: \.isEstimated) else { return links }
    var counted = links.indices.map { index in
      var link = links[index]
      let (tally, sent) = (tallies[index], observations[index].sent)
      // A conditional request that finds a copy is counted as a request, but sends no segment.
      let extraBytes = tally.requestedBytes - tally[.unsentBytes] - sent.bytes
      link.sent += tally.requests - tally[.unsent] - sent.segments
      link.sentBytes += extraBytes
      link.carriedBytes += extraBytes
      return link
    }
    var (before, shift) = ((carried: Int64(0), possible: 0.0, full: 0.0), Int64(0))
    for (index, link) in counted.enumerated() {
      let (full, carried) = (observations[index].fullLinkBytes - before.full, link.carriedBytes - before.carried)
      if full > 0 { shift += Int64(min(link.possibleBytes - before.possible, max(full, Double(carried)))) - carried }
      before = (link.carriedBytes, link.possibleBytes, observations[index].fullLinkBytes)
      counted[index].carriedBytes += shift
    }
    var last = EgressObservation()
    return counted.indices.map { index in
      let total = counted[curves.endOfWarmup.flatMap { index <= $0 ? $0 : nil } ?? counted.count - 1]
      var next = counted[index]
      next.sent = max(last.sent, min(next.sent, total.sent))
      next.sentBytes = max(last.sentBytes, min(next.sentBytes, total.sentBytes))
      let most = last.carriedBytes + Int64(min(next.possibleBytes - last.possibleBytes, 4e18))
      next.carriedBytes = max(last.carriedBytes, min(most, next.carriedBytes, total.carriedBytes))
      last = next
      return next
    }
  }
}
