// Who tells viewers where to go, and when they learn of it:
//
//   failed site  see Steering+Failover.swift
//   full site    by DNS new sessions, by manifest also playing ones: with the next request (`Viewer.goesTo`)
//   provider     the titles of `cdn.hot_titles`, a share at all times, and what sites have no room for

import Scenarios
import SimEngine

/// What steering reads and changes of a viewer, who is played or a visit; see `Viewer` for the properties.
protocol Steerable {
  var name: RequestRecord.Session { get }
  var arrivedAt: SimTime { get }
  var title: Int { get }
  var displacedFrom: UInt16 { get set }
  var goesTo: UInt16 { get set }
  /// Whether it stays away from `displacedFrom`, whatever steering says.
  func avoidsPlaceThatItLeft(at now: SimTime, _ availability: Availability) -> Bool
}

/// Where viewers go whose site is lost or too full: one map for all sites.
struct Steering {
  private(set) var availability: Availability
  let siteCount: Int
  /// `nil` where no site takes the viewers of another.
  let settings: SteeringSettings?
  /// The same, or the defaults, which then time the overflow.
  let timing: SteeringSettings
  /// Whether something fails or is drained, and its viewers can be sent elsewhere.
  private(set) var failsOver: Bool
  /// What decides by load; `nil` where only a loss does, or a share at all times.
  private(set) var board: SiteLoads?
  let neighbourhood: Neighbourhood
  /// The provider for the overflow of each site, and those that take a share of its viewers at all times.
  let providers: [Int?]
  var shares: ProviderShares
  private(set) var actions: ActionSchedule
  /// By place, the periods in which the health checks drain it.
  private(set) var drainsOfChecks: [[Range<SimTime>]] = []
  let titles: TitleRouting?
  let idleProviders: ProviderRoom
  /// How much longer the round trip to each provider is.
  private let providerRoundTrips: [SimDuration]

  /// - Parameter sites: how many of them are simulated; providers come behind them.
  init(scenario: Scenario, sites: Int, titles: TitleRouting? = nil) {
    self.titles = titles
    settings = scenario.cdn.steering
    (timing, siteCount) = (settings ?? SteeringSettings(), sites)
    neighbourhood = Neighbourhood(scenario: scenario, sites: sites)
    let points = scenario.providerPoints
    providers = (0..<sites).map { site in scenario.overflowPoint(ofSite: site).map { sites + $0 } }
    providerRoundTrips = points.map(\.provider.extraRoundTrip)
    let healths =
      (0..<sites).map { scenario.health(of: .site, $0) }
      + points.map { $0.isOrigin ? Health() : scenario.health(of: .vendor, $0.number) }
    let outages = healths.map(\.outages)
    let overflow = scenario.cdn.overflow
    shares = ProviderShares(scenario, sites: sites)
    idleProviders = ProviderRoom(scenario, sites: sites)
    actions = ActionSchedule(scenario, sites: sites)
    let hasOtherPlaces = settings != nil || overflow != nil || !shares.isEmpty
    // Players that know of backups leave a place that is slow by themselves.
    let escapes = timing.by.namesBackups && healths.contains(where: \.isImpaired)
    let sitesFailOver = hasOtherPlaces && (escapes || outages.contains { !$0.isEmpty })
    let titlesFailOver = titles != nil && outages[sites...].contains { !$0.isEmpty }
    failsOver = sitesFailOver || titlesFailOver || !actions.phases.isEmpty
    let checks = HealthChecks(timing)
    let isChecked = hasOtherPlaces || titles != nil || failsOver
    let drops = healths.map { checks.drops(of: isChecked ? $0 : Health(), before: .zero + scenario.duration + .day) }
    let dropped = failsOver ? drops.map(\.ofOutages) : drops.map { _ in [] }
    availability = Availability(outages: outages, dropped: dropped, actions: actions)
    if drops.contains(where: { !$0.drains.isEmpty }) {
      drainsOfChecks = sparingLastPlaces(drops.map(\.drains))
      actions = ActionSchedule(scenario, sites: sites, drains: drainsOfChecks)
      failsOver = failsOver || !actions.phases.isEmpty
      availability = Availability(outages: outages, dropped: drops.map(\.ofOutages), actions: actions)
    }
    guard settings?.above != nil || overflow != nil || !SharedLinks(scenario: scenario).isEmpty else { return }
    var rules = SteeringPlan.Rules()
    rules.neighboursAbove = settings?.above
    rules.candidates = settings?.candidates ?? 0
    rules.providerAbove = overflow?.above
    rules.followsPlatform = overflow?.of == .platform
    if timing.prefer == .cost { rules.providerFirst = Set((0..<sites).filter(scenario.isOverflowCheaper(ofSite:))) }
    if timing.by == .manifest { rules.askingShare = min(1, timing.interval / timing.timeToLive) }
    board = SiteLoads(
      rules, neighbourhood, providers: providers, idleProviders: idleProviders, interval: timing.interval)
  }

