/// The error of another model at one node of the original.
package struct LayerError: Sendable {
  /// The node's name in the original.
  package let layer: String
  /// Its operator.
  package let operation: String
  /// Whether it is a convolution, a dense layer or an embedding table.
  package let hasWeights: Bool
  /// Its output in the other model, and whether the names matched or the values; `nil` if none was found.
  package let match: (tensor: String, isByName: Bool)?
  /// The error accumulated from the input up to here.
  package fileprivate(set) var graphwise = SignalComparison()
  /// The error that arises here, with every earlier matched tensor replaced by the original's.
  package fileprivate(set) var layerwise = SignalComparison()
}

extension ModelPair {
  /// The error at each computing node of the original, in execution order.
  package func layerErrors(_ rows: Tensor) -> [LayerError] {
    let network = original.network
    let nodes = comparedNodes
    let matches = matches(rows)
    var positions: [String: Int] = [:]
    var errors = nodes.enumerated().map { position, index in
      let node = network.nodes[index]
      let match = matches.first { $0.node == index }
      if let match { positions[match.tensor] = position }
      let isTable = node.operation.own is Gathering && network.parameters[node.inputs[0]] != nil
      return LayerError(
        layer: node.name, operation: node.operation.name, hasWeights: node.weight != nil || isTable,
        match: match.map { ($0.tensor, $0.isByName) })
    }
    let hasAttention = network.nodes.contains { $0.operation.own is Softmax }
    forEachBatch(rows) { batch, count in
      var expected: [Int: Tensor] = [:]
      _ = original.run(batch, observe: { expected[$0] = $1 })
      for isIsolated in [false, true] {
        runOther(batch) { name, tensor in
          guard let position = positions[name], let reference = expected[nodes[position]],
            reference.shape == tensor.shape
          else { return tensor }
          var wanted = scoredValues(reference, batch, count)
          var found = scoredValues(tensor, batch, count)
          if hasAttention { Self.clearMaskedScores(&wanted, &found) }
          guard isIsolated else {
            errors[position].graphwise.add(wanted, found)
            return tensor
          }
          errors[position].layerwise.add(wanted, found)
          return reference
        }
      }
    }
    return errors
  }

  /// A tensor's values without padded tokens and the rows that only fill a batch.
  private func scoredValues(_ tensor: Tensor, _ batch: Tensor, _ count: Int) -> [Float] {
    var tensor = tensor
    if tensor.shape.count == 3 { original.clearPadding(&tensor, batch) }
    return count < batch.shape[0] && tensor.shape.first == batch.shape[0]
      ? tensor.rows(0..<count).values : tensor.values
  }

  /// Attention masks add anything from -10000 to minus infinity, depending on the float type.
  ///
  /// All of these mean the same.
  private static func clearMaskedScores(_ expected: inout [Float], _ found: inout [Float]) {
    for index in expected.indices where expected[index] < -9000 && found[index] < -9000 {
      expected[index] = 0
      found[index] = 0
    }
  }
}
