import SimEngine
import TextFormats

/// A random platform for `swarm --laws` and `--agree`: up to four sites or only vendors, and some 1,500 viewers in the evening.
///
/// Its scenario plays the first quarter of an hour after 20:00, and its events outlast that. A law changes a copy, and
/// writes that to a file of its own. It has the parts that checks need to know; `OptionalKeys` draws the rest.
struct RandomPlatform {
  struct Site {
    var name: String
    var region: String
    var share: Double
  }

  struct Vendor {
    enum Contract: CaseIterable {
      case flat, tiers, commitment, percentile
    }

    var name: String
    var contract: Contract
    /// Dollars per GB, or for a percentile contract its equivalent.
    var price: Double
    var share: Double?
    /// Its capacity relative to the normal peak of the platform; `nil` if it is unlimited.
    var capacity: Double?
    /// Whether a failure of a vendor hits this one.
    var fails = false
  }

  enum Event: CaseIterable {
    case match, premiere, siteFailure, linkFailure, vendorFailure, shieldFailure
  }

  /// Empty for a platform that only buys delivery.
  var sites: [Site] = []
  /// Whether the scenario gives only the number of sites.
  var hasEqualSites = false
  var vendors: [Vendor] = []
  var event: Event?
  /// Whether live audiences are curves, and how often the match recurs.
  var hasCurves = false
  var matchEveryDays: Int?
  /// The length of its segments, which sets its requests per GB.
  var matchSegment = "2s"
  /// The key `day` of the event.
  var eventDay: String?
  /// The site that fails.
  var failing = ""
  /// Factors on the viewers and on all prices.
  var audience = 1.0
  var priceFactor = 1.0
  /// The capacity of a site's link, relative to its share of the normal peak.
  var spare: Double
  var steering: JSONValue?
  var overflow: JSONValue?
  var crossTraffic: JSONValue?
  var regionalCaches = 0
  /// The key `for_providers` of a shield; `nil` without one.
  var shieldsVendors: Bool?
  var limitsServers = false
  /// Whether the weekend is half as busy again.
  var hasWeekend = false
  var weekday = "friday"
  var line: String?
  var hasChannel = false
  var hasViewersOnDemand = true
  var hasServices = false
  /// Dollars per million requests, in the contracts of the vendors and for peering.
  var requestPrice: Double?
  /// Whether the first vendor that is not idle, or without one the origin, serves all but the hot titles.
  var routesByTitle = false
  /// Whether the slow laws are checked too.
  let checksGrowth: Bool
  let checksSearch: Bool
  /// What a comparison varies.
  private(set) var choice = ""
  /// A value of that choice as `PATH=VALUE`, which is written into the scenario.
  var applied: String?
  let seed: Int
  private let policy: String
  private let diskGB: Int
  /// Whether the edge fetches expired segments whole, and has CMCD in some keys.
  private(set) var isUntuned = false
  /// Whether `rate_factor` and `max_rate` make its ladder from a higher one.
  private var adjustsLadder = false
  private var stream: RandomStream

  static let places = [("ams", "north"), ("ber", "north"), ("mad", "south"), ("rom", "south")]
  static let (memberships, topRate) = (20_000.0, 4e6)
  /// About the peak of these members on a weekday, in bit/s.
  private static let normalPeak = 5e9

