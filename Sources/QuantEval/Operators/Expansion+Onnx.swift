internal import TextFormats

extension Expansion: OnnxOperator {
  static let types = ["Expand", "Tile"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    var targets: [[Int]] = []
    for (index, x) in try reader.shapes(node, input: 0).enumerated() {
      let wanted = try reader.integers(node, input: 1, "shape", version: index)
      if node.type == "Tile" {
        guard wanted.count == x.count, wanted.allSatisfy({ (0...1 << 24).contains($0) }) else {
          throw reader.error(node, "\(wanted) repeats do not fit the shape \(x)")
        }
        // Only axes of extent 1 can be repeated without copies in between.
        guard zip(wanted, x).allSatisfy({ $0 == 1 || $1 == 1 }) else { return try readTile(node, wanted, x, &reader) }
        targets.append(zip(wanted, x).map { $0 * $1 })
      } else {
        do throws(ShapeMismatch) { targets.append(try Shapes.broadcast(x, wanted)) } catch {
          throw reader.error(node, error.message)
        }
      }
    }
    if targets == (try reader.shapes(node, input: 0)) { return try reader.alias(node) }
    if let values = reader.values(node.inputs[0]) {
      for target in targets { try reader.checkConstant(node, target) }
      let versions = targets.enumerated().map { Rearrangement.expand(values[min($0, values.count - 1)], $1) }
      return try reader.setConstant(node, versions, isWhole: reader.isWhole(node.inputs[0]))
    }
    let extents = try reader.extents(node, targets, followBatch: true)
    try reader.append(node, Expansion(extents: extents), inputs: [node.inputs[0], reader.batchInput])
  }

  /// Repeats of whole axes: the axis joined with itself.
  private static func readTile(
    _ node: OnnxNode, _ repeats: [Int], _ x: [Int], _ reader: inout OnnxReader
  ) throws(InputError) {
    var input = node.inputs[0]
    for (axis, count) in repeats.enumerated() where count != 1 {
      guard (1...4096).contains(count) else { throw reader.error(node, "\(count) repeats are not supported") }
      input = try reader.appendPart(
        node, "axis\(axis)", Concatenation(axis: axis), inputs: [String](repeating: input, count: count))
    }
    try reader.append(node, Pointwise.identity, inputs: [input])
  }

  func write(_ draft: inout OnnxDraft) {
    draft.inputs = [draft.inputs[0]]
    guard extents.contains(where: { $0 == nil }) else { return draft.addIntegers("shape", extents.map { $0 ?? 1 }) }
    draft.addShape(extents)
  }
}
