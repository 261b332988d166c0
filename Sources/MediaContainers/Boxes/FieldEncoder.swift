/// Appends fields to a buffer.
package struct FieldEncoder: FieldCoder {
  /// The file that `ByteField.mapped` values refer to.
  package let source: MediaBytes?
  package var output: [UInt8]

  package init(source: MediaBytes? = nil, output: [UInt8] = []) {
    self.source = source
    self.output = output
  }

  package var isDecoding: Bool { false }
  package var remaining: Int { 0 }

  package mutating func unsigned(_ name: StaticString, _ value: inout UInt64, width: Int) throws(MediaError) {
    guard width == 8 || value >> UInt64(width * 8) == 0 else {
      throw refuse(.overflow, "\(name) = \(value) does not fit \(width) bytes")
    }
    for index in stride(from: width - 1, through: 0, by: -1) {
      output.append(UInt8(truncatingIfNeeded: value >> UInt64(index * 8)))
    }
  }

  package mutating func bytes(_ name: StaticString, _ value: inout ByteField, count: Int) throws(MediaError) {
    guard value.count == count else {
      throw refuse(.count, "\(name) holds \(value.count) bytes where its counts promise \(count)")
    }
    switch value {
    case .owned(let bytes): output += bytes
    case .mapped(let offset, let length):
      guard let source else { throw refuse(.missing, "\(name) refers to a file that is not given") }
      output += source.slice(offset..<offset + length)
    }
  }

  package mutating func terminated(_ name: StaticString, _ value: inout ByteField) throws(MediaError) {
    try bytes(name, &value, count: value.count)
    output.append(0)
  }

  package mutating func violation(_ message: @autoclosure () -> String) {}

  package func refuse(_ fault: MediaError.Fault, _ message: String) -> MediaError {
    MediaError(fault, at: output.count, "cannot write: " + message)
  }
}

/// Two lower-case hexadecimal digits.
package func hexadecimalText(of byte: UInt8) -> String {
  let text = String(byte, radix: 16)
  return byte < 16 ? "0" + text : text
}
