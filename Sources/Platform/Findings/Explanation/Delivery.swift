import CDNModel
import PlatformCore
import PlatformRunners
import Scenarios
import SimEngine

/// What the viewers download, and from where.
///
/// Rows that are compared with a run speak of the slice that it simulates: a regional cache of a slice has its share of
/// the disk, but the same titles to store, so that it misses more than the whole one would.
struct Delivery {
  private(set) var rows: [ExplanationRow]
  /// What the caches of the simulated slice come to.
  let tiers: TierCourses

  init(scenario: Scenario, pilot: PilotTraffic, audience: Audience, demand: MediaDemand) {
    let catalog = demand.catalog
    let pieces = demand.pieces
    let sent = (pilot.onDemand + pilot.live) * pilot.wireFactor
    let downloading = demand.downloading(audience)
    let (own, vendorMisses) = Self.sharesOfDelivery(scenario)
    let egress = sent * own
    let atEdge = own < 1 ? " x the share of the own sites" : ""
    let scale = PlatformScale(scenario: scenario)
    let edgeBytes = Double(scenario.cdn.edge.typicalDiskBytes)
    let edge = CheEstimate(
      pieces, clients: .init(asked: pieces.asked, count: 1, keepSince: nil), capacity: edgeBytes,
      start: scenario.cdn.edge.cache.prefill == .popular ? pieces.filling(edgeBytes, skipping: 0) : [],
      observedFrom: scenario.warmup.seconds)
    let slice = TierCourses(scenario: scenario, scale: scale, pieces: pieces, edge: edge)
    tiers = slice
    let titles = (0..<catalog.titleCount).filter(catalog.isKnownAtStart)
    let hours = titles.reduce(0.0) {
      $0 + catalog.length(ofTitle: $1).seconds / 3_600
    }
    let ladder =
      titles.reduce(0.0) { $0 + Double(catalog.originBytes(ofTitle: $1)) } * 8 / (hours * 3_600)
    rows = [
      ExplanationRow(
        "bitrate", "kbit/s", pilot.videoRate / 1_000,
        "mean of a sample of the sessions, by the playback templates of a run",
        source: .init("player", "mean_bitrate_kbps", per: .none),
        caution: "players choose lower bit rates on full links and after slow misses"),
      ExplanationRow(
        "segment_requests", "1/s", downloading * own / demand.segmentS,
        "(concurrency + sessions x early exit share x buffer) / segment length" + atEdge,
        source: .init("cdn", "requests", per: .shareAndTime),
        caution: "short views discard less than a whole buffer; abandoned downloads are requested twice"),
      ExplanationRow(
        "egress", "Gbit/s", egress / 1e9,
        "the traffic of that sample with audio and headers, scaled to all sessions" + atEdge,
        source: .init("network", "edge_gbps", per: .share),
        caution: scenario.cdn.overflow == nil ? "" : "what overflows to a vendor is not subtracted"),
      ExplanationRow(
        "edge_links", "", egress / Self.meanLink(scenario) / 0.8,
        "egress / (80 % of one site's link); the scenario has \(scenario.cdn.edge.sites) sites"),
      ExplanationRow(
        "hit_ratio", "", slice.edgeHit,
        "LRU from the prefill through cdn.history: requested within the characteristic time, or prefilled and not "
          + "yet evicted",
        source: .init("cdn", "byte_hit_ratio", per: .none),
        caution: "policies other than LRU; players request lower renditions; cache failures"),
      ExplanationRow(
        "storage", "TB", hours * 3_600 * ladder / 8 / 1e12,
        "\(Int(hours.rounded())) h of titles x sum of the ladder (\(Int(ladder / 1_000)) kbit/s), "
          + (catalog.codecRates.count == 1 ? "one codec" : "\(catalog.codecRates.count) codecs")),
    ]
    if let row = Self.overflow(scenario, egress: sent) { rows.insert(row, at: 4) }
    if let row = Self.fullestLink(scenario, egress: sent) { rows.insert(row, at: 4) }
    rows.insert(
      contentsOf: Self.tierRows(
        scenario, scale, egress: pilot.onDemand * own, vendorMisses: pilot.onDemand * vendorMisses, slice: slice,
        pieces: pieces,
        edge: edge),
      at: rows.count - 1)
    if !scenario.cdn.edge.ownsSites {
      rows.removeAll {
        ["segment_requests", "egress", "edge_links", "fullest_edge_link", "hit_ratio"].contains($0.quantity)
      }
    }
    if scenario.cdn.shieldsProviders, let index = rows.firstIndex(where: { $0.quantity == "origin_traffic" }) {
      rows[index].formula += "; at most, because the shield serves some of these"
      rows[index].source = nil
    }
    guard scenario.titleRouting != nil else { return }
    for index in rows.indices where !["bitrate", "storage"].contains(rows[index].quantity) {
      rows[index].formula += "; with every title on the edge, without cdn.hot_titles"
      rows[index].source = nil
    }
  }

  /// The shares of all traffic that the own sites deliver, and that providers with a share fetch from the origin.
  private static func sharesOfDelivery(_ scenario: Scenario) -> (own: Double, vendorMisses: Double) {
    let (points, shares) = (scenario.providerPoints, scenario.cdn.edge.siteShares)
    let sites = 0..<max(1, scenario.cdn.edge.listed.count)
    let all = sites.reduce(0) { $0 + shares[$1] }
    var (own, misses) = (1.0, 0.0)
    for site in sites {
      for (point, share) in scenario.providerShares(ofSite: site) {
        own -= shares[site] / all * share
        misses += shares[site] / all * share * (1 - points[point].provider.hitRatio)
      }
    }
    return (own < 1e-9 ? 0 : own, misses)
  }

