import Findings
import PageLayout
import Reporting
import Runs
import TextFormats

/// A failure or an event until its recovery ends: viewers against normal, departures, its links, bit rate and rebuffering.
struct IncidentPicture {
  private typealias Series = LineChart.Series

  private struct Link {
    let load: Incident.Link
    /// In percent.
    let use: Series
    var normal: Series?
  }

  private let timeline: ScenarioTimeline
  private let period: ClosedRange<Double>
  private let isFailure: Bool
  private let spans: [LineChart.Span]
  private let viewers: Series
  private let normal: Series
  /// What `normal` is, in a sentence.
  private let reference: String
  private let departures: [Series]
  private let rebuffering: Series?
  private var normalRebuffering: Series?
  /// In Mbit/s.
  private let bitRate: Series?
  private var normalBitRate: Series?
  /// `nil` in the results of earlier releases, and for an event that does no harm.
  private let incident: Incident?
  private let links: [Link]
  private var notes: [String] = []
  private let dataFiles: [String]

  /// Viewers are missing, and the bit rate has suffered, if they are these shares below normal.
  private static let (tolerance, bitRateTolerance) = (0.02, 0.05)
  private static let mostLinks = 2
  /// The level before a failure is the mean of so many windows, and at least so many are shown on both sides.
  private static let (referenceWindows, marginWindows) = (3, 5.0)
  /// The other sites show what is normal if they have this share of the viewers.
  private static let leastControlShare = 0.2
  private static let levelBefore = "the level before"
  private static let causes: [(metric: Metric, name: String, tone: Tone)] = [
    (Metrics.viewers.leftInStall, "in a stall", .vermilion), (Metrics.viewers.leftAtStartup, "before the start", .pink),
    (Metrics.viewers.leftAfterJump, "after a seek", .orange),
  ]

  /// A failure of a played run; `nil` if the folder does not have its departures by cause.
  init?(
    _ failure: FailureOutcome, in folder: ResultFolder, runs: [Int], timeline: ScenarioTimeline, spans: [LineChart.Span]
  ) throws {
    let configuration = runs.first.map { folder.runs[$0].configuration }
    let file = TableSchema.incidentSeries.fileName
    let windows = try folder.records(file).filter {
      $0["configuration"] == configuration && $0["failure"] == failure.number
    }
    .grouped(by: "t_s")
    func series(_ metric: Metric) -> Series? {
      windows.isEmpty
        ? folder.mean(of: metric, runs: runs)
        : Series("", windows: windows.map { ChartPoint($0.mean("t_s"), $0.mean(metric.name)) })
    }
    guard let viewers = series(Metrics.viewers.concurrency), series(Metrics.viewers.leftInStall) != nil,
      viewers.points.contains(where: { $0.y > 0 })
    else { return nil }
    (self.timeline, self.spans, self.viewers, period, isFailure) = (timeline, spans, viewers, failure.period, true)
    departures = Self.departures(series)
    rebuffering = series(Metrics.playback.rebufferRatio)?.scaled(by: 100)
    dataFiles = (windows.isEmpty ? [] : [file]) + ["timeseries.csv"]
    let concerned = (failure.sites?.names ?? []) + (failure.receivers?.names ?? [])
    if !windows.isEmpty {
      notes = ["Only the \(concerned.count) sites that were hit or took over viewers are counted."]
    } else if !concerned.isEmpty {
      notes = ["All sites are counted."]
    }
    incident = failure.harm
    links = Self.links(of: failure.harm, in: folder, runs: runs)
    bitRate = series(Metrics.playback.meanBitrate)?.scaled(by: 1e-3)

    let (ends, start) = (viewers.points.map(\.x), failure.period.lowerBound)
    let earlier = ends.indices.filter { ends[$0] <= start }.suffix(Self.referenceWindows)
    func level(_ values: [Double]) -> Double {
      earlier.isEmpty ? values[0] : earlier.reduce(0) { $0 + values[$1] } / Double(earlier.count)
    }
    let before = level(viewers.points.map(\.y))
    normalBitRate = bitRate.map { rate in
      let usual = level(ends.map { rate.value(at: $0 - 0.5) })
      return Series("before", windows: ends.map { ChartPoint($0, usual) })
    }
    let metric = Metrics.viewers.concurrency
    let sites = SiteCurves(folder, component: metric.component, metric: metric.name, runs: runs, times: ends)
    let control =
      failure.sites?.names.isEmpty == false
      ? sites.map { $0.sum(of: $0.sites.filter { !concerned.contains($0) }) } : nil
    if windows.isEmpty, let missing = Self.missingLive(in: folder, runs: runs, ofAudience: before, at: start) {
      let points = viewers.points.map { ChartPoint($0.x, $0.y + missing.value(at: $0.x - 0.5)) }
      (normal, reference) = (Series("normal, with those who are missing", windows: points), "normal")
    } else if let control, case let base = level(control), base > 0, base >= Self.leastControlShare * before {
      let points = zip(ends, control).map { ChartPoint($0, before * $1 / base) }
      (normal, reference) = (Series("normal, judging by the other sites", windows: points), "normal")
    } else {
      (normal, reference) = (Series("before", windows: ends.map { ChartPoint($0, before) }), Self.levelBefore)
    }
  }

