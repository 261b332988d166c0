import CDNModel
import Scenarios
import SimEngine

/// The keys of a `RandomPlatform` that no check has to know, as values for `--set`.
///
/// Each is drawn with a small probability, so that the seeds try different combinations. Add each new key here.
struct OptionalKeys {
  var settings: [String] = []
  let platform: RandomPlatform
  var stream: RandomStream

  /// The eviction policies that a platform can run; placement is drawn separately.
  private static let policies = PolicyRegistry.standard.names.filter { name in
    var cache = CacheSettings()
    (cache.policy, cache.diskBytes) = (name, 1 << 30)
    return (try? cache.makeCache(seed: 0).pinnedCapacityBytes) == 0
  }
  static let excludePlacement = [
    "cdn.edge.admission=second-hit", "cdn.edge.admission=\(promote)", "cdn.edge.spread=segment",
  ]
  private static let promote = "promote:hits=2"

  init(of platform: RandomPlatform) {
    self.platform = platform
    stream = RandomStream(StreamKey(seed: UInt64(platform.seed), replication: 0, entity: "swarm", purpose: "keys"))
    drawViewers()
    drawCatalog()
    drawNetwork()
    drawCaches()
    if platform.sites.count == 4, !platform.hasEqualSites { drawSites() }
    drawRouting()
    drawPrices()
  }

  mutating func pick<Value>(_ values: [Value]) -> Value { values[stream.below(values.count)] }

  mutating func set(_ path: String, _ values: String...) { settings.append("\(path)=\(pick(values))") }

  /// Returns whether the key was set.
  @discardableResult
  mutating func maybe(_ path: String, _ values: String..., chance: Double = 0.2) -> Bool {
    guard stream.chance(chance) else { return false }
    set(path, pick(values))
    return true
  }

  func has(_ key: String) -> Bool { settings.contains { $0.hasPrefix(key + "=") } }

