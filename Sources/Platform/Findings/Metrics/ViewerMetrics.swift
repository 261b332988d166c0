package import PlatformCore
import PlayerModel
import SimEngine

/// Who came, who stayed, and who left unserved.
package struct ViewerMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let sessionsStarted = Measure<SiteSpan>(
    "sessions_started", "sessions that reached the first frame", better: .more
  ) {
    Double($0.totals.starts)
  }
  package let earlierSessions = Measure<SiteSpan>(
    "sessions_earlier", "sessions already playing when measurement began"
  ) { Double($0.earlierSessions) }
  package let sessionsWatched = Measure<SiteSpan>(
    "sessions_watched", "sessions that ended normally", better: .more
  ) {
    Double($0.totals.completions)
  }
  package let beforeRelease = Measure<SiteSpan>(
    "sessions_before_release", "sessions that arrived before their title's release"
  ) { Double($0.totals.arrivedEarly) }
  package let leftAtStartup = Measure<SiteSpan>(
    "left_at_startup", "sessions abandoned before video start", better: .less, in: [.summary, .series, .players],
    .comparison,
    .line(.lostViewers, "{} before video start"), .chart(.abandonment, as: "before video start"), .samplingError
  ) { Double($0.totals.lostAtStartup) }
  package let startFailures = Measure<SiteSpan>(
    "video_start_failure_share", "share of starts that ended with a fatal error (video start failures)",
    better: .less,
    .comparison, .line(.neverPlayed, "{} video start failures"), .samplingError
  ) { Double($0.totals.startFailures) / Double($0.totals.starts + $0.totals.lostAtStartup) }
  package let exitsBeforeStart = Measure<SiteSpan>(
    "exit_before_start_share",
    "share of starts that the viewer abandoned without an error (exits before video start)",
    better: .less, .comparison, .line(.neverPlayed, "{} exits before video start"), .samplingError
  ) { Double($0.totals.lostAtStartup - $0.totals.startFailures) / Double($0.totals.starts + $0.totals.lostAtStartup) }
  package let leftInStall = Measure<SiteSpan>(
    "left_in_stall", "sessions abandoned while rebuffering", better: .less, in: [.summary, .series, .players],
    .comparison,
    .line(.lostViewers, "{} while rebuffering"), .chart(.abandonment, as: "while rebuffering"), .samplingError
  ) { Double($0.totals.lostInStall) }
  package let leftAfterJump = Measure<SiteSpan>(
    "left_after_jump", "sessions abandoned after a seek", better: .less, in: [.summary, .series, .players],
    .line(.lostViewers, "{} after a seek"), .chart(.abandonment, as: "after a seek"), .samplingError, .quietAtZero
  ) { Double($0.totals.lostAfterJump) }
  package let concurrencyMean = Measure<SiteSpan>(
    "concurrency_mean", "mean concurrent viewers", in: [.summary, .eachSummary]
  ) { $0.totals.sessionNs / 1e9 / $0.seconds }
  package let concurrencyPeak = Measure<SiteSpan>(
    "concurrency_peak", "peak concurrent viewers", in: [.summary, .eachSummary],
    .line(.viewers, "peak {} concurrent")
  ) { Double($0.concurrencyPeak) }
  package let wholeConcurrencyPeak = Measure<SiteSpan>(
    "concurrency_peak_whole", "peak concurrent viewers, scaled to the whole platform", in: .summary,
    .line(.viewers, "{} on the whole platform"), when: { $0.wholeConcurrencyPeak != nil }
  ) { $0.wholeConcurrencyPeak ?? .nan }

  package let concurrency = Measure<SiteSpan>(
    "concurrency", "concurrent viewers", in: [.series, .eachSeries], .chart(.concurrency, as: "watching")
  ) { $0.totals.sessionNs / 1e9 / $0.seconds }
  package let arrivals = Measure<SiteSpan>(
    "arrivals_per_s", "arrival rate", unit: "1/s", in: .series, .chart(.arrivals, as: "arriving")
  ) { Double($0.totals.arrivals) / $0.seconds }
  package let leaving = Measure<SiteSpan>(
    "left_per_s", "abandonment rate", unit: "1/s", in: .series, .chart(.arrivals, as: "abandoning")
  ) { Double($0.totals.lostAtStartup + $0.totals.lostInStall + $0.totals.lostAfterJump) / $0.seconds }

  package let offsetReadTime = Measure<SiteSpan>(
    "offset_read_mean_ms", "mean time to read a resume position", unit: "ms", better: .less,
    in: [.summary, .series], when: { $0.storesPositions }
  ) { Double($0.totals.offsetReadNs) / 1e6 / Double($0.totals.offsetReads) }
  package let failedOffsetReads = Measure<SiteSpan>(
    "offset_reads_failed", "failed reads of resume positions", better: .less, in: [.summary, .series],
    when: { $0.storesPositions }
  ) { $0.positions.failedReads }
  package let failedOffsetWrites = Measure<SiteSpan>(
    "offset_writes_failed", "failed writes of resume positions", better: .less, when: { $0.storesPositions }
  ) { $0.positions.failedWrites }
  package let unsavedPositions = Measure<SiteSpan>(
    "positions_unsaved_share", "share of resume positions that were not saved", better: .less,
    when: { $0.storesPositions }, value: { $0.positions.failedWrites / $0.positions.writes })
  package let missedPositions = Measure<SiteSpan>(
    "positions_missed_share", "share of sessions whose resume position was not found", better: .less,
    when: { $0.storesPositions }, value: { $0.positions.failedReads / $0.positions.reads })

  package let returns = Measure<SiteSpan>(
    "sessions_returned", "sessions of viewers who had given up and tried again",
    when: { $0.hasReturns }, value: { Double($0.totals.returns) })
  package let returnedViewers = Measure<SiteSpan>(
    "viewers_returned", "viewers who gave up, came back, and did not leave for good",
    when: { $0.hasReturns }, value: { Double($0.totals.people.all.returned) })
  package let leftForGood = Measure<SiteSpan>(
    "left_for_good", "viewers who gave up and do not try again", better: .less, .comparison, .samplingError,
    when: { $0.hasReturns }, value: { Double($0.totals.people.all.lost) })
  package let leftAtStartupForGood = Measure<SiteSpan>(
    "left_at_startup_for_good", "viewers who gave up for good, and whose video never started", better: .less,
    when: { $0.hasReturns }, value: { Double($0.totals.people.neverPlayed) })
  package let returning = Measure<SiteSpan>(
    "returns_per_s", "arrival rate of viewers who try again", unit: "1/s", in: .series,
    .chart(.arrivals, as: "returning"),
    when: { $0.hasReturns }, value: { Double($0.totals.returns) / $0.seconds })
}

