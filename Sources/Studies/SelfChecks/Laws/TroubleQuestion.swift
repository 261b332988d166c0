import SimEngine
import TextFormats

/// A random question about remedies: a small platform with at least two places, up to three failures, and a drain.
///
/// The platform may be live or on demand, have own sites, vendors or both, a standing action and health checks,
/// and be a slice.
struct TroubleQuestion {
  let platform: RandomPlatform
  let settings: [String]
  /// The first fails in every question, and is the one to drain.
  let places: [String]
  /// Values of `--outage`; the first two overlap, and a third comes later.
  let outages: [String]
  /// A millisecond of delay, during the other failures or after them.
  let harmlessOutage: String
  /// The shares of the sites and of the viewers that are simulated.
  let siteFraction: Double
  let viewerFraction: Double
  /// The factor on the links with which a lost place makes others fill up; in half of the questions, 1.
  let linkFactor: Double
  private let trial: LawTrial

  /// About 150 viewers on demand, and as many live.
  private static let audience = 0.1

  /// The settings without the standing action and the checks.
  var plainSettings: [String] { settings.filter { !$0.hasPrefix("actions=") && !$0.hasPrefix("cdn.steering.") } }

  /// The key `what` of a failure of the first place.
  var kindOfPlace: String { platform.vendors.contains { $0.name == places[0] } ? "provider" : "edge-site" }

  var drain: [String] { ["--split", "\(places[0])=0:at=20:21"] }
  /// It outlasts all failures.
  var cap: [String] { ["--top-rung", "2Mbps:at=20:21,for=1h"] }

  init(_ trial: LawTrial) {
    let key = StreamKey(seed: UInt64(trial.platform.seed), replication: 0, entity: "swarm", purpose: "drill")
    var stream = RandomStream(key)
    func pick<Value>(_ values: Value...) -> Value { values[stream.below(values.count)] }
    siteFraction = pick(1, 1, 1, 0.5)
    viewerFraction = pick(1, 1, 1, 0.5)
    linkFactor = pick(1, Self.audience)
    let event: RandomPlatform.Event? = pick(nil, .match)
    let audience = Self.audience / siteFraction / viewerFraction
    let platform = Self.platform(like: trial.platform, event: event, audience: audience, isSliced: siteFraction < 1)
    let sites = platform.sites.indices.prefix(siteFraction < 1 ? 2 : .max).map(platform.name(ofSite:))
    let vendors = platform.vendors.map(\.name)
    places = pick(sites + vendors, platform.vendors.first?.share == nil ? sites + vendors : vendors + sites)

    var settings = [
      "scale.fraction=\(siteFraction)", "scale.viewers=\(viewerFraction)",
      "viewers.patience.return_share=\(pick(0, 0.6))", "player.abr=\(pick("media3", "dash.js", "hls.js", "shaka"))",
    ]
    if event != nil { settings.append("live.0.length=45min") }
    let standing = pick(nil, #""max_rate":"3Mbit/s""#, sites.count > 2 ? #""which":["\#(sites[2])"],"share":0"# : nil)
    if let standing {
      settings.append(#"actions=[{"at":"20:15","day":"\#(platform.weekday)","duration":"30min",\#(standing)}]"#)
    }
    let day = "on=\(platform.weekday)"
    let all = [
      "\(places[0]):\(pick("slow=8s,", "slow=15s,", "errors=70%,", ""))at=20:20,for=5min,\(day)",
      "\(pick("origin:errors=30%", "\(places[1]):slow=1s")),at=20:23,for=3min,\(day)",
      "\(pick("origin", places[1])):at=20:40,for=30s,\(day)",
    ]
    outages = Array(all.prefix(pick(1, 1, 2, 3)))
    harmlessOutage = "\(pick("origin", places[1])):slow=1ms,at=\(pick("20:20", "20:24", "20:34")),for=3min,\(day)"
    let checks = pick([], [], ["max_delay=2s"], ["max_delay=2s", "max_errors=50%", "hold=2min"])
    settings += checks.map { "cdn.steering.\($0)" }
    self.platform = platform
    self.settings = settings
    self.trial = trial
  }

  private static func platform(
    like drawn: RandomPlatform, event: RandomPlatform.Event?, audience: Double, isSliced: Bool
  ) -> RandomPlatform {
    var platform = drawn
    platform.event = event
    platform.eventDay = drawn.weekday
    platform.audience = audience
    platform.matchEveryDays = nil
    platform.matchSegment = "6s"
    platform.hasCurves = false
    platform.hasChannel = false
    platform.hasServices = false
    platform.steering = drawn.steering ?? [:]
    if isSliced {
      platform.sites = RandomPlatform.places.map { RandomPlatform.Site(name: $0, region: $1, share: 1) }
      platform.hasEqualSites = true
      platform.regionalCaches = 0
    } else if drawn.sites.count + drawn.vendors.count < 2 {
      platform.vendors = [RandomPlatform.Vendor(name: "acme", contract: .flat, price: 0.01, share: 0.3)]
    }
    // A drained site needs another site, or a vendor that takes its viewers.
    if platform.sites.count == 1, platform.vendors[0].share == nil { platform.overflow = platform.overflow ?? [:] }
    return platform
  }

  /// Runs `what-if` with some failures and the options of some actions.
  func ask(_ outages: [String], _ actions: [String]) throws -> CommandResults {
    let failures = outages.flatMap { ["--outage", $0] }
    return try trial.simrun("what-if", platform, set: settings, with: failures + actions)
  }
}
