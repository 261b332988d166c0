import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// Plays single viewers for their templates: as a site does in a predicted window, with a cache that has everything.
///
/// Used by one thread at a time.
final class TemplatePlayer: @unchecked Sendable {
  private struct Request {
    let choice: PlaybackTemplate.Choice
    let sentAt: SimTime
    let bufferLevel: SimDuration
  }

  @exclusivity(unchecked) private var audience: SiteAudience
  /// The requests since the start or the seek; of those for one segment only the last.
  @exclusivity(unchecked) private var requests: [Request] = []

  init(scenario: Scenario, profile: PlayerProfile) {
    audience = SiteAudience(
      profile: profile,
      clock: LinkClock(
        CapacitySchedule(.constant(.unlimited), faults: []), caps: profile.lines.linkCaps, backing: .radix),
      observer: SiteObserver(
        site: 0, profile: profile, servers: 1, replays: FrameReplays(scenario: scenario, pattern: nil), runsAhead: true),
      mode: .predicted)
  }

  /// Plays a title from its beginning, and then seeks back to it.
  func template(of plan: SessionPlan) -> PlaybackTemplate {
    let (profile, name) = (audience.profile, RequestRecord.Session(home: 0, process: 0, replication: 0, number: 0))
    let ref = audience.insert(Viewer(plan, named: name, at: .zero, profile: profile), at: .zero)
    defer { audience.viewers.remove(ref.slot) }
    let viewer = audience.viewers.at(ref.slot)
    let (segment, segments) = (
      profile.catalog.segmentDuration(ofTitle: plan.title), profile.catalog.segments(ofTitle: plan.title)
    )
    // As `SiteAudience.begin` does, but the start never fails: visits draw that for themselves.
    viewer.pointee.stage = .watching
    viewer.pointee.download.connect(at: .zero, roundTrip: viewer.pointee.roundTrip, profile: profile.tcp)
    audience.scheduleTimer(slot: ref.slot, at: .zero)
    audience.planRequest(slot: ref.slot, from: .zero + StartupSteps(of: viewer, profile).total)
    let played = play(ref, segments: min(segments, PlaybackTemplate.longest), from: .zero)
    var template = PlaybackTemplate(choices: requests.isEmpty ? [.init()] : requests.map(\.choice))
    (template.start, template.longestStall) = (played.ramp, played.longestStall)
    template.length = segment * Int64(template.choices.count)
    let steady = requests[(requests.count / 2)...]
    template.lead = steady.reduce(.zero) { $0 + $1.bufferLevel } / Int64(max(1, steady.count))
    let filled = requests.firstIndex { $0.bufferLevel >= template.lead } ?? 0
    let step = filled == 0 ? segment : (requests[filled].sentAt - requests[0].sentAt) / Int64(filled)
    template.fillStep = max(.milliseconds(1), min(segment, step))

    template.afterSeek = template.start
    let now = viewer.pointee.clock(played.end)
    guard viewer.pointee.player.buffer.phase(at: now) == .playing, !viewer.pointee.player.buffer.holds(.zero, at: now)
    else {
      template.afterSeek.firstFrame = template.start.firstFrame - template.start.firstRequest
      template.afterSeek.firstRequest = .zero
      return template
    }
    _ = audience.giveUp(slot: ref.slot, at: now)
    _ = viewer.pointee.player.seek(to: .zero, at: now, title: profile.title(of: viewer.pointee.choice))
    audience.planRequest(slot: ref.slot, from: now)
    template.afterSeek = play(ref, segments: min(segments, PlaybackTemplate.rampLength), from: now).ramp
    return template
  }

  /// Takes the viewer's steps until so many segments have arrived, or the viewer leaves.
  private func play(_ ref: ViewerRef, segments: Int, from start: SimTime) -> (
    ramp: PlaybackTemplate.Ramp, longestStall: (length: SimDuration, at: SimDuration), end: SimTime
  ) {
    let (slot, viewer) = (ref.slot, audience.viewers.at(ref.slot))
    var (firstFrame, longestStall, now) = (SimTime?.none, (length: SimDuration.zero, at: SimDuration.zero), start)
    requests.removeAll(keepingCapacity: true)
    steps: while viewer.pointee.player.segment < segments,
      let step = viewer.pointee.nextStep(as: ref, before: .distantFuture)
    {
      switch step {
      case .completed(_, let time):
        now = time
        let buffer = viewer.pointee.player.buffer
        guard let transition = audience.windowSent(slot: slot, at: now) else { break }
        let arrival = now + viewer.pointee.halfRoundTrip
        if firstFrame == nil {
          if transition != .none { firstFrame = arrival }
        } else if let dry = buffer.waitingSince ?? buffer.dryTime, arrival - dry > longestStall.length {
          longestStall = (arrival - dry, buffer.downloaded)
        }
      case .event(let event, let time):
        now = time
        switch event {
        case .request: request(of: viewer, slot: slot, at: now)
        case .windowOpens where viewer.pointee.download.phase == .onLink: audience.release(slot: slot, at: now)
        case .progress where viewer.pointee.download.phase == .onLink: _ = audience.checkProgress(slot: slot, at: now)
        case .look(_, let number):
          if viewer.pointee.patience.isDue(number), audience.look(slot: slot, at: now) != nil { break steps }
        default: break
        }
      }
    }
    var ramp = PlaybackTemplate.Ramp(
      firstRequest: (requests.first?.sentAt ?? now) - start, firstFrame: (firstFrame ?? now) - start)
    for index in ramp.qualities.indices where !requests.isEmpty {
      ramp.qualities[index] = requests[min(index, requests.count - 1)].choice.quality
    }
    return (ramp, longestStall, now)
  }

  private func request(of viewer: UnsafeMutablePointer<Viewer>, slot: UInt32, at now: SimTime) {
    let (catalog, download) = (audience.profile.catalog, viewer.pointee.download)
    let abandoned = requests.count > viewer.pointee.player.segment ? requests.last?.choice : nil
    requests.removeLast(max(0, requests.count - viewer.pointee.player.segment))
    requests.append(
      Request(
        choice: .init(quality: download.quality, abandoned: abandoned?.abandoned ?? abandoned?.quality),
        sentAt: download.sentAt,
        bufferLevel: viewer.pointee.player.buffer.level(at: viewer.pointee.clock(download.sentAt))))
    let bytes = viewer.pointee.choice.transferBytes(of: viewer.pointee.key(catalog), catalog)
    viewer.pointee.download.reachesEdge(bytes: bytes)
    audience.serve(slot: slot, at: now)
  }
}
