import Advice
import Platform
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// What `simrun compare SCENARIO` compares without `--vary`: the cache policies of the scenario's own servers.
package struct PolicyComparison {
  package private(set) var variations: [ExperimentDesign.Variation]
  /// `PATH=VALUE`, for all designs.
  package private(set) var settings: [String] = []

  /// Further designs, with a value for each varied key; they come before the grid.
  package private(set) var rows: [[ExperimentDesign.Setting]] = []

  private static let tunedMinUses = 3
  /// A run with more sessions, those of its history included, is not repeated with other catalogs.
  private static let mostRepeatedSessions = 1e7
  /// A cache has warmed up when it has been asked for so many times its content.
  private static let turnovers = 20.0
  /// Caches that warm up within two hours get one day of warm-up instead of three.
  private static let quickWarmingDays = 2.0 / 24

  /// `nil` if the platform has no cache of its own for on-demand titles.
  package init?(_ file: ScenarioFile) {
    let (scenario, edge) = (file.scenario, file.scenario.cdn.edge)
    guard let (tier, cache) = Self.tier(of: scenario) else { return nil }
    let isEdge = tier == "cdn.edge"
    // Today's design becomes the reference beside the others if they cannot share its settings.
    let resets = [
      ("admission", "none", cache.admission != "none"), ("replica_share", "0", cache.replicaShare > 0),
      ("spread", "file", isEdge && cache.spread == .segment),
      ("forecaster", "nightly", isEdge && edge.placesFiles && edge.forecasterKind != .nightly),
    ].filter(\.2).map { (path: "\(tier).\($0.0)", values: [$0.1]) }
    let tunedNginx = "nginx:inactive=30d,min-uses=\(Self.tunedMinUses)"
    let policies =
      (resets.isEmpty ? [cache.policy] : []) + ["lru", tunedNginx, "s3fifo", "video-aware"]
      + (isEdge ? ["hot-title-placement"] : [])
    variations = [("\(tier).policy", policies.withoutRepeats)] + resets
    let serverBytes = Double(isEdge ? edge.typicalDiskBytes : cache.diskBytes) / Double(cache.servers)
    let changes = Self.addCures(
      to: &variations, tier: tier, cache: cache, tunedNginx: tunedNginx,
      segments: serverBytes / file.catalog.meanSegmentBytes)
    let today = Scenario.settings.resolved(scenario)
    rows = changes.map { change in
      variations.map { ($0.path, change[$0.path] ?? UnchangedScenario.text(at: $0.path, in: today) ?? $0.values[0]) }
    }
    if isEdge, !edge.placesFiles, edge.forecasterKind != .nightly,
      !file.overrides.contains(where: { $0.path == "cdn.edge.forecaster" })
    {
      settings = ["cdn.edge.forecaster=nightly"]
    }
  }

  /// The edge, or a shield behind vendors.
  private static func tier(of scenario: Scenario) -> (key: String, cache: CacheSettings)? {
    let cdn = scenario.cdn
    guard scenario.kind == .platform, ViewerSample.expectedSessions(scenario) > 0 else { return nil }
    // A fitted cache that stores nothing has no disk, and the result says that no policy helps it.
    let hasCaches = cdn.edge.typicalDiskBytes > 0 || scenario.viewers.recording != nil
    if cdn.edge.ownsSites, hasCaches, scenario.titleRouting?.uses(HotTitleSettings.edge) != false {
      return ("cdn.edge", cdn.edge.cache)
    }
    return cdn.shield.flatMap { cdn.shieldsProviders && $0.cache.diskBytes > 0 ? ("cdn.shield", $0.cache) : nil }
  }

  /// The value of `--days` after whose warm-up the edge caches are warm; it covers the scenario's period and its record.
  package static func days(for file: ScenarioFile) -> Int {
    let (scenario, catalog) = (file.scenario, file.catalog)
    let edge = scenario.cdn.edge
    let disk = edge.ownsSites ? edge.typicalDiskBytes : scenario.cdn.shield?.cache.diskBytes ?? 0
    let held = min(Double(disk) / catalog.meanSegmentBytes, Double(catalog.segmentCount))
    let daily = scenario.sessionsPerDay / Double(edge.sites) * scenario.regularSessionS / catalog.meanSegmentSeconds
    let warming = turnovers * held / max(1, daily)
    // One day measures only one weekday, and says nothing about larger caches above the edge.
    let isQuick =
      warming < quickWarmingDays && Set(scenario.viewers.weekly).count == 1
      && scenario.cdn.regional == nil && scenario.cdn.shield == nil
    let warmup = min(49, max(isQuick ? 1 : 3, warming)).rounded(.up)
    let needed = warmup < 7 ? 2 * warmup : 7 + 7 * (warmup / 7).rounded(.up)
    let recorded = RecordedPeriod(scenario).map { ($0.lengthS - $0.run.lowerBound) / 86_400 } ?? 0
    return Int(min(365, max(needed, recorded.rounded(.down), (scenario.duration / .day).rounded(.down))))
  }

  package static func isLarge(_ file: ScenarioFile) -> Bool {
    let scenario = file.scenario
    let history = scenario.sessionsPerDay * (scenario.cdn.history / .day) * PlatformScale(scenario: scenario).keptShare
    return ViewerSample.expectedSessions(scenario) + history > mostRepeatedSessions
  }

  /// Examples of `--vary` for a scenario without such caches.
  package static func alternatives(for file: ScenarioFile) -> [String] {
    let (scenario, cdn) = (file.scenario, file.scenario.cdn)
    guard scenario.kind == .platform else { return ["cluster.node_timeout=5s,15s", "cluster.replicas=1,2"] }
    let examples = [
      ("cdn.providers.1.share=0,0.3", cdn.providers.count > 1 && cdn.providers[0].share == nil),
      ("cdn.edge.owned=false,true", !cdn.edge.ownsSites && !cdn.edge.listed.isEmpty),
      ("cdn.edge.sites=0,2", !cdn.edge.ownsSites && cdn.edge.listed.isEmpty),
      ("cdn.edge.disk=1TB,4TB", cdn.edge.ownsSites && cdn.edge.typicalDiskBytes == 0 && scenario.has(.onDemand)),
      ("cdn.shield.disk=1TB,10TB", !cdn.edge.ownsSites), ("player.abr=bola,throughput", true),
    ]
    return examples.filter(\.1).map(\.0)
  }
}
