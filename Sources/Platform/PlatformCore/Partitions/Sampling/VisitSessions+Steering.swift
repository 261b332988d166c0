// How visits are steered, fail over, give up and are replaced. They use the rules and the random draws of players, so a
// viewer goes to the same place whether played or not. A visit changes its place only at a window boundary.

import Scenarios
import SimEngine

extension VisitSessions {
  /// Ends the share of the sessions that gives up, and moves those that are steered.
  mutating func followPlayers(of last: Range<SimTime>) {
    isUndisturbed = false
    let chances = chancesOfAbsence(after: last)
    hasVacancies = false
    unsettleAll()
    let now = window.lowerBound
    for slot in sessions.indices where sessions[slot].serial != 0 && sessions[slot].leavesAt >= now {
      var session = sessions[slot]
      func draw() -> Double { steering.draw(session, .givesUp, StreamKey.mixed(UInt64(now.nanoseconds))) }
      if isLive(session) {
        let (wasVacant, chance) = (session.isVacant, chances?[session.usualPlace])
        session.isVacant = chance.map { draw() < (wasVacant ? $0.ofMissing : $0.ofWatching) } ?? false
        if session.isVacant {
          (sessions[slot].isVacant, hasVacancies) = (true, true)
          continue
        }
        if wasVacant { pressPlay(&session) }
      } else if case let here = places[Int(session.place)].leavingShare,
        case let leaving = here + leavingShare(ofDisplaced: session), leaving > 0, case let draw = draw(),
        draw < leaving
      {
        if draw >= here { takeBackFailover(of: session) }
        let left = max(session.arrivedAt, now - .seconds(last.seconds * draw / leaving))
        batches[batch(for: Int(session.place))].departed.add(Int(session.viewers), absentFor: now - left)
        if let returns = profile.returns {
          comeBack(
            returns.next(after: plan(in: slot), arrivedAt: session.arrivedAt, at: left), to: slot, notBefore: now)
        }
        free(slot)
        continue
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

  /// Viewers who have failed over may give up like the players of the place that they have left.
  private func leavingShare(ofDisplaced session: Session) -> Double {
    places[session.usualPlace].isLost && session.displacedFrom != Viewer.stays
      ? places[session.usualPlace].leavingShare : 0
  }

  func isLive(_ session: Session) -> Bool { session.title >= profile.catalog.firstLiveTitle }

  /// By place: the chances that a live visit is missing in this window, which give the share of the players.
  ///
  /// Missing viewers press play again at their own rate, and are routed anew, even while as many others give up.
  ///
  /// - Returns: `nil` if nobody is missing.
  private func chancesOfAbsence(after last: Range<SimTime>) -> [(ofMissing: Double, ofWatching: Double)]? {
    guard hasVacancies || places.contains(where: { $0.missingLiveShare > 0 }) else { return nil }
    var counts = places.map { _ in (all: 0.0, missing: 0.0) }
    for session in sessions where session.serial != 0 && session.leavesAt >= window.lowerBound && isLive(session) {
      counts[session.usualPlace].all += 1
      if session.isVacant { counts[session.usualPlace].missing += 1 }
    }
    let pausing = DeterministicMath.exp(-last.seconds / profile.returnDelay.seconds)
    return zip(places, counts).map { place, count in
      let (share, wanted) = (count.missing / max(1, count.all), place.missingLiveShare)
      let staying = share > 0 ? min(pausing, wanted / share) : 0
      let leaving = max(0, wanted - share * staying) / (1 - share * staying)
      return (staying + (1 - staying) * leaving, leaving)
    }
  }

  /// Routes a live viewer who was missing as a newcomer.
  private mutating func pressPlay(_ session: inout Session) {
    guard steering.movesViewers else { return }
    (session.goesTo, session.displacedFrom) = (Viewer.stays, Viewer.stays)
    steering.route(newcomer: &session, at: Int(session.place), window.lowerBound)
    if session.goesTo != Viewer.stays { move(&session, to: Int(session.goesTo)) }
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
    let escapes =
      places[session.usualPlace].escapedShare > 0
      && steering.draw(session, .error) < places[session.usualPlace].escapedShare
    if session.displacedFrom != Viewer.stays, !escapes,
      steering.hasRecovered(Int(session.displacedFrom), for: session, at: max(middle, session.arrivedAt))
    {
      move(&session, to: Int(session.displacedFrom))
    }
    let here = Int(session.place)
    guard
      let place =
        places[here].isLost || escapes && session.displacedFrom == Viewer.stays
        ? steering.failover(for: session, from: here, at: window.upperBound - .nanoseconds(1))
        : steering.diversion(of: session, from: here, at: max(middle, session.arrivedAt))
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
