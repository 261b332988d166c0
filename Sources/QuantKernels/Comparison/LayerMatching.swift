// Finds the tensor of a quantized graph that corresponds to each node of the original.

import TextFormats

/// A node of the original and its output in the other graph.
struct LayerMatch {
  let node: Int
  let tensor: String
  let isByName: Bool
}

extension ModelPair {
  /// The nodes of the original that compute something, rather than rearrange it.
  var comparedNodes: [Int] {
    let network = original.network
    return network.nodes.indices.filter { index in
      switch network.nodes[index].operation.own {
      case is InputPart: false
      case is Reshaping, is Flattening, is Transposition, is Expansion, is Slicing, is PixelShuffle:
        network.outputNames.contains(network.nodes[index].output)
      default: true
      }
    }
  }

  /// Matches by tensor name, and then the remaining layers with weights by their values on the first batch.
  @_optimize(none)
  func matches(_ rows: Tensor) -> [LayerMatch] {
    var matches: [LayerMatch] = []
    for match in comparedNodes.compactMap(matchByName)
    where !matches.contains(where: { $0.node == match.node || $0.tensor == match.tensor }) {
      matches.append(match)
    }
    forEachBatch(rows.rows(0..<min(batch, rows.shape[0]))) { batch, _ in
      matches += matchesByValue(batch, excluding: matches)
    }
    return matches
  }

  @_optimize(none)
  private func matchByName(_ index: Int) -> LayerMatch? {
    let node = original.network.nodes[index]
    let name = node.output
    if original.network.outputNames.contains(name) { return LayerMatch(node: index, tensor: name, isByName: true) }
    // Exporters number unnamed tensors, and the same number may mean another tensor in the other file.
    guard Int(name) == nil || sharesNumbering else { return nil }
    // A result before its output quantizer is preferred: the error of that quantizer belongs to the next layer.
    let candidates = ["\(name)_quantized/float", "\(name)/float", name]
    guard let tensor = candidates.first(where: { shapes.other[$0] == shapes.original[name] }),
      let producer = other.network.producer(of: tensor).map({ other.network.nodes[$0].operation })
    else { return nil }
    // Quantizers drop a ReLU or clip, and give the name of its output to the layer before it.
    if node.operation.limits != nil, !(producer.own is Pointwise), !(producer.own is Dequantizing) {
      return original.network.producer(of: node.inputs[0]).map { LayerMatch(node: $0, tensor: tensor, isByName: true) }
    }
    return LayerMatch(node: index, tensor: tensor, isByName: true)
  }

  /// Whether every numbered tensor of the other model is also in the original, with the same shape.
  private var sharesNumbering: Bool {
    other.network.nodes.allSatisfy { Int($0.output) == nil || shapes.original[$0.output] == shapes.other[$0.output] }
  }

  /// Gives each unmatched layer the closest free tensor of its shape, if their difference is below a quarter of its power.
  private func matchesByValue(_ batch: Tensor, excluding known: [LayerMatch]) -> [LayerMatch] {
    let layers = Set(original.network.quantizableNodes).subtracting(known.map(\.node))
    guard !layers.isEmpty else { return [] }
    var expected: [(node: Int, output: Tensor)] = []
    _ = original.run(batch, observe: { if layers.contains($0) { expected.append(($0, $1)) } })
    let taken = Set(known.map(\.tensor))
    var candidates: [(match: LayerMatch, noise: Double)] = []
    runOther(batch) { name, tensor in
      for (node, output) in expected where output.shape == tensor.shape && !taken.contains(name) {
        let noise = SignalComparison(output, tensor).noiseShare
        if noise < 0.25 { candidates.append((LayerMatch(node: node, tensor: name, isByName: false), noise)) }
      }
      return tensor
    }
    var matches: [LayerMatch] = []
    for (match, _) in candidates.sortedOutOfLine(by: { $0.noise < $1.noise })
    where !matches.contains(where: { $0.node == match.node || $0.tensor == match.tensor }) {
      matches.append(match)
    }
    return matches
  }
}
