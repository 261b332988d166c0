import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Something of a platform that `what-if --outage` and `runbook` can fail by its name.
struct FailurePart {
  let name: String
  /// The name in a sentence: `north`, `the origin`.
  let words: String
  let failure: any FailureKind.Type
  /// Its number among those of its kind; a region has those of its sites.
  let numbers: [Int]
  /// The link that carries its traffic; the platform stands for an encoder and a service.
  let link: MonthLoad.Part
  var isRegion = false

  var target: Fault.Target { failure.target }
  var isTier: Bool { target == .shield || target == .regionalCache }

  /// The mean session on a platform that is only live, for the rate at which sessions start.
  private static let liveSessionS = 3_600.0

  private static let kinds: [(failure: any FailureKind.Type, link: PlatformLink.Kind?)] = [
    (EdgeSiteFailure.self, .edge), (ProviderFailure.self, .provider), (RegionalCacheFailure.self, .regional),
    (ShieldFailure.self, .shield), (OriginFailure.self, .origin), (EncoderFailure.self, nil),
    (GatewayFailure.self, nil), (RelationalPrimaryFailure.self, nil), (StoreNodeFailure.self, nil),
    (SearchShardFailure.self, nil),
  ]

  /// All parts of a scenario; the first node or shard stands for a service that has several.
  ///
  /// A part whose name is taken gets a suffix, such as `west-sites` for a region with a regional cache of its name.
  static func all(in scenario: Scenario) -> [FailurePart] {
    var taken: Set<String> = []
    func unique(_ name: String, suffix: String) -> String {
      taken.insert(name).inserted ? name : "\(name)-\(suffix)"
    }
    var parts: [FailurePart] = []
    for (failure, link) in kinds where scenario.cdn.edge.ownsSites || !failure.victims.needOwnSites {
      let victims = failure.victims
      for number in 0..<min(victims.count(scenario), victims.name == nil ? 1 : .max) {
        let name = victims.name?(scenario, number) ?? failure.name
        let unnamed = "the \(failure.name.replacing("-", with: " "))"
        let words = failure.target == .encoder ? "the encoder of \(name)" : victims.name == nil ? unnamed : name
        parts.append(
          FailurePart(
            name: unique(name, suffix: failure.name), words: words, failure: failure, numbers: [number],
            link: link.map { MonthLoad.Part($0, name) } ?? MonthLoad.Part()))
      }
    }
    let edge = scenario.cdn.edge
    let sites = 0..<(edge.ownsSites ? edge.sites : 0)
    let regions = Dictionary(grouping: sites, by: scenario.region(ofSite:))
    let shares = edge.siteShares
    for region in sites.map(scenario.region(ofSite:)).withoutRepeats where !region.isEmpty && regions.count > 1 {
      let members = regions[region] ?? []
      let largest = members.max { shares[$0] < shares[$1] } ?? 0
      parts.append(
        FailurePart(
          name: unique(region, suffix: "sites"), words: "the sites of \(region)", failure: EdgeSiteFailure.self,
          numbers: members, link: MonthLoad.Part(.edge, edge.name(ofSite: largest)), isRegion: true))
    }
    return parts
  }

  /// What `--outage all` fails.
  static func allSites(of scenario: Scenario) -> FailurePart {
    FailurePart(
      name: "all", words: "all sites", failure: EdgeSiteFailure.self, numbers: [], link: MonthLoad.Part(.edge, "all"))
  }

  /// The value of `which` in its failures and its drains; `nil` if that key is left out.
  func which(in scenario: Scenario) -> JSONValue? {
    guard let name = failure.victims.name, !numbers.isEmpty else { return nil }
    return .array(numbers.map { .text(name(scenario, $0)) })
  }

  /// Whether a slice has all of it.
  func isSimulated(in scenario: Scenario) -> Bool {
    let simulated = failure.victims.simulated?(scenario) ?? .max
    return numbers.allSatisfy { $0 < simulated }
  }

  /// How much depends on it over the month: its traffic, its channel's viewers, or for a service the session starts.
  func exposure(in load: MonthLoad, _ column: MonthLoad.Column, of scenario: Scenario) -> RateSeries {
    let traffic = load.series(column, of: link)
    if target.isService { return Self.sessionStarts(traffic, of: scenario) }
    guard target == .encoder else { return traffic }
    let channel = scenario.live[numbers[0]]
    let onAir = scenario.timeOnAir(of: channel)
    let curve = AudienceCurve(of: channel, in: scenario)
    let rates = zip(traffic.periods, traffic.rates).map { period, rate -> Double in
      let shown = period.clamped(to: onAir.begins..<onAir.ends)
      guard shown == period else { return 0 }
      return curve.map { $0.watchedS(in: period) / period.seconds } ?? rate
    }
    return RateSeries(periods: traffic.periods, rates: rates)
  }

  /// Sessions start to make the traffic rise, and to replace those that end.
  private static func sessionStarts(_ traffic: RateSeries, of scenario: Scenario) -> RateSeries {
    let sessionS = scenario.sessionsPerDay > 0 ? scenario.regularSessionS : liveSessionS
    let rates = traffic.rates.indices.map { index -> Double in
      let before = traffic.rates[max(0, index - 1)]
      let after = traffic.rates[min(traffic.rates.count - 1, index + 1)]
      return max(0, after - before) / (2 * traffic.periods[index].seconds) + traffic.rates[index] / sessionS
    }
    return RateSeries(periods: traffic.periods, rates: rates)
  }
}
