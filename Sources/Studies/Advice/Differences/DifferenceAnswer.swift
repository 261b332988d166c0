import Findings
package import Reporting
package import Runs
import ScenarioFiles
package import Scenarios
import SimEngine
package import TextFormats

/// The answer to a what-if question: a sentence, the table "today, with it", what to buy and what was assumed.
package struct DifferenceAnswer {
  package let month: RunDifference
  /// The runs with simulated players, and their time of day.
  package var played: RunDifference?
  package var playedTime = ""
  /// The command that simulates players, if that would have taken too long.
  package var playCommand: String?
  package var remarks: [String] = []
  private let subject: String
  private let sides: [ResultFiles.Configuration]
  private let scenarios: [Scenario]

  package static let playHint = "Simulating players takes longer. To find out what viewers see:"
  private static let screenLines = 24

  /// - Parameter subject: the change, in words that follow "with".
  package init(_ subject: String, _ sides: [ResultFiles.Configuration], scenarios: [Scenario]) {
    month = RunDifference(today: sides[0].replications[0], changed: sides[1].replications[0])
    self.subject = subject
    self.sides = sides
    self.scenarios = scenarios
    if case let check = TodayCheck(month.today).verdict, check.hasDifferences, !sides[0].isChanged {
      remarks = ["Without the change, the scenario differs from its stated figures: \(check.differences)."]
    }
  }

  package var sentence: String {
    let extra = month.bill.changed - month.bill.today
    let amount = "\(month.bill.text(abs(extra))) \(extra > 0 ? "more" : "less")"
    let cost = "the month costs " + (abs(extra) > 0.000_5 * month.bill.today ? amount : "the same")
    return "With \(subject), \(Purchase.list([viewerClause, qualityClause, loadClause, cost].compactMap(\.self)))."
  }

  private var addsOutage: Bool { scenarios[1].failures.count > scenarios[0].failures.count }
  private var isAtLimit: Bool { month.limits.contains { $0.changed >= 0.995 } }

  private var viewerClause: String? {
    // Live viewers give up more often than others on any platform, so that needs a cause to be a finding.
    if let lost = played?.lostViewers, lost > 0, addsOutage || isAtLimit {
      let count = DisplayNumber.count(lost.rounded(toDigits: 2))
      return "about \(count) \(count == "1" ? "viewer gives" : "viewers give") up"
    }
    if case let row = month.unserved, row.changed > row.today + 1 {
      return "\(row.text(row.changed)) viewing hours are not served"
    }
    guard let played else {
      let held = month.throttled
      guard held.changed > held.today + 0.01 else { return nil }
      return "full links lower the bit rate by \(held.text(held.changed))"
    }
    guard let row = played.viewerRows.first else { return qualityClause == nil ? "viewers see no difference" : nil }
    return "the viewers' \(row.label) \(row.changed > row.today ? "rises" : "falls") to \(row.text(row.changed))"
  }

  /// A loss of video quality that would rule the design out in a comparison.
  private var qualityClause: String? {
    let row = month.quality
    guard row.today - row.changed > scenarios[0].viewers.toleratedQualityLoss else { return nil }
    return "estimated video quality falls from \(row.text(row.today)) to \(row.text(row.changed))"
  }

  /// The first of these that is new: an overloaded link, a vendor in use, another overload, or another hit ratio.
  private var loadClause: String? {
    let overloaded = month.limits.filter { $0.changed > 1.005 && !($0.today > 1.005) }.max { $0.changed < $1.changed }
    if let overloaded, overloaded.changed > 1.1 || newVendorClause == nil {
      return "the \(overloaded.label.prefix(1).lowercased())\(overloaded.label.dropFirst()) is overloaded"
    }
    let hits = month.hitRatio
    let hitClause = abs(hits.changed - hits.today) > 0.02 ? "the byte hit ratio is \(hits.text(hits.changed))" : nil
    return newVendorClause ?? hitClause
  }

  private var newVendorClause: String? {
    let peaks = month.vendors.map { (name: $0, row: month.peak(ofVendor: $0)) }.filter {
      $0.row.changed > 2 * $0.row.today
    }
    return peaks.max { $0.row.changed < $1.row.changed }.map { "\($0.name) takes up to \($0.row.text($0.row.changed))" }
  }

  /// - Parameter limit: the rows to keep, besides essential ones.
  package func table(limit: Int = .max) -> MarkedTable {
    var rows = month.monthRows.map { (label: $0.label, row: $0) }
    let viewers = (played?.viewerRows ?? []).map { (label: "\($0.label.capitalisedFirst), \(playedTime)", row: $0) }
    rows.insert(contentsOf: viewers, at: 0)
    func weight(_ row: RunDifference.Row) -> (RunDifference.Row.Importance, Double) {
      (row.importance, Double.minimum(1, abs(row.changed - row.today) / (row.changed + row.today)))
    }
    while rows.count > limit, let least = rows.indices.min(by: { weight(rows[$0].row) < weight(rows[$1].row) }),
      rows[least].row.importance < .essential
    {
      rows.remove(at: least)
    }
    var table = MarkedTable([.init("", .text), .init("today"), .init("with it"), .init("")])
    table.isNarrow = true
    for (label, row) in rows {
      let values = [row.today, row.changed].map { $0.isFinite ? row.text($0) : "-" }
      table.append(([label] + values + [row.note]).map { .init($0) })
    }
    return table
  }

  package func facts(isBrief: Bool = false) -> [Fact] {
    var facts: [Fact] = []
    let bills = month.bills
    if case let investment = bills[1].investment(from: bills[0]), investment > 0 {
      let payback = bills[1].paybackMonths(from: bills[0]).map { "; paid back in \(Recommendation.months($0))" } ?? ""
      facts.append(Fact("Investment", "\(month.bill.text(investment)), written off in the bill\(payback)"))
    }
    let purchases = sides.map { Purchase(for: $0.replications) }
    // An outage that the other sites or a vendor absorb needs no purchase.
    if let needed = purchases[1], needed.text != purchases[0]?.text, !addsOutage || isAtLimit {
      let already = purchases[0].map { "; today already needs \($0.items())" } ?? ""
      let goal = "to keep the load within \(DisplayNumber.percent(needed.target))"
      facts.append(Fact("To buy", "\(needed.text), \(goal) (not in the bill\(already))"))
    }
    return facts + assumptions.facts(isBrief: isBrief)
  }

  private var assumptions: Assumptions {
    func differs(_ value: (Scenario) -> some Equatable) -> Bool { value(scenarios[0]) != value(scenarios[1]) }
    let changesLadder =
      differs(\.catalog.rungs) || differs(\.catalog.rateFactor) || differs(\.catalog.maxBitsPerSecond)
      || differs(\.catalog.manifest)
    let topics: [(AnswerTopic, Bool)] = [
      (.ladderChoice, changesLadder), (.codecChoice, differs(\.catalog.codecs)), (.steering, played != nil),
      (.bitRate, changesLadder || differs(\.catalog.codecs) || differs(\.player)),
      (.ownOrVendor, differs(\.cdn.edge.ownsSites)),
      (.cacheChoice, month.hitRatio.differs(by: 0, atLeast: 0.02) || differs(\.titleRouting)),
    ]
    let designs = zip(sides, [month.today, month.changed]).map {
      Assumptions.Design(name: $0.name, figures: $1, defaults: $0.defaults)
    }
    let relevant = Set(topics.filter(\.1).map(\.0))
    var assumptions = Assumptions(designs: designs, topics: relevant)
    assumptions.subject = { [sides] in $0 == [sides[0].name] ? "today's design" : "the new design" }
    return assumptions
  }

  package var allWarnings: [RunWarning] { sides.flatMap(\.warnings) }

  /// Those of the changed side, and those that only today has; an overload that the table shows needs none.
  package var warnings: [RunWarning] {
    let changed = month.runs[1].warnings
    let all = changed + sides[0].warnings.filter { old in !changed.contains { $0.code == old.code } }
    let overload = month.changed.mean(Metrics.cacheRuns.overload) ?? 0
    let isShown = overload > 1 && month.limits.contains { abs($0.changed - overload) < 0.005 }
    return all.filter { !isShown || $0.code != "overloaded-link" }
  }

  package func screen(isVerbose: Bool) -> Screen {
    var screen = Screen()
    screen.paragraph(sentence)
    screen.gap()
    var rest = Screen()
    rest.facts(facts(isBrief: !isVerbose))
    for line in remarks + warnings.lines() { rest.paragraph(line, hanging: 2) }
    if let playCommand { rest.lines("\(Self.playHint)\n  \(playCommand)") }
    // The heading, the gap below the table and the location of the results take a line each.
    let room = Self.screenLines - screen.lineCount - rest.lineCount - 3
    screen.table(table(limit: isVerbose ? .max : max(6, room)))
    screen.gap()
    screen.append(rest)
    return screen
  }
}
