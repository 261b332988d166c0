/// A constant in a file.
package struct OnnxConstant: Equatable {
  package var name: String
  package var shape: [Int]
  package var type: OnnxTensor.ElementType
  var raw: [UInt8]

  /// Floats.
  package init(_ name: String, _ tensor: Tensor) {
    (self.name, shape, type) = (name, tensor.shape, .float)
    raw = tensor.values.withUnsafeBytes { Array($0) }
  }

  /// 64-bit whole numbers.
  package init(_ name: String, integers: [Int], shape: [Int]? = nil) {
    (self.name, self.shape, type) = (name, shape ?? [integers.count], .int64)
    raw = integers.withUnsafeBytes { Array($0) }
  }

  /// Bytes as they are stored.
  package init(_ name: String, shape: [Int], type: OnnxTensor.ElementType, raw: [UInt8]) {
    (self.name, self.shape, self.type, self.raw) = (name, shape, type, raw)
  }
}

extension OnnxConstant {
  package func write(to graph: inout WireWriter) {
    graph.message(5) { message in
      for extent in shape { message.integer(1, Int64(extent)) }
      message.integer(2, type.rawValue)
      message.text(8, name)
      message.data(9, raw)
    }
  }
}

extension OnnxConstant {
  /// Whole numbers from -128 to 127, as int8 or with 128 added as uint8.
  package init(_ name: String, levels: Tensor, isUnsigned: Bool) {
    let offset: Int16 = isUnsigned ? 128 : 0
    let raw = [UInt8](unsafeUninitializedCapacity: levels.count) { raw, filled in
      levels.values.withUnsafeBufferPointer { levels in
        for index in levels.indices {
          raw[index] = UInt8(truncatingIfNeeded: AffineQuantizer.lowBits(of: levels[index]) &+ offset)
        }
      }
      filled = levels.count
    }
    self.init(name, shape: levels.shape, type: isUnsigned ? .uint8 : .int8, raw: raw)
  }
}

extension OnnxConstant {
  /// The elements of 64-bit whole numbers.
  package var integers: [Int] {
    raw.withUnsafeBytes { bytes in
      (0..<bytes.count / 8).map { Int(bytes.loadUnaligned(fromByteOffset: 8 * $0, as: Int64.self)) }
    }
  }

  /// The first elements along some axes of a constant of floats; `nil` for other types and shorter ones.
  package func first(_ count: Int, of axes: [Int]) -> OnnxConstant? {
    guard type == .float, !axes.isEmpty, axes.allSatisfy({ shape[$0] >= count }) else { return nil }
    let values = raw.withUnsafeBytes { bytes in
      (0..<bytes.count / 4).map { bytes.loadUnaligned(fromByteOffset: 4 * $0, as: Float.self) }
    }
    let parts = axes.map { Slicing.Part(axis: $0, start: 0, count: count, step: 1) }
    return OnnxConstant(name, Rearrangement.slice(Tensor(shape: shape, values: values), parts))
  }
}
