@testable import NetModel
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import AdaptivePlayers
@testable import PlayerModel
@testable import PlatformRunners
@testable import ResultRows

@Suite("Access lines that vary")
struct LineTests {
  /// No bottleneck but the lines, which fade often.
  private static let platform = [
    "duration=8min", "network.edge_link=100Gbit/s", "network.origin_link=100Gbit/s", "cdn.edge.disk=1TB",
    "viewers.premiere=null", "viewers.earlier=30min", "viewers.memberships=800", #"viewers.seeks={"per_hour": 6}"#,
    #"viewers.access=[{"share": 1, "rate": "4Mbit/s", "rate_cv": 0.5, "line": "mobile"}, {"share": 1, "rate": "9Mbit/s"}]"#,
  ]

  /// Seconds and kbit/s.
  private static let steps: [(Double, Double)] = [(40, 9_000), (30, 900), (45, 0), (60, 2_600), (25, 12_000)]

  private static var trace: CapacityTrace {
    var end = 0.0
    let trace = CapacityTrace(
      periods: steps.map {
        end += $0
        return .init(end: .seconds(end), capacity: BitRate(kbps: $1), latency: .milliseconds(20))
      })
    guard let trace else { preconditionFailure("the steps are a valid trace") }
    return trace
  }

  @Test("a download goes through the periods of a trace, its outage and its repetition")
  func arithmetic() throws {
    var access = AccessSettings()
    (access.recorded, access.traceStart) = ([Self.trace], .beginning)
    let model = try #require(LineModel(access, pathRoundTrip: .zero))
    let visit = ViewerStreams(key: StreamKey(seed: 1, replication: 0, entity: "", purpose: ""))
    var line = AccessLine(LineRate(model, visit, from: .seconds(100)))
    // 10 s at 900 kbit/s, 45 s of nothing, 5 s at 2.6 Mbit/s.
    _ = line.startFlow(bytes: 1_125_000 + 1_625_000, route: 0, owner: 0, at: .seconds(160))
    #expect(line.completion == .seconds(220))
    #expect(line.undelivered(at: .seconds(200)) == 1_625_000)
    #expect(line.rate.end(ofSending: 1_500_000 + 1_125_000, from: .seconds(299)) == .seconds(301))
    // The peak is that of the last period, of one in the margin, or of one that the download has passed.
    #expect(line.rate.peak(sending: 1_125_000, from: .seconds(160), margin: .seconds(44)) == 900_000)
    #expect(line.rate.peak(sending: 1_125_000, from: .seconds(160), margin: .seconds(46)) == 2_600_000)
    #expect(line.rate.peak(sending: 1_500_000 + 1_125_000, from: .seconds(299), margin: .seconds(1)) == 12_000_000)
    withExtendedLifetime(model) {}
  }

  @Test("a preset keeps the mean rate, and has the outages of its parameters")
  func preset() {
    var access = AccessSettings()
    (access.line, access.bitsPerSecond) = (LineSettings(.mobile), 10_000_000)
    let key = StreamKey(seed: 1, replication: 0, entity: "", purpose: "")
    let lines = (0..<1_000).map { access.drawLine(length: .seconds(3_600), key: key.child($0)) }
    let up = lines.joined().filter { $0.bitsPerSecond > 0 }
    let seconds = up.reduce(0) { $0 + $1.length.seconds }
    #expect(abs(up.reduce(0) { $0 + $1.length.seconds * $1.bitsPerSecond } / seconds / 10e6 - 1) < 0.03)
    let outages = lines.reduce(0) {
      $0 + zip($1, $1.dropFirst()).count { $0.bitsPerSecond > 0 && $1.bitsPerSecond == 0 }
    }
    #expect(abs(Double(outages) / (seconds / 3_600) / 8.19 - 1) < 0.08)
    // 4 s and a lognormal time with a median of 4 s and a sigma of 1.22.
    #expect(abs((3.6e6 - seconds) / Double(outages) / 12.42 - 1) < 0.05)
  }

