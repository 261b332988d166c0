import SimEngine
import TextFormats

/// A `RandomPlatform` at the size of `swarm --agree`: 35 minutes of some two thousand viewers at four ample sites.
struct PlayedEvening {
  /// Values for `--set`, in order.
  var settings: [String] = []
  /// Another configuration of the caches, for a shadow.
  var otherCaches = ""
  /// The values that add the cache which it changes, if the platform has none.
  var shadowedCache: [String] = []
  /// Further values, which fill links to viewers or move the viewers.
  var load: [String] = []
  /// A live channel; and a live event, a premiere or a failure that outlasts the run.
  var channel: [String] = []
  var longEvent: [String] = []
  /// Further values for a failing tier or a full link above the edge, and for viewers who come back.
  var upstream: [String] = []
  /// Further values for a live channel in trouble, and for backhauls.
  var liveTrouble: [String] = []
  /// A brownout, an action, or both.
  var brownout: [String] = []
}

extension PlayedEvening {
  init(seed: Int) {
    let drawn = RandomPlatform(seed: seed)
    let platform = drawn.with {
      $0.sites += RandomPlatform.places.dropFirst($0.sites.count).map { .init(name: $0, region: $1, share: 1) }
      ($0.hasEqualSites, $0.event, $0.hasChannel, $0.spare) = (false, nil, false, 8)
      if $0.vendors.count == 1, $0.limitsVendors {
        $0.vendors.append(.init(name: "bolt", contract: .flat, price: 0.01, share: 0.4))
      }
      for number in $0.vendors.indices { $0.vendors[number].capacity? *= 8 }
    }
    var scenario = platform.scenario
    scenario["network"]?["edge_link"] = nil
    for tier in ["regional", "shield"] { scenario["cdn"]?[tier]?["link"] = "40Gbit/s" }
    // The media stay those of the scenario that the swarm is given.
    settings = ["viewers", "network", "cdn", "today"].map { "\($0)=\((scenario[$0] ?? .null).text())" }
    settings += [
      "kind=platform", "fidelity=fast", "weekday=\(platform.weekday)", "start=20:00", "duration=35min", "warmup=5min",
      "output.interval=5min", "scale={}", "live=[]", "services=null", "cluster=null", "ingest=null", "regions=[]",
      "failures=[]", "viewers.sessions_per_day=6", "viewers.earlier=1h", "viewers.sample_rate=1", "cdn.sample_rate=61",
      "network.origin_link=40Gbit/s",
    ]
    var keys = OptionalKeys(of: platform)
    keys.drawEvening(ownsSites: !drawn.sites.isEmpty)
    settings += keys.settings
    var changes = ["disk_factor=2", "disk_factor=0.5", "ttl=30min"]
    if !keys.has("cdn.edge.replica_share") { changes.append("policy=clock") }
    if !settings.contains(where: OptionalKeys.excludePlacement.contains) {
      changes.append("policy=hot-title-placement:pinned-share=0.8")
    }
    otherCaches = "cdn.edge." + keys.pick(changes)
    if drawn.sites.isEmpty {
      otherCaches = "cdn.shield." + keys.pick(["disk=100GB", "policy=clock", "ttl=30min"])
      if platform.shieldsVendors == nil { shadowedCache = [#"cdn.shield={"disk":"400GB","link":"40Gbit/s"}"#] }
    }
    load = keys.drawApart { $0.drawLoad() }
    channel = keys.drawApart {
      $0.drawChannel(length: $0.pick([nil, "20min", "2h"]))
      $0.maybe("services", "{}", chance: 0.4)
    }
    longEvent = keys.drawApart { $0.drawLongEvent() }
    upstream = keys.drawApart { $0.drawUpstream() }
    liveTrouble = keys.drawApart { $0.drawLiveTrouble() }
    brownout = keys.drawApart { $0.drawBrownout() }
  }
}

// What happens within those minutes.
extension OptionalKeys {
  private var failures: [String] {
    var kinds = [
      #""edge-site","which":[1]"#, #""edge-site","which":[0],"keeps_content":true"#, #""edge-link","which":[2]"#,
      #""edge-link","remaining":0.7,"ramp":"1min""#, #""edge-cache","which":[0],"remaining":0.5"#,
      #""edge-server","servers":[0]"#, #""origin""#, #""origin","remaining":0.95"#, #""origin-link""#,
      #""origin-link","remaining":0.5"#,
    ]
    if platform.regionalCaches > 0 { kinds.append(#""regional-cache","which":[0]"#) }
    if platform.shieldsVendors != nil { kinds.append(#""shield""#) }
    return kinds + platform.vendors.map { #""provider","which":["\#($0.name)"]"# }
  }

  fileprivate mutating func drawEvening(ownsSites: Bool) {
    if !ownsSites {
      set("cdn.edge.owned", "false")
      maybe("cdn.hot_titles", #"{"share":0.1,"hot":"acme","rest":"bolt"}"#)
    }
    maybe("network.edge_link_factor", "0.25", "2", "2", chance: 0.15)
    if platform.steering != nil { maybe("cdn.steering.above", "0.25") }
    if platform.overflow != nil { maybe("cdn.overflow.above", "0.15", chance: 0.5) }
    if stream.chance(0.05) {
      settings.append("cdn.edge." + pick(["prefetch=2", "coalescing=false", "lock_timeout=1s"]))
    }
    maybe("catalog.rate_factor", "0.75", chance: 0.1)
    maybe("catalog.max_rate", "3.5Mbit/s", chance: 0.1)
    if stream.chance(0.4) {
      set("failures", #"[{"at":"20:12","duration":"\#(pick(["2min", "6min"]))","what":\#(pick(failures))}]"#)
    }
    maybe("viewers.premiere", #"{"at":"20:10","sessions":600,"length":"20min"}"#)
    if has("regions") { maybe("regions.0.premiere", #"{"at":"20:15","sessions":300,"length":"20min"}"#) }
    // Ingest publishes the premiere some minutes late.
    guard has("catalog.releases") || has("viewers.premiere"),
      maybe("ingest", #"{"uploads":"2/h","source":{"rate":"20Mbit/s"},"workers":{"count":6}}"#, chance: 0.6)
    else { return }
    maybe("ingest.publishing.watch_highlights", "0.5", chance: 0.6)
    maybe("ingest.scheduler.order", "fifo")
    if has("catalog.releases") { set("ingest.releases.lead", "0s", "10min", "6h") }
    if has("viewers.premiere") {
      set("ingest.planned", #"[{"name":"p","at":"20:01","deadline":"20:10","length":"20min","premiere":true}]"#)
    }
  }

  /// Returns the values that `draw` sets, and leaves `settings` as it was.
  fileprivate mutating func drawApart(_ draw: (inout Self) -> Void) -> [String] {
    let ordinary = settings
    defer { settings = ordinary }
    draw(&self)
    return Array(settings.dropFirst(ordinary.count))
  }

  fileprivate mutating func drawChannel(length: String?) {
    set("live", #"[{"name":"match","start":"20:04","audience":{"viewers":\#(pick(["600", "1500"]))}}]"#)
    if let length { set("live.0.length", length) }
    maybe("live.0.audience.at", "20:06")
    maybe("live.0.latency", "4s", "12s", "30s", chance: 0.6)
    maybe("live.0.parts", "ranges")
    maybe("live.0.protocol", "hls")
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
    // A cache run has no ad breaks, and nobody in it gives up; `drawLiveTrouble` has those.
    set("failures", "[]", "[]", #"[{"at":"20:12","duration":"6min","what":"edge-link","which":[2],"remaining":0.7}]"#)
  }

  fileprivate mutating func drawLongEvent() {
    switch stream.below(4) {
    case 0, 1:
      drawChannel(length: pick(["90min", "3h", "30h"]))
      if !settings.contains("live.0.length=30h") { maybe("live.0.every", "1d", chance: 0.5) }
      letEventDecideBill()
    case 2:
      set("viewers.premiere", #"{"at":"20:25","sessions":1500,"length":"2h"}"#)
      letEventDecideBill()
    default:
      let what = pick(failures.filter { !$0.hasPrefix(#""origin"#) })
      set("failures", #"[{"at":"20:25","duration":"\#(pick(["5h", "60h"]))","what":\#(what)}]"#)
    }
  }

  /// A site wants about a fifth of its link.
  fileprivate mutating func drawLoad() {
    func failure(_ what: String) -> String { #"[{"at":"20:12","duration":"8min","what":\#(what)}]"# }
    set("network.edge_link_factor", "1")
    set("failures", "[]")
    if platform.vendors.count > 1 {
      set("cdn.providers.1.capacity", platform.vendors[1].share == 0.4 ? "2500Mbit/s" : "1200Mbit/s")
      maybe("cdn.steering.above", "0.9", chance: 0.3)
    }
    guard !has("cdn.edge.owned") else { return }
    switch stream.below(7) {
    case 0: set("network.edge_link_factor", "0.1", "0.15", "0.22")
    case 1:
      set("network.shared_links", #"[{"name":"ring","regions":["north"],"capacity":"\#(pick(["2", "3"]))Gbit/s"}]"#)
    case 2: set("failures", failure(#""edge-link","which":[0,1],"remaining":\#(pick(["0.03", "0.12"]))"#))
    case 3:
      set("network.edge_link_factor", "0.25", "1")
      set("cdn.steering.ttl", "10s", "60s")
      set("failures", failure(#""edge-site","which":\#(pick(["[1]", "[0,2]"]))"#))
    case 4:
      set("cdn.edge.sites.0.link", "1500Mbit/s")
      set("cdn.steering.above", "0.7", "0.9")
    case 5:
      set("network.edge_link_factor", "0.15", "0.22")
      if platform.vendors.isEmpty {
        set("cdn.providers", #"[{"name":"acme","contracts":[{"per_gb":[{"price":0.02}]}]}]"#)
      }
      set("cdn.overflow", #"{"above":0.85}"#, #"{"above":0.7,"of":"platform"}"#)
    default:
      set("cdn.hot_titles.share", "0.1", "0.4")
      maybe("network.edge_link_factor", "0.1", chance: 0.4)
    }
  }

  /// The caches fetch a few Gbit/s.
  fileprivate mutating func drawUpstream() {
    if maybe("viewers.patience.return_share", "0.5", "0.9", chance: 0.5) {
      maybe("viewers.patience.return_delay", "20s", "3min", chance: 0.5)
    }
    if stream.chance(0.5) {
      let what = pick(failures.filter { !$0.hasPrefix(#""edge"#) && !$0.hasPrefix(#""provider"#) })
      set("failures", #"[{"at":"20:12","duration":"4min","what":\#(what)}]"#)
    }
    guard maybe("network.origin_link", "500Mbit/s", "1500Mbit/s", chance: 0.5) else { return }
    if platform.regionalCaches > 0 { maybe("cdn.regional.link", "1500Mbit/s", chance: 0.5) }
    // The reference then runs in exact mode, whose history is not sampled.
    set("cdn.history", "1h")
  }

  /// Few other viewers, and a price for each GB: a percentile would hide a short event, and bill their chance peaks.
  private mutating func letEventDecideBill() {
    set("viewers.memberships", "500")
    set("cdn.prices", #"{"egress_per_gb":0.02,"midgress_per_gb":0}"#)
    set("network.shared_links", "[]")
  }
}
