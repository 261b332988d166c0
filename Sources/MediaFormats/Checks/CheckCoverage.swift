/// Records what a `MediaCheck` did not examine.
struct CheckCoverage {
  /// Segments of which only the presence, the size and any sync bytes are checked.
  enum UnreadSegment: String, CaseIterable {
    case transportStream = "MPEG-TS"
    case encrypted
    case image = "thumbnail"
    case iFrame = "I-frame"
    case other = "non-MP4"
  }

  private var unread: [UnreadSegment: Int] = [:]
  private var skipped: [String] = []

  mutating func count(_ kind: UnreadSegment) { unread[kind, default: 0] += 1 }

  mutating func skip(_ subject: String) {
    if !skipped.contains(subject) { skipped.append(subject) }
  }

  /// One phrase for each thing that was not checked.
  var phrases: [String] {
    let segments: [String] = UnreadSegment.allCases.compactMap { kind in
      guard let count = unread[kind] else { return nil }
      let subject = kind == .transportStream ? "frames, audio and timestamps" : "content"
      let checked = kind == .transportStream ? "presence, size and sync bytes" : "presence and size"
      return "the \(subject) of \(count) \(kind.rawValue) segment\(count == 1 ? "" : "s") (only \(checked))"
    }
    return segments + skipped
  }
}
