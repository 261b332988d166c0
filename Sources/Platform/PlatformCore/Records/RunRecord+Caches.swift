import CDNModel
import Scenarios
import SimEngine

extension RunRecord {
  /// Writes the observations of all caches into the totals of their snapshots.
  ///
  /// May be called again after the observations have been replaced by those of a shadow replay.
  ///
  /// - Parameter usesPredictions: whether predictions shape the curves of sampled caches; see `CacheCurves`.
  mutating func settleCaches(usesPredictions: Bool) {
    let endOfWarmup = origin.snapshots.map(\.at).endOfWarmup(scenario.warmup)
    let curves = CacheCurves(
      usesPredictions: usesPredictions && (fastMode?.sampling.rate ?? 1) > 1, endOfWarmup: endOfWarmup,
      limitsLinks: !isShadow)
    for index in sites.indices { sites[index].settle(curves) }
    for (index, point) in zip(providers.indices, scenario.providerPoints) {
      var own = curves
      own.correctsMisses = point.isOrigin
      providers[index].settle(own)
    }
    for index in regionals.indices { regionals[index].settle(curves) }
    shield?.settle(curves)
    origin.settle(curves)
    estimateSamplingError()
  }

  /// Estimates the error of the edge's byte hit ratio in the measured period.
  mutating func estimateSamplingError() {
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
  fileprivate mutating func settle(_ curves: CacheCurves) {
    for (index, var tally) in curves.totals(observations, seesEveryRequest: true).enumerated() {
      let observation = observations[index]
      tally.add(observation.live)
      (snapshots[index].totals.cache, snapshots[index].totals.fills) = (tally, observation.fills)
      snapshots[index].totals.serverBytes = observation.serverBytes.isEmpty ? [0] : observation.serverBytes
      snapshots[index].residentBytes = observation.residentBytes
    }
  }
}

extension RegionalResults {
  fileprivate mutating func settle(_ curves: CacheCurves) {
    let tallies = curves.totals(observations, seesEveryRequest: false)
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
  fileprivate mutating func settle(_ curves: CacheCurves) {
    let tallies = curves.totals(observations, seesEveryRequest: false)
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
  /// that would exceed the link's capacity leaves the excess to the next.
  fileprivate static func corrected(
    _ links: [EgressObservation], to tallies: [CacheTally], _ observations: [CacheObservation], _ curves: CacheCurves
  ) -> [EgressObservation] {
    guard observations.contains(where: \.isEstimated) else { return links }
    let counted = links.indices.map { index in
      var link = links[index]
      let (tally, sent) = (tallies[index], observations[index].sent)
      // A conditional request that finds a copy is counted as a request, but sends no segment.
      let extraBytes = tally.requestedBytes - tally[.unsentBytes] - sent.bytes
      link.sent += tally.requests - tally[.unsent] - sent.segments
      link.sentBytes += extraBytes
      link.carriedBytes += extraBytes
      return link
    }
    var last = EgressObservation()
    return counted.indices.map { index in
      let total = counted[curves.endOfWarmup.flatMap { index <= $0 ? $0 : nil } ?? counted.count - 1]
      var next = counted[index]
      next.sent = max(last.sent, min(next.sent, total.sent))
      next.sentBytes = max(last.sentBytes, min(next.sentBytes, total.sentBytes))
      let most =
        !curves.limitsLinks ? .max : last.carriedBytes + Int64(min(next.possibleBytes - last.possibleBytes, 4e18))
      next.carriedBytes = max(last.carriedBytes, min(most, next.carriedBytes, total.carriedBytes))
      last = next
      return next
    }
  }
}
