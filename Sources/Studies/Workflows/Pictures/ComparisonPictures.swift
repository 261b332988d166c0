import Advice
import Findings
import PageLayout
import Reporting
import Runs
import TextFormats

/// The opening of a comparison: the savings with their intervals, and why the winner wins.
struct ComparisonPictures {
  let savings: Savings
  private let choices: RankedChoices
  private let folder: ResultFolder
  private let timeline: ScenarioTimeline
  /// The designs that are drawn, in the order of the ranking.
  private let designs: [(row: Savings.Row, name: String, tone: Tone)]

  private static let (mostDesigns, mostColumns) = (6, 3)
  /// Byte hit ratios that differ by less agree.
  private static let leastHitDifference = 0.002
  /// The measured period stands for the month if the winner's gain in hit ratio differs by at most this share, or a point.
  private static let periodTolerance = 0.25

  /// `nil` where there is no single decision to draw.
  init?(_ choices: RankedChoices, folder: ResultFolder, timeline: ScenarioTimeline) {
    guard let savings = Savings(choices) else { return nil }
    (self.savings, self.choices, self.folder, self.timeline) = (savings, choices, folder, timeline)
    let required = savings.rows.filter { $0.isWinner || $0.isReference }
    let others = savings.rows.filter { !$0.isWinner && !$0.isReference }.prefix(Self.mostDesigns - required.count)
    var tones: [Tone] = [.green, .orange, .pink, .vermilion, .midBlue]
    designs = (required + others).sorted { $0.place < $1.place }.map { row in
      let role = savings.referenceName.replacing("the ", with: "")
      let name = row.isReference ? (row.words.isEmpty ? role : "\(row.words) (\(role))") : row.words
      return (row, name, row.isReference ? .ink : row.isWinner ? .blue : row.isRuledOut ? .grey : tones.removeFirst())
    }
  }

  /// The winner and what it is set against: the reference, or the runner-up if that wins or has no tables here.
  private var pair: [(row: Savings.Row, name: String, tone: Tone)]? {
    let stored = designs.filter { !folder.runs(of: $0.row.configuration).isEmpty }
    let others = stored.filter { !$0.row.isWinner }
    guard let winner = stored.first(where: \.row.isWinner),
      let other = others.first(where: \.row.isReference) ?? others.first
    else { return nil }
    return [winner, other]
  }

  func pictures() throws -> [Picture] {
    [savingsPicture] + (try [popularity(), billedQuantity()].compactMap(\.self)) + (try cluster())
  }

  // MARK: - Savings

  private func means(_ metric: Metric, of configurations: [String]) -> [Double] {
    configurations.map { MetricSummary(folder: folder, runs: folder.runs(of: $0)).mean(metric) ?? .nan }
  }

  /// The byte hit ratios of the pair in the month, if that decides and the measured period is unlike it.
  private var unlikeMonth: [Double]? {
    guard savings.isMoney, let names = pair?.map(\.row.configuration) else { return nil }
    let (month, period) = (
      means(Metrics.monthCaches.byteHitRatio, of: names), means(Metrics.edge.byteHitRatio, of: names)
    )
    let gain = month[0] - month[1]
    return abs(gain - (period[0] - period[1])) > max(0.01, Self.periodTolerance * abs(gain)) ? month : nil
  }

