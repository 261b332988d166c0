import Findings
import Platform
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import RunResults
@testable import Runs
@testable import ScenarioFiles

@Suite("Every mode starts in the steady state")
struct SteadyStartTests {
  private static let library = """
    { "name": "library", "start": "20:00", "duration": "10min",
      "catalog": { "titles": 8000, "lengths": [{ "share": 1, "mean": "45min" }], "manifest": "none",
        "rungs": ["1500kbit/s", "3Mbit/s", "6Mbit/s"] },
      "viewers": { "memberships": 100000, "sessions_per_day": 2, "access": [{ "share": 1, "rate": "30Mbit/s" }] },
      "network": { "edge_link": "100Gbit/s" },
      "cdn": { "edge": { "sites": 1, "disk": "4TB", "servers": 2, "policy": "lru" } } }
    """
  private static let channel = [
    "viewers.memberships=0", "duration=2min", #"live=[{"name": "news", "audience": {"viewers": 200}}]"#,
  ]

  private func file(_ settings: [String]) throws -> ScenarioFile {
    let overrides = settings.map { setting in
      let parts = setting.split(separator: "=", maxSplits: 1).map(String.init)
      return ScenarioOverride(path: parts[0], value: parts[1], origin: setting)
    }
    return try ScenarioFile(JSONText(parsing: Self.library, source: "library.json"), overrides: overrides)
  }

  private func value(_ name: String, _ settings: [String]) throws -> Double {
    let run = Replication(try file(settings).run(RunIdentity(seed: 1), jobs: 1))
    return run.summary.first { $0.metric == name && $0.entity == "all" }?.value ?? .nan
  }

  @Test("exact mode gets the whole history, and is not chosen where that takes too long")
  func wholeHistory() throws {
    let histories = try ["exact", "fast"].map { try file(["fidelity=\($0)"]).scenario.cdn.history }
    #expect(histories == [.day / 2, .day / 2])
    let large = ["cdn.edge.disk=12TB"]
    #expect(ModeChoice(for: [try file(large)], replications: 1).overrides.map(\.value) == ["fast"])
    #expect(ModeChoice(for: [try file(large + ["cdn.history=1h"])], replications: 1).overrides.isEmpty)
  }

  @Test("the whole days of a cache run's warm-up count towards its history, and half a day is no cliff")
  func warmupOfCacheRun() throws {
    let small = ["fidelity=caches", "viewers.memberships=5000", "duration=12d"]
    let days = try ["11h", "12h", "2d", "7d"].map { try file(small + ["warmup=\($0)"]).scenario.cdn.history / .day }
    #expect(days == [7, 7, 5, 0])
  }

  @Test(
    "a small audience gets the days that its bill needs, and no more than three before them if its caches are quick")
  func smallAudience() throws {
    let quick = try file(["viewers.memberships=100", "cdn.edge.disk=4GB"]).scenario
    #expect(quick.cdn.history == .day * 10 && quick.billedDaysOfHistory == 7)
    let slow = try file(["viewers.memberships=100", "cdn.edge.disk=4TB"]).scenario
    #expect(slow.cdn.history >= .day * 21 && slow.billedDaysOfHistory == 7)
    let stated = try file(["viewers.memberships=100", "cdn.history=5d"]).scenario
    #expect(stated.billedDaysOfHistory == 2)
  }

  @Test("a channel that is on air starts with its audience, unless it has a wave", arguments: ["exact", "fast"])
  func channelOnAir(mode: String) throws {
    let hours = 200.0 * 2 / 60
    #expect(abs(try value("hours_played", Self.channel + ["fidelity=\(mode)"]) / hours - 1) < 0.05)
    #expect(try value("hours_played", Self.channel + ["fidelity=\(mode)", "live.0.audience.rise=2min"]) < hours / 4)
  }

  @Test(
    "that audience does not storm the back end",
    arguments: [["fidelity=exact"], ["fidelity=fast", "viewers.sample_rate=4"]])
  func backEnd(mode: [String]) throws {
    let narrow = Self.channel + mode + [#"services={"gateway": {"rate_limit": "20/s", "rate_burst": 5}}"#]
    #expect(abs(try value("hours_played", narrow) / (200.0 * 2 / 60) - 1) < 0.05)
    let wave = ["live.0.audience.rise=1s", "live.0.audience.fall=1s"]
    #expect(try value("startup_mean_s", narrow + wave) > 2 * value("startup_mean_s", narrow))
  }
}
