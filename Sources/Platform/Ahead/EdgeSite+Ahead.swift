// Viewers who run ahead of the clock: while the edge link is not full, what one of them does changes nothing for the
// others, so each is taken alone from one border to the next.
//
//   the site's clock, up to the border: who comes, start-ups, faults, observation
//   viewer after viewer, up to the border --> was the link ever full? -- no --> done
//                                                  '-- perhaps: everything back, and once more event by event
//
// Both ways take the same steps (EdgeSite.take); they differ in who tells what is next.

import CDNModel
import NetModel
import PlayerModel
import SimEngine

extension EdgeSiteState {
  /// Brings everybody who watches to `border`; the site's own clock is there already.
  ///
  /// - Parameter scratch: room for those who may have to be taken back.
  mutating func runAhead(to border: SimTime, _ scratch: ViewerScratch) {
    guard let start = ahead?.border, border > start else { return }
    takeIn(before: border)
    defer { audience.live?.timetable?.reach(border) }
    audience.load.restart(from: start, to: border)
    audience.unsentBytes = 0
    record.windowBegins()
    // Whom a tier above will answer cannot be taken back.
    if node.fetchesInFlight > 0 || audience.live != nil && ahead?.takesTurns() == true {
      audience.load.clear()
      repeatByEvent(from: start, to: border)
      ahead?.reached(border, isAtEase: false, isRepeated: true)
      return
    }
    let way = clearWay(from: start, to: border)
    if way == nil { audience.endStretches() }
    let viewers = audience.viewers.presentSlots
    let trial = beginTrial(scratch)
    // Who is listed in tables runs last, when nothing has to be taken back any more: the link keeps room for them.
    var listed: [UInt32] = []
    if let way {
      let others = goOnWithStretches(of: viewers, way, scratch)
      playOn(others, from: start, way, scratch, but: &listed)
    } else {
      for slot in viewers where takesOn(slot: slot, scratch, or: &listed) {
        playOn(slot: slot, from: start, to: border)
      }
    }
    let room = listed.reduce(0) { $0 + audience.viewers.at($1).pointee.agenda.link.capacity.bitsPerSecond }
    let capacity = (ahead?.leastCapacity.bitsPerSecond ?? 0) - room
    let wait = audience.load.longestWait(capacity: capacity)
    let isProved = wait <= LinkLoad.leastNoticed(in: border - start)
    endTrial(trial, scratch, isKept: isProved)
    if audience.live != nil { ahead?.tried(isProved: isProved) }
    if isProved {
      for slot in listed { playOn(slot: slot, from: start, to: border) }
    } else {
      audience.load.clear()
      repeatByEvent(from: start, to: border)
    }
    ahead?.reached(border, isAtEase: isProved && wait == .zero, isRepeated: !isProved)
  }

  /// Takes in those who came from other places before `border`; answers where they are, and since when.
  @discardableResult
  mutating func takeIn(before border: SimTime) -> [(slot: UInt32, at: SimTime)] {
    guard let coming = ahead?.coming, !coming.isEmpty else { return [] }
    ahead?.coming = coming.filter { $0.at >= border }
    return coming.filter { $0.at < border }.map { (comesOver($0.viewer, seat: $0.seat, at: $0.at), $0.at) }
  }

  /// Brings those to `border` who came when everybody else was there already; what they ask of the link is not looked at.
  mutating func catchUp(to border: SimTime) {
    for arrival in takeIn(before: border) { playOn(slot: arrival.slot, from: arrival.at, to: border) }
  }

  /// Whether a viewer is taken on in a trial, with a copy kept: not who does not watch, nor who is put among the `listed`.
  private mutating func takesOn(slot: UInt32, _ scratch: ViewerScratch, or listed: inout [UInt32]) -> Bool {
    let viewer = audience.viewers.at(slot)
    guard viewer.pointee.stage == .watching else { return false }
    if viewer.pointee.isListed {
      listed.append(slot)
      return false
    }
    scratch.viewers.keep(viewer)
    audience.endStretch(slot: slot)
    return true
  }

