/// A request of a simulated site, as a cache trace lists it.
package struct ExportedRequest: Sendable {
  package let second: Int64
  package let key: SegmentKey
  package let bytes: Int64

  package init(second: Int64, key: SegmentKey, bytes: Int64) {
    (self.second, self.key, self.bytes) = (second, key, bytes)
  }
}

/// Writes requests as a trace that `simrun cache` and libCacheSim read: CSV or oracleGeneral, compressed or not.
package struct RequestExporter {
  /// Calls its argument with all requests, batch by batch.
  package typealias Requests = (([ExportedRequest]) throws -> Void) throws -> Void

  private struct LastRequest: KeyedRecord {
    var keyWord: UInt64
    var chain: Int32 = -1
    var index: Int32
  }

  private let format: TraceFormat
  private let compression: TraceCompression

  /// `nil` if the name ends in none of `.csv`, `.bin` and `.oracleGeneral`, before `.gz` or `.zst`.
  package init?(fileName: String) {
    guard let format = TraceWriter.format(fileName: fileName) else { return nil }
    (self.format, compression) = (format, TraceCompression(fileName: fileName))
  }

  /// Whether libCacheSim reads the file: it decompresses only zstd, and only in binary traces.
  package var isReadByLibCacheSim: Bool { compression == .plain || compression == .zstd && format != .csv }

  /// Hands the bytes of the file to `take`; returns the number of requests.
  ///
  /// - Throws: `PolicyFailure` for more requests than oracleGeneral is written for, and what `take` throws.
  package func write(_ requests: Requests, to take: @escaping ([UInt8]) throws -> Void) throws -> Int {
    let upcoming = format == .oracleGeneral ? try Self.nextRequests(requests) : []
    let compressor = try TraceCompressor(compression)
    var (bytes, count) = (format == .csv ? Array(TraceWriter.header.utf8) : [], 0)
    try requests { batch in
      for request in batch {
        if format == .csv {
          Self.append(decimal: UInt64(request.second), then: ",", to: &bytes)
          Self.append(decimal: request.key.rawValue, then: ",", to: &bytes)
          Self.append(decimal: UInt64(request.bytes), then: "\n", to: &bytes)
        } else {
          withUnsafeBytes(of: UInt32(clamping: request.second).littleEndian) { bytes += $0 }
          withUnsafeBytes(of: request.key.rawValue.littleEndian) { bytes += $0 }
          withUnsafeBytes(of: UInt32(clamping: request.bytes).littleEndian) { bytes += $0 }
          withUnsafeBytes(of: Int64(upcoming[count]).littleEndian) { bytes += $0 }
        }
        count += 1
      }
      try take(compressor.add(bytes))
      bytes.removeAll(keepingCapacity: true)
    }
    try take(compressor.add(bytes))
    try take(compressor.finish())
    return count
  }

  /// For each request the number of the next one for the same object, counted from 1; -1 for none.
  private static func nextRequests(_ requests: Requests) throws -> [Int32] {
    var next: [Int32] = []
    var last = KeyedSlab<LastRequest>()
    try requests { batch in
      guard next.count + batch.count < Int32.max else {
        throw PolicyFailure("oracleGeneral is written for at most \(Int32.max) requests; use CSV")
      }
      for request in batch {
        let (index, slot) = (Int32(next.count), last.find(request.key))
        next.append(-1)
        if slot < 0 {
          _ = last.insert(LastRequest(keyWord: request.key.rawValue, index: index))
        } else {
          next[Int(last[slot].index)] = index + 1
          last[slot].index = index
        }
      }
    }
    return next
  }

  private static func append(decimal number: UInt64, then separator: Unicode.Scalar, to bytes: inout [UInt8]) {
    let first = bytes.count
    var rest = number
    repeat {
      bytes.append(UInt8(ascii: "0") + UInt8(rest % 10))
      rest /= 10
    } while rest > 0
    bytes[first...].reverse()
    bytes.append(UInt8(ascii: separator))
  }
}
