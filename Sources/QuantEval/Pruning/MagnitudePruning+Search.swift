extension MagnitudePruning {
  /// What a search for a threshold found.
  package struct Search: Sendable {
    /// The share of weights that goes.
    package let rate: Double
    /// The largest magnitude that goes; 0 if none does.
    package let threshold: Float
    /// The pruned network, fine-tuned if that was asked for.
    package let network: Network
    /// Its rows that are right.
    package let correct: Int
  }

  /// The same search, for any condition on the score.
  package static func search(
    _ network: Network, scope: Scope, rows: Tensor, reference: ReferenceOutputs, tune: (Network) throws -> Network,
    accepts: (ModelScore) -> Bool
  ) rethrows -> Search {
    var best = Search(rate: 0, threshold: 0, network: network, correct: reference.ownScore.correct)
    var step = 1.0 / 32
    while step >= 1.0 / 1024 {
      let rate = best.rate + step
      guard rate < 1 else {
        step /= 2
        continue
      }
      let candidate = try tune(pruned(network, rate: rate, scope: scope))
      let score = reference.score(SimulatedNetwork(candidate, plan: [:]), rows: rows)
      if accepts(score) {
        best = Search(rate: rate, threshold: threshold(network, candidate), network: candidate, correct: score.correct)
      } else {
        step /= 2
      }
    }
    return best
  }

  /// Layers that keep at most 15 % of their weights, and less than half the share that the whole network keeps.
  package static func nearlyEmptyLayers(_ network: Network) -> [(layer: Int, sparsity: Double)] {
    let layers = zeros(network)
    let overall = Double(layers.reduce(0) { $0 + $1.zeros }) / Double(max(1, layers.reduce(0) { $0 + $1.count }))
    return layers.map { (layer: $0.layer, sparsity: Double($0.zeros) / Double(max(1, $0.count))) }
      .filter { $0.sparsity >= 0.85 && 1 - $0.sparsity < (1 - overall) / 2 }
  }
}
