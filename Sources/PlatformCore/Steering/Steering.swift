// Who tells viewers where to go, and when they learn of it:
//
//   lost site    its viewers find nobody, and go on elsewhere after `detection`
//   full site    by DNS who comes, by manifest also who watches: with the next request (`Viewer.goesTo`)
//   provider     a share at all times, and what sites have no room for

import Scenarios
import SimEngine

/// Where viewers go whose site is lost or too full: one map for all sites.
struct Steering {
  /// When each site is lost.
  let outages: [[Outage]]
  /// `nil` where viewers of a lost site have no other.
  let settings: SteeringSettings?
  /// What decides by load; `nil` where only a loss does, or a share at all times.
  let board: LoadBoard?
  let neighbourhood: Neighbourhood
  /// The provider for the viewers of each site, and the share of them who go there at all times.
  let providers: [Int?]
  let constantShare: Double
  /// How much longer the round trip to each provider is.
  private let providerRoundTrips: [SimDuration]

  /// How long a player waits before it asks a site again that does not answer.
  static let askAgainAfter = SimDuration.seconds(2)

  /// - Parameter sites: how many of them are simulated; providers come behind them.
  init(scenario: Scenario, sites: Int) {
    settings = scenario.cdn.steering
    outages = (0..<sites).map { scenario.outages(of: EdgeSiteFailure.self, at: $0) }
    neighbourhood = Neighbourhood(scenario: scenario, sites: sites)
    let points = scenario.providerPoints
    providers = (0..<sites).map { site in scenario.overflowPoint(ofSite: site).map { sites + $0 } }
    providerRoundTrips = points.map(\.provider.extraRoundTrip)
    let overflow = scenario.cdn.overflow
    constantShare = overflow?.share ?? 0
    guard settings?.above != nil || overflow != nil || !scenario.network.sharedLinks.isEmpty else {
      board = nil
      return
    }
    let timing = settings ?? SteeringSettings()
    var rules = SteeringPlan.Rules()
    rules.neighboursAbove = settings?.above
    rules.candidates = settings?.candidates ?? 0
    rules.providerAbove = overflow?.above
    rules.followsPlatform = overflow?.of == .platform
    if timing.prefer == .cost { rules.providerFirst = Set((0..<sites).filter(scenario.isOverflowCheaper(ofSite:))) }
    if timing.by == .manifest { rules.askingShare = min(1, timing.interval / timing.timeToLive) }
    board = LoadBoard(rules, neighbourhood, providers: providers, interval: timing.interval)
  }

  /// Whether a site is lost at a time.
  func isLost(_ site: Int, at time: SimTime) -> Bool {
    site < outages.count && outages[site].contains { $0.start <= time && time < $0.end }
  }

  /// How much longer the round trip of a site's viewers is at another place.
  func extraRoundTrip(from home: Int, to place: Int) -> SimDuration {
    place < outages.count
      ? neighbourhood.extraRoundTrip(from: home, to: place) : providerRoundTrips[place - outages.count]
  }

  // MARK: - Loss

  /// Another place for a viewer who finds `site` lost now; `nil` if there is none, or it is back by then.
  ///
  /// It is one of the nearest that will work; where loads are known, one that has room.
  func nextBest(for viewer: Viewer, from site: Int, at now: SimTime) -> Int? {
    guard let settings else { return nil }
    let time = now + settings.detection
    if !isLost(site, at: time) { return nil }
    if let course = board?.course(ofSite: site, at: now), !course.afterLoss.isEmpty {
      let draw = draw(viewer, .loss)
      return course.afterLoss.place(draw: min(draw, course.afterLoss[course.afterLoss.count - 1].upTo * 0.999_999)) {
        !isLost($0, at: time)
      }
    }
    let candidates = neighbourhood.nearest(to: site, settings.candidates) { !isLost($0, at: time) }
    guard !candidates.isEmpty else { return nil }
    return candidates[Int(viewer.name.number % UInt64(candidates.count))]
  }

  // MARK: - Load

  /// What a viewer's draw is for.
  private enum Purpose: UInt64 {
    case always = 1
    case age, refuge, moves, loss
  }

  /// A number from 0 to 1 that belongs to a viewer, the same whatever the platform does.
  private func draw(_ viewer: Viewer, _ purpose: Purpose, _ round: UInt64 = 0) -> Double {
    let name = UInt64(viewer.name.home) << 32 ^ UInt64(viewer.name.process) << 56 ^ viewer.name.number
    let key = StreamKey.mixed(StreamKey.mixed(name) ^ purpose.rawValue << 32 ^ round)
    return Double(key >> 11) * 0x1p-53
  }

  /// Whether anybody may be sent elsewhere on coming.
  var sendsNewcomers: Bool { constantShare > 0 || board != nil }

  /// Where a viewer is sent who comes to a site now; `nil` for who stays.
  func destination(ofNewcomer viewer: Viewer, at site: Int, _ now: SimTime) -> Int? {
    if constantShare > 0, let provider = providers[site], draw(viewer, .always) < constantShare { return provider }
    guard let board else { return nil }
    // What a resolver answers may be as old as it keeps answers; a steering manifest is new.
    let isByName = settings?.by != .manifest
    let age = isByName ? (settings ?? SteeringSettings()).timeToLive.seconds * draw(viewer, .age) : 0
    return board.course(ofSite: site, at: now - .seconds(age))?
      .newcomers.place(draw: draw(viewer, .refuge)) { !isLost($0, at: now) }
  }

  /// Where a viewer is sent who watches at a site, asks for the way again in the interval that begins now, and has to move;
  /// `nil` for who stays.
  func destination(ofWatching viewer: Viewer, _ course: SteeringPlan.Course, at now: SimTime) -> Int? {
    guard let settings, let board else { return nil }
    func asked(by time: SimTime) -> Int64 { (time - viewer.arrivedAt).nanoseconds / settings.timeToLive.nanoseconds }
    let round = asked(by: now + board.interval)
    guard round > asked(by: now), draw(viewer, .moves, UInt64(round)) < course.movingShare else { return nil }
    return course.newcomers.place(draw: draw(viewer, .refuge, UInt64(round))) { !isLost($0, at: now) }
  }

  /// The sites to which viewers of a site may be sent between two borders.
  func refuges(of site: Int, from start: SimTime) -> [Int] {
    guard let settings else { return [] }
    let courses = board?.courses(ofSite: site, since: start - settings.timeToLive) ?? []
    var places = courses.flatMap(\.newcomers).map(\.place)
    if isLost(site, at: start) {
      let planned = courses.last?.afterLoss.map(\.place) ?? []
      places =
        planned.isEmpty ? neighbourhood.nearest(to: site, settings.candidates) { !isLost($0, at: start) } : planned
    }
    return places.filter { $0 < outages.count && !isLost($0, at: start) }
  }

  /// Whether viewers ever go from one site to another, or to a provider.
  var movesViewers: Bool { settings != nil && outages.contains { !$0.isEmpty } || board != nil }
}