  private var savingsPicture: Picture {
    let (currency, table, metric) = (choices.results.currency, choices.table(), savings.metric)
    let text = MetricText(metric.name, unit: metric.unit)
    let isMoney = metric.unit == "$"
    let unit = DisplayUnit(
      for: (designs.map { abs($0.row.amount) }.max() ?? 0) * text.factor, in: text.unit == "%" ? "points" : text.unit)
    let factor = isMoney ? 1 : text.factor * unit.factor
    func amount(_ value: Double, digits: Int = 3) -> String {
      isMoney ? currency.text(value, digits: digits) : unit.number(value * text.factor, digits: digits)
    }
    // Columns of the measured period would contradict a ranking by another month.
    let isUnlike = unlikeMonth != nil
    let columns = table.columns.indices.dropFirst().filter { column in
      let heading = table.columns[column]
      return heading.kind == .number && !heading.name.hasPrefix("against ")
        && (!isUnlike || ["cost a month", "with upgrade", "byte hit ratio", "origin a month"].contains(heading.name))
        && Set(designs.map { table.rows[$0.row.place][column].text }).count > 1
    }.prefix(Self.mostColumns)
    let rows = designs.map { design in
      let (row, cells) = (design.row, table.rows[design.row.place])
      var drawn = ForestChart.Row(
        design.name, row.amount * factor,
        interval: row.halfWidth.map { (row.amount - $0) * factor...(row.amount + $0) * factor },
        bar: design.tone)
      let saving =
        amount(row.amount) + (row.halfWidth.map { " ± \(amount($0, digits: 2))" } ?? "")
        + (isMoney || unit.name.isEmpty ? "" : " \(unit.name)")
      drawn.cells = [row.isReference ? "" : saving] + columns.map { cells[$0].text }
      (drawn.isMarked, drawn.note) = (
        row.isWinner, cells.last.map { $0.text.isEmpty ? "" : "\(design.name): \($0.text)" } ?? ""
      )
      return drawn
    }
    let change = metric.better == .less ? "reduction" : "increase"
    let what = savings.isMoney ? "saving a year" : "\(change) in \(savings.words)"
    let chart = ForestChart(
      "", axis: ChartAxis(what, unit: isMoney ? currency.symbol : unit.name), rows: rows,
      columns: [savings.isMoney ? "saving" : change] + columns.map { table.columns[$0].name })
    let intervals = designs.map(\.row).filter { $0.halfWidth != nil }
    let single = intervals.filter { $0.runs == 1 }
    let notes = [
      single.isEmpty
        ? nil
        : single.count == intervals.count
          ? "The intervals cover only the sampling error of one run."
          : "For \(single.map(\.words).joined(separator: " and ")), the interval covers only the sampling error of one run.",
      savings.rows.count > designs.count
        ? "\(savings.rows.count - designs.count) more designs are in the ranking below." : nil,
    ]
    return Picture(
      "savings",
      "\(what.capitalisedFirst) against \(savings.referenceName)" + (intervals.isEmpty ? "" : ", with 95 % intervals"),
      caption: notes.compactMap(\.self).joined(separator: " "), chart,
      data: [Savings.schema.fileName, RankedChoices.fileName].filter(folder.contains))
  }

  // MARK: - Popularity

