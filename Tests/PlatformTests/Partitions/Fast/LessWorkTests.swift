import CDNModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Work that changes no answer is left out")
struct LessWorkTests {
  @Test("sleeping runs are counted like those that are stepped, in windows of any length", arguments: [60.0, 37.3])
  func steadyRuns(windowS: Double) throws {
    let scenario = try TestPlatform.scenario()
    let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    var steady = SteadyRuns(catalog, titles: RankedPlays())
    let runs = (0..<100).map { number in
      var run = VisitRun(
        next: SegmentKey(title: number % 50, representation: 1, segment: 10), count: 100 + number, segmentBytes: 1_000,
        download: .init(at: .zero, step: .seconds(1)),
        playback: .init(at: .seconds(0.04 * Double(number)), step: .seconds(4)))
      run.nextSample = 160
      return run
    }
    for run in runs { #expect(steady.take(run, at: .zero) == true) }
    var (counted, woken) = (Int64(0), [VisitRun]())
    for step in 0..<30 {
      let window = SimTime.seconds(windowS * Double(step))..<SimTime.seconds(windowS * Double(step + 1))
      let requests = steady.begin(window, wakesAll: false) { run in
        // Its sampled segment, or its end, is still to come.
        #expect(run.next.segment <= 160 && run.count >= 0 && run.playback.at + .seconds(4) > window.lowerBound)
        woken.append(run)
      }
      counted += requests.transfers.segments
      #expect(requests.transfers.bytes == 1_000 * requests.transfers.segments)
    }
    #expect(woken.count == runs.count && counted > 10_000)
    #expect(Int(counted) + woken.reduce(0) { $0 + $1.count } == runs.reduce(0) { $0 + $1.count })
  }

  @Test("a run with sleeping visits has the traffic of one that steps them all")
  func sleepingVisits() throws {
    let calm =
      ViewerSampleTests.platform + [
        "viewers.sample_rate=10", "cdn.sample_rate=97", "network.edge_link=100Gbit/s", "network.origin_link=100Gbit/s",
      ]
    // Steering by load keeps all visits awake, and this threshold moves none.
    let (asleep, awake) = (
      try TestPlatform.run(calm), try TestPlatform.run(calm + [#"cdn.steering={"above": 1, "interval": "60s"}"#])
    )
    for metric in ["requests", "edge_bytes", "origin_bytes", "byte_hit_ratio"] {
      #expect(abs(asleep.value(metric) / awake.value(metric) - 1) < 0.001, "\(metric)")
    }
  }

  @Test(
    "weighted encoding tasks load the pool, and delay releases, as single ones do",
    arguments: [(1_000, "priority"), (200, "fifo")])
  func taskWeight(workers: Int, order: String) throws {
    let platform = [
      "fidelity=caches", "duration=2d", "warmup=0s", "viewers.premiere=null", "viewers.memberships=20",
      #"catalog.releases={"per_day": 24}"#, "ingest.releases.lead=2h", "ingest.uploads=60/h",
      #"ingest.encoding.renditions=[{"rate": "5Mbit/s", "cpu": 20}]"#, "ingest.workers.count=\(workers)",
      "ingest.scheduler.order=\(order)",
    ]
    let runs = try [1, 4].map { try TestPlatform.run(platform + ["ingest.task_weight=\($0)"]) }
    let bounds = [
      ("core_hours", 0.02), ("worker_utilisation", 0.02), ("titles_published", 0.02), ("tasks_done", 0.03),
      ("time_to_publish_mean_s", 0.1),
    ]
    for (metric, bound) in bounds {
      let values = runs.map { $0.value(metric) }
      #expect(abs(values[1] / values[0] - 1) < bound, "\(metric): \(values)")
    }
    #expect((runs[0].value("worker_utilisation") > 0.95) == (order == "fifo"))
    let listed = runs.map { $0.componentTables().first { $0.name == "ingest" }?.rows.count ?? 0 }
    #expect(listed[0] > 2_000 && (20..<100).contains(listed[1]))
  }

  @Test("the output interval of a cache run changes only its time series")
  func interval() throws {
    let platform = [
      "fidelity=caches", "duration=2d", "warmup=1d", "viewers.memberships=300", "cdn.steering={}",
      "network.edge_link=60Mbit/s",
      #"failures=[{"at": "20:20", "what": "edge-site", "which": [0], "duration": "20min"}]"#,
    ]
    let runs = try ["5min", "6h"].map { try TestPlatform.run(platform + ["output.interval=\($0)"]) }
    #expect(runs[0].summary == runs[1].summary && runs[0].value("edge_full_s") > 0)
    #expect("\(runs[0].incidentTables(jobs: 2))" == "\(runs[1].incidentTables(jobs: 2))")
    #expect(runs[1].timeseries.count * 20 < runs[0].timeseries.count)
  }

  @Test("output.digits rounds the time series")
  func digits() throws {
    let full = try TestPlatform.plainRun.get().timeseries
    let short = try TestPlatform.run(["output.digits=3"]).timeseries
    for (one, other) in zip(full, short) where one.value.isFinite {
      #expect(abs(other.value - one.value) <= 0.005 * abs(one.value))
      if (0.01..<100).contains(other.value) { #expect("\(other.value)".count <= 6) }
    }
    #expect(full != short)
  }
}