  /// How much longer the round trip of a site's viewers is at another place.
  func extraRoundTrip(from home: Int, to place: Int) -> SimDuration {
    place < siteCount
      ? neighbourhood.extraRoundTrip(from: home, to: place) : providerRoundTrips[place - siteCount]
  }

  /// What a viewer's draw is for.
  enum Purpose: UInt64 {
    case always = 1
    case age, failoverTarget, moves, loss, givesUp, error, share, gainer, playlist
  }

  /// A number from 0 to 1 that belongs to a viewer, the same whatever the platform does.
  func draw(_ viewer: some Steerable, _ purpose: Purpose, _ round: UInt64 = 0) -> Double {
    // Later sessions stay with a vendor. If those at own sites drew again, the vendors would exceed their shares.
    let number =
      purpose == .always || purpose.rawValue >= Purpose.share.rawValue
      ? EpisodeChains.number(viewer.name.number, episode: 0) : viewer.name.number
    let name = UInt64(viewer.name.home) << 32 ^ UInt64(viewer.name.process) << 56 ^ number
    let key = StreamKey.mixed(StreamKey.mixed(name) ^ purpose.rawValue << 32 ^ round)
    return Double(key >> 11) * 0x1p-53
  }

  /// When the answer that a viewer has was given: the resolver's last DNS lookup, the last steering manifest, or else the
  /// start of the session.
  func lastLookup(by viewer: some Steerable, at now: SimTime) -> SimTime {
    guard timing.by.reachesPlayingSessions else { return min(now, viewer.arrivedAt) }
    let ttl = timing.timeToLive.nanoseconds
    let first = timing.by == .manifest ? viewer.arrivedAt.nanoseconds : -Int64(draw(viewer, .age) * Double(ttl))
    return now - .nanoseconds((now.nanoseconds - first) % ttl)
  }

  /// Whether anybody may be sent elsewhere on coming.
  var sendsNewcomers: Bool { movesViewers }

  /// Routes a new session; a next episode away from home usually stays where the last one was.
  ///
  /// - Parameter displacedFrom: for a next episode, the failed place that the viewer has left.
  func route(
    newSession viewer: inout some Steerable, at current: Int, displacedFrom: UInt16, _ now: SimTime,
    since start: SimTime? = nil
  ) {
    if Int(viewer.name.home) != current,
      !reroutes(episodeOf: viewer, at: current, displacedFrom: Int(displacedFrom), now)
    {
      viewer.displacedFrom = displacedFrom
    } else if sendsNewcomers {
      route(newcomer: &viewer, at: current, now, since: start)
    }
  }

