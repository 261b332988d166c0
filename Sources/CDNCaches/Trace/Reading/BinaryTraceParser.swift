package import TextFormats

/// Turns oracleGeneral records into requests.
package enum BinaryTraceParser {
  static let bufferBytes = 1 << 18

  package static func read(_ stream: ByteStream, _ builder: inout TraceBuilder, progress: (_ taken: Int) -> Void) throws
  {
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: bufferBytes, alignment: 16)
    defer { buffer.deallocate() }
    var filled = try stream.read(into: buffer)
    var offset: UInt64 = 0
    while filled > 0 && !builder.isFull {
      var position = 0
      while position + 24 <= filled && !builder.isFull {
        let time = UInt32(littleEndian: buffer.loadUnaligned(fromByteOffset: position, as: UInt32.self))
        let key = UInt64(littleEndian: buffer.loadUnaligned(fromByteOffset: position + 4, as: UInt64.self))
        let size = UInt32(littleEndian: buffer.loadUnaligned(fromByteOffset: position + 12, as: UInt32.self))
        if let problem = builder.append(time: Double(time), key: key, bytes: Int64(size)) {
          throw InputError(InputPlace(source: stream.path, byteOffset: offset + UInt64(position)), problem)
        }
        position += 24
      }
      offset += UInt64(position)
      progress(builder.taken)
      let rest = filled - position
      if builder.isFull { return }
      if rest > 0 { buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: buffer[position..<filled])) }
      let more = try stream.read(into: UnsafeMutableRawBufferPointer(rebasing: buffer[rest...]))
      if more == 0 && rest > 0 {
        let place = InputPlace(source: stream.path, byteOffset: offset)
        throw InputError(place, "the last record has \(rest) of 24 bytes")
      }
      filled = rest + more
    }
  }
}
