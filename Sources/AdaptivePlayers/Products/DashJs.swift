// dash.js 5.1 in numbers. What it does with them stands in DashJsRule.swift, DashJsThroughput.swift and PlayerProducts.swift.

internal import SimEngine

/// Constants of dash.js 5.1 with its default settings; the file that each comes from is below its `src`.
enum DashJs {
  // MARK: When it asks (core/Settings.js; streaming/controllers/ScheduleController.js)

  /// Media that the buffer takes (`bufferTimeDefault`).
  static let bufferTarget = SimDuration.seconds(18)
  /// The same at the highest quality (`bufferTimeAtTopQuality`).
  static let bufferTargetAtTop = SimDuration.seconds(30)
  /// The same at the highest quality of a long title (`bufferTimeAtTopQualityLongForm`).
  static let bufferTargetAtTopOfLongTitle = SimDuration.seconds(60)
  /// From here on a title is long (`longFormContentDurationThreshold`).
  static let longTitle = SimDuration.seconds(600)
  /// After a QuotaExceededError, the target at the highest quality is this share of what the buffer held
  /// (streaming/controllers/BufferController.js, `_handleQuotaExceededError`).
  static let shareAfterQuotaError = 0.8 * 0.8 * 0.9
  /// How often a full buffer is looked at (`scheduling.defaultTimeout`).
  static let fullBufferInterval = SimDuration.milliseconds(500)

  /// Time that page and player take until the first picture, beside the network: 0.2 to 0.7 s were measured.
  static let pageTime = SimDuration.milliseconds(450)
  /// From the last byte of a segment to the next request, while the segment is appended: the median of the reference logs.
  static let requestDelay = SimDuration.milliseconds(8)
  /// The same at a quality switch, which also appends an initialisation segment from the browser's cache.
  static let switchDelay = SimDuration.milliseconds(20)

  // MARK: What it measures (streaming/models/ThroughputModel.js; streaming/controllers/ThroughputController.js)

  /// Half lives of the averages in seconds of transfer.
  ///
  /// `ewma.throughputFastHalfLifeSeconds` and `...Slow...` are 3 and 8, and every second of transfer weighs 1.5
  /// (`ewma.weightDownloadTimeMultiplicationFactor` 0.0015 a millisecond).
  static let halfLives = (fastSeconds: 3 / 1.5, slowSeconds: 8 / 1.5)
  /// Bytes of header fields that the browser adds to the size of a body (Resource Timing, `transferSize`).
  static let headerBytes = 300.0
  /// Share of the estimate that is taken for safe (`bandwidthSafetyFactor`).
  static let safetyFactor = 0.9

  // MARK: Which quality (streaming/controllers/AbrController.js; streaming/rules/abr)

  /// What is believed before the first transfer, in kbit/s (`AbrController.getInitialBitrateFor`).
  static let initialKbps = 1000.0
  /// Below this the buffer counts as empty (`buffer.stallThreshold`).
  static let emptyBufferMs = 300.0
  /// Share of the placeholder buffer that BOLA keeps with every segment (`BolaRule`, `PLACEHOLDER_BUFFER_DECAY`).
  static let placeholderDecay = 0.99
  /// Share of what the estimate brings in the time left that a segment may use (`InsufficientBufferRule`, `throughputSafetyFactor`).
  static let insufficientBufferFactor = 0.7
  /// Segments after the start or a jump for which the InsufficientBufferRule keeps silent (`segmentIgnoreCount`).
  static let exemptSegments: UInt8 = 2
  /// Decisions that the SwitchHistoryRule looks back on (`sampleSize`).
  static let historyLength: UInt8 = 8

  // MARK: Live (streaming/controllers/PlaybackController.js, CatchupController.js)

  /// Segments that the player stays behind the live edge where nothing says how much (`computeAndSetLiveDelay`).
  static let delaySegments: Int64 = 4
  /// From placing the playhead, when the manifest is read, to the first request: 0.12 to 0.37 s were measured.
  static let joinLead = SimDuration.milliseconds(200)
  /// Playback is at most so much faster or slower (`liveCatchup.playbackRate`).
  static let catchUpRange = 0.5
  /// A rate changes by at least this (`CatchupController._startPlaybackCatchUp`).
  static let leastRateChange = 0.02
  /// A playhead that is further behind its target jumps (`liveCatchup.maxDrift`).
  static let jumpsBeyond = SimDuration.seconds(12)
  /// Below this level LoL+ slows down, in seconds (`liveCatchup.playbackBufferMin`).
  static let lolPlusBufferSeconds = 0.5

  // MARK: Giving a request up (streaming/rules/abr/AbandonRequestsRule.js)

  /// Time since the first byte after which a request may be given up, in milliseconds (`minSegmentDownloadTimeThreshold`).
  static let abandonGraceMs = 500.0
  /// Data that must have arrived first: six progress events (`minThroughputSamplesThreshold`) of at least one packet each.
  static let abandonMinimumBits = 6.0 * 1448 * 8
  /// A request that would take longer than this many segments is given up (`abandonDurationMultiplier`).
  static let abandonMultiplier = 1.8
  /// Time after a given-up request in which the quality may only fall, in milliseconds (`abandonLoadTimeout`).
  static let abandonTimeoutMs = 10_000.0
}