  /// What a change adds, from the played runs of both sides; `nil` if they have the same events.
  ///
  /// - Parameter timelines: today's, and that of the change.
  init?(
    played folder: ResultFolder, incident: Incident?, timelines: [ScenarioTimeline], checks: CheckLog?, dataFile: String
  ) {
    // The runs may start at different times of the day.
    let shift = (timelines[0].startSeconds - timelines[1].startSeconds).remainder(dividingBy: 86_400)
    func today(_ series: Series?) -> Series? {
      series.map {
        Series("today", windows: $0.points.map { ChartPoint($0.x + shift, $0.y) }, start: $0.start.map { $0 + shift })
      }
    }
    let added = timelines[1].spans.filter { span in
      span.kind != .warmup
        && !timelines[0].spans.contains {
          $0.name == span.name && abs($0.range.lowerBound + shift - span.range.lowerBound) < 1
        }
    }
    let (old, new) = (folder.runs(of: WhatIfStudy.names[0]), folder.runs(of: WhatIfStudy.names[1]))
    guard let start = added.map(\.range.lowerBound).min(), let end = added.map(\.range.upperBound).max(),
      let viewers = folder.mean(of: Metrics.viewers.concurrency, runs: new),
      let normal = today(folder.mean(of: Metrics.viewers.concurrency, runs: old))
    else { return nil }
    (timeline, period, isFailure) = (timelines[1], start...end, added.contains { $0.kind == .failure })
    (self.viewers, self.normal, reference, dataFiles) = (viewers, normal, "today's", [dataFile])
    spans = timelines[1].spans.filter { $0.kind != .warmup } + (checks?.spans(until: timelines[1].end) ?? [])
    departures = Self.departures { folder.mean(of: $0, runs: new) }
    rebuffering = folder.mean(of: Metrics.playback.rebufferRatio, runs: new)?.scaled(by: 100)
    normalRebuffering = today(folder.mean(of: Metrics.playback.rebufferRatio, runs: old)?.scaled(by: 100))
    bitRate = folder.mean(of: Metrics.playback.meanBitrate, runs: new)?.scaled(by: 1e-3)
    normalBitRate = today(folder.mean(of: Metrics.playback.meanBitrate, runs: old)?.scaled(by: 1e-3))
    self.incident = incident
    links = Self.links(of: incident, in: folder, runs: new, normalRuns: old).map {
      Link(load: $0.load, use: $0.use, normal: today($0.normal))
    }
  }

  /// The live viewers who gave up and do not watch again yet; `nil` unless most of an audience follows a stated curve.
  private static func missingLive(in folder: ResultFolder, runs: [Int], ofAudience audience: Double, at time: Double)
    -> Series?
  {
    let stated = folder.mean(of: Metrics.liveAudience.stated, runs: runs)?.value(at: time) ?? 0
    return stated > audience / 2 ? folder.mean(of: Metrics.liveAudience.missing, runs: runs) : nil
  }

