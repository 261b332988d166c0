import CDNModel
import Scenarios
import SimEngine
import ViewingData

/// When the services let a session start.
struct SessionStart {
  /// `.distantFuture` if they never do.
  var at: SimTime
  /// The start-up delay at which the viewer gives up.
  var patience: SimDuration
  /// Whether the resume position was not found.
  var startsFromBeginning = false
}

/// Turns the plan of a session into the requests of a visit, without playing it.
///
/// A visit fails to start, seeks, pauses, leaves in a stall and discards its buffer as often as a played session does. Its
/// timing and its qualities come from a `PlaybackTemplate`. The first segments after a start or a seek follow the template one by one. All others
/// have one quality, that of a random segment of the template: a cache counts how often a segment is wanted, not by whom.
package final class VisitModel: Sendable {
  /// How a visit went.
  struct Outcome {
    var leavesAt: SimTime
    /// Whether the viewer saw all that they came for.
    var isWatched = false
    /// Whether the services let the viewer in.
    var wasAdmitted = true
    /// Set by `VisitStream`.
    var hasNextEpisode = false
  }

  let profile: PlayerProfile
  /// `nil` where nothing is live.
  let live: LiveVisits?
  private let catalog: Catalog
  let templates: PlaybackTemplates
  private let hasEpisodes: Bool
  private let seeks: SeekSettings?
  /// Has the pauses and seeks of the sessions, in place of `seeks`.
  private let recording: SessionRecording?
  /// The probability that a start ends with a fatal error, by device class.
  private let startFailures: [Double]
  /// The codec that is played, by title and then by device class; empty if there is only one.
  private let codecs: [UInt8]

  init(scenario: Scenario, profile: PlayerProfile, identity: RunIdentity) {
    (self.profile, catalog, seeks) = (profile, profile.catalog, scenario.viewers.seeks)
    hasEpisodes = profile.episodes != nil
    recording = scenario.viewers.recording
    live = LiveVisits(scenario: scenario, profile: profile, identity: identity)
    templates = PlaybackTemplates.shared(scenario: scenario, profile: profile, identity: identity)
    codecs = (0..<(profile.catalog.codecRates.count > 1 ? profile.catalog.titleCount : 0)).flatMap { title in
      profile.devices.map { UInt8($0.codec(title: title, catalog: profile.catalog)) }
    }
    startFailures = profile.devices.indices.map { device in
      let steps = profile.startupSteps.isEmpty ? [] : profile.startupSteps[device].compactMap(\.self)
      return 1 - steps.reduce(1) { $0 * (1 - $1.share * $1.failure) }
    }
  }

  /// Appends the runs of a session.
  ///
  /// - Parameters:
  ///   - admission: `nil` for a viewer who came before the run and is known to watch when it starts.
  ///   - variants: its templates; by default they are drawn.
  ///   - followsEverySwitch: for caches that prefetch, where each quality switch wastes some fetches.
  func visit(
    _ plan: SessionPlan, arrivedAt: SimTime, admission: SessionStart?, variants: PlaybackTemplates.Variants? = nil,
    followsEverySwitch: Bool = false, _ stream: inout RandomStream, into runs: inout [VisitRun]
  ) -> Outcome {
    let first = runs.count
    let variants = variants ?? drawVariants(for: plan, &stream)
    defer { setSizes(of: &runs, from: first) }
    return play(
      plan, variants, arrivedAt: arrivedAt, admission: admission, followsEverySwitch: followsEverySwitch, &stream,
      into: &runs)
  }

  // MARK: - The stages of a visit

  // `VisitStream` takes a batch of sessions through each stage in turn, so that their loads from memory overlap.

  /// Starts to load a title's rows, while earlier sessions are planned.
  @inline(always)
  func prefetch(title: Int) {
    catalog.prefetch(title: title)
    templates.prefetch(title: title)
    if !codecs.isEmpty { codecs.prefetch(title * startFailures.count) }
  }

  /// Loads what the later stages read of a title.
  @inline(always)
  func preload(title: Int) {
    templates.preload(title: title)
    catalog.prefetch(title: title)
    codecs.preload(title * startFailures.count)
    if hasEpisodes { catalog.preloadNextEpisode(of: title) }
  }

  @inline(always)
  func drawVariants(for plan: borrowing SessionPlan, _ stream: inout RandomStream) -> PlaybackTemplates.Variants {
    templates.variants(for: plan, draw: Int(truncatingIfNeeded: stream.next() >> 40))
  }

  @inline(always)
  func preload(_ variants: PlaybackTemplates.Variants) { templates.preload(variants) }

  /// The stage after `preload`.
  @inline(always)
  func prefetchChoices(of variants: PlaybackTemplates.Variants) { templates.prefetchChoices(of: variants) }

  /// Gives new runs the mean size of their segments.
  func setSizes(of runs: inout [VisitRun], from first: Int) {
    let catalog = catalog
    runs.withUnsafeMutableBufferPointer { buffer in
      let runs = buffer
      for index in first..<(catalog.hasManySizeTables ? runs.count : first) {
        let (next, count) = (runs[index].next, runs[index].count)
        catalog.preloadSizes(from: next, count: count)
        if let file = runs[index].audioFile { catalog.preloadSizes(from: next.inFile(file), count: count) }
      }
      for index in first..<runs.count { runs[index].setSize(from: catalog) }
    }
  }

  func setMissingSizes(of runs: inout [VisitRun]) {
    for index in runs.indices where runs[index].segmentBytes == 0 && runs[index].count > 0 {
      runs[index].setSize(from: catalog)
    }
  }

  /// Appends the runs of a session without their sizes.
  @inline(always)
  func play(
    _ plan: SessionPlan, _ variants: PlaybackTemplates.Variants, arrivedAt: SimTime, admission: SessionStart?,
    followsEverySwitch: Bool, _ stream: inout RandomStream, into runs: inout [VisitRun]
  ) -> Outcome {
    guard plan.title >= catalog.firstLiveTitle, let live, var admission, admission.at < .distantFuture else {
      return appendRuns(
        plan, variants, arrivedAt: arrivedAt, admission: admission, followsEverySwitch: followsEverySwitch, &stream,
        into: &runs)
    }
    var plan = plan
    admission.at =
      admission.at + live.join(&plan, at: admission.at + templates[variants].pointee.start.firstRequest, &stream)
    admission.startsFromBeginning = false
    let first = runs.count
    var outcome = appendRuns(
      plan, variants, arrivedAt: arrivedAt, admission: admission, followsEverySwitch: false, &stream, into: &runs)
    outcome.leavesAt = outcome.leavesAt + live.delayBehindGaps(&runs, from: first)
    return outcome
  }

  /// One copy of `watch` for all callers that store the runs.
  @inline(never)
  private func appendRuns(
    _ plan: SessionPlan, _ variants: PlaybackTemplates.Variants, arrivedAt: SimTime, admission: SessionStart?,
    followsEverySwitch: Bool, _ stream: inout RandomStream, into runs: inout [VisitRun]
  ) -> Outcome {
    watch(
      plan, variants, arrivedAt: arrivedAt, admission: admission, followsEverySwitch: followsEverySwitch, &stream,
      into: &runs)
  }

  /// Hands the runs of a session to a sink, without their sizes; a live viewer has joined already.
  @inline(always)
  func watch(
    _ plan: SessionPlan, _ variants: PlaybackTemplates.Variants, arrivedAt: SimTime, admission: SessionStart?,
    followsEverySwitch: Bool, _ stream: inout RandomStream, into runs: inout some RunSink
  ) -> Outcome {
    let template = templates[variants]
    let start = admission?.at ?? arrivedAt
    let givesUpAt = admission.map { arrivedAt + $0.patience } ?? .distantFuture
    if admission != nil, start >= givesUpAt || stream.chance(startFailures[plan.device]) {
      return Outcome(
        leavesAt: start >= givesUpAt ? givesUpAt : min(givesUpAt, start + template.pointee.start.firstRequest),
        wasAdmitted: start < givesUpAt)
    }
    let first = admission?.startsFromBeginning == true ? 0 : plan.firstSegment
    let codec = codecs.isEmpty ? 0 : Int(codecs[plan.title * startFailures.count + plan.device])
    var playback = VisitPlayback(
      plan, from: first, admittedAt: start, template, codec: codec, profile, catalog, &stream)
    playback.followsEverySwitch = followsEverySwitch
    guard playback.now < givesUpAt else {
      playback.requestFirstSegment(before: givesUpAt, into: &runs)
      return Outcome(leavesAt: givesUpAt)
    }
    // Whoever watches when the run starts has neither sought nor left before, as the played ones have not.
    let undisturbed = admission == nil ? max(.zero, .zero - playback.now) : .zero
    let stallsOut = timeOfFatalStall(plan, variants, after: undisturbed).map { playback.now + $0 }
    // A viewer who wants to see the end, and seeks back more than they play, would never get there.
    let seeksUntil = playback.now + undisturbed + max(.milliseconds(3_600_000), playback.lastStart * 3)
    var listed = recording?.actions(plan.actions).makeIterator()
    var wait = undisturbed
    while true {
      let action = listed?.next()
      if let action {
        wait = max(.zero, .seconds(action.atS) - playback.playhead)
      } else if listed == nil, let seeks, playback.now < seeksUntil, !plan.visit.watchesHighlights,
        plan.title < catalog.firstLiveTitle
      {
        wait += VisitModel.timeToSeek(meanS: 3_600 / seeks.perHour, limit: playback.remaining, &stream)
      } else {
        wait = playback.remaining
      }
      // The jump is drawn early, so that its logarithm overlaps with the requests; its draws count only if it is made.
      var afterJump = stream
      let jump = listed == nil && wait < playback.remaining ? seeks?.jump(&afterJump) ?? .zero : .zero
      let stop = max(playback.now, min(playback.now + min(wait, playback.remaining), stallsOut ?? .distantFuture))
      playback.play(until: stop, into: &runs)
      if playback.remaining <= .zero { return Outcome(leavesAt: stop, isWatched: true) }
      if let stallsOut, stop >= stallsOut { return Outcome(leavesAt: stop + plan.stallPatience.length) }
      let target: SimDuration
      switch action {
      case .pause(_, let seconds):
        playback.pause(for: .seconds(seconds))
        continue
      case .seek(_, let seconds): target = min(playback.lastStart, .seconds(seconds))
      case nil:
        target = SeekSettings.target(from: playback.playhead, last: playback.lastStart, jump: jump)
        stream = afterJump
      }
      if playback.seek(to: target, &stream), plan.stallPatience.isExceeded(by: template.pointee.afterSeek.firstFrame) {
        return Outcome(leavesAt: stop + plan.stallPatience.length)
      }
      wait = .zero
    }
  }

  /// Draws the exponential time to the next seek; one that is clearly above a limit is returned as that limit.
  @inline(always)
  private static func timeToSeek(meanS: Double, limit: SimDuration, _ stream: inout RandomStream) -> SimDuration {
    let draw = stream.uniformOpen()
    // The first terms of the logarithm's series are a lower bound.
    let leastS = min(1e7, meanS * draw * (1 + draw * (0.5 + draw * 0.33)))
    if leastS * 0.999e9 > Double(limit.nanoseconds) { return limit }
    return SimDuration(nearestToSeconds: min(1e7, -meanS * DeterministicMath.log(1 - draw)))
  }

  /// Whether `nextEpisode` can return anything for a title.
  @inline(always)
  func mayContinue(title: Int) -> Bool { hasEpisodes || title >= catalog.firstLiveTitle }

  /// The session that follows a visit, if its viewer goes on, or gives up on a live channel and is replaced.
  @inline(always)
  func nextEpisode(after plan: SessionPlan, _ outcome: Outcome) -> (plan: SessionPlan, at: SimTime)? {
    if !outcome.isWatched, plan.title >= catalog.firstLiveTitle { return replacement(of: plan, outcome) }
    guard outcome.isWatched, plan.visit.seesEnd, let episodes = profile.episodes else { return nil }
    let at = outcome.leavesAt + episodes.pause
    return episodes.next(after: plan, at: at).map { ($0, at) }
  }

  /// The same in a played run, in which viewers on demand may also come back.
  @inline(never)
  func nextSession(after plan: SessionPlan, arrivedAt: SimTime, _ outcome: Outcome) -> (plan: SessionPlan, at: SimTime)?
  {
    nextEpisode(after: plan, outcome)
      ?? (outcome.isWatched ? nil : profile.returns?.next(after: plan, arrivedAt: arrivedAt, at: outcome.leavesAt))
  }

  @inline(never)
  private func replacement(of plan: SessionPlan, _ outcome: Outcome) -> (plan: SessionPlan, at: SimTime)? {
    guard let replacements = live?.programme.replacements,
      var next = replacements.next(after: plan, at: outcome.leavesAt, wasHindered: !outcome.wasAdmitted),
      replacements.isWanted(plan, at: next.at)
    else { return nil }
    next.plan.visit.isMissing = !outcome.wasAdmitted
    return next
  }

  /// The time from the first frame to a stall that lasts longer than the viewer waits; `nil` if there is none.
  ///
  /// A template is shorter than most sessions, so each further part of the session takes the stalls of the next variant.
  @inline(always)
  private func timeOfFatalStall(_ plan: SessionPlan, _ variants: PlaybackTemplates.Variants, after start: SimDuration)
    -> SimDuration?
  {
    var played = start
    var variants = variants
    while played < plan.watch {
      let template = templates[variants]
      if plan.stallPatience.isExceeded(by: template.pointee.longestStall.length) {
        return played + template.pointee.longestStall.at
      }
      guard variants.areSeveral else { return nil }
      played += template.pointee.length
      variants.advance()
    }
    return nil
  }
}