  init(seed: Int) {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "laws"))
    spare = [1.4, 1.8, 3][stream.below(3)]
    policy = ["lru", "lru", "s3fifo", "sieve", "nginx:inactive=30d,min-uses=2", "trafficserver"][stream.below(6)]
    diskGB = [400, 1_000][stream.below(2)]
    (checksGrowth, checksSearch) = (stream.chance(0.4), stream.chance(0.25))
    self.stream = stream
    self.seed = seed
    drawDelivery()
    drawDemand()
    routesByTitle = !sites.isEmpty && self.stream.chance(0.2)
    let choices =
      sites.isEmpty
      ? ["cdn.providers.1.share=0.1,0.5,0.9"]
      : ["cdn.edge.disk_factor=0.5,1,3", "network.edge_link_factor=0.5,1,2"]
        + (vendors.isEmpty ? [] : ["cdn.providers.0.share=0,0.3,0.6"])
        + (vendors.isEmpty || routesByTitle ? [] : ["cdn.edge.owned=true,false"])
    choice = pick(choices)
    drawVendorOptions()
    hasCurves = self.stream.chance(0.5)
    matchEveryDays = pick([nil, 7, 3, 1])
    eventDay = pick([nil, nil, nil, "wednesday", "saturday"])
    requestPrice = pick([nil, 0.75])
    hasServices = (event == .match || hasChannel) && self.stream.chance(0.5)
    isUntuned = !sites.isEmpty && self.stream.chance(0.1)
    adjustsLadder = self.stream.chance(0.3)
  }

  private mutating func drawVendorOptions() {
    guard !vendors.isEmpty else { return }
    if stream.chance(0.6) {
      for vendor in vendors.indices { vendors[vendor].capacity = pick([0.9, 1.5, 3]) }
    }
    vendors[0].fails = true
    shieldsVendors = pick([nil, nil, true, true, false])
    guard event == nil || event == .premiere, stream.chance(0.7) else { return }
    event = pick([.vendorFailure] + (shieldsVendors == nil ? [] : [.shieldFailure]))
  }

  private mutating func pick<Value>(_ values: [Value]) -> Value { values[stream.below(values.count)] }

  private mutating func drawVendor(_ name: String, share: Double?) {
    let contract = pick(Vendor.Contract.allCases + [.flat])
    vendors.append(Vendor(name: name, contract: contract, price: pick([0.002, 0.005, 0.012]), share: share))
  }

  private mutating func drawDelivery() {
    guard stream.chance(0.85) else {
      drawVendor("acme", share: nil)
      drawVendor("bolt", share: pick([0.2, 0.4]))
      return
    }
    hasEqualSites = stream.chance(0.3)
    for (name, region) in Self.places.prefix(pick([1, 2, 3, 3, 4, 4])) {
      sites.append(Site(name: name, region: region, share: hasEqualSites ? 1 : pick([1, 2, 3])))
    }
    if sites.count > 1, stream.chance(0.75) {
      steering = pick([[:], ["candidates": 1], ["candidates": 3, "ttl": "20s"], ["by": "manifest", "above": 0.9]])
    }
    if stream.chance(0.5) {
      drawVendor("acme", share: pick([nil, nil, 0.25]))
      overflow = pick([nil, [:], ["above": 0.7], ["share": 0.2], ["above": 0.8, "of": "platform"]])
    }
    crossTraffic = stream.chance(0.15) ? ["share": 0.2] : nil
    regionalCaches = min(sites.count, pick([0, 0, 0, 1, 2]))
    limitsServers = stream.chance(0.3)
  }

  private mutating func drawDemand() {
    hasWeekend = stream.chance(0.45)
    weekday = pick(["tuesday", "saturday", "saturday", "sunday"])
    line = pick([nil, nil, nil, "fixed", "mobile"])
    hasChannel = stream.chance(0.12)
    guard stream.chance(0.7) else { return }
    event = pick([.match, .match, .premiere] + (sites.count > 1 ? [.siteFailure, .siteFailure, .linkFailure] : []))
    failing = sites.isEmpty ? "" : pick(sites).name
  }

  /// Words for what was drawn.
  var summary: String {
    let features: [(Bool, String)] = [
      (!sites.isEmpty, "\(sites.count) \(hasEqualSites ? "equal " : "")\(sites.count == 1 ? "site" : "sites")"),
      (!vendors.isEmpty, vendors.count == 1 ? "a vendor" : "\(vendors.count) vendors"), (steering != nil, "steering"),
      (overflow != nil, "overflow"), (regionalCaches > 0, "regional caches"), (event == .match, "a match"),
      (event == .premiere, "a premiere"), (!failures.isEmpty, "a failure"), (limitsVendors, "reserved capacity"),
      (shieldsVendors != nil, "a shield"), (routesByTitle, "hot titles"), (hasServices, "services"),
      (requestPrice != nil, "request fees"), (event != nil && eventDay != nil, "a day of its own"),
    ]
    return features.filter(\.0).map(\.1).joined(separator: ", ")
  }

  var limitsVendors: Bool { vendors.contains { $0.capacity != nil } }

  /// Whether a site or its link fails.
  var hasFailure: Bool { event == .siteFailure || event == .linkFailure }

  func with(_ change: (inout Self) -> Void) -> Self {
    var copy = self
    change(&copy)
    return copy
  }

  /// The same platform with links that no audience fills, and without overflow.
  var ample: Self { with { ($0.overflow, $0.spare) = (nil, 10) } }

  /// The live viewers alone, at one vendor with a flat price of a cent per GB.
  var liveOnly: Self {
    with {
      ($0.sites, $0.hasChannel, $0.steering, $0.overflow, $0.regionalCaches) = ([], false, nil, nil, 0)
      ($0.hasViewersOnDemand, $0.requestPrice, $0.event) = (false, nil, .match)
      $0.vendors = [Vendor(name: "acme", contract: .flat, price: 0.01, share: nil)]
    }
  }

  /// A site's name in the results.
  func name(ofSite number: Int) -> String { hasEqualSites ? "edge-\(number)" : sites[number].name }

  // MARK: - The scenario

  private static func object(_ members: KeyValuePairs<String, JSONValue?>) -> JSONValue {
    .object(members.compactMap { key, value in value.map { JSONValue.Member(key, $0) } })
  }

  private func count(_ number: Double) -> JSONValue { .integer(Int64((number * audience).rounded(.up))) }
  private func dollars(_ price: Double) -> JSONValue { .number(price * priceFactor) }
  private static func rate(_ bitsPerSecond: Double) -> JSONValue { .text("\(Int(bitsPerSecond / 1e6))Mbit/s") }

  private func link(of site: Site) -> JSONValue {
    Self.rate(Self.normalPeak * (hasWeekend ? 1.5 : 1) * spare * site.share / sites.reduce(0) { $0 + $1.share })
  }

  private var day: JSONValue? { eventDay.map { .text($0) } }

  var scenario: JSONValue {
    let network = Self.object([
      "edge_link": sites.first.map(link), "origin_link": "20Gbit/s", "cross_traffic": crossTraffic,
    ])
    var catalog: JSONValue = [
      "titles": 500, "lengths": [["share": 1, "mean": "45min"]], "manifest": "none",
      "rungs": ["800kbit/s", "2Mbit/s", Self.rate(Self.topRate)],
    ]
    if adjustsLadder {
      catalog["rungs"] = ["1600kbit/s", "4Mbit/s", Self.rate(2 * Self.topRate), Self.rate(3 * Self.topRate)]
      catalog["rate_factor"] = 0.5
      catalog["max_rate"] = Self.rate(Self.topRate)
    }
    let drawn = Self.object([
      "name": "laws", "fidelity": "fast", "start": "19:55", "weekday": .text(weekday), "duration": "20min",
      "warmup": "5min", "catalog": catalog, "viewers": viewers, "live": live, "network": network, "cdn": cdn,
      "failures": .array(failures), "services": hasServices ? [:] : nil,
      // Stated figures must change no result.
      "today": hasServices ? ["traffic": "900TB", "bill": 9_000] : nil,
    ])
    guard let words = applied?.split(separator: "="), words.count == 2 else { return drawn }
    let value: JSONValue =
      Double(words[1]).map { .number($0) } ?? (words[1] == "null" ? .null : .flag(words[1] == "true"))
    return Self.setting(words[0].split(separator: ".")[...], to: value, in: drawn)
  }

  private static func setting(_ path: ArraySlice<Substring>, to value: JSONValue, in group: JSONValue?) -> JSONValue {
    guard let key = path.first.map(String.init) else { return value }
    if case .array(var items)? = group, let index = Int(key) {
      items[index] = setting(path.dropFirst(), to: value, in: items[index])
      return .array(items)
    }
    let member = JSONValue.Member(key, setting(path.dropFirst(), to: value, in: group?[key]))
    guard case .object(let members)? = group else { return .object([member]) }
    return .object(members.filter { $0.key != key } + [member])
  }

  private var viewers: JSONValue {
    let access: JSONValue = [
      ["share": 1, "rate": "3Mbit/s"], Self.object(["share": 4, "rate": "40Mbit/s", "line": line.map { .text($0) }]),
    ]
    let premiere = Self.object([
      "at": "20:05", "day": day, "sessions": count(2_000), "rise": "20min", "fall": "30min", "length": "90min",
    ])
    return Self.object([
      "memberships": count(hasViewersOnDemand ? Self.memberships : 0), "earlier": "2h", "sample_rate": 4,
      "access": access,
      "diurnal": [6, 4, 2, 1, 1, 1, 2, 3, 3, 4, 5, 6, 7, 7, 7, 8, 9, 11, 14, 18, 20, 20, 17, 11],
      "weekly": hasWeekend ? [1, 1, 1, 1, 1, 1.5, 1.5] : nil, "premiere": event == .premiere ? premiere : nil,
    ])
  }

  private var live: JSONValue {
    var match: JSONValue = [
      "name": "match", "start": "20:05", "length": "2h", "segment": .text(matchSegment),
      "audience": ["viewers": count(1_500), "rise": "20min", "fall": "20min"],
    ]
    var channel: JSONValue = ["name": "news", "audience": ["viewers": count(300), "drop_out": 0]]
    func curve(_ points: [(String, Double)]) -> JSONValue {
      .array(points.map { ["at": .text($0), "viewers": .number($1)] })
    }
    if hasCurves {
      let game = curve([("20:05", 0), ("20:40", 90), ("20:55", 90), ("20:57", 50), ("21:15", 100)])
      match["audience"] = ["viewers": count(1_500), "curve": game]
      let day = curve([("04:00", 10), ("20:30", 100), ("23:00", 40)])
      channel["audience"] = ["viewers": count(300), "curve": day, "stay": "40min"]
    }
    if let matchEveryDays { match["every"] = .text("\(matchEveryDays)d") }
    if let day { match["day"] = day }
    return .array((event == .match ? [match] : []) + (hasChannel ? [channel] : []))
  }

  private var failures: [JSONValue] {
    if event == .shieldFailure, shieldsVendors != nil {
      return [Self.object(["at": "20:05", "day": day, "duration": "3h", "what": "shield"])]
    }
    if event == .vendorFailure, let name = vendors.first(where: \.fails)?.name {
      return [Self.object(["at": "20:05", "day": day, "duration": "3h", "what": "provider", "which": [.text(name)]])]
    }
    guard hasFailure, let number = sites.firstIndex(where: { $0.name == failing }) else { return [] }
    return [
      Self.object([
        "at": "20:05", "day": day, "duration": "3h", "what": event == .siteFailure ? "edge-site" : "edge-link",
        "which": [.text(name(ofSite: number))], "remaining": event == .linkFailure ? 0.5 : nil,
      ])
    ]
  }

  private var cdn: JSONValue {
    let listed: [JSONValue] = sites.map {
      ["name": .text($0.name), "region": .text($0.region), "share": .number($0.share), "link": link(of: $0)]
    }
    let edge = Self.object([
      "sites": hasEqualSites || sites.isEmpty ? .integer(Int64(sites.count)) : .array(listed),
      "disk": .text("\(diskGB)GB"), "policy": .text(policy), "server_throughput": limitsServers ? "4Gbit/s" : nil,
      "servers": limitsServers ? 2 : nil, "ttl": isUntuned ? "6h" : nil, "revalidate": isUntuned ? false : nil,
      "session_keys": isUntuned ? ["cmcd": 0.1] : nil,
    ])
    let regional: JSONValue = ["count": .integer(Int64(regionalCaches)), "disk": "1TB", "link": "10Gbit/s"]
    let owned: JSONValue = [
      "edge_server": dollars(9_000), "regional_server": dollars(9_000), "server_month": dollars(200),
      "disk_per_tb": dollars(150), "port_per_gbps": dollars(20), "sites_month": dollars(300),
      "peering": Self.object(["per_mbps": dollars(0.1), "per_million_requests": requestPrice.map(dollars)]),
      "backbone": ["per_mbps": dollars(0.1)],
      "transit": ["per_mbps": dollars(0.15)],
    ]
    let prices: JSONValue = [
      "egress_per_gb": dollars(0.001), "midgress_per_gb": 0, "fill_per_gb": 0, "disk_write_per_gb": 0, "owned": owned,
    ]
    let hotTitles: JSONValue = ["share": 0.3, "rest": .text(vendors.first { $0.share != 0 }?.name ?? "origin")]
    return Self.object([
      "sample_rate": 97, "hot_titles": routesByTitle && !sites.isEmpty ? hotTitles : nil,
      "history": "1d", "edge": edge, "regional": regionalCaches > 0 ? regional : nil, "steering": steering,
      "shield": shieldsVendors.map { ["disk": "1TB", "link": "10Gbit/s", "for_providers": .flag($0)] },
      "providers": .array(vendors.map(provider)), "overflow": overflow, "prices": prices,
      "capacity": ["port_sizes": ["100Mbit/s", "1Gbit/s", "10Gbit/s"]],
    ])
  }

  private func provider(_ vendor: Vendor) -> JSONValue {
    let price: JSONValue = ["price": dollars(vendor.price)]
    var contract: JSONValue =
      switch vendor.contract {
      case .flat: ["per_gb": [price]]
      case .tiers: ["per_gb": [price, ["above": "100TB", "price": dollars(vendor.price / 2)]]]
      case .commitment: ["per_gb": [price], "commitment": "150TB"]
      case .percentile: ["per_mbps": dollars(vendor.price * 125)]
      }
    if let requestPrice { contract["per_million_requests"] = dollars(requestPrice) }
    return Self.object([
      "name": .text(vendor.name), "share": vendor.share.map { .number($0) }, "contracts": [contract],
      "capacity": vendor.capacity.map { Self.rate(Self.normalPeak * (hasWeekend ? 1.5 : 1) * $0) },
      "capacity_per_gbps": vendor.capacity.map { _ in dollars(30) },
    ])
  }
}
