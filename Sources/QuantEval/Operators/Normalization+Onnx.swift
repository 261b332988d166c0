internal import TextFormats

extension ChannelNormalization: OnnxOperator {
  static let types = ["BatchNormalization"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.integer("training_mode", 0) == 0 else {
      throw reader.error(node, "the training mode is not supported", suggestion: "export the model for inference")
    }
    var parameters: [(String, Tensor)] = []
    for (index, what) in ["scale", "shift", "mean", "variance"].enumerated() {
      let tensor = try reader.required(node, input: index + 1, what)
      parameters.append((node.inputs[index + 1], tensor))
    }
    try reader.append(
      node, ChannelNormalization(epsilon: node.float("epsilon", 1e-5)), inputs: [node.inputs[0]], parameters: parameters
    )
  }

  func write(_ draft: inout OnnxDraft) { draft.attributes = [.float("epsilon", epsilon)] }
}

extension LayerNormalization: OnnxOperator {
  static let types = ["LayerNormalization"]
  var sinceOpset: Int64 { 17 }

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let own = LayerNormalization(axis: node.integer("axis", -1), epsilon: node.float("epsilon", 1e-5))
    try reader.append(node, own, inputs: node.inputs)
  }

  func write(_ draft: inout OnnxDraft) { draft.attributes = [.integer("axis", axis), .float("epsilon", epsilon)] }
}

extension GroupNormalization: OnnxOperator {
  static let types = ["InstanceNormalization", "GroupNormalization"]
  var sinceOpset: Int64 { groups == nil ? 13 : 21 }

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let groups = node.type == "GroupNormalization" ? node.integer("num_groups", 1) : nil
    try reader.append(
      node, GroupNormalization(groups: groups, epsilon: node.float("epsilon", 1e-5)), inputs: node.inputs)
  }

  func write(_ draft: inout OnnxDraft) {
    draft.attributes = [.float("epsilon", epsilon)] + (groups.map { [.integer("num_groups", $0)] } ?? [])
  }
}

extension Softmax: OnnxOperator {
  static let types = ["Softmax", "LogSoftmax"]

  /// Before opset 13 the axes from the given one on were flattened, and the first was the standard.
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let isOld = reader.opset < 13
    let (axis, rank) = (node.integer("axis", isOld ? 1 : -1), try reader.shape(node, input: 0).count)
    let own = Softmax(axis: axis, isFlattened: isOld && axis != -1 && axis != rank - 1)
    guard node.type == "LogSoftmax" else { return try reader.append(node, own, inputs: [node.inputs[0]]) }
    let shares = try reader.appendPart(node, "shares", own, inputs: [node.inputs[0]])
    try reader.append(node, Pointwise.logarithm, inputs: [shares])
  }

  func write(_ draft: inout OnnxDraft) {
    guard isFlattened, let x = draft.shapes.first else {
      draft.attributes = [.integer("axis", axis)]
      return
    }
    // The axes are joined for it and parted again.
    draft.insert("Flatten", [.integer("axis", axis)])
    draft.attributes = [.integer("axis", 1)]
    draft.follow("Reshape", [], integers: [-1] + x.dropFirst())
  }
}
