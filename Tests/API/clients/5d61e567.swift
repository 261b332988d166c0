// A client of release 5d61e567: it runs a small platform, from the root of the repository, and reads its metrics.
import MediaFormats
import Platform
import SimEngine
import TextFormats

let text = """
  {
    "name": "client", "duration": "3min", "warmup": "1min",
    "catalog": { "titles": 20, "lengths": [{ "share": 1, "mean": "20min" }] },
    "viewers": { "memberships": 500, "earlier": "1h", "access": [{ "share": 1, "rate": "20Mbit/s" }] },
    "cdn": { "edge": { "sites": 2, "disk": "5GB", "policy": "s3fifo" } }
  }
  """
let scenario = try SettingsDecoder.decode(Scenario.self, from: JSONText(parsing: text, source: "client.json"))
let manifest = "scenarios/media/manifest.mpd"
let pattern = try SegmentPattern(ladder: MediaLadder(manifest: manifest), source: manifest)
let world = try World(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1))
let results = try PlatformResults(world.run(jobs: 1))

let cost = results.summary.first { $0.entity == "all" && $0.metric == "cost_per_month" }?.value ?? 0
precondition(results.isComplete && results.siteNames.count == 2 && results.obstacle == nil && cost > 0)
