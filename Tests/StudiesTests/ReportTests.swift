import Findings
import PageLayout
import Reporting
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Advice
@testable import RunResults
@testable import Runs
@testable import Studies

@Suite("Report pages")
struct ReportTests {
  private static let header = "scenario,configuration,replication,"

  /// A folder with one run an entry of `values`, each a list of `component,entity,metric,unit,value` rows.
  private func folder(
    _ scratch: TemporaryFolder, summary: [[String]], series: [[String]] = [], manifest: String? = nil
  ) throws -> ResultFolder {
    func text(_ runs: [[String]], _ columns: String, seed: String) -> String {
      let rows = runs.enumerated().flatMap { run, rows in rows.map { "s,base,\(run),\(seed)\($0)\n" } }
      return Self.header + columns + "\n" + rows.joined()
    }
    try scratch.write(text(summary, "seed,component,entity,metric,unit,value", seed: "1,"), to: "summary.csv")
    try scratch.write(text(series, "t_s,component,entity,metric,unit,value", seed: ""), to: "timeseries.csv")
    if let manifest { try scratch.write(manifest, to: "run.json") }
    return try ResultFolder(scratch.path)
  }

  @Test("a component that no section knows is drawn all the same")
  func newcomer() throws {
    let scratch = try TemporaryFolder()
    let series = [60, 120, 180].map { "\($0),teleporter,all,beam_latency_ms,ms,\($0 / 10)" }
    let page = try RunReport(folder(scratch, summary: [["teleporter,all,beams,,7"]], series: [series])).page()
    #expect(page.charts.map(\.name) == ["teleporter-beam-latency-ms"])
    #expect(page.page.html.contains("Other metrics"))
    #expect(page.page.html.contains("beam latency [ms]"))
  }

  @Test("a section appears with the rows of its component, and not without them")
  func sections() throws {
    let scratch = try TemporaryFolder()
    let series = [60, 120].flatMap { t in
      [
        "\(t),cluster,all,cluster_moved_per_s,1/s,\(t)", "\(t),cluster,node-1,cluster_slots,,8192",
        "\(t),cluster,node-2,cluster_slots,,8192",
      ]
    }
    let html = try RunReport(folder(scratch, summary: [["cluster,all,cluster_lost_writes,,0"]], series: [series]))
      .page().page
      .html
    #expect(html.contains("<h2>Session cluster</h2>"))
    #expect(html.contains("Slots by node") && html.contains("owned [slots]"))
    #expect(html.contains("Redirections"))
    #expect(!html.contains("<h2>Ingest</h2>") && !html.contains("<h2>Cost</h2>"))
  }

  /// Ten minutes in which the origin's link fails, and one site after the other.
  private func failures(_ scratch: TemporaryFolder) throws -> ResultFolder {
    let series = stride(from: 60, through: 600, by: 60).flatMap { t in
      ["north", "south"].flatMap { site in
        ["\(t),network,\(site),edge_utilisation,,\(t == 480 ? 0.9 : 0.5)", "\(t),network,\(site),edge_gbps,Gbit/s,1"]
      }
    }
    return try folder(
      scratch, summary: [["viewers,all,sessions,,7"]], series: [series],
      manifest: """
        {"scenario": {"duration": "10min", "failures": [
          {"at": "00:02", "what": "origin-link", "duration": "1min"},
          {"at": "00:05", "what": "edge-site", "which": ["south"], "duration": "1min"},
          {"at": "00:07", "what": "edge-site", "which": ["north"], "duration": "1min"}]}}
        """)
  }

