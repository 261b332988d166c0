import Advice
import Findings
import PageLayout
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import TextFormats

/// The result of `headroom --growth`: its tables, its part of the page, and its text for a terminal.
struct GrowthReport {
  static let (fileName, billName) = (schema.fileName, billSchema.fileName)

  let study: GrowthStudy
  private var currency: Currency { Currency(of: study.file.scenario) }
  /// Whether some failure leaves viewers unserved, however large the links are.
  let strandsViewers: Bool

  /// By month: the monthly cost of all that has been bought.
  private let upgrades: [Double]
  private var months: Int { study.growth.months }

  private static let (terminalRows, pageRows) = (4, 300)

  init(study: GrowthStudy, strandsViewers: Bool) {
    self.study = study
    self.strandsViewers = strandsViewers
    upgrades = (0...study.growth.months).map { study.plan(until: $0).monthly }
  }

  static let schema = TableSchema(
    "growth", "the upgrades that a growing audience needs", notes: "It is written by `headroom --growth`.",
    fields: stepColumns.flatMap(\.fields))

  static let billSchema = TableSchema(
    "growth_bill", "the bill of each month, as the audience grows", notes: "It is written by `headroom --growth`.",
    fields: monthColumns.flatMap(\.fields))

  /// growth.csv.
  var file: Table { Table(study.steps.map { (study: study, step: $0) }, Self.stepColumns) }

  /// growth_bill.csv.
  var billFile: Table { Table((1...months).map { (report: self, month: $0) }, Self.monthColumns) }

  private static var stepColumns: [RecordColumn<(study: GrowthStudy, step: GrowthStudy.Step)>] {
    [
      .count("month", "The month in which the upgrade is due; 0 is today.") { $0.step.month },
      .text("resource", "link, server or disk.") { $0.step.order.resource.rawValue },
      .text("entity", "The site, cache or vendor.") { $0.step.order.link.name },
      .number("audience_factor", "The audience at which it reaches the target, over today's.") { $0.step.factor },
      .text("audience", "The settings for that audience.") { ExperimentDesign.name($0.study.audience($0.step.factor)) },
      .text("metric", "The metric of summary.csv that has its utilisation.") { Self.metric(of: $0.step.order).name },
      .number("limit", "The normal utilisation that leaves room for the worst failure.") { $0.step.limit },
      .number("utilisation_today", "Its normal peak utilisation today.") { $0.step.today.normal },
      .number("utilisation_then", "The same with that audience, if it was simulated.") { $0.step.simulated?.normal },
      .text("upgrade", "What to buy.") { $0.step.order.text },
      .number("investment", "Its purchase price.", unit: "$") { $0.step.order.investment },
      .number("cost_per_month", "Its monthly cost.") { $0.step.order.monthly },
      .number("worst_utilisation_today", "Today's peak utilisation in the worst failure.") { $0.step.today.worst },
    ]
  }

  private static var monthColumns: [RecordColumn<(report: GrowthReport, month: Int)>] {
    [
      .count("month", "The month, from 1.") { $0.month },
      .number("audience_factor", "Its audience over today's.") { $0.report.study.growth.factor(inMonth: $0.month) },
      .number("upgrades_per_month", "The cost of all upgrades so far.") { $0.report.upgrades[$0.month] },
      .number("cost_per_month", "The bill with these upgrades.") { $0.report.cost(of: $0.month...$0.month) },
      .number("cost_so_far", "The sum of the bills since month 1.", unit: "$") { $0.report.cost(of: 1...$0.month) },
    ]
  }

  private func cost(of months: ClosedRange<Int>) -> Double {
    months.reduce(0) { $0 + study.bills[$1] + upgrades[$1] }
  }

  /// The row of summary.csv that has the utilisation in normal operation.
  private static func metric(of order: CapacityPlan.Order) -> Metric {
    switch (order.resource, order.link.kind) {
    case (.server, _): Metrics.hardware.serverUse
    case (.disk, _): Metrics.hardware.writeUse
    case (_, .edge): Metrics.edgeLinks.peakUse
    case (_, .shared): Metrics.sharedLinks.peakUse
    case (_, .backhaul): Metrics.backhauls.peakUse
    case (_, .regional): Metrics.regional.peakUse
    case (_, .shield): Metrics.shield.peakUse
    case (_, .provider), (_, .contract): Metrics.providers.peakUse
    case (_, .origin): Metrics.originLink.peakUse
    }
  }

  private func name(_ order: CapacityPlan.Order) -> String {
    let kinds: [CapacityPlan.Resource: String] = [.server: "server throughput", .disk: "disk endurance"]
    return "\(kinds[order.resource] ?? (order.link.kind == .provider ? "capacity" : "link")) at \(order.link.name)"
  }

  private var answer: String {
    "With \(DisplayNumber.percent(study.growth.rate)) more viewers a year, the next 12 months cost \(currency.text(cost(of: 1...12))), "
      + "and the next \(months) cost \(currency.text(cost(of: 1...months))). "
      + "A month costs \(currency.text(study.bills[0])) today."
  }

