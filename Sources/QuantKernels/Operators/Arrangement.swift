// Operators that move elements about without changing them.

internal import TextFormats

/// Axes in another order; reversed where none is given.
package struct Transposition: Operator {
  /// For each axis of the output the axis of the input.
  package var order: [Int]

  package init(order: [Int]) {
    self.order = order
  }

  package var name: String { "Transpose" }
  package var quantization: QuantizationRule { .sharedRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    let order = order.isEmpty ? Array(x.indices.reversed()) : order
    guard order.sortedOutOfLine() == Array(x.indices) else {
      throw ShapeMismatch("\(order) is not an order of the axes of \(x)")
    }
    return order.map { x[$0] }
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    Rearrangement.transpose(inputs[0], order.isEmpty ? Array(inputs[0].shape.indices.reversed()) : order)
  }
}

/// Joined along an axis.
package struct Concatenation: Operator {
  /// The axis.
  package var axis: Int

  package init(axis: Int) {
    self.axis = axis
  }

  package var name: String { "Concat" }
  package var quantization: QuantizationRule { .ownRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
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

  package func compute(_ inputs: [Tensor]) -> Tensor { Rearrangement.concatenate(inputs, axis: axis) }
}

/// A border: begins of the axes, then ends; of all axes where none are named.
package struct Padding: Operator {
  /// What the border is filled with.
  package enum Mode: String, Sendable {
    case constant
    /// The image mirrored at its outermost elements, which are not repeated.
    case reflect
    /// The outermost elements repeated.
    case edge
  }

  /// Begins, then ends; negative ones cut off.
  package var amounts: [Int]
  /// The axes; all where none are named.
  package var axes: [Int]
  /// The constant.
  package var value: Float
  /// What the border is filled with.
  package var mode = Mode.constant

  package init(amounts: [Int], axes: [Int], value: Float, mode: Mode = .constant) {
    self.amounts = amounts
    self.axes = axes
    self.value = value
    self.mode = mode
  }

  package var name: String { "Pad" }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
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

  package func compute(_ inputs: [Tensor]) -> Tensor {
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
