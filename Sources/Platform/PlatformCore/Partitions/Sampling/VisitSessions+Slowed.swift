import CDNModel
import Scenarios
import SimEngine
import TextFormats

// How slowed visits take a session over from its template, and hand it back.

extension VisitSessions {
  /// A session as its template would have gone on.
  struct Taken {
    /// `nil` if it ends in the present window, and has been counted so.
    let session: VisitRef?
    let name: RequestRecord.Session
    let plan: SessionPlan
    let place: Int
    let arrivedAt: SimTime
    let leavesAt: SimTime
    let givesUp: Bool
    let lastSample: LastSample
    /// A template whose line explains the rendition of the visit; `nil` if any line does.
    let variants: PlaybackTemplates.Variants?
    /// The mean rate of that line, in bit/s.
    let lineRate: Double?
  }

  /// The playing time after which a template has filled its buffer.
  private static let settlingTime = SimDuration.seconds(120)

  /// The most templates that are drawn to find one in the rendition of a visit.
  private static let templateDraws = 16

  var slotCount: Int { sessions.count }

  /// `nil` if the session has ended.
  func place(of session: VisitRef) -> Int? { goesOn(session) ? Int(sessions[Int(session.slot)].place) : nil }

  func lastSample(in slot: Int) -> LastSample { wishes[slot].lastSample }

  /// The hindered dips in some runs, by the slot of their session.
  func dips(in runs: some Sequence<VisitRun>, on route: FetchRoute, at now: SimTime) -> [(Int, SlowedVisit.Dip)] {
    runs.compactMap { run in
      guard !run.isAbandoned, !route.isLive(run) else { return nil }
      return dip(in: run) { route.hinders(route.source(of: $0, vendor: run.vendor, at: now)) }.map {
        (Int(run.session.slot), $0)
      }
    }
  }

  /// The first segments of a run that a dip of its line would move to a lower rendition that `isHindered`.
  ///
  /// A visit keeps to one rendition, so this reads the switches from a template of its kind. A visit also omits a first
  /// request that its player replaces or abandons. If that one misses, the player may never reach the cached rendition.
  private func dip(in run: VisitRun, where isHindered: (SegmentKey) -> Bool) -> SlowedVisit.Dip? {
    let (plan, templates) = (plan(in: Int(run.session.slot)), stream.model.templates)
    let lowest = profile.catalog.representation(rendition: 0, codec: Int(run.codec))
    let quality = run.next.representation - lowest
    var draw = plan.visit.key(.slowedVisit).bits &+ run.next.rawValue
    for _ in 0..<Self.templateDraws {
      draw = StreamKey.mixed(draw)
      let template = templates[templates.variants(for: plan, draw: Int(draw >> 40))]
      if run.next.segment == plan.firstSegment, let opening = template.pointee.choice(ofSegment: 0).abandoned {
        let key = run.next.inFile(UInt8(lowest + Int(opening)))
        return isHindered(key) ? SlowedVisit.Dip(first: key, count: 1) : nil
      }
      let first = PlaybackTemplate.rampLength + Int(draw & 0xFFFF) % PlaybackTemplate.longest
      // Only a player who is in the rendition of the run can switch down from it.
      guard template.pointee.choice(ofSegment: first - 1).quality == quality else {
        if run.next.segment == plan.firstSegment { return nil }
        continue
      }
      func key(_ segment: Int, _ quality: Int) -> SegmentKey {
        run.next.advanced(by: segment - first).inFile(UInt8(lowest + quality))
      }
      return template.pointee.dip(below: quality, in: first..<first + run.count) { isHindered(key($0, $1)) }
        .map { SlowedVisit.Dip(first: key($0.segments.lowerBound, $0.quality), count: $0.segments.count) }
    }
    return nil
  }

  /// Keeps what the runs of a batch find at the last samples of their files.
  mutating func noteLastSamples(of batch: VisitBatch, on route: FetchRoute) {
    for run in batch.runs where !run.isAbandoned && (run.entersFile || run.next.segment + run.count > run.nextSample) {
      guard !route.isLive(run),
        let last = route.lastSample(from: run.next, count: run.count, entersFile: run.entersFile, at: window.lowerBound)
      else { continue }
      wishes[Int(run.session.slot)].lastSample = last
    }
  }