  /// Sends a new session to the place that its lookup names, with its first request.
  ///
  /// - Parameters:
  ///   - current: where the viewer is; only a next episode can begin away from home.
  ///   - start: when the session began, if that was before the run.
  func route(newcomer viewer: inout some Steerable, at current: Int, _ now: SimTime, since start: SimTime? = nil) {
    let site = Int(viewer.name.home)
    let lookup = lastLookup(by: viewer, at: now)
    let ofTitle = titles?.provider(ofTitle: viewer.title, site: site, at: start ?? now)
    var place = site
    if let ofTitle {
      place = ofTitle
    } else if let provider = shares.provider(ofSite: site, draw: draw(viewer, .always)) {
      place = provider
    } else if let course = board?.course(ofSite: site, at: lookup) {
      place =
        course.newcomers.place(draw: draw(viewer, .failoverTarget)) { availability.isListed($0, at: lookup) } ?? site
    }
    if let other = diversion(of: viewer, from: place, at: now) {
      (viewer.displacedFrom, place) = (UInt16(place), other)
    }
    if !availability.isListed(place, at: lookup), let other = failover(for: viewer, from: place, at: now) {
      (viewer.displacedFrom, place) = (UInt16(place), other)
    }
    if place >= siteCount, ofTitle == nil, board?.busyPlaces(at: lookup).contains(place) == true {
      place = relief(ofSite: site, draw: draw(viewer, .failoverTarget), at: lookup) ?? place
    }
    if place != current { viewer.goesTo = UInt16(place) }
  }

  /// Where a site's viewer goes instead of a busy provider: to another one, or to that site; `nil` if neither has room.
  private func relief(ofSite site: Int, draw: Double, at time: SimTime) -> Int? {
    let busy = board?.busyPlaces(at: time) ?? []
    func hasRoom(_ place: Int) -> Bool { !busy.contains(place) && availability.isListed(place, at: time) }
    return shares.provider(ofSite: site, draw: draw * shares.route(ofSite: site).total, where: hasRoom)
      ?? (shares.ownsSites && hasRoom(site) ? site : nil)
  }

  /// Whether a next episode that begins away from home is routed anew, because its title or the last one has a provider.
  func reroutes(episodeOf viewer: some Steerable, at current: Int, displacedFrom: Int, _ now: SimTime) -> Bool {
    guard let titles else { return false }
    let site = Int(viewer.name.home)
    return titles.isProvider(current, ofSite: site) || titles.isProvider(displacedFrom, ofSite: site)
      || !titles.hotSets[site].isOnEdge(viewer.title, at: now)
  }

  /// Where a viewer is sent who watches at a site, asks for the way again in the interval that begins now, and has to move;
  /// `nil` for who stays.
  func destination(ofWatching viewer: some Steerable, _ course: SteeringPlan.Course, at now: SimTime) -> Int? {
    guard let settings, let board else { return nil }
    func asked(by time: SimTime) -> Int64 { (time - viewer.arrivedAt).nanoseconds / settings.timeToLive.nanoseconds }
    let round = asked(by: now + board.interval)
    guard round > asked(by: now), draw(viewer, .moves, UInt64(round)) < course.movingShare else { return nil }
    let (home, target) = (Int(viewer.name.home), draw(viewer, .failoverTarget, UInt64(round)))
    guard course.newcomers.isEmpty else {
      return course.newcomers.place(draw: target) { availability.isListed($0, at: now) }
    }
    // Only a provider moves viewers without naming their places, which depend on their homes.
    guard titles?.provider(ofTitle: viewer.title, site: home, at: viewer.arrivedAt) == nil else { return nil }
    return relief(ofSite: home, draw: target, at: now)
  }

  /// The sites to which viewers of a site may be sent between two borders.
  func failoverTargets(of site: Int, from start: SimTime) -> [Int] {
    guard let settings else { return [] }
    let courses = board?.courses(ofSite: site, since: start - settings.timeToLive) ?? []
    var places = courses.flatMap(\.newcomers).map(\.place)
    if !availability.isAvailable(site, at: start) {
      let planned = courses.last?.afterLoss.map(\.place) ?? []
      places =
        planned.isEmpty
        ? neighbourhood.nearest(to: site, settings.candidates) { availability.isAvailable($0, at: start) } : planned
    }
    return places.filter { $0 < siteCount && !availability.isLost($0, at: start) }
  }

  /// Whether viewers ever go from one site to another, or to a provider.
  var movesViewers: Bool { failsOver || board != nil || titles != nil || !shares.isEmpty }
}
