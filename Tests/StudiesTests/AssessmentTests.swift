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

@Suite("One assessment for compare and what-if")
struct AssessmentTests {
  private func row(_ metric: Metric, _ value: Double, of entity: String = "all") -> MetricRow {
    MetricRow(component: metric.component, entity: entity, metric: metric.name, unit: metric.unit, value: value)
  }

  private func price(_ key: String, monthly: Double) -> [MetricRow] {
    [
      row(Metrics.prices.price, 1, of: "cdn.prices.\(key)"),
      row(Metrics.prices.monthly, monthly, of: "cdn.prices.\(key)"),
    ]
  }

  /// A run that pays for its misses, and perhaps for servers.
  private func run(_ misses: Double, servers: Double = 0, _ rows: [MetricRow] = [], number: Int = 0) -> Replication {
    var bill = [row(Metrics.monthlyCost.total, misses + servers), row(Metric.costs(.midgress)[0], misses)]
    bill += price("midgress_per_gb", monthly: misses)
    if servers > 0 { bill += [row(Metric.costs(.servers)[0], servers)] + price("owned.server_month", monthly: servers) }
    return Replication(
      number: UInt64(number), digest: 0, events: 0, isComplete: true, reached: .zero, summary: bill + rows,
      timeseries: [], tables: [])
  }

  private func sides(_ runs: Replication...) -> [ResultFiles.Configuration] {
    runs.enumerated().map { .init(name: "\($0)", replications: [$1], settings: [("", "\($0)")]) }
  }

  private func compare(_ sides: [ResultFiles.Configuration], extra: ExtraRuns = ExtraRuns()) -> RankedChoices {
    var results = ComparisonResults(configurations: sides, baseline: 0)
    results.own = 0
    results.extra = extra
    return RankedChoices(results)
  }

  private func sentence(played today: [MetricRow], _ changed: [MetricRow], isAlike: Bool = true, subject: String = "it")
    -> String
  {
    let sessions = [row(Metrics.arrivals.sessions, 1e6), row(Metrics.people.arrived, 1e6), row(Metrics.people.lost, 0)]
    var answer = DifferenceAnswer(subject, sides(run(100), run(100)))
    let runs = RunDifference(sides(run(0, sessions + today), run(0, sessions + changed)))
    var extent = Outcome.Extent()
    extent.hasLikeAudiences = isAlike
    answer.periods = [Outcome(runs, extent: extent)]
    return answer.sentence
  }

