/// Operations that move elements about, and figures over axes.
package enum Rearrangement {
  /// Joined along an axis.
  package static func concatenate(_ inputs: [Tensor], axis: Int) -> Tensor {
    let first = inputs[0].shape
    let axis = axis < 0 ? axis + first.count : axis
    let outer = first.prefix(axis).reduce(1, *)
    let inner = first.dropFirst(axis + 1).reduce(1, *)
    var shape = first
    shape[axis] = inputs.reduce(0) { $0 + $1.shape[axis] }
    var values: [Float] = []
    values.reserveCapacity(shape.reduce(1, *))
    for block in 0..<outer {
      for input in inputs {
        let width = input.shape[axis] * inner
        values.append(contentsOf: input.values[block * width..<(block + 1) * width])
      }
    }
    return Tensor(shape: shape, values: values)
  }

  /// Axes in another order.
  package static func transpose(_ x: Tensor, _ order: [Int]) -> Tensor {
    let steps = StridedLoop.steps(x.shape)
    return gather(x, shape: order.map { x.shape[$0] }, steps: order.map { steps[$0] }, from: 0)
  }

  /// Axes of extent 1 repeated, and new ones put in front.
  package static func expand(_ x: Tensor, _ shape: [Int]) -> Tensor {
    let rank = max(shape.count, x.shape.count)
    let extents = [Int](repeating: 1, count: rank - x.shape.count) + x.shape
    let wanted = [Int](repeating: 1, count: rank - shape.count) + shape
    let result = zip(extents, wanted).map { $0 == 1 ? $1 : $0 }
    return result == x.shape ? x : gather(x, shape: result, steps: StridedLoop.steps(x.shape, rank: rank), from: 0)
  }

  /// Parts of some axes.
  package static func slice(_ x: Tensor, _ parts: [Slicing.Part]) -> Tensor {
    var shape = x.shape
    var steps = StridedLoop.steps(x.shape)
    var start = 0
    for part in parts {
      shape[part.axis] = part.count
      start += part.start * steps[part.axis]
      steps[part.axis] *= part.step
    }
    return gather(x, shape: shape, steps: steps, from: start)
  }

  /// A tensor whose neighbours lie `steps` apart in another.
  private static func gather(_ x: Tensor, shape: [Int], steps: [Int], from start: Int) -> Tensor {
    let count = shape.reduce(1, *)
    let loop = StridedLoop(shape, steps)
    let (length, step) = (loop.length, loop.steps.first)
    let values = [Float](unsafeUninitializedCapacity: count) { result, filled in
      x.values.withUnsafeBufferPointer { x in
        loop.forEachRun { index, source, _ in
          let source = source + start
          if step == 1 {
            for place in 0..<length { result[index + place] = x[source + place] }
          } else {
            for place in 0..<length { result[index + place] = x[source + place * step] }
          }
        }
      }
      filled = count
    }
    return Tensor(shape: shape, values: values)
  }

  /// Elements of one axis by their places.
  package static func pick(_ x: Tensor, axis: Int, _ places: [Int]) -> Tensor {
    let (outer, inner) = (x.shape.prefix(axis).reduce(1, *), x.shape.dropFirst(axis + 1).reduce(1, *))
    let extent = x.shape[axis]
    var shape = x.shape
    shape[axis] = places.count
    let values = [Float](unsafeUninitializedCapacity: outer * places.count * inner) { result, filled in
      x.values.withUnsafeBufferPointer { x in
        var target = 0
        for block in 0..<outer {
          for place in places {
            let source = (block * extent + place) * inner
            for index in 0..<inner { result[target + index] = x[source + index] }
            target += inner
          }
        }
        filled = target
      }
    }
    return Tensor(shape: shape, values: values)
  }

  /// A border of a constant: begins of all axes, then ends; negative ones cut off.
  static func pad(_ x: Tensor, _ amounts: [Int], value: Float) -> Tensor {
    let rank = x.shape.count
    var x = x
    if amounts.contains(where: { $0 < 0 }) {
      let parts = x.shape.indices.map { axis in
        let (before, after) = (min(amounts[axis], 0), min(amounts[rank + axis], 0))
        return Slicing.Part(axis: axis, start: -before, count: x.shape[axis] + before + after, step: 1)
      }
      x = slice(x, parts)
    }
    let amounts = amounts.map { max($0, 0) }
    var result = Tensor(
      shape: x.shape.indices.map { x.shape[$0] + amounts[$0] + amounts[rank + $0] }, repeating: value)
    var moves = [Int](repeating: 1, count: rank)
    for axis in (0..<rank).dropLast().reversed() { moves[axis] = moves[axis + 1] * result.shape[axis + 1] }
    let start = x.shape.indices.reduce(0) { $0 + amounts[$1] * moves[$1] }
    walk(x.shape, moves) { index, target in result.values[start + target] = x.values[index] }
    return result
  }

  /// The mean over axes.
  static func mean(_ x: Tensor, axes: [Int], keepsAxes: Bool) -> Tensor {
    // Sums in double: a mean over a large plane would otherwise depend on the order of its terms.
    reduce(x, axes: axes, keepsAxes: keepsAxes, from: 0, divides: true) { $0 + $1 }
  }

  /// A figure over axes (all where none are named), worked out in double, element after element.
  @inline(__always)
  static func reduce(
    _ x: Tensor, axes: [Int], keepsAxes: Bool, from start: Double, divides: Bool = false,
    _ body: (Double, Double) -> Double
  ) -> Tensor {
    let rank = x.shape.count
    let axes = axes.isEmpty ? Array(x.shape.indices) : axes.map { $0 < 0 ? $0 + rank : $0 }
    let kept = (0..<rank).map { axes.contains($0) ? 1 : x.shape[$0] }
    let count = kept.reduce(1, *)
    var figures = [Double](repeating: start, count: count)
    walk(x.shape, StridedLoop.steps(kept)) { index, target in
      figures[target] = body(figures[target], Double(x.values[index]))
    }
    let terms = divides ? Double(max(1, x.count / max(1, count))) : 1
    let shape = keepsAxes ? kept : (0..<rank).filter { !axes.contains($0) }.map { x.shape[$0] }
    return Tensor(shape: shape, values: figures.map { Float($0 / terms) })
  }

  /// Visits a shape in row-major order, with the position in a second array that has `moves` as distances.
  @inline(__always)
  static func walk(_ shape: [Int], _ moves: [Int], _ body: (_ index: Int, _ other: Int) -> Void) {
    let loop = StridedLoop(shape, moves)
    let (length, step) = (loop.length, loop.steps.first)
    loop.forEachRun { index, other, _ in
      for place in 0..<length { body(index + place, other + place * step) }
    }
  }
}
