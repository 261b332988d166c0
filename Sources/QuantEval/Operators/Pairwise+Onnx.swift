internal import TextFormats

extension Pairwise: OnnxOperator {
  static let types = allCases.map(\.rawValue) + ["Sum"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let own = Pairwise(rawValue: node.type) ?? .add
    guard var left = node.inputs.first else { throw reader.error(node, "it has no input") }
    // Max, Min and Sum take any number of inputs.
    let takesMore = [.maximum, .minimum].contains(own) || node.type == "Sum"
    guard node.inputs.count == 2 || takesMore else {
      throw reader.error(node, "two inputs are expected, there are \(node.inputs.count)")
    }
    guard node.inputs.count > 1 else { return try reader.alias(node) }
    if own == .remainder, node.integer("fmod", 0) != 0 { throw reader.error(node, "fmod is not supported") }
    for (index, right) in node.inputs.dropFirst().dropLast().enumerated() {
      left = try reader.appendPart(node, "\(index)", own, inputs: [left, right])
    }
    let inputs = [left, node.inputs[node.inputs.count - 1]]
    let isWhole = inputs.allSatisfy { reader.isWhole($0) }
    if own == .divide, isWhole {
      // Whole numbers divide towards zero.
      let quotient = try reader.appendPart(node, "quotient", own, inputs: inputs)
      return try reader.append(node, Pointwise.truncate, inputs: [quotient], isWhole: true)
    }
    try reader.append(node, own, inputs: inputs, isWhole: isWhole || own.isComparison)
  }

  func write(_ draft: inout OnnxDraft) {
    guard isComparison else { return }
    if [.and, .or, .xor].contains(self) {
      draft.insert("Cast", [.integer("to", 9)], input: 0)
      draft.insert("Cast", [.integer("to", 9)], input: 1)
    }
    draft.follow("Cast", [.integer("to", 1)])
  }
}

extension Selection: OnnxOperator {
  static let types = ["Where"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try reader.append(
      node, Selection(), inputs: node.inputs, isWhole: node.inputs.dropFirst().allSatisfy { reader.isWhole($0) })
  }

  func write(_ draft: inout OnnxDraft) { draft.insert("Cast", [.integer("to", 9)], input: 0) }
}
