// Most of the time a viewer's buffer is full, and a segment is asked for whenever one has been played: always the same
// quality, always in time. Such segments are taken together, in a loop that touches little but the cache; and as long as
// nothing else happens to the viewer, the next minute goes on where the last one ended.

import CDNModel
import NetModel
import PlayerModel
import SimEngine

extension EdgeSiteState {
  /// Takes the segments that a viewer is sure to ask for one after the other, up to the border, the viewer's next jump or
  /// departure, or the first that comes late.
  ///
  /// Answers whether the stretch goes on after the border. Otherwise what follows goes step by step.
  ///
  /// While the link is far from full, the segment that is under way at the border is among them.
  ///
  /// - Precondition: the present request has waited for room in the buffer.
  mutating func playStretch(slot: UInt32, _ way: ClearWay, _ settings: PlayerSettings, _ title: TitleView) -> Bool {
    let viewer = audience.viewers.at(slot)
    guard viewer.pointee.hasOpenWindow,
      let (possible, slack) = viewer.pointee.player.repeatedRequests(
        sentAt: viewer.pointee.download.sentAt, settings: settings, title: title)
    else { return false }
    // The stretch counts playback from here on.
    audience.observer.playback(of: &viewer.pointee, to: viewer.pointee.counted.at)
    let course = audience.viewers.stretch(slot)
    course.initialize(to: StretchCourse(viewer.pointee, possible: possible, slack: slack, title: title, way))
    advance(course, slot: slot, way)
    if course.pointee.segments.count > 0, course.pointee.goesOn(after: way.border),
      viewer.pointee.player.statistics.holdsOnly(quality: Int(viewer.pointee.download.quality))
    {
      audience.viewers.isInStretch[Int(slot)] = true
      reach(way.border, along: course, slot: slot)
      return true
    }
    audience.complete(course.pointee, slot: slot)
    return false
  }

  /// Goes on with the stretches that were under way at the last border; answers the viewers who are not at this one then.
  @inline(never)  // Inlined, it would count references to the way for each of them.
  mutating func goOnWithStretches(of viewers: [UInt32], _ way: ClearWay, _ scratch: ViewerScratch) -> [UInt32] {
    var (steady, others) = ([UInt32](), [UInt32]())
    steady.reserveCapacity(viewers.count)
    for slot in viewers {
      if audience.viewers.isInStretch[Int(slot)] { steady.append(slot) } else { others.append(slot) }
    }
    for (place, slot) in steady.enumerated() {
      if place + 13 < steady.count {
        audience.viewers.stretch(steady[place + 13]).prefetch()
        way.prefetch(along: audience.viewers.stretch(steady[place + 9]), in: .files)
        way.prefetch(along: audience.viewers.stretch(steady[place + 6]), in: .pages)
        way.prefetch(along: audience.viewers.stretch(steady[place + 3]), in: .dates)
      }
      if !goOnWithStretch(slot: slot, way, scratch) { others.append(slot) }
    }
    return others
  }

  /// Goes on with a stretch that was under way at the last border; answers whether it is at this one.
  ///
  /// - Parameter scratch: keeps the stretch.
  private mutating func goOnWithStretch(slot: UInt32, _ way: ClearWay, _ scratch: ViewerScratch) -> Bool {
    let course = audience.viewers.stretch(slot)
    scratch.stretches.keep(course)
    advance(course, slot: slot, way)
    guard course.pointee.goesOn(after: way.border) else { return false }
    reach(way.border, along: course, slot: slot)
    return true
  }

  /// Counts what is seen until a border over which a stretch goes on, and writes the positions that are due.
  private mutating func reach(_ border: SimTime, along course: UnsafeMutablePointer<StretchCourse>, slot: UInt32) {
    audience.observer.playback(of: course, to: border)
    while case let now = course.pointee.positionAt, now < border {
      course.pointee.positionAt = entrance.savePosition(of: course.pointee.member, &audience, &outbox, at: now)
      note(SiteEvent.positionIsDue(audience.viewers.ref(slot)).mark, at: now)
    }
  }

  /// Takes the segments of a stretch that come before the border, the viewer's next jump or departure, and in time.
  @inline(__always)
  private mutating func advance(_ course: UnsafeMutablePointer<StretchCourse>, slot: UInt32, _ way: ClearWay) {
    while case let due = min(SegmentRow.longest, course.pointee.due(before: way.border)), due > 0 {
      guard advance(course, by: due, slot: slot, way) else { return }
    }
  }