  @Test("the sentence has the overload, the viewers and the money in this order, with the upgrade that compare counts")
  func order() {
    let quality = Metrics.playback.pictureQuality
    let overload = [
      row(Metrics.hardware.serverUse, 1.2), row(Metrics.hardware.serverUse, 1.2, of: "north"),
      row(Metrics.capacity.servers, 1),
      row(Metrics.capacity.monthly, 100), row(Metrics.prices.addedMonthly, 100, of: "cdn.prices.owned.server_month"),
    ]
    let both = sides(run(500, servers: 200, [row(quality, 90)]), run(460, servers: 100, overload + [row(quality, 80)]))
    #expect(
      DifferenceAnswer("it", both).sentence
        == "With it, the server throughput of north is overloaded: it needs 120 % of its capacity; estimated video "
        + "quality falls from 90 to 80 and the month costs $140 less, or $40 less after upgrades.")
    #expect(compare(both).decisions[0].saving(of: 1)?.mean == 480)
    let back = DifferenceAnswer("it", both.reversed())
    #expect(back.sentence.contains("north is no longer overloaded"))
    #expect(back.facts().contains(Fact("To buy", "nothing; today's design needs 1 server for $100 a month")))
  }

  @Test("rebuffering has one tolerance", arguments: [(0.0108, false), (0.0112, true)])
  func rebuffering(changed: Double, counts: Bool) {
    let rows = [0.01, changed].map { [row(Metrics.playback.rebufferRatio, $0)] }
    #expect(sentence(played: rows[0], rows[1]).contains("rebuffering rises") == counts)
    #expect(compare(sides(run(100, rows[0]), run(90, rows[1]))).decisions[0].winner == (counts ? 0 : 1))
    #expect((changed - 0.01 > FailureMeasure.rebuffering.leastChange(from: 0.01)) == counts)
  }

  @Test("a gain for viewers hides no loss, and unlike audiences are not compared")
  func viewers() {
    let today = [row(Metrics.live.median, 24), row(Metrics.startupDelays.mean, 1)]
    let changed = [row(Metrics.live.median, 8), row(Metrics.startupDelays.mean, 1.1)]
    #expect(
      sentence(played: today, changed).contains("median live latency falls from 24 s to 8 s, mean start-up time rises"))
    #expect(sentence(played: today, changed, isAlike: false) == "With it, the month costs the same.")
  }

  @Test("the first sentence has all that players notice, without figures if these would make it too long")
  func allChanges() {
    func rows(_ values: Double...) -> [MetricRow] {
      let playback = Metrics.playback
      let metrics = [playback.rebufferRatio, Metrics.startupDelays.mean, playback.meanBitrate, playback.pictureQuality]
      return zip(metrics, values).map { row($0, $1) }
    }
    let (today, worse) = (rows(0.001, 1, 4_000, 90), rows(0.05, 2, 3_000, 80))
    #expect(sentence(played: today, worse).hasPrefix("With it, rebuffering rises from 0.1 % to 5 %, "))
    let subject = Array(repeating: "it", count: 27).joined(separator: " ")
    #expect(
      sentence(played: today, worse, subject: subject).hasSuffix(
        "it, rebuffering rises, start-up time rises and bit rate falls. The month costs the same."))
  }

  @Test("a gain beside lost viewers, and a bit rate that moves against the picture, are named with their context")
  func doubtfulChanges() {
    let (startup, gaveUp) = (Metrics.startupDelays.mean, Metrics.people.gaveUp)
    let lost = sentence(played: [row(startup, 2), row(gaveUp, 0)], [row(startup, 1), row(gaveUp, 50_000)])
    #expect(lost.hasPrefix("With it, about 50,000 viewers give up, start-up time falls for those who stay"), "\(lost)")
    let (rate, quality) = (Metrics.playback.meanBitrate, Metrics.playback.pictureQuality)
    let (large, small) = ([row(rate, 6_000), row(quality, 80)], [row(rate, 3_000), row(quality, 90)])
    #expect(sentence(played: large, small).hasPrefix("With it, bit rate falls while video quality rises and"))
    #expect(sentence(played: small, large).hasPrefix("With it, bit rate rises while video quality falls and"))
    #expect(!sentence(played: large, [row(rate, 3_000), row(quality, 80)]).contains("bit rate"))
  }

  @Test("a rise of the bit rate that the lost viewers cannot explain is not put down to them")
  func bitRateBesideLosses() {
    let (rate, quality, gaveUp) = (Metrics.playback.meanBitrate, Metrics.playback.pictureQuality, Metrics.people.gaveUp)
    func text(kbps: Double, lost: Double) -> String {
      let today = [row(rate, 3_000), row(quality, 80), row(gaveUp, 0)]
      return sentence(played: today, [row(rate, kbps), row(quality, 90), row(gaveUp, lost)])
    }
    #expect(text(kbps: 3_600, lost: 300_000).contains("bit rate rises for those who stay"))
    let larger = text(kbps: 9_000, lost: 50_000)
    #expect(larger.contains("bit rate rises") && !larger.contains("who stay"))
  }

  @Test("of a new live audience, those who give up on any platform do not count")
  func missingViewers() {
    let crowd = [row(Metrics.people.gaveUp, 9_000), row(Metrics.people.gaveUp, 2_000, of: "delivery")]
    let text = sentence(played: [row(Metrics.people.gaveUp, 10)], crowd, isAlike: false)
    #expect(text.hasPrefix("With it, about 2,000 viewers give up"))
  }

  @Test("the saving of an oracle is not shown as real")
  func oracle() {
    let answer = DifferenceAnswer("it", sides(run(100), run(50, [row(Metrics.engine.oracle, 1)])))
    #expect(answer.sentence.hasSuffix("$50 less, but only in theory: the new design is an oracle."))
  }

  @Test("a change must save 0.1 % of the bill", arguments: [(9_991.0, 0), (9_989.0, 1)])
  func negligibleSaving(cost: Double, winner: Int) {
    let choices = compare(sides(run(10_000), run(cost), run(20_000)))
    #expect(choices.decisions[0].winner == winner)
    #expect(choices.order.first == winner)
    #expect(choices.recommendations[0].facts.contains { $0.label == "Marginal" } == (winner == 0))
    #expect(!choices.rows[2].isContender)
  }

  @Test("designs that save too little follow the winner, the cheapest first")
  func negligibleOrder() {
    let choices = compare(sides(run(10_000), run(9_999), run(10_001), run(9_992), run(9_995)))
    #expect(choices.order == [0, 3, 4, 1, 2])
  }

  @Test("a warning about negligible money is stored, but not shown", arguments: [(9.0, 0), (11.0, 1)])
  func negligibleWarning(price: Double, lines: Int) {
    let warnings = run(10_000, [row(Metrics.unused.monthly, price, of: "oak: it has no share")]).warnings
    #expect(warnings.map(\.code) == ["paid-but-unused"])
    #expect(warnings.lines().count == lines)
    #expect(warnings.pageItems().count == lines)
  }

  @Test("other catalogs change no bill, and give the interval")
  func repetitions() throws {
    var extra = ExtraRuns()
    for (index, misses) in [800.0, 900, 900].enumerated() {
      extra.add(run(misses, servers: 100, number: index + 1), of: "0", under: nil, input: "")
      extra.add(run(misses / 2, servers: 300, number: index + 1), of: "1", under: nil, input: "")
    }
    let decision = compare(sides(run(1_000, servers: 100), run(500, servers: 300)), extra: extra).decisions[0]
    let (new, old) = decision.bills(1, 0)
    #expect([old.billed, new.billed].map { $0.rounded() } == [1_100, 800])
    #expect(new.prices.map { new.monthly($0).rounded() } == [500, 300])
    // The monthly savings have a standard deviation of $40.8, and t is 3.18.
    #expect(try abs(#require(decision.saving(of: 1)?.halfWidth) - 780) < 1)
  }

  @Test("a cost that one side lacks is 0, and equal cells make no row")
  func absentCost() {
    let both = sides(run(100, servers: 50, [row(Metrics.cacheRuns.cachesOnly, 1)]), run(150))
    let servers = Metric.costs(.servers)
    #expect(RunDifference(both).table.rows.first { $0[0] == .text(servers[0].name) }?[4] == .number(-50))
    #expect(compare(both).results.rows(metrics: servers).map(\.mean) == [50, 0])
    #expect(DifferenceAnswer("it", both).table().rows.isEmpty)
  }

  @Test("Assumed begins with the price that makes the difference, and calls no rented server free")
  func assumed() {
    let disks = [10.0, 40].map { run(100, servers: 50, price("storage_per_gb_month", monthly: $0)) }
    var both = sides(disks[0], disks[1])
    for side in both.indices {
      both[side].defaults = [
        AssumedDefault(key: "cdn.prices.owned.edge_server", words: "free edge servers"),
        AssumedDefault(key: "cdn.prices.owned.disk_per_tb", words: "disks"),
      ]
    }
    let text = DifferenceAnswer("it", both).facts().last?.text ?? ""
    #expect(text.hasPrefix("disks (cdn.prices.owned.disk_per_tb), no purchase price of edge servers"))
  }
}
