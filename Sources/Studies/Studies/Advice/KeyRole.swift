/// Whether a planner decides the value of a scenario key, or has to guess it.
enum KeyRole {
  case choice
  /// Prices, audience, popularity, failures, and how the platform is simulated.
  case assumption

  /// Keys and groups, without list indices; a key has the role of the longest entry that contains it.
  static let declared: [String: KeyRole] = {
    let choices = """
      player network cdn services ingest cluster live catalog.manifest catalog.rungs catalog.heights catalog.codecs \
      viewers.services.resume_write_interval viewers.services.timeout viewers.services.retries \
      viewers.services.backoff viewers.services.jitter catalog.audio.rate catalog.audio.segment
      """
    let assumptions = """
      name description kind seed start weekday duration warmup scale fidelity output vary replications format_version \
      catalog viewers regions failures catalog.codecs.rate catalog.codecs.decode_factor catalog.rungs.quality \
      live.audience live.start live.length live.clock_error player.frame_sample player.cmcd_sample \
      network.cross_traffic network.edge_trace network.edge_trace_units network.shared_links.contract \
      cdn.prices cdn.history cdn.sample_rate cdn.providers.contracts cdn.providers.hit_ratio cdn.edge.content \
      cdn.origin.contract cdn.edge.sites.share cdn.edge.prefill cdn.regional.prefill cdn.shield.prefill \
      services.relational.cache_hit services.object_store.durability.annual_failures \
      ingest.uploads ingest.bursts ingest.planned ingest.source ingest.transfer.part_failure ingest.inspection.rejected \
      ingest.workers.fails_after ingest.workers.preempted_after ingest.scheduler.failure ingest.scheduler.stragglers \
      ingest.publishing.watch_highlights \
      cluster.load cluster.events cluster.keys cluster.latency cluster.jitter cluster.loss
      """
    return Dictionary(
      uniqueKeysWithValues: [(choices, KeyRole.choice), (assumptions, .assumption)].flatMap { keys, role in
        keys.split(separator: " ").map { (String($0), role) }
      })
  }()

  /// The role of a path as `--vary` takes it; what is no key, such as a whole scenario, is a choice.
  init(of path: String) {
    var words = path.split(whereSeparator: ".[]".contains).filter { Int($0) == nil }
    // A site may be given by its name.
    if words.starts(with: ["cdn", "edge", "sites"]), words.count > 4 { words.removeSubrange(3..<words.count - 1) }
    self = words.indices.compactMap { Self.declared[words[...$0].joined(separator: ".")] }.last ?? .choice
  }

  /// The settings in a configuration's name that have this role.
  func part(of name: String) -> String {
    VariedSettings.settings(name).filter { KeyRole(of: $0.path) == self }
      .map { $0.path.isEmpty ? $0.value : "\($0.path)=\($0.value)" }.joined(separator: " ")
  }
}
