// hls.js 1.6 in numbers. What it does with them stands in HlsJsRule.swift, HlsJsThroughput.swift and PlayerProducts.swift.

internal import SimEngine

/// Constants of hls.js 1.6 with its default settings; the file that each comes from is below its `src`.
package enum HlsJs {
  // MARK: When it asks (config.ts; controller/base-stream-controller.ts, `getMaxBufferLength`)

  /// Media that the buffer takes however many bytes that is (`maxBufferLength`).
  static let leastBufferTarget = SimDuration.seconds(30)
  /// Media that the buffer never exceeds (`maxMaxBufferLength`).
  static let mostBufferTarget = SimDuration.seconds(600)
  /// Bytes that the buffer takes between these two (`maxBufferSize`).
  static let bufferBytes: Int64 = 60_000_000

  /// Time that page and player take until the first picture, beside the network: 0.2 to 0.5 s were measured.
  static let pageTime = SimDuration.milliseconds(250)

  // MARK: What it measures (controller/abr-controller.ts; utils/ewma-bandwidth-estimator.ts)

  /// Half lives of the averages in seconds of transfer (`abrEwmaFastVoD`, `abrEwmaSlowVoD`).
  static let halfLives = (fastSeconds: 3.0, slowSeconds: 9.0)
  /// A transfer counts as at least this long, in milliseconds.
  static let leastTransferMs = 50.0
  /// Wait for the first byte that is assumed before one was measured, in milliseconds.
  static let initialWaitMs = 100.0
  /// A wait counts as at least this long, in milliseconds.
  static let leastWaitMs = 5.0
  /// Half life of the average wait, in its own unit of weight.
  static let waitHalfLife = 9.0
  /// The average wait is believed from a weight of 0.001 on (`minWeight_`), which waits of 4 s or more hardly reach.
  static let leastWaitShare = 0.001 / waitHalfLife * 0.693
  /// Time from the last byte of a segment to the end of parsing, in milliseconds; measured, not a setting.
  static let parsingMs = 5.0
  /// The same for the first segment, which waits for a worker to start: 50 to 300 ms were measured.
  static let firstParsingMs = 150.0

  // MARK: Which quality (controller/abr-controller.ts, `findBestLevel`; controller/level-controller.ts)

  /// What is believed before the first transfer, in kbit/s (`abrEwmaDefaultEstimate`).
  static let initialKbps = 500.0
  /// Most that the first variant of a master playlist makes it believe, in kbit/s (`abrEwmaDefaultEstimateMax`).
  static let mostInitialKbps = 5000.0
  /// Share of the estimate that keeps a quality (`abrBandWidthFactor`).
  static let keepShare = 0.95
  /// Share of the estimate that a higher quality needs (`abrBandWidthUpFactor`).
  package static let raiseShare = 0.7
  /// The same for a stated `abrBandWidthFactor`; a higher share for switching up than for staying would oscillate.
  static func raiseShare(keeping keepShare: Double) -> Double { min(raiseShare, keepShare) }
  /// Buffered segments from which AVERAGE-BANDWIDTH replaces BANDWIDTH.
  static let segmentsForAverage = 2.0
  /// Longest stall that is accepted where none can be avoided, in milliseconds (`maxStarvationDelay`).
  static let mostStarvationMs = 4000.0

  // MARK: Live (controller/latency-controller.ts)

  /// Segments that the player stays behind the live edge where the playlist does not say how much (`liveSyncDurationCount`).
  package static let delaySegments: Int64 = 3
  /// The same in parts: what a playlist has to ask for at least (`PART-HOLD-BACK`, RFC 8216bis).
  static let delayParts: Int64 = 3

  // MARK: Giving a request up (controller/abr-controller.ts, `_abandonRulesCheck`)

  /// A lower quality is taken only if its segment comes within this many playing times.
  static let abandonMultiplier = 10.0
  /// A request is cut at once if the lower quality comes this many times as fast; otherwise after that quality's own time.
  static let urgentFactor = 2.0
}