  /// Each cause per minute.
  private static func departures(_ counts: (Metric) -> Series?) -> [Series] {
    causes.compactMap { cause in
      guard var series = counts(cause.metric) else { return nil }
      series.name = cause.name
      for index in series.points.indices { series.points[index].y *= 60 / series.extent(index).length }
      return series.drawn(in: cause.tone)
    }
  }

  private static func links(of incident: Incident?, in folder: ResultFolder, runs: [Int], normalRuns: [Int] = [])
    -> [Link]
  {
    (incident?.links ?? []).prefix(mostLinks).compactMap { link in
      func use(_ runs: [Int]) -> Series? {
        folder.mean(of: link.series.metric, entity: link.series.entity, runs: runs)?.scaled(by: 100)
      }
      return use(runs).map { Link(load: link, use: $0, normal: use(normalRuns)) }
    }
  }

  // MARK: - The course

  private func middle(_ index: Int) -> Double { viewers.points[index].x - viewers.extent(index).length / 2 }
  private func missing(_ index: Int) -> Double { normal.value(at: middle(index)) - viewers.points[index].y }
  private func isLow(_ index: Int) -> Bool { missing(index) > Self.tolerance * normal.value(at: middle(index)) }
  /// Not before the end of the period; `nil` if the run ends earlier, or does not say.
  private var recovery: Double? { incident?.recoveredS.map { max($0, period.upperBound) } }

  /// The bit rate in the window in which it lies furthest below normal; `nil` if it never suffers.
  private func lowestBitRate(in windows: [Int]) -> (normal: Double, low: Double)? {
    guard let bitRate, let normalBitRate else { return nil }
    return windows.map { (normal: normalBitRate.value(at: middle($0)), low: bitRate.value(at: middle($0))) }
      .filter { $0.low < (1 - Self.bitRateTolerance) * $0.normal }.min { $0.low / $0.normal < $1.low / $1.normal }
  }

  /// The periods of consecutive windows that have a property.
  private func periods(of windows: [Int], where holds: (Int) -> Bool) -> [ClosedRange<Double>] {
    windows.split { !holds($0) }.compactMap { run in
      run.first.map { viewers.extent($0).lowerBound...viewers.points[run.last ?? $0].x }
    }
  }

