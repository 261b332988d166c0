import PlayerModel
import Scenarios
import SimEngine

/// The viewers of a live channel at one site: how many come when, and until when each of them stays.
///
/// They follow a curve, or come in a triangle around kick-off, as to a premiere. Of that wave, some leave an event at any time and
/// some at half-time; most of these come back as new sessions when it ends. Who is left sees the end.
final class LiveCrowd: Sendable {
  private let stream: LiveStream
  /// When it is to be over.
  private let ends: SimTime
  /// The first of the channel's players.
  private let firstPlayer: Int
  private let audience: LiveAudienceSettings
  /// The whistle at half-time; `nil` where there is none, or for who comes back after it.
  private let whistle: SimTime?
  private let curve: CurveAudience?
  private let latency: SimDuration
  /// The viewers that one visit stands for.
  let weight: Int
  let isEvent: Bool
  /// Who joins before this time was watching before the run.
  let endOfEarlierViewers: SimTime

  /// Time within which those leave who leave at half-time.
  private static let leaving = SimDuration.seconds(120)
  /// From the end of the break to the highest rate of those who come back, and from there to none.
  private static let comingBack = (rise: SimDuration.seconds(60), fall: SimDuration.seconds(120))

  private init(
    stream: LiveStream, ends: SimTime, firstPlayer: Int, audience: LiveAudienceSettings, whistle: SimTime?,
    curve: CurveAudience?, latency: SimDuration, weight: Int, isEvent: Bool, endOfEarlierViewers: SimTime
  ) {
    self.stream = stream
    self.ends = ends
    self.firstPlayer = firstPlayer
    self.audience = audience
    self.whistle = whistle
    self.curve = curve
    self.latency = latency
    self.weight = weight
    self.isEvent = isEvent
    self.endOfEarlierViewers = endOfEarlierViewers
  }

