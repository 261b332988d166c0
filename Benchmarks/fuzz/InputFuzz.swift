// The libFuzzer entry point for the readers of text, tables, logs and traces; scripts/check/fuzz-input builds and runs it.

import AccessLogs
import CDNModel
import TextFormats

/// Called by libFuzzer for every input, whose first byte chooses the reader.
///
/// Errors are fine; traps and hangs are not.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzzOneInput(_ data: UnsafePointer<UInt8>?, _ size: Int) -> CInt {
  guard let data, size > 0 else { return 0 }
  let bytes = [UInt8](UnsafeBufferPointer(start: data + 1, count: size - 1))
  switch data[0] % 5 {
  case 0: try? readTable(bytes)
  case 1: _ = try? JSONText(lenient: TextInput(bytes: bytes, source: "f").remainingText(limit: 1 << 20), source: "f")
  case 2: try? readLog(bytes, LogOptions())
  case 3: try? readLogWithOptions(bytes)
  default:
    var reader = TraceReader()
    (reader.keepsTimes, reader.limit) = (true, 10_000)
    _ = try? reader.read(ByteStream(bytes: bytes, source: "f"))
  }
  return 0
}

private func readTable(_ bytes: [UInt8]) throws {
  let table = try TableReader(TextInput(bytes: bytes, source: "f"), columns: ["name", "share"])
  _ = try? table.header.find(["name"], optional: ["share"])
  for _ in 0..<1000 {
    guard let row = try table.next() else { return }
    for column in 0..<min(row.count, 20) {
      _ = (try? row.double(column), try? row.integer(column))
      _ = Array(row[column].utf8).withUnsafeBytes { DateText.read($0) }
    }
  }
}

private func readLog(_ bytes: [UInt8], _ options: LogOptions) throws {
  var log = ViewingLog(options)
  try log.read(TextInput(bytes: bytes, source: "f"), site: nil)
  let content = log.finish()
  _ = (content.report.details, content.report.summary, ViewingSessions(content))
}

/// The first line is tried as each of the options.
private func readLogWithOptions(_ bytes: [UInt8]) throws {
  let first = bytes.prefix { $0 != 0x0A }
  let text = String(decoding: first, as: UTF8.self)
  var options = LogOptions(format: try? LineFormat(notation: text))
  (options.columns, options.key) = (try? LogColumns(text), try? CacheKeyChoice(text))
  try readLog(Array(bytes.dropFirst(first.count + 1)), options)
}
