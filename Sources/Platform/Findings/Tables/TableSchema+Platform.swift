// The tables about delivery: the bill, the sites, their viewers, and the failures.

extension TableSchema {
  package static let bill = TableSchema(
    "bill", "the lines of the monthly bill, with quantity, price and cost",
    notes: "Traffic without a price has a row too. In a comparison, it has the first runs of each design.",
    fields: [
      .text("part", "The part of the bill that the line belongs to."),
      .text("item", "What is paid for."),
      .number("tier_above_gb", "The monthly volume above which this price tier applies."),
      .number("quantity", "The billed amount, in the unit that the price refers to."),
      .number("price", "The price, in the unit of price_unit."),
      .text("price_unit", "The currency, and the amount that the price is for."),
      .number("write_off_months", "The time over which a purchase is written off."),
      .number("cost_per_month", "The cost of the line in a month of 30 days."),
      .number("cost_of_period", "Its cost in the measured period.", unit: "$"),
      .text("price_key", "The scenario key of the price."),
      .text("price_source", "given, assumed, default or missing."),
    ])

  package static let sites = TableSchema(
    "sites", "the location and capacity of each edge site", notes: "It is written if the scenario lists its sites.",
    fields: [
      .text("site", "The name of the site."),
      .text("region", "Its region."),
      .number("share", "Its share of the viewers."),
      .number("latitude", "Its latitude.", unit: "degrees"),
      .number("longitude", "Its longitude.", unit: "degrees"),
      .number("link_gbps", "The capacity of its link to the viewers."),
      .integer("disk_bytes", "The size of its cache."),
      .integer("servers", "The number of its servers."),
      .text("regional", "The regional cache that the scenario names for it."),
    ])

  private static let byteHitRatio = Field.number(
    "byte_hit_ratio", "The share of the requested bytes that the edge caches served themselves.")

  package static let audience = TableSchema(
    "audience", "viewer metrics of the platform, each region and each site",
    notes: "It is written for several sites. A viewer counts at the site that serves them, and the platform includes "
      + "those at vendors. A cache-only run leaves the viewer metrics empty.",
    fields: [
      .text("level", "platform, region or site."),
      .text("entity", "The name of the region or site, or all."),
      .text("region", "The region that it belongs to."),
      .integer("sessions", "The sessions that began in the measured period."),
      byteHitRatio,
      .number("edge_utilisation_peak", "The highest utilisation of any of its edge links."),
    ] + ViewerColumn.all.flatMap { [$0.field, $0.errorField] })

  private static let failure: [Field] = [
    .integer("failure", "The position of the failure in 'failures' and then in 'cluster.events', from 0."),
    .text("what", "The kind of failure."),
    .number("start_s", "Its start, since the start of the run."),
    .number("end_s", "Its end, since the start of the run."),
    .text(
      "group", "The affected sites, those receiving their viewers, the other sites, third-party for vendors, or all."),
  ]

  private static let ofIncident: [Field] = [
    .integer("sites", "The number of sites in the group."),
    .text("names", "Their names, separated by semicolons, or all."),
    .text("phase", "before, during or after; each is as long as the failure, as far as the run goes."),
    .number("concurrency_mean", "The mean number of concurrent viewers."),
    .number("edge_gbps", "The mean traffic to viewers."),
    .number("edge_utilisation_peak", "The highest utilisation of an edge link in any window."),
    byteHitRatio,
  ]

  package static let incidents = TableSchema(
    "incidents", "groups of sites before, during and after each failure",
    fields: failure + ofIncident + ViewerColumn.all.map(\.field))

  private static let ofEffect: [Field] = [
    .text(
      "phase",
      "during; after, for a site that returns with an empty disk and for the peaks of a recovery; or whole, for the people of the incident."
    ),
    .text("metric", "What is tested for an effect."),
    .text("unit", "The unit of expected, observed and noise."),
    .number(
      "expected",
      "The value in the 15 windows before the failure, or in as many as the failure lasts. If the unaffected sites got "
        + "worse meanwhile, as in a premiere, it is made worse by as much."),
    .number("observed", "The value in the phase."),
    .number(
      "noise",
      "The larger of two bounds, each at about 99.5 %: the spread of the windows before, and chance among so few "
        + "simulated players."),
    .integer(
      "is_significant",
      "1 if the value is worse by more than the noise, and by enough to matter: for example 2 points of hit ratio, or "
        + "3 % of bit rate."),
    .number(
      "viewers",
      "For a metric that viewers notice, those who were watching there when the failure began. For a metric of the "
        + "start-up, the sessions that began during it."),
    .number("window_s", "The length of the windows in which the value was observed."),
    .number(
      "sampling_half_width_95",
      "For a count of viewers or positions: half the width of the 95 % interval of observed minus expected, as far as it "
        + "comes from sampling the viewers. It is 0 if every viewer had a simulated player."),
    .number(
      "platform_factor",
      "The factor from these counts of viewers to those of the whole platform. It is 1 unless `scale` simulates only "
        + "a part of the platform."),
  ]

  package static let effects = TableSchema(
    "effects", "what each failure changed, and the noise of that metric", fields: failure + ofEffect)

  package static let popularity = TableSchema(
    "popularity", "plays, bytes and hit ratio by popularity rank", notes: "Live channels are left out.",
    fields: [
      .integer("first_rank", "The rank of the most popular title of the band, from 1."),
      .integer("last_rank", "The rank of its least popular title."),
      .integer("plays", "The plays of these titles."),
      .number("play_share", "Their share of all plays."),
      .integer("requested_bytes", "The bytes that viewers requested of them."),
      .number("byte_share", "Their share of all bytes."),
      byteHitRatio,
      .number("hot_play_share", "With routing by title, the share of their plays that went to the hot side."),
    ])

  package static let hotTitles = TableSchema(
    "hot_titles", "the titles that entered and left each hot set at night",
    notes: "It is written with routing by title.",
    fields: [
      .number("t_s", "The time of the change, since the start of the run."),
      .text("site", "The site whose hot set changed."),
      .integer("hot_titles", "The size of the set afterwards."),
      .integer("promoted", "The number of titles that entered it."),
      .integer("demoted", "The number of titles that left it."),
    ])

  package static let subsamples = TableSchema(
    "subsamples", "the spread of the main metrics over subsamples of the viewers and segments",
    notes:
      "It is written if viewers or segments are sampled, and for remedies. The standard errors of a single run come from it.",
    fields: [
      .text("component", "The part of the platform."),
      .text("metric", "The name of the metric, as in summary.csv."),
      .text("unit", "The unit of the deviation."),
      .integer("subsample", "The number of the subsample, from 0."),
      .number("deviation", "The value of the subsample minus the mean of all subsamples."),
    ])
}

extension ViewerColumn {
  fileprivate var field: TableSchema.Field { .number(name, meaning, unit: unit) }

  fileprivate var errorField: TableSchema.Field {
    .number(name + "_se", "The standard error of \(name), where viewers are sampled.", unit: unit)
  }
}
