import CDNModel
import Scenarios
import SimEngine

/// A random platform such as a user might describe: four sites with some two thousand viewers in the evening.
///
/// Each optional setting is drawn with a small probability, so that the seeds try different combinations.
struct OrdinaryPlatform {
  /// Values for `--set`, in order.
  private(set) var settings: [String] = []
  /// Another configuration of the caches, for a shadow.
  private(set) var otherCaches = ""
  /// The values that add the cache which it changes, if the platform has none.
  private(set) var shadowedCache: [String] = []
  /// Further values, which fill links to viewers or move the viewers.
  private(set) var load: [String] = []
  /// A live channel; and a live event, a premiere or a failure that outlasts the run.
  private(set) var channel: [String] = []
  private(set) var longEvent: [String] = []
  private var stream: RandomStream
  private var failures = [
    #""edge-site","which":[1]"#, #""edge-site","which":[0],"keeps_content":true"#, #""edge-link","which":[2]"#,
    #""edge-link","remaining":0.7,"ramp":"1min""#, #""edge-cache","which":[0],"remaining":0.5"#,
    #""edge-server","servers":[0]"#, #""origin""#, #""origin","remaining":0.95"#, #""origin-link""#,
    #""origin-link","remaining":0.5"#,
  ]

  /// The eviction policies that a platform can run; placement is drawn separately.
  private static let policies = PolicyRegistry.standard.names.filter { name in
    var cache = CacheSettings()
    (cache.policy, cache.diskBytes) = (name, 1 << 30)
    return (try? cache.makeCache(seed: 0).pinnedCapacityBytes) == 0
  }
  private static let excludePlacement = [
    "cdn.edge.admission=second-hit", "cdn.edge.admission=\(promote)", "cdn.edge.spread=segment",
  ]
  private static let promote = "promote:hits=2"

