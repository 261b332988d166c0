import Findings
import PageLayout
package import Reporting
package import Runs
import ScenarioFiles
import Scenarios
import SimEngine
package import TextFormats

/// An assessment as the answer to a what-if question: a sentence, the table "today, with it", what to buy and what was assumed.
package struct DifferenceAnswer {
  package let month: RunDifference
  /// The resources that the changed side overloads.
  let overloaded: [(load: ResourceLoad, isWorse: Bool)]
  /// The overloads of links that the change causes or adds to, the highest first.
  package private(set) var overloads: [Overload] = []
  /// The same for servers, whose throughput players do not feel.
  private var serverOverloads: [Overload] = []
  /// The periods with players; they notice most in the first.
  package var periods: [Outcome] = [] {
    didSet {
      addedViewersInAll = periods.addedViewersInAll
      loss = played.flatMap(ViewerLoss.init)
    }
  }
  package var played: Outcome? { periods.first }
  private(set) var loss: ViewerLoss?
  /// The balance of several periods in which more or fewer people give up.
  private(set) var addedViewersInAll: Double?
  /// The command that simulates players, if that would have taken too long.
  package var playCommand: String?
  package var remarks: [String] = []
  let subject: String
  /// Whether the change adds a failure.
  let addsOutage: Bool

  package static let playHint = "Simulating players takes longer. To find out what viewers see:"
  private static let screenLines = 24
  private static let leastRows = 4

  /// - Parameters:
  ///   - subject: the change, in words that follow "with".
  ///   - sides: today and the change, with the settings in which they differ.
  package init(_ subject: String, _ sides: [ResultFiles.Configuration], addsOutage: Bool = false) {
    month = RunDifference(sides)
    overloaded = month.assessment.overloads
    self.subject = subject
    self.addsOutage = addsOutage
    if case let check = TodayCheck(sides[0].replications).verdict, check.hasDifferences, !sides[0].isChanged {
      remarks = ["Without the change, the scenario differs from its stated figures: \(check.differences)."]
    }
    if sides.contains(where: \.isOracle) {
      remarks.append(Recommendation.oracleDoubt(of: sides[0].isOracle ? "Today's design" : "The new design"))
    }
    remarks += [BillText.doubts(month.today)].compactMap(\.self)
    if overloaded.contains(where: \.isWorse) {
      let loads = sides.map { MonthLoad($0.replications[0]) }
      if overloadsLink { overloads = loads[1].overloads(beyond: loads[0]) }
      serverOverloads = loads[1].overloads(beyond: loads[0], ofServers: true)
    }
  }

  var assessment: Assessment { month.assessment }
  private var sides: [ResultFiles.Configuration] { assessment.results.configurations }

  /// Whether the sides differ in what their caches hold.
  package var changesCaches: Bool { assumptions.topics.contains(.cacheChoice) }
  /// Whether the change overloads a link, or adds to its overload; players do not feel the ratings of hardware.
  var overloadsLink: Bool {
    overloaded.contains { $0.isWorse && !Metrics.hardware.all.contains($0.load.metric) }
  }

  /// That of the resource which the sentence names.
  var namedOverload: Overload? {
    guard let (load, isWorse) = overloaded.first, isWorse else { return nil }
    return (overloads + serverOverloads).first { $0.isOf(load) }
  }

  /// The worst incident that the players of the changed side meet.
  package var incident: Incident? { played?.incidents.changed.worst }

  /// Whether the bill is beside the point, because the question is about a failure that leaves it as it is.
  var omitsBill: Bool {
    let meetsFailure = incident.map { !$0.failure.isEmpty && $0.gaveUp >= 1 } ?? false
    return (addsOutage || meetsFailure) && month.priceSheet.isUnchanged
  }

  /// When the platform is normal again; `nil` unless a link is overloaded or viewers give up.
  private var recovery: String? {
    guard loss != nil || namedOverload != nil, let calendar = sides[1].calendar else { return nil }
    func clock(_ time: SimTime) -> Substring { calendar.dayAndTime(atSeconds: time.seconds).time.prefix(5) }
    var end = namedOverload?.span.upperBound
    if let played, let incident, namedOverload?.isOfServers != true {
      guard let seconds = incident.recoveredS else {
        return "not yet at \(clock(played.extent.measured.upperBound)), when the players stop"
      }
      // A slow origin makes viewers give up all the time, and has no recovery.
      if played.extent.start + .seconds(seconds) > played.extent.measured.lowerBound {
        end = played.extent.start + .seconds(seconds)
      }
    }
    return end.map { "normal again at \(clock($0)) on \(calendar.weekday(at: $0).rawValue.capitalisedFirst)" }
  }

  /// - Parameter limit: the rows to keep, besides essential ones.
  package func table(limit: Int = .max) -> MarkedTable {
    var rows = (played?.rows ?? []) + (played?.incidentRows ?? []) + month.monthRows
    func weight(_ row: RunDifference.Row) -> (RunDifference.Row.Importance, Double) {
      (row.importance, Double.minimum(1, abs(row.changed - row.today) / (row.changed + row.today)))
    }
    while rows.count > limit, let least = rows.indices.min(by: { weight(rows[$0]) < weight(rows[$1]) }),
      rows[least].importance < .essential
    {
      rows.remove(at: least)
    }
    var table = MarkedTable([.init("", .text), .init("today"), .init("with it"), .init("")])
    table.isNarrow = true
    for row in rows {
      let values = [row.today, row.changed].map { $0.isFinite ? row.text($0) : "-" }
      table.append(([row.label] + values + [row.note]).map { .init($0) })
    }
    return table
  }

  package func facts(isBrief: Bool = false) -> [Fact] {
    let (old, new) = assessment.bills
    let bill = month.bill
    let investment = new.investment(from: old)
    let payback = new.paybackMonths(from: old).map { "; paid back in \(Recommendation.months($0))" } ?? ""
    let harms = assessment.harms.filter { !namedHarms.contains($0.harm.metric) }.map(\.text)
    let purchases = purchases
    let advice = loss?.advice(hasPurchase: purchases != nil)
    let facts: [(String, String?)] = [
      ("Changes", isSubjectTooLong ? subject : nil), ("Give up", lossesByPeriod), ("Cause", loss?.text),
      ("Checks", played?.checks.words), ("Advice", advice), ("Recovery", recovery),
      (bill.label, bill.differs() || omitsBill ? nil : bill.text(bill.today)),
      ("Harm", harms.isEmpty ? nil : Purchase.list(harms)),
      ("Investment", investment > 0 ? "\(bill.text(investment)), written off in the bill\(payback)" : nil),
      ("To buy", purchases),
    ]
    return facts.compactMap { label, text in text.map { Fact(label, $0) } } + assumptions.facts(isBrief: isBrief)
  }

  /// `33 more from 12:00 to 12:10 and 100 fewer from 18:30 to 18:40`; `nil` unless the sentence adds up several periods.
  private var lossesByPeriod: String? {
    guard addedViewersInAll != nil else { return nil }
    let parts = periods.withChangedLosses.map { period in
      let added = period.addedViewers
      return "\(ViewerLoss.count(abs(added))) \(added > 0 ? "more" : "fewer") from \(period.extent.time)"
    }
    return Purchase.list(parts)
  }

  /// The upgrades of both sides, or else what the change lacks to meet the target.
  private var purchases: String? {
    let (old, new) = assessment.upgrades
    let plans = sides.map { Purchase(for: $0.replications) }
    // An outage that the other sites or a vendor absorb needs no purchase.
    let isNew = plans[1]?.text != plans[0]?.text && (!addsOutage || month.changed.loads.contains(where: \.isFull))
    let needed = new?.order ?? (isNew ? plans[1]?.text : nil)
    let already = old?.order ?? (needed == nil ? nil : plans[0]?.items())
    func placed(_ order: String, _ figures: MetricSummary) -> String {
      let vendors = figures.loads.filter { $0.metric == Metrics.providers.peakUse && $0.use > month.target }
      return vendors.isEmpty ? order : order.replacing("vendors", with: Purchase.list(vendors.map(\.entity)))
    }
    let goal = "to keep the load within \(DisplayNumber.percent(month.target)) (not in the bill)"
    let change = needed.map { "\(placed($0, month.changed)), \(goal)" }
    return already.map { "\(change ?? "nothing"); today's design needs \(placed($0, month.today))" } ?? change
  }

  private var assumptions: Assumptions {
    var assumptions = Assumptions.ofChoice(among: sides) { $0 == [sides[0].name] ? "today's design" : "the new design" }
    guard let played else { return assumptions }
    assumptions.topics.insert(.steering)
    for (side, run) in played.runs.assessment.results.configurations.enumerated() {
      let known = assumptions.designs[side].defaults.map(\.key)
      // Only the changed side may have the failure that a default applies to.
      let defaults =
        run.defaults
        + played.runs.assessment.results.configurations[1].defaults.filter {
          $0.topics.contains(.steering)
        }
      assumptions.designs[side].defaults += defaults.filter { !known.contains($0.key) }
    }
    return assumptions
  }

  package var allWarnings: [RunWarning] { (sides.flatMap(\.warnings) + periods.flatMap(\.warnings)).oneOfEachText }

  /// Those of the changed side, and those that only today has; the sentence and the table have the overloads.
  package var warnings: [RunWarning] {
    // What the players doubt concerns the sentence, so it stands for its kind.
    let ofPlayers = periods.flatMap(\.warnings).filter { $0.code == RunWarning.notPlayed }
    let all = (ofPlayers + allWarnings).oneOfEachKind
    let changed = all.filter { $0.configuration == sides[1].name && $0.isShown }
    let others = all.filter { old in !changed.contains { $0.code == old.code } }
    return (changed + others).filter { $0.code != "overloaded-link" }
  }

  package func screen(isVerbose: Bool) -> Screen {
    var screen = Screen()
    screen.paragraph(sentence)
    screen.gap()
    var rest = Screen()
    rest.facts(facts(isBrief: !isVerbose))
    for line in remarks + warnings.lines() { rest.paragraph(line, hanging: 2) }
    if let playCommand { rest.lines("\(Self.playHint)\n  \(playCommand)") }
    // The expected time, the heading, the gap below the table and the location of the results take a line each.
    let room = Self.screenLines - screen.lineCount - rest.lineCount - 4
    let table = table(limit: isVerbose ? .max : max(Self.leastRows, room))
    if !table.rows.isEmpty { screen.table(table) }
    screen.gap()
    screen.append(rest)
    return screen
  }
}
