package import PageLayout
import Platform
package import Reporting
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

extension Runbook {
  private typealias Criterion = RemedyJudge.Criterion

  /// A fault is called worse than an outage from this ratio of their losses on.
  private static let notableRatio = 2.0
  /// The screen names so many harmful remedies, and so many harmless parts.
  private static let mostNamed = (remedies: 2, parts: 6)
  private static let leastRows = 3

  package var harmfulEntries: [RunbookEntry] { entries.filter(\.isHarmful) }

  private var lengthText: String { DisplayNumber.duration(length.seconds) }
  private var reactionText: String { DisplayNumber.duration(reaction.seconds) }

  /// The worst fault with its remedy, and the brownout that a check would relieve most.
  package var sentence: String {
    guard let top = harmfulEntries.first else { return "No fault of \(lengthText) clearly harms viewers." }
    let worst = top.worst
    let loss = RemedyRanking.viewingHours(worst.hours(of: 0))
    let remedy =
      worst.bestAction.map {
        "\(worst.noun(of: $0)) after \(reactionText) \(worst.ranking.outcome(of: $0, insteadOf: 0))"
      }
      ?? (worst.remedies.isEmpty ? "there is no remedy to try" : "no action helps")
    return "The worst fault is \(top.event): \(lengthText) lose \(loss), and \(remedy).\(unnoticedBrownout)"
  }

  private var unnoticedBrownout: String {
    for entry in harmfulEntries where entry.worst.helpfulRemedies.contains(.check) {
      guard let down = entry.down, entry.worst.hoursLost >= Self.notableRatio * down.hoursLost else { continue }
      if entry.part == entries[0].part {
        return " If it is down, only \(down.hours(of: 0)) are lost, because health checks then drop it."
      }
      return
        " With \(entry.event), \(entry.worst.hours(of: 0)) hours are lost, against \(down.hours(of: 0)) with it down, "
        + "because no health check drops it."
    }
    return ""
  }

  package var table: MarkedTable {
    let times = harmfulEntries.map(\.time).withoutRepeats
    var table = MarkedTable([
      .init(times.count == 1 ? "\(lengthText) from \(times[0])" : "\(lengthText) of", .text), .init("from", .text),
      .init("hours lost"), .init("+-"), .init("per min"), .init("if down"), .init("bit rate"),
      .init("survives", .text),
      .init("after \(reactionText)", .text), .init("with check"),
    ])
    table.optionalColumns = [3, 1, 5, 4]
    for (rank, entry) in harmfulEntries.enumerated() {
      let worst = entry.worst
      let fall = entry.trials.map(\.fallOfBitRate).max() ?? 0
      let action = worst.bestAction.map { "\(worst.remedies[$0 - 1]): \(worst.hours(of: $0))" }
      let interval: String = worst.ranking.halfWidth(.hours, of: 0).map { Criterion.hours.text($0) } ?? ""
      let checked: String = worst.check.map(worst.hours(of:)) ?? ""
      let cells: [String] = [
        "\(rank + 1) \(entry.label)", times.count == 1 ? "" : entry.time, worst.hours(of: 0), interval,
        Criterion.hours.text(hoursPerMinute(of: worst)), entry.down?.hours(of: 0) ?? "",
        fall > 0 ? "-\(DisplayNumber.percent(fall, digits: 2))" : "", entry.limits.joined(separator: ", "),
        action ?? "no remedy", checked,
      ]
      table.append(cells.map { .init($0) })
    }
    return table
  }

  package var facts: [Fact] {
    let harmful = harmfulEntries.flatMap { entry in
      entry.worst.harmfulRemedies.map { candidate, criterion in
        "\(entry.worst.deed(of: candidate)) with \(entry.event): that "
          + entry.worst.ranking.change(in: criterion, to: candidate, from: 0)
      }
    }
    let harmless = entries.filter { !$0.isHarmful }.map(\.name)
    let facts = [
      Fact("Advice", advice ?? ""),
      Fact("Never", Self.list(harmful, limit: Self.mostNamed.remedies, separator: "; ")),
      Fact("Harmless", Self.list(harmless, limit: Self.mostNamed.parts, separator: ", ")),
      Fact("Not tried", omissions.joined(separator: "; ")),
    ]
    return facts.filter { !$0.text.isEmpty }
  }

