internal import TextFormats

extension TransposedConvolution: OnnxOperator {
  static let types = ["ConvTranspose"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let weight = try reader.required(node, input: 1, "weight")
    guard weight.shape.count == 3 || weight.shape.count == 4 else {
      throw reader.error(node, "its weight has the shape \(weight.shape); one or two axes are supported")
    }
    guard node.text("auto_pad", "NOTSET") == "NOTSET", node.attribute("output_shape") == nil else {
      throw reader.error(node, "only explicit pads are supported")
    }
    let window = try reader.window(node, kernel: Array(weight.shape.dropFirst(2)))
    let extra = node.integers("output_padding")
    guard extra.isEmpty || extra.count == weight.shape.count - 2, extra.allSatisfy({ (0..<1 << 20).contains($0) })
    else {
      throw reader.error(node, "output_padding \(extra) does not fit")
    }
    let group = node.integer("group", 1)
    guard group >= 1, weight.count > 0, weight.shape[0].isMultiple(of: group) else {
      throw reader.error(node, "a weight of shape \(weight.shape) does not fit \(group) groups")
    }
    let own = TransposedConvolution(
      window: window, group: group, extraRows: extra.count == 2 ? extra[0] : 0, extraColumns: extra.last ?? 0)
    var parameters = [(node.inputs[1], own.exchanged(weight))]
    if let bias = try reader.constant(node, input: 2, "bias") { parameters.append((node.inputs[2], bias)) }
    try reader.append(node, own, inputs: [node.inputs[0]], parameters: parameters)
  }

  func write(_ draft: inout OnnxDraft) {
    draft.add(window, rank: draft.shapes[0].count - 2)
    draft.attributes += [
      .integer("group", group),
      .integers("output_padding", draft.shapes[0].count == 4 ? [extraRows, extraColumns] : [extraColumns]),
    ]
  }
}
