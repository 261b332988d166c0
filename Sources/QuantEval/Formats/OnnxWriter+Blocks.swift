extension OnnxWriter {
  /// Writes a dense layer as onnxruntime's MatMulNBits.
  mutating func addBlockwise(_ index: Int, _ blocks: WeightBlocks, as output: String) {
    let node = network.nodes[index]
    let name = node.weight ?? ""
    let grid = [blocks.outputs, blocks.blocksPerOutput]
    let levels = OnnxConstant(
      "\(name)/quantized", shape: grid + [blocks.size * blocks.bits / 8], type: .uint8,
      raw: blocks.packed(blocks.levels))
    let scales = OnnxConstant("\(name)/scale", Tensor(shape: grid, values: blocks.scales))
    let zeroPoints = OnnxConstant(
      "\(name)/zero_point", shape: [grid[0], (grid[1] * blocks.bits + 7) / 8], type: .uint8,
      raw: blocks.packed(blocks.zeroPoints))
    var inputs = [read(node.inputs[0]), add(levels), add(scales), add(zeroPoints)]
    if let bias = bias(index) { inputs += ["", bias] }
    let attributes: [OnnxWrittenAttribute] = [
      .integer("K", blocks.inputs), .integer("N", blocks.outputs), .integer("bits", blocks.bits),
      .integer("block_size", blocks.size),
    ]
    nodes.append(
      OnnxWrittenNode(
        type: "MatMulNBits", name: node.name, inputs: inputs, outputs: [output], attributes: attributes,
        domain: "com.microsoft"))
  }
}
