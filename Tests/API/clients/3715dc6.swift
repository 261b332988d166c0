// A client of release 3715dc6. It uses declarations that the deprecated ones of 8535bdf must not hide.

import Findings
import Platform
import PlayerModel
import Scenarios
import SimEngine
import TextFormats

let text = """
  {
    "name": "client", "start": "20:00", "duration": "2min",
    "catalog": { "titles": 20, "lengths": [{ "share": 1, "mean": "20min" }] },
    "viewers": { "memberships": 1000, "sessions_per_day": 40, "access": [{ "share": 1, "rate": "20Mbit/s" }] },
    "cdn": { "edge": { "sites": 2 } }
  }
  """
var scenario = try SettingsDecoder.decode(Scenario.self, from: JSONText(parsing: text, source: "client.json"))
let pattern = SegmentPattern(
  segmentDuration: .seconds(4), videoBytes: [[40_000, 42_000], [400_000, 420_000]], audioBytes: [32_000, 32_000])

scenario.cdn.edge.cache.diskBytes = 5_000_000_000
scenario.cdn.regional = RegionalSettings()
scenario.cdn.regional?.count = 1
scenario.cdn.shield = MidTierSettings.shield
scenario.player.startupBuffer = 2_000_000_000
scenario.player.throughputOver = ThroughputSpan.request

let record = try World(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1)).run(jobs: 1)
let results = try PlatformResults(record)
precondition(results.isComplete && results.summary.contains { $0.metric == "sessions" && $0.value > 0 })
precondition(Explanation(scenario: scenario, pattern: pattern).runMemory > 0)
