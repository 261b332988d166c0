import CDNModel
import NetModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Viewers who run ahead of the clock, beside the same viewers event by event.
@Suite("Running ahead")
struct AheadTests {
  /// Links above the sites that are never full, and disks that do not turn over within minutes: what running ahead needs.
  private static let ample = [
    "cdn.sample_rate=1", "network.origin_link=100Gbit/s", "cdn.edge.disk=20GB",
  ]
  private static let services = [
    #"services={"gateway": {"servers": 8}, "relational": {"cache_hit": 0.5}, "object_store": {}}"#,
    "viewers.memberships=5000",
  ]

  private static let originFails = #"{"at": "20:04", "what": "origin-link", "remaining": 0.02, "duration": "3min"}"#
  private static let siteFails = #"{"at": "20:05", "what": "edge-site", "which": [1], "duration": "2min"}"#

  private func both(_ overrides: [String], seed: UInt64 = 1, tolerance: Double = RunOptions(jobs: 1).tolerance) throws
    -> (exact: PlatformResults, fast: PlatformResults)
  {
    let identity = RunIdentity(seed: seed)
    return (
      try TestPlatform.run(Self.ample + overrides, identity: identity),
      try TestPlatform.run(Self.ample + overrides + ["fidelity=fast"], identity: identity, tolerance: tolerance)
    )
  }

