import Reporting
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Advice
@testable import Findings
@testable import ResultRows
@testable import RunResults
@testable import Runs

@Suite("The order of remedies")
struct RemedyJudgeTests {
  /// The losses of a side, on a platform of 100,000 people who watch 10,000 hours.
  struct Side {
    var name: String
    var hours = 0.0
    var people = 0.0
    var rebuffering = 0.0
    var kbps = 5_000.0
    /// Added to the hours and the people in one replication, and subtracted in the next.
    var noise = 0.0
  }

  private func configuration(_ side: Side, exposure: Double = 1, key: String = "") -> ResultFiles.Configuration {
    let runs = (0..<4).map { number -> Replication in
      let noise = number % 2 == 0 ? side.noise : -side.noise
      let values: [(Metric, Double)] = [
        (Metrics.people.hoursToEnd, 15_000 - side.hours - noise), (Metrics.playback.hoursPlayed, 10_000),
        (Metrics.people.gaveUp, side.people + noise), (Metrics.people.lost, 0), (Metrics.people.arrived, 100_000),
        (Metrics.playback.rebufferRatio, side.rebuffering), (Metrics.playback.meanBitrate, side.kbps),
        (Metrics.trouble.exposure, exposure),
      ]
      let rows = values.map { MetricRow(component: $0.component, metric: $0.name, unit: $0.unit, value: $1) }
      return Replication(
        number: UInt64(number), digest: 0, events: 0, isComplete: true, reached: .zero, summary: rows, timeseries: [],
        tables: [])
    }
    return .init(name: side.name, replications: runs, settings: [(key, side.name)])
  }

  /// The first side waits, and one named "both" has two actions.
  private func rank(_ sides: Side..., exposure: Double = 1) -> RemedyRanking {
    let calm = configuration(Side(name: "calm"))
    let remedies = sides.enumerated().map { index, side in
      let outcome = Outcome(RunDifference([calm, configuration(side, exposure: exposure)]), extent: Outcome.Extent())
      return RemedyRanking.Remedy(
        options: index == 0 ? "" : side.name, words: side.name, actionCount: side.name == "both" ? 2 : min(index, 1),
        outcomes: [outcome])
    }
    return RemedyRanking("it", remedies)
  }

  private func names(_ ranking: RemedyRanking) -> [String] { ranking.remedies.map(\.words) }

  @Test("hours decide before people, and the sentence gives them with the price")
  func hoursFirst() {
    let ranking = rank(
      Side(name: "wait", hours: 900, people: 3_000), Side(name: "drain", hours: 200, people: 5_000, kbps: 4_000))
    #expect(
      ranking.sentence == "With it, drain: that loses 200 viewing hours instead of 900, but lets 5,000 viewers give up "
        + "instead of 3,000 and lowers the bit rate from 5 Mbit/s to 4 Mbit/s.")
  }

  @Test("people decide where the hours are alike, and then rebuffering")
  func laterFigures() {
    let byPeople = rank(Side(name: "wait", hours: 1, people: 1_500), Side(name: "drain", hours: 2, people: 600))
    #expect(byPeople.sentence == "With it, drain: that lets 600 viewers give up instead of 1,500.")
    let byStalls = rank(Side(name: "wait", rebuffering: 0.03), Side(name: "drain", rebuffering: 0.01))
    #expect(byStalls.sentence == "With it, drain: that lowers rebuffering from 3 % to 1 %.")
  }

  @Test("harm is measured against the viewers of the part in trouble", arguments: [(1.0, "wait"), (0.05, "drain")])
  func smallPart(exposure: Double, winner: String) {
    let ranking = rank(Side(name: "wait", hours: 9, people: 300), Side(name: "drain", people: 100), exposure: exposure)
    #expect(names(ranking)[0] == winner)
  }

  @Test("quality is not given up for a gain within the noise, and such an order is in doubt")
  func chance() {
    let wait = Side(name: "wait", hours: 900, people: 900, noise: 750)
    let ranking = rank(wait, Side(name: "cap", hours: 100, people: 100, kbps: 2_500))
    #expect(names(ranking) == ["wait", "cap"] && ranking.isInDoubt)
    #expect(ranking.sentence.hasSuffix("It is harmful to cap, which lowers the bit rate from 5 Mbit/s to 2.5 Mbit/s."))
  }

  @Test(
    "half of the bit rate is worth a twentieth of the hours or of the people, or 1.7 points of rebuffering",
    arguments: [
      (Side(name: "wait", hours: 450), "wait"), (Side(name: "wait", hours: 550), "cap"),
      (Side(name: "wait", people: 4_500), "wait"), (Side(name: "wait", people: 5_500), "cap"),
      (Side(name: "wait", rebuffering: 0.015), "wait"), (Side(name: "wait", rebuffering: 0.018), "cap"),
    ], [1.0, 0.1])
  func worthOfBitRate(question: (wait: Side, winner: String), exposure: Double) {
    let ranking = rank(question.wait, Side(name: "cap", kbps: 2_500), exposure: exposure)
    #expect(names(ranking)[0] == question.winner)
    let harm = "It is harmful to cap, which lowers the bit rate from 5 Mbit/s to 2.5 Mbit/s for too small a gain."
    #expect(ranking.sentence.hasSuffix(harm) == (question.winner == "wait"))
  }

  @Test("a cap for everybody is not added to a drain to keep a few more viewers")
  func needlessCap() {
    let wait = Side(name: "wait", hours: 900, people: 9_000)
    let drain = Side(name: "drain", hours: 260, people: 3_000)
    let both = Side(name: "both", hours: 250, people: 2_000, kbps: 3_200)
    #expect(names(rank(wait, drain, both)) == ["drain", "both", "wait"])
  }

  @Test("a cap gets no credit for the viewers whom it keeps on any day")
  func beyondCalm() {
    let ranking = rank(Side(name: "wait"), Side(name: "cap", hours: -400, people: -2_000, kbps: 2_500))
    #expect(names(ranking) == ["wait", "cap"])
  }

  @Test("a remedy that loses more than waiting is called harmful")
  func harmful() {
    let ranking = rank(Side(name: "wait", hours: 290), Side(name: "cap", hours: 530))
    #expect(ranking.sentence.hasSuffix("It is harmful to cap, which loses 530 viewing hours instead of 290."))
    #expect(!ranking.isInDoubt)
  }

  @Test("without a clear difference, fewer actions win and the answer says so")
  func noDifference() {
    let ranking = rank(Side(name: "wait", hours: 500), Side(name: "both", hours: 480), Side(name: "drain", hours: 490))
    #expect(names(ranking) == ["wait", "drain", "both"])
    #expect(ranking.sentence == "With it, wait: that loses 500 viewing hours, and no action makes a clear difference.")
  }

  @Test("no remedy stands above one that is better in a figure and worse in none")
  func dominance() {
    let ranking = rank(
      Side(name: "wait", hours: 900), Side(name: "cap", hours: 100, kbps: 3_000), Side(name: "both", hours: 110))
    #expect(names(ranking) == ["both", "cap", "wait"])
  }

  @Test("compare ranks actions in the same order, although the cap has most hours")
  func comparison() {
    let sides = [
      Side(name: "wait", hours: 900), Side(name: "cap", hours: 100, kbps: 3_000), Side(name: "drain", hours: 110),
    ]
    var results = ComparisonResults(configurations: sides.map { configuration($0, key: "actions.0") }, baseline: 0)
    results.own = 0
    let ranked = RankedChoices(results)
    #expect(ranked.order == [2, 1, 0])
    #expect(ranked.recommendations.first?.headline.hasSuffix("by viewing hours") == true)
  }
}