  var picture: Picture {
    let (first, last) = (viewers.start ?? 0, viewers.points.last?.x ?? 0)
    let recovery = recovery
    let end = recovery ?? last
    let margin = max(Self.marginWindows * (last - first) / Double(viewers.points.count), (end - period.lowerBound) / 8)
    let start = max(first, min(period.lowerBound, last) - margin)
    let range = start...max(start + 1, min(last, end + margin))
    let windows = viewers.points.indices.filter { middle($0) > period.lowerBound && middle($0) < end }
    let low = periods(of: windows, where: isLow)
    let limits = links.map { link in
      periods(of: windows) { link.use.value(at: middle($0)) >= 100 * ResourceUse.full }.map {
        LineChart.Span("full", $0, kind: .limit)
      }
    }
    // Other events have only their lane, because overlapping bands cannot be told apart.
    let bands =
      [LineChart.Span(noun, period, kind: isFailure ? .failure : .event)] + (limits.first { !$0.isEmpty } ?? [])
    // An event that is on all the time explains nothing.
    let shown = spans.filter {
      $0.kind != .event || $0.range == period || $0.range.lowerBound > range.lowerBound
        || $0.range.upperBound < range.upperBound
    }
    let lanes =
      LaneChart(events: shown).lanes + limits.map { .init("link", $0.map { .init($0.name, $0.range, .orange) }) } + [
        .init(
          "viewers", low.map { .init("over \(DisplayNumber.percent(Self.tolerance)) below \(reference)", $0, .midBlue) }
        )
      ]
    func strip(_ title: String, unit: String = "", _ series: [Series], height: Double = 80) -> LineChart {
      LineChart(title, x: timeline.axis, y: ChartAxis("", unit: unit), series: series, spans: bands, height: height)
    }
    func named(_ series: Series, _ name: String) -> Series {
      var copy = series
      copy.name = name
      return copy
    }
    let own = "with the \(noun)"
    var present = strip(
      "Viewers", [normal.drawn(in: .grey, as: .dashedLine), named(viewers, own).drawn(in: .blue)], height: 120)
    present.shadedGap = (normal, viewers)
    var charts = [present]
    let causes = departures.compactMap { series -> Series? in
      let total = windows.filter(series.points.indices.contains).reduce(0) {
        $0 + series.points[$1].y * series.extent($1).length / 60
      }
      return total >= 0.5 ? named(series, "\(series.name): \(DisplayNumber.count(total.rounded(toDigits: 3)))") : nil
    }
    if !causes.isEmpty {
      var left = strip("Sessions given up per minute, including normal departures", causes)
      (left.isStacked, left.legend) = (true, causes.map { .init($0.name, $0.tone ?? .red) })
      charts.append(left)
    }
    for link in links {
      let lines = [link.normal?.drawn(in: .grey, as: .dashedLine), named(link.use, own).drawn(in: .blue)].compactMap(
        \.self)
      var use = strip("Utilisation of \(link.load.words)", unit: "%", lines)
      use.limits = [Series("capacity", level: 100, over: range).drawn(in: .ink, as: .thinLine)]
      if windows.allSatisfy({ !(link.use.value(at: middle($0)) > 100.5) }) { use.yAxis.range = 0...100 }
      charts.append(use)
    }
    if let bitRate, lowestBitRate(in: windows) != nil {
      let lines = [normalBitRate?.drawn(in: .grey, as: .dashedLine), named(bitRate, own).drawn(in: .blue)]
      charts.append(strip("Bit rate", unit: "Mbit/s", lines.compactMap(\.self)))
    }
    if let rebuffering {
      let lines = [
        named(rebuffering, own).drawn(in: .blue, as: .area), normalRebuffering?.drawn(in: .grey, as: .dashedLine),
      ]
      charts.append(strip("Rebuffering", unit: "%", lines.compactMap(\.self)))
    }
    var axis = timeline.axis
    (axis.range, axis.unit) = (range, "")
    let chart = TimelineChart(
      "The incident", axis: axis, strips: [.lanes(LaneChart("", lanes))] + charts.map { .lines($0) })
    return Picture(
      "incident", harm(in: windows), caption: caption(windows, end: last), chart, data: dataFiles)
  }

  // MARK: - Words

  private var noun: String { isFailure ? "failure" : "event" }

  /// The two largest harms that the charts show.
  private func harm(in windows: [Int]) -> String {
    let clauses = [audienceClause(windows), bitRateClause(windows)].compactMap(\.self) + linkClauses(areFull: true)
    let stalls = [rebufferingClause(windows)].compactMap(\.self)
    let fallback =
      incident?.gaveUp ?? 0 >= 1
      ? "few viewers gave up, and the audience stayed within \(DisplayNumber.percent(Self.tolerance)) of \(reference)"
      : "the audience and its bit rate stayed at \(reference)"
    let shown = (clauses + stalls).prefix(2)
    return (shown.isEmpty ? fallback : shown.joined(separator: ", and ")).capitalisedFirst + "."
  }

  /// What the title has no room for, and the recovery.
  private func caption(_ windows: [Int], end: Double) -> String {
    let title = harm(in: windows).lowercased()
    // Players soon request less than a link carries, although the demand stays above its capacity.
    let relief = lowestBitRate(in: windows) == nil ? "" : "; for the rest of the time, players chose lower bit rates"
    let isBrief = links.filter { $0.load.fullS > 0 }.map { $0.load.fullS < period.length / 2 }
    let full = zip(linkClauses(areFull: true), isBrief).map {
      $1 && !title.contains($0.lowercased()) ? $0 + relief : $0
    }
    let rest = full + linkClauses(areFull: false) + [rebufferingClause(windows)].compactMap(\.self)
    let sentences = rest.filter { !title.contains($0.lowercased()) }.map { $0.capitalisedFirst + "." }
    return (sentences + [otherLinks, recoverySentence(end: end)].compactMap(\.self) + notes).joined(separator: " ")
  }

