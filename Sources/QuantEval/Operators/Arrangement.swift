// Operators that move elements about without changing them.

internal import TextFormats

/// Axes in another order; reversed where none is given.
struct Transposition: Operator {
  /// For each axis of the output the axis of the input.
  var order: [Int]

  var name: String { "Transpose" }
  var quantization: QuantizationRule { .sharedRange }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    let order = order.isEmpty ? Array(x.indices.reversed()) : order
    guard order.sortedOutOfLine() == Array(x.indices) else {
      throw ShapeMismatch("\(order) is not an order of the axes of \(x)")
    }
    return order.map { x[$0] }
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    Rearrangement.transpose(inputs[0], order.isEmpty ? Array(inputs[0].shape.indices.reversed()) : order)
  }
}

extension Transposition: OnnxOperator {
  static let types = ["Transpose"]
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try reader.append(node, Transposition(order: node.integers("perm")), inputs: [node.inputs.first ?? ""])
  }
  func write(_ draft: inout OnnxDraft) { if !order.isEmpty { draft.attributes = [.integers("perm", order)] } }
}

/// Joined along an axis.
struct Concatenation: Operator {
  /// The axis.
  var axis: Int

  var name: String { "Concat" }
  var quantization: QuantizationRule { .ownRange }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard var shape = inputs.first else { throw ShapeMismatch("the node has no input") }
    let axis = try Shapes.axis(axis, of: shape.count)
    for other in inputs.dropFirst() {
      var same = other
      guard other.count == shape.count else { throw ShapeMismatch("the shapes \(inputs) cannot be joined") }
      same[axis] = shape[axis]
      guard same == shape else { throw ShapeMismatch("the shapes \(inputs) cannot be joined along axis \(axis)") }
      shape[axis] += other[axis]
    }
    return try Shapes.limited(shape)
  }

  func compute(_ inputs: [Tensor]) -> Tensor { Rearrangement.concatenate(inputs, axis: axis) }
}

extension Concatenation: OnnxOperator {
  static let types = ["Concat"]
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.attribute("axis") != nil else { throw reader.error(node, "it has no axis") }
    try reader.append(node, Concatenation(axis: node.integer("axis", 0)), inputs: node.inputs)
  }
  func write(_ draft: inout OnnxDraft) { draft.attributes = [.integer("axis", axis)] }
}

/// A border: begins of the axes, then ends; of all axes where none are named.
struct Padding: Operator {
  /// What the border is filled with.
  enum Mode: String, Sendable {
    case constant
    /// The image mirrored at its outermost elements, which are not repeated.
    case reflect
    /// The outermost elements repeated.
    case edge
  }

  /// Begins, then ends; negative ones cut off.
  var amounts: [Int]
  /// The axes; all where none are named.
  var axes: [Int]
  /// The constant.
  var value: Float
  /// What the border is filled with.
  var mode = Mode.constant

  var name: String { "Pad" }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    let border = try Shapes.border(amounts, axes, of: x)
    for axis in x.indices where mode != .constant {
      let reach = max(border[axis], border[x.count + axis])
      guard reach < x[axis] + (mode == .edge ? reach : 0), x[axis] > 0 || reach == 0 else {
        throw ShapeMismatch("a border of \(reach) cannot be mirrored in the shape \(x)")
      }
    }
    return try Shapes.limited(x.indices.map { x[$0] + border[$0] + border[x.count + $0] })
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    guard let border = try? Shapes.border(amounts, axes, of: inputs[0].shape) else {
      preconditionFailure("the network was checked")
    }
    guard mode != .constant else { return Rearrangement.pad(inputs[0], border, value: value) }
    var result = inputs[0]
    for axis in result.shape.indices {
      let (extent, before, after) = (result.shape[axis], border[axis], border[result.shape.count + axis])
      guard before != 0 || after != 0 else { continue }
      let places = (-before..<extent + after).map { place in
        let mirrored = place < 0 ? -place : place >= extent ? 2 * (extent - 1) - place : place
        return mode == .edge ? min(max(place, 0), extent - 1) : mirrored
      }
      result = Rearrangement.pick(result, axis: axis, places)
    }
    return result
  }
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
