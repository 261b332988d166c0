import Advice
import Findings
import PageLayout
import Platform
package import Reporting
import Runs
import ScenarioFiles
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
  private static func gbps(_ rate: Double) -> String { DisplayNumber.amount(rate / 1e9, "Gbit/s") }
  private var target: String { DisplayNumber.percent(study.target) }
  private var currency: Currency { Currency(of: study.file.scenario) }
  private var purchase: Purchase? { Purchase(study.plan, in: currency) }
  private var portCount: Int { study.plan.orders.count { $0.resource == .link && $0.link.kind != .provider } }

  // MARK: - Words

  private var headline: String {
    let when = study.failures.count > 1 ? " in any single failure" : ""
    if let purchase {
      let vendors = study.plan.orders.count { $0.link.kind == .provider }
      let (place, isAll) = ("at \(vendors) vendor\(vendors == 1 ? "" : "s")", vendors == study.plan.orders.count)
      let isSlice = scenario.simulatedEdgeSites < scenario.cdn.edge.sites && scenario.cdn.edge.listed.isEmpty
      let list = purchase.items(
        ports: isSlice
          ? "of ports"
          : "\(portCount > 1 ? "in total " : "")to \(portCount) of \(study.links.count { $0.link.kind != .provider }) links",
        reserved: isAll ? "more \(place)" : place)
      // Without the comma, "to 2 links and 2 servers" reads as bandwidth for the servers.
      let items = list.replacing(" links and ", with: " links, and ")
      return "\(isAll ? "Reserve" : "Add") \(items)\(isSlice ? " on the whole platform" : ""), to keep each within "
        + target + when + (study.fallback?.replacesPurchase == true ? ", or leave outages of sites to a vendor" : "")
    }
    if !study.plan.hotSpots.isEmpty { return "No purchase keeps the servers within \(target)" }
    let strands = study.failures.contains { $0.unserved > 0 }
    guard study.growth == nil else {
      return "With today's audience, all links stay within \(target)"
        + (strands ? ", but a failure leaves viewers unserved" : when)
    }
    return strands
      ? "Larger links would not help: they stay within \(target), but a failure leaves viewers unserved"
      : "No link needs more capacity: all stay within \(target)\(when)"
  }

  private var subtitle: String {
    var peak = scenario.viewers.recording == nil ? "at the week's peak" : "at the record's peak"
    if scenario.hasFlatDay { peak = study.simulated.events.isEmpty ? "on a flat day" : "at the peak of its events" }
    let words: [PlatformLink.Kind: String] = [
      .edge: "each site", .regional: "each regional cache", .shield: "the shield", .provider: "each vendor",
    ]
    let failing = study.headroom.failures.compactMap { $0.failed.flatMap { words[$0.kind] } }.withoutRepeats
    return
      "\(scenario.name): \(failing.isEmpty ? "nothing fails" : Purchase.list(failing) + " fails in turn"), \(peak)"
  }

  private func facts(isBrief: Bool = false) -> [Fact] {
    let facts = [
      ("Fits", study.audienceLimit?.text), ("Servers", hotSpots), ("Outage", study.fallback?.text(in: currency)),
      ("Today", effects),
      ("Vendors", unlimitedVendors),
      ("Incident", incident), ("Steering", noSteering),
    ]
    return facts.compactMap { label, text in text.map { Fact(label, $0) } } + assumptions.facts(isBrief: isBrief)
  }

  /// The sites at which servers would not help, today or at the end of the growth.
  private var hotSpots: String? {
    let links = study.plan.hotSpots.isEmpty ? study.growth?.study.hotSpots ?? [] : study.plan.hotSpots
    guard let first = links.first else { return nil }
    return
      "\(study.plan.hotSpots.isEmpty ? "with growth, " : "")at \(first.name)\(links.count > 1 ? " and \(links.count - 1) more" : ""), "
      + PlatformLimit.hotSpotAdvice
  }

  /// What to reserve at the providers that have no capacity.
  private var unlimitedVendors: String? {
    let plan = study.firstReservations
    guard let price = Purchase(plan, in: currency).map(\.price) else { return nil }
    let amounts = plan.orders.map { "\(Self.gbps($0.amount)) at \($0.link.name)" }
    return "without 'capacity' a vendor is unlimited; to stay within \(target), reserve \(Purchase.list(amounts))"
      + (price.map { ", for \($0)" } ?? "")
  }

  /// What the worst failure does to the platform as it is.
  private var effects: String? {
    let all = study.failures
    guard let worst = all.dropFirst().first, let name = worst.failed?.name else { return nil }
    func losses(_ effect: Headroom.FailureEffect) -> String? {
      let parts = [
        (effect.unserved, "would go unserved" + upstreamCause(effect)),
        (effect.overflow, "would go to a vendor"),
      ]
      .filter { $0.0 > 0 }.map { "\(Self.gbps($0)) \($1)" }
      return parts.isEmpty ? nil : parts.joined(separator: " and ")
    }
    guard let lost = losses(worst) else {
      return scenario.cdn.edge.ownsSites
        ? "the platform itself serves all traffic in every failure" : "all viewers are served in every failure"
    }
    return "if \(name) fails, \(lost)"
      + (losses(all[0]).map { "; without any failure, \($0)" } ?? "")
  }

  /// Names the upstream link that is too small, where sites and vendors have room for all viewers.
  private func upstreamCause(_ effect: Headroom.FailureEffect) -> String {
    guard let site = effect.failed, study.fallback?.cost(of: site) != nil,
      let need = study.headroom.links.first(where: { $0.link.name == effect.busiest?.name })
    else { return "" }
    return " at the link of \(need.link.name)" + (need.isAtReturn ? " when the site returns with empty disks," : "")
  }

  /// What the scenario's failure of several sites needs, for which the additions are not sized.
  private var incident: String? {
    guard scenario.cdn.edge.ownsSites, let incident = study.headroom.incident else { return nil }
    let start = ScenarioTimeline(scenario: Scenario.settings.resolved(scenario)).text(incident.start.seconds)
    let failure = "the scenario's failure of \(incident.sites) sites at \(start)"
    guard let worst = incident.peaks.max(by: { $0.rate / $0.link.capacity < $1.rate / $1.link.capacity }) else {
      return "\(failure) raises the peak of no other site, so larger links would not help in it"
    }
    let use = DisplayNumber.percent(worst.rate / worst.link.capacity, decimals: 0)
    let today = "at this peak, \(failure) would load \(worst.link.name) to \(use)"
    let enlarged = incident.peaks.map { link, rate in
      (rate: rate, use: rate / (link.capacity + (study.plan.order(.link, at: link)?.amount ?? 0)))
    }
    let highest = DisplayNumber.percent(enlarged.reduce(0) { max($0, $1.use) }, decimals: 0)
    let added = portCount > 0 ? "; with the upgrades, the busiest link is at \(highest)" : ""
    let short = enlarged.filter { $0.use > study.target }
    guard let most = short.map(\.rate).max() else { return today + added }
    let needing = short.count == 1 ? "1 link needs" : "\(short.count) links need up to"
    return today + added + "; \(needing) \(Self.gbps(most / study.target)) to stay within \(target)"
  }

  private var noSteering: String? {
    let stranded = (0..<scenario.simulatedEdgeSites).count { scenario.usedProviderPoints(ofSite: $0).isEmpty }
    guard scenario.cdn.steering == nil, stranded > 0 else { return nil }
    return "without cdn.steering, the viewers of a failed site "
      + (scenario.cdn.overflow == nil ? "" : "outside cdn.overflow.regions ") + "go unserved whatever the links are"
  }

  /// What could need more capacity than the plan has.
  private var omissions: String? {
    let cdn = scenario.cdn
    let overflows = cdn.edge.ownsSites && cdn.overflow?.above ?? 1 < study.target
    let all: [(applies: Bool, words: String)] = [
      (cdn.edge.ownsSites && cdn.edge.prefetch > 0, "prefetching"),
      (overflows, "the overflow above cdn.overflow.above"),
    ]
    let words = all.filter(\.applies).map(\.words)
    return words.isEmpty ? nil : "Left out: \(words.joined(separator: ", "))."
  }

  private var assumptions: Assumptions {
    let costs = (study.growth?.study.plan ?? study.plan).orders.flatMap { order -> [AnswerTopic] in
      switch order.resource {
      case .link: [.purchase, order.link.kind == .provider ? .reservationCost : .portCost]
      case .server: [.purchase, .serverCost]
      case .disk: [.purchase, .diskCost]
      }
    }
    let plan = study.growth?.study.plan ?? study.plan
    let buysForFailover = study.headroom.links.contains { need in
      need.link.kind == .edge && need.cause != nil && plan.orders.contains { $0.link.name == need.link.name }
    }
    return .ofPlan(
      study.figures, defaults: study.defaults,
      topics: Set(costs + (buysForFailover ? [.failoverLoad] : []) + [.peak, .week, .serverLoad, .originLink]),
      hasBill: study.growth != nil)
  }

  private var method: [String] {
    let start = scenario.viewers.recording == nil ? study.simulated.warmup : .zero
    return [
      "Peaks are five-minute means. The measured period begins at \(timeline.text(start.seconds)), and lasts "
        + "\(DisplayNumber.duration((study.simulated.duration - start).seconds)). A worst peak is the demand if no link were too small.",
      "Disks are sized only for their drive_writes_per_day.",
      !study.simulated.events.isEmpty ? "Each event is measured in full, on its own weekday." : nil,
      scenario.failures.isEmpty ? nil : "The upgrades are not sized for the scenario's own failures.",
    ].compactMap(\.self)
  }

  /// Says so if the peaks come from more days than the scenario or `--days` measures.
  private var extensionNote: String? {
    let (asked, made) = (scenario.duration - scenario.warmup, study.simulated.duration - study.simulated.warmup)
    guard scenario.runsCachesOnly, asked >= .day, made > asked else { return nil }
    return
      "The measured period was extended to \(DisplayNumber.duration(made.seconds)), to include the peak and all events."
  }

  private var doubts: [String] {
    let (kept, all) = (scenario.simulatedEdgeSites, scenario.cdn.edge.sites)
    return [
      kept < all
        ? "Only \(kept) of \(all) sites were analysed, because of scale.fraction"
          + (scenario.cdn.edge.listed.isEmpty ? "; totals are for all." : ".") : nil,
      extensionNote, omissions, study.growth == nil ? nil : BillText.doubts(study.figures),
    ].compactMap(\.self)
  }

  // MARK: - Tables

  private func table(_ links: some Sequence<Headroom.LinkNeed>) -> MarkedTable {
    var table = MarkedTable([
      .init("link", .text), .init("kind", .text), .init("capacity"), .init("normal peak"), .init("worst peak"),
      .init("utilisation"), .init("if this fails", .text), .init("add", .text), .init("a month"),
    ])
    table.optionalColumns = [1, 4, 3, 2, 6]
    for need in links {
      let orders = study.orders(at: need.link)
      let monthly = orders.reduce(0) { $0 + $1.monthly }
      let rates = [need.link.capacity, need.normalPeak, need.worstPeak].map {
        $0.isFinite ? Self.number($0 / 1e9) : "unlimited"
      }
      let texts: [String] =
        [need.link.name, Self.kind(of: need.link)] + rates + [
          need.link.capacity.isFinite
            ? DisplayNumber.fixed(100 * need.worstPeak / need.link.capacity, decimals: 0) + " %" : "",
          (need.cause ?? "") + (need.isAtReturn ? " (return)" : ""),
          orders.map { $0.resource == .link ? $0.ports : $0.text }.joined(separator: ", "),
          monthly > 0 ? currency.text(monthly) : "",
        ]
      table.append(texts.map { .init($0) })
    }
    table.isSortable = true
    return table
  }

  private static func kind(of link: PlatformLink) -> String { link.kind == .provider ? "vendor" : link.kind.rawValue }

  private var failureTable: MarkedTable {
    var table = MarkedTable([
      .init("failure", .text), .init("kind", .text), .init("displaced [Gbit/s]"),
      .init("to a vendor [Gbit/s]"),
      .init("unserved [Gbit/s]"), .init("busiest affected link", .text), .init("its demand [% of capacity]"),
    ])
    for effect in study.failures.prefix(Self.pageRows) {
      let texts =
        [effect.failed?.name ?? "none", effect.failed.map(Self.kind) ?? ""]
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
    screen.paragraph(subtitle)
    screen.gap()
    study.growth?.add(to: &screen, isVerbose: isVerbose)
    screen.paragraph(headline, hanging: 2)
    screen.facts((purchase?.fullPrice.map { [Fact("Costs", $0)] } ?? []) + facts(isBrief: !isVerbose), indent: 2)
    screen.gap()
    let short = study.links.filter { !study.orders(at: $0.link).isEmpty }
    let links = short + study.links.filter { study.orders(at: $0.link).isEmpty }
    let least = scenario.cdn.edge.ownsSites ? 3 : links.count
    let count = isVerbose ? links.count : study.growth == nil ? min(Self.terminalRows, max(least, short.count)) : 3
    screen.table(table(links.prefix(count)), continues: isVerbose)
    if links.count > count { screen.paragraph("... and \(links.count - count) more in \(HeadroomStudy.linksName)") }
    screen.gap()
    let overrides = short.isEmpty ? [] : ["\(HeadroomStudy.overridesName) has the upgrades as --set options."]
    screen.paragraph(([Self.units] + overrides + doubts + (isVerbose ? method : [])).joined(separator: " "))
    for line in study.warnings.lines() { screen.paragraph(line, hanging: 2) }
    return screen
  }

  private static let units = "Rates are in Gbit/s."

  // MARK: - Page

  func write(to directory: OutputDirectory) throws {
    let drawn = study.links.filter(\.link.capacity.isFinite).prefix(Self.chartBars)
    func series(_ name: String, _ rate: (Headroom.LinkNeed) -> Double) -> BarChart.Series {
      .init(name, drawn.map { .init(100 * rate($0) / $0.link.capacity) })
    }
    var chart = BarChart(
      "The busiest links", x: "link",
      y: ChartAxis("demand, of today's capacity", unit: "%"),
      categories: drawn.map(\.link.name),
      series: [series("normal peak", \.normalPeak), series("worst failure", \.worstPeak)])
    chart.target = 100 * study.target
    var figures = [(purchase?.items() ?? "nothing", "to add")]
    if let purchase, purchase.monthly > 0 { figures.append((currency.text(purchase.monthly), "a month for it")) }
    if let limit = study.audienceLimit { figures.append(limit.keyFigure) }
    if let amount = study.failures.compactMap({ $0.failed.flatMap { study.fallback?.cost(of: $0)?.amount } }).max() {
      figures.append((currency.text(amount), "at vendors for an hour's outage of a site"))
    }
    figures.append((Self.gbps(study.failures.map(\.unserved).max() ?? 0), "unserved in the worst failure today"))
    if scenario.cdn.edge.ownsSites {
      figures.append((Self.gbps(study.failures.map(\.overflow).max() ?? 0), "most overflow to a vendor today"))
    }
    var files = DataPackage.simulation.links(to: directory.contains)
    files.insert((HeadroomStudy.overridesName, "the upgrades as --set options, to try them in a run"), at: 2)
    var page = ReportPage(
      title: headline,
      subtitle: subtitle + ".",
      sections: [
        .init(
          "",
          [.keyFigures(figures), .facts(facts())] + (WarningLog.all + study.warnings).pageItems() + [
            .wide(chart),
            .remark((["The dashed line is the target of \(target)."] + doubts + method).joined(separator: " ")),
          ]),
        .init("Links", [.remark(Self.units), .markedTable(table(study.links.prefix(Self.pageRows)))]),
        .init("Failures, with today's links", [.markedTable(failureTable)], isFolded: true),
        .init("Files", [.links(files)], isFolded: true),
      ])
    var charts = [ReportFiles.NamedChart(name: "headroom", chart: chart)]
    if let growth = study.growth {
      charts.append(.init(name: "growth", chart: growth.chart))
      page.title = "\(scenario.name): headroom for growth and failures"
      page.subtitle = ""
      page.sections[0].title = "Failures, with today's audience"
      page.sections[0].items.insert(.lead(headline + "."), at: 0)
      page.sections.insert(contentsOf: growth.sections, at: 0)
    }
    try ReportFiles.write(page, charts, to: directory)
  }
}
