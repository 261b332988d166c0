// What keeps the buffer of a real player below its target in seconds, and what follows for stated levels.

internal import SimEngine
internal import TextFormats

/// The limit in bytes of a preset's buffer.
enum ByteLimit: Sendable {
  /// Chromium refuses a segment that does not fit into the source buffer.
  case browser
  /// Media3 loads no further segment once it has reached its target size.
  case media3

  var bytes: Int64 {
    switch self {
    // Chromium 156: `kDemuxerStreamVideoMemoryLimitDefault` in media/base/demuxer_memory_limit.h.
    case .browser: 150 * 1024 * 1024
    case .media3: Media3.bufferBytes
    }
  }

  /// The bytes of a full buffer are taken to exceed those of the declared bit rate by at most this factor.
  private static let largestOvershoot = 1.5

  /// Whether a buffer of some length can reach the limit; if not, a session never counts its bytes.
  func mayApply(to buffer: SimDuration, of ladder: LadderView) -> Bool {
    (ladder.bitrateKbps(ladder.top) + ladder.audioKbps) * buffer.milliseconds / 8 * Self.largestOvershoot
      > Double(bytes)
  }
}

extension PlayerSettings {
  package var hasByteLimit: Bool { byteLimit != nil }

  /// What the limit in bytes leaves of a buffer in the top rendition of a title; `nil` if all of it fits.
  private func held(of buffer: SimDuration, in title: TitleView) -> (time: SimDuration, reason: String)? {
    guard let byteLimit else { return nil }
    let bytes = (0..<title.segmentCount).reduce(0.0) {
      $0 + Double(title.bytes(segment: $1, quality: title.ladder.top))
    }
    let bytesPerSecond = bytes / title.duration.seconds
    let seconds = Double(byteLimit.bytes) / bytesPerSecond
    guard seconds < min(buffer, title.duration).seconds else { return nil }
    let megabits = NumberText.shortest((bytesPerSecond * 8 / 1e5).rounded() / 10)
    let keeper = byteLimit == .browser ? "Chromium" : "Media3"
    return (
      .seconds(seconds.rounded(.down)),
      "at \(megabits) Mbit/s, because \(keeper) keeps \(byteLimit.bytes / 1_000_000) MB"
    )
  }

  /// The warning for a stated buffer that the limit in bytes cuts short in a title.
  @_optimize(none)
  package func warningOfShortenedBuffer(in title: TitleView) -> String? {
    guard isBufferStated, let (time, reason) = held(of: bufferCapacity, in: title) else { return nil }
    return "the buffer of \(label) holds only \(Self.text(time)) of its \(Self.text(bufferCapacity)) \(reason)"
  }

  /// Whether a real player can be told to wait for more than it ever buffers.
  package var mayNeverStart: Bool { (abr == .dashJs || abr == .shaka) && startThreshold > .zero }

  package static let cureOfNeverStarting = "lower startup_buffer"

  /// Why the real player would never reach its start-up buffer in a title; `nil` if it does.
  @_optimize(none)
  package func reasonNeverToStart(in title: TitleView) -> String? {
    guard mayNeverStart else { return nil }
    // dash.js lowers the level to its live delay (5.1.1, streaming/models/MediaPlayerModel.js, `getInitialBufferLevel`).
    let level = min(startThreshold, live?.target ?? title.duration)
    let highest =
      highestLevelOfDashJs(in: title).flatMap { $0 < level ? $0 : nil }.map {
        (time: $0, reason: "with segments of \(Self.text(title.segmentDuration))")
      } ?? (live == nil ? held(of: level, in: title) : nil)
    return highest.map {
      "the real \(abr.rawValue) would not start: it waits for \(Self.text(level)) of buffer, but loads at most "
        + "\(Self.text($0.time)) \($0.reason)"
    }
  }

  /// The level that dash.js is sure to reach before it plays; `nil` for other players, and at low latency.
  ///
  /// It loads only while the level plus a segment is below its target (5.1.1, streaming/controllers/ScheduleController.js,
  /// `_shouldBuffer`). On a live stream it begins anywhere within a segment.
  private func highestLevelOfDashJs(in title: TitleView) -> SimDuration? {
    guard abr == .dashJs, live?.delivery ?? .segments == .segments else { return nil }
    let segment = title.segmentDuration
    // Any viewer may be below the top rendition, unless there is no other.
    let target =
      title.ladder.top == 0 && bufferGrowth != .none ? bufferTarget(quality: 0, title: title) : bufferCapacity
    guard target > segment else { return segment }
    return live == nil ? segment * ((target.nanoseconds - 1) / segment.nanoseconds) : target - segment
  }

  private static func text(_ time: SimDuration) -> String { "\(NumberText.shortest(time.seconds)) s" }
}
