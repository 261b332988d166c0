internal import Glibc
internal import TextFormats

/// Reads access logs request by request, plain or compressed, in any format that `LineFormat` describes.
///
/// Several files may follow one another: numbers of clients and objects mean the same in all. Memory grows with distinct
/// objects and clients, not with lines.
///
/// ```swift
/// var reader = AccessLogReader()
/// try reader.read("edge.log.gz") { request in bytes += request.bytes }
/// ```
public struct AccessLogReader: ~Copyable {
  /// The format that was given or found last; nil until the first file is read.
  public private(set) var format: LineFormat?
  /// Lines that could not be read as requests.
  public private(set) var leftOut = LeftOutLines()
  /// Told stored bytes read and stored bytes of the file, about every megabyte.
  public var progress: (@Sendable (Int64, Int64) -> Void)?
  private let isGiven: Bool
  private var interpreter = LineInterpreter()

  /// A reader that recognises the format, or takes the given one.
  public init(format: LineFormat? = nil) {
    self.format = format
    isGiven = format != nil
  }

  /// The objects that were asked for so far.
  public var objects: LoggedObjects { interpreter.objects }
  /// The sites that lines named so far.
  public var sites: NameTable { interpreter.sites }

  /// As much as stays in the processor's second cache between decompression and reading.
  private static let bufferBytes = 1 << 18

  /// Whether these first bytes of a file are those of an access log.
  public static func recognises(_ start: UnsafeRawBufferPointer) -> Bool { FormatRecognition.format(of: start) != nil }

  /// Reads a file, `-` for the standard input, and gives every request to `body` in the order of the lines.
  ///
  /// Lines that cannot be read are counted in `leftOut`.
  ///
  /// - Throws: `FileError`; `InputError` where no known format reads the first lines, or compression is damaged.
  public mutating func read(_ path: String, _ body: (borrowing LoggedRequest) throws -> Void) throws {
    let stream = try ByteStream(path: path)
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: Self.bufferBytes, alignment: 16)
    defer { buffer.deallocate() }
    var filled = try stream.read(into: buffer)
    if filled == 0 { throw InputError(InputPlace(source: path), "the log is empty") }
    try prepare(UnsafeRawBufferPointer(rebasing: buffer[..<filled]), path)
    guard let format else { return }
    var reading = LineReading(format, others: isGiven ? [] : LineFormat.known + [format])
    var request = LoggedRequest()
    var waiting = WaitingRequests()
    var (line, found) = (0, 0)
    while filled > 0 {
      var position = 0
      while position < filled, let base = buffer.baseAddress {
        let feed = memchr(base + position, 0x0A, filled - position)
        // A line that does not fit into the buffer is no line of a log: it is left out piece by piece.
        if feed == nil && filled < buffer.count && !stream.isAtEnd || feed == nil && position > 0 { break }
        let end = feed.map { $0 - base } ?? filled
        let stop = end > position && buffer[end - 1] == 0x0D ? end - 1 : end
        let text = UnsafeRawBufferPointer(rebasing: buffer[position..<stop])
        position = end + 1
        line += 1
        if text.isEmpty { continue }
        leftOut.lines += 1
        guard let reason = reading.request(in: text, by: &interpreter, into: &request) else {
          found += 1
          waiting.add(.init(request: request, path: interpreter.path, wholeBytes: interpreter.wholeBytes))
          if waiting.isFull { try release(&waiting, body) }
          continue
        }
        if reason == .unreadable && (text[0] == UInt8(ascii: "#") || line == 1 && format.isCSV) {
          leftOut.lines -= 1
          continue
        }
        leftOut.add(reason, example: "\(path):\(line): " + String(decoding: text.prefix(80), as: UTF8.self).printable)
      }
      // Their addresses stand in the buffer.
      try release(&waiting, body)
      progress?(stream.readBytes, stream.fileBytes)
      let rest = max(0, filled - position)
      if rest > 0 { buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: buffer[position..<filled])) }
      let more = try stream.read(into: UnsafeMutableRawBufferPointer(rebasing: buffer[rest...]))
      if more == 0 && rest > 0 && rest < buffer.count {
        // The last line needs no line feed.
        buffer[rest] = 0x0A
        filled = rest + 1
      } else {
        filled = rest + more
      }
    }
    if isGiven, found == 0 {
      throw InputError(
        InputPlace(source: path), "none of its \(line) lines has the format that was given",
        suggestion: "without --format and --log-format that of each log is recognised")
    }
    self.format = reading.format
  }

  private mutating func release(
    _ waiting: inout WaitingRequests, _ body: (borrowing LoggedRequest) throws -> Void
  ) rethrows {
    interpreter.objects.number(waiting)
    for index in 0..<waiting.count { try body(waiting.at(index).pointee.request) }
    waiting.removeAll()
  }

  /// Finds the format, and whether ranges are objects of their own.
  private mutating func prepare(_ start: UnsafeRawBufferPointer, _ path: String) throws(InputError) {
    if !isGiven || format == nil {
      guard let found = FormatRecognition.format(of: start) else {
        throw InputError(
          InputPlace(source: path, line: 1), "no known format of access logs reads these lines",
          suggestion:
            "name one with --format \(LineFormat.names.joined(separator: "|")), or give the server's own with "
            + "--log-format '$remote_addr [$time_local] \"$request\" $status $body_bytes_sent'")
      }
      format = found
    }
    guard let format, objects.count == 0 else { return }
    var parts = 0
    var answers = 0
    var probe = LineInterpreter()
    var request = LoggedRequest()
    var reading = LineReading(format)
    for line in start.split(separator: 0x0A, maxSplits: 5000).prefix(5000) {
      let line = UnsafeRawBufferPointer(rebasing: line)
      guard reading.request(in: line, by: &probe, into: &request) == nil, request.status < 400 else { continue }
      answers += 1
      parts += request.rangeStart > 0 ? 1 : 0
    }
    interpreter.objects.rangesAreObjects = parts * 3 > answers
  }
}

extension LineFormat {
  /// Whether the first line names the columns.
  var isCSV: Bool {
    if case .sequence(_, _, let quotes) = shape { return quotes }
    return false
  }
}

extension LoggedRequest {
  /// An empty request to read into.
  init() {
    self.init(
      begin: 0, duration: -1, client: 0, object: 0, bytes: 0, rangeStart: -1, rangeEnd: -1, site: -1, status: 0,
      cache: .unknown, isProgram: false, player: PlayerReport())
  }
}

extension String {
  /// With control characters written as dots, for messages.
  var printable: String { String(map { $0.isASCII && ($0.asciiValue ?? 0x20) < 0x20 || $0 == "\u{7F}" ? "." : $0 }) }
}
