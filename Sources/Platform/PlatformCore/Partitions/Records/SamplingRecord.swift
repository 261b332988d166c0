import CDNModel
package import Scenarios
import SimEngine

/// How the caches of a run were sampled, and what that means for its results.
package struct SamplingRecord: Sendable {
  package let rate: Int
  /// Half-width of the 95 % interval of the edge's byte hit ratio that is due to sampling.
  package var byteHitRatioError = 0.0
  /// The keys of the tiers, such as `cdn.edge`, whose policy does not scale at this rate.
  package private(set) var unscalableTiers: [String] = []

  package init(_ caches: CacheHierarchy, scenario: Scenario) {
    rate = caches.edges.first?.sample.rate ?? 1
    add(caches, scenario: scenario)
  }

  /// Takes in further caches of the same run.
  package mutating func add(_ caches: CacheHierarchy, scenario: Scenario) {
    guard rate > 1 else { return }
    let (cdn, regionals) = (scenario.cdn, caches.regionalNumbers.count)
    let tiers: [(key: String, risk: SamplingRisk?, caches: ArraySlice<CacheContent>)] = [
      ("cdn.edge", cdn.edge.cache.samplingRisk, caches.edges[...]),
      ("cdn.regional", cdn.regional?.tier.cache.samplingRisk, caches.middle.prefix(regionals)),
      ("cdn.shield", cdn.shield?.cache.samplingRisk, caches.middle.dropFirst(regionals)),
    ]
    for tier in tiers where !tier.caches.isEmpty && !unscalableTiers.contains(tier.key) {
      if tier.risk == .always || tier.risk == .aboveEdge && tier.key != "cdn.edge"
        || tier.caches.contains(where: { $0.turnover?.isTooFast == true })
      {
        unscalableTiers.append(tier.key)
      }
    }
  }

  /// Estimates the error from the spread of the fetched bytes over the disjoint subsamples.
  ///
  /// Each subsample is a coarser systematic sample than their union, so the estimate errs on the large side.
  ///
  /// - Parameter edge: the counts of all edge caches after the warm-up.
  package mutating func estimateError(from edge: CacheTally, requestedBytes: Int64) {
    guard rate > 1, requestedBytes > 0 else { return }
    let groups = Double(SegmentSample.groups)
    let ratios = (0..<SegmentSample.groups).map {
      Double(edge.values[CacheTally.fetchedBytes(group: $0)]) * groups / Double(requestedBytes)
    }
    let mean = ratios.reduce(0, +) / groups
    let variance = ratios.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / (groups - 1)
    // Student's t at 97.5 % for seven degrees of freedom. A ratio is off by 1 at most, however few segments were sampled.
    byteHitRatioError = min(1, 2.365 * (variance / groups).squareRoot())
  }
}
