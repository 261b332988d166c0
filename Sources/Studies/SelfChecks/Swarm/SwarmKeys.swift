import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Draws values for any key of the schema, so that random scenarios reach the keys that nobody has thought of.
enum SwarmKeys {
  private static let draws = 12
  /// Keys that say what a random run is, the choice of audio channels, which the media of a swarm do not offer, and
  /// the handling of errors and the viewers who come back, which `swarm --agree` draws.
  private static let fixed: Set = [
    "kind", "seed", "start", "duration", "warmup", "fidelity", "vary", "replications", "format_version",
    "output.interval", "catalog.audio.channels", "cdn.origin.on_error", "cdn.origin.timeout",
    "viewers.patience.return_share", "viewers.patience.return_delay",
  ]
  /// The beginnings of keys for vendors, site prices and capacity plans, whose random values other tests draw.
  private static let fixedPrefixes =
    [
      "cdn.capacity.", "cdn.edge.owned", "cdn.prices.owned.per_circuit", "cdn.prices.owned.by_site",
    ] + (0..<3).flatMap { ["cdn.providers[\($0)].share", "cdn.providers[\($0)].region_shares"] }
  /// Keys, by the end of their path, that multiply the work of a run: only their lowest value is drawn.
  private static let sizes = [
    "memberships", "sessions_per_day", "premiere.sessions", "audience.viewers", "titles", "cdn.history", "earlier",
    "edge.sites", "count", "masters", "replicas", "commands", "uploads", "releases.per_week", "objects", "groups",
    "devices", "nodes", "shards", "prefixes", "instances",
  ]

  /// Overrides of random keys with the ends and middles of their ranges; those that the scenario refuses are left out.
  static func overrides(of file: ScenarioFile, seed: Int) -> [ScenarioOverride] {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "keys"))
    var (file, overrides) = (file, [ScenarioOverride]())
    for _ in 0..<draws {
      let keys = Scenario.settings.alternatives(in: file.scenario).filter { key in
        !fixed.contains(key.path) && !fixedPrefixes.contains(where: key.path.hasPrefix)
          && (file.scenario.kind == .platform || key.path.hasPrefix("cluster"))
      }
      let (path, values) = keys[stream.below(keys.count)]
      let value = sizes.contains(where: path.hasSuffix) ? values[0] : values[stream.below(values.count)]
      let override = ScenarioOverride(path: path, value: value, origin: "--set \(path)=\(value)")
      guard let changed = try? file.with([override]), (try? changed.memory()) != nil else { continue }
      file = changed
      overrides.append(override)
    }
    return overrides
  }
}