  @Test("a page reports the effects that exceed their noise in most replications, and names the failures without any")
  func effects() throws {
    let scratch = try TemporaryFolder()
    let rows = [
      "0,0,origin-link,120,180,affected,during,rebuffer_ratio,,0.001,0.05,0.01,1",
      "1,0,origin-link,120,180,affected,during,rebuffer_ratio,,0.001,0.03,0.01,1",
      "0,0,origin-link,120,180,affected,during,left_in_stall,,6,126,9,1",
      "1,0,origin-link,120,180,affected,during,left_in_stall,,6,126,9,1",
      "0,1,edge-site,300,360,affected,during,rebuffer_ratio,,0.001,0.02,0.01,1",
      "1,1,edge-site,300,360,affected,during,rebuffer_ratio,,0.001,0.002,0.01,0",
    ]
    try scratch.write(
      Self.header + "failure,what,start_s,end_s,group,phase,metric,unit,expected,observed,noise,is_significant\n"
        + rows.map { "s,base,\($0)\n" }.joined(), to: "effects.csv")
    let html = try RunReport(failures(scratch)).page().page.html
    #expect(html.contains("At 120 s, origin link failed for 60 s: 120 viewers were lost."))
    #expect(html.contains(#/rebuffering</td><td[^>]*>0.1 %</td><td[^>]*>4 %</td>/#))
    #expect(html.contains("No effect beyond noise: edge site south"))
  }

  @Test("the drawing of the platform marks the sites that are lost at that moment, and no others")
  func lostSites() throws {
    let scratch = try TemporaryFolder()
    let folder = try failures(scratch)
    let drawing = try PlatformPicture(folder, run: 0).drawing(ScenarioTimeline(scenario: folder.manifest?["scenario"]))
    let sites = try #require(drawing).regions.flatMap(\.sites)
    #expect(sites.filter(\.hasFailed).map(\.name) == ["north"])
  }

