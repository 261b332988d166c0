import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// What hinders a viewer, and so why they give up if they do.
///
/// A loss of capacity is never a cause, because it may change nothing. The viewer records where they waited, and the
/// results name a link only if it was full.
package struct LossCause: BitwiseCopyable, Hashable, Sendable {
  private let code: UInt16

  /// The viewer's own line or device, or a title that is not published yet.
  package static let other = LossCause(code: 1)
  package static let edgeLink = LossCause(code: 2)
  /// A slow fetch.
  package static let upstream = LossCause(code: 3)
  package static let backEnd = LossCause(code: 4)
  static let none = LossCause(code: 0)
  static let firstFailure = 5

  /// A request that a failure has refused, held or left unanswered.
  package static func failure(_ number: Int) -> LossCause { LossCause(code: UInt16(firstFailure + number)) }

  /// Its position in `PeopleCounters.byCause`.
  var index: Int { Int(code) }
  var isFailure: Bool { index >= Self.firstFailure }
}

extension SiteAudience {
  /// A request that waits this long for a fetch is hindered; a live one only after half a segment.
  static let slowFirstByte = SimDuration.milliseconds(500)

  /// Notes the fault that a request meets at this place or upstream, if there is one.
  @discardableResult
  func noteFault(of viewer: ViewerHandle, at now: SimTime) -> Bool {
    let wait = min(viewer.download.sentAt, now)...now
    let fault = health.own.fault(during: wait) ?? (needsFetch(viewer) ? health.upstream.fault(during: wait) : nil)
    guard let fault else { return false }
    viewer.download.hindrance = .failure(fault.number)
    return true
  }

  /// Whether a request depends on the tier above; a live one also does if it has joined the fetch of another.
  private func needsFetch(_ viewer: ViewerHandle) -> Bool { viewer.download.isMiss || isLive(viewer) }

  /// The edge begins to send a segment: notes what delayed it, or that playback has recovered.
  @inline(__always)
  mutating func noteResponse(to viewer: ViewerHandle, at now: SimTime) {
    let wait = now - viewer.download.sentAt - viewer.halfRoundTrip + viewer.download.smallFiles.delay
    if wait > Self.slowFirstByte, isHindered(viewer, after: wait, at: now) { return }
    if viewer.download.hindrance != .none, viewer.player.buffer.phase(at: viewer.clock(now)) == .playing {
      viewer.download.hindrance = .none
    }
  }

  @inline(never)
  private mutating func isHindered(_ viewer: ViewerHandle, after wait: SimDuration, at now: SimTime) -> Bool {
    guard wait - viewer.download.queued > Self.slowFirstByte else { return false }
    if noteFault(of: viewer, at: now) { return true }
    guard needsFetch(viewer), isFetchLate(viewer, at: now) else { return false }
    if viewer.download.hindrance == .none { viewer.download.hindrance = .upstream }
    return true
  }

  /// A live request may wait for its segment to exist, which hinders nobody.
  private func isFetchLate(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard let live, live.holds(viewer.choice) else { return true }
    let stream = live.programme.stream(ofTitle: viewer.title)
    let due = max(viewer.download.sentAt, stream.ready(segment: viewer.player.segment))
    return (now - due).seconds > Scenario.slowLiveFetchShare * stream.segmentDuration.seconds
  }

  /// Why a viewer gives up now.
  ///
  /// - Parameter part: the part of the start-up that they waited for, if it has parts.
  mutating func cause(ofLeaving viewer: ViewerHandle, waitingFor part: StartupPart?, at now: SimTime) -> LossCause {
    if part.map({ $0.rawValue <= StartupPart.resume.rawValue }) ?? (viewer.stage == .arriving) { return .backEnd }
    guard viewer.stage == .watching, viewer.download.number > 0 else {
      return encoderFault(of: viewer, at: now) ?? .other
    }
    let awaitsFetch = viewer.download.phase == .atCache || viewer.download.isStreamed || viewer.download.fetchEnds > now
    if awaitsFetch { noteFault(of: viewer, at: now) }
    let hindrance = viewer.download.hindrance
    if hindrance != .none, hindrance != .upstream { return hindrance }
    if let cause = encoderFault(of: viewer, at: now) { return cause }
    if isHeldBackByLink(viewer) { return .edgeLink }
    let isOverdue = needsFetch(viewer) && now - viewer.download.sentAt > Self.slowFirstByte
    return hindrance == .upstream || awaitsFetch && isOverdue && isFetchLate(viewer, at: now) ? .upstream : .other
  }

  /// A gap in a live stream reaches the screen one latency after the encoder has stopped.
  private func encoderFault(of viewer: ViewerHandle, at now: SimTime) -> LossCause? {
    guard let live, live.holds(viewer.choice), viewer.stage == .watching, !viewer.failsToStart || viewer.isRetrying
    else { return nil }
    let latency = profile.settings(of: viewer.choice).pointee.live?.target ?? .zero
    let since = min(now, viewer.player.buffer.waitingSince ?? viewer.arrivedAt) - latency
    return health.encoders[viewer.title - live.programme.firstTitle].fault(during: since...now).map {
      .failure($0.number)
    }
  }

  /// Whether a download's share of the edge link is below both the viewer's line and their top bit rate.
  private func isHeldBackByLink(_ viewer: ViewerHandle) -> Bool {
    guard !isPredicting else { return false }
    let ladder = profile.title(of: viewer.choice).ladder
    let wanted = min(viewer.viewerEvents.link.rate.bitsPerSecond, 1_000 * ladder.bitrateKbps(ladder.top))
    return clock.link.capacity.bitsPerSecond < wanted * Double(clock.link.activeFlows)
  }
}