  /// Steps as wide as their share of the bytes, so that the shaded area is the gain in hit ratio.
  private func popularity() throws -> Picture? {
    guard let pair, unlikeMonth == nil else { return nil }
    let file = TableSchema.popularity.fileName
    let records = try folder.records(file)
    func bands(_ row: Savings.Row) -> [[TableRecord]] {
      records.filter { $0["configuration"] == row.configuration }.grouped(by: "first_rank")
    }
    let (own, other) = (bands(pair[0].row), bands(pair[1].row))
    let shares = other.map { Double.maximum(0, $0.mean("byte_share")) }
    let ends = shares.indices.map { shares[...$0].reduce(0, +) }
    func hasSameRanks(_ bands: [[TableRecord]]) -> Bool {
      bands.map { $0[0]["first_rank"] } == other.map { $0[0]["first_rank"] }
    }
    guard let total = ends.last, total > 0, hasSameRanks(own) else { return nil }
    let gains = shares.indices.map { shares[$0] * (own[$0].mean("byte_hit_ratio") - other[$0].mean("byte_hit_ratio")) }
      .map { $0.isFinite ? $0 : 0 }
    guard gains.reduce(0, { $0 + abs($1) }) >= Self.leastHitDifference else { return nil }
    func line(_ design: (row: Savings.Row, name: String, tone: Tone), _ form: LineChart.Series.Form) -> LineChart.Series
    {
      let points = zip(ends, bands(design.row)).map { ChartPoint($0, 100 * $1.mean("byte_hit_ratio")) }
      return LineChart.Series(design.name, windows: points, start: 0).drawn(in: design.tone, as: form)
    }
    let rest = designs.filter { design in
      !pair.contains { $0.row.place == design.row.place } && hasSameRanks(bands(design.row))
    }
    let lines = [line(pair[1], .dashedLine), line(pair[0], .line)]
    func rank(_ band: Int, _ column: String) -> String {
      DisplayNumber.grouped(other[band].mean(column)).replacing("\u{202F}", with: ",")
    }
    var axis = ChartAxis("title rank; a step is as wide as its share of the bytes", range: 0...total)
    axis.namedTicks = ends.indices.map { (ends[$0], rank($0, "last_rank")) }
    var chart = LineChart(
      "", x: axis, y: ChartAxis("edge byte hit ratio", unit: "%", range: 0...100),
      series: rest.map { line($0, .thinLine) } + lines, height: 180)
    chart.shadedGap = (lines[1], lines[0])
    // The consecutive ranks on which the winner gains most, and those on which it loses most.
    let clauses = [(1.0, "gains"), (-1.0, "loses")].compactMap { sign, verb -> String? in
      let runs = gains.indices.split { sign * gains[$0] < Self.leastHitDifference / 2 }
      guard let run = runs.max(by: { abs(gains[$0].reduce(0, +)) < abs(gains[$1].reduce(0, +)) }),
        let first = run.first, let last = run.last
      else { return nil }
      let ranks = [rank(first, "first_rank"), rank(last, "last_rank")]
      let points = DisplayNumber.fixed(100 * abs(gains[run].reduce(0, +)), decimals: 1)
      return "\(verb) \(points) points on "
        + (ranks[0] == ranks[1] ? "rank \(ranks[0])" : "ranks \(ranks[0]) to \(ranks[1])")
    }
    guard !clauses.isEmpty else { return nil }
    return Picture(
      "hits-by-popularity", "Hits by popularity",
      caption:
        "Against \(pair[1].name), \(pair[0].name) \(clauses.joined(separator: ", and ")). The shaded area is that difference.",
      chart, data: [file])
  }

  // MARK: - The bill

  /// The line of the bill whose cost differs most: over time if it is traffic that the run has for whole days.
  private func billedQuantity() throws -> Picture? {
    guard savings.isMoney, let pair else { return nil }
    let file = TableSchema.bill.fileName
    let lines = try folder.records(file).filter { !$0["price_key"].isEmpty }.grouped(by: "part", "item")
    func sums(_ column: String, _ rows: [TableRecord]) -> [Double] {
      pair.map { design in
        let own = rows.filter { $0["configuration"] == design.row.configuration }
        return own.reduce(0) { $0 + ($1.number(column) ?? 0) } / Double(folder.runs(of: design.row.configuration).count)
      }
    }
    func saved(_ rows: [TableRecord]) -> Double { sums("cost_per_month", rows).reduce(0) { $1 - $0 } }
    guard let line = lines.max(by: { abs(saved($0)) < abs(saved($1)) }), abs(saved(line)) >= 0.01 else { return nil }
    let (item, quantities) = (line[0]["item"], sums("quantity", line))
    let unit = ["Mbit/s", "Gbit/s", "GB", "TB"].first { line[0]["price_unit"].contains("per \($0)") } ?? ""
    let texts = quantities.map { DisplayNumber.amount($0, unit) }
    let title = "The bill differs most in \(item): \(texts[0]) instead of \(texts[1])"
    let differing = lines.count { abs(saved($0)) >= 0.01 * abs(saved(line)) }
    let caption = differing == 1 ? "The other parts of the bill are about the same." : ""
    if let chart = traffic(billedAs: line[0], pair, levels: unit == "Mbit/s" ? quantities : nil) {
      return Picture("billed-quantity", title, caption: caption, chart, data: ["timeseries.csv", file])
    }
    let shown = DisplayUnit(for: quantities.max() ?? 0, in: unit)
    let rows = pair.indices.map { index in
      var row = ForestChart.Row(
        pair[index].name, quantities[index] * shown.factor, bar: pair[index].row.isReference ? .grey : pair[index].tone)
      row.cells = [texts[index], choices.results.currency.text(sums("cost_per_month", line)[index])]
      return row
    }
    let chart = ForestChart(
      "", axis: ChartAxis("\(item), billed a month", unit: shown.name), rows: rows, columns: ["billed", "cost a month"])
    return Picture("billed-quantity", title, caption: caption, chart, data: [file])
  }

