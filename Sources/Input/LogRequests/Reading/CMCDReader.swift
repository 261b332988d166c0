internal import Glibc

/// Reads Common Media Client Data out of a query or a header (CTA-5004).
enum CMCDReader {
  /// Finds `CMCD=` in a query, percent-encoded once or twice, and reads its keys.
  @inline(__always)
  static func read(query: UnsafeRawBufferPointer, _ sessions: inout NameTable, _ report: inout PlayerReport) {
    guard let start = values(in: query) else { return }
    let end = query[start...].firstIndex(of: UInt8(ascii: "&")) ?? query.count
    read(header: UnsafeRawBufferPointer(rebasing: query[start..<end]), &sessions, &report)
  }

  /// Where the value of `CMCD=` begins.
  @inline(__always)
  private static func values(in query: UnsafeRawBufferPointer) -> Int? {
    guard let base = query.baseAddress else { return nil }
    var position = 0
    while position + 5 < query.count, let found = memchr(base + position, 0x43, query.count - position - 5) {
      let start = UnsafeRawPointer(found) - base
      if memcmp(base + start, "CMCD=", 5) == 0 { return start + 5 }
      position = start + 1
    }
    return nil
  }

  /// Reads `br=3000,ot=v,sid="..."`.
  static func read(header: UnsafeRawBufferPointer, _ sessions: inout NameTable, _ report: inout PlayerReport) {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: max(header.count, 1)) { text in
      var length = 0
      for byte in header {
        text[length] = byte
        length += 1
        // `%3D`, and `%253D` where the log encodes the percent sign again, become one byte.
        if length >= 3, text[length - 3] == UInt8(ascii: "%"), let high = digit(text[length - 2]),
          let low = digit(text[length - 1])
        {
          length -= 2
          text[length - 1] = high << 4 | low
        }
      }
      let bytes = UnsafeRawBufferPointer(start: text.baseAddress, count: length)
      for item in bytes.split(separator: UInt8(ascii: ",")) { readKey(item, &sessions, &report) }
    }
  }

  private static func digit(_ byte: UInt8) -> UInt8? {
    switch byte {
    case 0x30...0x39: byte - 0x30
    case 0x41...0x46: byte - 0x41 + 10
    case 0x61...0x66: byte - 0x61 + 10
    default: nil
    }
  }

  /// A value of version 1, or from a list of version 2 like `(3000;v 128;a)` the number for video, else the first.
  private static func videoItem(_ value: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
    guard value.first == UInt8(ascii: "(") else { return value }
    let items = value.dropFirst().prefix { $0 != UInt8(ascii: ")") }.split { $0 == 0x20 || $0 == UInt8(ascii: "+") }
    guard let item = items.first(where: { $0.last == UInt8(ascii: "v") }) ?? items.first else { return value }
    return UnsafeRawBufferPointer(rebasing: item.prefix { $0 != UInt8(ascii: ";") })
  }

  private static func readKey(
    _ item: Slice<UnsafeRawBufferPointer>, _ sessions: inout NameTable, _ report: inout PlayerReport
  ) {
    guard let equals = item.firstIndex(of: UInt8(ascii: "=")) else { return }
    var key = item[..<equals]
    while let first = key.first, first == 0x20 { key = key.dropFirst() }
    let value = UnsafeRawBufferPointer(rebasing: item[(equals + 1)...])
    func number() -> Int32 {
      Int32(truncatingIfNeeded: min(DecimalText.whole(videoItem(value)) ?? 0, Int64(Int32.max)))
    }
    switch String(decoding: key, as: UTF8.self) {
    case "br": report.rateKbps = number()
    case "d": report.segmentMilliseconds = number()
    case "mtp": report.throughputKbps = number()
    case "sid": report.session = sessions.number(hash: NameTable.hash(value), name: value)
    case "ot":
      let kinds: [String: PlayerReport.ObjectType] = ["v": .video, "av": .video, "a": .audio]
      report.object = kinds[String(decoding: value, as: UTF8.self)] ?? .other
    default: break
    }
  }
}