  private var purchases: String {
    let target = DisplayNumber.percent(study.plan.target)
    guard let first = study.steps.first, let purchase = Purchase(study.plan, in: currency) else {
      guard study.hotSpots.isEmpty else {
        return "Servers reach \(target) within \(months) months, but no purchase helps."
      }
      return "No load reaches \(target) within \(months) months"
        + (strandsViewers ? ", but a failure leaves viewers unserved." : ".")
    }
    let month = first.month
    return "The \(name(first.order)) reaches \(target) first, \(month == 0 ? "already today" : "in month \(month)"). "
      + "By month \(months), the upgrades add up to \(purchase.items())"
      + (purchase.fullPrice.map { ", for \($0)." } ?? ", without a price.")
  }

  private var note: String {
    "Loads are those of the worst failure. Each upgrade is bought in the month that needs it, and is in the bill "
      + "from then on. Each month is billed with the audience at its end."
  }

  /// - Parameter step: the months of a row.
  private func billTable(step: Int) -> MarkedTable {
    let headings =
      step == 1
      ? ["month", "audience", "upgrades", "bill"]
      : ["months", "audience then", "upgrades a month", "last month", "total"]
    var table = MarkedTable(headings.map { .init($0) })
    for first in stride(from: 1, through: months, by: step) {
      let last = min(months, first + step - 1)
      let dollars = [upgrades[last], cost(of: last...last), cost(of: first...last)]
      let texts =
        [
          first == last ? "\(last)" : "\(first)-\(last)",
          "x \(DisplayNumber.fixed(study.growth.factor(inMonth: last), decimals: 2))",
        ]
        + dollars.map { currency.text($0) }
      table.append(texts.prefix(headings.count).map { .init($0) })
    }
    return table
  }

  private func table(_ steps: some Sequence<GrowthStudy.Step>) -> MarkedTable {
    let audience = study.audience(1).first.map { ScenarioKey($0.path).words } ?? "audience"
    var table = MarkedTable([
      .init("month"), .init("resource", .text), .init("worst load today"), .init("\(audience) then"),
      .init("add", .text), .init("to buy"), .init("a month"),
    ])
    for step in steps {
      let order = step.order
      let texts = [
        (step.simulated == nil ? "about " : "") + "\(step.month)", name(order),
        DisplayNumber.percent(step.today.worst, decimals: 0), study.audience(step.factor).first?.value ?? "",
        order.text, order.investment > 0 ? currency.text(order.investment) : "",
        order.monthly > 0 ? currency.text(order.monthly) : "no price",
      ]
      table.append(texts.map { .init($0) })
    }
    table.optionalColumns = [3, 2, 5]
    return table
  }

  func add(to screen: inout Screen, isVerbose: Bool) {
    // One screen has the first step of each resource.
    var seen: Set<String> = []
    let firstSteps = study.steps.filter { seen.insert(name($0.order)).inserted }
    let rows = isVerbose ? study.steps : Array(firstSteps.prefix(Self.terminalRows))
    screen.paragraph("\(answer) \(Self.billName) has each month.")
    screen.table(billTable(step: isVerbose ? 1 : 12), continues: isVerbose)
    screen.gap()
    screen.paragraph(purchases)
    if !rows.isEmpty { screen.table(table(rows), continues: isVerbose) }
    if case let more = study.steps.count - rows.count, more > 0 {
      screen.paragraph("... and \(more) more \(more == 1 ? "step" : "steps") in \(Self.fileName)")
    }
    if isVerbose { screen.paragraph(note) }
    screen.gap()
  }

  /// The bill of each month, with the upgrades on top of the rest.
  var chart: LineChart {
    func series(_ name: String, _ dollars: [Double]) -> LineChart.Series {
      .init(name, windows: (1...months).map { ChartPoint(Double($0), dollars[$0]) }, start: 0)
    }
    let first = study.steps.first.map { step in
      let month = Double(max(1, step.month))
      return LineChart.Span("first upgrade: \(name(step.order))", month - 1...month)
    }
    return LineChart(
      "The bill of each month", x: ChartAxis("month", includesZero: false), y: ChartAxis("cost", unit: currency.symbol),
      series: [series("traffic and today's equipment", study.bills)]
        + (upgrades[months] > 0 ? [series("upgrades", upgrades)] : []),
      spans: [first].compactMap(\.self), isStacked: true, height: 220)
  }

  var sections: [ReportPage.Section] {
    let rows: [ReportPage.Item] = study.steps.isEmpty ? [] : [.markedTable(table(study.steps.prefix(Self.pageRows)))]
    let links = ReportPage.Item.links([(Self.fileName, "the upgrades"), (Self.billName, "the bill of each month")])
    return [
      .init(
        "Growth",
        [.lead(answer), .wide(chart), .markedTable(billTable(step: 12)), .paragraph(purchases)] + rows + [
          .remark(note), links,
        ]),
      .init("The bill of each month", [.markedTable(billTable(step: 1))], isFolded: true),
    ]
  }
}
