import PlayerModel
import Scenarios
import SimEngine

/// The viewers of a live channel at one site: how many come when, and until when each of them stays.
///
/// They come in a triangle around kick-off, as to a premiere. Some leave at any time, some at half-time; most of these come
/// back as new sessions when it ends. Who is left sees the end.
struct LiveCrowd: Sendable {
  private let stream: LiveStream
  /// When it is to be over.
  private let ends: SimTime
  /// The first of the channel's players.
  private let firstPlayer: Int
  private let audience: LiveAudienceSettings
  /// The whistle at half-time; `nil` where there is none, or for who comes back after it.
  private let whistle: SimTime?

  /// Time within which those leave who leave at half-time.
  private static let leaving = SimDuration.seconds(120)
  /// From the end of the break to the highest rate of those who come back, and from there to none.
  private static let comingBack = (rise: SimDuration.seconds(60), fall: SimDuration.seconds(120))

  /// The arrival processes of one site for all channels.
  ///
  /// - Parameter share: its viewers relative to one of equal sites.
  static func processes(
    of scenario: Scenario, site: Int, share: Double, catalog: Catalog, audience: RegionalAudience, players: PlayerMix?,
    identity: RunIdentity
  ) -> [SiteDemand] {
    var processes: [SiteDemand] = []
    for (number, (channel, stream)) in zip(scenario.live, scenario.liveStreams).enumerated() {
      let wishes = channel.audience
      guard wishes.viewers > 0 else { continue }
      let title = catalog.firstLiveTitle + number
      let schedule = scenario.schedule(of: channel)
      let ends = schedule.begins + schedule.start(ofSegment: schedule.segmentCount)
      let firstPlayer = scenario.player.models.count * (number + 1)
      func add(
        _ name: String, viewers: Double, from start: SimTime, rise: SimDuration, fall: SimDuration,
        whistle: SimTime?
      ) {
        let entity = "edge-\(site)/viewers/\(name)"
        var planner = SessionPlanner(
          catalog: catalog, audience: audience, sessionSample: scenario.output.sessionSample, frameSample: 0,
          cmcdSample: scenario.player.cmcdSample, fixedTitle: title, players: players,
          key: identity.key(entity: entity, purpose: "sessions"), cmcdKey: identity.key(entity: entity, purpose: "cmcd")
        )
        planner.live = LiveCrowd(
          stream: stream, ends: ends, firstPlayer: firstPlayer, audience: wishes, whistle: whistle)
        let peak = 2 * viewers * share / Double(scenario.cdn.edge.sites) / (rise + fall).seconds
        let rate = PiecewiseLinearRate(knots: [
          .init(timeS: start.seconds, perSecond: 0), .init(timeS: (start + rise).seconds, perSecond: peak),
          .init(timeS: (start + rise + fall).seconds, perSecond: 0),
        ])
        processes.append(
          SiteDemand(
            arrivals: ArrivalProcess(
              rate: rate, stream: RandomStream(identity.key(entity: entity, purpose: "arrivals"))), planner: planner))
      }
      let whistle = wishes.halfTime.map { scenario.moment($0.at) }
      add(
        "live/\(channel.name)", viewers: Double(wishes.viewers), from: scenario.gathering(of: channel, stream),
        rise: wishes.rise, fall: wishes.fall,
        whistle: whistle)
      guard let halfTime = wishes.halfTime, let whistle, halfTime.comeBack > 0 else { continue }
      add(
        "live/\(channel.name)/back", viewers: Double(wishes.viewers) * halfTime.leave * halfTime.comeBack,
        from: whistle + halfTime.length - comingBack.rise, rise: comingBack.rise, fall: comingBack.fall, whistle: nil)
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
    if let whistle, comes < whistle, leavesAtHalfTime < audience.halfTime?.leave ?? 0 {
      leaves = whistle + .seconds(Self.leaving.seconds * moment)
    } else if leavesEarly < audience.dropOut {
      leaves = comes + .seconds((ends - comes).seconds * moment)
    }
    plan.watch = self.stream.media(at: min(ends, max(comes, leaves)))
    plan.firstSegment = 0
    plan.player += firstPlayer
    plan.samples.remove(.frames)
    plan.draws &+= stream.draws
  }
}

extension Scenario {
  /// When the first viewers of a channel come.
  func gathering(of channel: LiveChannelSettings, _ stream: LiveStream) -> SimTime {
    channel.audience.at.map { moment(SimDuration(nanoseconds: $0)) } ?? max(.zero, stream.begins)
  }
}
