// A network at work: one node after the other over a batch.

/// Runs a network over batches.
///
/// Results depend on the parameters and the input alone; every batch of rows gives what its rows would give one by one,
/// up to the order in which the matrix library adds.
public struct Forward: Sendable {
  /// The network.
  package let network: Network
  /// Index of the last node that reads each computed tensor.
  private let lastUse: [String: Int]
  /// Rows computed together: up to 64, fewer where a row is large.
  private let batch: Int
  /// The layers that a quantized file stores in 8 bits or fewer, by the name of their output.
  let integerLayers: [String: IntegerLayer]

  /// Prepares to run a network.
  public init(_ network: Network) {
    self.network = network
    // A few images at a time keep what a layer leaves in the caches for the next.
    batch = network.fixedBatch ?? min(64, max(1, (1 << 19) / max(1, network.inputShape.reduce(1, *))))
    var lastUse: [String: Int] = [:]
    var integerLayers: [String: IntegerLayer] = [:]
    for (index, node) in network.nodes.enumerated() {
      for name in node.inputs { lastUse[name] = index }
      integerLayers[node.output] = IntegerLayer(stored: network, node: index)
    }
    (self.lastUse, self.integerLayers) = (lastUse, integerLayers)
  }

  /// The scored output of rows, in batches.
  /// - Parameters:
  ///   - layer: Computes convolutions and dense layers in place of the float arithmetic, given the index of the node and
  ///     its input.
  ///   - round: Changes tensors as they are computed, given their names; the input comes first.
  public func outputs(
    _ rows: Tensor, layer: ((Int, Tensor) -> Tensor)? = nil, round: ((String, Tensor) -> Tensor)? = nil
  ) -> Tensor {
    outputs([network.outputLayout], of: rows, layer: layer, round: round)[0]
  }

  /// Several outputs of rows, from one pass.
  package func outputs(
    _ layouts: [OutputLayout], of rows: Tensor, layer: ((Int, Tensor) -> Tensor)? = nil,
    round: ((String, Tensor) -> Tensor)? = nil
  ) -> [Tensor] {
    var outputs = layouts.map { _ in Tensor(shape: [0], values: []) }
    forEachBatch(rows) { batch, count in
      _ = run(
        batch, layer: layer,
        round: { name, computed in
          let tensor = round?(name, computed) ?? computed
          if let index = layouts.firstIndex(where: { $0.name == name }) {
            append(tensor, layouts[index], of: batch, count: count, to: &outputs[index])
          }
          return tensor
        })
    }
    return outputs
  }

  /// Appends the first rows of the output of a batch, with its padding cleared.
  package func append(_ output: Tensor, _ layout: OutputLayout, of batch: Tensor, count: Int, to all: inout Tensor) {
    var rows = layout.rows(output, batch: batch.shape[0])
    clearPadding(&rows, batch)
    all.values.append(contentsOf: rows.values.prefix(count * rows.rowCount))
    all.shape = [all.shape[0] + count] + rows.shape.dropFirst()
  }

  /// Makes the outputs of places zero that only fill up a text, where the model is told them by an `attention_mask`: nobody reads
  /// them, and they would be most of what a comparison sees.
  func clearPadding(_ y: inout Tensor, _ batch: Tensor) {
    guard let mask = network.paddingMask(for: y), y.shape[0] == batch.shape[0] else { return }
    let (width, length) = (y.shape.dropFirst(2).reduce(1, *), y.shape[1])
    for row in 0..<y.shape[0] {
      for place in 0..<length where batch.values[row * batch.rowCount + mask.offset + place] == 0 {
        let start = (row * length + place) * width
        for index in start..<start + width { y.values[index] = 0 }
      }
    }
  }

  /// Cuts rows into batches of the size that the model takes; a last batch that the model wants larger is filled up
  /// with zeros, and `body` learns how many of its rows count.
  package func forEachBatch(_ rows: Tensor, _ body: (_ batch: Tensor, _ count: Int) -> Void) {
    let size = batch
    let total = rows.shape[0]
    for start in stride(from: 0, to: total, by: size) {
      let count = min(size, total - start)
      var batch = rows.rows(start..<start + count)
      if network.fixedBatch != nil, count < size {
        batch = Tensor(
          shape: [size] + batch.shape.dropFirst(),
          values: batch.values + [Float](repeating: 0, count: (size - count) * batch.rowCount))
      }
      body(batch, count)
    }
  }

  /// Runs one batch.
  /// - Parameters:
  ///   - layer: As for ``outputs(_:layer:round:)``.
  ///   - round: Likewise.
  ///   - observe: Sees the input (node -1) and the output of every node.
  package func run(
    _ input: Tensor, layer: ((Int, Tensor) -> Tensor)? = nil, round: ((String, Tensor) -> Tensor)? = nil,
    observe: (Int, Tensor) -> Void = { _, _ in }
  ) -> Tensor {
    var tensors = [network.inputName: round?(network.inputName, input) ?? input]
    observe(-1, input)
    run(network.nodes.indices, on: &tensors, layer: layer, round: round, observe: observe)
    guard let output = tensors[network.outputName] else { preconditionFailure("the network was checked") }
    return network.outputLayout.batchFirst(output)
  }

  /// Computes a range of nodes.
  ///
  /// `tensors` holds what the remaining nodes read.
  package func run(
    _ nodes: Range<Int>, on tensors: inout [String: Tensor], layer: ((Int, Tensor) -> Tensor)?,
    round: ((String, Tensor) -> Tensor)? = nil, observe: (Int, Tensor) -> Void = { _, _ in }
  ) {
    for index in nodes {
      let node = network.nodes[index]
      var inputs: [Tensor] = []
      for name in node.inputs {
        guard let tensor = tensors[name] ?? network.parameters[name] else {
          preconditionFailure("the network was checked: \(name)")
        }
        inputs.append(tensor)
      }
      for name in node.inputs where lastUse[name] == index && name != network.outputName { tensors[name] = nil }
      var result: Tensor
      if node.operation.isQuantizable, let layer {
        result = layer(index, inputs[0])
      } else {
        result = compute(node, inputs)
      }
      if let round { result = round(node.output, result) }
      observe(index, result)
      tensors[node.output] = result
    }
  }

  /// What a node computes.
  package func compute(_ node: Node, _ inputs: [Tensor]) -> Tensor {
    integerLayers[node.output]?.output(inputs[0])
      ?? node.operation.own.compute(inputs + node.parameters.compactMap { network.parameters[$0] })
  }
}
