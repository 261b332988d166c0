package import Findings
package import Reporting
import Runs
import SimEngine
import TextFormats

// The ranking as a table for people.

extension RankedChoices {
  /// How much the table says about why a design cannot be recommended.
  package enum ObjectionDetail {
    case figures, kinds, markOnly
  }

  /// A row for each design: its settings, its figures, and its change against the reference.
  ///
  /// - Parameter keepsOutcomes: whether a narrow table must keep the results that the varied parts are judged by.
  package func table(objections detail: ObjectionDetail = .figures, keepsOutcomes: Bool = false) -> MarkedTable {
    let bounds = results.boundRows
    var headings = [Table.Column("")] + settings.keys.map { Table.Column($0.isEmpty ? "scenario" : $0, .text) }
    var fields = rows.map { row in
      ([row.number.map { "\($0)" } ?? ""] + settings.names[row.design]).map { MarkedTable.Cell($0) }
    }
    fields += bounds.map { ["", .init($0.name)] + settings.keys.dropFirst().map { _ in "" } }
    func add(_ heading: Table.Column, _ cells: [MarkedTable.Cell], bounds ofBounds: [String]? = nil) {
      headings.append(heading)
      let all = cells + (ofBounds ?? bounds.map { _ in "" }).map { MarkedTable.Cell($0) }
      for (index, cell) in all.enumerated() { fields[index].append(cell) }
    }
    var optional: [(rank: Int, column: Int)] = []
    var shown: [[String]] = []
    let ofPlayers = results.playerOutcomes
    for (index, metric) in columns.enumerated() where index == 0 || isShown(metric) {
      let values = rows.map { $0.figures[index] }
      let text = format(metric, values)
      let texts = values.map(text)
      let hasBounds = metric == Metrics.edge.byteHitRatio && !bounds.isEmpty
      // A column is left out if it is the same for all designs, or repeats another one.
      // A wait says little without the failures, even if there are none.
      let isRequired = index == 0 || hasBounds || ofPlayers.contains(metric)
      let isKept = isRequired || hasOwnColumns || JudgedPart.viewerMetrics.contains(metric)
      guard isKept || Set(texts).count > 1 && !shown.contains(texts) else { continue }
      shown.append(texts)
      // A column of the month also stands for that of the measured period.
      for pair in Self.ofMonth where pair.month == metric {
        guard let place = columns.firstIndex(of: pair.measured) else { continue }
        let measured = rows.map { $0.figures[place] }
        shown.append(measured.map(format(pair.measured, measured)))
      }
      let isOutcome = results.outcomeColumns.contains(metric) || clusterImportance(of: metric) ?? 0 >= 2
      if !isRequired, !(keepsOutcomes && isOutcome) {
        optional.append((importance(of: metric), headings.count))
      }
      let hasUpgrades = index == 0 && rows.contains { $0.score > $0.figures[0] }
      if hasUpgrades { add(Table.Column(heading(metric)), texts.map { .init($0) }) }
      let cells = rows.map { row in
        MarkedTable.Cell(
          text(index == 0 ? row.score : row.figures[index]), isMarked: index == 0 && hasMarks && row.isContender)
      }
      add(
        Table.Column(hasUpgrades ? "with upgrade" : heading(metric)), cells,
        bounds: hasBounds ? bounds.map { text($0.byteHitRatio) } : nil)
      if index == 0 { add(Table.Column("against \(referenceName)"), rows.map { .init(change($0, text)) }) }
    }
    let numbers = bounds.map { bound in
      bound.configurations.count < order.count ? "for \(Self.list(bound.configurations.map(number)))" : ""
    }
    add(Table.Column("", .text), rows.map { .init(remark($0, detail)) }, bounds: numbers)
    var table = MarkedTable(headings)
    for cells in fields { table.append(cells) }
    table.optionalColumns = optional.sorted { ($0.rank, $1.column) < ($1.rank, $0.column) }.map(\.column)
    return table
  }

  /// A comparison of parts without a price shows only the results of these parts.
  private func isShown(_ metric: Metric) -> Bool {
    if hasOwnColumns { return true }
    if Self.ofMonth.contains(where: { $0.measured == metric && columns.contains($0.month) }) { return false }
    if JudgedPart.gatewayMetrics.contains(metric) { return !results.contains(Metrics.serviceUse.wait) }
    return showsBill || JudgedPart.heading(metric) != nil
      || (results.outcomeColumns + results.playerOutcomes + Metrics.earlyPlays.all).contains(metric)
  }

  /// Whether the table marks the designs that may be the best.
  var hasMarks: Bool { recommendations.contains { $0.winner != nil && $0.decision.hasIntervals } }

  /// What the marks mean; `nil` without any.
  package func legend(_ mark: String) -> String? {
    hasMarks ? "\(mark) marks the best, and what is not significantly worse." : nil
  }

  var referenceName: String { isAgainstToday ? "today" : "baseline" }

  /// A narrow table drops the columns with the lowest value first.
  private func importance(of metric: Metric) -> Int {
    if let importance = clusterImportance(of: metric) { return importance }
    if !hasOwnColumns, JudgedPart.heading(metric) != nil { return results.outcomeColumns.contains(metric) ? 5 : 4 }
    if hasOwnColumns || [Metrics.monthlyCost.total, Metrics.playback.pictureQuality].contains(metric) { return 3 }
    if [Metrics.regional.byteHitRatio, Metrics.upstream.bytes].contains(metric) { return 0 }
    return metric.isShown(.ranked(.origin)) || metric == Metrics.monthCaches.originBytes ? 1 : 2
  }