  @Test(
    "a viewer on a trace behaves as `simrun play` does on it", arguments: ["exact", "fast"], ["bola", "throughput"])
  func likePlay(fidelity: String, abr: String) throws {
    var scenario = try TestPlatform.scenario(
      "fidelity=\(fidelity)", "player.abr=\(abr)", "player.watched_level=0s", "player.setup_round_trips=0",
      "viewers.resume_share=0", "viewers.complete_share=1", "viewers.premiere=null", "viewers.memberships=40",
      "viewers.patience.stall_mean=1h", "warmup=0s", "cdn.edge.disk=1TB", "cdn.edge.disk_latency=0s", "duration=25min",
      "catalog.complexity_cv=0", "catalog.titles=1", "viewers.earlier=0s",
      #"catalog.lengths=[{"share": 1, "mean": "6min", "cv": 0}]"#,
      #"viewers.access=[{"share": 1, "traces": "given below", "trace_start": "beginning"}]"#)
    scenario.viewers.access[0].recorded = [Self.trace]
    let world = try World(
      scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 3))
    // The first viewers fill the cache.
    let sessions = try PlatformResults(world.run(.cutShort())).sessions.filter {
      $0.ending == .watched && $0.arrivedAt > .seconds(420)
    }

    let options = PlayOptions(abr: try AbrSpecification(parsing: abr))
    let periods = Self.steps.map { NetworkTrace.Period(durationMs: $0 * 1_000, bandwidthKbps: $1, latencyMs: 20) }
    var alone = TraceSession(
      network: options.network(NetworkTrace(source: "steps", periods: periods)), settings: scenario.player.models[0],
      title: world.catalog.view(title: 0, codec: 0, qualities: 3), abandons: false, seek: nil)
    let (player, end) = alone.run()
    let switches = zip(alone.requests, alone.requests.dropFirst()).count { $0.quality != $1.quality }
    let kbps = alone.requests.reduce(0) { $0 + [500.0, 1_500, 4_000][$1.quality] } / Double(alone.requests.count)
    let stalled = player.buffer.stallTime(at: end).seconds
    #expect(sessions.count >= 5 && switches > 1 && stalled > 20, "\(sessions.count) \(switches) \(stalled)")
    // The two model slow start differently, which shifts a session by a tenth of a second and may change one of 90 segments.
    for session in sessions {
      #expect(
        session.switches == switches && abs((session.meanBitrateKbps ?? 0) - kbps) < 3_500 / 90,
        "\(session.switches) and \(switches) switches, \(session.meanBitrateKbps ?? 0) and \(kbps) kbit/s")
      #expect(abs(session.stalled.seconds - stalled) < 0.2, "\(session.stalled.seconds) against \(stalled)")
    }
  }

  @Test("fast and exact mode agree, and a rollback leaves no trace", arguments: ["bola", "dash.js@5.1", "media3"])
  func modes(abr: String) throws {
    let settings = Self.platform + ["player.abr=\(abr)"]
    let (exact, fast) = (try TestPlatform.run(settings), try TestPlatform.run(settings + ["fidelity=fast"]))
    #expect(exact.value("rebuffer_ratio") > 0.002 && fast.value("repeated_share") == 0)
    for (metric, bound) in [("rebuffer_ratio", 0.05), ("mean_bitrate_kbps", 0.005), ("edge_bytes", 0.005)] {
      #expect(abs(fast.value(metric) / exact.value(metric) - 1) < bound, "\(metric)")
    }
    var identity = RunIdentity(seed: 1)
    identity.checksRollback = true
    #expect(try TestPlatform.run(settings + ["fidelity=fast"], jobs: 2, identity: identity).digest == fast.digest)
  }

  @Test("behind a link that is full at times, transfers pass between predicted and exact windows")
  func fullLink() throws {
    let settings = Self.platform + ["network.edge_link=420Mbit/s"]
    let (exact, fast) = (try TestPlatform.run(settings), try TestPlatform.run(settings + ["fidelity=fast"]))
    #expect((0.1...0.95).contains(fast.value("repeated_share")), "\(fast.value("repeated_share"))")
    #expect(abs(fast.value("mean_bitrate_kbps") / exact.value("mean_bitrate_kbps") - 1) < 0.01)
  }

  @Test("live viewers meet the outages of their lines in both modes")
  func live() throws {
    let settings =
      Self.platform + [
        "viewers.memberships=0", "duration=5min", "warmup=0s",
        #"live=[{"name": "a", "segment": "2s", "audience": {"viewers": 150, "at": "20:00", "rise": "10s", "fall": "20s"}}]"#,
      ]
    let (exact, fast) = (try TestPlatform.run(settings), try TestPlatform.run(settings + ["fidelity=fast"]))
    #expect(exact.value("rebuffer_ratio") > 0.005)
    #expect(abs(fast.value("rebuffer_ratio") / exact.value("rebuffer_ratio") - 1) < 0.05)
  }

  @Test(
    "bad parameters are refused with their place",
    arguments: [
      (#"{"share": 1}"#, "access[0].rate"), (#"{"share": 1, "rate": "1Mbit/s", "line": "wifi"}"#, "access[0].line"),
      (#"{"share": 1, "traces": "a", "line": "fixed"}"#, "access[0].traces"),
      (#"{"share": 1, "rate": "1Mbit/s", "line": {"states": [{"factor": 1}, {"factor": 2}]}}"#, "states[0].next"),
    ])
  func refusals(access: String, place: String) {
    let error = #expect(throws: InputError.self) { try TestPlatform.scenario("viewers.access=[\(access)]") }
    #expect(error?.diagnostics.first?.place.path?.hasSuffix(place) == true, "\(String(describing: error))")
  }
}
