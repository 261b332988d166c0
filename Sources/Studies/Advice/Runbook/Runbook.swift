package import Platform
import Reporting
import Runs
import ScenarioFiles
package import SimEngine
package import TextFormats

/// The answer of `simrun runbook`: the parts of a platform by their worst fault, and what to do in each.
package struct Runbook {
  /// The worst first, and the harmless ones last.
  package let entries: [RunbookEntry]
  /// How long each fault lasts, and when a person acts.
  let length: SimDuration
  let reaction: SimDuration
  /// The arguments of `what-if` before the fault.
  let scenarioArguments: [String]
  /// What was not simulated, in phrases.
  package var omissions: [String] = []
  /// The time that the health checks take to react.
  package var detection = SimDuration.zero
  /// Those of the cache run that the times come from.
  package var monthWarnings: [RunWarning] = []

  package static let schema = TableSchema(
    "runbook", "the worst fault of each part, what it survives, and what to do",
    notes: "Hours are those of the whole platform, beyond the same period without the fault.",
    fields: [
      .integer("rank", "1 for the part whose worst fault loses most hours; harmless parts come last."),
      .text("part", "Its name for --outage of what-if."),
      .text("kind", "The key 'what' of its failure."),
      .integer("stands_for", "The number of equal parts that share the row."),
      .text("outage", "Its worst fault, as the value of --outage."),
      .number("hours_lost", "The viewing hours that this fault loses if nobody acts."),
      .number("mean_bitrate_kbps", "The mean bit rate of the platform in the simulated time of that fault."),
      .number("hours_lost_down", "The hours lost while the part is down."),
      .number(
        "survives_slow_s", "The longest delay that does not clearly lose over 1 % of its hours; empty if not searched."),
      .number("survives_errors", "The same for the share of errors."),
      .text("remedy", "The options of what-if for the best action; empty if waiting wins."),
      .number("hours_lost_with_remedy", "The hours lost with it."),
      .number(
        "hours_per_minute", "The mean loss of each minute that the remedy comes later, or else that the fault lasts."),
      .text("avoid", "The options of the remedies that are clearly worse than waiting."),
      .text("check", "The setting of a health check that reacts to the fault by itself."),
      .number("hours_lost_with_check", "The hours lost with it."),
      .text("effect", "harms, or unclear if no fault of the part clearly harms viewers."),
      .number("hours_lost_half_width_95", "Half the width of the 95 % interval of hours_lost."),
    ])

  package static let faultSchema = TableSchema(
    "faults", "every fault and remedy that the runbook has simulated",
    notes: "The columns from rank on are those of remedies.csv, for each fault.",
    fields: [.text("part", "As in runbook.csv."), .text("outage", "The fault, as the value of --outage.")]
      + RemedyRanking.schema.fields)

  /// - Parameter entries: each has at least one trial.
  package init(_ entries: [RunbookEntry], length: SimDuration, reaction: SimDuration, scenarioArguments: [String]) {
    self.entries = entries.sorted {
      ($0.isHarmful ? 0 : 1, -$0.worst.hoursLost, $0.part) < ($1.isHarmful ? 0 : 1, -$1.worst.hoursLost, $1.part)
    }
    self.length = length
    self.reaction = reaction
    self.scenarioArguments = scenarioArguments
  }

  /// Those of the runs that the rows rest on; the rows have what an overload does.
  package var warnings: [RunWarning] {
    let ofRows = entries.flatMap { entry in
      entry.worst.ranking.shownWarnings.map { RunWarning($0.code, $0.text) }
    }
    let all = ofRows + monthWarnings.filter { $0.code != "overloaded-link" }
    return all.map(\.code).withoutRepeats.compactMap { code in all.first { $0.code == code } }
  }

  /// What each further minute loses on average: until the best action, or else until the fault ends.
  func hoursPerMinute(of trial: RunbookTrial) -> Double {
    guard let action = trial.bestAction else { return trial.hoursLost / (length.seconds / 60) }
    return max(0, trial.hoursLost - trial.ranking.value(.hours, of: action)) / ((length - reaction).seconds / 60)
  }

  package var file: Table {
    var table = Table(fields: Self.schema.fields)
    for (rank, entry) in entries.enumerated() {
      let worst = entry.worst
      let ranking = worst.ranking
      func options(_ candidate: Int?) -> String { candidate.map { ranking.candidates[$0].options } ?? "" }
      func hours(_ candidate: Int?) -> Table.Cell { .known(candidate.map { ranking.value(.hours, of: $0) }) }
      table.append([
        .integer(Int64(rank + 1)), .text(entry.part), .text(entry.kind), .integer(Int64(entry.standsFor)),
        .text(worst.outage), hours(0), .known(ranking.value(.bitRate, of: 0)), .known(entry.down?.hoursLost),
        .known(entry.limit(of: .slow)), .known(entry.limit(of: .errors)), .text(options(worst.bestAction)),
        hours(worst.bestAction), .known(hoursPerMinute(of: worst)),
        .text(worst.harmfulRemedies.map { options($0.candidate) }.joined(separator: " ")), .text(worst.checkSetting),
        hours(worst.check), .text(entry.isHarmful ? "harms" : "unclear"), .known(ranking.halfWidth(.hours, of: 0)),
      ])
    }
    return table
  }

  package var faultFile: Table {
    var table = Table(fields: Self.faultSchema.fields)
    for entry in entries {
      for trial in entry.trials {
        for row in trial.ranking.rows { table.append([.text(entry.part), .text(trial.outage)] + row) }
      }
    }
    return table
  }
}

extension RunbookTrial {
  /// The option that sets a check begins with this.
  package static let checkOption = "--set "

  /// `cdn.steering.max_delay=2s`; empty if no check was tried.
  var checkSetting: String {
    check.map { String(ranking.candidates[$0].options.trimmingPrefix(Self.checkOption)) } ?? ""
  }
}