/// Sessions by class of devices and together.
package struct ArrivalMetrics: MetricGroup {
  package typealias Subject = DeviceCounters

  package let sessions = Measure<DeviceCounters>(
    "sessions", "sessions", in: [.summary, .devices, .players], .line(.viewers, "{} sessions"), .chart(.deviceSessions)
  ) { Double($0.arrivals) }
}

/// How long viewers wait for the first frame.
package struct StartupDelayMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let mean = Measure<SiteSpan>(
    "startup_mean_s", "mean start-up time", unit: "s", better: .less, in: [.summary, .series, .players],
    .comparedOverTime,
    .chart(.startup, as: "mean"), .chart(.playerStartup), .samplingError
  ) { Double($0.totals.startupNs) / 1e9 / Double($0.totals.starts) }
  package let median = Measure<SiteSpan>(
    "startup_p50_s", "median start-up time", unit: "s", better: .less, .comparison, .line(.startup, "p50 {}"),
    .samplingError
  ) { $0.startupDelays.quantile(0.5) }
  package let late = Measure<SiteSpan>(
    "startup_p95_s", "p95 start-up time", unit: "s", better: .less, .comparison,
    .line(.startup, "p95 {}"), .samplingError
  ) { $0.startupDelays.quantile(0.95) }
  package let latest = Measure<SiteSpan>(
    "startup_p99_s", "p99 start-up time", unit: "s", better: .less, .samplingError
  ) { $0.startupDelays.quantile(0.99) }
}

/// What viewers got to see, for the whole platform, a site or a class of devices.
package struct PlaybackMetrics: MetricGroup {
  package typealias Subject = DeviceCounters

  package let rebufferRatio = Measure<DeviceCounters>(
    "rebuffer_ratio", "rebuffering", better: .less, in: [.summary, .series, .eachSummary, .devices, .players],
    .comparison,
    .ranked(.stalls), .comparedOverTime,
    .line(.rebuffering, "{} of the time"), .chart(.rebuffering, as: "stalled"),
    .chart(.deviceRebuffering), .chart(.playerRebuffering), .samplingError
  ) { Double($0.stallNs) / (Double($0.stallNs) + Double($0.playNs)) }
  package let meanBitrate = Measure<DeviceCounters>(
    "mean_bitrate_kbps", "mean bit rate", unit: "kbit/s", better: .more,
    in: [.summary, .series, .eachSummary, .devices, .players],
    .comparison, .comparedOverTime, .line(.bitrate, "{} on average"),
    .chart(.bitrate, as: "mean"), .chart(.deviceBitrate), .chart(.playerBitrate), .samplingError
  ) { $0.playedKbit / (Double($0.playNs) / 1e9) }
  /// P.1203 of every session that was seen, without its random forest.
  package let opinion = Measure<DeviceCounters>(
    "mos", "mean opinion score (MOS)", better: .more, in: [.summary, .eachSummary, .devices, .players], .comparison,
    .ranked(.quality), .line(.quality, "MOS {}/5"), .chart(.deviceOpinion), .chart(.playerOpinion), .samplingError
  ) { $0.scores / Double($0.ratedSessions) }
  /// On the scale of VMAF, on which the scenario gives it.
  package let pictureQuality = Measure<DeviceCounters>(
    "picture_quality", "estimated video quality (VMAF)", better: .more,
    in: [.summary, .series, .eachSummary, .devices, .players],
    .comparison, .comparedOverTime, .line(.quality, "estimated video quality {}/100"), .chart(.pictureQuality),
    .samplingError,
    .cacheRuns
  ) { PictureScore.quality(opinion: $0.playedScore / (Double($0.playNs) / 1e9)) }
  package let hoursPlayed = Measure<DeviceCounters>(
    "hours_played", "hours watched", unit: "h", better: .more, in: [.summary, .devices, .players], .samplingError
  ) { Double($0.playNs) / 3.6e12 }
}

