/// A forward pass over some rows that can stop before any node.
///
/// A copy continues independently.
struct PartialRun {
  private let forward: Forward
  private var batches: [(input: Tensor, count: Int, tensors: [String: Tensor])] = []
  private var position = 0

  init(_ forward: Forward, rows: Tensor) {
    self.forward = forward
    forward.forEachBatch(rows) { batches.append(($0, $1, [forward.network.inputName: $0])) }
  }

  /// Computes the nodes before the one at `end`.
  mutating func advance(to end: Int, layer: ((Int, Tensor) -> Tensor)? = nil) {
    for index in batches.indices { forward.run(position..<end, on: &batches[index].tensors, layer: layer) }
    position = end
  }

  /// The input of the next node, a layer, for all rows.
  ///
  /// That of a dense layer is a matrix.
  var layerInput: Tensor {
    let node = forward.network.nodes[position]
    let parts = batches.compactMap { batch -> Tensor? in
      guard var x = batch.tensors[node.inputs[0]] ?? forward.network.parameters[node.inputs[0]] else { return nil }
      if node.operation.isDense { x.shape = [x.shape.dropLast().reduce(1, *), x.shape.last ?? 1] }
      let size = batch.input.shape[0]
      return batch.count == size ? x : x.rows(0..<(x.shape[0] * batch.count + size - 1) / size)
    }
    return Rearrangement.concatenate(parts, axis: 0)
  }

  /// The scored output that the remaining nodes give.
  func outputs(layer: ((Int, Tensor) -> Tensor)? = nil) -> Tensor {
    var rest = self
    rest.advance(to: forward.network.nodes.count, layer: layer)
    var outputs = Tensor(shape: [0], values: [])
    for batch in rest.batches {
      guard let output = batch.tensors[forward.network.outputName] else { continue }
      forward.append(output, forward.network.outputLayout, of: batch.input, count: batch.count, to: &outputs)
    }
    return outputs
  }
}
