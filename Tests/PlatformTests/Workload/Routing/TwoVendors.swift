import Scenarios
import SimEngine

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners

/// The set-up in which real players were recorded: patient viewers on fast lines, all at the first of two vendors.
enum TwoVendors {
  static let viewers = 20
  /// When the first vendor's trouble begins, in seconds.
  static let faultS = 60.0

  static let onDemand = [
    #"viewers.premiere={"at": "20:00", "sessions": \#(viewers), "rise": "4s", "fall": "4s", "length": "30min"}"#
  ]
  static let live = [
    "viewers.premiere=null",
    #"live=[{"name": "tv", "segment": "4s", "delay": "0s", "latency": "16s", "audience": {"viewers": \#(viewers), "#
      + #""rise": "4s", "fall": "4s", "drop_out": 0}}]"#,
  ]
  static let onlyOneVendor = [#"cdn.providers=[{"name": "a", "hit_ratio": 1, "extra_round_trip": "0s"}]"#]

  /// - Parameter effect: further keys of the failure.
  static func failure(_ effect: String, seconds: Int = 90) -> String {
    #"failures=[{"at": "20:01", "what": "provider", "which": ["a"], "duration": "\#(seconds)s", \#(effect)}]"#
  }

  static func settings(_ overrides: [String]) -> [String] {
    let vendors = [("a", 1), ("b", 0)].map {
      #"{"name": "\#($0)", "share": \#($1), "hit_ratio": 1, "extra_round_trip": "0s"}"#
    }
    return [
      "duration=200s", "warmup=0s", "output.interval=10s", "output.session_sample=1", "cdn.history=0s",
      "viewers.memberships=0", "viewers.complete_share=1", "viewers.seeks=null",
      #"viewers.patience={"startup_grace": "1h", "lost_per_second": 0, "stall_mean": "1h", "return_delay": "1d"}"#,
      #"viewers.access=[{"share": 1, "rate": "25Mbit/s"}]"#, #"viewers.round_trip={"mean": "2ms", "cv": 0}"#,
      #"catalog={"manifest": "none", "titles": 1, "complexity_cv": 0, "lengths": [{"share": 1, "mean": "30min"}], "#
        + #""rungs": ["500kbit/s", "1Mbit/s", "2Mbit/s", "3500kbit/s", "6Mbit/s"]}"#,
      "cdn.edge.sites=0", "cdn.providers=[\(vendors.joined(separator: ", "))]", "network.origin_link=10Gbit/s",
      "network.tcp.header_bytes=0",
    ] + overrides
  }

  static func run(_ overrides: [String]) throws -> PlatformResults {
    let sizes = [500, 1_000, 2_000, 3_500, 6_000].map { [Int64($0) * 500] }
    let pattern = SegmentPattern(segmentDuration: .seconds(4), videoBytes: sizes, audioBytes: [0])
    let scenario = try TestPlatform.scenario(settings(overrides))
    return try PlatformResults(
      World(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1)).run(.cutShort()))
  }
}

extension PlatformResults {
  /// The mean of a metric over the windows that end within a period, in seconds.
  func mean(_ metric: String, of entity: String = "all", in period: ClosedRange<Double>) -> Double {
    let rows = timeseries.filter { $0.metric == metric && $0.entity == entity && period.contains($0.timeS ?? -1) }
    let values = rows.map(\.value).filter(\.isFinite)
    return values.reduce(0, +) / Double(values.count)
  }

  /// The moves away from a vendor; the first choice of one counts as steering too.
  var moves: Double { value("steered_sessions") - value("sessions") }

  /// For each session that has moved, when it did, in seconds.
  var timesOfMoves: [[Double]] {
    let moved = (requests ?? []).filter { $0.outcome == .steered && $0.at.seconds >= TwoVendors.faultS }
    return Dictionary(grouping: moved, by: \.session.identifier).values.map { $0.map(\.at.seconds).sorted() }
  }

  /// The mean over the sessions, in seconds.
  var meanStall: Double { sessions.reduce(0) { $0 + $1.stalled.seconds } / Double(sessions.count) }
}