  /// - Parameter levels: the billed rates of the whole platform in Mbit/s.
  private func traffic(
    billedAs line: TableRecord, _ pair: [(row: Savings.Row, name: String, tone: Tone)], levels: [Double]?
  ) -> TimelineChart? {
    let metrics: [CostPart: (Metric, String)] = [
      .originTransit: (Metrics.origin.traffic, "Origin traffic"),
      .backbone: (Metrics.upstream.traffic, "Upstream traffic of the edge"),
      .peering: (Metrics.edgeLinks.traffic, "Edge traffic"),
    ]
    guard timeline.isCacheRun, let (metric, words) = CostPart(rawValue: line["part"]).flatMap({ metrics[$0] }) else {
      return nil
    }
    let measured = timeline.charted(folder)
    let shares = means(Metrics.monthlyCost.simulatedShare, of: pair.map(\.row.configuration)).map { $0 > 0 ? $0 : 1 }
    let lines = pair.indices.compactMap { index -> LineChart.Series? in
      var series = measured.mean(of: metric, runs: folder.runs(of: pair[index].row.configuration))?.scaled(
        by: 1 / shares[index])
      series?.name = pair[index].name
      return series?.drawn(in: pair[index].tone, as: .thinLine)
    }
    guard lines.count == 2, let start = lines[0].start, let end = lines[0].points.last?.x, end - start >= 86_400 else {
      return nil
    }
    var chart = LineChart(
      words + (shares.contains { $0 < 0.9999 } ? ", scaled to the whole platform" : ""), x: timeline.chartAxis,
      y: ChartAxis("", unit: "Gbit/s"), series: lines.reversed())
    chart.shadedGap = (lines[1], lines[0])
    chart.limits = zip(pair, levels ?? []).reversed().map { design, mbps in
      LineChart.Series("billed at \(DisplayNumber.amount(mbps, "Mbit/s"))", level: mbps / 1e3, over: start...end).drawn(
        in: design.tone, as: .dashedLine)
    }
    return TimelineChart(words, charts: [chart], stripHeight: 150)
  }

  // MARK: - The cluster

  private func lead(_ row: Savings.Row) -> String {
    let label = choices.settings.label(choices.rows[row.place].design)
    return (row.isReference ? "\(savings.referenceName.capitalisedFirst), with " : "With ") + label + ": "
  }

  /// The first runs of the reference and of the winner, if the comparison is about the cluster.
  private func cluster() throws -> [Picture] {
    guard choices.isAboutCluster, let pair else { return [] }
    let runs = try zip(pair, ["", "-before"]).reversed().compactMap { design, suffix in
      try folder.runs(of: design.row.configuration).first.flatMap {
        try ClusterLog(folder, run: $0, timeline: timeline)
      }
      .map { (log: $0, suffix: suffix, lead: lead(design.row)) }
    }
    return ClusterLog.pictures(of: runs).map { picture in
      var noted = picture
      if choices.results.replications > 1 { noted.caption = "This is the first run. " + picture.caption }
      return noted
    }
  }
}

extension RankedChoices {
  /// Whether the session cluster is all that was simulated, or is what the designs change.
  var isAboutCluster: Bool {
    results.contains(Metrics.cluster.lostWrites)
      && (!results.contains(Metrics.arrivals.sessions) || settings.paths.contains { $0.hasPrefix("cluster.") })
  }
}
