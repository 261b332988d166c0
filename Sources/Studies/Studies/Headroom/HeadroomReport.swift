import Findings
import Platform
package import Reporting
import Scenarios
import SimEngine
import TextFormats

/// The result of `simrun headroom` for people: the page, and the text for a terminal.
package struct HeadroomReport {
  private let study: HeadroomStudy
  private var scenario: Scenario { study.file.scenario }
  private let timeline: ScenarioTimeline

  private static let (terminalRows, chartBars, pageRows) = (10, 16, 300)

  package init(_ study: HeadroomStudy) {
    self.study = study
    timeline = ScenarioTimeline(scenario: Scenario.settings.resolved(study.simulated))
  }

  private static func number(_ value: Double) -> String { DisplayNumber.significant(value, digits: 3) }
  private static func gbps(_ rate: Double) -> String { "\(number(rate / 1e9)) Gbit/s" }
  private var target: String { "\(Self.number(100 * study.target)) %" }
  private var short: [Headroom.LinkNeed] { study.links.filter { study.addition($0) > 0 } }
  private var addedGbps: Double { short.reduce(0) { $0 + study.addition($1) } }

  // MARK: - Words

  private var headline: String {
    guard short.isEmpty else {
      return
        "Add \(DisplayNumber.significant(addedGbps)) Gbit/s to \(short.count) of \(study.links.count) links, to keep "
        + "each within \(target) in any single failure"
    }
    return study.failures.contains { $0.unserved > 0 }
      ? "Larger links would not help: they stay within \(target), but a failure leaves viewers unserved"
      : "No link needs more capacity: all stay within \(target) in any single failure"
  }

  private var cost: String? {
    guard let price = study.portPrice, !short.isEmpty else { return nil }
    return "\(Money.text(price * addedGbps)) a month" + (scenario.cdn.prices.areAssumed ? ", at assumed prices" : "")
  }

  private var facts: [Fact] {
    [("Today", effects), ("Steering", noSteering), ("Servers", servers)].compactMap { label, text in
      text.map { Fact(label, $0) }
    }
  }

  /// What the worst failure does to the platform as it is.
  private var effects: String? {
    let all = study.failures
    guard let worst = all.dropFirst().first, let name = worst.failed?.name else { return nil }
    func losses(_ effect: Headroom.FailureEffect) -> String? {
      let parts = [(effect.unserved, "would go unserved"), (effect.overflow, "would go to a third-party CDN")]
        .filter { $0.0 > 0 }.map { "\(Self.gbps($0)) \($1)" }
      return parts.isEmpty ? nil : parts.joined(separator: " and ")
    }
    guard let lost = losses(worst) else {
      return "the platform itself serves all traffic in every failure"
    }
    return "if \(name) fails, \(lost)"
      + (losses(all[0]).map { "; without any failure, \($0)" } ?? "")
  }

  private var noSteering: String? {
    let stranded = (0..<scenario.simulatedEdgeSites).count { scenario.overflowPoint(ofSite: $0) == nil }
    guard scenario.cdn.steering == nil, stranded > 0 else { return nil }
    return "without cdn.steering, the viewers of a failed site "
      + (scenario.cdn.overflow == nil ? "" : "outside cdn.overflow.regions ") + "go unserved whatever the links are"
  }

  /// Sites whose servers could not send the worst peak.
  private var servers: String? {
    let names = study.links.filter { need in
      let cache = need.link.cache
      return cache?.serverBitsPerSecond.map { need.worstPeak > Double($0) * Double(cache?.servers ?? 1) } ?? false
    }.map(\.link.name)
    guard !names.isEmpty else { return nil }
    return "more are needed at \(names.prefix(5).joined(separator: ", "))"
      + (names.count > 5 ? " and \(names.count - 5) more" : "") + ": the worst peak exceeds their server_throughput"
  }

  private var method: [String] {
    [
      "Peaks are five-minute means in \(MetricSummary.duration((study.simulated.duration - study.simulated.warmup).seconds)) "
        + "from \(timeline.text(study.simulated.warmup.seconds)). A worst peak is the demand if no link were too small.",
      study.simulated.weekday == scenario.weekday
        ? nil
        : "The run and its events were moved to start on \(study.simulated.weekday.rawValue), so that it has the week's peak.",
      scenario.failures.isEmpty ? nil : "The scenario's own failures were left out.",
    ].compactMap(\.self)
  }

  private var doubts: [String] {
    let (kept, all) = (scenario.simulatedEdgeSites, scenario.cdn.edge.sites)
    return [
      kept < all ? "Only \(kept) of \(all) sites were analysed, because of scale.fraction." : nil,
      scenario.live.isEmpty
        ? nil : "Live audiences count in full and at their highest bit rate, on edge and shared links.",
      study.portPrice == nil ? "Set cdn.prices.owned.port_per_gbps to price the additions." : nil,
    ].compactMap(\.self)
  }

  // MARK: - Tables

  private func table(_ links: some Sequence<Headroom.LinkNeed>) -> MarkedTable {
    var table = MarkedTable(
      [
        .init("link", .text), .init("kind", .text), .init("capacity"), .init("normal peak"), .init("worst peak"),
        .init("utilisation"), .init("if this fails", .text), .init("add"), .init("as ports", .text),
      ] + (study.portPrice == nil ? [] : [.init("a month")]))
    table.optionalColumns = [1, 8, 4] + (study.portPrice == nil ? [] : [9]) + [3]
    for need in links {
      let added = study.addition(need)
      let rates = [need.link.capacity, need.normalPeak, need.worstPeak].map { Self.number($0 / 1e9) }
      let texts =
        [need.link.name, need.link.kind.rawValue] + rates + [
          DisplayNumber.fixed(100 * need.worstPeak / need.link.capacity, decimals: 0) + " %",
          (need.cause ?? "") + (need.isAtReturn ? " (return)" : ""),
          added > 0 ? DisplayNumber.significant(added) : "", study.ports(need).text,
        ] + (study.portPrice.map { [added > 0 ? Money.text($0 * added) : ""] } ?? [])
      table.append(texts.map { .init($0) })
    }
    table.isSortable = true
    return table
  }

  private var failureTable: MarkedTable {
    var table = MarkedTable([
      .init("failure", .text), .init("kind", .text), .init("displaced [Gbit/s]"),
      .init("to a third-party CDN [Gbit/s]"),
      .init("unserved [Gbit/s]"), .init("busiest affected link", .text), .init("its demand [% of capacity]"),
    ])
    for effect in study.failures.prefix(Self.pageRows) {
      let texts =
        [effect.failed?.name ?? "none", effect.failed?.kind.rawValue ?? ""]
        + [effect.displaced, effect.overflow, effect.unserved].map { Self.number($0 / 1e9) }
        + [effect.busiest?.name ?? "", effect.busiest.map { DisplayNumber.fixed(100 * $0.use, decimals: 0) } ?? ""]
      table.append(texts.map { .init($0) })
    }
    table.isSortable = true
    return table
  }

  /// The answer, and the links that need most.
  ///
  /// - Parameter isVerbose: whether everything is shown that one screen leaves out.
  package func screen(isVerbose: Bool = false, width: Int = Screen.width()) -> Screen {
    var screen = Screen(width: width)
    screen.paragraph("\(scenario.name): each site and each regional cache fails in turn, at the week's peak")
    screen.gap()
    study.growth?.add(to: &screen, isVerbose: isVerbose)
    screen.paragraph(headline, hanging: 2)
    screen.facts((cost.map { [Fact("Costs", $0)] } ?? []) + facts, indent: 2)
    screen.gap()
    let links = study.links
    let count = isVerbose ? links.count : study.growth == nil ? min(Self.terminalRows, max(3, short.count)) : 3
    screen.table(table(links.prefix(count)), continues: isVerbose)
    if links.count > count { screen.paragraph("... and \(links.count - count) more in \(HeadroomStudy.linksName)") }
    screen.gap()
    let overrides = short.isEmpty ? [] : ["\(HeadroomStudy.overridesName) has the additions as --set options."]
    screen.paragraph(([Self.units] + overrides + doubts + (isVerbose ? method : [])).joined(separator: " "))
    for line in study.warnings.lines() { screen.paragraph(line, hanging: 2) }
    return screen
  }

  private static let units = "Rates are in Gbit/s."

  // MARK: - Page

  func write(to directory: OutputDirectory) throws {
    let drawn = study.links.prefix(Self.chartBars)
    func series(_ name: String, _ rate: (Headroom.LinkNeed) -> Double) -> BarChart.Series {
      .init(name, drawn.map { .init(100 * rate($0) / $0.link.capacity) })
    }
    var chart = BarChart(
      "The busiest links; the dashed line is the target of \(target)", x: "link",
      y: ChartAxis("demand, of today's capacity", unit: "%"),
      categories: drawn.map(\.link.name),
      series: [series("normal peak", \.normalPeak), series("worst failure", \.worstPeak)])
    chart.target = 100 * study.target
    var figures = [("\(DisplayNumber.significant(addedGbps)) Gbit/s", "to add, on \(short.count) links")]
    if let price = study.portPrice {
      figures.append(
        (
          Money.text(price * addedGbps),
          "a month for them" + (scenario.cdn.prices.areAssumed ? ", at assumed prices" : "")
        ))
    }
    figures += [
      (Self.gbps(study.failures.map(\.unserved).max() ?? 0), "unserved in the worst failure today"),
      (Self.gbps(study.failures.map(\.overflow).max() ?? 0), "most overflow to a third-party CDN today"),
    ]
    let files = [
      (HeadroomStudy.linksName, "every link"), (HeadroomStudy.failuresName, "every failure"),
      (HeadroomStudy.overridesName, "the additions as --set options, to try them in a run"),
    ]
    var page = ReportPage(
      title: headline,
      subtitle: "\(scenario.name): each site and each regional cache fails in turn, at the week's peak.",
      sections: [
        .init(
          "",
          [.keyFigures(figures), .facts(facts)] + (WarningLog.all + study.warnings).pageItems() + [
            .figure(chart, dataFile: HeadroomStudy.linksName, chartFile: "charts/headroom.svg"),
            .remark((doubts + method).joined(separator: " ")),
          ]),
        .init("Links", [.remark(Self.units), .markedTable(table(study.links.prefix(Self.pageRows)))]),
        .init("Failures, with today's links", [.markedTable(failureTable)], isFolded: true),
        .init("Files", [.links(files)], isFolded: true),
      ])
    if let growth = study.growth {
      page.title = "\(scenario.name): headroom for growth and failures"
      page.subtitle = ""
      page.sections[0].title = "Failures, with today's audience"
      page.sections[0].items.insert(.lead(headline + "."), at: 0)
      page.sections.insert(growth.section, at: 0)
    }
    try ReportFiles.write(page, [.init(name: "headroom", chart: chart)], to: directory)
  }
}
