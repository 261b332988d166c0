// Which filters of a convolution matter least.

import TextFormats

/// How filters are scored; the smallest score goes first.
package enum FilterCriterion: String, Sendable, CaseIterable {
  /// Sum of magnitudes: Li et al., "Pruning filters for efficient ConvNets", ICLR 2017.
  case l1
  /// Euclidean norm.
  case l2
  /// Sum of Euclidean distances to all filters of the layer, which is small near their geometric median: He et al.,
  /// "Filter pruning via geometric median for deep neural networks acceleration", CVPR 2019.
  case fpgm
  /// Sum of L1 distances to all filters of the layer.
  case l1Distance = "l1-distance"
}

/// Scores and orders of filters.
package enum FilterRanking {
  /// The score of every filter of a weight [out, ...], in double.
  /// - Complexity: O(filters * weights) for distances.
  package static func scores(_ weight: Tensor, _ criterion: FilterCriterion) -> [Double] {
    let width = weight.rowCount
    func filter(_ index: Int) -> ArraySlice<Float> { weight.values[index * width..<(index + 1) * width] }
    let filters = 0..<weight.shape[0]
    switch criterion {
    case .l1: return filters.map { filter($0).reduce(0) { $0 + Double($1.magnitude) } }
    case .l2: return filters.map { filter($0).reduce(0) { $0 + Double($1) * Double($1) }.squareRoot() }
    case .fpgm, .l1Distance:
      return filters.map { one in
        filters.reduce(0) { sum, other in
          var distance = 0.0
          for (a, b) in zip(filter(one), filter(other)) {
            let difference = Double(a) - Double(b)
            distance += criterion == .fpgm ? difference * difference : abs(difference)
          }
          return sum + (criterion == .fpgm ? distance.squareRoot() : distance)
        }
      }
    }
  }

  /// Indices in ascending order of score; equal scores keep their order.
  static func ascending<Score: Comparable>(_ scores: [Score]) -> [Int] {
    // The standard sort is stable, but does not promise it: the index settles equal scores.
    scores.indices.sortedOutOfLine { scores[$0] == scores[$1] ? $0 < $1 : scores[$0] < scores[$1] }
  }

  /// The filters to remove from a convolution: the int(n rate) with the smallest scores, in that order.
  static func removed(_ weight: Tensor, _ criterion: FilterCriterion, rate: Double) -> [Int] {
    Array(ascending(scores(weight, criterion)).prefix(Int(Double(weight.shape[0]) * rate)))
  }

  /// `ascending` for scores, specialised for unoptimised callers.
  package static func ascending(scores: [Double]) -> [Int] { ascending(scores) }

  /// `ascending` for places in a list, specialised for unoptimised callers.
  package static func ascending(places: [Int]) -> [Int] { ascending(places) }

  /// The channels of a set, in the given order.
  package static func members(of set: Set<Int>, in order: [Int]) -> [Int] { order.filter { set.contains($0) } }
}

/// Filters set to zero, so that the effect of removing them can be seen without changing a shape.
package enum FilterPruning {
  /// One layer's removed filters.
  package struct Removal: Sendable {
    /// Index of the convolution's node.
    package let node: Int
    /// Filters in the order in which they go.
    package let filters: [Int]

    package init(node: Int, filters: [Int]) {
      self.node = node
      self.filters = filters
    }
  }

  /// What a rate removes from every convolution, or from one.
  package static func removals(
    _ network: Network, _ criterion: FilterCriterion, rate: Double, layer: String? = nil
  ) -> [Removal] {
    network.quantizableNodes.compactMap { index in
      guard network.nodes[index].operation.isConvolution else { return nil }
      guard layer == nil || network.nodes[index].name == layer else { return nil }
      return Removal(node: index, filters: FilterRanking.removed(network.weight(of: index), criterion, rate: rate))
    }
  }

  /// The network with weights and biases of removed filters at zero.
  package static func masked(_ network: Network, _ removals: [Removal]) -> Network {
    var masked = network
    for removal in removals {
      guard let name = network.nodes[removal.node].weight else { continue }
      var weight = network.weight(of: removal.node)
      var bias = network.bias(of: removal.node)
      for filter in removal.filters {
        for index in filter * weight.rowCount..<(filter + 1) * weight.rowCount { weight.values[index] = 0 }
        bias[filter] = 0
      }
      masked.parameters[name] = weight
      masked.setBias(bias, of: removal.node)
    }
    return masked
  }

  /// A weight without the rows of removed outputs and the slices of removed inputs.
  package static func cut(_ weight: Tensor, _ outputs: [Bool], _ inputs: [Bool], isDepthwise: Bool) -> Tensor {
    let taps = weight.shape.dropFirst(2).reduce(1, *)
    var values: [Float] = []
    for output in 0..<weight.shape[0] where outputs[output] {
      for input in 0..<weight.shape[1] where isDepthwise || weight.shape[1] != inputs.count || inputs[input] {
        let start = (output * weight.shape[1] + input) * taps
        values += weight.values[start..<start + taps]
      }
    }
    let keptOutputs = outputs.count { $0 }
    let keptInputs = isDepthwise || weight.shape[1] != inputs.count ? weight.shape[1] : inputs.count { $0 }
    return Tensor(shape: [keptOutputs, keptInputs] + weight.shape.dropFirst(2), values: values)
  }

  /// Whether a layer multiplies an input channel by any weight that is not zero.
  package static func isRead(_ network: Network, _ index: Int, channel: Int) -> Bool {
    let weight = network.weight(of: index)
    let slices = CrossLayerEqualization.inputSlices(network, index, channel: channel)
    return slices.contains { $0.contains { weight.values[$0] != 0 } }
  }
}
