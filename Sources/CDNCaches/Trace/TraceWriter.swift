/// Writes generated workloads as trace files.
package struct TraceWriter: Sendable {
  /// The header line of CSV traces.
  static let header = "time,obj_id,obj_size\n"

  private static let chunkBytes = 1 << 18

  /// What to write.
  var parameters: WorkloadParameters
  /// `csv` or `oracleGeneral`.
  var format: TraceFormat
  /// How the file is packed.
  var compression: TraceCompression

  /// A writer of a workload.
  ///
  /// - Precondition: `format` is `csv` or `oracleGeneral`.
  package init(_ parameters: WorkloadParameters, format: TraceFormat, compression: TraceCompression = .plain) {
    precondition(format == .csv || format == .oracleGeneral, "traces are written as CSV or oracleGeneral")
    self.parameters = parameters
    self.format = format
    self.compression = compression
  }

  /// The format that a file name asks for, whatever packs it; nil if it says nothing.
  package static func format(fileName: String) -> TraceFormat? {
    var name = fileName[...]
    for ending in [".gz", ".zst"] where name.hasSuffix(ending) { name = name.dropLast(ending.count) }
    if name.hasSuffix(".csv") { return .csv }
    return name.hasSuffix(".bin") || name.hasSuffix(".oracleGeneral") ? .oracleGeneral : nil
  }

  /// Makes the workload and hands the bytes of the file to `take`, a quarter of a megabyte at a time.
  ///
  /// The next access that oracleGeneral records hold is known only at the end, so the workload is then made twice, the
  /// first time for its object numbers only: 8 bytes a request.
  ///
  /// - Throws: `PolicyFailure` if the parameters are wrong or a value does not fit the format; what `take` throws.
  func write(_ take: ([UInt8]) throws -> Void) throws { try write(take) { _ in } }

  /// - Parameter progress: receives the share of the work that is done.
  package func write(_ take: ([UInt8]) throws -> Void, progress: (Double) -> Void) throws {
    var upcoming: [Int32] = []
    let firstPass = format == .oracleGeneral ? parameters.requests : 0
    func report(_ requests: Int) { progress(Double(requests) / Double(max(1, firstPass + parameters.requests))) }
    if format == .oracleGeneral {
      var first = try WorkloadGenerator(parameters)
      var trace = first.trace(name: "", progress: report)
      trace.linkRequests()
      upcoming = trace.nextRequests
    }
    let compressor = try TraceCompressor(compression)
    var generator = try WorkloadGenerator(parameters)
    var bytes = format == .csv ? Array(TraceWriter.header.utf8) : []
    var index = 0
    while let request = generator.next() {
      if format == .csv {
        bytes.append(contentsOf: "\(request.second),\(request.key.rawValue),\(request.bytes)\n".utf8)
      } else {
        // Records count requests from 1; -1 is none.
        let next = upcoming[index] == .max ? -1 : Int64(upcoming[index]) + 1
        try TraceWriter.appendRecord(request, next: next, to: &bytes)
      }
      index += 1
      if bytes.count >= TraceWriter.chunkBytes {
        try take(compressor.add(bytes))
        bytes.removeAll(keepingCapacity: true)
        report(firstPass + index)
      }
    }
    try take(compressor.add(bytes))
    try take(compressor.finish())
  }

  private static func appendRecord(
    _ request: GeneratedRequest, next: Int64, to bytes: inout [UInt8]
  ) throws(PolicyFailure) {
    guard let time = UInt32(exactly: request.second), let size = UInt32(exactly: request.bytes) else {
      throw PolicyFailure("time \(request.second) or size \(request.bytes) does not fit the format's 32 bits")
    }
    append(time, to: &bytes)
    append(request.key.rawValue, to: &bytes)
    append(size, to: &bytes)
    append(UInt64(bitPattern: next), to: &bytes)
  }

  private static func append<Word: FixedWidthInteger>(_ word: Word, to bytes: inout [UInt8]) {
    for shift in stride(from: 0, to: Word.bitWidth, by: 8) { bytes.append(UInt8(truncatingIfNeeded: word >> shift)) }
  }
}
