/// Reads the lines of one log, whose format may change on the way.
struct LineReading: ~Copyable {
  /// The format of the last line that was understood.
  private(set) var format: LineFormat
  /// Formats that are tried on a line that the present one does not read; empty where it was given.
  private let others: [LineFormat]
  private var cutter: LineCutter
  /// Fields that the present format does not have are empty.
  private let slices = LineSlices()

  init(_ format: LineFormat, others: [LineFormat] = []) {
    self.format = format
    self.others = others
    cutter = LineCutter(format)
  }

  /// The request of a line, or why there is none.
  @inline(__always)
  mutating func request(
    in line: UnsafeRawBufferPointer, by interpreter: inout LineInterpreter, into request: inout LoggedRequest
  ) -> LeftOutReason? {
    if cutter.cut(line, into: slices) {
      let reason = interpreter.request(line, slices, stampsEnd: format.stampsEnd, into: &request)
      if reason != .unreadable { return reason }
    }
    return others.isEmpty ? .unreadable : reread(line, by: &interpreter, into: &request)
  }

  /// Logs get mixed where a server's configuration changed.
  private mutating func reread(
    _ line: UnsafeRawBufferPointer, by interpreter: inout LineInterpreter, into request: inout LoggedRequest
  ) -> LeftOutReason? {
    if line[0] == UInt8(ascii: "#") {
      if let columns = FormatRecognition.w3c(directive: line) { change(to: columns, LineCutter(columns)) }
      return .unreadable
    }
    for other in others {
      let cutter = LineCutter(other)
      // What another format has found in a line is not there in this one.
      slices.clear()
      guard cutter.cut(line, into: slices) else { continue }
      let reason = interpreter.request(line, slices, stampsEnd: other.stampsEnd, into: &request)
      if reason == .unreadable { continue }
      change(to: other, cutter)
      return reason
    }
    slices.clear()
    return .unreadable
  }

  private mutating func change(to format: LineFormat, _ cutter: LineCutter) {
    self.format = format
    self.cutter = cutter
    slices.clear()
  }
}
