import CDNModel
import PlayerModel
import SimEngine

/// The requests of a visit under the operator's cap on the bit rate.
///
/// A player that limits its buffer in bytes, as hls.js does, holds more media in a lower rendition. Its requests then run
/// ahead of the visit's own times, and pause after the cap until these have caught up. dash.js has a longer buffer only
/// in the top rendition, so its requests fall behind, and catch up after the cap.
struct CappedRun {
  /// The requests in the highest rendition that the cap allows, at their times.
  private(set) var run: VisitRun
  /// The media time by which the buffer is longer; negative if it is shorter.
  private(set) var lead = SimDuration.zero

  /// `nil` if the cap allows the run's own rendition.
  ///
  /// - Parameter start: the start of the step; a longer buffer cannot have been filled earlier.
  init?(_ own: VisitRun, atMostKbps cap: Double, since start: SimTime, _ profile: PlayerProfile) {
    let catalog = profile.catalog
    let lowest = catalog.representation(rendition: 0, codec: Int(own.codec))
    let quality = own.next.representation - lowest
    let renditionCount = catalog.renditionCount(ofTitle: own.next.title)
    let title = catalog.view(title: own.next.title, codec: Int(own.codec), qualities: renditionCount)
    let rung = title.ladder.highestRung(atMostKbps: cap)
    guard rung < quality, own.count > 0 else { return nil }
    run = own
    run.next = own.next.inFile(UInt8(lowest + rung))
    run.nextSample = 0
    run.setSize(from: catalog)
    guard own.next.title < catalog.firstLiveTitle, !own.isAbandoned else { return }

    let ownBuffer = profile.players[Int(own.player)].bufferTarget(quality: quality, title: title)
    let cappedBuffer = profile.players[Int(own.player)].bufferTarget(quality: rung, title: title)
    guard cappedBuffer != ownBuffer else { return }
    lead = cappedBuffer - ownBuffer
    let sizeRatio = title.ladder.bitrateKbps(rung) / title.ladder.bitrateKbps(quality)
    let downloadTime = SimDuration(nearestToSeconds: own.download.step.seconds * sizeRatio) + .nanoseconds(1)
    run.download = VisitRun.Pace(at: max(start, own.download.at), step: downloadTime)
    run.playback.at = own.playback.at - lead
  }

  /// Moves the visit's own run on by the segments that a sink has taken.
  ///
  /// A run that ends with a full buffer goes on with the segments that the player loads until its viewer leaves or seeks.
  /// - Parameters:
  ///   - rest: what the sink has left of `run`.
  ///   - mayGoOn: whether the session is still there, and no run in another rendition follows.
  func advance(_ own: inout VisitRun, to rest: VisitRun, mayGoOn: Bool, _ catalog: Catalog) {
    let fillsBuffer = own.isPaced(fromSegment: own.count - 1)
    let followingSegments = catalog.segments(ofTitle: own.next.title) - own.next.segment - own.count
    own.advance(by: own.count - rest.count)
    guard lead != .zero else { return }
    own.download.at = rest.download.at
    guard own.count == 0, lead > .zero, mayGoOn, fillsBuffer, !own.isSurplus else { return }
    own.count = min(followingSegments, Int(lead / own.playback.step))
    own.isSurplus = true
  }
}
