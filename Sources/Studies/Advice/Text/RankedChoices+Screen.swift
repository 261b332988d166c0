import Findings
package import Reporting
import Runs
import ScenarioFiles
package import TextFormats

// A comparison on a terminal: the answer, the ranking, and what to doubt.

extension RankedChoices {
  /// The rows of the table and the decisions that one screen has room for.
  private static let (mostRows, mostDecisions) = (12, 5)

  package static let noChoice = "No recommendation: these designs differ in assumptions, which cannot be chosen"

  /// - Parameter isVerbose: whether everything is shown that one screen leaves out.
  package func screen(name: String, isVerbose: Bool = false, width: Int = Screen.width()) -> Screen {
    var screen = Screen(width: width)
    screen.paragraph("\(name): \(title)" + (extent.map { "; \($0)" } ?? ""))
    screen.gap()
    addAnswer(to: &screen, isVerbose: isVerbose, assumed: assumed(isBrief: !isVerbose))
    screen.gap()
    let shown = isVerbose ? Array(rows.indices) : shownRows
    let preferred: [ObjectionDetail] = isVerbose ? [.figures] : [.figures, .kinds]
    let ofPlayers = playerTable
    let detail =
      preferred.first { ofPlayers == nil && table(objections: $0, keepsOutcomes: true).fits(screen.width) } ?? .markOnly
    let ranking = ofPlayers ?? table(objections: detail)
    screen.table(ranking, rows: shown + (rows.count..<ranking.rows.count), continues: isVerbose || ofPlayers != nil)
    if shown.count < rows.count { screen.paragraph("... and \(rows.count - shown.count) more in \(Self.fileName)") }
    screen.gap()
    let marked = detail == .markOnly ? shown.map { rows[$0] } : []
    if isVerbose { for line in objectionLines(of: marked) { screen.paragraph(line, hanging: 2) } }
    let legends = [legend("*"), ofPlayers.map { _ in "Traffic is per month." }].compactMap(\.self)
    let doubts = (isVerbose ? [] : objectionSummary(of: marked)) + legends + doubts
    if !doubts.isEmpty { screen.paragraph(doubts.joined(separator: " ")) }
    if isVerbose { for note in notes { screen.paragraph(note, hanging: 2) } }
    for remark in remarks { screen.lines(remark) }
    // The caller reports failed plug-ins as errors.
    let warnings = warnings.filter { $0.code != RunWarning.failedPlugin }
    for line in warnings.lines(isComplete: isVerbose, naming: subject) { screen.paragraph(line, hanging: 2) }
    screen.facts(deployment.playerFacts)
    return screen
  }

  private func addAnswer(to screen: inout Screen, isVerbose: Bool, assumed: [Fact]) {
    let all = recommendations
    if all.isEmpty, !decisions.isEmpty { screen.paragraph(Self.noChoice, hanging: 2) }
    // With one decision, the assumptions are aligned with its other facts.
    let assumed = deployment.facts + (results.backTest.map { [$0.fact] } ?? []) + assumed
    defer { if all.count != 1 { screen.facts(assumed) } }
    for advice in all.prefix(isVerbose ? all.count : Self.mostDecisions) {
      let condition = decisions.count > 1 ? "With \(advice.assumptionWords). " : ""
      screen.paragraph(condition + advice.headline, hanging: 2)
      let isBrief = all.count > 1 && !isVerbose
      let facts = isBrief ? Array(advice.money.prefix(1)) : advice.money + advice.facts
      screen.facts(facts + (isVerbose ? advice.details : []) + (all.count == 1 ? assumed : []), indent: 2)
    }
    if !isVerbose, all.count > Self.mostDecisions {
      screen.paragraph("... and \(all.count - Self.mostDecisions) more in \(AdviceFiles.recommendation)")
    }
  }

  /// Why each of some rows is ruled out, with the figures.
  private func objectionLines(of marked: [Row]) -> [String] {
    marked.compactMap { row in row.objection.map { "Ruled out, \(subject(of: [row])): \($0.text)" } }
  }

  /// A sentence for each kind of objection, so that the length hardly grows with the number of rows.
  private func objectionSummary(of marked: [Row]) -> [String] {
    Objection.Kind.allCases.filter { $0 != .oracle }.compactMap { kind in
      let concerned = marked.filter { $0.objection?.has(kind) == true }
      guard !concerned.isEmpty else { return nil }
      let prices = concerned.compactMap { kind == .limit ? $0.upgrade?.monthly : nil }.filter { $0 > 0 }
      let range = [prices.min(), prices.max()].compactMap { $0.map { results.currency.text($0) } }.withoutRepeats
      let cure = range.isEmpty ? "" : " (an upgrade costs \(range.joined(separator: " to ")) a month)"
      return "\(kind.rawValue.capitalisedFirst): \(subject(of: concerned))\(cure)."
    }
  }

  /// The first rows, and the reference of the first decision.
  private var shownRows: [Int] {
    guard order.count > Self.mostRows else { return Array(rows.indices) }
    let reference = rows.firstIndex(where: \.isReference) ?? 0
    return (Array(0..<Self.mostRows - 1) + [max(reference, Self.mostRows - 1)])
  }

  /// The warnings of all designs, those of the best first.
  package var warnings: [RunWarning] {
    results.warnings.filter { $0.configuration == nil || $0.code == RunWarning.failedPlugin }
      + rows.flatMap { designs[$0.design].warnings }
  }

  /// The designs that a warning concerns, by their rows.
  package func subject(_ names: [String]) -> String {
    let concerned = rows.filter { names.contains(designs[$0.design].name) }
    return concerned.isEmpty ? RunWarning.list(names) : subject(of: concerned)
  }

  private func subject(of concerned: [Row]) -> String {
    if concerned.count == rows.count { return "all designs" }
    let numbers = concerned.compactMap(\.number)
    let parts = [
      numbers.isEmpty ? nil : "\(numbers.count == 1 ? "row" : "rows") \(Self.list(numbers))",
      numbers.count < concerned.count ? "today" : nil,
    ]
    return parts.compactMap(\.self).joined(separator: " and ")
  }
}
