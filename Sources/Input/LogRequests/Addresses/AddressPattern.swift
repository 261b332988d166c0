/// How an address names title, rendition and segment: `/vod/{title}/{rendition}/seg-{segment}.m4s`.
///
/// `{title}` may hold slashes; where it stands twice, both must be equal. `{segment}` is a number, as is `{part}` in
/// low-latency HLS. `{}` is anything without a slash, and `{32}` is any 32 bytes.
/// The rest is compared as it is. A pattern that begins with `//` includes the host, one with `?` the query.
package struct AddressPattern: Sendable, Equatable {
  package enum Part: Sendable, Equatable {
    case text([UInt8])
    case title
    case rendition
    case segment
    case part
    case anything
    case bytes(Int)
  }

  /// Longer addresses are no media: matching takes more than linear time.
  package static let longestAddress = 1024

  package let parts: [Part]
  private let hasQuery: Bool

  package init(parts: [Part]) {
    self.parts = parts
    hasQuery = parts.contains { if case .text(let text) = $0 { text.contains(UInt8(ascii: "?")) } else { false } }
  }

  var hasHost: Bool { text.hasPrefix("//") }

  /// The pattern as people write it.
  package var text: String {
    parts.map { part in
      switch part {
      case .text(let bytes): String(decoding: bytes, as: UTF8.self)
      case .title: "{title}"
      case .rendition: "{rendition}"
      case .segment: "{segment}"
      case .part: "{part}"
      case .anything: "{}"
      case .bytes(let count): "{\(count)}"
      }
    }.joined()
  }

  /// What the fields of an address hold.
  struct Match: Equatable {
    var title: Range<Int>?
    /// A rendition may be named in two places, as in `QualityLevels(700000)/Fragments(video=0)`.
    var rendition: Range<Int>?
    var earlierRendition: Range<Int>?
    var segment: Int64?
    var segmentStart: Int?
  }

  /// Matches a whole address.
  ///
  /// - Complexity: O(bytes) for most addresses; fields are tried from short to long.
  func match(_ address: ArraySlice<UInt8>) -> Match? {
    if address.count > Self.longestAddress { return nil }
    return (hasQuery ? address : address.withoutQuery).withUnsafeBytes { bytes in
      var found = Match()
      // Some logs leave out the slash that a path begins with.
      if case .text(let text)? = parts.first, text.first == 0x2F, bytes.first != 0x2F {
        return bytes.starts(with: text.dropFirst()) && match(bytes, 1, text.count - 1, &found) ? found : nil
      }
      return match(bytes, 0, 0, &found) ? found : nil
    }
  }

  private func match(_ bytes: UnsafeRawBufferPointer, _ part: Int, _ start: Int, _ found: inout Match) -> Bool {
    if part == parts.count { return start == bytes.count }
    if case .text(let text) = parts[part] {
      if start + text.count > bytes.count { return false }
      for offset in 0..<text.count where bytes[start + offset] != text[offset] { return false }
      return match(bytes, part + 1, start + text.count, &found)
    }
    if case .bytes(let count) = parts[part] {
      return start + count <= bytes.count && match(bytes, part + 1, start + count, &found)
    }
    if parts[part] == .title, let title = found.title {
      let end = start + title.count
      if end > bytes.count || !bytes[title].elementsEqual(bytes[start..<end]) { return false }
      return match(bytes, part + 1, end, &found)
    }
    let before = found
    let isNumber = parts[part] == .segment || parts[part] == .part
    var end = start
    while end < bytes.count {
      let byte = bytes[end]
      if byte == UInt8(ascii: "/") && parts[part] != .title { return false }
      if isNumber && byte &- 0x30 > 9 { return false }
      end += 1
      // Digits belong to one number.
      if isNumber && end < bytes.count && bytes[end] &- 0x30 <= 9 { continue }
      switch parts[part] {
      case .title: found.title = start..<end
      case .rendition: (found.earlierRendition, found.rendition) = (before.rendition, start..<end)
      case .segment:
        found.segmentStart = found.segmentStart ?? start
        found.segment = DecimalText.whole(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
      case .text, .anything, .bytes, .part: break
      }
      if match(bytes, part + 1, end, &found) { return true }
      found = before
    }
    return false
  }
}
