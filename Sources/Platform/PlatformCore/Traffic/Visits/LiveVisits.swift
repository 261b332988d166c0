import CDNModel
import PlayerModel
import Scenarios
import SimEngine

/// What the visits of live channels need beside the model of all visits.
///
/// Such a visit is an ordinary one that begins at the live edge. Its template keeps it there, because a live player cannot
/// buffer what does not exist yet.
final class LiveVisits: Sendable {
  let programme: LiveProgramme
  let catalog: Catalog
  /// By player of the profile: its settings for its channel, if it has one.
  private let players: [LiveSettings?]

  /// `nil` where nothing is live.
  init?(scenario: Scenario, profile: PlayerProfile, identity: RunIdentity) {
    guard let programme = LiveProgramme(scenario: scenario, catalog: profile.catalog, identity: identity) else {
      return nil
    }
    self.programme = programme
    catalog = profile.catalog
    players = profile.players.map(\.live)
  }

  /// Turns the plan of a live viewer into that of a title which is resumed at the live edge, or at the start of the window.
  ///
  /// - Parameter time: when the player makes its first request.
  /// - Returns: how long it has to wait for the first segment of the channel.
  func join(_ plan: inout SessionPlan, at time: SimTime, _ draws: inout RandomStream) -> SimDuration {
    let stream = programme.stream(ofTitle: plan.title)
    let target = players[plan.player]?.target ?? .zero
    var first = max(0, Int(stream.media(at: time - target) / stream.segmentDuration))
    if draws.chance(programme.channels[plan.title - programme.firstTitle].audience.fromBeginning) {
      first = min(first, stream.firstInWindow(at: time))
    }
    plan.firstSegment = min(first, stream.segmentCount - 1)
    plan.watch = max(.zero, plan.watch - stream.start(ofSegment: plan.firstSegment))
    return max(.zero, stream.firstChunkReady(ofSegment: plan.firstSegment) - time)
  }

  /// Delays what the runs of a visit request after a failure of the encoder; returns by how much its end is later.
  func delayBehindGaps(_ runs: inout [VisitRun], from first: Int) -> SimDuration {
    guard first < runs.count else { return .zero }
    let stream = programme.stream(ofTitle: runs[first].next.title)
    func missing(_ segment: Int) -> SimDuration { stream.missing(before: stream.start(ofSegment: segment)) }
    let joined = missing(runs[first].next.segment)
    guard missing(stream.segmentCount - 1) > joined else { return .zero }
    let whole = Array(runs[first...])
    runs.removeLast(whole.count)
    var longest = SimDuration.zero
    for var run in whole {
      while run.count > 0 {
        let (start, delay) = (run.next.segment, missing(run.next.segment) - joined)
        var part = run
        part.count = min(
          run.count, (programme.segmentsAfterGaps(of: run.next.title).first { $0 > start } ?? .max) - start)
        (part.download.at, part.playback.at) = (run.download.at + delay, run.playback.at + delay)
        runs.append(part)
        run.advance(by: part.count)
        longest = max(longest, delay)
      }
    }
    return longest
  }

  /// The first of the objects that a cache has of a run's segments, and how many there are of each segment.
  func objects(of run: VisitRun) -> (first: SegmentKey, perSegment: Int) { objects(of: run.next, player: run.player) }

  private func objects(of key: SegmentKey, player: UInt8) -> (first: SegmentKey, perSegment: Int) {
    guard players[Int(player)]?.delivery == .parts else { return (key, 1) }
    let part = programme.part(0, of: key)
    return (part, part.title == key.title ? 1 : programme.stream(ofTitle: key.title).chunksPerSegment)
  }

  /// Calls `body` with the successive objects that a run requests; in an ad break, each of its viewers has other films.
  @inline(__always)
  func forEachStretch(of run: VisitRun, _ body: (_ first: SegmentKey, _ count: Int) -> Void) {
    guard programme.hasBreak(from: run.next, count: run.count) else {
      let (first, perSegment) = objects(of: run)
      return body(first, run.count * perSegment)
    }
    for key in (0..<run.count).map(run.next.advanced) {
      for viewer in 0..<UInt64(run.weight) {
        let film = programme.film(insteadOf: key, for: StreamKey.mixed(run.session.bits) &+ viewer)
        let (first, count) = objects(of: film ?? key, player: run.player)
        body(first, count)
      }
    }
  }

  /// The manifests or playlists that the player of a run loads for each segment.
  func manifestsPerSegment(of run: VisitRun) -> Double {
    let stream = programme.stream(ofTitle: run.next.title)
    guard let player = players[Int(run.player)] else { return 0 }
    return switch player.discovery {
    case .playlist: 1
    case .blockingPlaylist: Double(stream.chunksPerSegment)
    case .clock: stream.segmentDuration / player.manifestInterval
    }
  }
}
