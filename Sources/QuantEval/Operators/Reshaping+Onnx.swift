internal import TextFormats

extension Reshaping: OnnxOperator {
  static let types = ["Reshape", "Squeeze", "Unsqueeze"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let input = node.inputs.first ?? ""
    var targets: [[Int]] = []
    let axes = node.type == "Reshape" ? [] : try reader.axes(node, inputSinceOpset: 13)
    for (version, x) in try reader.shapes(node, input: 0).enumerated() {
      let wanted = node.type == "Reshape" ? try reader.integers(node, input: 1, "shape", version: version) : []
      do throws(ShapeMismatch) {
        switch node.type {
        case "Squeeze": targets.append(try squeezed(x, axes))
        case "Unsqueeze": targets.append(try unsqueezed(x, axes))
        default:
          targets.append(try Reshaping(target: wanted, allowsZero: node.integer("allowzero", 0) == 1).shape(of: [x]))
        }
      } catch { throw reader.error(node, error.message) }
    }
    // A free batch is what is left when all else is fixed.
    let target = try reader.extents(node, targets)
    let open = target.indices.filter { target[$0] == nil }
    guard open.count <= 1 else { throw reader.error(node, "the size of the batch appears in several extents") }
    if reader.values(input) == nil, let axis = open.first, try reader.mixesRows(node, targets, axis) {
      throw reader.error(node, "it mixes the rows of a batch", suggestion: "fix the batch with --shape")
    }
    try reader.append(node, Reshaping(target: target.map { $0 ?? -1 }, allowsZero: true), inputs: [input])
  }

  static func squeezed(_ x: [Int], _ axes: [Int]) throws(ShapeMismatch) -> [Int] {
    var removed: [Int] = []
    for axis in axes { removed.append(try Shapes.axis(axis, of: x.count)) }
    if axes.isEmpty { removed = x.indices.filter { x[$0] == 1 } }
    guard removed.allSatisfy({ x[$0] == 1 }) else {
      throw ShapeMismatch("axes \(axes) of the shape \(x) are not all of extent 1")
    }
    return x.indices.filter { !removed.contains($0) }.map { x[$0] }
  }

  static func unsqueezed(_ x: [Int], _ axes: [Int]) throws(ShapeMismatch) -> [Int] {
    var places: [Int] = []
    for axis in axes { places.append(try Shapes.axis(axis, of: x.count + axes.count)) }
    guard Set(places).count == places.count else { throw ShapeMismatch("axes \(axes) are not distinct") }
    var shape = x
    for place in places.sorted() { shape.insert(1, at: place) }
    return shape
  }

  func write(_ draft: inout OnnxDraft) {
    draft.addIntegers("shape", target)
    if allowsZero, target.contains(0) { draft.attributes = [.integer("allowzero", 1)] }
  }
}

extension Flattening: OnnxOperator {
  static let types = ["Flatten"]
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try reader.append(node, Flattening(axis: node.integer("axis", 1)), inputs: [node.inputs.first ?? ""])
  }
  func write(_ draft: inout OnnxDraft) { draft.attributes = [.integer("axis", axis)] }
}
