import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import ResultRows

@Suite("Health checks")
struct HealthCheckTests {
  /// The drains as `name start-end`, in seconds.
  private static func drains(_ steering: String, _ overrides: String...) throws -> [String] {
    let settings = [#"cdn.steering={"detection": "10s", \#(steering)}"#, "duration=15min"] + overrides
    return try TestPlatform.scenario(TwoVendors.settings(TwoVendors.live + settings)).checkDrains.map {
      "\($0.name) \(Int($0.period.lowerBound.seconds))-\(Int($0.period.upperBound.seconds))"
    }
  }

  private static let slow = TwoVendors.failure(#""slow": "3s""#, seconds: 300)

  @Test("a place is drained while it exceeds a limit, both ends later by the detection")
  func limits() throws {
    #expect(try Self.drains(#""max_delay": "2s""#, Self.slow) == ["a 70-370"])
    #expect(try Self.drains(#""max_delay": "3s""#, Self.slow).isEmpty)
    #expect(try Self.drains(#""max_delay": "2s""#, TwoVendors.failure(#""slow": "3s""#, seconds: 10)).isEmpty)
    // A ramp of 100 s passes 2 s of 4 s with its sixth step, and comes back to 2 s with its fifth.
    let ramp = TwoVendors.failure(#""slow": "4s", "ramp": "100s""#, seconds: 300)
    #expect(try Self.drains(#""max_delay": "2s""#, ramp) == ["a 120-410"])
  }

  @Test("by default, over 80 % of errors fail the check, unless there is only a list")
  func defaultLimit() throws {
    #expect(try Self.drains(#""by": "dns""#, TwoVendors.failure(#""errors": 0.81"#)) == ["a 70-160"])
    #expect(try Self.drains(#""by": "dns""#, TwoVendors.failure(#""errors": 0.8"#)).isEmpty)
    #expect(try Self.drains(#""by": "list""#, TwoVendors.failure(#""errors": 1"#)).isEmpty)
  }

  @Test("a hold flaps during a long fault, outlasts a short one, and applies to outages")
  func hold() throws {
    #expect(
      try Self.drains(#""max_delay": "2s", "hold": "2min""#, Self.slow) == ["a 70-190", "a 200-320", "a 330-450"])
    #expect(try Self.drains(#""max_delay": "2s", "hold": "10min""#, Self.slow) == ["a 70-670"])
    #expect(try Self.drains(#""hold": "1min""#, TwoVendors.failure(#""refuses": false"#)) == ["a 70-130", "a 140-200"])
  }

  @Test("the checks spare the last place, and ignore the origin")
  func lastPlace() throws {
    let a = #"{"at": "20:01", "what": "provider", "which": ["a"], "duration": "5min", "slow": "3s"}"#
    let b = #"{"at": "20:02", "what": "provider", "which": ["b"], "duration": "1min""#
    for other in [b + #", "slow": "3s"}"#, b + "}"] {
      #expect(try Self.drains(#""max_delay": "2s""#, "failures=[\(a), \(other)]") == ["a 70-130", "a 190-370"])
    }
    let drained = #"actions=[{"at": "20:00", "duration": "3min", "which": ["b"], "share": 0}]"#
    #expect(try Self.drains(#""max_delay": "2s""#, Self.slow, drained) == ["a 180-370"])
    let origin = #"failures=[{"at": "20:01", "what": "origin", "duration": "5min", "slow": "3s"}]"#
    #expect(try Self.drains(#""max_delay": "2s""#, origin).isEmpty)
  }

  @Test("a check equals the fixed drains of its periods", arguments: ["exact", "fast", "caches"])
  func likeDrains(fidelity: String) throws {
    let common = TwoVendors.live + [TwoVendors.failure(#""slow": "12s""#), "fidelity=\(fidelity)", "duration=5min"]
    let steering = #"cdn.steering={"detection": "10s", "ttl": "10s"}"#
    let drains = ["20:01:10", "20:02:00"].map { #"{"at": "\#($0)", "duration": "40s", "which": ["a"], "share": 0}"# }
    let fixed = try TwoVendors.run(common + [steering, "actions=[\(drains.joined(separator: ", "))]"])
    let checked = try TwoVendors.run(common + [steering, "cdn.steering.max_delay=2s", "cdn.steering.hold=40s"])
    let traffic = [fixed, checked].map { $0.mean("provider_gbps", of: "b", in: 0...300) }
    #expect(traffic[0] > 0 && traffic[0] == traffic[1])
  }

  @Test("with a choice at the start, only new sessions follow a drain", arguments: Fidelity.allCases)
  func bySession(fidelity: Fidelity) throws {
    func steered(drainAt time: String) throws -> Double {
      try TwoVendors.run(
        TwoVendors.live + [
          #"cdn.steering={"by": "session"}"#, "fidelity=\(fidelity.rawValue)",
          #"actions=[{"at": "\#(time)", "duration": "1min", "which": ["a"], "share": 0}]"#,
        ]
      ).mean("provider_gbps", of: "b", in: 180...200)
    }
    #expect(try steered(drainAt: "20:01") == 0)
    // Those who began at the second vendor stay there after the drain.
    #expect(try steered(drainAt: "20:00") > 0.1)
  }
}
