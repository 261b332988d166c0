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
    let weights = layers.map { network.weight(of: $0) }
    let count = Int((rate * Double(weights.reduce(0) { $0 + $1.count })).rounded(.toNearestOrEven))
    guard count > 0 else { return }
    var (cutoff, ties) = select(count, in: weights)
    for (layer, var weight) in zip(layers, weights) {
      guard let name = network.nodes[layer].weight else { continue }
      weight.values.withUnsafeMutableBufferPointer { values in
        for index in values.indices { values[index] = values[index].magnitude < cutoff ? 0 : values[index] }
        for index in values.indices where values[index].magnitude == cutoff && ties > 0 {
          values[index] = 0
          ties -= 1
        }
      }
      network.parameters[name] = weight
    }
  }

  /// Returns the `count`-th smallest magnitude, and how many of the `count` smallest equal it.
  ///
  /// Magnitudes are ordered like their bit patterns, so one histogram finds the upper 16 bits, and a second the lower.
  private static func select(_ count: Int, in weights: [Tensor]) -> (magnitude: Float, ties: Int) {
    var remaining = count
    func digit(_ bin: (UInt32) -> UInt32?) -> UInt32 {
      var histogram = [Int](repeating: 0, count: 1 << 16)
      for weight in weights {
        for value in weight.values {
          if let bin = bin(value.magnitude.bitPattern) { histogram[Int(bin)] += 1 }
        }
      }
      var digit = 0
      while histogram[digit] < remaining {
        remaining -= histogram[digit]
        digit += 1
      }
      return UInt32(digit)
    }
    let upper = digit { $0 >> 16 }
    let lower = digit { $0 >> 16 == upper ? $0 & 0xFFFF : nil }
    return (Float(bitPattern: upper << 16 | lower), remaining)
  }

  /// The largest magnitude among the weights that are zero in another network.
  package static func threshold(_ network: Network, _ pruned: Network) -> Float {
    network.quantizableNodes.reduce(Float(0)) { largest, index in
      zip(network.weight(of: index).values, pruned.weight(of: index).values).reduce(largest) {
        $1.1 == 0 ? max($0, $1.0.magnitude) : $0
      }
    }
  }

  /// Weights at zero in each layer.
  package static func zeros(_ network: Network) -> [(layer: Int, zeros: Int, count: Int)] {
    network.quantizableNodes.map { layer in
      let weight = network.weight(of: layer)
      return (layer, weight.values.count { $0 == 0 }, weight.count)
    }
  }
}