  private static func list(_ items: [String], limit: Int, separator: String) -> String {
    let rest = items.count > limit ? ["and \(items.count - limit) more"] : []
    return (items.prefix(limit) + rest).joined(separator: separator)
  }

  /// The checks that have helped, each as the worst part needs it.
  private var advice: String? {
    let helped = harmfulEntries.map(\.worst).filter { $0.helpfulRemedies.contains(.check) }
    let settings = [RunbookFault.Kind.slow, .errors].compactMap { kind in
      helped.first { $0.fault.kind == kind }?.checkSetting
    }
    guard !settings.isEmpty else { return nil }
    return "let health checks drop such targets (\(settings.joined(separator: " and "))); this assumes that they react "
      + "after \(DisplayNumber.duration(detection.seconds)) (cdn.steering.detection)"
  }

  /// - Parameter isVerbose: whether it has all rows, even beyond one screen.
  package func screen(isVerbose: Bool) -> Screen {
    var screen = Screen()
    screen.paragraph(sentence)
    screen.gap()
    var end = Screen()
    end.facts(facts)
    for line in warnings.lines() { end.paragraph(line, hanging: 2) }
    let count = harmfulEntries.count
    if count > 0 {
      // The heading, the line on further rows, and the gap need room too.
      let shown = isVerbose ? count : min(count, max(Self.leastRows, screen.room - end.lineCount - 3))
      screen.table(table, rows: Array(0..<shown))
      if shown < count { screen.paragraph("\(Self.schema.fileName) has \(count - shown) more.") }
      screen.gap()
    }
    screen.append(end)
    return screen
  }

  /// One bar for each part, marked where the remedy and the check would end it.
  package var chart: ForestChart {
    let rows = entries.map { entry -> ForestChart.Row in
      let worst = entry.worst
      var row = ForestChart.Row(entry.isHarmful ? entry.label : entry.name, worst.hoursLost, bar: .paleVermilion)
      row.cells = [entry.isHarmful ? worst.hours(of: 0) : "harmless"]
      row.marks = zip([worst.bestAction, worst.check], [Tone.blue, .green]).compactMap { candidate, tone in
        candidate.map { (worst.ranking.value(.hours, of: $0), tone) }
      }
      return row
    }
    var chart = ForestChart("", axis: ChartAxis("viewing hours lost"), rows: rows, columns: ["hours"])
    let legend = [
      ("nobody acts", Tone.paleVermilion), ("the best action after \(reactionText)", .blue), ("a health check", .green),
    ]
    let tones = [.paleVermilion] + rows.flatMap(\.marks).map(\.tone)
    chart.legend = legend.filter { tones.contains($0.1) }.map { LegendEntry($0.0, $0.1) }
    return chart
  }

