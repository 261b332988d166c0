import Findings
import Platform
import Reporting
import Scenarios
import TextFormats

/// The result of `headroom --growth`: its table, its part of the page, and its text for a terminal.
struct GrowthReport {
  static let fileName = "growth.csv"

  let study: GrowthStudy
  let prices: PriceSettings
  let portSizes: [Double]

  private static let terminalRows = 6

  private func upgrade(_ shortage: GrowthStudy.Shortage) -> (text: String, purchase: Double, monthly: Double) {
    shortage.resource.upgrade(from: shortage.finalUse, prices: prices, portSizes: portSizes)
  }

  /// growth.csv.
  var file: Table {
    let columns: [RecordColumn<GrowthStudy.Shortage>] = [
      .count("month") { study.month(of: $0.factor) }, .text("resource", \.resource.kind.rawValue),
      .text("entity", \.resource.link.name), .number("audience_factor") { $0.factor },
      .text("audience") { ExperimentDesign.name(study.audience($0.factor)) },
      .text("metric", \.resource.metric.name), .number("limit") { $0.resource.limit },
      .number("utilisation_today") { $0.useToday * $0.resource.limit },
      .number("utilisation_then") { shortage in shortage.simulatedUse.map { $0 * shortage.resource.limit } },
      .text("upgrade") { upgrade($0).text }, .number("investment") { upgrade($0).purchase },
      .number("cost_per_month") { upgrade($0).monthly },
    ]
    return Table(study.shortages, columns)
  }

  private func name(_ resource: LimitedResource) -> String {
    let kinds: [LimitedResource.Kind: String] = [.server: "server throughput", .disk: "disk endurance"]
    return "\(kinds[resource.kind] ?? "link") at \(resource.link.name)"
  }

  private var answer: String {
    let opening = "With \(Recommendation.percent(study.rate)) more viewers a year, "
    guard let first = study.shortages.first else {
      return opening + "nothing reaches its limit within \(study.months) months."
    }
    let month = study.month(of: first.factor)
    let upgrades = study.shortages.map(upgrade)
    let monthly = upgrades.reduce(0) { $0 + $1.monthly }
    let purchase = upgrades.reduce(0) { $0 + $1.purchase }
    let text =
      opening
      + "the \(name(first.resource)) reaches its limit first, \(month == 0 ? "already today" : "in month \(month)")."
    guard monthly > 0 else { return text }
    return text + " The upgrades for \(study.months) months add \(Money.text(monthly)) a month"
      + (purchase > 0 ? ", including the write-off of \(Money.text(purchase)) of hardware" : "")
      + (prices.areAssumed ? ", at assumed prices." : ".")
  }

  private var note: String {
    "Growth assumes no failure, and that earlier upgrades are made. Each upgrade lasts until month \(study.months). "
      + (study.shortages.contains { $0.resource.limit < 1 }
        ? "A limit below 100 % is where viewers are sent elsewhere. " : "")
      + "Servers and disks count only if they have server_throughput and drive_writes_per_day."
  }

  private var table: MarkedTable {
    let audience = study.audience(1).first.map { ScenarioKey($0.path).words } ?? "audience"
    var table = MarkedTable([
      .init("month"), .init("resource", .text), .init("load today"), .init("limit"), .init("\(audience) then"),
      .init("add", .text), .init("to buy"), .init("a month"),
    ])
    for shortage in study.shortages {
      let upgrade = upgrade(shortage)
      let limit = shortage.resource.limit
      let texts = [
        (shortage.simulatedUse == nil ? "about " : "") + "\(study.month(of: shortage.factor))", name(shortage.resource),
        Recommendation.percent(shortage.useToday * limit, digits: 2), Recommendation.percent(limit),
        study.audience(shortage.factor).first?.value ?? "", upgrade.text,
        upgrade.purchase > 0 ? Money.text(upgrade.purchase) : "",
        upgrade.monthly > 0 ? Money.text(upgrade.monthly) : "no price",
      ]
      table.append(texts.map { .init($0) })
    }
    table.optionalColumns = [4, 3, 2, 6]
    return table
  }

  func add(to screen: inout Screen, isVerbose: Bool) {
    let rows = Array(study.shortages.indices.prefix(isVerbose ? .max : Self.terminalRows))
    screen.paragraph(answer)
    screen.gap()
    if !rows.isEmpty { screen.table(table, rows: rows, continues: isVerbose) }
    if case let more = study.shortages.count - rows.count, more > 0 {
      screen.paragraph("... and \(more) more in \(Self.fileName)")
    }
    if isVerbose { screen.paragraph(note) }
    screen.gap()
  }

  var section: ReportPage.Section {
    let rows: [ReportPage.Item] = study.shortages.isEmpty ? [] : [.markedTable(table)]
    return .init("Growth", [.lead(answer)] + rows + [.remark(note), .links([(Self.fileName, "these limits")])])
  }
}
