import PlatformCore

/// How routing by title divided the measured period.
package struct HotTitleSpan: Sendable {
  let playShare: Double
  /// Those of the measured nights, or else of the last night before.
  let changes: [HotSetChange]

  fileprivate func mean(_ count: (HotSetChange) -> Int) -> Double {
    Double(changes.map(count).reduce(0, +)) / Double(changes.count)
  }
}

/// Only in runs in which `cdn.hot_titles` keeps some titles off the edge.
package struct HotTitleMetrics: MetricGroup {
  package typealias Subject = HotTitleSpan

  package let titles = Measure<HotTitleSpan>(
    "hot_titles", "titles in the hot set", .line(.hotTitles, "{} title{s}")
  ) { $0.mean(\.hotTitles) }
  package let playShare = Measure<HotTitleSpan>(
    "hot_play_share", "share of the on-demand plays that were of hot titles", .line(.hotTitles, "{} of the plays")
  ) { $0.playShare }
  package let changes = Measure<HotTitleSpan>(
    "title_side_changes", "titles that enter or leave the hot set in a night",
    .line(.hotTitles, "{} change sides a day")
  ) { $0.mean { $0.promoted + $0.demoted } }
}

/// The places that serve the hot titles, or the rest.
package struct TitleSideSpan: Sendable {
  let plays: Int64
  let totals: SiteCounters
  let monthlyCost: Double
}

/// With the entities `hot` and `rest`, if different places serve them.
package struct TitleSideMetrics: MetricGroup {
  package typealias Subject = TitleSideSpan

  package let plays = Measure<TitleSideSpan>("side_plays", "plays", in: .eachSummary, .cacheRuns) { Double($0.plays) }
  package let bytes = Measure<TitleSideSpan>(
    "side_bytes", "traffic to viewers", unit: "bytes", in: .eachSummary, .cacheRuns
  ) { Double($0.totals.carriedBytes) }
  package let cost = Measure<TitleSideSpan>(
    "side_cost_per_month", "monthly cost", unit: "$", better: .less, in: .eachSummary, .cacheRuns
  ) { $0.monthlyCost }
  package let viewers = ViewerColumn.all.map { column in
    Measure<TitleSideSpan>(
      "side_\(column.name)", column.words, unit: column.unit, better: column.better, in: .eachSummary
    ) { column.value($0.totals) }
  }
}
