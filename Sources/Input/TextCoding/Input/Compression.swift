// The compression formats that are read, each behind the same small interface to its library.

internal import CBzip2
internal import CLzma
internal import CZlib
internal import CZstd

/// A compression format.
package enum Compression: String, Sendable, CaseIterable {
  case gzip, zstd, bzip2, xz

  /// Bytes that are enough to recognise every format.
  static let signatureBytes = 10

  /// The format of data that begins with these bytes.
  init?(signature start: UnsafeRawBufferPointer) {
    if start.starts(with: [0x1F, 0x8B, 0x08]) {
      self = .gzip
    } else if start.starts(with: [0x28, 0xB5, 0x2F, 0xFD]) {
      self = .zstd
    } else if start.count >= 4, start[0] & 0xF0 == 0x50, start[1...].starts(with: [0x2A, 0x4D, 0x18]) {
      // A skippable frame (RFC 8878, section 3.1.2), which pzstd writes first.
      self = .zstd
    } else if start.count >= 10, start.starts(with: "BZh".utf8),
      start[4...].starts(with: "1AY&SY".utf8) || start[4...].starts(with: [0x17, 0x72, 0x45, 0x38, 0x50, 0x90])
    {
      self = .bzip2
    } else if start.starts(with: [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0x00]) {
      self = .xz
    } else {
      return nil
    }
  }

  /// A decompressor for one frame; `nil` if the library cannot allocate its state.
  func makeDecompressor() -> (any Decompressor)? {
    switch self {
    case .gzip: GzipDecompressor()
    case .zstd: ZstdDecompressor()
    case .bzip2: Bzip2Decompressor()
    case .xz: XzDecompressor()
    }
  }
}

/// The result of one call of a decompressor.
struct DecompressionStep {
  var consumed: Int
  var produced: Int
  var endsFrame: Bool
  /// Why decompression cannot continue.
  var failure: String?
}

/// Decompresses one frame, which gzip calls a member and bzip2 and xz call a stream.
protocol Decompressor: AnyObject {
  /// - Precondition: both buffers are shorter than 4 GiB.
  func step(_ input: UnsafeMutableRawBufferPointer, _ output: UnsafeMutableRawBufferPointer) -> DecompressionStep
}

private final class GzipDecompressor: Decompressor {
  // zlib and libbz2 keep the address of their state, so it must not move.
  private let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)

  init?() {
    stream.initialize(to: z_stream())
    if czlib_gunzip_start(stream) != Z_OK { return nil }
  }

  deinit {
    inflateEnd(stream)
    stream.deallocate()
  }

  func step(_ input: UnsafeMutableRawBufferPointer, _ output: UnsafeMutableRawBufferPointer) -> DecompressionStep {
    stream.pointee.next_in = input.baseAddress?.assumingMemoryBound(to: UInt8.self)
    stream.pointee.avail_in = UInt32(input.count)
    stream.pointee.next_out = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
    stream.pointee.avail_out = UInt32(output.count)
    let status = inflate(stream, Z_NO_FLUSH)
    return DecompressionStep(
      consumed: input.count - Int(stream.pointee.avail_in), produced: output.count - Int(stream.pointee.avail_out),
      endsFrame: status == Z_STREAM_END,
      failure: [Z_OK, Z_STREAM_END, Z_BUF_ERROR].contains(status) ? nil : "damaged gzip data")
  }
}

private final class ZstdDecompressor: Decompressor {
  private let stream: OpaquePointer

  init?() {
    guard let created = ZSTD_createDStream() else { return nil }
    stream = created
    // The library's default refuses files written with `zstd --long=28` and above.
    ZSTD_DCtx_setParameter(stream, ZSTD_d_windowLogMax, Int32(InputLimits.windowBytes.trailingZeroBitCount))
  }

  deinit { ZSTD_freeDStream(stream) }

  func step(_ input: UnsafeMutableRawBufferPointer, _ output: UnsafeMutableRawBufferPointer) -> DecompressionStep {
    var source = ZSTD_inBuffer(src: input.baseAddress, size: input.count, pos: 0)
    var target = ZSTD_outBuffer(dst: output.baseAddress, size: output.count, pos: 0)
    let status = ZSTD_decompressStream(stream, &target, &source)
    var step = DecompressionStep(consumed: source.pos, produced: target.pos, endsFrame: status == 0)
    switch ZSTD_getErrorCode(status) {
    case ZSTD_error_no_error: break
    case ZSTD_error_memory_allocation, ZSTD_error_frameParameter_windowTooLarge:
      step.failure = "the zstd window does not fit into memory"
    case ZSTD_error_dictionary_wrong: step.failure = "the zstd data needs a dictionary"
    default: step.failure = "damaged zstd data: \(String(cString: ZSTD_getErrorName(status)))"
    }
    return step
  }
}

private final class Bzip2Decompressor: Decompressor {
  private let stream = UnsafeMutablePointer<bz_stream>.allocate(capacity: 1)

  init?() {
    stream.initialize(to: bz_stream())
    if BZ2_bzDecompressInit(stream, 0, 0) != BZ_OK { return nil }
  }

  deinit {
    BZ2_bzDecompressEnd(stream)
    stream.deallocate()
  }

  func step(_ input: UnsafeMutableRawBufferPointer, _ output: UnsafeMutableRawBufferPointer) -> DecompressionStep {
    stream.pointee.next_in = input.baseAddress?.assumingMemoryBound(to: CChar.self)
    stream.pointee.avail_in = UInt32(input.count)
    stream.pointee.next_out = output.baseAddress?.assumingMemoryBound(to: CChar.self)
    stream.pointee.avail_out = UInt32(output.count)
    let status = BZ2_bzDecompress(stream)
    return DecompressionStep(
      consumed: input.count - Int(stream.pointee.avail_in), produced: output.count - Int(stream.pointee.avail_out),
      endsFrame: status == BZ_STREAM_END, failure: status < 0 ? "damaged bzip2 data" : nil)
  }
}

private final class XzDecompressor: Decompressor {
  private let stream = UnsafeMutablePointer<lzma_stream>.allocate(capacity: 1)

  init?() {
    stream.initialize(to: lzma_stream())
    if lzma_stream_decoder(stream, UInt64(InputLimits.windowBytes), 0) != LZMA_OK { return nil }
  }

  deinit {
    lzma_end(stream)
    stream.deallocate()
  }

  func step(_ input: UnsafeMutableRawBufferPointer, _ output: UnsafeMutableRawBufferPointer) -> DecompressionStep {
    stream.pointee.next_in = UnsafePointer(input.baseAddress?.assumingMemoryBound(to: UInt8.self))
    stream.pointee.avail_in = input.count
    stream.pointee.next_out = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
    stream.pointee.avail_out = output.count
    let status = lzma_code(stream, LZMA_RUN)
    var step = DecompressionStep(
      consumed: input.count - stream.pointee.avail_in, produced: output.count - stream.pointee.avail_out,
      endsFrame: status == LZMA_STREAM_END)
    switch status {
    case LZMA_OK, LZMA_STREAM_END, LZMA_BUF_ERROR: break
    case LZMA_MEM_ERROR, LZMA_MEMLIMIT_ERROR: step.failure = "the xz dictionary does not fit into memory"
    default: step.failure = "damaged xz data"
    }
    return step
  }
}