  /// The same where a link above the sites is full for a while: the run ahead is begun again until it has come past that.
  private func bothPastFullLinks(_ overrides: [String], seed: UInt64 = 1) throws -> (
    exact: PlatformResults, fast: PlatformResults
  ) {
    let scenario = try TestPlatform.scenario(Self.ample + overrides + ["fidelity=fast"])
    let world = try World(
      scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: seed))
    var options = RunOptions.cutShort(jobs: 2)
    (options.mostExactTime, options.tolerance) = (scenario.duration, 1)
    let fast = try PlatformResults(world.run(options))
    #expect(fast.isComplete && fast.value("turns_from_s") >= 0 && fast.beganAgain == nil)
    return (try TestPlatform.run(Self.ample + overrides, identity: RunIdentity(seed: seed)), fast)
  }

  /// Who was held up together goes on in step; where that makes too many hits, the audit has to have seen it.
  private func expectHitsRightOrTold(_ exact: PlatformResults, _ fast: PlatformResults) {
    let apart = abs(fast.value("hit_ratio") - exact.value("hit_ratio"))
    #expect(
      apart < 0.01 || fast.value("misjudged_share") > apart / 3, "\(apart), \(fast.value("misjudged_share")) told")
  }

  /// Sessions as they came, and what they wanted.
  private func wishes(_ results: PlatformResults) -> [String] {
    results.sessions.map { "\($0.site) \($0.process) \($0.number) \($0.arrivedAt) \($0.title) \($0.accessClass)" }
      .sorted()
  }

  @Test(
    "they see, fetch and leave what they do event by event, whatever is on: full links, jumps, placement, tiers, services",
    .long,
    arguments: [
      ["viewers.memberships=6000"], ["viewers.memberships=6000", "network.edge_link=400Mbit/s"],
      ["viewers.memberships=6000", "network.edge_link=250Mbit/s"],
      ["viewers.seeks={ \"per_hour\": 20 }", "viewers.earlier=1h"],
      ["cdn.edge.policy=hot-title-placement:pinned-share=0.5", "cdn.edge.disk_latency=5ms"],
      [
        "viewers.memberships=6000", "cdn.regional={ \"count\": 1, \"disk\": \"25GB\", \"link\": \"90Gbit/s\" }",
        "cdn.shield={ \"link\": \"90Gbit/s\" }",
      ], services,
      ["player.abr=throughput"], ["cdn.history=6h", "cdn.edge.prefill=empty", "cdn.edge.disk=1TB"],
      [
        "network.edge_link=300Mbit/s",
        #"failures=[{"at": "20:04:20", "what": "edge-link", "remaining": 0.3, "duration": "90s"}]"#,
      ],
    ])
  func slowTierAgrees(overrides: [String]) throws {
    let (exact, fast) = try both(["duration=7min"] + overrides)
    #expect(wishes(fast) == wishes(exact))
    #expect(fast.value("sessions") == exact.value("sessions"))
    /// Whether a figure is off by at most a share of itself, or by so much.
    func agree(_ metric: String, within share: Double, or least: Double = 0) {
      let (mine, theirs) = (fast.value(metric), exact.value(metric))
      #expect(abs(mine - theirs) <= max(share * abs(theirs), least), "\(metric): \(mine), event by event \(theirs)")
    }
    agree("requests", within: 0.003)
    agree("edge_bytes", within: 0.003)
    agree("hours_played", within: 0.002)
    agree("mean_bitrate_kbps", within: 0.003)
    agree("picture_quality", within: 0.002)
    agree("mos", within: 0.005)
    agree("hit_ratio", within: 0, or: 0.003)
    agree("byte_hit_ratio", within: 0, or: 0.003)
    agree("origin_bytes", within: 0.02)
    agree("disk_written_bytes", within: 0.02)
    agree("startup_mean_s", within: 0.02)
    // Behind a full link a nanosecond can decide whether somebody stays: one or two of a thousand, either way.
    agree("concurrency_mean", within: 0.0025)
    agree("sessions_watched", within: 0.002, or: 2)
    agree("left_in_stall", within: 0.1, or: 5)
    agree("switches_per_hour", within: 0.04)
    #expect(fast.events < exact.events)
  }

  @Test(
    "a site that fails breaks off as many downloads as event by event, at any moment, with and without steering",
    arguments: [("20:05", "cdn.steering={}"), ("20:05:20", "cdn.steering={}"), ("20:05:20", "cdn.steering=null")])
  func brokenDownloads(at moment: String, steering: String) throws {
    let failure = #"failures=[{"at": "\#(moment)", "what": "edge-site", "duration": "2min"}]"#
    let (exact, fast) = try both([
      "duration=6min", "viewers.memberships=20000", "network.edge_link=100Gbit/s", failure, steering,
    ])
    let (mine, theirs) = (fast.value("broken_downloads"), exact.value("broken_downloads"))
    #expect(theirs > 50 && abs(mine - theirs) <= max(3, 0.05 * theirs), "\(mine), event by event \(theirs)")
  }

  @Test("each session is as event by event: how it ends, and what its viewer thinks of it, however short it was")
  func sessions() throws {
    // An hour and a half, so that viewers watch for many borders with a full buffer, jump, and come to the end.
    let (exact, fast) = try both([
      "duration=90min", "viewers.memberships=400", #"viewers.seeks={ "per_hour": 4 }"#, "cdn.edge.disk=1TB",
      "network.edge_link=100Gbit/s",
    ])
    func name(_ session: SessionRecord) -> String { "\(session.site) \(session.process) \(session.number)" }
    let others = Dictionary(uniqueKeysWithValues: exact.sessions.map { (name($0), $0) })
    #expect(fast.sessions.count == others.count && others.count > 1_000)
    var short: [Double] = []
    var long: [Double] = []
    var alike = 0
    for mine in fast.sessions {
      let theirs = try #require(others[name(mine)])
      #expect(mine.ending == theirs.ending && mine.seeks == theirs.seeks, "\(name(mine))")
      #expect(abs((mine.played - theirs.played).seconds) < 1, "\(name(mine))")
      alike += mine.receivedBytes == theirs.receivedBytes ? 1 : 0
      guard let one = mine.opinion, let other = theirs.opinion else { continue }
      if mine.played < .seconds(120) { short.append(one - other) } else { long.append(one - other) }
    }
    // The same segments, byte by byte, but for those under way at the end and the few that came in another quality.
    #expect(Double(alike) > 0.9 * Double(others.count), "\(alike) of \(others.count)")
    // A fetch that takes a few milliseconds more can change a quality, for better or worse.
    #expect(short.count > 200 && abs(short.reduce(0, +) / Double(short.count)) < 0.02)
    #expect(long.count > 500 && abs(long.reduce(0, +) / Double(long.count)) < 0.003)
  }

  @Test(
    "where each viewer has titles of their own, every download takes what it does event by event, also on slow lines",
    arguments: ["empty", "popular"], ["4600kbit/s", "5500kbit/s", "30Mbit/s"])
  func downloads(prefill: String, access: String) throws {
    let (exact, fast) = try both([
      "viewers.memberships=300", "viewers.premiere=null", "catalog.titles=2000", "catalog.popularity.exponent=0",
      "warmup=0s", "cdn.edge.sites=1", "cdn.edge.disk=400GB", "cdn.edge.prefill=\(prefill)",
      "network.edge_link=100Gbit/s", "player.abr=bola", "player.buffer=30s",
      #"viewers.access=[{"share": 1, "rate": "\#(access)"}]"#,
      #"cdn.regional={"count": 1, "disk": "500GB", "link": "90Gbit/s"}"#,
    ])
    for metric in [
      "requests", "edge_bytes", "regional_requests", "regional_bytes", "origin_bytes", "switches_per_hour",
    ] {
      #expect(abs(fast.value(metric) / exact.value(metric) - 1) < 0.01, "\(metric)")
    }
    let (mine, theirs) = (fast.played[0], exact.played[0])
    #expect(abs(mine.downloadTimes.mean / theirs.downloadTimes.mean - 1) < 0.003)
    #expect(abs(mine.firstByteTimes.mean / theirs.firstByteTimes.mean - 1) < 0.01)
    #expect(fast.events * 5 < exact.events)
  }

  @Test("a slow line takes one segment after the other: the link carries window by window what it does event by event")
  func slowLine() throws {
    let (exact, fast) = try both([
      "viewers.memberships=30", "viewers.premiere=null", "cdn.edge.sites=1", "cdn.edge.disk=400GB",
      "cdn.edge.prefill=popular", "catalog.complexity_cv=0", "output.interval=15s", "player.abr=bola",
      "player.buffer=60s", #"viewers.access=[{"share": 1, "rate": "4800kbit/s"}]"#,
    ])
    let (mine, theirs) = (fast.played[0].snapshots, exact.played[0].snapshots)
    let apart = zip(mine, theirs).map { abs($0.totals.carriedBytes - $1.totals.carriedBytes) }
    #expect(apart.count == 40 && apart.allSatisfy { $0 < 100 }, "\(apart)")
  }

  @Test("with links at their limit, minutes are repeated event by event; with ample ones, none is")
  func repeats() throws {
    func repeated(_ link: String) throws -> Double {
      let run = try TestPlatform.run(
        Self.ample + ["fidelity=fast", "viewers.memberships=6000", "network.edge_link=\(link)"])
      #expect(abs(run.value("exact_minutes") - run.value("repeated_share") * 10 * Double(run.sites.count)) < 1e-9)
      return run.value("repeated_share")
    }
    #expect(try repeated("10Gbit/s") == 0)
    #expect(try repeated("250Mbit/s") > 0.5)
  }

  @Test("the same seed gives the same bytes for any number of threads and either queue")
  func reproducible() throws {
    let scenario = try TestPlatform.scenario(
      Self.services + Self.ample + [
        "fidelity=fast", "duration=6min", "cdn.edge.sites=12", "network.edge_link=100Mbit/s", "player.cmcd_sample=0.1",
        "cdn.regional={ \"count\": 3, \"disk\": \"25GB\", \"link\": \"90Gbit/s\" }",
      ])
    let alone = try TestPlatform.run(scenario)
    for jobs in [2, 5] {
      let together = try TestPlatform.run(scenario, jobs: jobs)
      #expect(together.digest == alone.digest)
      #expect(together.summary == alone.summary && together.timeseries == alone.timeseries)
      #expect(together.requests == alone.requests)
    }
    let heap = try TestPlatform.run(scenario, identity: RunIdentity(seed: 1, queue: .heap))
    #expect(heap.digest == alone.digest)
  }

  @Test("where services hear of some sites only, viewers of the others start as late")
  func untoldSites() throws {
    let many =
      Self.services + [
        "duration=5min", "cdn.edge.sites=24", "viewers.memberships=30000", "viewers.patience.startup_grace=200ms",
      ]
    let (exact, fast) = try both(many)
    #expect(PlatformScale(scenario: try TestPlatform.scenario(many + ["fidelity=fast"])).toldSites == 8)
    for metric in ["startup_mean_s", "startup_p95_s", "sessions_started"] {
      let (mine, theirs) = (fast.value(metric), exact.value(metric))
      #expect(abs(mine - theirs) <= 0.02 * theirs, "\(metric): \(mine), event by event \(theirs)")
    }
  }

  @Test("a run stops where a link above the sites is too full to run ahead, and says so")
  func crowded() throws {
    let run = try TestPlatform.run(["fidelity=fast", "viewers.memberships=6000", "network.origin_link=50Mbit/s"])
    guard case .fullLink(let border)? = run.obstacle else {
      Issue.record("\(String(describing: run.obstacle))")
      return
    }
    #expect(border < run.reached && run.reached < .seconds(600) && run.value("sessions") > 0)
  }

  @Test("that is so in the first minute, too; but not for what those who were there before ask in its first moment")
  func crowdedAtOnce() throws {
    func obstacle(_ link: String) throws -> AheadObstacle? {
      try TestPlatform.run([
        "fidelity=fast", "duration=3min", "viewers.premiere=null", "viewers.earlier=1h", "cdn.edge.prefill=empty",
        "cdn.edge.disk=1TB", #"viewers.access=[{"share": 1, "rate": "2Mbit/s"}]"#, "network.origin_link=\(link)",
      ]
      ).obstacle
    }
    #expect(try obstacle("200Mbit/s") == .fullLink(from: .zero))
    #expect(try obstacle("2Gbit/s") == nil)
  }

  @Test("a full link's queue, and transfers between two of their windows, go on over borders as if there were none")
  func manyBorders() throws {
    let (exact, fast) = try both([
      "output.interval=1s", "duration=6min", "viewers.memberships=6000", "network.edge_link=250Mbit/s",
      "viewers.round_trip.mean=150ms", "network.edge_buffer=500ms",
    ])
    #expect(fast.value("repeated_share") > 0.8)
    for metric in ["startup_mean_s", "hours_played", "requests"] {
      #expect(abs(fast.value(metric) / exact.value(metric) - 1) < 0.01, "\(metric)")
    }
  }

  @Test(
    "begun again, all sites take turns with the tiers above them while a link there is full, as event by event", .long,
    arguments: [
      [],
      [
        "cdn.regional={ \"count\": 1, \"disk\": \"25GB\", \"link\": \"90Gbit/s\" }",
        "cdn.shield={ \"link\": \"90Gbit/s\" }",
      ], services + ["cdn.edge.sites=4", "viewers.memberships=12000"],
      [
        "cdn.edge.sites=3", "viewers.memberships=9000", "cdn.steering={}",
        "failures=[\(originFails), \(siteFails)]",
      ],
    ])
  func slowTierTakesTurns(overrides: [String]) throws {
    // For three of ten minutes the origin sends a tenth of what it is asked for.
    let settings =
      ["viewers.memberships=6000", "network.origin_link=1Gbit/s", "failures=[\(Self.originFails)]"] + overrides
    let (exact, fast) = try bothPastFullLinks(settings)
    #expect(fast.value("repeated_share") > 0.1 && fast.value("repeated_share") < 0.9)
    #expect(fast.value("sessions") == exact.value("sessions"))
    func agree(_ metric: String, within share: Double, or least: Double = 0) {
      let (mine, theirs) = (fast.value(metric), exact.value(metric))
      #expect(abs(mine - theirs) <= max(share * abs(theirs), least), "\(metric): \(mine), event by event \(theirs)")
    }
    agree("requests", within: 0.01)
    // Who was held up together goes on in step: ahead of the clock, waiting for another's fetch is a hit.
    agree("hit_ratio", within: 0, or: 0.02)
    expectHitsRightOrTold(exact, fast)
    // A shield leaves the origin so few bytes that one run has too much noise.
    let further: [UInt64] = overrides.contains { $0.hasPrefix("cdn.shield") } ? [2, 3] : []
    let pairs = try [(exact: exact, fast: fast)] + further.map { try bothPastFullLinks(settings, seed: $0) }
    let ratios = pairs.map { $0.fast.value("origin_bytes") / $0.exact.value("origin_bytes") }
    let meanRatio: Double = ratios.reduce(0, +) / Double(ratios.count)
    #expect(abs(meanRatio - 1) <= 0.03, "\(ratios)")
    agree("hours_played", within: 0.01)
    agree("startup_mean_s", within: 0.05)
    agree("rebuffer_ratio", within: 0.1, or: 0.0005)
    agree("left_in_stall", within: 0.15, or: 8)
    #expect(exact.value("left_in_stall") > 20)
  }

  @Test(
    "all take turns while a tier or a server refuses, and run ahead before and after",
    arguments: [#""what": "regional-cache""#, #""what": "origin", "remaining": 0"#, #""what": "edge-server""#])
  func detours(failure: String) throws {
    var overrides = [
      #"cdn.regional={"count": 1, "disk": "25GB", "link": "90Gbit/s"}"#, "network.edge_link=10Gbit/s",
      #"failures=[{"at": "20:03:20", "duration": "90s", \#(failure)}]"#,
    ]
    // A premiere during an outage of the origin makes the whole run exact.
    if failure.contains("origin") { overrides.append("viewers.premiere=null") }
    // After an outage viewers go on in step, and a millisecond decides who shares a fetch: two seeds are added up.
    let pairs = try (UInt64(1)...2).map { seed in
      try ["exact", "fast"].map {
        try TestPlatform.run(
          Self.ample + overrides + ["fidelity=\($0)"], identity: RunIdentity(seed: seed), tolerance: 1)
      }
    }
    #expect(pairs.allSatisfy { $0[1].isComplete && (0.15..<0.3).contains($0[1].value("repeated_share")) })
    for metric in ["requests", "origin_bytes", "regional_requests", "startup_mean_s"] {
      let sums = [0, 1].map { mode in pairs.reduce(0) { $0 + $1[mode].value(metric) } }
      #expect(abs(sums[1] / sums[0] - 1) < 0.02, "\(metric)")
    }
    expectHitsRightOrTold(pairs[0][0], pairs[0][1])
  }

  @Test(
    "a run stops where viewers would have waited for what they cannot see from ahead, be it in its last minute",
    arguments: [
      (
        ["cdn.origin.service=3s", "cdn.origin.service_cv=0.3", "catalog.titles=2", "cdn.edge.prefill=empty"],
        AheadObstacle.waitingFetches
      ),
      (
        [#"services={"object_store": {"prefixes": 1, "requests_per_prefix": "1/s", "request_burst": 1}}"#],
        .waitingFetches
      ),
      (
        [
          "network.origin_link=500Mbit/s",
          #"failures=[{"at": "20:03:10", "what": "origin-link", "remaining": 0.02, "duration": "20s"}]"#,
        ],
        .fullLink(from: .seconds(180))
      ),
      (
        [
          "network.origin_link=500Mbit/s",
          #"failures=[{"at": "20:09:10", "what": "origin-link", "remaining": 0.02, "duration": "20s"}]"#,
        ],
        .fullLink(from: .seconds(540))
      ),
      (
        ["services={}", #"failures=[{"at": "20:03", "what": "gateway", "remaining": 0.0001, "duration": "1min"}]"#],
        .failingServices
      ),
      (["services={}", #"viewers.services={"timeout": "60ms"}"#], .failingServices),
    ])
  func unseenWaits(overrides: [String], obstacle: AheadObstacle) throws {
    #expect(
      try TestPlatform.run(Self.ample + overrides + ["fidelity=fast"]).obstacle == obstacle)
  }

  @Test("in minutes that are repeated, requests wait for the fetches of others")
  func joinsWhenRepeated() throws {
    let (exact, fast) = try both(
      ["duration=6min", "catalog.titles=1", "cdn.edge.disk=1kB", "network.edge_link=50Mbit/s"], tolerance: 1)
    #expect(exact.value("coalesced") > 100 && fast.value("coalesced") > exact.value("coalesced") / 2)
  }

  @Test("requests join fetches whose answers are on their way at a border, as event by event")
  func joinsOverBorders() throws {
    let (exact, fast) = try both([
      "duration=3min", "viewers.premiere=null", "output.interval=1s", "catalog.titles=1", "cdn.edge.disk=1kB",
      "network.backhaul_latency=300ms",
      #"failures=[{"at": "20:00", "what": "origin", "remaining": 0.99, "duration": "3min"}]"#,
    ])
    #expect(fast.isComplete && abs(fast.value("origin_requests") / exact.value("origin_requests") - 1) < 0.002)
  }

  @Test("a jump that leaves little in the buffer has the download under way watched", arguments: Fidelity.allCases)
  func watchedAfterJump(fidelity: Fidelity) throws {
    let run = try TestPlatform.run(
      Self.ample + [
        "fidelity=\(fidelity.rawValue)", "player.abr=bola", "player.buffer=30s", "cdn.edge.disk=1TB",
        #"viewers.seeks={"per_hour": 60, "forward_share": 1, "distance": "20s"}"#,
        #"viewers.access=[{"share": 1, "rate": "2Mbit/s"}]"#,
      ])
    #expect(run.value("rebuffer_ratio") < 0.0008)
  }

  @Test("a slow origin sends minute by minute what it does event by event, and not when it is asked")
  func slowOrigin() throws {
    // No first byte is late enough for a timeout, which would make every window exact.
    let slow = [
      "viewers.memberships=6000", "viewers.premiere=null", "cdn.origin.service=2s", "cdn.origin.service_cv=0.3",
      "output.interval=60s",
    ]
    let pairs = try (1...3).map { try both(slow, seed: $0, tolerance: 1) }
    let (exact, fast) = pairs[0]
    func minutes(_ results: PlatformResults) -> [Double] {
      results.timeseries.filter { $0.metric == "origin_gbps" && $0.entity == "all" }.map(\.value)
    }
    let theirs = minutes(exact)
    #expect(theirs.count == 10)
    // A viewer of a rare title is a hundredth of it.
    for (mine, other) in zip(minutes(fast), theirs) { #expect(abs(mine - other) <= 0.04 * other) }
    // The totals of single seeds scatter by half a percent.
    let ratios = pairs.map { $0.fast.value("origin_bytes") / $0.exact.value("origin_bytes") }
    let mean: Double = ratios.reduce(0, +) / 3
    #expect(abs(mean - 1) < 0.01, "\(ratios)")
  }

  @Test("who waits for a tier when turns end is served by it, so that viewers of a slow origin go on as event by event")
  func waitsOverTheEnd() throws {
    let (exact, fast) = try bothPastFullLinks([
      "viewers.memberships=6000", "network.origin_link=1Gbit/s", "cdn.origin.service=3s", "cdn.origin.service_cv=0",
      "failures=[\(Self.originFails)]",
    ])
    #expect(fast.value("repeated_share") < 0.9)
    for (metric, share) in [
      ("requests", 0.02), ("hours_played", 0.02), ("origin_requests", 0.05), ("left_in_stall", 0.1),
      ("rebuffer_ratio", 0.08),
    ] {
      let (mine, theirs) = (fast.value(metric), exact.value(metric))
      #expect(abs(mine - theirs) <= share * theirs, "\(metric): \(mine), event by event \(theirs)")
    }
  }

  @Test("turns begin where a link was full, last for a while, and come back with a busy link; the third time they stay")
  func turns() {
    /// Minutes in which turns are taken, with a busy link in some.
    func taken(from known: [Int64], busy: ClosedRange<Int64>) -> [Int64] {
      let periods = ExactPeriods(fullLinks: known.map { SimTime.zero + .seconds(60) * $0 })
      var mode = WindowMode.predicted
      return (Int64(0)..<20).filter { minute in
        mode = periods.mode(at: .zero + .seconds(60) * minute, after: mode, isBusy: busy.contains(minute))
        return mode == .exact
      }
    }
    #expect(taken(from: [], busy: 0...19).isEmpty)
    #expect(taken(from: [5], busy: 9...10) == [5, 6, 9, 10])
    #expect(taken(from: [12, 5], busy: 0...2) == [5, 6, 7, 8, 12, 13, 14, 15])
    #expect(taken(from: [5, 9, 12], busy: 0...2) == Array(5..<20))
    #expect(ExactPeriods(fullLinks: [.seconds(10), .seconds(100)]).plannedTime(before: .seconds(600)) == .seconds(340))
  }

  @Test("caches that turn over within minutes are an obstacle: dates do not tell then what was used last")
  func restless() throws {
    func run(_ disk: String) throws -> PlatformResults {
      try TestPlatform.run([
        "fidelity=fast", "viewers.memberships=6000", "network.origin_link=100Gbit/s", "cdn.edge.disk=\(disk)",
      ])
    }
    let (small, ample) = (try run("2GB"), try run("20GB"))
    #expect(small.obstacle == .restlessCache && !small.isComplete)
    #expect(ample.obstacle == nil && ample.isComplete)
  }

}
