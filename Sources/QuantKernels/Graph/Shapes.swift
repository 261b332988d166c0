/// What shape rules of operators have in common.
package enum Shapes {
  /// More elements than any tensor here should have; hostile models stop at it.
  package static let elementLimit = 1 << 31

  /// - Throws: `ShapeMismatch` if there is a bias, after input and weight, that does not fit the outputs.
  static func checkBias(_ inputs: [[Int]], outputs: Int) throws(ShapeMismatch) {
    guard inputs.count > 2, inputs[2] != [outputs] else { return }
    throw ShapeMismatch("a bias of shape \(inputs[2]) does not fit \(outputs) outputs")
  }

  /// Begins and then ends of all axes, from those of some.
  package static func border(_ amounts: [Int], _ axes: [Int], of x: [Int]) throws(ShapeMismatch) -> [Int] {
    let count = axes.isEmpty ? x.count : axes.count
    guard amounts.count == 2 * count, amounts.allSatisfy({ $0.magnitude <= 1 << 24 }) else {
      throw ShapeMismatch("the padding \(amounts) does not fit the shape \(x)")
    }
    var border = [Int](repeating: 0, count: 2 * x.count)
    for place in 0..<count {
      let axis = axes.isEmpty ? place : try Self.axis(axes[place], of: x.count)
      border[axis] = amounts[place]
      border[x.count + axis] = amounts[count + place]
    }
    for axis in x.indices where min(border[axis], 0) + min(border[x.count + axis], 0) + x[axis] < 0 {
      throw ShapeMismatch("the padding \(amounts) cuts off more than the shape \(x) has")
    }
    return border
  }

  /// The shape that two shapes broadcast to, trailing axes aligned.
  package static func broadcast(_ a: [Int], _ b: [Int]) throws(ShapeMismatch) -> [Int] {
    let rank = max(a.count, b.count)
    var shape: [Int] = []
    for axis in 0..<rank {
      let left = axis < rank - a.count ? 1 : a[axis - (rank - a.count)]
      let right = axis < rank - b.count ? 1 : b[axis - (rank - b.count)]
      guard left == right || left == 1 || right == 1 else {
        throw ShapeMismatch("the shapes \(a) and \(b) do not broadcast")
      }
      shape.append(left == 1 ? right : left)
    }
    return try limited(shape)
  }

  /// An axis counted from the front, given one that may be counted from the end.
  package static func axis(_ axis: Int, of rank: Int) throws(ShapeMismatch) -> Int {
    let index = axis < 0 ? axis + rank : axis
    guard (0..<rank).contains(index) else { throw ShapeMismatch("there is no axis \(axis) among \(rank)") }
    return index
  }

  /// The shape itself if it is sane and not too large.
  package static func limited(_ shape: [Int]) throws(ShapeMismatch) -> [Int] {
    var count = 1
    for extent in shape {
      let (product, overflows) = count.multipliedReportingOverflow(by: extent)
      guard extent >= 0, !overflows, product <= elementLimit else {
        throw ShapeMismatch("a tensor of shape \(shape) is too large or makes no sense")
      }
      count = product
    }
    return shape
  }
}
