internal import TextFormats

extension PixelShuffle: OnnxOperator {
  static let types = ["DepthToSpace", "SpaceToDepth"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.attribute("blocksize") != nil else { throw reader.error(node, "it has no blocksize") }
    let name = node.text("mode", Mode.dcr.rawValue)
    guard let mode = Mode(rawValue: name) else {
      throw reader.error(node, "the mode '\(name)' is not supported", suggestion: "DCR or CRD")
    }
    let shuffle = PixelShuffle(block: node.integer("blocksize", 1), mode: mode, isInverse: node.type == "SpaceToDepth")
    try reader.append(node, shuffle, inputs: [node.inputs.first ?? ""])
  }

  func write(_ draft: inout OnnxDraft) {
    draft.attributes = [.integer("blocksize", block)]
    if mode != .dcr { draft.attributes.append(.text("mode", mode.rawValue)) }
  }
}
