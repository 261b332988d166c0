/// A new shape for the same elements; 0 copies an extent (unless `allowsZero`), -1 takes what is left.
///
/// Flattening, and axes of extent 1 that come and go, are read as this too.
package struct Reshaping: Operator {
  /// The new extents.
  package var target: [Int]
  /// Whether 0 means an extent of 0.
  package var allowsZero: Bool

  package init(target: [Int], allowsZero: Bool) {
    self.target = target
    self.allowsZero = allowsZero
  }

  package var name: String { "Reshape" }
  package var quantization: QuantizationRule { .sharedRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    var shape = target
    for (axis, extent) in target.enumerated() where extent == 0 && !allowsZero {
      guard axis < x.count else { throw ShapeMismatch("the new shape \(target) copies axis \(axis) of \(x)") }
      shape[axis] = x[axis]
    }
    let count = x.reduce(1, *)
    let known = try Shapes.limited(shape.filter { $0 != -1 }).reduce(1, *)
    let open = shape.indices.filter { shape[$0] == -1 }
    if open.count == 1, known > 0, count.isMultiple(of: known) { shape[open[0]] = count / known }
    guard open.count <= 1, try Shapes.limited(shape).reduce(1, *) == count else {
      throw ShapeMismatch("\(count) elements of the shape \(x) do not fit the new shape \(target)")
    }
    return shape
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    guard let shape = try? shape(of: [inputs[0].shape]) else { preconditionFailure("the network was checked") }
    return Tensor(shape: shape, values: inputs[0].values)
  }
}

/// All axes before one joined, and all from it on.
package struct Flattening: Operator {
  /// The first axis of the second part.
  package var axis: Int

  package init(axis: Int) {
    self.axis = axis
  }

  package var name: String { "Flatten" }
  package var quantization: QuantizationRule { .sharedRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    let split = axis == x.count ? axis : try Shapes.axis(axis, of: x.count)
    return [x.prefix(split).reduce(1, *), x.dropFirst(split).reduce(1, *)]
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    guard let shape = try? shape(of: [inputs[0].shape]) else { preconditionFailure("the network was checked") }
    return Tensor(shape: shape, values: inputs[0].values)
  }
}

extension Operation {
  /// A new shape; 0 copies an extent, -1 takes what is left.
  static func reshape(_ target: [Int], allowsZero: Bool) -> Operation {
    Operation(Reshaping(target: target, allowsZero: allowsZero))
  }
  /// All axes before one joined, and all from it on.
  package static func flatten(axis: Int) -> Operation { Operation(Flattening(axis: axis)) }
}
