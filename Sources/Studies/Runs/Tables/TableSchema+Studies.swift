package import Findings

// The tables of comparisons, of searches and of `headroom`.

extension TableSchema {
  private static let designNote = "A column for each varied key follows, named by that key."

  /// The columns of the ranked metrics stand before `cure_per_month`.
  package static let ranking = TableSchema(
    "ranking", "the designs, the best first, with their cost and main metrics",
    notes: "The ranked metrics, such as cost_per_month, stand before cure_per_month, and the results of a varied back "
      + "end after upgrade. \(designNote) The figures are "
      + "those of the summary: they include the extra runs of the finalists, and the other designs are scaled to keep "
      + "their distance from these. Bounds come last, without a rank.",
    fields: [
      .integer("rank", "The position in the ranking, from 1."),
      .text("configuration", "The varied keys with their values."),
      .integer("is_baseline", "1 for the design that compare.csv takes differences from."),
      .integer("is_scenario", "1 for today's design."),
      .integer("is_contender", "1 for the best design, and for those that are not significantly worse."),
      .text("ranked_by", "The metric that decides on the order."),
      .text("objection", "Why the design is not recommended."),
      .number("cure_per_month", "The cost of the upgrade, for a design that is over a limit."),
      .number("ranked_cost_per_month", "The bill plus the upgrade, which a ranking by cost compares."),
      .text("upgrade", "The exceeded limits, and what to add."),
    ])

  private static let ofComparison: [Field] = [
    .text("metric", "The name of the metric; `simrun metrics` explains each."),
    .text("unit", "Its unit; empty for ratios and counts."),
    .text("configuration", "The varied keys with their values."),
    .integer("n", "The number of replications."),
    .number("mean", "The mean of the replications."),
    .number("half_width_95", "Half the width of its 95 % interval."),
    .number("baseline", "The mean of the baseline."),
    .number("difference", "The mean difference from the baseline."),
    .number("difference_half_width_95", "Half the width of its 95 % interval, not corrected for several comparisons."),
    .number("relative_difference", "The difference over the baseline."),
    .number("variance_reduction", "The share of the variance that using the same viewers in both removes."),
    .number("p_holm", "The p-value of the difference, with Holm's correction."),
    .text("component", "The part of the platform that the metric belongs to."),
  ]

  package static let compare = TableSchema(
    "compare", "every metric of every design, against the baseline",
    notes: "It covers the first runs of each design, which are those of summary.csv. Its costs can therefore differ "
      + "from those of ranking.csv, which include the extra runs of the finalists. \(designNote)",
    fields: ofComparison)

  package static let baseline = TableSchema(
    "baseline", "every metric against an earlier result", notes: "It is written by `run --baseline-dir`.",
    fields: ofComparison)

  package static let assumption = Field.text(
    "assumption", "The varied assumptions that the row holds for, if there are any.")
  private static let winner = Field.text("configuration", "The recommended design.")

  package static let breakEven = TableSchema(
    "break_even", "the prices at which the winner changes", notes: "It covers the same runs as ranking.csv.",
    fields: [
      assumption, winner,
      .text("price", "The scenario key of the price."),
      .number("value", "The present price."),
      .number("low", "The price below which another design wins."),
      .text("winner_below", "That design."),
      .number("high", "The price above which another design wins."),
      .text("winner_above", "That design."),
      .number("no_saving_at", "The price at which the winner costs as much as the reference."),
      .text("unit", "The unit of these prices."),
      .integer("is_assumed", "1 if the price is an assumption."),
      .number("replications", "The fewest runs that one of the two limits rests on."),
    ])

  package static let stress = TableSchema(
    "stress", "the winner under other assumptions", notes: "It is written by `compare --stress`.",
    fields: [
      assumption,
      .text("stress", "The assumption that was changed, such as half-audience."),
      winner,
      .text("reference", "The design that savings are measured against."),
      .text("result", "Whether the recommended design wins, ties or loses."),
      .text("winner", "The best finalist under this assumption."),
      .text("objection", "What speaks against the recommended design here."),
      .number("saving_per_year", "What the recommended design saves against the reference."),
      .number("half_width_95", "Half the width of the 95 % interval of that saving.", unit: "$ a year"),
      .number("regret_per_year", "What the best finalist saves beyond that."),
      .number("cure_per_month", "The cost of the equipment that would remove the objection."),
    ])

