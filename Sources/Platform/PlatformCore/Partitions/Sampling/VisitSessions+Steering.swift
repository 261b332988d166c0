// How visits are steered, fail over, give up and are replaced. They use the rules and the random draws of players, so a
// viewer goes to the same place whether played or not. A visit changes its place only at a window boundary.

import Scenarios
import SimEngine

extension VisitSessions {
  /// Ends the share of the sessions that gives up, and moves those that are steered.
  mutating func followPlayers(of last: Range<SimTime>) {
    isUndisturbed = false
    hasVacancies = false
    unsettleAll()
    let now = window.lowerBound
    for slot in sessions.indices where sessions[slot].serial != 0 && sessions[slot].leavesAt >= now {
      var session = sessions[slot]
      let missingShare = isLive(session) ? places[Int(session.place)].missingLiveShare : nil
      // The draw is the same in every window, so a rising share only adds to those who are missing.
      if let missingShare, steering.draw(session, .givesUp, 1) < missingShare {
        (sessions[slot].isVacant, sessions[slot].displacedFrom, hasVacancies) = (true, Viewer.stays, true)
        continue
      }
      if session.isVacant {
        replaceViewer(in: slot, atOnce: missingShare != nil)
        continue
      }
      let leavingHere = missingShare == nil ? places[Int(session.place)].leavingShare : 0
      var leaving = leavingHere
      if session.displacedFrom != Viewer.stays, places[Int(session.displacedFrom)].isLost {
        leaving += places[Int(session.displacedFrom)].leavingShare
      }
      if leaving > 0, case let draw = steering.draw(session, .givesUp, StreamKey.mixed(UInt64(now.nanoseconds))),
        draw < leaving
      {
        let place = draw >= leavingHere ? session.displacedFrom : session.place
        // A live viewer who gives up for another reason than an outage or a full link is replaced at once.
        if !isLive(session) || places[Int(place)].keepsViewersAway {
          if draw >= leavingHere { takeBackFailover(of: session) }
          let left = max(session.arrivedAt, now - .seconds(last.seconds * draw / leaving))
          batches[batch(for: Int(session.place))].departed.add(Int(session.viewers), absentFor: now - left)
          guard isLive(session) else {
            if let returns = profile.returns {
              comeBack(
                returns.next(after: plan(in: slot), arrivedAt: session.arrivedAt, at: left), to: slot, notBefore: now)
            }
            free(slot)
            continue
          }
          (sessions[slot].place, sessions[slot].displacedFrom) = (place, Viewer.stays)
          (sessions[slot].isVacant, hasVacancies) = (true, true)
          continue
        }
      }
      if let course = places[Int(session.place)].course,
        let place = steering.destination(ofWatching: session, course, at: now)
      {
        move(&session, to: place)
      }
      failOverOrReturn(&session)
      sessions[slot] = session
    }
  }

  func isLive(_ session: Session) -> Bool { session.title >= profile.catalog.firstLiveTitle }

  /// Lets another viewer take over a vacant session, some time after its place has recovered.
  private mutating func replaceViewer(in slot: Int, atOnce: Bool) {
    var session = sessions[slot]
    let waits = places[Int(session.place)].keepsViewersAway
    guard let arrival = atOnce ? window.lowerBound : waits ? nil : arrivalOfReplacement(of: session) else {
      return hasVacancies = true
    }
    session.isVacant = false
    session.goesTo = Viewer.stays
    route(&session, displacedFrom: Viewer.stays, at: arrival)
    sessions[slot] = session
  }

  /// `nil` if nobody comes in this window; after an outage, the delay is that of a played replacement.
  private func arrivalOfReplacement(of session: Session) -> SimTime? {
    let start = window.lowerBound
    let longestDelay = Replacements.meanDelay * 2
    let recoveries = steering.outages[Int(session.place)].map(\.upperBound)
    if let recovery = recoveries.last(where: { $0 <= start }), start <= recovery + Replacements.pause + longestDelay {
      let delay = SimDuration.seconds(longestDelay.seconds * steering.draw(session, .givesUp))
      let arrival = max(start, recovery + Replacements.pause + delay)
      return arrival < window.upperBound ? arrival : nil
    }
    let draw = steering.draw(session, .givesUp, StreamKey.mixed(UInt64(start.nanoseconds)))
    return draw < window.seconds / Replacements.meanDelay.seconds ? start : nil
  }

  /// Sends a new session to the place that steering names.
  ///
  /// - Parameter start: when it began, if that was before the run.
  @inline(__always)
  mutating func route(
    _ session: inout Session, displacedFrom: UInt16, at now: SimTime, since start: SimTime? = nil
  ) {
    guard steering.movesViewers else { return }
    steering.route(newSession: &session, at: Int(session.place), displacedFrom: displacedFrom, now, since: start)
    if session.goesTo != Viewer.stays { move(&session, to: Int(session.goesTo)) }
    if !places.isEmpty { failOverOrReturn(&session) }
    if session.displacedFrom != Viewer.stays { hasDisplaced = true }
  }

  /// The players at a failed place show only a window later who has given up there, and so has never moved.
  private mutating func takeBackFailover(of session: Session) {
    let (from, to) = (batch(for: Int(session.displacedFrom)), batch(for: Int(session.place)))
    batches[from].counters.steeredAway -= Int64(session.viewers)
    batches[to].counters.steeredHere -= Int64(session.viewers)
  }

  /// A viewer who fails over within the window makes up for the wait, so all its requests go to the new place.
  private mutating func failOverOrReturn(_ session: inout Session) {
    let middle = window.lowerBound + (window.upperBound - window.lowerBound) / 2
    if session.displacedFrom != Viewer.stays,
      steering.hasRecovered(Int(session.displacedFrom), for: session, at: max(middle, session.arrivedAt))
    {
      move(&session, to: Int(session.displacedFrom))
    }
    guard places[Int(session.place)].isLost,
      let place = steering.failover(for: session, from: Int(session.place), at: window.upperBound - .nanoseconds(1))
    else { return }
    if session.displacedFrom == Viewer.stays { session.displacedFrom = session.place }
    move(&session, to: place)
  }

  private mutating func move(_ session: inout Session, to place: Int) {
    let returns = place == Int(session.displacedFrom)
    if returns { session.displacedFrom = Viewer.stays }
    guard place != Int(session.place) else { return }
    isUndisturbed = false
    let (from, to) = (batch(for: Int(session.place)), batch(for: place))
    batches[from].counters.steeredAway += Int64(session.viewers)
    batches[to].counters.steeredHere += Int64(session.viewers)
    if returns {
      batches[from].counters.returnedAway += Int64(session.viewers)
      batches[to].counters.returnedHere += Int64(session.viewers)
    }
    session.place = UInt16(place)
  }
}