  private mutating func drawViewers() {
    maybe("viewers.access.0.rate_cv", "0.3", "0.7", chance: 0.4)
    maybe("viewers.seeks", #"{"per_hour":3}"#)
    maybe("viewers.diurnal", "evening")
    drawPlayer(pick(["bola", "throughput", "media3", "shaka@5.2", "hls.js@1.6"]))
  }

  /// A preset may get parameters, and then share a mix with its default.
  private mutating func drawPlayer(_ name: String) {
    var draws = PlayerDraws(seed: platform.seed)
    let player = draws.withParameters(name)
    guard player != name, draws.sharesMix() else { return settings.append("player.abr=\(player)") }
    settings.append(#"player.mix=[{"player":"\#(name)","share":1},{"player":"\#(player)","share":2}]"#)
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
    maybe("catalog.scenes", "true", chance: 0.5)
    maybe("catalog.audio.rate", "96kbit/s", "384kbit/s")
    maybe("catalog.audio.segment", "2s", "8s")
    maybe("catalog.audio.languages", #"[{"name":"en","share":3},{"name":"de","share":1}]"#, chance: 0.5)
  }

  private mutating func drawNetwork() {
    maybe("network.edge_buffer", "20ms")
    maybe("network.fetch_rate", "400Mbit/s", "5Gbit/s")
    maybe("network.backhaul_latency", "3ms", "40ms")
    maybe("network.tcp", #"{"initial_window":32}"#, #"{"header_bytes":0}"#, #"{"restart_after_idle":"1s"}"#)
    maybe("network.origin_link", "null")
    // By the seed, so that the other draws stay the same; `drawLiveTrouble` has the full ones.
    if platform.seed.isMultiple(of: 7), !platform.sites.isEmpty { settings.append("network.backhaul_link=40Gbit/s") }
  }

  private mutating func drawCaches() {
    maybe(
      "cdn.origin", #"{"service":"5ms"}"#, #"{"service":"60ms","service_cv":0.5}"#,
      #"{"on_error":"retry","retry_after":"3s","timeout":"5s"}"#)
    maybe("cdn.origin.service", "1500ms", chance: 0.03)
    if platform.regionalCaches > 0 {
      maybe("cdn.regional.origin_latency", "5ms")
      drawCache("cdn.regional")
      if platform.shieldsVendors == nil { maybe("cdn.shield", #"{"disk":"1TB","link":"40Gbit/s"}"#) }
    }
    if platform.shieldsVendors != nil || has("cdn.shield") { drawCache("cdn.shield") }
    guard !platform.sites.isEmpty else { return }
    drawCache("cdn.edge")
    if maybe("cdn.edge.session_keys.token", "0.1", chance: 0.1) {
      maybe("cdn.edge.signed_links", #"["?expires"]"#, "none", chance: 0.5)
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
  }

  private mutating func drawCache(_ tier: String) {
    maybe("\(tier).policy", pick(Self.policies + ["nginx:inactive=30d,min-uses=2,keys-zone=64MiB"]), chance: 0.5)
    maybe("\(tier).admission", "second-hit", Self.promote, chance: 0.1)
    maybe("\(tier).prefill", "empty")
    if maybe("\(tier).servers", "2", "4") {
      maybe("\(tier).spread", "segment", "title")
      maybe("\(tier).load_factor", "1.25", "2", "100", chance: 0.5)
    }
    if maybe("\(tier).memory", "20GB") { maybe("\(tier).promotion_hits", "2") }
    maybe("\(tier).disk_latency", "5ms")
    if maybe("\(tier).ttl", "10min", "6h"), !platform.isUntuned {
      maybe("\(tier).stale_while_revalidate", "1h", chance: 0.4)
      maybe("\(tier).stale_if_error", "1d", chance: 0.4)
    }
    if maybe("\(tier).prefix_segments", "3", chance: 0.1) {
      settings.removeAll { $0 == "\(tier).spread=segment" }
      maybe("\(tier).prefix_share", "0.03")
    }
  }

  private mutating func drawSites() {
    let places: [(Int, Int)] = stream.chance(0.3) ? [(52, 5), (53, 13), (40, -4), (42, 12)] : []
    for (number, place) in places.enumerated() {
      settings += ["cdn.edge.sites.\(number).latitude=\(place.0)", "cdn.edge.sites.\(number).longitude=\(place.1)"]
    }
    guard stream.chance(0.6) else { return }
    maybe("cdn.edge.sites.rom.disk", "200GB")
    maybe("cdn.edge.sites.ber.latency", "30ms")
    maybe("cdn.edge.sites.ber.neighbours", #"["rom","mad"]"#)
    maybe(
      "network.shared_links",
      #"[{"name":"ring","regions":["\#(pick(["north", "south"]))"],"capacity":"30Gbit/s","contract":{"per_mbps":1}}]"#)
    guard maybe("regions", #"[{"name":"north"},{"name":"south"}]"#, chance: 0.6) else { return }
    maybe("regions.1.time_zone", "1", "-6", chance: 0.5)
    maybe("regions.1.diurnal", "[2,1,1,1,1,1,2,4,6,8,8,9,9,9,8,8,8,9,9,9,9,8,6,4]")
    maybe("regions.1.access", "[3,1]", chance: 0.3)
    maybe("regions.0.own_titles", "0.3", chance: 0.3)
  }

  private mutating func drawRouting() {
    if platform.steering != nil {
      if maybe("cdn.steering.ttl", "5s") { set("cdn.steering.detection", "1s") }
      maybe("cdn.steering.interval", "30s")
      maybe("cdn.steering.prefer", "cost")
    }
    if platform.routesByTitle {
      maybe("cdn.hot_titles.at", "20:10")
      maybe("cdn.origin.extra_round_trip", "10ms", "60ms")
      maybe("cdn.origin.contract", #"{"per_gb":[{"price":0.002}]}"#, #"{"per_mbps":0.4}"#, chance: 0.6)
    }
    guard !platform.vendors.isEmpty else { return }
    if platform.routesByTitle, maybe("cdn.hot_titles.hot", "acme", chance: 0.3) { set("cdn.hot_titles.rest", "edge") }
    maybe("cdn.providers.0.hit_ratio", "0.7", "0.85", chance: 0.5)
    maybe("cdn.providers.0.origin_per_gb", "0", "0.05", chance: 0.5)
    guard !platform.sites.isEmpty, !platform.hasEqualSites else { return }
    if platform.overflow != nil { maybe("cdn.overflow.regions", #"["north"]"#) }
    maybe("cdn.providers.0.contracts.1", #"{"regions":["north"],"per_mbps":0.5,"committed_rate":"500Mbit/s"}"#)
  }

  private mutating func drawPrices() {
    // Fixed costs would hide an error in the traffic.
    let contracts = #"{"peering":{"per_mbps":0.1},"backbone":{"per_mbps":0.2},"transit":{"per_mbps":0.3}}"#
    if !maybe("cdn.prices", "{}", chance: 0.4) {
      maybe("cdn.prices.owned", contracts, chance: 0.6)
      maybe("cdn.prices.owned.origin_storage_per_gb_month", "0.02")
      if maybe("cdn.prices.owned.encoding_per_hour", "1") {
        maybe("cdn.prices.owned.encoding_factors", #"[{"codec":"h264","factor":2}]"#, chance: 0.5)
      }
    }
    maybe("cdn.prices.currency", "EUR")
  }
}
