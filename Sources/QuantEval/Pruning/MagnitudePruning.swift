// Single weights set to zero by magnitude; the shape of the network stays.

/// Magnitude pruning: of n weights the round(rate n) smallest in magnitude become zero.
///
/// Han, Pool, Tran, Dally, "Learning both weights and connections for efficient neural networks", NeurIPS 2015. Rounding is
/// to even; of equal magnitudes the earlier weight goes first.
package enum MagnitudePruning {
  /// Over what the smallest weights are sought.
  package enum Scope: String, Sendable, CaseIterable {
    /// All layers together.
    case global
    /// Each layer on its own.
    case layer
  }

  /// The network with the smallest weights of its convolutions and dense layers at zero.
  /// - Parameter rate: Share of weights to zero, from 0 to 1.
  package static func pruned(_ network: Network, rate: Double, scope: Scope) -> Network {
    let layers = network.quantizableNodes
    let parts = scope == .global ? [layers] : layers.map { [$0] }
    return parts.reduce(into: network) { network, part in zeroSmallest(&network, part, rate: rate) }
  }

  private static func zeroSmallest(_ network: inout Network, _ layers: [Int], rate: Double) {
    var magnitudes: [Float] = []
    for layer in layers { magnitudes += network.weight(of: layer).values.map(\.magnitude) }
    let count = Int((rate * Double(magnitudes.count)).rounded(.toNearestOrEven))
    var isZeroed = [Bool](repeating: false, count: magnitudes.count)
    for index in FilterRanking.ascending(magnitudes).prefix(count) { isZeroed[index] = true }
    var start = 0
    for layer in layers {
      guard let name = network.nodes[layer].weight else { continue }
      var weight = network.weight(of: layer)
      for index in weight.values.indices where isZeroed[start + index] { weight.values[index] = 0 }
      start += weight.count
      network.parameters[name] = weight
    }
  }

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

  /// The largest magnitude among the weights that are zero in another network.
  static func threshold(_ network: Network, _ pruned: Network) -> Float {
    network.quantizableNodes.reduce(Float(0)) { largest, index in
      zip(network.weight(of: index).values, pruned.weight(of: index).values).reduce(largest) {
        $1.1 == 0 ? max($0, $1.0.magnitude) : $0
      }
    }
  }

  /// Layers that keep at most 15 % of their weights, and less than half the share that the whole network keeps.
  package static func nearlyEmptyLayers(_ network: Network) -> [(layer: Int, sparsity: Double)] {
    let layers = zeros(network)
    let overall = Double(layers.reduce(0) { $0 + $1.zeros }) / Double(max(1, layers.reduce(0) { $0 + $1.count }))
    return layers.map { (layer: $0.layer, sparsity: Double($0.zeros) / Double(max(1, $0.count))) }
      .filter { $0.sparsity >= 0.85 && 1 - $0.sparsity < (1 - overall) / 2 }
  }

  /// Weights at zero in each layer.
  package static func zeros(_ network: Network) -> [(layer: Int, zeros: Int, count: Int)] {
    network.quantizableNodes.map { layer in
      let weight = network.weight(of: layer)
      return (layer, weight.values.count { $0 == 0 }, weight.count)
    }
  }
}
