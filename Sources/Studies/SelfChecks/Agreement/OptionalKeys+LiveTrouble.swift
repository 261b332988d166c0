import SimEngine

extension OptionalKeys {
  /// A live channel with one kind of trouble, at sites whose backhauls may be full; short enough for exact mode.
  mutating func drawLiveTrouble() {
    settings += ["duration=16min", "warmup=2min", "cdn.history=0s", "failures=[]", "network.edge_link_factor=4"]
    set(
      "live",
      #"[{"name":"match","audience":{"viewers":\#(pick(["2000", "4000"])),"#
        + #""curve":[{"at":"19:00","viewers":1},{"at":"22:00","viewers":1}]}}]"#)
    maybe("live.0.latency", "4s", "12s", "30s", chance: 0.6)
    let ownsSites = !has("cdn.edge.owned")
    // A site fetches some hundred Mbit/s.
    if ownsSites, !maybe("cdn.edge.sites.0.backhaul", "300Mbit/s", chance: 0.3) {
      set("network.backhaul_link", "400Mbit/s", "800Mbit/s", "10Gbit/s")
    }
    var failures = [#""origin""#, #""origin","remaining":0.5"#, #""origin-link""#, #""encoder""#]
    if ownsSites { failures += [#""edge-server","servers":[0]"#, #""edge-cache","which":[0],"remaining":0.5"#] }
    if ownsSites, platform.regionalCaches > 0 { failures.append(#""regional-cache","which":[0]"#) }
    if platform.shieldsVendors != nil { failures.append(#""shield""#) }
    switch stream.below(8) {
    case 0: set("live.0.advertising", #"{"breaks":[{"at":"20:08","length":"2min"}]}"#)
    case 1: settings += ["live.0.too_early=refused", "live.0.clock_error=500ms"]
    case 2: set("network.origin_link", "500Mbit/s", "1500Mbit/s")
    default:
      set("failures", #"[{"at":"20:08","duration":"\#(pick(["20s", "1min", "3min"]))","what":\#(pick(failures))}]"#)
    }
  }
}
