/// One row of a table of sessions, in a fixed size so that it can be stored in a file.
package struct RecordedSession: BitwiseCopyable, Sendable {
  /// Seconds since the start of the record.
  package var arrivedS: Double
  /// The position in the record, in time order.
  package var number: UInt32 = 0
  package var site: Int32
  /// -1 if only the arrival is known.
  package var title: Int32 = -1
  package var fromMs: Int32 = 0
  package var watchMs: Int32 = 1_000
  /// 0 if unknown.
  package var accessKbps: Int32 = 0
  package var actions = ActionRange()
  /// -1 if unknown.
  package var topRung: Int8 = -1
  package var firstRung: Int8 = -1

  package init(arrivedS: Double, site: Int) {
    self.arrivedS = arrivedS
    self.site = Int32(site)
  }

  /// The position in the title at which playback starts.
  package var fromS: Double {
    get { Double(fromMs) / 1_000 }
    set { fromMs = Self.thousandths(newValue) }
  }

  package var watchS: Double {
    get { Double(watchMs) / 1_000 }
    set { watchMs = Self.thousandths(newValue) }
  }

  package var accessMbps: Double? {
    get { accessKbps > 0 ? Double(accessKbps) / 1_000 : nil }
    set { accessKbps = newValue.map { max(1, Self.thousandths($0)) } ?? 0 }
  }

  private static func thousandths(_ value: Double) -> Int32 { Int32(min(2e9, max(0, value * 1_000 + 0.5))) }

  /// The same session for a title that is `scale` times as long.
  package func moved(to title: Int, scale: Double) -> RecordedSession {
    var session = self
    session.title = Int32(title)
    session.fromS *= scale
    session.watchS *= scale
    session.actions.scale *= Float(scale)
    return session
  }

  /// The parts of the title that were watched one after the other, in seconds.
  package func watchedRanges(_ actions: [RecordedAction]) -> [ClosedRange<Double>] {
    var ranges: [ClosedRange<Double>] = []
    var position = fromS
    var left = watchS
    for case .seek(let at, let target) in actions where left > 0 {
      let played = min(left, max(0, at - position))
      ranges.append(position...(position + played))
      left -= played
      position = target
    }
    if left > 0 || ranges.isEmpty { ranges.append(position...(position + max(0, left))) }
    return ranges
  }

  /// The same session with the site and arrival time of another.
  package func arriving(like other: RecordedSession) -> RecordedSession {
    var session = self
    session.arrivedS = other.arrivedS
    session.site = other.site
    return session
  }
}

/// Refers to the pauses and seeks of one session in its `SessionRecording`.
package struct ActionRange: BitwiseCopyable, Sendable {
  package var first: UInt32
  /// The factor on their positions in the title.
  package var scale: Float
  package var count: UInt16

  package init(first: UInt32 = 0, scale: Float = 1, count: UInt16 = 0) {
    self.first = first
    self.scale = scale
    self.count = count
  }
}

/// A pause or a seek, at a position in the title in seconds.
package enum RecordedAction: BitwiseCopyable, Sendable, Equatable {
  case pause(at: Double, seconds: Double)
  case seek(at: Double, to: Double)

  package var atS: Double {
    switch self {
    case .pause(let at, _), .seek(let at, _): at
    }
  }

  func scaled(by scale: Double) -> RecordedAction {
    switch self {
    case .pause(let at, let seconds): .pause(at: at * scale, seconds: seconds)
    case .seek(let at, let target): .seek(at: at * scale, to: target * scale)
    }
  }
}