  /// Writes the values of a column with three digits and their unit.
  func format(_ metric: Metric, _ values: [Double]) -> (Double) -> String {
    if metric.unit == "$" { return { $0.isFinite ? results.currency.text($0) : "" } }
    if [Metrics.people.hoursToEnd, Metrics.playback.hoursPlayed, Metrics.people.gaveUp].contains(metric) {
      let digits = metric == Metrics.people.gaveUp ? 3 : 4
      return { $0.isFinite ? DisplayUnit(for: 1, in: "").number($0.rounded(toDigits: digits), digits: digits) : "" }
    }
    if JudgedPart.heading(metric) != nil, metric.unit != "bytes" {
      let text = MetricText(metric.name, unit: metric.unit)
      let unit = DisplayUnit(for: (values.filter(\.isFinite).min() ?? 0) * text.factor, in: text.unit)
      return { $0.isFinite ? unit.number($0 * text.factor) + (unit.name.isEmpty ? "" : " \(unit.name)") : "" }
    }
    let unit = results.currency.unit(metric.unit)
    let scale = MetricColumn(metric.name, unit: unit, values, digits: metric.unit == "bytes" ? 3 : 4)
    let isShare = scale.unit == "%" && values.contains { $0 >= 0.1 }
    return { value in
      guard value.isFinite else { return "" }
      let number = isShare ? DisplayNumber.fixed(100 * value, decimals: 1) : scale.text(value)
      return scale.unit.isEmpty ? number : "\(number) \(scale.unit)"
    }
  }

  /// What stands above a metric's values: `cost a month` or `cost of 4 h`, because money is for a time.
  package func heading(_ metric: Metric) -> String {
    if metric == Metrics.monthCaches.originBytes { return "origin a month" }
    let names = [
      Metrics.monthlyCost.total: "cost a month", Metrics.monthCaches.byteHitRatio: "byte hit ratio",
      Metrics.edge.byteHitRatio: "byte hit ratio",
      Metrics.regional.byteHitRatio: "regional hits", Metrics.bounds.closedShare: "gap closed",
      Metrics.origin.bytes: "origin", Metrics.upstream.bytes: "upstream", Metrics.playback.opinion: "MOS",
      Metrics.playback.rebufferRatio: "rebuffering", Metrics.playback.pictureQuality: "est. quality",
      Metrics.startupDelays.mean: "mean start-up", Metrics.playback.meanBitrate: "bit rate",
      Metrics.player.switches: "switches", Metrics.live.median: "median latency",
    ]
    let measured = results.values(of: Metrics.cost.hours).joined().first(where: \.isFinite).map {
      DisplayNumber.duration($0 * 3_600)
    }
    if metric == Metrics.usage.traffic { return "traffic" }
    if let name = names[metric] { return name + (measured.flatMap { metric.unit == "bytes" ? ", \($0)" : nil } ?? "") }
    guard !metric.name.hasPrefix(Metrics.monthlyCost.total.name), metric.component == Metrics.cost.total.component,
      metric.unit == "$", metric != Metrics.cost.perViewerHour, let measured
    else { return metric.columnName }
    return "\(metric.columnName) of \(measured)"
  }

  /// A smaller difference is shown as a bound, which avoids exponents such as `-3e-06 %`.
  private static let smallestShownPercent = 0.001

  private func change(_ row: Row, _ text: (Double) -> String) -> String {
    guard !row.isReference else { return referenceName }
    let difference = row.score - row.reference
    guard difference.isFinite else { return "" }
    guard abs(difference) > 1e-9 * abs(row.reference) else { return "same" }
    let sign = difference > 0 ? "+" : "-"
    if MetricText(columns[0].name, unit: columns[0].unit).unit == "%" {
      guard 100 * abs(difference) >= Self.smallestShownPercent else { return "<\(Self.smallestShownPercent) points" }
      return "\(sign)\(DisplayNumber.significant(100 * abs(difference), digits: 2)) points"
    }
    guard text(row.reference) != text(0) else { return sign + text(abs(difference)) }
    let share = abs(difference / row.reference)
    guard 100 * share >= Self.smallestShownPercent else { return "<\(Self.smallestShownPercent) %" }
    guard 100 * share >= 0.1 else { return sign + DisplayNumber.percent(share, digits: 1) }
    return sign + DisplayNumber.percent(share, decimals: share < 1 ? 1 : 0)
  }

  func remark(_ row: Row, _ detail: ObjectionDetail) -> String {
    let objection: String? = row.objection.map {
      switch detail {
      case .figures: $0.text
      case .kinds: Objection.kinds(of: [$0], separator: ", ")
      case .markOnly: $0.isOnly(.oracle) ? "oracle" : "ruled out"
      }
    }
    let isOracle = row.objection?.has(.oracle) != true && designs[row.design].isOracle
    // The column of the upgrades already shows one that has a price.
    let isImplied = !showsBill || detail != .figures && row.score > row.figures[0]
    let upgrade = isImplied ? nil : row.upgrade.map { detail == .figures ? $0.text : Objection.Kind.limit.rawValue }
    return [isOracle ? "oracle" : nil, objection ?? upgrade].compactMap(\.self).joined(separator: "; ")
  }
}
