// A client of release 82a79502: it plays a scaled ladder, and names types of the tools by their modules.
import MediaFormats
import Platform
import QuantEval
import SimEngine
import TextFormats

let text = """
  {
    "name": "client", "duration": "10min", "warmup": "2min",
    "catalog": { "titles": 5, "rate_factor": 0.8, "lengths": [{ "share": 1, "mean": "20min" }] },
    "viewers": { "memberships": 4000, "access": [{ "share": 1, "rate": "20Mbit/s" }] },
    "cdn": { "edge": { "sites": 1, "disk": "5GB" } }
  }
  """
let scenario = try SettingsDecoder.decode(Scenario.self, from: JSONText(parsing: text, source: "client.json"))
let manifest = "scenarios/media/master.m3u8"
let pattern = try SegmentPattern(ladder: MediaLadder(manifest: manifest), source: manifest)
let world = try World(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1))
let results = try PlatformResults(world.run(jobs: 1))

let hits = results.summary.first { $0.entity == "all" && $0.metric == "byte_hit_ratio" }?.value ?? 0
precondition(results.isComplete)
precondition(hits > 0)

let tensor = QuantEval.Tensor(shape: [2], values: [1, -3])
precondition(tensor.absoluteMaximum == 3)
let brand: MediaFormats.FourCC = "iso6"
precondition("\(brand)" == "iso6")
