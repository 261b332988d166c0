// Shaka Player 5.2 in numbers. What it does with them stands in ShakaRule.swift and PlayerProducts.swift.

internal import SimEngine

/// Constants of Shaka Player 5.2 with its default settings; the file that each comes from is below its `lib`.
package enum Shaka {
  /// Media that the buffer takes (`streaming.bufferingGoal`; media/streaming_engine.js).
  static let bufferTarget = SimDuration.seconds(10)
  /// How often a full buffer is looked at (media/streaming_engine.js).
  static let fullBufferInterval = SimDuration.milliseconds(500)
  /// Half lives of the averages in seconds of transfer (abr/ewma_bandwidth_estimator.js).
  static let halfLives = (fastSeconds: 2.0, slowSeconds: 5.0)
  /// Bytes that must have come before the estimate is believed (`abr.advanced.minTotalBytes`).
  static let trustedAfterBytes: Int64 = 128_000
  /// How often the progress of a download reaches the estimator (net/http_fetch_plugin.js).
  static let progressInterval = SimDuration.milliseconds(100)
  /// What is believed until then, in kbit/s: what a new Chromium says of any network (`navigator.connection.downlink`).
  static let initialKbps = 1600.0
  /// Share of the estimate that is used (`abr.bandwidthDowngradeTarget`).
  static let share = 0.95
  /// The share below which `abr.bandwidthUpgradeTarget` leaves estimates for which no variant is chosen.
  package static let upgradeShare = 0.85
  /// Shortest time between two choices, in milliseconds (`abr.switchInterval`).
  static let switchIntervalMs: Float = 8000

  // MARK: Live

  /// The delay of an MPD that suggests none, over its `minBufferTime` (dash/dash_parser.js).
  package static let delayPerMinBufferTime = 1.5
  /// The playback rates beyond a distance to the target, in seconds (`streaming.liveSync`; player.js, `onTimeUpdate_`).
  static let rates = 0.95...1.1
  static let toleranceSeconds = 0.5
}
