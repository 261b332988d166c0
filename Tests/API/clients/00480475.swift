// A client of release 00480475: it runs the caches of a platform with two vendors, and reads their traffic.
import MediaFormats
import Platform
import SimEngine
import TextFormats

let text = """
  {
    "name": "client", "fidelity": "caches", "duration": "1h", "warmup": "10min",
    "catalog": { "titles": 20, "lengths": [{ "share": 1, "mean": "20min" }] },
    "viewers": { "memberships": 2000, "access": [{ "share": 1, "rate": "20Mbit/s" }] },
    "cdn": {
      "edge": { "sites": 0 },
      "providers": [{ "name": "a", "capacity": "10Gbit/s" }, { "name": "b", "share": 0.3, "hit_ratio": 0.9 }]
    }
  }
  """
let scenario = try SettingsDecoder.decode(Scenario.self, from: JSONText(parsing: text, source: "client.json"))
let manifest = "scenarios/media/manifest.mpd"
let pattern = try SegmentPattern(ladder: MediaLadder(manifest: manifest), source: manifest)
let world = try World(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1))
let results = try PlatformResults(world.run(jobs: 1))

let rates = ["a", "b"].map { name in
  results.summary.first { $0.entity == name && $0.metric == "provider_gbps" }?.value ?? 0
}
precondition(results.isComplete && scenario.cdn.providers[1].hitRatio == 0.9 && rates[0] > rates[1] && rates[1] > 0)