  private static let ofExtraRun: [Field] = [
    .text("stress", "The assumption that was changed; empty for a repetition."),
    .text("input", "A checksum of what the run was made from."),
  ]

  package static let extraRuns = TableSchema(
    "recommendation_runs", "the metrics of the extra runs behind a recommendation",
    notes:
      "These are repetitions of the finalists, the winner's players, stress tests, and today's design if it was not compared.",
    fields: runKey + ofExtraRun + metricValue
      + [Field.integer("subsample", "If it is set, the value is the deviation of this subsample.")])

  package static let find = TableSchema(
    "find", "the values that a search tried", notes: "It is written by `run --find`.",
    fields: [
      .text("path", "The scenario key."),
      .text("value", "Its value."),
      .text("metric", "The metric of the condition."),
      .integer("n", "The number of replications."),
      .number("mean", "The mean of the metric."),
      .number("half_width_95", "Half the width of its 95 % interval."),
      .integer("keeps", "1 if the mean meets the condition."),
    ])

  package static let placement = TableSchema(
    "placement", "the files that hot-title placement adds, keeps and removes in the coming night",
    fields: [
      .text("site", "The name of the site."),
      .text("title", "The title's name in your table of titles, or its number in a generated catalog."),
      .text("rendition", "Its name in the log or in catalog.rendition_names, or else its bit rate, such as 3000k."),
      .integer("bytes", "The simulated size of all its segments.", unit: "bytes"),
      .text(
        "action",
        "add, keep or remove, against the previous plan; on generated demand, against the simulated night before."),
      .integer("server", "The server of that site, from 0."),
      .text("path", "The decoded prefix of the paths of its segments; empty if no access log gives one."),
      .text(
        "night",
        "The date of the morning after the recorded workload; a checksum if that has no date, and empty without one."),
    ])

  package static let headroom = TableSchema(
    "headroom", "the peaks of every link, and what to add",
    notes: "It is written by `headroom`. Peaks are five-minute means.",
    fields: [
      .text("link", "The name of the site, cache, vendor or shared link."),
      .text("kind", "edge, provider (a vendor), regional, shield, origin or shared."),
      .number("capacity_gbps", "Today's capacity; empty if it is unlimited."),
      .number("normal_peak_gbps", "The peak without failures."),
      .number("worst_peak_gbps", "The highest demand in any single failure, if no link were too small."),
      .number("worst_utilisation", "The worst peak over today's capacity."),
      .text("worst_failure", "The site, cache or vendor whose failure causes it."),
      .number("worst_t_s", "When it comes, since the start of the run."),
      .number("add_gbps", "The capacity that is missing to meet the target."),
      .number("add_cost_per_month", "The cost of the additional ports or reservation."),
      .number("add_ports_gbps", "The capacity to order, in whole ports."),
      .text("add_ports", "The numbers and sizes of these ports."),
      .text("worst_phase", "Whether the worst peak comes in the outage, or at the return of the failed site."),
      .number("add_servers", "The servers to add."),
      .number("add_disk_bytes", "The disk space to add, for the limit on writes."),
      .number("add_investment", "The purchase price of all upgrades.", unit: "$"),
      .number("add_total_cost_per_month", "The monthly cost of all upgrades."),
      .number("needed_gbps", "The capacity at which the worst peak meets the target."),
    ])

  package static let failures = TableSchema(
    "failures", "what each single failure does with today's links",
    notes: "It is written by `headroom`. The first row is normal operation, and rates are peaks.",
    fields: [
      .text("failure", "The site, cache or vendor that fails."),
      .text("kind", "Its kind, or none."),
      .number("displaced_gbps", "The traffic that has to go elsewhere."),
      .number("overflow_gbps", "The traffic that overflows to a vendor."),
      .number("unserved_gbps", "The demand that nobody serves."),
      .text("busiest_link", "The busiest of the links whose load the failure raises."),
      .number("busiest_utilisation", "Its demand over its capacity."),
      .number("outage_cost", "What vendors bill if this site is down for its busiest hour.", unit: "$"),
      .number("break_even_outages", "The number of such outages a year from which spare capacity costs less."),
    ])
}
