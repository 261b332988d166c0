import PlatformCore

/// What one cache or one tier did on one day of a run of the caches.
package struct CacheDay: Sendable {
  var cache = CacheTally()
  var fillBytes: Int64 = 0
  /// At the end of the day.
  var residentBytes = 0.0
  var diskBytes = 0.0

  static func + (left: CacheDay, right: CacheDay) -> CacheDay {
    var sum = left
    sum.cache.add(right.cache)
    (sum.fillBytes, sum.residentBytes) = (left.fillBytes + right.fillBytes, left.residentBytes + right.residentBytes)
    sum.diskBytes += right.diskBytes
    return sum
  }
}

/// The caches of one tier, day by day.
package struct DayMetrics: MetricGroup {
  package typealias Subject = CacheDay

  package let hitRatio: Measure<CacheDay>
  package let byteHitRatio: Measure<CacheDay>
  package let fetchedBytes: Measure<CacheDay>
  package let fillBytes: [Measure<CacheDay>]
  package let writtenBytes: Measure<CacheDay>
  package let occupancy: Measure<CacheDay>

  /// - Parameter tier: `edge`, `regional` or `shield`; the last two begin the names of their metrics.
  init(_ tier: String) {
    let (prefix, tables) = (tier == "edge" ? "" : "\(tier)_", [.series, .eachSeries] as MetricTables)
    hitRatio = Measure("\(prefix)daily_hit_ratio", "daily \(tier) hit ratio", better: .more, in: .eachSeries) {
      Double($0.cache.hits) / Double($0.cache.requests)
    }
    let ratio: @Sendable (CacheDay) -> Double = { Double($0.cache.hitBytes) / Double($0.cache.requestedBytes) }
    let (name, phrase) = ("\(prefix)daily_byte_hit_ratio", "daily \(tier) byte hit ratio")
    byteHitRatio =
      tier == "edge"
      ? Measure(
        name, phrase, better: .more, in: tables, .comparedOverTime, .chart(.dailyHitRatio, as: tier),
        .chart(.dailySiteHitRatio),
        value: ratio)
      : Measure(name, phrase, better: .more, in: tables, .chart(.dailyHitRatio, as: tier), value: ratio)
    fetchedBytes = Measure(
      "\(prefix)daily_fetched_bytes", "bytes fetched by the \(tier) tier in a day", unit: "bytes", better: .less,
      in: tables,
      .chart(.dailyWrites, as: "fetched, \(tier)")
    ) { Double($0.cache[.fetchedBytes]) }
    let fills = Measure<CacheDay>(
      "daily_fill_bytes", "bytes pre-positioned in a day", unit: "bytes", in: tables,
      .chart(.dailyWrites, as: "filled, edge")
    ) { Double($0.fillBytes) }
    fillBytes = tier == "edge" ? [fills] : []
    writtenBytes = Measure(
      "\(prefix)daily_written_bytes", "bytes written to \(tier) disks in a day", unit: "bytes", better: .less,
      in: tables,
      .chart(.dailyWrites, as: "written, \(tier)")
    ) { Double($0.cache[.writtenBytes] + $0.fillBytes) }
    occupancy = Measure(
      "\(prefix)disk_occupancy", "occupancy of the \(tier) disks", in: tables, .chart(.occupancy, as: tier)
    ) { $0.residentBytes / $0.diskBytes }
  }
}

/// The caches that had not warmed up when the measured period began.
package struct ColdCaches: Sendable {
  /// Those whose disks were still filling, and the occupancy of the one that needs the longest pre-warming.
  var unfilled = 0
  var occupancy = Double.nan
  /// By tier: the rise of the daily byte hit ratio.
  var rises: [String: Double] = [:]
  /// The history and warm-up that would be enough.
  var neededDays = 0.0
  /// The share of the requested bytes that went into empty disk space on the days of the bill.
  var billedGrowth = Double.nan
}

/// The warning of cold caches.
package struct ColdCacheMetrics: MetricGroup {
  package typealias Subject = ColdCaches

  package let unfilled = Measure<ColdCaches>(
    "cold_caches", "caches whose disks were still filling when the measured period began",
    .line(.coldCache, "{} disk{s} had not filled in the warm-up"), .quietAtZero
  ) { Double($0.unfilled) }
  package let occupancy = Measure<ColdCaches>(
    "cold_disk_occupancy", "occupancy at that time of the disk that needs the longest pre-warming",
    in: [.summary, .eachSummary], .namesParts
  ) { $0.occupancy }
  package let rises = ["edge", "regional", "shield"].map { tier in
    Measure<ColdCaches>(
      "\(tier)_hit_ratio_rise", "rise of the daily \(tier) byte hit ratio, from one quarter of the days to the last",
      unit: "points",
      .line(.coldCache, "the daily \(tier) hit ratio still rose by {}")
    ) { ($0.rises[tier] ?? .nan) * 100 }
  }
  package let neededDays = Measure<ColdCaches>(
    "history_needed_days", "estimate of the pre-warming and warm-up that the caches need", unit: "d",
    in: [.summary, .eachSummary],
    .line(.coldCache, "{where} needs about {} of pre-warming"), .quietAtZero,
    .namesParts
  ) { $0.neededDays }
  package let billedGrowth = Measure<ColdCaches>(
    "cold_billed_share", "share of a tier's requested bytes that filled empty disk space on the billed days",
    .line(.coldCache, "on the billed days {} of a tier's requested bytes still filled empty disks")
  ) { $0.billedGrowth }
}