  init(seed: Int) {
    stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "agreement"))
    settings = [
      "kind=platform", "fidelity=fast", "start=20:00", "duration=35min", "warmup=5min", "output.interval=5min",
      "scale={}",
      "live=[]", "services=null", "cluster=null", "ingest=null", "regions=[]", "failures=[]",
    ]
    drawViewers()
    drawCatalog()
    drawNetwork()
    drawCaches()
    drawSites()
    drawRouting()
    drawPrices()
    if stream.chance(0.4) {
      set("failures", #"[{"at":"20:12","duration":"\#(pick(["2min", "6min"]))","what":\#(pick(failures))}]"#)
    }
    var changes = ["disk_factor=2", "disk_factor=0.5", "ttl=30min"]
    if !settings.contains("cdn.edge.replica_share=0.1") { changes.append("policy=clock") }
    if !settings.contains(where: Self.excludePlacement.contains) {
      changes.append("policy=hot-title-placement:pinned-share=0.8")
    }
    otherCaches = "cdn.edge." + pick(changes)
    drawHotTitles()
    drawIngest()
    drawMedia()
    load = drawApart { $0.drawLoad() }
    channel = drawApart { $0.drawChannel(length: $0.pick([nil, "20min", "2h"])) }
    longEvent = drawApart { $0.drawLongEvent() }
    drawVendors()
    maybe("viewers.diurnal", "evening")
    maybe("network.origin_link", "null")
    drawVendorPrices()
    if settings.contains("cdn.edge.owned=false") { drawWithoutSites() }
    channel += drawApart { $0.maybe("services", "{}", chance: 0.4) }
    if longEvent.contains(where: ["live.0.length=90min", "live.0.length=3h"].contains) {
      longEvent += drawApart { $0.maybe("live.0.every", "1d", chance: 0.5) }
    }
    maybe("today", #"{"traffic":"900TB","viewing_hours":500000,"bill":9000}"#)
    maybe("cdn.prices.currency", "EUR")
    maybe("cdn.edge.session_keys", #"{"cmcd":0.1,"token":0.1}"#, chance: 0.1)
    if has("cdn.edge.ttl"), !settings.contains(where: { $0.hasPrefix("cdn.edge.stale_") }) {
      maybe("cdn.edge.revalidate", "false", chance: 0.5)
    }
    maybe("catalog.rate_factor", "0.75", chance: 0.1)
    maybe("catalog.max_rate", "3.5Mbit/s", chance: 0.1)
  }

  private func has(_ key: String) -> Bool { settings.contains { $0.hasPrefix(key + "=") } }

  private mutating func drawVendorPrices() {
    guard has("cdn.providers") else { return }
    maybe("cdn.providers.0.contracts.0.per_million_requests", "0.75", "5", chance: 0.5)
    maybe("cdn.providers.0.origin_per_gb", "0", "0.05", chance: 0.5)
  }

  /// Routing by title between the vendors, and a shadow that changes the shield, which is the only own cache.
  private mutating func drawWithoutSites() {
    maybe("cdn.hot_titles", #"{"share":0.1,"hot":"vendor","rest":"other"}"#)
    otherCaches = "cdn.shield." + pick(["disk=100GB", "policy=clock", "ttl=30min"])
    if !has("cdn.shield") { shadowedCache = [#"cdn.shield={"disk":"400GB","link":"40Gbit/s"}"#] }
  }

  /// Returns the values that `draw` sets, and leaves `settings` as it was.
  private mutating func drawApart(_ draw: (inout Self) -> Void) -> [String] {
    let ordinary = settings
    defer { settings = ordinary }
    draw(&self)
    return Array(settings.dropFirst(ordinary.count))
  }

  /// Several vendors with capacities, with or without own sites, and a shield behind them.
  private mutating func drawVendors() {
    guard stream.chance(0.4) else { return }
    let hasTitles = (settings + load).contains { $0.hasPrefix("cdn.hot_titles") }
    let contract = #"{"per_gb":[{"price":0.01}]}"#
    set(
      "cdn.providers",
      #"[{"name":"vendor","contracts":[\#(contract)]},{"name":"other","share":0.4,"contracts":[\#(contract)]}]"#)
    load.removeAll { $0.hasPrefix("cdn.providers=") }
    maybe("cdn.providers.0.hit_ratio", "0.7", "0.85", chance: 0.6)
    maybe("cdn.providers.1.contracts", #"[\#(contract),{"regions":["x"],"per_mbps":0.5}]"#, chance: 0.3)
    for number in 0...1 where maybe("cdn.providers.\(number).capacity", "40Gbit/s", "100Gbit/s", chance: 0.7) {
      set("cdn.providers.\(number).capacity_per_gbps", "20")
    }
    if hasTitles || !maybe("cdn.edge.owned", "false", chance: 0.5) {
      maybe("cdn.providers.0.share", "0.2", chance: 0.6)
    }
    var failures = [#""provider","which":["other"]"#]
    if stream.chance(0.7) {
      if !settings.contains(where: { $0.hasPrefix("cdn.shield=") }) {
        set(
          "cdn.shield", #"{"disk":"1TB","link":"40Gbit/s"}"#, #"{"disk":"200GB","link":"40Gbit/s","policy":"s3fifo"}"#)
      }
      maybe("cdn.shield.for_providers", "true", chance: 0.8)
      failures.append(#""shield""#)
    }
    maybe("failures", #"[{"at":"20:12","duration":"6min","what":\#(pick(failures))}]"#, chance: 0.3)
    // The second vendor wants about 3 Gbit/s.
    load += drawApart {
      $0.set("cdn.providers.1.capacity", "2Gbit/s", "2500Mbit/s")
      $0.maybe("cdn.steering.above", "0.9", chance: 0.3)
    }
  }

  private mutating func drawChannel(length: String?) {
    set("live", #"[{"name":"match","start":"20:04","audience":{"viewers":\#(pick(["600", "1500"]))}}]"#)
    if let length { set("live.0.length", length) }
    maybe("live.0.audience.at", "20:06")
    maybe("live.0.latency", "4s", "12s", "30s", chance: 0.6)
    maybe("live.0.parts", "ranges")
    maybe("live.0.audience.from_beginning", "0.2")
    maybe("live.0.audience.drop_out", "0.4")
    if length != nil { maybe("live.0.audience.half_time", #"{"at":"20:14","length":"4min"}"#, chance: 0.3) }
    let curves = [
      #"[{"at":"20:04","viewers":0},{"at":"20:09","viewers":100},{"at":"20:16","viewers":100},"#
        + #"{"at":"20:17","viewers":40},{"at":"20:25","viewers":90},{"at":"20:40","viewers":70}]"#,
      #"[{"at":"04:00","viewers":10},{"at":"20:15","viewers":100},{"at":"21:00","viewers":60}]"#,
    ]
    if stream.chance(0.5) {
      set("live.0.audience.curve", pick(curves))
      maybe("live.0.audience.stay", "15min", chance: 0.5)
    }
    maybe("viewers.live_weight", "2")
    if length != nil { maybe("live.0.every", "7d", "2d", chance: 0.4) }
    // Live channels beside failing caches need exact mode, and a cache run has no ad breaks.
    set("failures", "[]", "[]", #"[{"at":"20:12","duration":"6min","what":"edge-link","which":[2],"remaining":0.7}]"#)
  }

  private mutating func drawLongEvent() {
    switch stream.below(4) {
    case 0, 1:
      drawChannel(length: pick(["90min", "3h", "30h"]))
      letEventDecideBill()
    case 2:
      set("viewers.premiere", #"{"at":"20:25","sessions":1500,"length":"2h"}"#)
      letEventDecideBill()
    default:
      let what = pick(failures.filter { !$0.hasPrefix(#""origin"#) })
      set("failures", #"[{"at":"20:25","duration":"\#(pick(["5h", "60h"]))","what":\#(what)}]"#)
    }
  }

  /// Few other viewers, and a price for each GB: a percentile would hide a short event, and bill their chance peaks.
  private mutating func letEventDecideBill() {
    set("viewers.memberships", "500")
    set("cdn.prices", #"{"egress_per_gb":0.02,"midgress_per_gb":0}"#)
    set("network.shared_links", "[]")
  }

  /// A site wants about 2 Gbit/s of its link of 10.
  private mutating func drawLoad() {
    func failure(_ what: String) -> String { #"[{"at":"20:12","duration":"8min","what":\#(what)}]"# }
    set("network.edge_link_factor", "1")
    set("failures", "[]")
    switch stream.below(7) {
    case 0: set("network.edge_link_factor", "0.1", "0.15", "0.22")
    case 1: set("network.shared_links", #"[{"name":"ring","regions":["x"],"capacity":"\#(pick(["2", "3"]))Gbit/s"}]"#)
    case 2: set("failures", failure(#""edge-link","which":[0,1],"remaining":\#(pick(["0.03", "0.12"]))"#))
    case 3:
      set("network.edge_link_factor", "0.25", "1")
      set("cdn.steering.ttl", "10s", "60s")
      set("failures", failure(#""edge-site","which":\#(pick(["[1]", "[0,2]"]))"#))
    case 4:
      set("cdn.edge.sites.a.link", "1500Mbit/s")
      set("cdn.steering.above", "0.7", "0.9")
    case 5:
      set("network.edge_link_factor", "0.15", "0.22")
      set("cdn.providers", #"[{"name":"vendor","contracts":[{"per_gb":[{"price":0.02}]}]}]"#)
      set("cdn.overflow", #"{"above":0.85}"#, #"{"above":0.7,"of":"platform"}"#)
    default:
      set("cdn.hot_titles.share", "0.1", "0.4")
      maybe("network.edge_link_factor", "0.1", chance: 0.4)
    }
  }

  private mutating func drawMedia() {
    maybe("catalog.scenes", "true", chance: 0.5)
    maybe("catalog.audio.rate", "96kbit/s", "384kbit/s")
    maybe("catalog.audio.segment", "2s", "8s")
    maybe("catalog.audio.languages", #"[{"name":"en","share":3},{"name":"de","share":1}]"#, chance: 0.5)
    if settings.contains(where: { $0.hasPrefix("cdn.prices.owned=") }) {
      maybe("cdn.prices.owned.peering.per_million_requests", "0.5", chance: 0.5)
    }
  }

  private mutating func drawHotTitles() {
    guard maybe("cdn.hot_titles.share", "0.1", "0.4") else { return }
    maybe("cdn.hot_titles.at", "20:10")
    maybe("cdn.origin.extra_round_trip", "10ms", "60ms")
    maybe("cdn.origin.contract", #"{"per_gb":[{"price":0.002}]}"#, #"{"per_mbps":0.4}"#, chance: 0.6)
    guard settings.contains(where: { $0.hasPrefix("cdn.providers=") }) else { return }
    if maybe("cdn.hot_titles.hot", "vendor", chance: 0.3) {
      set("cdn.hot_titles.rest", "edge")
    } else {
      maybe("cdn.hot_titles.rest", "vendor", chance: 0.7)
    }
  }

  private mutating func pick<Value>(_ values: [Value]) -> Value { values[stream.below(values.count)] }

  private mutating func set(_ path: String, _ values: String...) { settings.append("\(path)=\(pick(values))") }

  /// Returns whether the key was set.
  @discardableResult
  private mutating func maybe(_ path: String, _ values: String..., chance: Double = 0.2) -> Bool {
    guard stream.chance(chance) else { return false }
    set(path, pick(values))
    return true
  }

  private mutating func drawViewers() {
    set("viewers", #"{"memberships":20000,"sessions_per_day":6,"earlier":"1h"}"#)
    set("viewers.diurnal", "[6,4,3,2,1,1,2,3,4,4,5,6,7,7,8,8,9,11,14,18,20,20,17,11]")
    set("viewers.access", #"[{"share":1,"rate":"5Mbit/s"},{"share":3,"rate":"40Mbit/s"}]"#)
    maybe("viewers.access.0.rate_cv", "0.3", "0.7", chance: 0.4)
    maybe("viewers.access.1.line", "fixed", "mobile")
    maybe("viewers.seeks", #"{"per_hour":3}"#)
    maybe("viewers.premiere", #"{"at":"20:10","sessions":600,"length":"20min"}"#)
    if maybe("viewers.weekly", "[0.9,0.9,0.85,0.85,1,1.2,1.3]") { set("weekday", "tuesday", "friday", "sunday") }
    set("player.abr", "bola", "throughput", "media3", "shaka@5.2", "hls.js@1.6")
  }

  private mutating func drawCatalog() {
    set("catalog.titles", "1500", "4000")
    set(
      "catalog.lengths", #"[{"share":1,"mean":"20min"}]"#,
      #"[{"share":3,"mean":"12min","episodes":8},{"share":1,"mean":"40min","cv":0.2}]"#)
    set(
      "catalog.popularity", #"{"exponent":0.8}"#, #"{"exponent":1.1,"shift":5}"#,
      #"{"curve":[{"top":0.01,"share":0.3},{"top":0.2,"share":0.8}]}"#)
    maybe("catalog.complexity_cv", "0", "0.5")
    maybe("catalog.drift", "0.01", "0.05")
    maybe(
      "catalog.releases", #"{"per_day":20}"#,
      #"{"per_day":10,"boost":10,"boost_cv":1,"rise":"6h","half_life":"5d","announced":0.5}"#)
    if maybe("catalog.codecs", #"[{"name":"h264"},{"name":"hevc","rate":0.65,"titles":0.3}]"#) {
      set(
        "viewers.devices",
        #"[{"name":"tv","share":1,"codecs":["hevc","h264"]},{"name":"pc","share":1,"codecs":["h264"]}]"#)
    }
  }

  private mutating func drawNetwork() {
    set("network", #"{"edge_link":"10Gbit/s","origin_link":"40Gbit/s"}"#)
    maybe("network.edge_link_factor", "0.25", "2", "2", chance: 0.15)
    maybe("network.edge_buffer", "20ms")
    maybe("network.fetch_rate", "400Mbit/s", "5Gbit/s")
    maybe("network.backhaul_latency", "3ms", "40ms")
    maybe("network.tcp", #"{"initial_window":32}"#, #"{"header_bytes":0}"#, #"{"restart_after_idle":"1s"}"#)
    maybe("network.cross_traffic", #"{"share":0.2}"#, chance: 0.1)
  }

  private mutating func drawCaches() {
    set("cdn", #"{"history":"1d","sample_rate":61}"#)
    maybe(
      "cdn.origin", #"{"service":"5ms"}"#, #"{"service":"60ms","service_cv":0.5}"#,
      #"{"on_error":"retry","retry_after":"3s","timeout":"5s"}"#)
    maybe("cdn.origin.service", "1500ms", chance: 0.03)
    set("cdn.edge.disk", "300GB", "600GB")
    drawCache("cdn.edge")
    if stream.chance(0.05) {
      // These may need exact mode, whose history is not sampled.
      settings += [
        "cdn.edge." + pick(["prefetch=2", "coalescing=false", "lock_timeout=1s"]), "viewers.memberships=4000",
      ]
    }
    set("cdn.edge.forecaster", "nightly", "nightly", "demand", "average")
    if maybe("cdn.edge.policy", "hot-title-placement", "hot-title-placement:pinned-share=0.5") {
      settings.removeAll(where: Self.excludePlacement.contains)
      maybe("cdn.edge.fill_rate", "100Mbit/s")
      maybe("cdn.edge.fill_start", "20:05")
      maybe("cdn.edge.fill_window", "4h")
      maybe("cdn.edge.fill_payback", "2d")
      maybe("cdn.edge.refill", "6h")
      if maybe("cdn.edge.replica_share", "0.1") { set("cdn.edge.servers", "4") }
      maybe("cdn.last_fill", "12:00")
    }
    guard maybe("cdn.regional", #"{"count":2,"disk":"800GB","link":"40Gbit/s"}"#, chance: 0.4) else { return }
    failures.append(#""regional-cache","which":[0]"#)
    maybe("cdn.regional.count", "1")
    maybe("cdn.regional.origin_latency", "5ms")
    drawCache("cdn.regional")
    if maybe("cdn.shield", #"{"disk":"1TB","link":"40Gbit/s"}"#) { drawCache("cdn.shield") }
  }

  private mutating func drawCache(_ tier: String) {
    maybe("\(tier).policy", pick(Self.policies + ["nginx:inactive=30d,min-uses=2,keys-zone=64MiB"]), chance: 0.5)
    maybe("\(tier).admission", "second-hit", Self.promote, chance: 0.1)
    maybe("\(tier).prefill", "empty")
    if maybe("\(tier).servers", "2", "4") {
      maybe("\(tier).spread", "segment", "title")
      maybe("\(tier).load_factor", "2", "100", chance: 0.5)
    }
    if maybe("\(tier).memory", "20GB") { maybe("\(tier).promotion_hits", "2") }
    maybe("\(tier).disk_latency", "5ms")
    if maybe("\(tier).ttl", "10min", "6h") {
      maybe("\(tier).stale_while_revalidate", "1h", chance: 0.4)
      maybe("\(tier).stale_if_error", "1d", chance: 0.4)
    }
    if maybe("\(tier).prefix_segments", "3", chance: 0.1) {
      settings.removeAll { $0 == "\(tier).spread=segment" }
      maybe("\(tier).prefix_share", "0.03")
    }
  }

  private mutating func drawSites() {
    set(
      "cdn.edge.sites",
      #"[{"name":"a","region":"x"},{"name":"b","region":"x"},{"name":"c","region":"y"},{"name":"d","region":"y"}]"#)
    guard stream.chance(0.6) else { return }
    let columns = [["share": [4, 2, 3, 1]], ["latitude": [52, 48, 45, 40], "longitude": [13, 2, 9, -3]]]
    for group in columns where stream.chance(0.5) {
      for (key, values) in group.sorted(by: { $0.key < $1.key }) {
        settings += values.enumerated().map { "cdn.edge.sites.\($0).\(key)=\($1)" }
      }
    }
    maybe("cdn.edge.sites.d.disk", "200GB")
    maybe("cdn.edge.sites.c.link", "20Gbit/s")
    maybe("cdn.edge.sites.b.latency", "30ms")
    maybe("cdn.edge.sites.b.neighbours", #"["d","c"]"#)
    maybe(
      "network.shared_links",
      #"[{"name":"ring","regions":["\#(pick(["x", "y"]))"],"capacity":"30Gbit/s","contract":{"per_mbps":1}}]"#)
    guard maybe("regions", #"[{"name":"x"},{"name":"y"}]"#, chance: 0.6) else { return }
    maybe("regions.1.time_zone", "1", "-6", chance: 0.5)
    maybe("regions.1.diurnal", "[2,1,1,1,1,1,2,4,6,8,8,9,9,9,8,8,8,9,9,9,9,8,6,4]")
    maybe("regions.1.access", "[3,1]", chance: 0.3)
    maybe("regions.0.own_titles", "0.3", chance: 0.3)
    maybe("regions.0.premiere", #"{"at":"20:15","sessions":300,"length":"20min"}"#)
  }

  private mutating func drawRouting() {
    if maybe("cdn.steering", "{}", #"{"by":"manifest","ttl":"20s"}"#, #"{"ttl":"5s","detection":"1s"}"#, chance: 0.5) {
      maybe("cdn.steering.above", "0.25", "0.8", chance: 0.4)
      maybe("cdn.steering.candidates", "1", "3")
      maybe("cdn.steering.interval", "30s")
      maybe("cdn.steering.prefer", "cost")
    }
    guard maybe("cdn.providers", #"[{"name":"vendor"}]"#, #"[{"name":"vendor","hit_ratio":0.8}]"#, chance: 0.35) else {
      return
    }
    failures.append(#""provider""#)
    set(
      "cdn.providers.0.contracts", #"[{"per_gb":[{"price":0.02},{"above":"50TB","price":0.01}]}]"#,
      #"[{"per_gb":[{"price":0.01}],"commitment":"100TB"}]"#, #"[{"per_mbps":1,"committed_rate":"500Mbit/s"}]"#)
    set("cdn.overflow", #"{"share":0.2}"#, #"{"above":0.15}"#, #"{"above":0.15,"of":"platform"}"#, "{}")
    maybe("cdn.overflow.regions", #"["x"]"#)
  }

  /// Ingest that publishes the premiere some minutes late, and its prices.
  private mutating func drawIngest() {
    let keys = Set(settings.map { $0.prefix { $0 != "=" } })
    if keys.contains("cdn.prices.owned") {
      maybe("cdn.prices.owned.origin_storage_per_gb_month", "0.02")
      if maybe("cdn.prices.owned.encoding_per_hour", "1") {
        maybe("cdn.prices.owned.encoding_factors", #"[{"codec":"h264","factor":2}]"#, chance: 0.5)
      }
    }
    guard keys.contains("catalog.releases") || keys.contains("viewers.premiere"),
      maybe("ingest", #"{"uploads":"2/h","source":{"rate":"20Mbit/s"},"workers":{"count":6}}"#, chance: 0.6)
    else { return }
    maybe("ingest.publishing.watch_highlights", "0.5", chance: 0.6)
    maybe("ingest.scheduler.order", "fifo")
    if keys.contains("catalog.releases") { set("ingest.releases.lead", "0s", "10min", "6h") }
    if keys.contains("viewers.premiere") {
      set("ingest.planned", #"[{"name":"p","at":"20:01","deadline":"20:10","length":"20min","premiere":true}]"#)
    }
  }

  private mutating func drawPrices() {
    guard maybe("cdn.prices", #"{"egress_per_gb":0.005}"#, #"{"egress_per_gb":0,"midgress_per_gb":0}"#, chance: 0.6)
    else { return }
    set("cdn.prices.owned", #"{"peering":{"per_mbps":0.1},"backbone":{"per_mbps":0.2},"transit":{"per_mbps":0.3}}"#)
    maybe("cdn.prices.owned.disk_per_tb", "150")
    maybe("cdn.prices.owned.server_month", "100")
    maybe("cdn.prices.owned.port_per_gbps", "10")
  }
}
