// The loops over the elements of a tensor that reading and writing a model need.

extension Tensor {
  /// Little-endian floats at these positions, which count floats and not bytes.
  package static func reading(_ bytes: [UInt8], floats: Range<Int>, shape: [Int]) -> Tensor {
    let values = bytes.withUnsafeBytes { raw in
      floats.map { index in
        Float(bitPattern: UInt32(littleEndian: raw.loadUnaligned(fromByteOffset: 4 * index, as: UInt32.self)))
      }
    }
    return Tensor(shape: shape, values: values)
  }

  /// Unsigned integers of `bits` bits, the lowest bits first; each row begins with a new byte.
  package static func unpacking(_ bytes: [UInt8], shape: [Int], bits: Int) -> Tensor {
    let width = shape.last ?? 1
    let rows = shape.dropLast().reduce(1, *)
    let rowBytes = (width * bits + 7) / 8
    var result = Tensor(shape: shape)
    for row in 0..<rows {
      for column in 0..<width {
        let byte = Int(bytes[row * rowBytes + column * bits / 8])
        let shift: Int = column * bits % 8
        let mask: Int = (1 << bits) - 1
        let level: Int = (byte >> shift) & mask
        result.values[row * width + column] = Float(level)
      }
    }
    return result
  }

  /// The elements that are whole numbers from 0 to 255.
  package var exactBytes: [UInt8] { values.compactMap { UInt8(exactly: $0) } }

  /// Whole numbers from -8 to 7, two in a byte.
  package var packedInt4: [UInt8] { PackedInt4(values.map { Int8($0) }).bytes }

  /// The levels of the elements under a quantizer whose range is within 0 to 255.
  package func unsignedLevels(_ quantizer: AffineQuantizer) -> [UInt8] { values.map { UInt8(quantizer.level($0)) } }

  /// The tensor with 1 in place of every 0, for use as a divisor.
  package var zerosAsOnes: Tensor { ElementwiseKernel.map(self) { $0 == 0 ? 1 : $0 } }

  /// Whether a whole number is too large for a float to hold exactly; from 2^60 on they mean "to the end".
  package var hasInexactIntegers: Bool { values.contains { $0.magnitude >= 0x1p24 && $0.magnitude < 0x1p60 } }
}
