import Advice
import Findings
import PageLayout
import Reporting
import Runs
import SimEngine
import TextFormats

/// The sections of a run's page that say who was affected: the failures, and the regions and sites.
struct ViewerSections {
  let folder: ResultFolder
  let configuration: String
  let timeline: ScenarioTimeline

  /// Sites that a page lists; audience.csv has all.
  private static let mostSites = 300
  private static let mostNames = 4

  private func records(_ name: String) throws -> [TableRecord] {
    try folder.records("\(name).csv").filter { $0["configuration"] == configuration }
  }

  /// A column of the page: means over the replications, in one unit; `nil` where no row has a value.
  private struct Column {
    let name: String
    let heading: String
    let scale: MetricColumn

    init?(_ name: String, unit: String = "", _ words: String, rows: [[TableRecord]]) {
      let means = rows.map { $0.mean(name) }
      guard means.contains(where: \.isFinite) else { return nil }
      scale = MetricColumn(name, unit: unit, means, digits: name == "rebuffer_ratio" ? 4 : 3)
      (self.name, heading) = (name, words + (scale.unit.isEmpty ? "" : " [\(scale.unit)]"))
    }
  }

  private static func viewerColumns(_ rows: [[TableRecord]]) -> [Column] {
    ViewerColumn.all.compactMap { Column($0.name, unit: $0.unit, $0.words, rows: rows) }
  }

  private static func deliveryColumns(_ rows: [[TableRecord]]) -> [Column] {
    [("byte_hit_ratio", "byte hit ratio"), ("edge_utilisation_peak", "peak link utilisation")].compactMap {
      Column($0, $1, rows: rows)
    }
  }

  // MARK: - Failures

  /// A table for each failure.
  func incidents() throws -> ReportPage.Section? {
    var items: [ReportPage.Item] = []
    for failure in try records(PlatformResults.incidentTableName).grouped(by: "failure") {
      let order = ["affected", "receiving", "third-party", "other"]
      let rows = order.flatMap { group in failure.filter { $0["group"] == group }.grouped(by: "phase") }
      let counts = [
        Column("concurrency_mean", "viewers", rows: rows), Column("edge_gbps", unit: "Gbit/s", "egress", rows: rows),
      ]
      let columns = counts.compactMap(\.self) + Self.deliveryColumns(rows) + Self.viewerColumns(rows)
      var table = MarkedTable([.init("sites", .text), .init("period", .text)] + columns.map { .init($0.heading) })
      for row in rows {
        let cells = [Self.name(of: row[0]), row[0]["phase"]] + columns.map { $0.scale.text(row.mean($0.name)) }
        table.append(cells.map { .init($0, isMarked: row[0]["phase"] == "during") })
      }
      let (start, end) = (timeline.text(failure.mean("start_s")), timeline.text(failure.mean("end_s")))
      let what = failure[0]["what"].replacing("-", with: " ").capitalisedFirst
      items += [.paragraph("\(what) failure, \(start) to \(end):"), .markedTable(table)]
    }
    guard !items.isEmpty else { return nil }
    let remark =
      "Before and after last as long as the failure. Viewers count at the site that serves them (incidents.csv)."
    return ReportPage.Section("Before, during and after each failure", items + [.remark(remark)], isFolded: true)
  }

  private static func name(of row: TableRecord) -> String {
    let (names, count) = (row["names"].replacing(";", with: ", "), Int(row["sites"]) ?? 0)
    let listed = count <= mostNames ? names : "\(count) sites"
    return switch row["group"] {
    case "affected": names == "all" ? "all sites" : "affected: \(listed)"
    case "receiving": "steered to: \(listed)"
    case "other": "the rest: \(listed)"
    default: "vendors: \(names)"
    }
  }

  // MARK: - Regions and sites

  /// The regions, and the sites behind a fold.
  func places() throws -> [ReportPage.Section] {
    let rows = try records(PlatformResults.audienceTableName).grouped(by: "level", "entity")
    guard let platform = rows.first else { return [] }
    let hasErrors = platform.mean(ViewerColumn.all[0].name + "_se").isFinite
    let remark = "Intervals are 95 % sampling errors. Bold values are worse than the platform's, beyond chance."
    return [("region", "Regions"), ("site", "Sites")].compactMap { level, title in
      let own = rows.filter { $0[0]["level"] == level }
      guard own.count > 1 else { return nil }
      let table = table(Array(own.prefix(Self.mostSites)), level: level, platform)
      var items = [ReportPage.Item.markedTable(table)]
      let isFolded = level == "site" || !table.rows.joined().contains(where: \.isMarked)
      if own.count > Self.mostSites { items.append(.remark("audience.csv has all \(own.count) sites.")) }
      return ReportPage.Section(title, items + (hasErrors ? [.remark(remark)] : []), isFolded: isFolded)
    }
  }

  private func table(_ rows: [[TableRecord]], level: String, _ platform: [TableRecord]) -> MarkedTable {
    let names = [level] + (level == "site" && rows.contains { !$0[0]["region"].isEmpty } ? ["region"] : [])
    let plain = [Column("sessions", "sessions", rows: rows)].compactMap(\.self) + Self.deliveryColumns(rows)
    let viewers = Self.viewerColumns(rows)
    var table = MarkedTable(names.map { .init($0, .text) } + (plain + viewers).map { .init($0.heading) })
    table.isSortable = true
    // Bonferroni's correction, one-sided: with equal sites, one page in twenty has a bold value.
    let critical = DeterministicMath.normalQuantile(1 - 0.05 / Double(max(1, rows.count * viewers.count)))
    for row in rows {
      let texts =
        [row[0]["entity"], row[0]["region"]].prefix(names.count) + plain.map { $0.scale.text(row.mean($0.name)) }
      let estimates = viewers.map { column -> MarkedTable.Cell in
        func error(_ rows: [TableRecord]) -> Double { rows.mean(column.name + "_se") / Double(rows.count).squareRoot() }
        let (value, own) = (row.mean(column.name), error(row))
        guard own.isFinite, own > 0 else { return .init(column.scale.text(value)) }
        let sign = ViewerColumn.all.first { $0.name == column.name }?.better == .less ? 1.0 : -1
        let spread = (own * own + error(platform) * error(platform)).squareRoot()
        return .init(
          "\(column.scale.text(value)) ± \(column.scale.text(MetricSummary.studentOfSubsamples * own))",
          isMarked: sign * (value - platform.mean(column.name)) > Self.student(critical) * spread)
      }
      table.append(texts.map { .init($0) } + estimates)
    }
    return table
  }

  /// The quantile of Student's t with 31 degrees of freedom that goes with one of the normal distribution, to first order.
  private static func student(_ normal: Double) -> Double { normal + (normal * normal * normal + normal) / (4 * 31) }
}