  /// The same for so many segments; answers whether they all came.
  private mutating func advance(
    _ course: UnsafeMutablePointer<StretchCourse>, by due: Int, slot: UInt32, _ way: ClearWay
  ) -> Bool {
    let isPlaced = node.servers.isPlaced(course.pointee.first)
    let forecast = course.pointee.forecast.after(course.pointee.segments)
    var (pattern, hits, misses) = (way.list(due, of: course), StretchTally(), StretchTally())
    var goesOn = true
    while goesOn, case let left = due &- hits.count &- misses.count, left > 0 {
      guard way.isEven(left, of: course, within: way.diskLatency + pattern.longest),
        case let date = way.date(at: course.pointee.atEdge + course.pointee.interval * Int64(left / 2)),
        case let found = isPlaced ? left : way.content.touch(from: course.pointee.next, atMost: left, date: date),
        found > 0
      else {
        goesOn = sendRow(atMost: left, &pattern, of: course, way, isPlaced: isPlaced, hits: &hits, misses: &misses)
        continue
      }
      node.foresight.found(
        ForetoldFetch(
          key: course.pointee.next, at: course.pointee.atEdge, count: found, interval: course.pointee.interval))
      hits.add(way.sendEvenly(found, isFetched: false, &pattern, of: course, over: audience.load.steps))
    }
    guard hits.count > 0 || misses.count > 0 else { return false }
    // So much of the last one is still to come at the border.
    let beyond = course.pointee.arrival - course.pointee.halfRoundTrip - way.border
    if beyond > .zero {
      audience.unsentBytes += min(
        pattern.lastWireBytes, Int64(Double(beyond.nanoseconds) / course.pointee.nanosecondsPerByte))
    }
    course.pointee.wasMissed = misses.count > 0
    if hits.count > 0 {
      way.firstByteTimes.add(course.pointee.halfRoundTrip * 2 + way.diskLatency, times: hits.count)
      node.count(isPlaced ? .pinnedHit : .reactiveHit, requests: hits.count, bytes: hits.bytes)
      audience.observer.arrived(hits, along: course, areMisses: false, expected: forecast)
    }
    if misses.count > 0 { audience.observer.arrived(misses, along: course, areMisses: true, expected: forecast) }
    note(SiteEvent.stretch(slot: slot), at: course.pointee.arrival)
    return goesOn
  }

  /// Sends the next segments, as many as are in one place, where they may be missing or late; answers whether they all came.
  @inline(never)
  private mutating func sendRow(
    atMost most: Int, _ pattern: inout DuePattern, of course: UnsafeMutablePointer<StretchCourse>, _ way: ClearWay,
    isPlaced: Bool, hits: inout StretchTally, misses: inout StretchTally
  ) -> Bool {
    var row = way.content.dates.row(from: course.pointee.next, atMost: most)
    let (atEdge, load) = (course.pointee.atEdge, audience.load.steps)
    var (source, wanted, isEven) = (RowSource.edge, row.count, false)
    if !isPlaced, !row.isResident {
      let above = way.course.row(from: row.first, atMost: row.count)
      (source, wanted) = (above.isHeld ? .tierAbove : .beyond, above.count)
      isEven = above.isHeld && way.isEven(wanted, of: course, within: way.fetch(&pattern) + pattern.longest)
    }
    let sent =
      isEven
      ? way.sendEvenly(wanted, isFetched: true, &pattern, of: course, over: load)
      : way.send(wanted, from: source, &pattern, of: course, over: load)
    guard sent.count > 0 else { return false }
    row.count = sent.count
    let date = way.date(at: atEdge + course.pointee.interval * Int64(row.count / 2))
    if source == .edge {
      if !isPlaced { way.content.touch(row, date: date) }
      node.foresight.found(
        ForetoldFetch(key: row.first, at: atEdge, count: row.count, interval: course.pointee.interval))
      hits.add(sent)
    } else {
      // Requests that lag are told to the tier above as if they were evenly spaced.
      node.fetch(
        row, missingIn: way.content, bytes: sent.bytes, date: date, at: atEdge,
        interval: isEven ? course.pointee.interval : (pattern.lastAsked - atEdge) / Int64(max(1, row.count - 1)))
      misses.add(sent)
    }
    return sent.count == wanted
  }
}

extension SiteAudience {
  /// A stretch is over: the player learns what arrived, and asks for the next segment.
  fileprivate mutating func complete(_ course: StretchCourse, slot: UInt32) {
    guard course.segments.count > 0 else { return }
    let viewer = viewers.at(slot)
    let title = profile.title(of: viewer.pointee.choice)
    viewer.pointee.player.completed(course.segments, quality: Int(viewer.pointee.download.quality), title: title)
    viewer.pointee.download.repeated(course.segments.count)
    viewer.pointee.patience.forgetLook()
    planNextLook(slot: slot, at: course.arrival)
    planRequest(slot: slot, from: course.arrival)
  }

  /// Ends a stretch that was under way at a border: the viewer is as if every segment of it had been taken alone.
  mutating func endStretch(slot: UInt32) {
    let course = viewers.stretch(slot)
    guard viewers.isInStretch[Int(slot)] else { return }
    viewers.isInStretch[Int(slot)] = false
    complete(course.pointee, slot: slot)
    let viewer = viewers.at(slot)
    viewer.pointee.agenda.plan(.positionIsDue(viewers.ref(slot)), at: course.pointee.positionAt)
    let before = viewer.pointee.counted
    guard course.pointee.countedTo > before.at else { return }
    let now = viewer.pointee.player.tally(at: course.pointee.countedTo, title: profile.title(of: viewer.pointee.choice))
    viewer.pointee.rating.played(
      seconds: (now.played - before.played).seconds, score: now.playedScore - before.playedScore)
    viewer.pointee.counted = now
  }

  /// Ends the stretches of all viewers: something happens that concerns everybody.
  mutating func endStretches() {
    guard runsAhead else { return }
    for slot in viewers.presentSlots { endStretch(slot: slot) }
  }
}
