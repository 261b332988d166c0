internal import TextFormats

extension Transposition: OnnxOperator {
  static let types = ["Transpose"]
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try reader.append(node, Transposition(order: node.integers("perm")), inputs: [node.inputs.first ?? ""])
  }
  func write(_ draft: inout OnnxDraft) { if !order.isEmpty { draft.attributes = [.integers("perm", order)] } }
}

extension Concatenation: OnnxOperator {
  static let types = ["Concat"]
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.attribute("axis") != nil else { throw reader.error(node, "it has no axis") }
    try reader.append(node, Concatenation(axis: node.integer("axis", 0)), inputs: node.inputs)
  }
  func write(_ draft: inout OnnxDraft) { draft.attributes = [.integer("axis", axis)] }
}

extension Padding: OnnxOperator {
  static let types = ["Pad"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let name = node.text("mode", "constant")
    guard let mode = Mode(rawValue: name) else {
      throw reader.error(node, "the mode '\(name)' is not supported", suggestion: "constant, reflect or edge")
    }
    // Inputs since opset 11, the axes since opset 18; none named means all.
    let isOld = reader.opset < 11
    let amounts = isOld ? node.integers("pads") : try reader.integers(node, input: 1, "paddings")
    let value = isOld ? node.float("value", 0) : try reader.constant(node, input: 2, "value")?.values.first ?? 0
    let isPartial = node.inputs.count > 3 && !node.inputs[3].isEmpty
    let axes = isPartial ? try reader.integers(node, input: 3, "axes") : []
    try reader.append(
      node, Padding(amounts: amounts, axes: axes, value: value, mode: mode), inputs: [node.inputs.first ?? ""])
  }

  func write(_ draft: inout OnnxDraft) {
    // Opset 13 has no axes: the border of the others is nothing.
    draft.addIntegers("pads", (try? Shapes.border(amounts, axes, of: draft.shapes[0])) ?? amounts)
    draft.addConstant("value", Tensor(shape: [], values: [value]))
    if mode != .constant { draft.attributes = [.text("mode", mode.rawValue)] }
  }
}
