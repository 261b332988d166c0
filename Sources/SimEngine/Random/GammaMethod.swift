/// The steps of Marsaglia and Tsang's rejection method for gamma variates, for a shape of at least 1.
package struct GammaMethod {
  private let shape: Double
  /// The constants of the paper; a normal variate z proposes `d * cube(z)`.
  let d: Double
  private let c: Double

  package init(shape: Double) {
    self.shape = shape
    d = shape - 1.0 / 3
    c = 1 / (9 * d).squareRoot()
  }

  @inline(always)
  func cube(_ z: Double) -> Double {
    let root = 1 + c * z
    return root * root * root
  }

  /// A uniform number below this accepts the proposal without a logarithm.
  @inline(always)
  static func squeeze(_ z: Double) -> Double {
    let square = z * z
    return 1 - 0.0331 * square * square
  }

  @inline(always)
  func accepts(_ z: Double, uniform: Double) -> Bool {
    let v = cube(z)
    return DeterministicMath.log(uniform) < 0.5 * (z * z) + d * (1 - v + DeterministicMath.log(v))
  }

  /// Returns what `gamma(shape:scale: 1)` returns for each stream, with the same draws.
  ///
  /// All streams take the common case in loops without branches. The few that need more are then finished one by one.
  package func draw(from streams: inout [RandomStream]) -> [Double] {
    let count = streams.count
    return Array(unsafeUninitializedCapacity: count) { variates, initialized in
      streams.withUnsafeMutableBufferPointer { draw(from: $0, into: variates) }
      initialized = count
    }
  }

  private func draw(
    from streams: UnsafeMutableBufferPointer<RandomStream>, into variates: UnsafeMutableBufferPointer<Double>
  ) {
    let normals = UnsafeMutableBufferPointer<Double>.allocate(capacity: streams.count)
    defer { normals.deallocate() }
    let unfinished = UnsafeMutableBufferPointer<(index: Int, uniform: Double)>.allocate(capacity: streams.count)
    defer { unfinished.deallocate() }

    var tails = 0
    for index in streams.indices {
      let uniform = streams[index].uniformOpen()
      normals[index] = uniform - 0.5
      unfinished[tails] = (index, uniform)
      tails &+= Self.signBit(of: DeterministicMath.centralWidth - (uniform - 0.5).magnitude)
    }
    for index in normals.indices { normals[index] = DeterministicMath.centralQuantile(offset: normals[index]) }
    for (index, uniform) in unfinished[..<tails] {
      normals[index] = DeterministicMath.normalQuantile(uniform)
      while cube(normals[index]) <= 0 { normals[index] = streams[index].normal() }
    }

    var doubtful = 0
    for index in streams.indices {
      let uniform = streams[index].uniformOpen()
      variates[index] = d * cube(normals[index])
      unfinished[doubtful] = (index, uniform)
      doubtful &+= 1 &- Self.signBit(of: uniform - Self.squeeze(normals[index]))
    }
    for (index, uniform) in unfinished[..<doubtful] where !accepts(normals[index], uniform: uniform) {
      variates[index] = streams[index].gamma(shape: shape, scale: 1)
    }
  }

  @inline(always)
  private static func signBit(of value: Double) -> Int { Int(truncatingIfNeeded: value.bitPattern &>> 63) }
}
