// Arrays as NumPy saves them: .npy (NumPy enhancement proposal 1) and members of .npz.

/// An array read from a `.npy` file or a member of a `.npz` archive, with numbers of any stored type.
package struct NumpyArray: Sendable {
  private enum Elements {
    /// Of types whose numbers all are 32-bit floats.
    case floats([Float])
    case doubles([Double])
  }

  /// Extent of each axis.
  package let shape: [Int]
  private let elements: Elements

  /// The elements in row-major order, as doubles.
  /// - Complexity: O(elements).
  package var values: [Double] {
    switch elements {
    case .floats(let values): values.map { Double($0) }
    case .doubles(let values): values
    }
  }

  /// The elements as 32-bit floats.
  var tensor: Tensor {
    switch elements {
    case .floats(let values): Tensor(shape: shape, values: values)
    case .doubles(let values): Tensor(shape: shape, values: values.map { Float($0) })
    }
  }

  private static func elements(_ bytes: [UInt8], from start: Int, count: Int, type: String) -> Elements {
    bytes.withUnsafeBytes { raw in
      func stored<Stored: BitwiseCopyable, Number>(_ body: (Stored) -> Number) -> [Number] {
        (0..<count).map {
          body(raw.loadUnaligned(fromByteOffset: start + $0 * MemoryLayout<Stored>.size, as: Stored.self))
        }
      }
      return switch type {
      case "<f4": .floats(stored { (value: Float) in value })
      case "<f2": .floats(stored { (value: UInt16) in OnnxTensor.half(value) })
      case "|i1": .floats(stored { (value: Int8) in Float(value) })
      case "|u1", "|b1": .floats(stored { (value: UInt8) in Float(value) })
      case "<i2": .floats(stored { (value: Int16) in Float(value) })
      case "<u2": .floats(stored { (value: UInt16) in Float(value) })
      case "<i4": .doubles(stored { (value: Int32) in Double(value) })
      case "<u4": .doubles(stored { (value: UInt32) in Double(value) })
      case "<i8": .doubles(stored { (value: Int64) in Double(value) })
      case "<u8": .doubles(stored { (value: UInt64) in Double(value) })
      default: .doubles(stored { (value: Double) in value })
      }
    }
  }

  /// Decodes the elements, which must fill the bytes from `start` on.
  package init(_ bytes: [UInt8], from start: Int, shape: [Int], type: String, isFortran: Bool) {
    let count = shape.reduce(1, *)
    self.shape = shape
    let stored = Self.elements(bytes, from: start, count: count, type: type)
    guard isFortran, shape.count > 1 else {
      elements = stored
      return
    }
    // Column-major order is the row-major order of the reversed axes.
    var moves = [Int](repeating: 1, count: shape.count)
    for axis in 1..<shape.count { moves[axis] = moves[axis - 1] * shape[axis - 1] }
    func ordered<Number>(_ stored: [Number]) -> [Number] {
      var ordered = stored
      Rearrangement.walk(shape, moves) { index, other in ordered[index] = stored[other] }
      return ordered
    }
    elements =
      switch stored {
      case .floats(let values): .floats(ordered(values))
      case .doubles(let values): .doubles(ordered(values))
      }
  }
}