  private var otherLinks: String? {
    let full = incident?.links.count { $0.fullS > 0 } ?? 0
    return full > Self.mostLinks ? "In all, \(full) links were full; only \(links.count) are drawn." : nil
  }

  private func audienceClause(_ windows: [Int]) -> String? {
    guard let share = windows.filter(isLow).map({ missing($0) / normal.value(at: middle($0)) }).max() else {
      return nil
    }
    let percent = DisplayNumber.percent(share, digits: 2)
    // The audience may have shrunk for other reasons, so those below an earlier level are not called missing.
    let length = DisplayNumber.duration(viewers.extent(windows[0]).length)
    return reference == Self.levelBefore
      ? "there were up to \(percent) fewer viewers than before, on average over \(length)"
      : "\(percent) of the viewers were missing in the worst \(length)"
  }

  private func bitRateClause(_ windows: [Int]) -> String? {
    lowestBitRate(in: windows).map { normal, low in
      let rates = [normal, low].map { DisplayNumber.significant($0, digits: 2) }
      return "the bit rate fell from \(rates[0]) to \(rates[1]) Mbit/s at worst"
    }
  }

  private func linkClauses(areFull: Bool) -> [String] {
    links.map(\.load).filter { ($0.fullS > 0) == areFull }.map {
      areFull
        ? "\($0.words) was full for \(DisplayNumber.duration($0.fullS))"
        : "\($0.words) was at most \(DisplayNumber.percent($0.peakUse, digits: 2)) full"
    }
  }

  private func rebufferingClause(_ windows: [Int]) -> String? {
    let stalled = windows.map { (at: viewers.extent($0).lowerBound, share: rebuffering?.value(at: middle($0)) ?? .nan) }
    return stalled.filter { $0.share >= 0.01 }.max { $0.share < $1.share }.map {
      "rebuffering peaked at \(DisplayNumber.percent($0.share / 100, digits: 2)) from \(timeline.text($0.at))"
    }
  }

  private func recoverySentence(end: Double) -> String? {
    guard end > period.upperBound else { return "The run ends during the \(noun), so the recovery is not shown." }
    guard let incident else { return nil }
    guard let recovery else {
      return
        "The run ends \(DisplayNumber.duration(end - period.upperBound)) after the \(noun), before the recovery is over."
    }
    let wait = recovery - period.upperBound
    let isStillLow = viewers.points.indices.first { middle($0) > recovery }.map(isLow) ?? false
    let hasLosses = incident.gaveUp - incident.returned >= 1
    let isExplained = isStillLow && hasLosses && reference != Self.levelBefore
    let gap = isExplained ? " The gap that remains is those who have not returned." : ""
    guard wait > 0 else { return "No further viewers left once the \(noun) was over." + gap }
    return "After the \(noun), the recovery took another \(DisplayNumber.duration(wait))." + gap
  }
}

extension ResultFolder {
  /// The windows of a metric, as the mean of some runs; `nil` if none of them has any.
  func mean(of metric: Metric, entity: String = "all", runs: [Int]) -> LineChart.Series? {
    guard let row = timeSeries(metric.component, metric.name, entity: entity),
      let longest = runs.map({ row.points[$0] }).max(by: { $0.count < $1.count }), !longest.isEmpty
    else { return nil }
    let points = longest.indices.map { index in
      let values = runs.compactMap { index < row.points[$0].count ? row.points[$0][index].y : nil }.filter(\.isFinite)
      return ChartPoint(longest[index].x, values.reduce(0, +) / Double(values.count))
    }
    return LineChart.Series(metric.phrase, windows: points)
  }
}
