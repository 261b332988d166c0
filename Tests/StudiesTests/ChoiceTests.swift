import PageLayout
import Platform
import Reporting
import Scenarios
import SimEngine
import Testing
import TextFormats
@testable import Advice
@testable import Findings

@testable import Runs
@testable import Studies
@testable import ResultRows
@testable import RunResults

@Suite("Ranked choices")
struct ChoiceTests {
  /// A comparison of made-up figures: for each configuration cost, origin bytes, bit rate and stalls, one a replication.
  private func results(
    _ names: [String], cost: [[Double]], quality: [[Double]], baseline: Int = 0,
    more: (_ design: Int, _ replication: Int) -> [(Metric, Double)] = { _, _ in [] }
  ) -> ComparisonResults {
    ComparisonResults(
      configurations: names.indices.map { index in
        ResultFiles.Configuration(
          name: names[index],
          replications: cost[index].indices.map { number in
            func row(_ metric: Metric, _ value: Double) -> MetricRow {
              MetricRow(component: metric.component, metric: metric.name, unit: metric.unit, value: value)
            }
            return Replication(
              number: UInt64(number), digest: 0, events: 0, isComplete: true, reached: .zero,
              summary: [
                row(Metrics.playback.rebufferRatio, 0), row(Metrics.playback.opinion, quality[index][number]),
                row(Metrics.cost.hours, 3.5), row(Metrics.cost.total, cost[index][number]),
              ] + more(index, number).map(row), timeseries: [], tables: [])
          }, settings: ResultFiles.Configuration.legacySettings(names[index]))
      }, baseline: baseline)
  }

