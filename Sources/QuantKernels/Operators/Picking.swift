// Operators that pick elements.

/// Every `step`-th element of some axes.
package struct Slicing: Operator {
  /// What is taken of an axis.
  package struct Part: Sendable, Hashable {
    /// The axis.
    package var axis: Int
    /// The first element.
    package var start: Int
    /// Elements.
    package var count: Int
    /// Distance of neighbours; negative ones go backwards.
    package var step: Int

    package init(axis: Int, start: Int, count: Int, step: Int) {
      self.axis = axis
      self.start = start
      self.count = count
      self.step = step
    }
  }

  /// What is taken; axes that are not named stay whole.
  package var parts: [Part]

  package init(parts: [Part]) {
    self.parts = parts
  }

  package var name: String { "Slice" }
  package var quantization: QuantizationRule { .sharedRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    var shape = inputs[0]
    for part in parts {
      guard shape.indices.contains(part.axis), part.count >= 0,
        part.count == 0
          || (0..<shape[part.axis]).contains(part.start)
            && (0..<shape[part.axis]).contains(part.start + (part.count - 1) * part.step)
      else { throw ShapeMismatch("the slice is outside the shape \(inputs[0])") }
      shape[part.axis] = part.count
    }
    return shape
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    Rearrangement.slice(inputs[0], parts)
  }
}

/// Elements of one axis by their indices, which may have any shape.
package struct Gathering: Operator {
  package var axis: Int

  package init(axis: Int) {
    self.axis = axis
  }

  package var name: String { "Gather" }
  package var quantization: QuantizationRule { .sharedRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count == 2 else { throw ShapeMismatch("two inputs are expected, there are \(inputs.count)") }
    let axis = try Shapes.axis(axis, of: inputs[0].count)
    guard inputs[0][axis] > 0 || inputs[1].contains(0) else { throw ShapeMismatch("there is nothing to pick from") }
    return try Shapes.limited(inputs[0].prefix(axis) + inputs[1] + inputs[0].dropFirst(axis + 1))
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let axis = axis < 0 ? axis + inputs[0].shape.count : axis
    let extent = inputs[0].shape[axis]
    let places = inputs[1].values.map { value in
      let index = Int(value.isFinite ? value : 0)
      return min(max(index < 0 ? index + extent : index, 0), extent - 1)
    }
    var result = Rearrangement.pick(inputs[0], axis: axis, places)
    result.shape.replaceSubrange(axis...axis, with: inputs[1].shape)
    return result
  }
}

/// Elements along one axis, each place of the indices having an index of its own.
package struct ElementGathering: Operator {
  package var axis: Int

  package init(axis: Int) {
    self.axis = axis
  }

  package var name: String { "GatherElements" }
  package var quantization: QuantizationRule { .sharedRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count == 2, inputs[0].count == inputs[1].count else {
      throw ShapeMismatch("indices of the shape \(inputs.last ?? []) do not fit the shape \(inputs.first ?? [])")
    }
    let axis = try Shapes.axis(axis, of: inputs[0].count)
    guard inputs[0].indices.allSatisfy({ $0 == axis ? inputs[0][$0] > 0 : inputs[1][$0] <= inputs[0][$0] }) else {
      throw ShapeMismatch("indices of the shape \(inputs[1]) do not fit the shape \(inputs[0])")
    }
    return inputs[1]
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0]
    let axis = axis < 0 ? axis + x.shape.count : axis
    var steps = StridedLoop.steps(x.shape)
    let (extent, step) = (x.shape[axis], steps[axis])
    steps[axis] = 0
    var result = inputs[1]
    Rearrangement.walk(result.shape, steps) { index, place in
      let wanted = result.values[index]
      let element = Int(wanted.isFinite ? wanted : 0)
      result.values[index] = x.values[place + min(max(element < 0 ? element + extent : element, 0), extent - 1) * step]
    }
    return result
  }
}