/// Stalls, downloads and jumps as players meet them.
package struct PlayerMetrics: MetricGroup {
  package typealias Subject = SiteSpan

  package let stalls = Measure<SiteSpan>(
    "stalls_per_hour", "stalls per hour", unit: "1/h", better: .less, in: [.summary, .players],
    .line(.rebuffering, "{} stalls per hour"),
    .samplingError
  ) { Double($0.totals.stalls) / $0.hoursPlayed }
  package let switches = Measure<SiteSpan>(
    "switches_per_hour", "quality switches per hour", unit: "1/h", better: .less, in: [.summary, .players], .comparison,
    .line(.bitrate, "{} switches per hour"), .samplingError
  ) { Double($0.totals.switches) / $0.hoursPlayed }
  package let downloadMedian = Measure<SiteSpan>(
    "download_p50_s", "median segment download time", unit: "s", better: .less
  ) { $0.downloadTimes.quantile(0.5) }
  package let downloadLate = Measure<SiteSpan>(
    "download_p95_s", "p95 segment download time", unit: "s", better: .less
  ) { $0.downloadTimes.quantile(0.95) }
  package let downloadLatest = Measure<SiteSpan>(
    "download_p99_s", "p99 segment download time", unit: "s", better: .less
  ) { $0.downloadTimes.quantile(0.99) }
  package let abandonedDownloads = Measure<SiteSpan>(
    "abandoned_downloads", "abandoned downloads", better: .less
  ) {
    Double($0.totals.abandonedDownloads)
  }
  package let abandonedBytes = Measure<SiteSpan>(
    "abandoned_bytes", "bytes of abandoned downloads", unit: "bytes", better: .less
  ) {
    Double($0.totals.abandonedBytes)
  }
  /// What players' estimates owe to the cache.
  package let hitPollution = Measure<SiteSpan>(
    "hit_pollution", "bias that cache hits add to the throughput estimate for misses"
  ) {
    $0.hitForecast.ratio / $0.missForecast.ratio
  }
  package let seeks = Measure<SiteSpan>(
    "seeks_per_hour", "seeks per hour", unit: "1/h", .chart(.seeks, as: ""), .samplingError, .quietAtZero
  ) { Double($0.totals.seeks) / $0.hoursPlayed }
  package let seekWait = Measure<SiteSpan>(
    "seek_wait_mean_s", "mean wait after a seek", unit: "s", better: .less, .chart(.seekWait, as: ""), .samplingError,
    .quietAtZero
  ) { Double($0.totals.seekNs) / 1e9 / Double($0.totals.awaitedSeeks) }
}

/// What players expected of downloads, those that the edge had (`hits`) and those that it fetched (`misses`) apart.
package struct ForecastMetrics: MetricGroup {
  package typealias Subject = ForecastSpan

  package let ratio = Measure<ForecastSpan>(
    "download_forecast_ratio", "predicted download time relative to the actual one", in: .eachSummary,
    .chart(.downloadForecast)
  ) { $0.ratio }
}

/// Time that players expected of downloads, and that these took.
package struct ForecastSpan: Sendable {
  let forecastNs: Int128
  let downloadNs: Int128

  var ratio: Double { Double(forecastNs) / Double(downloadNs) }
}

extension SiteSpan {
  /// Downloads that the edge had.
  var hitForecast: ForecastSpan {
    ForecastSpan(forecastNs: totals.hitForecastNs, downloadNs: totals.hitDownloadNs)
  }
  /// Downloads that the edge had to fetch.
  var missForecast: ForecastSpan {
    ForecastSpan(forecastNs: totals.missForecastNs, downloadNs: totals.missDownloadNs)
  }
}