  @Test("a run of more replications changes nothing for those that both have")
  func baseline() throws {
    let scratch = try (TemporaryFolder(), TemporaryFolder(), TemporaryFolder())
    func runs(_ stalls: [Double], _ scratch: TemporaryFolder, sessions: Int = 100) throws -> ResultFolder {
      try folder(
        scratch,
        summary: stalls.enumerated().map {
          ["viewers,all,sessions,,\(sessions + $0)", "player,all,rebuffer_ratio,,\($1)"]
        }, manifest: #"{"seed": 1}"#)
    }
    let once = try runs([0.1], scratch.0)
    let often = try BaselineComparison(runs([0.1, 0.4, 0.5], scratch.1), baseline: once)
    #expect(often.isPaired && often.verdict(against: "once").contains("no significant difference (paired"))
    #expect(try often.met([Threshold("rebuffer_ratio.relative_difference > 0.1")]).isEmpty)
    #expect(often.rows.first { $0.metric == "rebuffer_ratio" }?.estimate.count == 3)
    let others = try BaselineComparison(runs([0.2], scratch.2, sessions: 50), baseline: once)
    #expect(!others.isPaired && others.verdict(against: "once").contains("no significant difference (other viewers"))
  }

  @Test("what never happened is a sentence, not an empty chart")
  func nothing() throws {
    let scratch = try TemporaryFolder()
    let series = [60, 120].map { "\($0),cluster,all,cluster_unavailable_s,s,0" }
    let page = try RunReport(folder(scratch, summary: [["viewers,all,sessions,,7"]], series: [series])).page()
    #expect(page.charts.isEmpty)
    #expect(page.page.html.contains("Time with unavailable slots: none in the whole run."))
  }

  @Test("replications become a median with a band, and figures get intervals")
  func replications() throws {
    let scratch = try TemporaryFolder()
    let values = [10.0, 20, 60]
    let report = try RunReport(
      folder(
        scratch, summary: values.map { ["viewers,all,concurrency_peak,,\($0)", "viewers,all,sessions,,\($0)"] },
        series: values.map { value in [60, 120].map { "\($0),viewers,all,concurrency,,\(value)" } }))
    let (page, charts) = try report.page()
    let line = try #require(charts.first { $0.name == "concurrency" }?.chart as? LineChart).series[0]
    #expect(line.points.map(\.y) == [20, 20])
    #expect(line.intervals == [10...60, 10...60])
    // Three values with mean 30 and standard deviation 26.458: t = 4.303 times 15.275 is 65.7.
    #expect(page.html.contains("± 66"))
  }

  @Test("many links become one line with a band, beside the busiest ones")
  func spread() throws {
    let scratch = try TemporaryFolder()
    let series = [60, 120].flatMap { t in
      (0..<50).map { "\(t),network,edge-\($0),edge_utilisation,,\(Double($0) / 100)" }
    }
    let report = try RunReport(folder(scratch, summary: [["viewers,all,sessions,,7"]], series: [series]))
    let chart = try #require(try report.page().charts.first { $0.name == "edge-utilisation" }?.chart as? LineChart)
    #expect(chart.series.map(\.name) == ["median", "edge-49", "edge-48", "edge-47", "edge-46"])
    #expect(chart.series[0].points[0].y == 24.5)
    #expect(chart.series[0].intervals[0] == 0...49)
    #expect(chart.yAxis.unit == "%")
  }

  @Test("slots of nodes that come and go are areas on each other, nothing where a node is not there")
  func comingAndGoing() throws {
    let scratch = try TemporaryFolder()
    let series = [
      "60,cluster,node-1,cluster_slots,,16384", "120,cluster,node-1,cluster_slots,,8192",
      "120,cluster,node-2,cluster_slots,,8192",
    ]
    let report = try RunReport(folder(scratch, summary: [["viewers,all,sessions,,7"]], series: [series]))
    let chart = try #require(try report.page().charts.first { $0.name == "slots" }?.chart as? LineChart)
    #expect(chart.isStacked)
    #expect(chart.series.map { $0.points.map(\.y) } == [[16384, 8192], [0, 8192]])
  }

  @Test("the verdict names what holds viewers up, and only without that what was nearest to full")
  func limits() throws {
    func verdict(_ rows: String...) throws -> String? {
      let scratch = try TemporaryFolder()
      return PlatformLimit(MetricSummary(folder: try folder(scratch, summary: [rows]), runs: [0])).summary
    }
    let use = ["all", "edge-0", "edge-1"].map { "network,\($0),edge_utilisation_peak,,\($0 == "edge-0" ? 0.2 : 0.673)" }
    #expect(
      try verdict(use[0], use[1], use[2])
        == "none; the busiest resource was the edge link of edge-1, at 67.3 %")
    #expect(
      try verdict(use[0], use[1], use[2], "gateway,all,utilisation_peak,,0.9")?
        .contains("the gateway service, at 90 %") == true)
    #expect(
      try verdict("shield,all,shield_full_s,s,7500", "regional,regional-2,regional_full_s,s,60")
        == "the link of regional-2 was full for 60 s; the link of the shield was full for "
        + "2.08 h")
    #expect(
      try verdict(
        use[0], "search,all,latency_mean_s,s,120", "search,all,waiting_mean,,179", "gateway,all,latency_mean_s,s,0.005",
        "gateway,all,starts_failed,,10", "gateway,all,starts_served,,90", "history,all,failed_share,,0.02",
        "viewers,gateway,lost_share,,0.026", "viewers,search,lost_share,,0.002", "viewers,all,left_in_stall,,0",
        "viewers,all,sessions,,2000")
        == "search took 120 s to respond, with 179 queued on average; 2 % of the requests to "
        + "history failed; 10 % of session start attempts failed; 2.6 % of sessions were abandoned "
        + "while waiting for the gateway")
    // Most of them had come before the observed time.
    let abandoned = [
      "viewers,all,left_in_stall,,289", "viewers,all,sessions,,133", "viewers,all,sessions_earlier,,367",
    ]
    #expect(
      try verdict(abandoned[0], abandoned[1], abandoned[2], "shield,all,shield_full_s,s,60")?
        .hasSuffix("; 57.8 % of sessions, those already playing included, were abandoned while rebuffering") == true)
    #expect(try verdict(abandoned[0], abandoned[1], use[0])?.hasPrefix("none; the busiest resource") == true)
    #expect(try verdict() == nil)
  }

  @Test("of many full links those that were full longest are named, the others counted")
  func manyLimits() throws {
    let scratch = try TemporaryFolder()
    let rows = (0..<250).map { "network,edge-\($0),edge_full_s,s,\($0 < 240 ? 0 : $0 * 10)" }
    let folder = try folder(scratch, summary: [rows])
    #expect(
      PlatformLimit(MetricSummary(folder: folder, runs: [0])).summary
        == "the edge links of edge-249, edge-248, edge-247 and 7 more were full for up to "
        + "42 min")
  }

  @Test("a design with many defaults of its own is named once")
  func sharedScope() throws {
    let scratch = try TemporaryFolder()
    let figures = MetricSummary(folder: try folder(scratch, summary: [["viewers,all,sessions,,1"]]), runs: [0])
    let defaults = ["a", "b", "c", "d"].map { AssumedDefault(key: $0, words: $0.uppercased(), topics: [.any]) }
    let designs: [Assumptions.Design] = [
      .init(name: "row 1", figures: figures, defaults: defaults),
      .init(name: "row 2", figures: figures, defaults: [defaults[1]]),
    ]
    let facts = Assumptions(designs: designs, topics: [], hasBill: false, subject: { $0.joined() }).facts()
    #expect(facts.map(\.text) == ["B (b); in row 1: A (a), C (c), D (d)"])
  }

  @Test("an ordinary summary names three defaults, and first the one that the question is about")
  func threeDefaults() throws {
    let scratch = try TemporaryFolder()
    let figures = MetricSummary(folder: try folder(scratch, summary: [["viewers,all,sessions,,1"]]), runs: [0])
    let defaults =
      ["a", "b", "c", "d"].map { AssumedDefault(key: $0, words: $0.uppercased()) }
      + [AssumedDefault(key: "ttl", words: "a TTL", topics: [.steering])]
    let assumptions = Assumptions(
      designs: [.init(figures: figures, defaults: defaults)], topics: [.steering], hasBill: false)
    #expect(assumptions.facts(isBrief: true).map(\.text) == ["a TTL (ttl), A (a), B (b), and 2 more with --verbose"])
  }

  @Test("devices, codecs and frames have their figures where a run tells about them")
  func devicesAndFrames() throws {
    let scratch = try TemporaryFolder()
    let rows = [
      "viewers,device-tv,sessions,,70", "viewers,device-phone,sessions,,30", "cdn,codec-avc,requested_bytes,bytes,5e9",
      "cdn,codec-hevc,requested_bytes,bytes,3e9", "frames,all,frame_sessions,,12", "frames,all,frame_drop_ratio,,0.001",
      "frames,device-tv,frame_drop_ratio,,0.002", "frames,all,first_frame_extra_ms,ms,48",
      "player,all,seeks_per_hour,1/h,0.8", "player,hits,download_forecast_ratio,,1.1",
      "player,misses,download_forecast_ratio,,0.6",
    ]
    let (page, charts) = try RunReport(folder(scratch, summary: [rows])).page()
    func categories(_ name: String) -> [String]? {
      (charts.first { $0.name == name }?.chart as? BarChart)?.categories
    }
    #expect(categories("device-sessions") == ["tv", "phone"])
    #expect(categories("codec-bytes") == ["avc", "hevc"])
    #expect(categories("frame-drops") == ["all", "tv"])
    #expect(categories("download-forecast") == ["hits", "misses"])
    #expect(page.html.contains("Decoder delay to the first frame: 48 ms."))
    #expect(page.html.contains("Seeks: 0.8 per hour."))
  }

  @Test("events of a scenario are placed on the clock of the run")
  func timeline() throws {
    let scenario = try JSONText(
      parsing: """
        {"start": "23:00", "duration": "4h", "warmup": "30min",
         "viewers": {"premiere": {"at": "00:30", "sessions": 10, "rise": "2min", "fall": "8min", "length": "50min"}},
         "live": [{"name": "match", "start": "01:00", "length": "30min", "audience": {"viewers": 10}}],
         "ingest": {"planned": [{"name": "finale", "at": "23:10", "deadline": "00:30", "length": "50min"}]},
         "failures": [{"at": "23:45", "what": "edge-link", "which": [3], "duration": "30min"}],
         "cluster": {"events": [{"at": "90min", "action": "crash", "nodes": [2]}, {"at": "22:00"}]}}
        """, source: "test"
    ).root.value
    let timeline = ScenarioTimeline(scenario: scenario)
    #expect(
      timeline.spans.map(\.name) == [
        "warm-up, not counted", "upload finale", "edge link 3", "premiere", "session cluster: crash 2",
        "live match",
      ])
    #expect(timeline.spans.map(\.range) == [0...1800, 600...600, 2700...4500, 5400...6000, 5400...5400, 7200...9000])
    #expect(timeline.axis.text(5400) == "00:30")
  }

  @Test("events of the cluster are marked in its own charts, one a minute")
  func marks() throws {
    let scratch = try TemporaryFolder()
    let rows = [(70.5, "suspected"), (71, "declared-failed"), (71.2, "declared-failed"), (200, "election-won")]
    try scratch.write(
      Self.header + "time_s,node,event,about,value,detail\n"
        + rows.map { "s,base,0,\($0.0),node-2,\($0.1),,0,\n" }.joined(), to: "cluster_events.csv")
    let series = [60, 120, 300].flatMap { t in
      ["\(t),cluster,all,cluster_lost_writes,,\(t)", "\(t),viewers,all,concurrency,,\(t)"]
    }
    let charts = try RunReport(folder(scratch, summary: [["viewers,all,sessions,,7"]], series: [series])).page().charts
    func spans(_ name: String) -> [String]? {
      (charts.first { $0.name == name }?.chart as? LineChart)?.spans.map { "\($0.name) \($0.range.lowerBound)" }
    }
    #expect(spans("lost-writes") == ["node-2 declares a failure 71.0", "node-2 is elected 200.0"])
    #expect(spans("concurrency") == [])
  }

  @Test("services of very different speed share a logarithmic axis, and their quantiles a table")
  func decades() throws {
    let scratch = try TemporaryFolder()
    let series = [60, 120].flatMap { t in
      ["\(t),gateway,all,latency_mean_s,s,0.004", "\(t),search,all,latency_mean_s,s,150"]
    }
    let summary = ["gateway,all,latency_p95_s,s,0.01", "search,all,latency_p95_s,s,400"]
    let (page, charts) = try RunReport(folder(scratch, summary: [summary], series: [series])).page()
    #expect((charts.first { $0.name == "service-latency" }?.chart as? LineChart)?.yAxis.scale == .logarithmic)
    #expect(!charts.contains { $0.name == "service-quantiles" })
    #expect(page.html.contains("<td>search</td><td class=\"number\">400</td>"))
  }

  @Test("a folder that is none of ours is refused with file and line")
  func foreign() throws {
    let scratch = try TemporaryFolder()
    try scratch.write("a,b\n1,2\n", to: "summary.csv")
    #expect(throws: InputError.self) { try ResultFolder(scratch.path) }
    try scratch.write(
      Self.header + "seed,component,entity,metric,unit,value\ns,base,0,1,viewers,all,sessions,,seven\n",
      to: "summary.csv")
    let error = #expect(throws: InputError.self) { try ResultFolder(scratch.path) }
    #expect(error?.description.contains("summary.csv:2") == true)
    #expect(throws: FileError.self) { try ResultFolder("\(scratch.path)/nosuch") }
  }
}
