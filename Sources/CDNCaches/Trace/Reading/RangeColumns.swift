/// The columns of a text trace that describe a partial response, counted from 1.
package struct RangeColumns {
  let start: Int?
  package let end: Int?
  /// A Range or Content-Range header.
  package let header: Int?
  let sent: Int?
  /// The part of `sent` that is not content.
  let sentHeaders: Int?
  package let status: Int?
  /// Whether the name of the size column says that it is the whole object's.
  private let hasObjectSizes: Bool

  /// `nil` for a trace without ranges.
  ///
  /// - Parameter find: returns the first column with one of some names.
  package init?(size: Int?, find: ([String]) -> Int?) {
    let sent = find(["responsesize", "bytessent", "sentbytes", "bodybytessent", "responsebytes", "sent", "bytes"])
    self.sent = sent
    // In the trace of a block device, the offset names the object.
    start = find(["rangestart", "rangebegin", "rangeoffset"] + (sent == nil || sent == size ? [] : ["offset"]))
    end = find(["rangeend"])
    header = find(["contentrange", "range", "httprange", "byterange"])
    sentHeaders = find(["responseheadersize"])
    status = find(["status", "statuscode"])
    hasObjectSizes = size == find(["objsize", "objectsize", "objectsizebytes", "filesize"])
    let hasSentBytes = sent != nil && sent != size && (status != nil || sent != find(["sent", "bytes"]))
    guard size != nil, start != nil || header != nil || hasSentBytes else { return nil }
  }

  package var named: [(name: String, column: Int)] {
    zip(
      ["range_start", "range_end", "range", "sent", "headers", "status"],
      [start, end, header, sent, sentHeaders, status]
    )
    .compactMap { name, column in column.map { (name, $0) } }
  }

  /// The first byte, the last byte and the file size in `bytes=0-99` or `bytes 0-99/1000`; of several ranges the first.
  static func numbers(inHeader text: UnsafeRawBufferPointer) -> (first: Int64?, last: Int64?, file: Int64?) {
    guard let dash = text.firstIndex(of: UInt8(ascii: "-")) else { return (nil, nil, nil) }
    func number(_ digits: Slice<UnsafeRawBufferPointer>) -> Int64? {
      Int64(String(decoding: digits, as: UTF8.self)).map { min($0, ObjectWord.largestBytes) }
    }
    return (
      number(text[..<dash].drop { $0 &- 0x30 > 9 }), number(text[(dash + 1)...].prefix { $0 &- 0x30 <= 9 }),
      text.lastIndex(of: UInt8(ascii: "/")).flatMap { number(text[($0 + 1)...]) }
    )
  }

  /// The offset and the bytes of a row's response, and the size of its object; `nil` for a whole object.
  ///
  /// - Parameter number: reads a cell; `nil` if it is empty or negative.
  func part(size: Int64, header text: UnsafeRawBufferPointer?, number: (Int) throws -> Int64?) rethrows
    -> (offset: Int64, bytes: Int64, size: Int64)?
  {
    var (first, last, file) = try text.map(Self.numbers) ?? (start.flatMap(number), end.flatMap(number), nil)
    let status = try status.flatMap(number)
    // A server that answers 200 has ignored the range.
    guard status == 206 || status != 200 && (first ?? last) != nil else {
      guard let sent = try sent.flatMap(number), RequestedPart.isPart(sent, of: size) else { return nil }
      return (0, max(0, sent - (try sentHeaders.flatMap(number) ?? 0)), size)
    }
    if hasObjectSizes { file = size }
    // `-500` stands for the last 500 bytes.
    if first == nil, let suffix = last { (first, last) = (max(0, (file ?? size) - suffix), nil) }
    let offset = first ?? 0
    var bytes = min(size, last.map { $0 - offset + 1 } ?? (size > offset && sent == nil ? size - offset : size))
    if let sent = try sent.flatMap(number) { bytes = min(bytes, sent - (try sentHeaders.flatMap(number) ?? 0)) }
    bytes = max(0, min(bytes, (file ?? .max) - offset))
    // A size that ends before the part does is that of the response.
    return (first ?? -1, bytes, file ?? (size < offset + bytes ? max(1, bytes) : size))
  }
}
