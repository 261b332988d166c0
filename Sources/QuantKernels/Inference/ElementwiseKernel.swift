// Operations that look at one element at a time, with broadcasting where there are two inputs.

internal import Glibc

/// Arithmetic element by element.
enum ElementwiseKernel {
  /// Applies a function to every element.
  @inline(__always)
  static func map(_ x: Tensor, _ body: (Float) -> Float) -> Tensor {
    let values = [Float](unsafeUninitializedCapacity: x.count) { buffer, count in
      x.values.withUnsafeBufferPointer { source in
        for index in 0..<source.count { buffer[index] = body(source[index]) }
      }
      count = x.count
    }
    return Tensor(shape: x.shape, values: values)
  }

  /// Applies a function to pairs of elements, trailing axes aligned and axes of extent 1 repeated.
  @inline(__always)
  static func combine(_ a: Tensor, _ b: Tensor, _ body: (Float, Float) -> Float) -> Tensor {
    if a.shape == b.shape {
      let values = [Float](unsafeUninitializedCapacity: a.count) { buffer, count in
        a.values.withUnsafeBufferPointer { a in
          b.values.withUnsafeBufferPointer { b in
            for index in 0..<a.count { buffer[index] = body(a[index], b[index]) }
          }
        }
        count = a.count
      }
      return Tensor(shape: a.shape, values: values)
    }
    let (shape, loop) = broadcast(a.shape, b.shape)
    let (length, steps) = (loop.length, loop.steps)
    let count = shape.reduce(1, *)
    let values = [Float](unsafeUninitializedCapacity: count) { result, filled in
      a.values.withUnsafeBufferPointer { a in
        b.values.withUnsafeBufferPointer { b in
          loop.forEachRun { index, i, j in
            // The common strides, each a loop of its own for the vector units.
            switch steps {
            case (1, 1): for place in 0..<length { result[index + place] = body(a[i + place], b[j + place]) }
            case (1, 0):
              let second = b[j]
              for place in 0..<length { result[index + place] = body(a[i + place], second) }
            case (0, 1):
              let first = a[i]
              for place in 0..<length { result[index + place] = body(first, b[j + place]) }
            default:
              for place in 0..<length {
                result[index + place] = body(a[i + place * steps.first], b[j + place * steps.second])
              }
            }
          }
        }
      }
      filled = count
    }
    return Tensor(shape: shape, values: values)
  }

  @inline(never)
  private static func broadcast(_ a: [Int], _ b: [Int]) -> (shape: [Int], loop: StridedLoop) {
    guard let shape = try? Shapes.broadcast(a, b) else { preconditionFailure("the network was checked") }
    return (shape, StridedLoop(shape, StridedLoop.steps(a, rank: shape.count), StridedLoop.steps(b, rank: shape.count)))
  }

  /// Scale and shift of each channel (axis 1).
  static func scaleChannels(_ x: Tensor, scale: [Float], shift: [Float]) -> Tensor {
    let plane = x.shape.dropFirst(2).reduce(1, *)
    let values = [Float](unsafeUninitializedCapacity: x.count) { result, filled in
      x.values.withUnsafeBufferPointer { x in
        for start in stride(from: 0, to: plane == 0 ? 0 : x.count, by: max(1, plane)) {
          let (factor, addend) = (scale[start / plane % scale.count], shift[start / plane % scale.count])
          for index in start..<start + plane { result[index] = x[index] * factor + addend }
        }
        filled = x.count
      }
    }
    return Tensor(shape: x.shape, values: values)
  }

  /// e^x over its sum, over blocks of `inner`-strided elements.
  static func softmax(_ x: Tensor, outer: Int, extent: Int, inner: Int) -> Tensor {
    var result = x
    for block in 0..<outer {
      for lane in 0..<inner {
        let start = block * extent * inner + lane
        var largest = -Float.infinity
        for index in 0..<extent { largest = max(largest, x.values[start + index * inner]) }
        var sum: Float = 0
        for index in 0..<extent {
          let power = expf(x.values[start + index * inner] - largest)
          result.values[start + index * inner] = power
          sum += power
        }
        for index in 0..<extent { result.values[start + index * inner] /= sum }
      }
    }
    return result
  }

  /// The logistic function.
  static func sigmoid(_ x: Float) -> Float { 1 / (1 + expf(-x)) }

  /// The hyperbolic tangent.
  static func tanh(_ x: Float) -> Float { Glibc.tanhf(x) }
}
