package import PlayerModel
package import SimEngine
import TextFormats

/// One step of a traced session.
package struct TraceStep: Sendable {
  package enum Event: Sendable {
    /// The time since `from`, which ends in a phase; playback comes before a stall.
    case playback(from: SimTime, phase: PlaybackBuffer.Phase, played: SimDuration, stalled: SimDuration, kbps: Float)
    /// A segment has arrived.
    case segment(sentAt: SimTime, firstByteAt: SimTime, bytes: Int64, kbps: Float, isMiss: Bool, isReplacement: Bool)
    case aborted(sentAt: SimTime, kbps: Float)
    /// The viewer is sent to another site.
    case steered
    case latency(SimDuration)
  }

  fileprivate let session: RequestRecord.Session
  fileprivate let arrivedAt: SimTime
  package let at: SimTime
  package let event: Event
  /// The media time on the screen, and that up to which the buffer reaches.
  package let playhead: SimDuration
  package let downloaded: SimDuration
  /// The viewer's seeks so far.
  package let seeks: UInt16
}

/// A traced session that has ended, or that the end of the run has cut off.
package struct TracedSession: Sendable {
  fileprivate let name: RequestRecord.Session
  /// Its row of sessions.csv.
  package let record: SessionRecord
  package let player: AbrName
  /// The highest rendition that its device and player may take of its title.
  package let topKbps: Double
  package let end: SimTime
  /// The rate of the viewer's line from each time on, in bit/s.
  package let line: [(from: SimTime, rate: Double)]

  /// Its steps at all sites and vendors, by time.
  package func steps(at places: [SiteResults]) -> [TraceStep] {
    var steps: [TraceStep] = []
    for place in places {
      for block in place.traces.fullBlocks + [place.traces.lastBlock] {
        for step in block where step.session == name && step.arrivedAt == record.arrivedAt { steps.append(step) }
      }
    }
    return steps.sortedOutOfLine { $0.at < $1.at }
  }
}

/// What a site records of the few sessions that a page may draw.
///
/// Unlike those of cmcd.csv, these sessions take the same steps as all others, so tracing changes no digest.
package struct SessionTraces: Sendable {
  /// A checkpoint shares the full blocks, so a step after it copies only the last one.
  fileprivate var fullBlocks: [[TraceStep]] = []
  fileprivate var lastBlock: [TraceStep] = []
  package private(set) var sessions: [TracedSession] = []

  private static let blockSize = 64

  @inline(never)
  mutating func add(_ event: TraceStep.Event, of viewer: Viewer, at time: SimTime) {
    let buffer = viewer.player.buffer
    // The player may be ahead of `time`, and its playhead cannot be asked about the past.
    let level = buffer.dryTime.map { max(.zero, $0 - time) } ?? buffer.level(at: time)
    lastBlock.append(
      TraceStep(
        session: viewer.name, arrivedAt: viewer.arrivedAt, at: time, event: event,
        playhead: buffer.downloaded - level, downloaded: buffer.downloaded, seeks: viewer.seeks))
    guard lastBlock.count == Self.blockSize else { return }
    fullBlocks.append(lastBlock)
    lastBlock = []
  }

  /// Adds what has just been counted of a viewer's playback.
  @inline(never)
  mutating func addPlayback(of viewer: Viewer, since before: PlaybackTally) {
    let now = viewer.counted
    let played = now.played - before.played
    let kbps = played > .zero ? (now.playedKbit - before.playedKbit) / played.seconds : 0
    add(
      .playback(
        from: before.at, phase: viewer.player.buffer.phase(at: now.at), played: played,
        stalled: now.stalled - before.stalled, kbps: Float(kbps)), of: viewer, at: now.at)
  }

  @inline(never)
  mutating func addSegment(
    _ transfer: SegmentTransfer, of viewer: Viewer, _ title: TitleView, isMiss: Bool, isReplacement: Bool,
    at arrival: SimTime
  ) {
    add(
      .segment(
        sentAt: transfer.requestedAt, firstByteAt: transfer.firstByteAt, bytes: transfer.receivedBytes,
        kbps: Float(title.ladder.bitrateKbps(transfer.quality)), isMiss: isMiss, isReplacement: isReplacement),
      of: viewer, at: arrival)
  }

  @inline(never)
  mutating func end(_ viewer: Viewer, as record: SessionRecord, _ profile: PlayerProfile) {
    // The line depends only on the viewer's random streams, so it can be drawn again.
    var line: [(from: SimTime, rate: Double)] = []
    profile.lines.rate(ofClass: Int(viewer.choice.accessClass), viewer.streams, from: viewer.arrivedAt)
      .forEachPeriod(from: viewer.arrivedAt, to: viewer.counted.at) { rate, from, _ in line.append((from, rate)) }
    let ladder = profile.title(of: viewer.choice).ladder
    sessions.append(
      TracedSession(
        name: viewer.name, record: record, player: profile.settings(of: viewer.choice).pointee.abr,
        topKbps: ladder.bitrateKbps(ladder.top), end: viewer.counted.at, line: line))
  }
}
