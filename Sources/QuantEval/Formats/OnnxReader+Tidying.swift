// What makes a network smaller once all of it is read.

extension OnnxReader {
  /// Dense or convolution without bias followed by the addition of a constant for each channel: it becomes the bias.
  mutating func fuseBiases(keeping outputs: [String]) {
    var readers: [String: Int] = [:]
    for node in nodes { for name in node.inputs { readers[name, default: 0] += 1 } }
    var producers: [String: Int] = [:]
    for (index, node) in nodes.enumerated() { producers[node.output] = index }
    var removed: Set<Int> = []
    for (index, sum) in nodes.enumerated() where sum.operation == .add && sum.inputs.count == 2 {
      for side in 0...1 {
        let (value, constant) = (sum.inputs[side], sum.inputs[1 - side])
        guard let bias = parameters[constant], let layer = producers[value], nodes[layer].operation.isQuantizable,
          nodes[layer].bias == nil, !outputs.contains(value), readers[value] == 1, let weight = nodes[layer].weight,
          let tensor = parameters[weight], bias.count == tensor.shape[0]
        else { continue }
        // The channels are the last axis of a dense layer and axis 1 of a convolution.
        let trailing = nodes[layer].operation.isDense ? 0 : tensor.shape.count - 2
        guard bias.shape.count > trailing, bias.shape.count <= trailing + (trailing == 0 ? 4 : 2),
          bias.shape[bias.shape.count - 1 - trailing] == bias.count
        else { continue }
        let name = "\(nodes[layer].name).bias"
        parameters[name] = Tensor(shape: [bias.count], values: bias.values)
        nodes[layer].parameters.append(name)
        nodes[layer].output = sum.output
        producers[sum.output] = layer
        removed.insert(index)
        break
      }
    }
    nodes = nodes.indices.filter { !removed.contains($0) }.map { nodes[$0] }
  }

  /// Removes nodes that the outputs do not need, and then parameters that no node reads.
  mutating func dropUnusedNodes(_ outputs: [String]) {
    var needed = Set(outputs)
    var kept: [Node] = []
    for node in nodes.reversed() where needed.contains(node.output) {
      kept.append(node)
      needed.formUnion(node.inputs)
      needed.formUnion(node.parameters)
    }
    nodes = kept.reversed()
    parameters.removeAll { !needed.contains($0) }
  }
}
