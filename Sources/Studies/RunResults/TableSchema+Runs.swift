package import Findings

// The tables with a metric in each row, and those that compare a run with measurements.

extension TableSchema {
  /// The columns that say which run a row belongs to.
  package static let runKey: [Field] = [
    .text("scenario", "The name of the scenario."),
    .text("configuration", "The varied keys with their values, or base."),
    .integer("replication", "The number of the run, from 0; each has other random numbers."),
  ]

  private static let metricKey: [Field] = [
    .text("component", "The part of the platform."),
    .text("entity", "The site, cache, vendor, node or device, or all for their total."),
    .text("metric", "The name of the metric; `simrun metrics` explains each."),
    .text("unit", "Its unit; empty for ratios and counts."),
  ]

  package static let metricValue = metricKey + [Field.number("value", "Its value; empty if nothing was observed.")]

  package static let windowEnd = Field.number("t_s", "The end of the window, since the start of the run.")

  /// The end of a window by the scenario's clock.
  package static let dayAndTime: [Field] = [
    .integer("day", "The day on which the window ends, from 1; with a table of sessions, the day of that record."),
    Field("time_of_day", .time, "The time of day at which it ends, by the scenario's clock."),
  ]

  package static let summary = TableSchema(
    "summary", "the metrics of the platform and its parts, without the warm-up",
    notes: "In a comparison, it has the first runs of each design, without the extra runs of the finalists.",
    fields: [Field.integer("seed", "The seed of the run.")] + metricValue)

  package static let timeseries = TableSchema(
    "timeseries", "the metrics of every time window, with the warm-up",
    notes: "For example, the viewers are the metric concurrency of the entity all.",
    fields: [windowEnd] + metricValue + dayAndTime)

  private static let measuredAndSimulated: [Field] = [
    .number("measured", "The measured value."), .number("simulated", "The mean of the replications."),
  ]

  private static let differences: [Field] = [
    .number("half_width_95", "Half the width of the 95 % interval of that mean."),
    .number("difference", "Simulated minus measured."),
    .number("relative_difference", "The difference over the measured value."),
    .number("difference_half_width_95", "Half the width of the 95 % interval of the difference."),
  ]

  package static let against = TableSchema(
    "against", "measured and simulated values", notes: "It is written by `run --against`.",
    fields: metricKey + measuredAndSimulated + differences)

  package static let againstSeries = TableSchema(
    "against_timeseries", "measured and simulated values of every time window",
    notes: "It is written by `run --against`.",
    fields: Array([[windowEnd], metricKey, measuredAndSimulated, dayAndTime].joined()))

  package static let againstParameters = TableSchema(
    "against_parameters", "the settings that could explain the difference from the measurements",
    fields: [
      .text("parameter", "The scenario key."),
      .number("factor", "The factor on its value that brings the run closest to the measurements."),
      .number("explained_share", "The share of the squared differences that this row and those before it remove."),
    ])
}
