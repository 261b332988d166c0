internal import SimEngine
internal import TextFormats

extension PlayerSettings {
  /// The warning for a stated buffer that the limit in bytes cuts short in a title.
  package func warningOfShortenedBuffer(in title: TitleView) -> String? {
    guard isBufferStated, let (time, reason) = held(of: bufferCapacity, in: title) else { return nil }
    return "the buffer of \(label) holds only \(Self.text(time)) of its \(Self.text(bufferCapacity)) \(reason)"
  }

  package static let cureOfNeverStarting = "lower startup_buffer"

  /// Why the real player would never reach its start-up buffer in a title; `nil` if it does.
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
