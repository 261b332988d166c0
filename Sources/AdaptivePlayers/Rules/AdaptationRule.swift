// What a bitrate rule is asked and told. A rule is a small value; the session owns it and passes the shared ladder along.

/// A bitrate rule: which quality next, and whether to give up a running download.
///
/// A session calls `choose` before every request, `considerAbandon` while a request runs, `downloaded` when it is over,
/// `waited` / `sought` when the session idles because its buffer is full or the viewer jumps, and `awaited` when the next
/// segment of a live stream did not exist yet.
/// Rules are values without references so that millions of sessions hold them inline.
protocol AdaptationRule: BitwiseCopyable, Sendable {
  /// Quality of the next request, and how long to wait before sending it.
  mutating func choose(_ context: DecisionContext) -> Decision
  /// The lower quality that would replace the running download, or `nil` to let it run. Never changes the rule: an
  /// abandoned request is reported by `downloaded`.
  func considerAbandon(_ progress: DownloadProgress) -> Int?
  /// A request ended, completed or abandoned.
  mutating func downloaded(_ outcome: DownloadOutcome)
  /// The session idled because its buffer was full. A delay that the rule itself asked for is not reported.
  mutating func waited(milliseconds: Double)
  /// The session wanted the next segment all that time, but it had not been made yet.
  mutating func awaited(milliseconds: Double)
  /// The viewer jumped; `segment` is the next one to request.
  mutating func sought(segment: Int)
}

extension AdaptationRule {
  /// By default no download is given up.
  func considerAbandon(_ progress: DownloadProgress) -> Int? { nil }
  /// By default nothing is learnt from a request.
  mutating func downloaded(_ outcome: DownloadOutcome) {}
  /// By default nothing is learnt from idling.
  mutating func waited(milliseconds: Double) {}
  /// By default time is time, whatever the session waited for.
  mutating func awaited(milliseconds: Double) { waited(milliseconds: milliseconds) }
  /// By default a jump changes nothing.
  mutating func sought(segment: Int) {}
}

/// What a rule knows when it chooses.
package struct DecisionContext: BitwiseCopyable {
  /// Index of the segment to be requested, from 0.
  package var segment: Int
  /// Number of segments of the title; `Int.max` for a live stream without end.
  package var segmentCount: Int
  /// Media in the buffer, in milliseconds.
  package var levelMs: Double
  /// Estimated throughput in kbit/s.
  package var throughputKbps: Double
  /// Estimated time to the first byte in milliseconds.
  package var latencyMs: Double
  /// The title's ladder.
  package var ladder: LadderView
  /// Real segment sizes, if known.
  var sizes: SegmentSizes?
  /// How fast media plays, where 1 is normal.
  var playbackRate: Double

  /// A context; units as in the properties.
  package init(
    segment: Int, segmentCount: Int, levelMs: Double, throughputKbps: Double, latencyMs: Double, ladder: LadderView,
    sizes: SegmentSizes? = nil, playbackRate: Double = 1
  ) {
    self.segment = segment
    self.segmentCount = segmentCount
    self.levelMs = levelMs
    self.throughputKbps = throughputKbps
    self.latencyMs = latencyMs
    self.ladder = ladder
    self.sizes = sizes
    self.playbackRate = playbackRate
  }

  /// Size in bits of a segment at a quality: from the table, else bitrate times duration.
  package func bits(segment: Int, quality: Int) -> Double {
    if let sizes { return sizes.bits(segment: segment, quality: quality) }
    return ladder.bitrateKbps(quality) * ladder.segmentMs
  }
}

/// A rule's answer.
@frozen package struct Decision: BitwiseCopyable, Sendable, Equatable {
  /// The quality to request.
  package var quality: Int
  /// How long to wait before the request, in milliseconds, at least 0.
  var delayMs: Double
  /// Whether buffered segments are fetched again, from the one on the screen on, if that one has a lower quality.
  var replacesLower: Bool

  /// A decision.
  init(quality: Int, delayMs: Double = 0, replacesLower: Bool = false) {
    self.quality = quality
    self.delayMs = delayMs
    self.replacesLower = replacesLower
  }
}

/// How far a running request has come.
package struct DownloadProgress: BitwiseCopyable {
  /// Quality of the running request.
  var quality: Int
  /// Size of the segment in bits.
  var sizeBits: Double
  /// Bits received so far.
  var receivedBits: Double
  /// Time since the request was sent, in milliseconds.
  var elapsedMs: Double
  /// Part of `elapsedMs` until the first byte.
  var firstByteMs: Double
  /// Media in the buffer now, in milliseconds.
  var levelMs: Double
  /// Estimated time to the first byte of another request, in milliseconds.
  var latencyMs: Double
  /// The title's ladder.
  var ladder: LadderView
  /// The estimated throughput at the end of the wait for the first byte, in kbit/s; `nil` after a short wait.
  var kbpsAfterWait: Double?
}

/// How a request ended.
package struct DownloadOutcome: BitwiseCopyable {
  /// How a request can end.
  package enum Ending: BitwiseCopyable, Sendable, Equatable {
    /// All bits arrived.
    case completed
    /// The rule gave it up in favour of a lower quality.
    case abandoned(target: Int)
    /// A replacement that came too late was given up.
    case replacementDropped
  }
  /// Index of the segment.
  var segment: Int
  /// Quality of the request.
  var quality: Int
  /// Size of the segment in bits.
  var sizeBits: Double
  /// Bits received.
  var receivedBits: Double
  /// Time from request to end, in milliseconds.
  var totalMs: Double
  /// Part of `totalMs` until the first byte.
  var firstByteMs: Double
  /// Part of `totalMs` after the first byte in which the server had nothing to send, in milliseconds.
  var idleMs = 0.0
  /// The estimated throughput at the end of the wait for the first byte, in kbit/s; `nil` after a short wait.
  var kbpsAfterWait: Double?
  /// Media in the buffer after the request, with the segment if it was kept, in milliseconds.
  var levelMs: Double
  /// How it ended.
  var ending: Ending
  /// Whether the request replaced a segment already in the buffer.
  var isReplacement: Bool
  /// The title's ladder.
  var ladder: LadderView

  /// An outcome; units as in the properties.
  package init(
    segment: Int, quality: Int, sizeBits: Double, receivedBits: Double, totalMs: Double, firstByteMs: Double,
    levelMs: Double, ending: Ending = .completed, isReplacement: Bool = false, ladder: LadderView
  ) {
    self.segment = segment
    self.quality = quality
    self.sizeBits = sizeBits
    self.receivedBits = receivedBits
    self.totalMs = totalMs
    self.firstByteMs = firstByteMs
    self.levelMs = levelMs
    self.ending = ending
    self.isReplacement = isReplacement
    self.ladder = ladder
  }

  /// Rate between the first byte and the last, in kbit/s.
  var throughputKbps: Double { receivedBits / max(totalMs - firstByteMs - idleMs, 0.001) }
}
