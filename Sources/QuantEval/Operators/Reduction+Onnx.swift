internal import TextFormats

extension Reduction: OnnxOperator {
  static let types = Kind.allCases.map(\.rawValue) + ["GlobalMaxPool"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard let kind = Kind(rawValue: node.type) else {
      let rank = try reader.shape(node, input: 0).count
      let own = Reduction(kind: .maximum, axes: Array(2..<max(2, rank)), keepsAxes: true)
      return try reader.append(node, own, inputs: [node.inputs[0]])
    }
    let axes = try reader.axes(node, inputSinceOpset: kind == .sum ? 13 : 18)
    if axes.isEmpty, node.integer("noop_with_empty_axes", 0) != 0 { return try reader.alias(node) }
    let own = Reduction(kind: kind, axes: axes, keepsAxes: node.integer("keepdims", 1) != 0)
    guard !reader.coversBatch(node.inputs[0], axes: axes) else {
      throw reader.error(node, "a \(kind == .mean ? "mean" : "value") over the batch is not a property of one row")
    }
    try reader.append(node, own, inputs: [node.inputs[0]])
  }

  func write(_ draft: inout OnnxDraft) {
    if !axes.isEmpty {
      if draft.opset >= (kind == .sum ? 13 : 18) {
        draft.addIntegers("axes", axes)
      } else {
        draft.attributes.append(.integers("axes", axes))
      }
    }
    draft.attributes.append(.integer("keepdims", keepsAxes ? 1 : 0))
  }
}

extension Extremum: OnnxOperator {
  static let types = ["ArgMax", "ArgMin"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.integer("select_last_index", 0) == 0 else {
      throw reader.error(node, "the last of equals is not supported")
    }
    let own = Extremum(
      isLargest: node.type == "ArgMax", axis: node.integer("axis", 0), keepsAxis: node.integer("keepdims", 1) != 0)
    try reader.append(node, own, inputs: [node.inputs[0]], isWhole: true)
  }

  func write(_ draft: inout OnnxDraft) {
    draft.attributes = [.integer("axis", axis), .integer("keepdims", keepsAxis ? 1 : 0)]
    draft.follow("Cast", [.integer("to", 1)])
  }
}
