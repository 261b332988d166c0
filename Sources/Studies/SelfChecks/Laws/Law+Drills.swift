import Runs
import ScenarioFiles
import TextFormats

extension Law {
  /// The ranking of remedies follows from the trouble, and not from how the question is put.
  static let ofDrills: [Law] = [
    Law("order-of-options", check: orderOfOptionsChangesNothing),
    Law("further-candidate", check: furtherCandidateChangesNoRow),
    Law("harmless-outage", check: harmlessOutageChangesNoAnswer),
    Law("hours-lost", check: hoursAgreeWithLongRuns),
    Law("unbeaten-winner", check: winnerIsNotBeaten),
    Law("drained-like-down", check: drainedPlaceIsLikeFailedOne),
  ]

  private typealias Row = CommandResults.Row

  /// The columns of remedies.csv that decide.
  private static let judgedColumns = ["hours_lost", "people_gave_up", "rebuffer_ratio", "mean_bitrate_kbps"]

  /// Half a minute, which an idle part can lose by rounding.
  private static let negligibleHours = 0.01

  /// The interval of the difference between two rows is at most the sum of theirs.
  private static func noise(_ column: String, _ one: Row, _ other: Row) -> Double {
    let least = column == "hours_lost" ? negligibleHours : 0
    return max(least, one.number("\(column)_half_width_95") + other.number("\(column)_half_width_95"))
  }

  private static func expectSameRows(
    _ found: CommandResults, as wanted: CommandResults, in columns: [String], _ trial: LawTrial
  ) throws {
    let others = try found.rows("remedies")
    for row in try wanted.rows("remedies") {
      guard let other = others.first(where: { $0["options"] == row["options"] }) else {
        return trial.expect(false, "the row '\(row["options"])' is missing")
      }
      for column in columns {
        trial.expect(
          "\(column) of '\(row["options"])'", other.number(column), equals: row.number(column), within: 1e-6,
          plus: noise(column, row, other))
      }
    }
  }

  private static func orderOfOptionsChangesNothing(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let outages = question.outages.count > 1 ? question.outages : question.outages + [question.harmlessOutage]
    let forward = try question.ask(outages, question.drain + question.cap)
    let backward = try question.ask(outages.reversed(), question.cap + question.drain)
    trial.expect(try forward.rows("remedies") == backward.rows("remedies"), "remedies.csv differs")
    trial.expect(forward.firstSentence == backward.firstSentence, "the first sentence differs")
  }

  private static func furtherCandidateChangesNoRow(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let fewer = try question.ask(question.outages, question.drain)
    let more = try question.ask(question.outages, question.drain + question.cap)
    try expectSameRows(more, as: fewer, in: judgedColumns, trial)
  }

  /// Rebuffering and bit rate are means over the simulated time, which a later failure extends.
  private static func harmlessOutageChangesNoAnswer(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let plain = try question.ask(question.outages, question.drain)
    let extended = try question.ask(question.outages + [question.harmlessOutage], question.drain)
    let totals = Array(judgedColumns.prefix(2))
    try expectSameRows(extended, as: plain, in: totals, trial)
    let rows = try plain.rows("remedies")
    let isClear = totals.contains { abs(rows[0].number($0) - rows[1].number($0)) > noise($0, rows[0], rows[1]) }
    let winner = try extended.rows("remedies")[0]["options"]
    trial.expect(!isClear || winner == rows[0]["options"], "'\(winner)' wins instead of '\(rows[0]["options"])'")
  }

  /// The saved period goes on for three hours, with the failures and without them.
  private static func hoursAgreeWithLongRuns(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let outages = Array(question.outages.prefix(2))
    let answer = try question.ask(outages, question.drain)
    guard let waiting = try answer.rows("remedies").first(where: { $0["options"].isEmpty }) else {
      return trial.expect(false, "waiting is not ranked")
    }
    let replications = try answer.rows("summary").map { $0["replication"] }.withoutRepeats.count
    let failures = try JSONText(readingFile: "\(answer.folder)/changed.json").root.value["failures"] ?? []
    let hours = try [[], failures].map { (failures: JSONValue) -> Double in
      let run = try trial.simrun(
        "run", file: "\(answer.folder)/today.json", days: nil, set: ["duration=210min", "failures=\(failures.text())"],
        with: ["--replications", "\(replications)"])
      let played = try run.rows("summary").filter { $0["metric"] == "hours_played" && $0["entity"] == "all" }
      return played.reduce(0) { $0 + $1.number("value") } / Double(played.count)
    }
    let least = max(0, hours[0] - hours[1]) / question.viewerFraction
    // A named site fails once on the whole platform; the origin and a vendor fail for every slice.
    let isOfSites = outages.allSatisfy { $0.hasPrefix("edge-") }
    let most = isOfSites ? least : least / question.siteFraction
    let found = waiting.number("hours_lost")
    trial.expect(
      "the hours that waiting loses", found, equals: min(max(found, least), most), within: 0.1,
      plus: max(negligibleHours, waiting.number("hours_lost_half_width_95")))
  }

  /// A row beats the winner if it is no worse in any column, and better in one beyond all noise and tolerance.
  private static func winnerIsNotBeaten(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let answer = try question.ask(question.outages, question.drain + question.cap)
    let rows = try answer.rows("remedies")
    let winner = rows[0]
    let share = try answer.value("cost_simulated_share")
    let audience = try answer.value("people_arrived") + answer.value("sessions_earlier") / share
    let least = [0.005 * (try answer.value("hours_played")) / share, 0.005 * audience, 0.005, 0]
    for row in rows.dropFirst() {
      let gains = judgedColumns.map { (winner.number($0) - row.number($0)) * ($0 == "mean_bitrate_kbps" ? -1 : 1) }
      let isBetter = judgedColumns.indices.contains { index in
        let column = judgedColumns[index]
        return gains[index] > max(noise(column, winner, row), least[index], 0.1 * winner.number(column))
      }
      trial.expect(!isBetter || gains.contains { $0 < 0 }, "'\(row["options"])' beats '\(winner["options"])'")
    }
  }

  /// The place is gone from the start of a run that begins empty, so nobody is lost in a failover.
  private static func drainedPlaceIsLikeFailedOne(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    let place = question.places[0]
    let kind = question.kindOfPlace
    let keys = #""at":"19:00","duration":"3h","which":["\#(place)"]"#
    let period = [
      "start=19:00", "warmup=75min", "duration=100min", "viewers.earlier=0s", "cdn.history=0s", "viewers.sample_rate=1",
      "network.edge_link_factor=\(question.linkFactor)",
    ]
    let settings = question.plainSettings + period
    let runs = try [#"actions=[{\#(keys),"share":0}]"#, #"failures=[{\#(keys),"what":"\#(kind)"}]"#].map {
      try trial.simrun("run", question.platform, days: nil, set: settings + [$0])
    }
    for name in ["mean_bitrate_kbps", "hours_played"] {
      trial.expect("\(name) with a drain", try runs[0].value(name), equals: try runs[1].value(name), within: 0.07)
    }
    let traffic = try runs.map { run in
      try question.places.map { try run.metric("edge_gbps", of: $0) ?? run.metric("provider_gbps", of: $0) ?? 0 }
    }
    let margin = 0.07 * traffic[1].reduce(0, +)
    for (name, rates) in zip(question.places, zip(traffic[0], traffic[1])) {
      trial.expect("the traffic of \(name) with a drain", rates.0, equals: rates.1, within: 0, plus: margin)
    }
  }
}