  /// Draws a template that plays the rendition of a run; `nil` while the buffer fills, or if all lines are equal.
  ///
  /// Visits in rare renditions miss more often. With a random line, they would move to popular ones once they are slowed.
  private func variants(playing run: VisitRun) -> PlaybackTemplates.Variants? {
    guard run.isPaced(fromSegment: 0), !run.isAbandoned else { return nil }
    let (plan, templates) = (plan(in: Int(run.session.slot)), stream.model.templates)
    guard profile.lines.varies(plan.accessClass) else { return nil }
    let quality = run.next.representation - profile.catalog.representation(rendition: 0, codec: Int(run.codec))
    var draw = plan.visit.key(.slowedVisit).bits &- run.next.rawValue
    for _ in 0..<Self.templateDraws {
      draw = StreamKey.mixed(draw)
      let variants = templates.variants(for: plan, draw: Int(draw >> 40))
      let segment = PlaybackTemplate.rampLength + Int(draw & 0xFFFF) % PlaybackTemplate.longest
      if templates[variants].pointee.choice(ofSegment: segment).quality == quality { return variants }
    }
    return nil
  }

  /// Cancels the later runs and the next episode of the session of a run, which lasts until `end` or `handBack`.
  mutating func takeOver(from run: VisitRun) -> Taken {
    let slot = Int(run.session.slot)
    let old = sessions[slot]
    let variants = variants(playing: run)
    var session: VisitRef?
    if old.leavesAt >= window.upperBound {
      isUndisturbed = false
      lastSerial = lastSerial == .max ? 1 : lastSerial + 1
      sessions[slot].serial = lastSerial
      setOutcome(VisitModel.Outcome(leavesAt: .distantFuture), in: slot)
      session = VisitRef(slot: UInt32(slot), serial: lastSerial)
    }
    return Taken(
      session: session, name: old.name, plan: plan(in: slot), place: Int(old.place), arrivedAt: old.arrivedAt,
      leavesAt: old.leavesAt, givesUp: old.givesUp, lastSample: wishes[slot].lastSample,
      variants: variants, lineRate: variants.map { Double(stream.model.templates[$0].pointee.lineRate) })
  }

  /// Lets a session follow a template again, from the end of the present window on.
  mutating func handBack(
    _ session: VisitRef, unwatched: Range<SimDuration>, lastSample: LastSample, variants: PlaybackTemplates.Variants?
  ) {
    let (slot, now, catalog) = (Int(session.slot), window.upperBound, profile.catalog)
    let plan = plan(in: slot).watching(unwatched.lowerBound - Self.settlingTime..<unwatched.upperBound, of: catalog)
    let played = unwatched.lowerBound - catalog.mediaTime(segments: plan.firstSegment, ofTitle: plan.title)
    let arrival = arrival(of: plan, in: slot, at: now - played)
    setOutcome(stream.resume(arrival, as: session, variants: variants, at: now), in: slot)
    wishes[slot].lastSample = lastSample
  }

  /// Ends a session within the present window; what follows it begins in the next.
  ///
  /// - Parameter unwatched: `nil` unless the viewer gives up.
  mutating func end(_ session: VisitRef, at time: SimTime, unwatched: Range<SimDuration>?) {
    let (slot, end) = (Int(session.slot), window.upperBound)
    let plan = plan(in: slot)
    var outcome = VisitModel.Outcome(leavesAt: time, isWatched: unwatched == nil)
    if let unwatched {
      comeBack(profile.returns?.next(after: plan, unwatched: unwatched, at: time), to: slot, notBefore: end)
    } else if let episodes = profile.episodes, let next = episodes.next(after: plan, at: time + episodes.pause) {
      stream.schedule(
        (next, max(end, time + episodes.pause)), after: arrival(of: plan, in: slot, at: time), session: session)
      outcome.hasNextEpisode = true
    }
    setOutcome(outcome, in: slot)
  }

  mutating func comeBack(_ next: (plan: SessionPlan, at: SimTime)?, to slot: Int, notBefore start: SimTime) {
    guard let (plan, time) = next else { return }
    stream.schedule((plan, max(start, time)), after: arrival(of: plan, in: slot, at: time), session: nil)
    unforeseenReturns.append((plan, time))
  }

  private mutating func setOutcome(_ outcome: VisitModel.Outcome, in slot: Int) {
    sessions[slot].leavesAt = outcome.leavesAt
    sessions[slot].givesUp = !outcome.isWatched
    sessions[slot].awaitsEpisode = outcome.hasNextEpisode
    checks.set(slot, dueAt: .zero)
  }

  func plan(in slot: Int) -> SessionPlan {
    wishes[slot].plan(title: sessions[slot].title, stallMean: profile.stallMean)
  }

  private func arrival(of plan: SessionPlan, in slot: Int, at time: SimTime) -> VisitArrival {
    VisitArrival(plan: plan, at: time, process: sessions[slot].name.process, number: sessions[slot].name.number)
  }
}