  /// Takes viewers to the border whom no stretch has, and has what the next ones need fetched into the processor's cache.
  @inline(never)  // Inlined, it would count references to the way for each of them.
  private mutating func playOn(
    _ viewers: [UInt32], from start: SimTime, _ way: ClearWay, _ scratch: ViewerScratch,
    but listed: inout [UInt32]
  ) {
    for (place, slot) in viewers.enumerated() {
      if place + 4 < viewers.count {
        audience.viewers.at(viewers[place + 4]).prefetch()
        audience.viewers.stretch(viewers[place + 4]).prefetch()
        prefetch(around: viewers[place + 3], in: .files, way)
        prefetch(around: viewers[place + 2], in: .pages, way)
        prefetch(around: viewers[place + 1], in: .dates, way)
      }
      if takesOn(slot: slot, scratch, or: &listed) { playOn(slot: slot, from: start, to: way.border, way) }
    }
  }

  @inline(__always)
  private func prefetch(around slot: UInt32, in table: SegmentDates.Table, _ way: ClearWay) {
    // The player of a stretch does not know how far that has come.
    if !audience.viewers.isInStretch[Int(slot)] { way.prefetch(around: audience.viewers.at(slot), in: table) }
  }

  /// Takes one viewer to the border; many segments, or one, at a time where the way is clear.
  private mutating func playOn(slot: UInt32, from start: SimTime, to border: SimTime, _ way: ClearWay) {
    // Live segments lie beside the cache, and come when they have been made.
    if audience.isLive(slot) { return playOn(slot: slot, from: start, to: border) }
    let ref = begin(slot: slot, from: start)
    let viewer = audience.viewers.at(slot)
    let settings = way.profile.settings(of: viewer.pointee.choice).pointee
    let title = way.profile.title(of: viewer.pointee.choice)
    while audience.viewers.isPresent(ref) {
      if viewer.pointee.agenda.isRequestUnderWay, viewer.pointee.goesTo == Viewer.stays {
        if viewer.pointee.download.hasWaited, playStretch(slot: slot, way, settings, title) { return }
        if playSegment(slot: slot, way, settings, title) { continue }
      }
      guard takeStep(of: ref, to: border) else { return }
    }
  }

  /// Takes one viewer to the border, step by step.
  private mutating func playOn(slot: UInt32, from start: SimTime, to border: SimTime) {
    let ref = begin(slot: slot, from: start)
    while audience.viewers.isPresent(ref), takeStep(of: ref, to: border) {}
  }

  /// What a viewer's line is busy with goes on over the link of the site.
  private func begin(slot: UInt32, from start: SimTime) -> ViewerRef {
    let link = audience.viewers.at(slot).pointee.agenda.link
    if link.isBusy { audience.load.add(link.wholeCapacity, from: start, to: link.completion) }
    return audience.viewers.ref(slot)
  }

  /// What happens next to a viewer before the border; answers whether anything did.
  @inline(__always)
  private mutating func takeStep(of ref: ViewerRef, to border: SimTime) -> Bool {
    guard let step = audience.viewers.at(ref.slot).pointee.nextStep(as: ref, before: border) else {
      reach(border, slot: ref.slot)
      return false
    }
    take(step)
    return true
  }

  /// Counts what a viewer has seen by the border, and what is on its way there.
  private mutating func reach(_ border: SimTime, slot: UInt32) {
    let viewer = audience.viewers.at(slot)
    audience.countLive(slot: slot, to: border)
    audience.observer.playback(of: &viewer.pointee, to: border)
    audience.unsentBytes += viewer.pointee.agenda.link.undelivered(at: border)
  }

  // MARK: - Trials

  /// What a stretch that may have to be repeated begins with.
  private struct Trial {
    let table: ViewerTable.Mark
    let observer: SiteObserver.Mark
    let live: LiveEdge.Mark?
    let node: CacheNode.Mark
    let arrivals: Arrivals
    let filling: SiteFilling?
    let record: EventRecord
    let messages: Int
    let leaving: Int
    let droppedBytes: Int64
  }

  private mutating func beginTrial(_ scratch: ViewerScratch) -> Trial {
    scratch.viewers.restart(capacity: audience.viewers.count)
    scratch.stretches.restart(capacity: audience.viewers.count)
    return Trial(
      table: audience.viewers.mark,
      observer: audience.observer.mark, live: audience.live?.mark, node: node.beginTrial(scratch.content),
      arrivals: arrivals, filling: filling, record: record, messages: outbox.count,
      leaving: ahead?.leaving.count ?? 0, droppedBytes: audience.droppedBytes)
  }

