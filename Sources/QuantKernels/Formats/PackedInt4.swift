/// Integers from -8 to 7, two in a byte, the low half first: how ONNX stores its type int4 (opset 21).
struct PackedInt4 {
  /// The bytes; of an odd count the last high half is zero.
  let bytes: [UInt8]

  /// Packs integers.
  /// - Precondition: All lie between -8 and 7.
  init(_ values: [Int8]) {
    precondition(values.allSatisfy { (-8...7).contains($0) }, "four bits hold -8 to 7")
    var bytes = [UInt8](repeating: 0, count: (values.count + 1) / 2)
    for (index, value) in values.enumerated() {
      bytes[index / 2] |= (UInt8(bitPattern: value) & 15) << UInt8(4 * (index % 2))
    }
    self.bytes = bytes
  }
}
