import CDNModel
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
    var transferTime = SimDuration.zero
  }

  @exclusivity(unchecked) private var audience: SiteAudience
  /// The requests since the start or the seek; of those for one segment only the last.
  @exclusivity(unchecked) private var requests: [Request] = []
  /// The segment with which they begin.
  private var firstSegment = 0
  /// The way of live segments, without latencies; `nil` where nothing is live.
  private let liveFetches: LiveFetchTimes?

  /// A live viewer who is this late will not finish, although it may keep receiving chunks and so never give up.
  private static let longestLiveDelay = SimDuration.seconds(3_600)

  init(scenario: Scenario, profile: PlayerProfile, identity: RunIdentity) {
    var plain = scenario
    plain.failures.removeAll { $0.kind.target == .encoder }
    for number in plain.live.indices {
      plain.live[number].audience.fromBeginning = 0
      plain.live[number].clockError = .zero
    }
    // A template asks first for every segment. Most of its crowd come later, and do not see the rate of the fetch.
    liveFetches = LiveProgramme(scenario: plain, catalog: profile.catalog, identity: identity).map {
      LiveFetchTimes(
        $0, catalog: profile.catalog, latency: .zero, rate: scenario.originFetchRate,
        source: .origin(FirstByteTimes(scenario: scenario, run: identity)), streams: false)
    }
    audience = SiteAudience(
      profile: profile,
      clock: LinkClock(
        CapacitySchedule(.constant(.unlimited), faults: []), caps: profile.lines.linkCaps, backing: .radix),
      observer: SiteObserver(
        site: 0, profile: profile, servers: 1, replays: FrameReplays(scenario: scenario, pattern: nil),
        isPredicted: true),
      mode: .predicted)
  }

  /// Gives the audience an empty cache for a live channel; returns when a viewer can join that at its edge.
  private func goLive(for plan: SessionPlan) -> SimTime {
    audience.live = nil
    guard let liveFetches, plan.title >= liveFetches.programme.firstTitle else { return .zero }
    let live = LiveEdge(
      liveFetches.programme, settings: LiveEdgeSettings(), controls: CacheControls(CacheSettings()),
      upstream: Upstream(PartitionIndex(0), latency: .zero), retryAfter: nil, fetchTime: .zero)
    live.predictedCache = PredictedLiveCache(liveFetches)
    audience.live = live
    let stream = liveFetches.programme.stream(ofTitle: plan.title)
    let target = audience.profile.players[plan.player].live?.target ?? .zero
    // Viewers come at any moment of a segment.
    let phase = Int64(plan.visit.key(.visit).bits % UInt64(stream.segmentDuration.nanoseconds))
    return max(.zero, stream.ready(segment: 0) + target) + .nanoseconds(phase)
  }

  /// Plays a title from its beginning, and then seeks back to it; a live channel from its edge.
  ///
  /// - Parameter provider: the place that serves the viewer; `nil` for a site.
  func template(of plan: SessionPlan, at provider: Int? = nil) -> PlaybackTemplate {
    let (profile, name) = (audience.profile, RequestRecord.Session(home: 0, process: 0, replication: 0, number: 0))
    let start = goLive(for: plan)
    let viewer = audience.insert(Viewer(plan, named: name, at: start, profile: profile), at: start)
    defer { audience.viewers.remove(viewer) }
    if let provider {
      viewer.roundTrip += profile.providerPaths.extraRoundTrip(at: provider)
      profile.providerPaths.connect(&viewer.state, to: provider)
    }
    let (segment, segments) = (
      profile.catalog.segmentDuration(ofTitle: plan.title), profile.catalog.segments(ofTitle: plan.title)
    )
    // As `SiteAudience.begin` does, but the start never fails: visits draw that for themselves.
    viewer.stage = .watching
    viewer.download.connect(at: start, roundTrip: viewer.roundTrip, profile: profile.tcp)
    audience.scheduleTimer(for: viewer, at: start)
    let ready = start + StartupSteps(of: viewer, profile).total
    audience.joinLive(viewer, at: ready)
    firstSegment = viewer.player.segment
    audience.planRequest(for: viewer, from: ready)
    let played = play(viewer, segments: min(segments, firstSegment + PlaybackTemplate.longest), from: start)
    var template = PlaybackTemplate(choices: requests.isEmpty ? [.init()] : requests.map(\.choice))
    (template.start, template.longestStall) = (played.ramp, played.longestStall)
    template.lineRate = Float(viewer.viewerEvents.link.rate.mean)
    template.length = segment * Int64(template.choices.count)
    let steady = requests[(requests.count / 2)...]
    template.lead = steady.reduce(.zero) { $0 + $1.bufferLevel } / Int64(max(1, steady.count))
    template.transferTime = TransferTime(steady.reduce(.zero) { $0 + $1.transferTime } / Int64(max(1, steady.count)))
    let filled = requests.firstIndex { $0.bufferLevel >= template.lead } ?? 0
    let step = filled == 0 ? segment : (requests[filled].sentAt - requests[0].sentAt) / Int64(filled)
    template.fillStep = max(.milliseconds(1), min(segment, step))

    template.afterSeek = template.start
    if audience.live != nil { return template }
    let now = viewer.clock(played.end)
    guard viewer.player.buffer.phase(at: now) == .playing, !viewer.player.buffer.holds(.zero, at: now)
    else {
      template.afterSeek.firstFrame = template.start.firstFrame - template.start.firstRequest
      template.afterSeek.firstRequest = .zero
      return template
    }
    _ = audience.giveUp(viewer, at: now)
    _ = viewer.player.seek(to: .zero, at: now, title: profile.title(of: viewer.choice))
    audience.planRequest(for: viewer, from: now)
    template.afterSeek = play(viewer, segments: min(segments, PlaybackTemplate.rampLength), from: now).ramp
    return template
  }

  /// Takes the viewer's steps until so many segments have arrived, or the viewer leaves.
  private func play(_ viewer: ViewerHandle, segments: Int, from start: SimTime) -> (
    ramp: PlaybackTemplate.Ramp, longestStall: (length: SimDuration, at: SimDuration), end: SimTime
  ) {
    var (firstFrame, longestStall, now) = (SimTime?.none, (length: SimDuration.zero, at: SimDuration.zero), start)
    let skipped = audience.profile.catalog.mediaTime(segments: firstSegment, ofTitle: viewer.title)
    requests.removeAll(keepingCapacity: true)
    let length = audience.profile.catalog.mediaTime(segments: segments - firstSegment, ofTitle: viewer.title)
    let end = audience.live == nil ? .distantFuture : start + length + Self.longestLiveDelay
    steps: while viewer.player.segment < segments, let step = viewer.state.nextStep(as: viewer.ref, before: end) {
      switch step {
      case .completed(_, let time):
        now = time
        let buffer = viewer.player.buffer
        if !requests.isEmpty { requests[requests.count - 1].transferTime = now - viewer.download.firstByteAt }
        guard let transition = audience.windowSent(viewer, at: now) else { break }
        let arrival = now + viewer.halfRoundTrip
        if firstFrame == nil {
          if transition != .none { firstFrame = arrival }
        } else if let dry = buffer.waitingSince ?? buffer.dryTime, arrival - dry > longestStall.length {
          longestStall = (arrival - dry, buffer.downloaded - skipped)
        }
      case .event(let event, let time):
        now = time
        switch event {
        case .request: request(of: viewer, at: now)
        case .chunkComes where viewer.download.phase == .atCache: audience.sendChunk(viewer, at: now)
        case .firstByte where viewer.download.phase == .atCache: audience.serve(viewer, at: now)
        case .windowOpens where viewer.download.phase == .onLink: audience.release(viewer, at: now)
        case .progress where viewer.download.phase == .onLink: _ = audience.checkProgress(of: viewer, at: now)
        case .timer(_, let number):
          if viewer.patience.isDue(number), audience.timerFires(viewer, at: now) != nil { break steps }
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

  private func request(of viewer: ViewerHandle, at now: SimTime) {
    let catalog = audience.profile.catalog
    if !audience.isWithinSegment(viewer) { note(viewer) }
    guard let live = audience.live else {
      let bytes = viewer.choice.transferBytes(of: viewer.key(catalog), catalog)
      viewer.download.reachesEdge(bytes: bytes)
      return audience.serve(viewer, at: now)
    }
    let liveViewer = live.liveViewers[viewer]
    if !liveViewer.goesOn { liveViewer.chunks = 0 }
    let key = live.object(of: viewer, in: viewer.key(catalog), audience.profile)
    _ = live.predictedCache?.ask(key, by: viewer.slot, liveViewer: liveViewer, store: 0, inTurn: true, at: now)
    audience.sendChunk(viewer, at: now)
  }

  private func note(_ viewer: ViewerHandle) {
    let (download, position) = (viewer.download, max(0, viewer.player.segment - firstSegment))
    let abandoned = requests.count > position ? requests.last?.choice : nil
    requests.removeLast(max(0, requests.count - position))
    requests.append(
      Request(
        choice: .init(quality: download.quality, abandoned: abandoned?.abandoned ?? abandoned?.quality),
        sentAt: download.sentAt,
        bufferLevel: viewer.player.buffer.level(at: viewer.clock(download.sentAt))))
  }
}
