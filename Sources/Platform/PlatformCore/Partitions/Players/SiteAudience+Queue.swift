// While the edge link is full, whatever the edge answers stands in a queue before it goes out:
//
//   putsOff: the answers that set a connection up --> the first request comes later
//   respond: the first byte of a segment          --> serve
//
// Viewers are predicted only while the link is not full, so they meet no queue.

import NetModel
import PlayerModel
import Scenarios
import SimEngine

extension SiteAudience {
  /// Sends the segment that a viewer asked for: the edge can begin `wait` from now, and the first byte stands in the queue
  /// then.
  mutating func respond(to viewer: ViewerHandle, after wait: SimDuration = .zero, at now: SimTime) {
    let wait = health.isImpaired ? wait + ownDelay(at: now) : wait
    let delay = viewer.download.waitForSmallFiles(firstByte: now + wait, roundTrip: viewer.roundTrip)
    if delay > .zero, !viewer.player.buffer.hasStarted { viewer.startUp.setUpTook(longer: delay) }
    let queued = queueing(of: viewer, at: now)
    viewer.download.queue(for: queued)
    guard wait + delay + queued > .zero else { return serve(viewer, at: now) }
    let number = viewer.download.number
    if wait >= SegmentPlayer.longWait, let time = timeOfAbandoning(viewer, from: now, before: now + wait + delay) {
      viewer.download.errors.action = .abandon
      return plan(.retry(viewer.ref, number: number), for: viewer, at: time)
    }
    plan(.firstByte(viewer.ref, number: number), for: viewer, at: now + wait + delay + queued)
  }

  /// What a slow place adds to the first byte.
  @inline(never)
  private mutating func ownDelay(at now: SimTime) -> SimDuration { health.own.delay(at: now) }

  /// Puts the first request of a viewer off by what the answers before it, which set the connection up and brought the
  /// manifest, have stood in the queue; returns whether they did.
  mutating func putsOff(firstRequestOf viewer: ViewerHandle, at now: SimTime) -> Bool {
    let download = viewer.download
    guard download.number == 1, !download.isPutOff, !viewer.player.buffer.hasStarted, !isWithinSegment(viewer)
    else { return false }
    let roundTrips = profile.players[viewer.choice.playerIndex].setupRoundTrips
    let wait = SimDuration.seconds(queueing(of: viewer, at: now).seconds * roundTrips)
    guard wait > .zero else { return false }
    viewer.download.putOff(by: wait)
    viewer.startUp.setUpTook(longer: wait)
    plan(.request(viewer.ref, number: 1), for: viewer, at: now + wait)
    return true
  }

  private mutating func queueing(of viewer: ViewerHandle, at now: SimTime) -> SimDuration {
    guard !isPredicting else { return .zero }
    let (download, roundTrip) = (viewer.download, viewer.roundTrip)
    return clock.link.wait(
      isNew: download.followsPause(at: now, roundTrip: roundTrip), roundTrip: roundTrip, at: now)
  }
}
