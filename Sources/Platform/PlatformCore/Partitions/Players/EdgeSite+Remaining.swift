import PlayerModel
import SimEngine

// What a viewer has watched and what they have left add up to what they wanted, less what they have lost. Two runs with
// the same viewers therefore differ in that sum by the losses alone, whenever they end.

extension EdgeSiteState {
  /// A channel may never end, so only this much of it counts beyond the run; by then, those who gave up are back.
  private static var liveHorizon: SimDuration { .seconds(3_600) }

  /// Counts the media time that the viewers who are here, or who will try again, still mean to watch.
  mutating func countRemaining(at end: SimTime) {
    for viewer in audience.viewers.present {
      let playhead = viewer.player.buffer.playhead(at: viewer.clock(end))
      var plan = SessionPlan(finishedBy: viewer.state)
      plan.watch = viewer.patience.departsAt
      if audience.isLive(viewer) {
        count(backlog(of: plan, from: viewer.stage == .watching ? playhead : nil, joiningAt: end, by: end), of: plan)
      } else {
        count(withLaterEpisodes(max(.zero, plan.watch - playhead), of: plan, from: end), of: plan)
      }
    }
    for next in waitingEpisodes {
      if next.plan.title >= audience.profile.catalog.firstLiveTitle {
        count(backlog(of: next.plan, from: nil, joiningAt: next.at, by: end), of: next.plan)
      } else {
        count(withLaterEpisodes(next.plan.watch, of: next.plan, from: next.at), of: next.plan)
      }
    }
  }

  private mutating func count(_ remaining: SimDuration, of plan: SessionPlan) {
    audience.observer.count(for: plan.visit) { $0.remainingNs += Int128(remaining.nanoseconds) }
  }

  /// The rest of a title on demand, and the episodes that follow it.
  private func withLaterEpisodes(_ rest: SimDuration, of plan: SessionPlan, from start: SimTime) -> SimDuration {
    var total = rest
    var last = plan
    while let next = audience.profile.episodes?.next(after: last, at: start + total) {
      total += next.watch
      last = next
    }
    return total
  }

  /// The part of a broadcast that a viewer has yet to see, up to the horizon.
  ///
  /// - Parameters:
  ///   - plan: its `watch` is the media time at which the viewer leaves.
  ///   - playhead: `nil` for a viewer who has yet to join at the live edge.
  private func backlog(of plan: SessionPlan, from playhead: SimDuration?, joiningAt time: SimTime, by end: SimTime)
    -> SimDuration
  {
    guard let programme = audience.live?.programme else { return .zero }
    let stream = programme.stream(ofTitle: plan.title)
    let latency = audience.profile.players[plan.player].live?.target ?? .zero
    let position = playhead ?? stream.media(at: programme.replacements.isWanted(plan, at: time) ? time - latency : time)
    let last = min(plan.watch, stream.media(at: end + Self.liveHorizon))
    return max(.zero, last - max(.zero, position))
  }
}
