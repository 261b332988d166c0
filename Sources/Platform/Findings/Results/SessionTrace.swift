/// One session over time, as session_trace.csv has it and its picture shows it.
package struct SessionTrace: Sendable {
  package enum Kind: String, Sendable {
    case startup, playing, stall, seek, pause, failover, request, line, buffer, latency

    /// Whether it says what the viewer sees.
    package var isOfPlayback: Bool {
      switch self {
      case .startup, .playing, .stall, .seek, .pause, .failover: true
      case .request, .line, .buffer, .latency: false
      }
    }
  }

  package enum Outcome: String, Sendable {
    case hit, miss, aborted
    /// Without a cache.
    case completed
  }

  /// An interval, or a moment if it ends at its start; times are seconds since the viewer pressed play.
  package struct Item: Sendable {
    package var kind: Kind
    package var start: Double
    package var end: Double
    /// A bit rate in kbit/s, or the buffer or the latency in seconds.
    package var value: Double?
    package var outcome: Outcome?
    package var firstByte: Double?
    package var bytes: Int64?
    package var isReplacement = false

    package init(_ kind: Kind, _ start: Double, _ end: Double, value: Double? = nil) {
      (self.kind, self.start, self.end, self.value) = (kind, start, end, value)
    }

    package var length: Double { end - start }
  }

  /// The items of each kind are in the order of time.
  package private(set) var items: [Item]

  /// A longer session is shown in part.
  private static let longestWhole = 600.0
  private static let lengthOfPart = 300.0

  package init(_ items: [Item]) { self.items = items }

  package subscript(kind: Kind) -> [Item] { items.filter { $0.kind == kind } }

  package var end: Double { items.reduce(0) { $1.kind.isOfPlayback ? max($0, $1.end) : $0 } }

  /// The time that the picture shows: all of a short session, and else the part around the longest stall, or the first.
  package var focus: ClosedRange<Double> {
    let end = end
    guard end > Self.longestWhole else { return 0...end }
    let middle = self[.stall].max { $0.length < $1.length }.map { ($0.start + $0.end) / 2 } ?? 0
    let start = max(0, min(end - Self.lengthOfPart, middle - Self.lengthOfPart / 2))
    return start...start + Self.lengthOfPart
  }

  /// The playback of the whole session, and of the rest only what the picture shows.
  var focused: SessionTrace {
    // The lines of the picture begin and end outside it.
    let (focus, margin) = (focus, Self.lengthOfPart / 10)
    return SessionTrace(
      items.filter {
        $0.kind.isOfPlayback || $0.end >= focus.lowerBound - margin && $0.start <= focus.upperBound + margin
      })
  }

  /// The fields of `TableSchema.ofTrace`.
  package var rows: [[ComponentTable.Field]] {
    items.map {
      [
        .text($0.kind.rawValue), .number($0.start), .number($0.end), .number($0.value),
        .text($0.outcome?.rawValue ?? ""),
        .number($0.firstByte), $0.bytes.map { .integer($0) } ?? .number(nil),
        $0.kind == .request ? .integer($0.isReplacement ? 1 : 0) : .number(nil),
      ]
    }
  }
}

extension [SessionTrace.Item] {
  /// Appends an interval, or extends the last one if that is the same and ends where this one starts.
  package mutating func extend(by item: SessionTrace.Item) {
    guard item.length > 0 else { return }
    if let last, last.kind == item.kind, last.value == item.value, abs(last.end - item.start) < 1e-6 {
      self[count - 1].end = item.end
    } else {
      append(item)
    }
  }
}
