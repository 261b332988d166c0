import Findings
package import Platform
package import Reporting
import Runs
package import TextFormats

/// Waiting and the operator's actions in a failure, ranked by the viewing hours that they lose.
///
/// People alone cannot rank them: as many may give up, and be back sooner.
package struct RemedyRanking {
  package struct Remedy {
    /// As typed; empty for waiting.
    package let options: String
    /// `wait`, `drain oak at 21:03`.
    package let words: String
    /// Its run beside the one without the failure.
    package let played: PlayedDifference
    fileprivate let loss: ViewerLoss?

    package init(options: String, words: String, _ played: PlayedDifference) {
      (self.options, self.words, self.played, loss) = (options, words, played, ViewerLoss(played))
    }

    private func value(_ metric: Metric) -> Double { played.runs.changed.mean(metric) ?? 0 }

    private func excess(_ metric: Metric) -> Double {
      max(0, value(metric) - (played.runs.today.mean(metric) ?? 0)) * played.extent.shareOfPlatform
    }

    /// From the hours of a slice to those of the whole platform.
    private var factor: Double {
      played.extent.shareOfPlatform / (played.runs.changed.mean(Metrics.monthlyCost.simulatedShare) ?? 1)
    }

    private var usualHours: Double { (played.runs.today.mean(Metrics.playback.hoursPlayed) ?? 0) * factor }
    package var hoursLost: Double { max(0, usualHours - value(Metrics.playback.hoursPlayed) * factor) }
    var gaveUp: Double { excess(Metrics.people.gaveUp) }
    var lost: Double { excess(Metrics.people.lost) }
    var bitRateKbps: Double { value(Metrics.playback.meanBitrate) }
    var rebufferRatio: Double { value(Metrics.playback.rebufferRatio) }

    /// Half the 95 % interval of the hours, which the played viewers who were harmed estimate.
    fileprivate var noise: Double {
      let weight = value(Metrics.viewerSample.rate) * factor
      let harmed = max(Double(ViewerSample.leastPlayers), gaveUp / max(1, weight))
      return max(RemedyRanking.negligibleShare * usualHours, weight > 1 ? 1.96 * hoursLost / harmed.squareRoot() : 0)
    }
  }

  /// The best first.
  package let remedies: [Remedy]
  private let subject: String
  private let waiting: Remedy

  /// Of the usual viewing hours, and of the bit rate.
  private static let negligibleShare = 0.001
  private static let likeBitRates = 0.02

  package static let schema = TableSchema(
    "remedies", "what waiting and each action lose in a failure",
    notes: "Written by what-if, for the minutes that have simulated players. Hours and people are those of the whole "
      + "platform, beyond the same period without the failure.",
    fields: [
      .integer("rank", "1 for the best: the fewest hours lost, and within the sampling error the highest bit rate."),
      .text("options", "The options of the actions, as typed; empty for waiting."),
      .number("hours_lost", "The viewing hours that are lost."), .number("people_gave_up", "The people who give up."),
      .number("people_lost", "Those of them who do not try again."),
      .number("mean_bitrate_kbps", "The mean bit rate of what is watched."),
      .number("rebuffer_ratio", "The share of the viewing time in stalls."),
    ])

  /// - Parameters:
  ///   - subject: the failure, in words that follow "with".
  ///   - candidates: waiting first, and simpler ones before the others, which wins a tie.
  package init(_ subject: String, _ candidates: [Remedy]) {
    var (left, ranked) = (candidates, [Remedy]())
    while let least = left.min(by: { $0.hoursLost < $1.hoursLost }) {
      let alike = left.indices.filter { left[$0].hoursLost <= least.hoursLost + least.noise }
      let best = alike.map { left[$0].bitRateKbps }.max() ?? 0
      ranked.append(left.remove(at: alike.first { left[$0].bitRateKbps >= (1 - Self.likeBitRates) * best } ?? 0))
    }
    (self.subject, remedies, waiting) = (subject, ranked, candidates[0])
  }

  private static func hours(_ remedy: Remedy) -> String { DisplayNumber.count(remedy.hoursLost.rounded(toDigits: 2)) }

  private func helps(_ remedy: Remedy) -> Bool { remedy.hoursLost < waiting.hoursLost - waiting.noise }

  package var sentence: String {
    let best = remedies[0]
    let hours = "\(Self.hours(best)) viewing hour\(Self.hours(best) == "1" ? "" : "s")"
    guard !best.options.isEmpty else {
      return
        "With \(subject), wait. That loses \(hours), and \(remedies.count > 2 ? "no action helps" : "the action does not help")."
    }
    let outcome =
      helps(best)
      ? "That loses \(hours) instead of \(Self.hours(waiting))."
      : "That loses \(hours) like waiting, at a higher bit rate."
    let useless = remedies.dropFirst().filter { !$0.options.isEmpty && !helps($0) }.map(\.words)
    return "With \(subject), \(best.words). \(outcome)" + (useless.isEmpty ? "" : " It does not help to \(useless[0]).")
  }

  /// What the winner loses, for the title of a chart.
  package var finding: String {
    let best = remedies[0]
    return "Best: \(best.words), which loses \(Self.hours(best)) viewing hours"
      + (helps(best) ? " instead of \(Self.hours(waiting))." : ".")
  }

  package var table: MarkedTable {
    var table = MarkedTable([
      .init(remedies[0].played.extent.time, .text), .init("hours lost"), .init("gave up"), .init("lost"),
      .init("bit rate"),
    ])
    table.isNarrow = true
    for (index, remedy) in remedies.enumerated() {
      let people = [remedy.gaveUp, remedy.lost].map { DisplayNumber.count($0.rounded(toDigits: 2)) }
      let rate = DisplayNumber.amount(remedy.bitRateKbps * 1_000, "bit/s")
      table.append((["\(index + 1) \(remedy.words)", Self.hours(remedy)] + people + [rate]).map { .init($0) })
    }
    return table
  }

  /// Why viewers give up if the operator waits, and why with the best action.
  package var facts: [Fact] {
    let (cause, left) = (waiting.loss?.causes.text, remedies[0].loss?.causes.text)
    let facts = [("Cause", cause), ("After acting", left == cause ? nil : left)]
    return facts.compactMap { label, text in text.map { Fact(label, $0) } }
  }

  package var screen: Screen {
    var screen = Screen()
    screen.paragraph(sentence)
    screen.gap()
    screen.table(table)
    screen.gap()
    screen.facts(facts)
    return screen
  }

  package var file: Table {
    var table = Table(fields: Self.schema.fields)
    for (index, remedy) in remedies.enumerated() {
      let numbers = [remedy.hoursLost, remedy.gaveUp, remedy.lost, remedy.bitRateKbps, remedy.rebufferRatio]
      table.append([.integer(Int64(index + 1)), .text(remedy.options)] + numbers.map { .known($0) })
    }
    return table
  }
}
