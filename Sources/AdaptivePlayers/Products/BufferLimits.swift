// What keeps the buffer of a real player below its target in seconds.

package import SimEngine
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
  package func held(of buffer: SimDuration, in title: TitleView) -> (time: SimDuration, reason: String)? {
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

  /// Whether a real player can be told to wait for more than it ever buffers.
  package var mayNeverStart: Bool { (abr == .dashJs || abr == .shaka) && startThreshold > .zero }

}