  private mutating func endTrial(_ trial: Trial, _ scratch: ViewerScratch, isKept: Bool) {
    node.endTrial(trial.node, isKept: isKept)
    guard !isKept else { return }
    audience.viewers.goBack(to: trial.table)
    scratch.viewers.putBack()
    scratch.stretches.putBack()
    audience.observer.goBack(to: trial.observer)
    if let mark = trial.live { audience.live?.goBack(to: mark) }
    audience.droppedBytes = trial.droppedBytes
    audience.unsentBytes = 0
    arrivals = trial.arrivals
    filling = trial.filling
    record = trial.record
    outbox.takeBack(after: trial.messages)
    if let leaving = ahead?.leaving.count { ahead?.leaving.removeLast(leaving - trial.leaving) }
  }

  // MARK: - Event by event

  /// Lets everybody who watches share the link from `start` to `border`.
  private mutating func repeatByEvent(from start: SimTime, to border: SimTime) {
    beginTurns(at: start)
    node.foresight.inOrderUntil = border
    run(before: border)
    node.foresight.inOrderUntil = .zero
    endTurns(at: border)
  }

  /// From `start` on everybody who watches shares the link, by a clock that is theirs alone.
  mutating func beginTurns(at start: SimTime) {
    guard let course = ahead else { return }
    audience.endStretches()
    var clock = LinkClock<SiteEvent>(
      course.linkCourse, caps: audience.profile.accessCaps, buffer: audience.profile.edgeBuffer, backing: course.backing
    )
    clock.followCourse(at: start, next: .linkChange)
    clock.link.setQueuedBytes(course.queuedBytes, at: start)
    ahead?.linkBegins(possible: clock.possibleBytes(at: start))
    for (event, time) in course.awaited { clock.queue.schedule(event, at: time) }
    ahead?.awaited = []
    audience.takeTurns(by: clock)
    for slot in audience.viewers.presentSlots where audience.viewers.at(slot).pointee.stage == .watching {
      let viewer = audience.viewers.at(slot)
      if viewer.pointee.agenda.link.isBusy {
        let rest = viewer.pointee.agenda.link.undelivered(at: start)
        viewer.pointee.agenda.link.finish()
        viewer.pointee.download.move(to: &audience.clock.link, undelivered: rest, at: start)
      } else {
        viewer.pointee.download.forgetFlow()
      }
      for plan in viewer.pointee.takePlans(as: audience.viewers.ref(slot)) {
        audience.clock.queue.schedule(plan.event, at: plan.at)
      }
    }
  }

  /// Plans something that another place has a part in.
  mutating func expect(_ event: SiteEvent, at time: SimTime) {
    switch (event, audience.runsAhead) {
    case (.answered, true), (.askAgain, true): ahead?.awaited.append((event, time))
    default: audience.clock.queue.schedule(event, at: time)
    }
  }

  /// Everybody has taken turns up to `border`, and goes on alone.
  mutating func endTurns(at border: SimTime) {
    var clock = audience.runAheadAgain()
    while let event = clock.queue.popNext(before: .distantFuture) {
      if event.comesFromElsewhere { expect(event, at: clock.queue.now) }
      guard let ref = event.watcher, audience.viewers.isPresent(ref) else { continue }
      audience.viewers.at(ref.slot).pointee.takeBack(event, at: clock.queue.now)
    }
    for slot in audience.viewers.presentSlots where audience.viewers.at(slot).pointee.stage == .watching {
      let viewer = audience.viewers.at(slot)
      if let rest = viewer.pointee.download.undelivered(over: &clock.link, at: border) {
        viewer.pointee.download.move(to: &viewer.pointee.agenda.link, undelivered: rest, at: border)
      }
      reach(border, slot: slot)
    }
    ahead?.linkCarried(
      clock.link.carriedBytes(at: border), possible: clock.possibleBytes(at: border),
      queued: clock.link.queuedBytes(at: border))
  }
}
