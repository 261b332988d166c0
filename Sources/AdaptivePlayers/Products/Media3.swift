// Media3 1.11 in numbers. What it does with them stands in HeadroomRule.swift, PlayerProducts.swift and LiveProducts.swift.

package import SimEngine

/// Constants of Media3 1.11 with its default settings, each with the class that it comes from.
package enum Media3 {
  /// The estimate before the first measurement, in kbit/s: that of Wi-Fi and Ethernet in the United States, which is also
  /// that of an unknown country (DefaultBandwidthMeter.java, `DEFAULT_INITIAL_BITRATE_ESTIMATES_WIFI`).
  static let initialKbps = 2400.0
  /// The target size of the buffer: 2000 blocks of 64 KiB for video and 200 for audio (DefaultLoadControl.java).
  static let bufferBytes: Int64 = 2200 * 64 * 1024

  /// It switches down only below this level (AdaptiveTrackSelection.java, `DEFAULT_MAX_DURATION_FOR_QUALITY_DECREASE_MS`).
  static let fallBufferMs = 25_000.0

  // MARK: Live

  /// The delay on a DASH stream that states none (DashMediaSource.java, `DEFAULT_FALLBACK_TARGET_LIVE_OFFSET_MS`).
  private static let fallbackDelay = SimDuration.seconds(30)
  /// The distance that it keeps from the start of the time-shift window (DashMediaSource.java, `minLiveStartPositionUs`).
  private static let windowMargin = SimDuration.seconds(5)

  /// That delay within a time-shift window.
  package static func fallbackDelay(window: SimDuration) -> SimDuration {
    min(fallbackDelay, window - min(windowMargin, window / 2))
  }

  /// The playback rates, and their change for each second of distance to the target (DefaultLivePlaybackSpeedControl.java).
  static let rates = 0.97...1.03
  static let ratePerSecond = 0.1
  /// Within this distance, in seconds, the rate is 1 (`DEFAULT_MAX_LIVE_OFFSET_ERROR_MS_FOR_UNIT_SPEED`).
  static let toleranceSeconds = 0.02
  /// The shortest time between two changes of the rate (`DEFAULT_MIN_UPDATE_INTERVAL_MS`).
  static let rateInterval = SimDuration.seconds(1)
  /// Target durations after which an unchanged playlist is an error (DefaultHlsPlaylistTracker.java,
  /// `DEFAULT_PLAYLIST_STUCK_TARGET_DURATION_COEFFICIENT`).
  static let stuckTargetDurations = 3.5
}