  /// What an operator needs to know about one part.
  package func card(of entry: RunbookEntry) -> (title: String, facts: [Fact]) {
    let worst = entry.worst
    let ranking = worst.ranking
    let perMinute = RemedyRanking.viewingHours(Criterion.hours.text(hoursPerMinute(of: worst)))
    let action = worst.bestAction.map {
      "\(worst.deed(of: $0).capitalisedFirst). After \(reactionText), that \(ranking.outcome(of: $0, insteadOf: 0)). "
        + "Each further minute loses \(perMinute) on average."
    }
    let repair = worst.remedies.isEmpty ? "There is no remedy to try" : "No action helps"
    let never = worst.harmfulRemedies.map { candidate, criterion in
      "\(worst.deed(of: candidate).capitalisedFirst): that \(ranking.change(in: criterion, to: candidate, from: 0))."
    }
    let check = worst.check.flatMap { check in
      worst.helpfulRemedies.contains(.check)
        ? "\(worst.checkSetting) \(ranking.outcome(of: check, insteadOf: 0))." : nil
    }
    let others = entry.trials.filter { $0.fault != worst.fault && !$0.isSurvived || $0.fallOfBitRate > 0 }.map {
      let fall =
        $0.fallOfBitRate > 0 ? " and \(DisplayNumber.percent($0.fallOfBitRate, digits: 2)) of the bit rate" : ""
      return "\($0.fault.words) loses \($0.hours(of: 0)) hours\(fall)"
    }
    let tried = ranking.candidates.indices.filter { $0 != worst.check }.map { ranking.candidates[$0].options }
    let replay = ["simrun", "what-if"] + scenarioArguments + ["--outage", worst.outage]
    let facts = [
      Fact("When", "\(entry.time), for \(lengthText)"), Fact("You will see", worst.symptoms),
      Fact("Do", action ?? "\(repair), so end the fault. Each minute loses \(perMinute) on average."),
      Fact("Never", never.joined(separator: " ")), Fact("Automate", check ?? ""),
      Fact("Survives", entry.limits.joined(separator: ", ")), Fact("Faults", others.joined(separator: "; ")),
      Fact(
        "Replay", ArgumentLine.text(replay + tried.flatMap { $0.split(separator: " ", maxSplits: 1).map(String.init) })),
    ]
    return (entry.label, facts.filter { !$0.text.isEmpty })
  }
}

extension RunbookEntry {
  /// `oak 15 s slower`, `the origin down`.
  fileprivate var event: String { "\(words) \(worst.fault.words)" }

  /// `edge-0 (1 of 250)`.
  fileprivate var name: String { part + (standsFor > 1 ? " (1 of \(standsFor))" : "") }

  fileprivate var label: String { "\(name)\(kind == "encoder" ? ", encoder" : "") \(worst.fault.words)" }

  /// `3 s` and `< 1 %`, as far as they were searched.
  fileprivate var limits: [String] {
    [RunbookFault.Kind.slow, .errors].compactMap { kind in
      guard let limit = limit(of: kind), let lowest = Self.levels[kind]?.first else { return nil }
      return limit > 0 ? RunbookFault(kind, limit).levelText : "< \(RunbookFault(kind, lowest).levelText)"
    }
  }
}

extension RunbookTrial {
  fileprivate func hours(of candidate: Int) -> String {
    RemedyJudge.Criterion.hours.text(ranking.value(.hours, of: candidate))
  }

  /// The words of a candidate without its time: `drain oak`.
  fileprivate func deed(of candidate: Int) -> String {
    ranking.candidates[candidate].words.replacing(#/ at [\d:.]+$/#, with: "")
  }

  fileprivate func noun(of candidate: Int) -> String {
    switch remedies[candidate - 1] {
    case .drain: "a drain"
    case .bypass: "a bypass"
    case .cap: "a cap on the bit rate"
    case .check: "a health check"
    }
  }

  /// What the platform's metrics show if nobody acts.
  fileprivate var symptoms: String {
    let usual = waiting.usualFigures
    let changes = [RemedyJudge.Criterion.rebuffering, .bitRate].filter(harms.contains).map { criterion in
      "\(criterion.words) \(criterion.text(ranking.value(criterion, of: 0))) instead of \(criterion.text(usual[criterion].mean))"
    }
    let causes = waiting.causesOfFailures.text
    let people = "\(RemedyJudge.Criterion.people.text(ranking.value(.people, of: 0))) viewers give up"
    let lead = harms.contains(.people) ? [people + (causes.isEmpty ? "" : " (\(causes))")] : []
    let loss = "\(RemedyRanking.viewingHours(hours(of: 0))) lost"
    return (lead + changes + [loss]).joined(separator: "; ")
  }
}
