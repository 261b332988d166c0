// A client of release 66b11588. It runs fast mode with sampled caches, and uses a cache with simulated time.

import CDNModel
import Findings
import Platform
import Scenarios
import SimEngine
import TextFormats

let text = """
  {
    "name": "client", "format_version": 1, "start": "20:00", "duration": "2min", "fidelity": "fast",
    "catalog": { "titles": 20, "lengths": [{ "share": 1, "mean": "20min" }] },
    "viewers": { "memberships": 1000, "sessions_per_day": 40, "access": [{ "share": 1, "rate": "20Mbit/s" }] },
    "cdn": { "history": "1h", "sample_rate": 3, "edge": { "sites": 2, "policy": "s3fifo" } }
  }
  """
let scenario = try SettingsDecoder.decode(Scenario.self, from: JSONText(parsing: text, source: "client.json"))
let pattern = SegmentPattern(
  segmentDuration: .seconds(4), videoBytes: [[40_000, 42_000], [400_000, 420_000]], audioBytes: [32_000, 32_000])

let world = try World(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1))
let results = try PlatformResults(world.run(jobs: 2))
precondition(results.isComplete && results.summary.contains { $0.metric == "sample_rate" && $0.value == 3 })

var cache = try EdgeCache(EdgePolicy("arc"), capacityBytes: 1_000)
let key = SegmentKey(title: 1, representation: 0, segment: 7)
cache.admit(key, bytes: 100, now: 1)
precondition(cache.lookup(key, bytes: 100, now: 2).isHit)