  /// Capacity of an edge link, on average [bit/s].
  private static func meanLink(_ scenario: Scenario) -> Double {
    let listed = scenario.cdn.edge.listed
    guard !listed.isEmpty else { return Double(scenario.edgeBitsPerSecond(ofSite: 0)) }
    return listed.indices.reduce(0) { $0 + Double(scenario.edgeBitsPerSecond(ofSite: $1)) } / Double(listed.count)
  }

  /// The site whose link is fullest, where sites are unlike.
  private static func fullestLink(_ scenario: Scenario, egress: Double) -> ExplanationRow? {
    let edge = scenario.cdn.edge
    let shares = edge.siteShares
    // Viewers of a site come by the clock of its region.
    let (from, to) = (scenario.warmup.seconds, scenario.duration.seconds)
    let arrivals = edge.listed.indices.map { site in
      let regular = ArrivalRates(scenario: scenario, ofSite: site, share: shares[site]).regular
      return regular.expectedArrivals(until: to) - regular.expectedArrivals(until: from)
    }
    let all = arrivals.reduce(0, +)
    guard all > 0 else { return nil }
    let uses = edge.listed.indices.map { site in
      arrivals[site] / all * egress * (1 - scenario.providerShares(ofSite: site).reduce(0) { $0 + $1.share })
        / Double(scenario.edgeBitsPerSecond(ofSite: site))
    }
    guard let most = uses.max(), let site = uses.firstIndex(of: most), most > (uses.min() ?? most) else { return nil }
    return ExplanationRow(
      "fullest_edge_link", "", most, "egress x the share of \(edge.name(ofSite: site)) / its link",
      source: .init("network", "edge_utilisation", entity: edge.name(ofSite: site), per: .none))
  }

  /// What goes to another provider, where one takes what sites have no room for.
  private static func overflow(_ scenario: Scenario, egress: Double) -> ExplanationRow? {
    guard scenario.cdn.overflow != nil || scenario.cdn.providers.contains(where: \.takesShare) else { return nil }
    let overflow = scenario.cdn.overflow ?? OverflowSettings()
    let sites = scenario.cdn.edge.sites
    let shares = scenario.cdn.edge.siteShares
    let loads = (0..<min(sites, 100_000)).map { site in
      (
        rate: shares[site] * egress / Double(sites),
        limit: overflow.above * Double(scenario.edgeBitsPerSecond(ofSite: site)),
        mayGo: scenario.overflowPoint(ofSite: site) != nil,
        fixed: scenario.providerShares(ofSite: site).reduce(0.0) { $0 + $1.share }
      )
    }
    let (rate, limit) = loads.reduce((0.0, 0.0)) { ($0.0 + $1.rate, $0.1 + $1.limit) }
    let beyond =
      overflow.of == .platform
      ? max(0, rate - limit) : loads.reduce(0) { $0 + ($1.mayGo ? max(0, $1.rate - $1.limit) : 0) }
    return ExplanationRow(
      "overflow", "Gbit/s", max(beyond, loads.reduce(0) { $0 + $1.fixed * $1.rate }) / 1e9,
      "load above 'cdn.overflow.above', or the shares of the vendors",
      source: .init("cdn", "provider_gbps", per: .share),
      caution: "follows the peak, not the mean, and includes the traffic of failed sites")
  }

  /// The caches above the edge and the origin, as the slice has them and, where that differs, as the platform has.
  private static func tierRows(
    _ scenario: Scenario, _ scale: PlatformScale, egress: Double, vendorMisses: Double, slice: TierCourses,
    pieces: FilePieces,
    edge: CheEstimate
  ) -> [ExplanationRow] {
    let caution =
      "rarely played renditions miss most, and these depend on the player; coalesced fetches"
    let path =
      "egress on demand, without headers, x (1 - hit ratio)"
      + (slice.regionalHit == nil ? "" : " x (1 - regional hit ratio)")
      + (vendorMisses > 0 ? " + the misses of the vendors" : "")
    var rows: [ExplanationRow] = []
    let map = RegionalMap(scenario: scenario)
    let share = (0..<map.kept).reduce(0.0) { $0 + scenario.keptShare(of: map.sites(of: $1)) } / Double(max(1, map.kept))
    if let hit = slice.regionalHit {
      rows.append(
        ExplanationRow(
          "regional_hit_ratio", "", hit,
          "the same model for a regional cache, on the misses of its sites"
            + (share < 1 ? "; in the subset, with \(Int((share * 100).rounded())) % of its sites" : ""),
          source: .init("regional", "regional_byte_hit_ratio", per: .none), caution: caution))
    }
    rows.append(
      ExplanationRow(
        "origin_traffic", "Gbit/s", (egress * slice.originShare + vendorMisses) / 1e9,
        path + (slice.regionalHit != nil && share < 1 ? ", for the subset, divided by the kept share" : ""),
        source: .init("origin", "origin_gbps", per: .share),
        caution: caution + "; a full origin link makes players request less"))
    guard slice.regionalHit != nil, share < 1 else { return rows }
    var all = scenario
    all.scale.fraction = 1
    let whole = TierCourses(scenario: all, scale: PlatformScale(scenario: all), pieces: pieces, edge: edge)
    rows.append(
      ExplanationRow(
        "regional_hit_ratio_whole", "", whole.regionalHit ?? 0, "the same at scale.fraction 1"))
    rows.append(
      ExplanationRow(
        "origin_traffic_whole", "Gbit/s", (egress * whole.originShare + vendorMisses) / 1e9,
        "the same at scale.fraction 1"))
    return rows
  }
}
