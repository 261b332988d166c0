import Findings
import Platform
import Runs
package import ScenarioFiles
package import Scenarios
import SimEngine
import TextFormats

/// `simrun swarm`: random valid scenarios, invariants checked after events of every kind and every simulated second.
///
/// Each seed draws a whole scenario around a given one (swarm testing: A. Groce et al., ISSTA 2012). A failure is told
/// as the one command that shows it again.
package struct SwarmStudy: Sendable {
  /// The scenario that the random ones vary.
  package var file: ScenarioFile
  /// What every scenario is of; `nil` leaves it to the seed.
  package var kind: Scenario.Kind?
  /// How viewers share the clock; for `fast`, platforms are drawn in which they can run ahead of it.
  package var fidelity: Fidelity

  package init(around file: ScenarioFile, kind: Scenario.Kind? = nil, fidelity: Fidelity = .exact) {
    self.fidelity = fidelity
    self.file = file
    self.kind = kind
  }

  /// What one seed found.
  package struct Finding: Sendable {
    package var seed: Int
    /// The command that runs the same scenario.
    package var command: String
    /// What broke, or `nil` if nothing did.
    package var failure: String?
    /// Events of the run.
    package var events: UInt64
    /// Digest of the run.
    package var digest: String

    /// A line, with the command below it if something broke.
    package var text: String {
      guard let failure else { return "seed \(seed): ok, \(events) events, digest \(digest)" }
      return "seed \(seed): FAILED: \(failure)\n  \(command)"
    }
  }

  /// The command that runs the scenario of a seed.
  package func command(seed: Int) -> String {
    ArgumentLine.text(["simrun", "run", ArgumentLine.operand(file.path)]) + " "
      + overrides(seed: seed).map { "--set '\($0.path)=\($0.value)'" }.joined(separator: " ")
  }

  /// Draws the scenario of a seed and runs it on both event queues, and checks its relations.
  package func finding(seed: Int) -> Finding {
    var identity = RunIdentity(seed: UInt64(seed))
    identity.checksEveryEventKind = true
    let command = command(seed: seed)
    do {
      let variant = try file.with(overrides(seed: seed))
      let results = try RunScheduler(jobs: 1).results(of: variant, identity)
      // The same scenario on the other queue, with every window rolled back once, must be the same run.
      var other = RunIdentity(seed: UInt64(seed), queue: .heap)
      other.checksRollback = true
      let again = try RunScheduler(jobs: 2).results(of: variant, other)
      let failure =
        again.digest == results.digest
        ? try SwarmRelations.violation(in: variant, results, identity: identity)
        : "the heap queue or the rollback check gives another digest"
      return Finding(
        seed: seed, command: command, failure: failure, events: results.events, digest: results.digest.hex)
    } catch {
      return Finding(seed: seed, command: command, failure: "\(error)", events: 0, digest: "")
    }
  }

  private func overrides(seed: Int) -> [ScenarioOverride] {
    var drawn =
      Self.overrides(seed: seed, kind: kind ?? file.scenario.kind, fidelity: fidelity, mayBeCluster: kind == nil)
      + (kind.map { [ScenarioOverride(path: "kind", value: $0.rawValue, origin: "--set kind=\($0.rawValue)")] } ?? [])
    if drawn.contains(where: { $0.path == "catalog.titles" }) {
      drawn += SwarmMedia.overrides(around: file, seed: seed)
      if seed.isMultiple(of: 3) {
        let rate = ["2Mbit/s", "50Mbit/s", "5Gbit/s"][seed / 3 % 3]
        drawn.append(ScenarioOverride(setting: "network.backhaul_link=\(rate)"))
      }
    }
    return drawn + ((try? file.with(drawn)).map { SwarmKeys.overrides(of: $0, seed: seed) } ?? [])
  }

  /// The values that a seed draws.
  ///
  /// Ranges reach from starved to idle and include the corners.
  static func overrides(seed: Int, kind: Scenario.Kind, fidelity: Fidelity = .exact, mayBeCluster: Bool = true)
    -> [ScenarioOverride]
  {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "scenario"))
    var overrides: [ScenarioOverride] = []
    func set(_ path: String, _ value: String) {
      overrides.removeAll { $0.path == path }
      overrides.append(ScenarioOverride(path: path, value: value, origin: "--set \(path)=\(value)"))
    }
    func pick(_ values: [String]) -> String { values[Int(stream.below(UInt64(values.count)))] }
    set("seed", "\(seed)")
    set("duration", "\(60 + stream.below(240))s")
    set("warmup", pick(["0s", "7s", "30s"]))
    set("output.interval", "1s")
    // Two of three platforms have a cluster; now and then the cluster is alone.
    if kind == .cluster || stream.below(3 as UInt64) > 0 {
      var cluster = ClusterSwarm(seed: seed)
      set("start", "20:00")
      set("cluster", cluster.table())
      if kind == .cluster { return overrides }
      if stream.below(3 as UInt64) == 0, fidelity == .exact, mayBeCluster {
        set("kind", "cluster")
        return overrides
      }
    }
    set("catalog.titles", pick(["1", "3", "40", "500"]))
    set("catalog.popularity.exponent", pick(["0", "0.7", "1", "2.5"]))
    set("catalog.complexity_cv", pick(["0", "0.35", "1.5"]))
    set("viewers.memberships", pick(["0", "50", "1500", "6000"]))
    // Nearly all sessions come in the evening, which keeps the day that is simulated for the bill small.
    set("viewers.diurnal", "\((0..<24).map { $0 == 20 || $0 == 21 ? 100 : 1 })")
    set("viewers.sessions_per_day", pick(["1.1", "5.5", "18.5"]))
    set("viewers.complete_share", pick(["0", "0.2", "1"]))
    set("viewers.resume_share", pick(["0", "0.5", "1"]))
    set("viewers.patience.stall_mean", pick(["1s", "30s", "1h"]))
    set("viewers.patience.lost_per_second", pick(["0", "0.058", "1"]))
    set("viewers.round_trip.mean", pick(["1ms", "18ms", "400ms"]))
    set("viewers.premiere.at", pick(["20:00", "20:00:20", "20:00:50"]))
    set("viewers.premiere.sessions", pick(["0", "30", "800"]))
    set(
      "player.abr", pick(["bola", "bola-e", "throughput", "dynamic", "dynamic-dash", "buffer-based", "robust-mpc"]))
    set("player.buffer", pick(["8s", "30s", "90s"]))
    set("player.startup_buffer", pick(["0s", "4s", "8s"]))
    set("player.resume_buffer", pick(["0s", "4s", "8s"]))
    set("player.watched_level", pick(["0s", "10s", "60s"]))
    set("network.edge_link", pick(["20Mbit/s", "400Mbit/s", "10Gbit/s"]))
    set("network.origin_link", pick(["1Mbit/s", "100Mbit/s", "10Gbit/s"]))
    set("network.fetch_rate", pick(["1Mbit/s", "500Mbit/s"]))
    set("network.tcp.initial_window", pick(["1", "10", "100"]))
    set("network.tcp.restart_after_idle", pick(["0s", "300ms"]))
    if stream.below(3) == 0 { set("network.cross_traffic", #"{"share":0.6,"mean_on":"5s","mean_off":"5s"}"#) }
    var failures: [String] = []
    if stream.below(3) == 0 {
      let what = pick(["edge-link", "edge-cache", "origin-link"])
      let remaining = pick(["0", "0.3"])
      failures.append(
        "{\"at\":\"20:00:30\",\"what\":\"\(what)\",\"remaining\":\(remaining),\"duration\":\"20s\",\"ramp\":\"2s\"}")
    }
    if stream.below(3) == 0 {
      let what = pick(["edge-server", "edge-site", "origin"])
      // The origin has everything for good.
      let rest = what == "origin" ? "" : pick(["", #", "keeps_content": true"#])
      failures.append("{\"at\":\"20:00:25\",\"what\":\"\(what)\",\"duration\":\"15s\"\(rest)}")
    }
    set("network.backhaul_latency", pick(["1ms", "15ms", "300ms"]))
    setSites(set, pick)
    set("cdn.edge.disk", pick(["1kB", "1MB", "300MB", "40GB"]))
    set(
      "cdn.edge.policy",
      pick([
        "lru", "hot-title-placement", "hot-title-placement:pinned-share=0.5", "sieve", "s3fifo", "trafficserver",
        "nginx:min-uses=2,keys-zone=32KiB",
      ]))
    set("cdn.edge.prefill", pick(["empty", "popular"]))
    set("cdn.edge.servers", pick(["1", "1", "3"]))
    set("cdn.edge.memory", pick(["0B", "10MB"]))
    set("cdn.edge.disk_latency", pick(["0s", "5ms"]))
    set("cdn.edge.ttl", pick(["0s", "0s", "20s"]))
    set(
      "cdn.steering",
      pick([
        "null", #"{"detection":"500ms"}"#, #"{"detection":"500ms","above":0.5,"ttl":"10s","interval":"5s"}"#,
        #"{"above":0.2,"by":"manifest","ttl":"20s","interval":"7s","prefer":"cost"}"#,
      ]))
    if stream.below(2) == 0 {
      set("cdn.regional", #"{"count":2,"disk":"200MB","link":"300Mbit/s","origin_latency":"7ms","policy":"sieve"}"#)
      if stream.chance(0.5) {
        set("cdn.shield", #"{"disk":"1GB","link":"300Mbit/s","ttl":"30s","for_providers":\#(seed.isMultiple(of: 2))}"#)
        if seed.isMultiple(of: 3) { failures.append(#"{"at":"20:00:30","what":"shield","duration":"30s"}"#) }
      }
      if stream.below(3) == 0 {
        failures.append(#"{"at":"20:00:20","what":"regional-cache","which":[0],"duration":"25s"}"#)
      }
    }
    set("cdn.origin.service", pick(["0s", "20ms", "2s"]))
    let services = pick(["null", "null", "{}", Self.starvedServices])
    set("services", services)
    if services != "null" {
      set("viewers.services", pick(["{}", Self.impatientPlayers]))
      failures += [[], Self.deaths, Self.slowness][stream.below(3)]
    }
    if stream.chance(0.5) {
      setIngest(set, pick)
      if stream.chance(0.5) {
        failures.append(#"{"at": "20:00:30", "what": "workers", "share": 0.7, "duration": "40s", "ramp": "5s"}"#)
      }
    }
    if stream.below(5) == 0 { failures.append(#"{"at":"20:00:35","what":"provider","duration":"20s"}"#) }
    if stream.below(3) == 0 {
      let tier = overrides.contains { $0.path == "cdn.regional" } ? pick(["cdn.edge", "cdn.regional"]) : "cdn.edge"
      set("\(tier).ttl", "20s")
      set("\(tier).stale_while_revalidate", pick(["0s", "10s"]))
      set("\(tier).stale_if_error", pick(["0s", "1min"]))
      set("\(tier).lock_timeout", pick(["null", "null", "10ms"]))
      set("\(tier).coalescing", pick(["true", "true", "false"]))
    }
    set("failures", "[\(failures.joined(separator: ", "))]")
    if fidelity == .fast {
      letRunAhead(Dictionary(uniqueKeysWithValues: overrides.map { ($0.path, $0.value) }), set, pick)
    }
    if stream.below(3) == 0 { setLive(set, pick) }
    if stream.below(4) == 0 { set("viewers.earlier", pick(["1s", "3min"])) }
    // The history that simrun chooses can last weeks, which only the smallest audiences replay quickly.
    let hasManyViewers = overrides.contains { $0.path == "viewers.memberships" && !["0", "50"].contains($0.value) }
    if stream.below(4) == 0 {
      set("cdn.history", pick(["1s", "25min"]))
    } else if hasManyViewers {
      set("cdn.history", "6h")
    }
    if stream.below(3) == 0 { setHouseholds(set, pick) }
    // With so short a buffer, dash.js may never reach a start-up buffer, and that is refused.
    if overrides.contains(where: { $0.value == "dash.js@5.1" }),
      overrides.contains(where: { $0.path == "player.buffer" && $0.value == "8s" })
    {
      set("player.startup_buffer", "0s")
    }
    set("catalog.scenes", pick(["false", "true"]))
    set("catalog.audio.rate", pick(["null", "null", "32kbit/s", "640kbit/s"]))
    set("catalog.audio.segment", pick(["null", "1s", "16s"]))
    set("catalog.audio.languages", pick(["[]", #"[{"name":"en","share":3},{"name":"de","share":1}]"#]))
    set("cdn.edge.session_keys.token", pick(["0", "0", "0", "0.4"]))
    if !overrides.contains(where: { $0.path.hasPrefix("cdn.edge.stale_") }) {
      set("cdn.edge.revalidate", pick(["true", "false"]))
    }
    return overrides
  }

  /// Lines that vary, start-ups that take time and fail, and the players of real products.
  private static func setHouseholds(_ set: (String, String) -> Void, _ pick: ([String]) -> String) {
    let line = pick(["fixed", "mobile"])
    set(
      "viewers.access",
      #"[{"share":1,"rate":"3Mbit/s","line":"mobile"},{"share":2,"rate":"25Mbit/s","rate_cv":0.5,"line":"\#(line)"}]"#)
    set(
      "viewers.startup",
      pick(["{}", #"{"dns":{"mean":"40ms","cv":1,"share":0.3},"license":{"mean":"2s","cv":1,"failure":0.2}}"#]))
    set("viewers.seeks", pick(["null", #"{"per_hour":60}"#]))
    set("player.abr", pick(["media3", "shaka@5.2", "dash.js@5.1", "hls.js@1.6"]))
  }

  /// Takes out of what was `drawn` what needs exact mode, and moves the window boundaries.
  private static func letRunAhead(
    _ drawn: [String: String], _ set: (String, String) -> Void, _ pick: ([String]) -> String
  ) {
    set("fidelity", "fast")
    set("output.interval", pick(["1s", "7s", "60s"]))
    if drawn["services"] == "null" { set("cluster", "null") }
    // With all corners open, nearly every platform that has viewers would find an obstacle and be run event by event.
    guard pick(["corners", "room", "room"]) == "room" else { return }
    set("network.origin_link", "40Gbit/s")
    set("network.fetch_rate", "500Mbit/s")
    set("network.backhaul_latency", pick(["1ms", "15ms"]))
    set("cdn.origin.service", pick(["0s", "20ms"]))
    set("cdn.edge.disk", "40GB")
    for tier in ["cdn.regional", "cdn.shield"] where drawn[tier] != nil {
      set("\(tier).disk", "100GB")
      set("\(tier).link", "40Gbit/s")
    }
  }

  /// A channel whose crowd gathers within the minutes of a random run.
  private static func setLive(_ set: (String, String) -> Void, _ pick: ([String]) -> String) {
    let timing = pick([
      #""segment":"2s","chunk":"500ms","latency":"4s""#, #""segment":"2s","latency":"8s""#,
      #""segment":"6s","latency":"20s""#,
    ])
    let viewers = pick(["30", "400"])
    // Without a wave, the channel starts with its audience.
    let wave = pick(["20:00", "20:00:37"].map { #","at":"\#($0)","rise":"30s","fall":"1min""# } + [""])
    let audience = #"{"viewers":\#(viewers)\#(wave)}"#
    let extra = pick([
      "", "", #","clock_error":"2s","too_early":"refused""#,
      #","advertising":{"breaks":[{"at":"20:00:40","length":"20s"}]}"#,
    ])
    set("live", #"[{"name":"channel",\#(timing),"audience":\#(audience)\#(extra)}]"#)
    set("cdn.edge.live.coalescing", pick(["streamed", "locked", "streamed", "locked", "none"]))
  }

  /// Equal sites, or unlike ones in regions of their own, with links that they share and a provider for the overflow.
  private static func setSites(_ set: (String, String) -> Void, _ pick: ([String]) -> String) {
    let sites = pick([
      "1", "2", "5",
      #"[{"name":"a","region":"x","share":0.6,"disk":"2MB"},{"name":"b","region":"y","share":0.4,"link":"30Mbit/s"}]"#,
      #"[{"region":"x","latitude":52,"longitude":13},{"region":"x","latitude":48,"longitude":2,"latency":"2ms"},"#
        + #"{"region":"y","latitude":40,"longitude":-3,"servers":2}]"#,
    ])
    set("cdn.edge.sites", sites)
    set("cdn.providers", #"[{"name":"second","hit_ratio":0.8,"contracts":[{"per_gb":[{"price":0.01}]}]}]"#)
    set("cdn.overflow", pick(["null", "null", #"{"above":0.3,"share":0.1}"#, #"{"above":0.5,"of":"platform"}"#]))
    let routes = [
      #"{"share":0.2}"#, #"{"share":0.3,"rest":"second","at":"20:01"}"#, #"{"share":0.1,"hot":"second"}"#,
      #"{"share":0.5,"hot":"origin","rest":"edge"}"#, #"{"share":0}"#,
    ]
    set("cdn.hot_titles", pick(["null", "null", pick(routes)]))
    if sites.hasPrefix("[") {
      set("regions", pick(["[]", #"[{"name":"x","own_titles":0.4},{"name":"y","time_zone":0.5}]"#]))
      set(
        "network.shared_links",
        pick(["[]", #"[{"name":"ring","regions":["x"],"capacity":"50Mbit/s","contract":{"per_mbps":2}}]"#]))
    }
  }

  /// Services in which every queue overflows and every timeout passes.
  private static let starvedServices = """
    {"gateway": {"servers": 1, "queue_limit": 3, "queue_timeout": "50ms", "rate_limit": "20/s", \
    "upstream": {"timeout": "30ms", "retries": 3, "retry_budget": 2, "breaker": {"window": 5, "minimum_calls": 3, \
    "cool_down": "1s"}}}, \
    "relational": {"connections": 1, "read_replicas": 0, "queue_limit": 2, "cache_hit": 0, "commit_delay": "3ms", \
    "replication": "asynchronous", "detection": "2s", "promotion": "3s"}, \
    "history": {"nodes": 4, "threads": 1, "queue_limit": 4, "read_consistency": "quorum", "speculation": "fixed", \
    "detection": "2s", "timeout": "200ms", "hint_window": "10s", "growth": {"live_rows": 3, "rows_per_member": 2}}, \
    "search": {"shards": 3, "replicas": 2, "threads": 1, "queue_limit": 2, "hedge_after": "5ms", \
    "allow_partial": false}, \
    "object_store": {"prefixes": 1, "requests_per_prefix": "3/s", "request_burst": 2, \
    "durability": {"annual_failures": 1000}}}
    """

  /// Players that hammer the services.
  private static let impatientPlayers = """
    {"resume_write_interval": "1s", "timeout": "100ms", "retries": 5, "backoff": "0s", "payment_share": 0.5}
    """

  /// Everything in the services dies once, some of it twice in a row.
  private static let deaths = [
    #"{"at": "20:00:05", "what": "relational-primary", "duration": "20s"}"#,
    #"{"at": "20:00:26", "what": "relational-primary", "duration": "2s"}"#,
    #"{"at": "20:00:10", "what": "store-node", "which": [0, 2], "duration": "15s"}"#,
    #"{"at": "20:00:12", "what": "store-node", "which": [1], "duration": "1s"}"#,
    #"{"at": "20:00:15", "what": "gateway", "duration": "1s"}"#,
    #"{"at": "20:00:20", "what": "search-shard", "which": [1], "duration": "10s"}"#,
  ]

  /// Everything in the services becomes slow once.
  private static let slowness = [
    #"{"at": "20:00:05", "what": "gateway", "remaining": 0.02, "duration": "10s", "ramp": "5s"}"#,
    #"{"at": "20:00:10", "what": "store-node", "remaining": 0.01, "duration": "10s"}"#,
    #"{"at": "20:00:20", "what": "search-shard", "remaining": 0.03, "duration": "10s", "ramp": "1s"}"#,
    #"{"at": "20:00:30", "what": "relational-primary", "remaining": 0.01, "duration": "10s"}"#,
  ]

  /// Ingest small and hurried enough that titles are published within the minutes of a random run.
  private static func setIngest(_ set: (String, String) -> Void, _ pick: ([String]) -> String) {
    set("viewers.premiere.length", "15min")
    set("ingest.upload", pick(["synchronous", "asynchronous"]))
    set("ingest.uploads", pick(["0/h", "300/h", "3000/h"]))
    set("ingest.source.rate", pick(["100kbit/s", "1Mbit/s", "90Mbit/s"]))
    set("ingest.source.lengths", "[{ \"mean\": \"3min\", \"cv\": 0.5 }]")
    set("ingest.front_end.slots", pick(["1", "4", "50"]))
    set("ingest.front_end.queue", pick(["0", "5"]))
    set("ingest.front_end.patience", pick(["0s", "10s"]))
    set("ingest.front_end.response_timeout", pick(["5s", "10min"]))
    set("ingest.front_end.retry_delay", "2s")
    set("ingest.transfer.part", "1MB")
    set("ingest.transfer.part_failure", pick(["0", "0.4"]))
    set("ingest.inspection.servers", pick(["1", "8"]))
    set("ingest.inspection.time_per_media", pick(["0", "0.01"]))
    set("ingest.chunks.per_task", pick(["1", "7"]))
    set("ingest.workers.count", pick(["1", "12", "70"]))
    set("ingest.workers.preemptible", pick(["0", "0.5", "1"]))
    set("ingest.workers.preempted_after", pick(["20s", "1h"]))
    set("ingest.workers.fails_after", pick(["60s", "30d"]))
    set("ingest.workers.noticed_after", pick(["0s", "20s"]))
    set("ingest.scheduler.order", pick(["priority", "deadline", "fifo"]))
    set("ingest.scheduler.failure", pick(["0", "0.1"]))
    set("ingest.scheduler.stragglers", pick(["0", "0.2"]))
    set("ingest.scheduler.speculate_after", pick(["0", "1", "2"]))
    let premiere = #"[{ "name": "p", "at": "20:00", "deadline": "20:01", "length": "15min", "premiere": true }]"#
    set("ingest.planned", pick(["[]", premiere]))
    set("ingest.chunks.highlights", pick(["0", "0.01", "0.05", "1"]))
    set("ingest.publishing.watch_highlights", pick(["0", "0.5", "1"]))
    set("ingest.releases", pick(["null", #"{"lead":"0s"}"#, #"{"lead":"1h","priority":"premiere"}"#]))
  }
}