  /// The arrival processes of one site for all channels.
  ///
  /// - Parameter share: its viewers relative to one of equal sites.
  @_optimize(none)
  static func processes(
    of scenario: Scenario, site: Int, share: Double, catalog: Catalog, audience: RegionalAudience, players: PlayerMix?,
    identity: RunIdentity
  ) -> [SiteDemand] {
    var processes: [SiteDemand] = []
    let weights = scenario.visitWeights
    let shares = scenario.cdn.edge.siteShares
    let sum = shares.reduce(0, +)
    let partOfSite = shares[..<site].reduce(0, +) / sum..<shares[...site].reduce(0, +) / sum
    for (number, (channel, stream)) in zip(scenario.live, scenario.liveStreams).enumerated() {
      let wishes = channel.audience
      guard wishes.viewers > 0 else { continue }
      let title = catalog.firstLiveTitle + number
      let schedule = scenario.schedule(of: channel)
      let ends = schedule.begins + schedule.start(ofSegment: schedule.segmentCount)
      let firstPlayer = scenario.player.models.count * (number + 1)
      let curve = AudienceCurve(of: channel, in: scenario).map { CurveAudience($0, stay: wishes.stay) }
      let (part, weight) = (share / Double(scenario.cdn.edge.sites), weights[number])
      func wave(of viewers: Double, from start: SimTime, rise: SimDuration, fall: SimDuration) -> PiecewiseLinearRate {
        let peak = 2 * viewers * share / Double(scenario.cdn.edge.sites) / (rise + fall).seconds
        return PiecewiseLinearRate(knots: [
          .init(timeS: start.seconds, perSecond: 0), .init(timeS: (start + rise).seconds, perSecond: peak),
          .init(timeS: (start + rise + fall).seconds, perSecond: 0),
        ])
      }
      func add(_ name: String, _ rate: PiecewiseLinearRate, whistle: SimTime? = nil) {
        let entity = "edge-\(site)/viewers/\(name)"
        var planner = SessionPlanner(
          catalog: catalog, audience: audience, sessionSample: scenario.output.sessionSample, frameSample: 0,
          cmcdSample: scenario.player.cmcdSample, fixedTitle: title, players: players,
          key: identity.key(entity: entity, purpose: "sessions"), cmcdKey: identity.key(entity: entity, purpose: "cmcd")
        )
        planner.live = LiveCrowd(
          stream: stream, ends: ends, firstPlayer: firstPlayer, audience: wishes, whistle: whistle, curve: curve,
          latency: channel.latency, weight: weight, isEvent: channel.isEvent,
          endOfEarlierViewers: scenario.endOfEarlierViewers(of: channel))
        var arrivals = ArrivalProcess(
          rate: rate, stream: RandomStream(identity.key(entity: entity, purpose: "arrivals")))
        // A curve states the audience at each of its points, and a wave only its total.
        arrivals.quota = ArrivalQuota(
          rate, strataEndingAt: curve == nil ? [.infinity] : rate.knots.map(\.timeS), part: partOfSite,
          key: identity.key(entity: "viewers/\(name)", purpose: "quota"),
          isSmall: Double(wishes.viewers) < ArrivalQuota.smallAudiencePerSite * Double(shares.count))
        processes.append(SiteDemand(arrivals: arrivals, planner: planner))
      }
      if let curve {
        add("live/\(channel.name)", curve.arrivals(share: part))
        continue
      }
      let (viewers, whistle) = (Double(wishes.viewers), wishes.halfTime.map { scenario.moment($0.at, of: channel) })
      let shape = scenario.wave(of: channel)
      add(
        "live/\(channel.name)",
        wave(of: viewers, from: scenario.gathering(of: channel, stream), rise: shape.rise, fall: shape.fall),
        whistle: whistle)
      guard let halfTime = wishes.halfTime, let whistle, halfTime.comeBack > 0 else { continue }
      add(
        "live/\(channel.name)/back",
        wave(
          of: viewers * halfTime.leave * halfTime.comeBack, from: whistle + halfTime.length - comingBack.rise,
          rise: comingBack.rise, fall: comingBack.fall))
    }
    return processes
  }

  /// Gives a viewer who comes at `now` what only those of a live channel have: the media time at which they leave, the
  /// channel's player, and no frames to play again, which would need their speed.
  func complete(_ plan: inout SessionPlan, key: StreamKey, arrival: UInt64, at now: SimTime) {
    var stream = RandomStream(key.child(arrival).child(1))
    let (leavesAtHalfTime, leavesEarly, moment) = (stream.uniform(), stream.uniform(), stream.uniform())
    // They leave by the clock, whatever they miss.
    let comes = max(now, self.stream.begins)
    var leaves = ends
    if let curve {
      // The curve counts viewers by the clock, and their picture is behind it.
      leaves = curve.departure(after: now, &stream).map { $0 - latency } ?? ends
    } else if let whistle, comes < whistle, leavesAtHalfTime < audience.halfTime?.leave ?? 0 {
      leaves = whistle + .seconds(Self.leaving.seconds * moment)
    } else if isEvent, leavesEarly < audience.dropOut {
      leaves = comes + .seconds((ends - comes).seconds * moment)
    }
    plan.watch = self.stream.media(at: min(ends, max(comes, leaves)))
    plan.firstSegment = 0
    plan.player += firstPlayer
    plan.samples.remove(.frames)
    plan.draws &+= UInt32(stream.draws)
  }
}

extension Scenario {
  /// When the first viewers of a channel come.
  func gathering(of channel: LiveChannelSettings, _ stream: LiveStream) -> SimTime {
    if let knots = AudienceCurve(of: channel, in: self)?.knots {
      return .seconds(knots[max(1, knots.firstIndex { $0.viewers > 0 } ?? 1) - 1].timeS)
    }
    return channel.audience.at.map { moment(SimDuration(nanoseconds: $0), of: channel) } ?? max(.zero, stream.begins)
  }
}
