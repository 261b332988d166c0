internal import TextFormats

extension Pooling: OnnxOperator {
  static let types = ["MaxPool", "AveragePool"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let kind: Kind =
      node.type == "MaxPool" ? .maximum : .mean(countsPadding: node.integer("count_include_pad", 0) == 1)
    let own = Pooling(kind: kind, window: try reader.window(node, kernel: nil), ceil: node.integer("ceil_mode", 0) == 1)
    try reader.append(node, own, inputs: [node.inputs[0]])
  }

  func write(_ draft: inout OnnxDraft) {
    draft.add(window, rank: draft.shapes[0].count - 2, isPooling: true)
    draft.attributes.append(.integer("ceil_mode", ceil ? 1 : 0))
    if case .mean(let counts) = kind { draft.attributes.append(.integer("count_include_pad", counts ? 1 : 0)) }
  }
}

extension GlobalAveragePooling: OnnxOperator {
  static let types = ["GlobalAveragePool"]
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try reader.append(node, GlobalAveragePooling(), inputs: [node.inputs[0]])
  }
}