  @Test("the cheapest comes first, with who is not measurably dearer, and without columns that are the same for all")
  func cheapest() {
    let disks = ["20GB", "40GB", "80GB"].map { "cdn.edge.disk=\($0) player.abr=bola" }
    let choices = RankedChoices(
      results(
        disks, cost: [[20, 21, 22, 23], [10, 11, 12, 13], [10.3, 10.9, 12.4, 13.2]],
        quality: [[4], [4], [4]].map {
          [$0[0], $0[0], $0[0], $0[0]]
        }))
    #expect(
      choices.screen(name: "x", width: 100).text == """
        x: 3 designs ranked by cost, best first

        Best so far: edge disk 40 GB (instead of 20 GB), by cost
          Certainty  4 replications are too few to tell the designs apart; use --replications 14

           edge.disk  cost of 3.5 h   against baseline
        1  40GB              $11.50*           -46.5 %
        2  80GB              $11.70*           -45.6 %
        3  20GB              $21.50           baseline

        * marks the best, and what is not significantly worse. Today's design was not run, and may be
        better.

        """)
  }

  @Test(
    "the optimum may lie beyond the tested values only if the key accepts such values",
    arguments: [
      ("cdn.edge.session_keys.cmcd", "0.5", "1", false), ("cdn.edge.session_keys.cmcd", "0.5", "0.9", true),
      ("cdn.edge.servers", "2", "1", false), ("cdn.edge.servers", "4", "2", true),
      ("catalog.codecs.1.titles", "0.5", "1", false), ("cdn.providers.0.share", "0.5", "1", false),
      ("cdn.edge.disk_factor", "2", "1", true),
    ])
  func endOfRange(path: String, loser: String, winner: String, canGoFurther: Bool) {
    let results = results(
      ["\(path)=\(loser)", "\(path)=\(winner)"], cost: [[20, 21], [10, 11]], quality: [[4, 4], [4, 4]])
    let text = RankedChoices(results).screen(name: "x", width: 200).text
    #expect(text.contains("the optimum may lie beyond it") == canGoFurther, "\(text)")
  }

  @Test("a tiny difference is shown as a bound", arguments: [(3e-6, "<0.001 %"), (3e-3, "-0.003 %")])
  func tinyDifference(saving: Double, expected: String) {
    let results = results(
      ["cdn.edge.disk=20GB", "cdn.edge.disk=40GB", "cdn.edge.disk=80GB"],
      cost: [[100, 100], [100 - saving, 100 - saving], [50, 50]], quality: [[4, 4], [4, 4], [4, 4]])
    let text = RankedChoices(results).screen(name: "x", width: 100).text
    #expect(text.contains(" \(expected)\n"), "\(text)")
  }

  @Test(
    "a tiny difference of ratios is shown as a bound", arguments: [(3e-8, "<0.001 points"), (3e-5, "+0.003 points")])
  func tinyDifferenceInPoints(gain: Double, expected: String) {
    let ratio = Metrics.edge.byteHitRatio
    let results = results(
      ["cdn.edge.disk=20GB", "cdn.edge.disk=40GB", "cdn.edge.disk=80GB"], cost: [[9, 9], [9, 9], [9, 9]],
      quality: [[4, 4], [4, 4], [4, 4]]
    ) { design, _ in [(ratio, [0.5, 0.5 + gain, 0.9][design])] }
    let text = RankedChoices(results, rankedBy: ratio).screen(name: "x", width: 100).text
    #expect(text.contains(" \(expected)\n"), "\(text)")
  }

  @Test("no difference is called significant whose interval holds zero")
  func undecided() {
    func told(_ dearer: [Double]) -> (text: String, row: ComparisonResults.Row?) {
      let results = results(
        ["cdn.edge.policy=lru", "cdn.edge.policy=s3fifo"], cost: [dearer, [100, 200]], quality: [[4, 4], [4, 4]])
      return (RankedChoices(results).screen(name: "x").text, results.rows(metrics: [Metrics.cost.total]).last)
    }
    // 8 +- 12.7: one side of a t distribution would call it certain.
    let vague = told([107, 209])
    #expect(vague.row.map { ($0.pHolm ?? 0) > 0.05 } == true)
    #expect(vague.text.contains("Best so far: ") && vague.text.matches(of: #/[0-9]\*/#).count == 2, "\(vague.text)")
    let clear = told([107.9, 208.1])
    #expect(clear.row.map { ($0.pHolm ?? 1) < 0.05 } == true)
    #expect(
      clear.text.contains("Recommended: edge cache policy S3-FIFO") && clear.text.matches(of: #/[0-9]\*/#).count == 1)
  }

  @Test("clusters are ranked by what they failed to do, but platforms that have one by what viewers see")
  func clusters() {
    func results(hasViewers: Bool) -> ComparisonResults {
      ComparisonResults(
        configurations: [("1s", 2.0), ("15s", 17.0)].map { name, unavailable in
          let cluster = Metrics.cluster
          let figures = [
            (cluster.unavailable, unavailable), (cluster.failedCommands, 40), (cluster.writeLatest, 3),
            (cluster.lostWrites, 0),
          ]
          let rows = figures + (hasViewers ? [(Metrics.playback.rebufferRatio, 0.01)] : [])
          return ResultFiles.Configuration(
            name: "cluster.node_timeout=\(name)",
            replications: [
              Replication(
                number: 0, digest: 0, events: 0, isComplete: true, reached: .zero,
                summary: rows.map { metric, value in
                  MetricRow(component: metric.component, metric: metric.name, unit: metric.unit, value: value)
                }, timeseries: [], tables: [])
            ], settings: [("cluster.node_timeout", name)])
        }, baseline: 1)
    }
    let text = RankedChoices(results(hasViewers: false)).screen(name: "x").text
    #expect(text.hasPrefix("x: 2 designs ranked by unavailability, best first"))
    #expect(text.contains("1 s is the smallest cluster node timeout tested"))
    #expect(text.contains(#/unavailability +against baseline\n1  1s +2.00 s +-88.2 %\n2  15s/#), "\(text)")
    #expect(results(hasViewers: true).rankedMetrics == [Metrics.playback.rebufferRatio])
  }

  @Test("a comparison of players shows what viewers see, even where it is equal", arguments: [80, 100])
  func players(width: Int) {
    func choices(_ names: String...) -> RankedChoices {
      RankedChoices(
        results(names, cost: [[10], [11]], quality: [[4], [4]]) { _, _ in [(Metrics.startupDelays.mean, 1.5)] })
    }
    let players = choices("player.abr=bola", "player.abr=throughput")
    let text = players.screen(name: "x", width: width).text
    #expect(text.contains(#/MOS +rebuffering +mean start-up\n.* 1\.50* s\n/#), "\(text)")
    #expect(!players.file.columns.map(\.name).contains("startup_mean_s"))
    let mixed = choices("player.abr=bola cdn.edge.disk=1TB", "player.abr=throughput cdn.edge.disk=2TB")
    #expect(!mixed.columns.contains(Metrics.startupDelays.mean))
  }

  @Test("objections that do not fit the table follow below it, whole", arguments: [80, 84])
  func longObjections(width: Int) {
    let names = ["25Gbit/s", "14Gbit/s", "18Gbit/s"].map { "network.edge_link=\($0)" }
    let compared = results(names, cost: [[478], [448], [461]], quality: [[4.2], [3.7], [3.9]]) { design, _ in
      [
        (Metrics.cacheRuns.overload, [0.8, 1.5, 1.2][design]), (Metrics.capacity.ports, [0, 5_000, 2_500][design]),
        (Metrics.capacity.monthly, [0, 50_000, 25_000][design]),
        (Metrics.playback.pictureQuality, [84, 79, 81][design]),
      ]
    }
    let text = RankedChoices(compared).screen(name: "x", width: width).text
    #expect(!text.contains("...") && text.contains(#/\n2  14Gbit/s .* 79\.0* +ruled out\n/#), "\(text)")
    let words = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    #expect(
      words.contains(
        "Over a limit: rows 2-3 (an upgrade costs $25,000 to $50,000 a month). Worse for viewers: rows 2-3."))
    let verbose = RankedChoices(compared).screen(name: "x", isVerbose: true, width: width).text
    #expect(
      !verbose.contains("...") && verbose.contains("\nRuled out, row 2: video quality 5 points lower, link at 150"),
      "\(verbose)")
  }

  @Test("a saving of fixed costs has no interval from rounding errors")
  func fixedSaving() throws {
    let traffic = [10_000.1, 33_333.3, 70_000.7]
    let costs = [194_000.3, 0.1].map { fixed in traffic.map { $0 + fixed } }
    let names = ["100Gbit/s", "10Gbit/s"].map { "network.edge_link=\($0)" }
    let compared = results(names, cost: costs, quality: [[4, 4, 4], [4, 4, 4]]) {
      [(Metrics.monthlyCost.total, costs[$0][$1])]
    }
    try #require(Set(zip(costs[0], costs[1]).map(-)).count > 1)
    let saving = try #require(RankedChoices(compared).decisions.first?.saving(of: 1))
    #expect(abs(saving.mean - 12 * 194_000.2) < 1e-3 && saving.halfWidth == 0)
  }

  @Test("what is dearer and better is not beaten, what is dearer and worse is")
  func front() {
    let names = (1...3).map { "cluster.pipeline=\($0)" }
    let choices = RankedChoices(
      results(names, cost: [[1, 1.1], [2, 2.1], [3, 3.1]], quality: [[3, 3.1], [4, 4.1], [3.5, 3.6]]))
    #expect(choices.frontChart?.points.map(\.isUnbeaten) == [true, true, false])
    #expect(choices.frontChart?.points.map(\.name) == ["pipeline=1", "pipeline=2", "pipeline=3"])
  }

  @Test("labels are as long as they must be to say what was varied")
  func labels() {
    func settings(_ names: String...) -> VariedSettings {
      VariedSettings(names.map(ResultFiles.Configuration.legacySettings))
    }
    let disks = settings("cdn.edge.disk=1TB cdn.regional.disk=2TB", "cdn.edge.disk=2TB cdn.regional.disk=2TB")
    #expect(disks.keys == ["edge.disk"] && disks.label(1) == "edge.disk=2TB" && disks.brief(1) == "2TB")
    let channels = settings("live.0.latency=3s live.1.latency=3s", "live.0.latency=4s live.1.latency=5s")
    #expect(channels.keys == ["live.0.latency", "live.1.latency"])
    #expect(channels.brief(1) == "live.0.latency=4s live.1.latency=5s")
    #expect(settings("cluster.pipeline=10", "cluster.pipeline=1").label(0) == "cluster.pipeline=10")
    // A value may have spaces, and signs of equality.
    let policies = settings(
      "cdn.edge.policy=s3fifo:a=0.1,b=2 failures=[{ \"at\": 1 }]", "cdn.edge.policy=lru failures=[]")
    #expect(policies.values == [["s3fifo:a=0.1,b=2", "[{ \"at\": 1 }]"], ["lru", "[]"]])
    #expect(settings("small", "large").label(1) == "large")
  }

  @Test("every metric that is ranked by says which values are better, and a column has one metric a run")
  func declarations() {
    for column in RankedColumn.allCases {
      let metrics = Metrics.all.filter { $0.shown.contains(.ranked(column)) }
      #expect(
        metrics.count == (column == .cost ? 2 : 1)
          && metrics.allSatisfy { $0.better != nil && $0.tables.contains(.summary) })
    }
    for metric in Metrics.all where metric.shown.contains(.comparison) {
      #expect(metric.better != nil, "\(metric.fullName)")
    }
  }
}
