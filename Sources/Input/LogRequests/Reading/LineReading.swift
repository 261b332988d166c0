internal import TextFormats

/// Reads the requests of one log, whose format may change on the way.
package final class LineReading {
  package typealias Detection = (wrapping: LogLines.Wrapping, format: LineFormat)

  package let lines: LogLines
  /// The formats that were met, the first one first.
  package var formats: [LineFormat]
  /// The cutter of the last line that was understood.
  @exclusivity(unchecked) package private(set) var cutter: LineCutter
  package private(set) var cutters: [LineCutter]
  package let options: LogOptions
  /// Lines from all parts of the log, once they are needed.
  private var spread: [[UInt8]]?

  package init(_ lines: LogLines, format: LineFormat, options: LogOptions) {
    self.lines = lines
    self.options = options
    formats = [format]
    cutter = LineCutter(format)
    cutters = [cutter]
  }

  /// Makes a change to the first format take effect; to be called before any line is read.
  package func restart() {
    cutter = LineCutter(formats[0])
    cutters = [cutter]
  }

  /// Adds a format, with which the next lines are read.
  package func continueWith(_ format: LineFormat) {
    formats.append(format)
    cutter = LineCutter(format)
    cutters.append(cutter)
  }

  /// The lines that none of the formats so far reads.
  package func unreadable(among ahead: [[UInt8]]) -> [[UInt8]] {
    var (probe, request) = (LineInterpreter(), LoggedRequest())
    return ahead.filter { line in
      !line.withUnsafeBytes { line in
        cutters.contains { $0.cut(line) && probe.request($0, into: &request) != .unreadable }
      }
    }
  }

  /// Lines from all parts of the log; to be called before any line is read.
  package func spreadLines() throws -> [[UInt8]] {
    let sample = try spread ?? LogSample.lines(of: lines, header: formats[0].header)
    spread = sample
    return sample
  }

  /// Shows HAProxy's server as the cache status, after a late hit.
  package func confirmCache() {
    for (index, format) in formats.enumerated() where format.awaitsCache {
      if let backend = format.undecidedBackend { formats[index].sources[backend].role = .backend }
    }
  }

  package func releaseSpreadLines() { spread = nil }

  /// The request of a line, or why there is none.
  @inline(__always)
  func request(
    in line: UnsafeRawBufferPointer, by interpreter: inout LineInterpreter, into request: inout LoggedRequest
  ) -> LeftOutReason? {
    cutter.cut(line) ? interpreter.request(cutter, into: &request) : .unreadable
  }

  /// Whether an unreadable line is no request by design: empty, a comment, a title or a header.
  func isFiller(_ line: UnsafeRawBufferPointer) -> Bool {
    line.first == UInt8(ascii: "#") || LogLines.isBlank(line)
      || lines.input.lineNumber <= formats[0].headerLines
      || formats.contains { $0.header?.elementsEqual(line) ?? false }
  }

  /// Follows a `#Fields` directive, with which a W3C log changes its columns.
  func follow(directive line: [UInt8], finder: any FormatFinder) throws {
    guard options.format == nil, line.starts(with: "#Fields:".utf8) else { return }
    if let index = formats.firstIndex(where: { $0.header == line }) {
      cutter = cutters[index]
      return
    }
    try finder.findFormat(after: line)
  }

  /// Reads a line that the present format does not: logs get mixed where a server's configuration changed.
  ///
  /// - Parameter line: a copy, since looking ahead ends the life of the line itself.
  func reread(
    _ line: UnsafeRawBufferPointer, by interpreter: inout LineInterpreter, into request: inout LoggedRequest,
    finder: any FormatFinder
  ) throws -> LeftOutReason? {
    if options.format != nil || lines.wrapping.joinsJSON { return .unreadable }
    func read(by candidates: ArraySlice<LineCutter>) -> LeftOutReason?? {
      for other in candidates where other.cut(line) {
        let reason = interpreter.request(other, into: &request)
        if reason == .unreadable { continue }
        cutter = other
        return reason
      }
      return .none
    }
    // Other columns of a W3C log could cut the line without meaning the same.
    let earlier = zip(formats, cutters).filter { $0.1 !== cutter && !$0.0.name.hasPrefix("w3c") }.map(\.1)
    if let reason = read(by: earlier[...]) { return reason }
    let count = cutters.count
    try finder.findFormat(of: line)
    return read(by: cutters[count...]) ?? .unreadable
  }
}

/// Looks into the lines that a `LineReading` has no format for, and adds the formats that it finds.
package protocol FormatFinder {
  /// Looks for the format that a new `#Fields` directive describes.
  func findFormat(after directive: [UInt8]) throws
  /// Looks for the format of an unreadable line, and of the lines ahead.
  func findFormat(of line: UnsafeRawBufferPointer) throws
  /// Which field keeps a line from being read in the first format.
  func fault(in line: [UInt8]) -> String?
}

extension [LineCutter] {
  /// The first one that cuts a line.
  package func firstIndex(cutting line: UnsafeRawBufferPointer) -> Int? { firstIndex { $0.cut(line) } }
}
