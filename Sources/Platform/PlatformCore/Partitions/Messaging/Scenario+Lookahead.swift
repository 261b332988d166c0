import Scenarios
import SimEngine

extension Scenario {
  /// The least time that a message between partitions takes.
  var lookahead: SimDuration {
    ([cdn.regional?.tier.originLatency, cdn.shield?.originLatency] + cdn.edge.listed.map(\.latency)
      + providerPoints.map(\.provider.originLatency))
      .reduce(network.backhaulLatency) { min($0, $1 ?? $0) }
  }
}
