import Scenarios
import SimEngine
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// A small platform for tests: two sites, a short catalog, ten minutes from an empty start.
///
/// A run costs the segments that are watched, and viewers add up as it goes: seven minutes cost half of ten. Tests ask for no
/// more minutes and viewers than their claims need.
enum TestPlatform {
  /// Sizes like those of the ladder in scenarios/media, without reading files.
  static let pattern = SegmentPattern(
    segmentDuration: .milliseconds(4_000),
    videoBytes: [
      [37_710, 40_334, 41_716, 30_212, 25_161], [129_405, 149_764, 171_414, 102_721, 77_158],
      [624_442, 609_454, 655_589, 274_027, 161_111],
    ],
    audioBytes: [32_081, 33_003, 32_929, 32_951, 32_975])

  static let text = """
    {
      "name": "test", "start": "20:00", "duration": "10min", "warmup": "2min",
      "catalog": {
        "titles": 50, "lengths": [{ "share": 1, "mean": "20min", "cv": 0.3 }],
        "rungs": ["500kbit/s", "1500kbit/s", "4Mbit/s"]
      },
      "viewers": {
        "memberships": 2000, "sessions_per_day": 40, "earlier": "0s",
        "access": [{ "share": 1, "rate": "2Mbit/s" }, { "share": 2, "rate": "20Mbit/s" }],
        "premiere": { "at": "20:04", "sessions": 200, "rise": "30s", "fall": "2min", "length": "10min" }
      },
      "network": { "edge_link": "1Gbit/s", "origin_link": "500Mbit/s", "fetch_rate": "200Mbit/s" },
      "cdn": { "history": "0s", "edge": { "sites": 2, "disk": "5GB", "forecaster": "demand", "load_factor": 1.25 } }
    }
    """

  /// The scenario with overrides such as `"player.abr=throughput"`.
  static func scenario(_ overrides: String...) throws -> Scenario { try scenario(overrides) }

  /// The scenario with overrides such as `"player.abr=throughput"`.
  static func scenario(_ overrides: [String]) throws -> Scenario {
    var json = try JSONText(parsing: text, source: "test.json")
    for override in overrides {
      let parts = override.split(separator: "=", maxSplits: 1)
      try json.set(path: String(parts[0]), to: String(parts[1]), origin: "--set \(override)")
    }
    return try SettingsDecoder.decode(Scenario.self, from: json)
  }

  /// The run of the scenario as it stands, made once.
  static let plainRun = Result { try run([]) }

  /// Runs the scenario with overrides.
  static func run(
    _ overrides: [String], jobs: Int = 1, identity: RunIdentity = RunIdentity(seed: 1),
    tolerance: Double = RunOptions(jobs: 1).tolerance
  ) throws -> PlatformResults {
    try run(scenario(overrides), jobs: jobs, identity: identity, tolerance: tolerance)
  }

  /// Runs a scenario, without the separate day of visits that its monthly bill needs.
  static func run(
    _ scenario: Scenario, jobs: Int = 1, identity: RunIdentity = RunIdentity(seed: 1),
    tolerance: Double = RunOptions(jobs: 1).tolerance
  ) throws -> PlatformResults {
    try run(scenario, .cutShort(jobs: jobs), identity: identity, tolerance: tolerance)
  }

  /// Runs the scenario with overrides, and with the day that its monthly bill needs.
  static func runWithBill(
    _ overrides: [String], jobs: Int = 1, identity: RunIdentity = RunIdentity(seed: 1),
    tolerance: Double = RunOptions(jobs: 1).tolerance
  ) throws -> PlatformResults {
    try runWithBill(scenario(overrides), jobs: jobs, identity: identity, tolerance: tolerance)
  }

  static func runWithBill(
    _ scenario: Scenario, jobs: Int = 1, identity: RunIdentity = RunIdentity(seed: 1),
    tolerance: Double = RunOptions(jobs: 1).tolerance
  ) throws -> PlatformResults {
    try run(scenario, RunOptions(jobs: jobs), identity: identity, tolerance: tolerance)
  }

  private static func run(_ scenario: Scenario, _ options: RunOptions, identity: RunIdentity, tolerance: Double) throws
    -> PlatformResults
  {
    // A run in fast mode ends at an obstacle, so that no test of it runs in exact mode unnoticed.
    var options = options
    (options.tolerance, options.restarts) = (tolerance, false)
    return try PlatformResults(World(scenario: scenario, pattern: pattern, identity: identity).run(options))
  }
}

extension RunOptions {
  /// The options of a run that `--until` has shortened.
  ///
  /// The billed day of a short run would take longer than the run itself.
  static func cutShort(jobs: Int = 1) -> RunOptions {
    var options = RunOptions(jobs: jobs)
    options.purpose.isCutShort = true
    return options
  }
}

extension PlatformResults {
  /// A value of the summary.
  func value(_ metric: String, entity: String = "all") -> Double {
    summary.first { $0.metric == metric && $0.entity == entity }?.value ?? .nan
  }
}

extension WorldPlan {
  /// The world of a scenario with the test media, and seed 1.
  convenience init(testing scenario: Scenario) {
    let identity = RunIdentity(seed: 1)
    let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: identity)
    self.init(
      scenario: scenario, scale: PlatformScale(scenario: scenario), catalog: catalog, pattern: TestPlatform.pattern,
      identity: identity)
  }

  /// The caches of the world's own scenario.
  func cachePlan() throws -> CachePlan { try CachePlan(scenario, in: self) }
}
