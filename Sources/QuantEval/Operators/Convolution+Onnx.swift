internal import TextFormats

extension Convolution: OnnxOperator {
  static let types = ["Conv"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let weight = try reader.required(node, input: 1, "weight")
    guard weight.shape.count == 3 || weight.shape.count == 4 else {
      throw reader.error(
        node, "its weight has the shape \(weight.shape); convolutions over one or two axes are supported")
    }
    let window = try reader.window(node, kernel: Array(weight.shape.dropFirst(2)))
    let group = node.integer("group", 1)
    guard (1...(1 << 24)).contains(group) else { throw reader.error(node, "\(group) groups make no sense") }
    var parameters = [(node.inputs[1], weight)]
    if let bias = try reader.constant(node, input: 2, "bias") { parameters.append((node.inputs[2], bias)) }
    try reader.append(node, Convolution(window, group: group), inputs: [node.inputs[0]], parameters: parameters)
  }

  func write(_ draft: inout OnnxDraft) {
    draft.add(window, rank: draft.shapes[0].count - 2)
    draft.attributes.append(.integer("group", group))
  }
}
