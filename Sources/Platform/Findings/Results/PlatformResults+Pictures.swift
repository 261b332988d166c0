import PlatformCore
import PlayerModel
import Scenarios
import SimEngine

// The tables that only the pictures of a page need.

extension PlatformResults {
  /// A typical session has played for at least so long, if any has.
  private static let leastTypicalPlay = SimDuration.seconds(30)
  /// A failure that concerns a smaller share of the sites would vanish in the totals of the platform.
  private static let leastVisibleShare = 0.25

  /// session_trace.csv and incident_series.csv, where the run has rows for them.
  package var pictureTables: [ComponentTable] {
    [ComponentTable(.sessionTrace, rows: traceRows), ComponentTable(.incidentSeries, rows: incidentSeriesRows)]
      .filter { !$0.rows.isEmpty }
  }

  // MARK: - Sessions

  private var traceRows: [[ComponentTable.Field]] {
    let all = played.flatMap(\.traces.sessions).filter { $0.end > $0.record.arrivedAt }
    func preferring(_ sessions: [TracedSession], _ isWanted: (PlatformCore.SessionRecord) -> Bool) -> [TracedSession] {
      let wanted = sessions.filter { isWanted($0.record) }
      return wanted.isEmpty ? sessions : wanted
    }
    let measured = preferring(all) { $0.arrivedAt >= .zero + scenario.warmup }
    let rated = preferring(measured) { $0.played >= Self.leastTypicalPlay }
      .sorted { $0.record.opinion ?? 0 < $1.record.opinion ?? 0 }
    guard !rated.isEmpty else { return [] }
    let typical = rated[rated.count / 2]
    let stalled = measured.filter { $0.record.stalled > .zero }.max { $0.record.stalled < $1.record.stalled }
    let bad = stalled ?? rated[0]
    let isSame = bad.record.arrivedAt == typical.record.arrivedAt && bad.record.number == typical.record.number
    return ([("typical", typical)] + (isSame ? [] : [("bad", bad)])).flatMap { role, session in
      let record = session.record
      let key: [ComponentTable.Field] = [
        .text(role), .integer(Int64(measured.count)), .text(siteNames[record.site]), .text(record.process),
        Int64(exactly: record.number).map { .integer($0) } ?? .text("\(record.number)"),
        .number(record.arrivedAt.seconds), .text(session.player.rawValue),
      ]
      let playback: [ComponentTable.Field] = [
        .text(record.device), .text(record.codec), .number(session.topKbps.rounded()), .text(record.ending.rawValue),
      ]
      return SessionTrace(session, steps: session.steps(at: played)).focused.rows.map { key + $0 + playback }
    }
  }

  // MARK: - Failures

  private var incidentSeriesRows: [[ComponentTable.Field]] {
    guard !isCachesOnly else { return [] }
    return incidents.flatMap { incident -> [[ComponentTable.Field]] in
      let members = incident.affected + incident.receiving
      guard !members.isEmpty, Double(members.count) < Self.leastVisibleShare * Double(sites.count) else { return [] }
      let withVendors = incident.during.contains { $0.providers.contains { $0.steeredHere > 0 } }
      let known = windows.filter { $0.seconds > 0 }
      return zip(known, sampled(known, members, withProviders: withVendors)).map { window, sample in
        let totals = sample.totals
        let stalled = Double(totals.stallNs) / (Double(totals.stallNs) + Double(totals.playNs))
        return [
          incident.fields[0], .number(window.to.seconds), .number(totals.sessionNs / 1e9 / window.seconds),
          .integer(totals.lostAtStartup), .integer(totals.lostInStall), .integer(totals.lostAfterJump),
          .number(stalled), .number(totals.playedKbit / Double(totals.playNs) * 1e9),
        ]
      }
    }
  }
}

extension SessionTrace {
  fileprivate init(_ session: TracedSession, steps: [TraceStep]) {
    func seconds(_ time: SimTime) -> Double { (time - session.record.arrivedAt).seconds }
    var (playback, others) = ([Item](), [Item]())
    func addLevel(_ level: SimDuration, at time: Double) {
      others.append(Item(.buffer, time, time, value: max(.zero, level).seconds))
    }
    var last: TraceStep?
    var lastCounted = 0.0
    for step in steps {
      let now = seconds(step.at)
      // Playback is counted right before a seek.
      if step.seeks > last?.seeks ?? 0 { others.append(Item(.seek, lastCounted, lastCounted)) }
      switch step.event {
      case .playback(let from, let phase, let played, let stalled, let kbps):
        let dry = seconds(step.at - stalled)
        if let wait = Kind(waitingIn: phase) {
          playback.extend(by: Item(wait, seconds(from), now))
          if wait == .seek { addLevel(.zero, at: seconds(from)) }
        } else {
          playback.extend(by: Item(.playing, seconds(step.at - stalled - played), dry, value: Double(kbps.rounded())))
          playback.extend(by: Item(.stall, dry, now))
          if played > .zero, stalled > .zero { addLevel(.zero, at: dry) }
        }
        addLevel(step.downloaded - step.playhead, at: now)
        lastCounted = now
      case .segment(let sentAt, let firstByteAt, let bytes, let kbps, let isMiss, let isReplacement):
        var request = Item(.request, seconds(sentAt), now, value: Double(kbps.rounded()))
        (request.outcome, request.firstByte) = (isMiss ? .miss : .hit, min(now, seconds(firstByteAt)))
        (request.bytes, request.isReplacement) = (bytes, isReplacement)
        others.append(request)
        addLevel(min(step.downloaded, last?.downloaded ?? step.playhead) - step.playhead, at: now)
        addLevel(step.downloaded - step.playhead, at: now)
      case .aborted(let sentAt, let kbps):
        var request = Item(.request, min(now, seconds(sentAt)), now, value: Double(kbps.rounded()))
        request.outcome = .aborted
        others.append(request)
      case .steered: others.append(Item(.failover, now, now))
      case .latency(let latency) where latency > .zero: others.append(Item(.latency, now, now, value: latency.seconds))
      case .latency: break
      }
      last = step
    }
    var line: [Item] = []
    for (period, end) in zip(session.line, session.line.dropFirst().map(\.from) + [session.end]) {
      line.extend(by: Item(.line, seconds(period.from), seconds(end), value: (period.rate / 1e3).rounded()))
    }
    self.init(playback + others + line)
  }
}

extension SessionTrace.Kind {
  /// `nil` unless the viewer waits in a phase that is no stall.
  fileprivate init?(waitingIn phase: PlaybackBuffer.Phase) {
    switch phase {
    case .starting: self = .startup
    case .seeking: self = .seek
    case .paused: self = .pause
    case .playing, .stalled, .ended: return nil
    }
  }
}
