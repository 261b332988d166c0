import SimEngine

extension OptionalKeys {
  /// A brownout of any part, an action, or both, on demand or with a live channel; short enough for exact mode.
  mutating func drawBrownout() {
    settings += ["duration=20min", "warmup=2min", "cdn.history=0s", "failures=[]", "network.edge_link_factor=4"]
    maybe(
      "live",
      #"[{"name":"match","audience":{"viewers":2000,"curve":[{"at":"19:00","viewers":1},{"at":"22:00","viewers":1}]}}]"#,
      chance: 0.4)
    let ownsSites = !has("cdn.edge.owned")
    var parts = [#""origin""#] + platform.vendors.map { #""provider","which":["\#($0.name)"]"# }
    if ownsSites { parts.append(#""edge-site","which":[0]"#) }
    if ownsSites, platform.regionalCaches > 0 { parts.append(#""regional-cache","which":[0]"#) }
    if platform.shieldsVendors != nil { parts.append(#""shield""#) }
    var actions = [#""max_rate":"2Mbit/s""#]
    if ownsSites, platform.steering != nil { actions.append(#""which":["\#(platform.name(ofSite: 0))"],"share":0"#) }
    if let vendor = platform.vendors.first, ownsSites || platform.vendors.count > 1 {
      actions.append(#""which":["\#(vendor.name)"],"share":0"#)
    }
    let choice = stream.below(4)
    if choice > 0 {
      let effect = pick([#""slow":"2s""#, #""slow":"5s""#, #""slow":"12s""#, #""errors":0.2"#])
      set("failures", #"[{"at":"20:08","duration":"6min","what":\#(pick(parts)),\#(effect)}]"#)
    }
    // In a brownout, the action ends with it.
    let length = choice == 0 ? #""duration":"4min","# : ""
    if choice < 2 { set("actions", #"[{"at":"20:10",\#(length)\#(pick(actions))}]"#) }
    if stream.chance(0.5), let part = parts.first(where: { $0.contains("provider") || $0.contains("edge-site") }) {
      drawFailover(from: part)
    }
  }

  /// A site or a vendor fails, and players or health checks react in one of their ways.
  private mutating func drawFailover(from part: String) {
    let effect = pick([
      #""refuses":true"#, #""refuses":true"#, #""refuses":false"#, #""errors":1"#, #""errors":0.5"#, #""slow":"12s""#,
    ])
    set("failures", #"[{"at":"20:08","duration":"4min","what":\#(part),\#(effect)}]"#)
    set("player.abr", "dash.js", "hls.js", "shaka", "media3")
    set("cdn.steering.by", "list", "list", "manifest", "dns", "session")
    maybe("cdn.steering.max_delay", "2s", chance: 0.5)
    maybe("cdn.steering.hold", "1min", chance: 0.3)
  }
}
