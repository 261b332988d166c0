import Findings
package import Platform
package import Reporting
import Runs
import ScenarioFiles
import SimEngine
package import TextFormats

/// Waiting and the operator's actions in some failures, as `RemedyJudge` ranks them.
package struct RemedyRanking {
  package struct Remedy {
    /// As typed; empty for waiting.
    package let options: String
    /// `wait`, `drain oak at 21:03`.
    package let words: String
    let actionCount: Int
    /// Its runs beside those without the failures, in each period.
    package let outcomes: [Outcome]

    package init(options: String, words: String, actionCount: Int, outcomes: [Outcome]) {
      self.options = options
      self.words = words
      self.actionCount = actionCount
      self.outcomes = outcomes
    }
  }

  /// Waiting comes first.
  package let candidates: [Remedy]
  /// Their positions, the best first.
  package let order: [Int]
  /// Sentences about what was not simulated.
  package var remarks: [String] = []
  /// Those of the cache run that the periods come from.
  package var monthWarnings: [RunWarning] = []
  let subject: String
  let judge: RemedyJudge

  package static let schema = TableSchema(
    "remedies", "what waiting and each action lose in a failure",
    notes:
      "Written by what-if, as means over its replications. Hours and people are those of the whole platform, beyond "
      + "the same periods without the failures.",
    fields: [
      .integer("rank", "1 for the best, by the order of remedies in ranking.md."),
      .text("options", "The options of the actions, as typed; empty for waiting."),
      .number("hours_lost", "The hours that people meant to watch and did not, also after the simulated time."),
      .number("people_gave_up", "The people who give up."),
      .number("people_lost", "Those of them who do not try again."),
      .number("mean_bitrate_kbps", "The mean bit rate of what is watched in the simulated time."),
      .number("rebuffer_ratio", "The share of that viewing time in stalls."),
      .text("effect", "Against waiting: helps, harms, or unclear; empty for waiting."),
    ]
      + ["hours_lost", "people_gave_up", "rebuffer_ratio", "mean_bitrate_kbps"].map {
        .number("\($0)_half_width_95", "Half the width of the 95 % interval of \($0).")
      })

  /// - Parameters:
  ///   - subject: the failures, in words that follow "with".
  ///   - candidates: waiting first; all have the same periods.
  package init(_ subject: String, _ candidates: [Remedy]) {
    self.subject = subject
    self.candidates = candidates
    let waiting = candidates[0].outcomes
    // The share of each period in the viewing up to its end.
    let hours = waiting.map(\.usualHours)
    let shares = hours.indices.map { hours[$0] > 0 ? hours[$0] / hours[...$0].reduce(0, +) : 0 }
    let judged = candidates.map { remedy -> RemedyJudge.Candidate in
      let all = zip(remedy.outcomes, shares).dropFirst().reduce(remedy.outcomes[0].figures) {
        $0.adding($1.0.figures, share: $1.1)
      }
      return RemedyJudge.Candidate(name: remedy.options, actionCount: remedy.actionCount, figures: all)
    }
    let worst = waiting.worstPeriod
    var trouble = waiting[worst].viewingInTrouble
    if hours[worst] > 0 { trouble.share *= hours[worst] / hours.reduce(0, +) }
    judge = RemedyJudge(judged, reference: 0, trouble: trouble)
    order = judge.order
  }

  /// Whether more replications could change the order.
  package var isInDoubt: Bool { judge.isInDoubt }

  /// The best first.
  package var remedies: [Remedy] { order.map { candidates[$0] } }

  package var warnings: [RunWarning] { candidates.flatMap(\.outcomes).flatMap(\.warnings) + monthWarnings }

  /// Chance can make a side lose less than the run without the failures; that is shown as no loss.
  func value(_ criterion: RemedyJudge.Criterion, of candidate: Int) -> Double {
    max(0, judge.candidates[candidate].figures[criterion].mean)
  }

  func halfWidth(_ criterion: RemedyJudge.Criterion, of candidate: Int) -> Double? {
    judge.candidates[candidate].figures[criterion].estimate.halfWidth
  }

  private func effect(of candidate: Int) -> String {
    candidate == 0 ? "" : judge.effect(of: candidate).map { $0.helps ? "helps" : "harms" } ?? "unclear"
  }

  package var table: MarkedTable {
    let periods = candidates[0].outcomes
    let time = periods.count > 1 ? "\(periods.count) periods" : periods[0].extent.time
    var table = MarkedTable([
      .init(time, .text), .init("hours lost"), .init("+-"), .init("gave up"), .init("+-"), .init("rebuffering"),
      .init("bit rate"),
      .init("", .text),
    ])
    table.isNarrow = true
    table.optionalColumns = [4, 2]
    for (rank, candidate) in order.enumerated() {
      var cells = ["\(rank + 1) \(candidates[candidate].words)"]
      for criterion in RemedyJudge.Criterion.allCases {
        cells.append(criterion.text(value(criterion, of: candidate)))
        guard criterion == .hours || criterion == .people else { continue }
        cells.append(halfWidth(criterion, of: candidate).map { criterion.text($0) } ?? "")
      }
      table.append((cells + [effect(of: candidate)]).map { .init($0) })
    }
    return table
  }

  /// Why viewers give up if the operator waits, and why with the best action.
  package var facts: [Fact] {
    let causes = [0, order[0]].map { candidates[$0].outcomes.flatMap(\.causesOfFailures).text }
    let facts = [Fact("Cause", causes[0]), Fact("After acting", causes[1])]
    let checks = candidates[0].outcomes.compactMap(\.checks.words).joined(separator: "; ")
    let shown = [!causes[0].isEmpty, !causes[1].isEmpty && causes[1] != causes[0], !checks.isEmpty]
    return zip(facts + [Fact("Checks", "without an action, they \(checks)")], shown).filter(\.1).map(\.0)
  }

  /// A warning that all remedies have names no side; the table has what an overload does.
  package var shownWarnings: [RunWarning] {
    let all = warnings.filter { $0.code != "overloaded-link" }.oneOfEachKind
    return all.map(\.code).withoutRepeats.flatMap { code -> [RunWarning] in
      let alike = all.filter { $0.code == code }
      let ofRemedies = alike.filter { warning in candidates.contains { $0.words == warning.configuration } }
      return [0, candidates.count].contains(ofRemedies.count)
        ? [RunWarning(code, (ofRemedies + alike)[0].text)] : ofRemedies
    }
  }

  package var screen: Screen {
    var screen = Screen()
    screen.paragraph(sentence)
    screen.gap()
    screen.table(table)
    screen.gap()
    screen.facts(facts)
    for line in remarks + shownWarnings.lines() { screen.paragraph(line, hanging: 2) }
    return screen
  }

  package var file: Table {
    var table = Table(fields: Self.schema.fields)
    for row in rows { table.append(row) }
    return table
  }

  var rows: [[Table.Cell]] {
    order.enumerated().map { rank, candidate -> [Table.Cell] in
      let remedy = candidates[candidate]
      let gaveUp = value(.people, of: candidate)
      let lost = min(gaveUp, max(0, remedy.outcomes.reduce(0) { $0 + $1.peopleLost }))
      let numbers = [
        value(.hours, of: candidate), gaveUp, lost, value(.bitRate, of: candidate), value(.rebuffering, of: candidate),
      ]
      let intervals = RemedyJudge.Criterion.allCases.map { halfWidth($0, of: candidate) }
      let names: [Table.Cell] = [.integer(Int64(rank + 1)), .text(remedy.options)]
      return names + numbers.map(Table.Cell.known) + [.text(effect(of: candidate))] + intervals.map(Table.Cell.known)
    }
  }
}
