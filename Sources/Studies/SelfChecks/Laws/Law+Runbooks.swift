import TextFormats

extension Law {
  static let ofRunbooks: [Law] = [
    Law("row-like-what-if", check: rowEqualsWhatIf),
    Law("worse-fault", check: worseFaultLosesNoLess),
    Law("healthy-part", check: healthyPartNeedsNoRemedy),
    Law("runbook-options", check: optionsChangeNoFigure),
  ]

  private typealias Row = CommandResults.Row

  /// What `RemedyJudge` takes for no difference: a share of the loss, and of the viewing in trouble.
  private static let tolerance = (ofLoss: 0.05, ofViewing: 0.005)
  /// Players move by themselves or skip a segment after the shortest of their timeouts, in seconds.
  private static let shortestTimeoutS = 8.0

  private static func runbook(_ question: TroubleQuestion, _ trial: LawTrial, _ options: [String] = []) throws
    -> CommandResults
  {
    try trial.simrun("runbook", question.platform, set: question.settings, with: ["--for", "5min"] + options)
  }

  /// The noise of the difference between two rows, on a platform whose worst fault loses so many hours.
  private static func noise(_ one: Row, _ other: Row, worstHours: Double) -> Double {
    let intervals = one.number("hours_lost_half_width_95") + other.number("hours_lost_half_width_95")
    return max(intervals, tolerance.ofViewing * worstHours)
  }

  /// The worst part that has a remedy to try is replayed with all of them.
  private static func rowEqualsWhatIf(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let book = try runbook(question, trial)
    let parts = try book.rows("runbook")
    let faults = try book.rows("faults")
    let actions = faults.filter { !$0["options"].isEmpty && !$0["options"].contains("--set") }
    guard let outage = actions.first?["outage"] else { return }
    let options = actions.filter { $0["outage"] == outage }.flatMap { $0["options"].asOptions }
    let replayed = try trial.simrun(
      "what-if", question.platform, set: question.settings.filter { !$0.hasPrefix("actions=") },
      with: ["--outage", outage] + options
    ).rows("remedies")
    for row in faults where row["outage"] == outage && !row["options"].contains("--set") {
      guard let same = replayed.first(where: { $0["options"] == row["options"] }) else {
        return trial.expect(false, "what-if has no row '\(row["options"])'")
      }
      trial.expect(
        "the hours of \(outage) \(row["options"])", row.number("hours_lost"), equals: same.number("hours_lost"),
        within: tolerance.ofLoss, plus: noise(row, same, worstHours: parts[0].number("hours_lost")))
    }
  }

  /// More delay, more errors or a longer fault lose no less, unless a check or a timeout lies between them.
  private static func worseFaultLosesNoLess(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let book = try runbook(question, trial)
    let parts = try book.rows("runbook")
    let waiting = try book.rows("faults").filter { $0["options"].isEmpty }
    func expect(_ worse: Row, losesNoLessThan milder: Row) {
      let least =
        (1 - tolerance.ofLoss) * milder.number("hours_lost")
        - noise(worse, milder, worstHours: parts[0].number("hours_lost"))
      trial.expect(worse.number("hours_lost") >= least, "\(worse["outage"]) loses less than \(milder["outage"])")
    }
    let hasChecks = question.settings.contains { $0.hasPrefix("cdn.steering.max_delay") }
    let longestDelayS = hasChecks ? 2 : shortestTimeoutS - 1
    for part in parts.map({ $0["part"] }) {
      let own = waiting.filter { $0["part"] == part }
      for (key, highest) in [("slow", longestDelayS), ("errors", 50)] {
        let levels = own.compactMap { row in row["outage"].level(of: key).map { (level: $0, row: row) } }
        let ordered = levels.filter { $0.level <= highest }.sorted { $0.level < $1.level }
        for (milder, worse) in zip(ordered, ordered.dropFirst()) { expect(worse.row, losesNoLessThan: milder.row) }
      }
    }
    let longer = try trial.simrun(
      "runbook", question.platform, set: question.settings, with: ["--for", "8min", "--only", question.places[0]])
    for worse in try longer.rows("faults") where worse["options"].isEmpty {
      let shorter = worse["outage"].replacing("for=8min", with: "for=5min")
      for milder in waiting where milder["outage"] == shorter { expect(worse, losesNoLessThan: milder) }
    }
  }

  /// A millisecond of delay loses nothing, and a drain then gains nothing.
  private static func healthyPartNeedsNoRemedy(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let outage = "\(question.places[0]):slow=1ms,at=20:20,for=5min,on=\(question.platform.weekday)"
    let answer = try question.ask([outage], question.drain)
    let rows = try answer.rows("remedies")
    trial.expect(rows[0]["options"].isEmpty, "draining a healthy part wins")
    let viewing = try answer.value("hours_played") / answer.value("cost_simulated_share")
    for row in rows where row["options"].isEmpty {
      trial.expect(
        "the hours that a harmless fault loses", row.number("hours_lost"), equals: 0, within: 0,
        plus: max(row.number("hours_lost_half_width_95"), tolerance.ofViewing * viewing))
    }
  }

  /// Two parts are asked for in the reverse of their order, and with other threads.
  private static func optionsChangeNoFigure(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let all = try runbook(question, trial)
    let names = try all.rows("runbook").map { $0["part"] }.filter { !$0.contains(":") }.prefix(2).reversed()
    let some = try runbook(question, trial, names.flatMap { ["--only", $0] } + ["--jobs", "3"]).rows("faults")
    for row in try all.rows("faults") where names.contains(row["part"]) && !row["options"].contains("--set") {
      let same = some.first { $0["outage"] == row["outage"] && $0["options"] == row["options"] }
      // With all its faults, a smaller part may have another worst one, which then gets the remedies.
      guard let same else { continue }
      trial.expect(
        "the hours of \(row["outage"]) \(row["options"])", same.number("hours_lost"), equals: row.number("hours_lost"),
        within: 1e-6)
    }
    for name in names {
      trial.expect(some.contains { $0["part"] == name }, "--only \(name) has no row")
    }
  }
}

extension String {
  /// The arguments in a field of options; a table puts an apostrophe before a leading minus.
  fileprivate var asOptions: [String] { trimmingPrefix("'").split(separator: " ").map(String.init) }

  /// The delay in seconds, or the errors in per cent, in the value of an `--outage`.
  fileprivate func level(of key: String) -> Double? {
    guard let match = matches(of: #/(\w+)=([\d.]+)(ms)?/#).first(where: { $0.1 == key }) else { return nil }
    return Double(match.2).map { match.3 == nil ? $0 : $0 / 1_000 }
  }
}
