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
  mutating func playStretch(slot: UInt32, _ way: ClearWay, _ settings: PlayerSettings, _ title: TitleView) -> Bool {
    let viewer = audience.at(slot)
    guard viewer.pointee.download.hasWaited, viewer.pointee.hasOpenWindow,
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
      audience.observer.playback(of: course, to: way.border)
      writePositions(during: course, slot: slot, before: way.border)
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
  /// - Parameter scratch: keeps the stretch, and a viewer whose position is written.
  private mutating func goOnWithStretch(slot: UInt32, _ way: ClearWay, _ scratch: ViewerScratch) -> Bool {
    let course = audience.viewers.stretch(slot)
    scratch.stretches.keep(course)
    advance(course, slot: slot, way)
    guard course.pointee.goesOn(after: way.border) else { return false }
    audience.observer.playback(of: course, to: way.border)
    if course.pointee.positionAt < way.border {
      scratch.viewers.keep(audience.at(slot))
      writePositions(during: course, slot: slot, before: way.border)
    }
    return true
  }

  /// Writes the positions that are due while a stretch goes on.
  private mutating func writePositions(
    during course: UnsafeMutablePointer<StretchCourse>, slot: UInt32, before border: SimTime
  ) {
    let (viewer, ref) = (audience.at(slot), audience.viewers.ref(slot))
    while let step = viewer.pointee.agenda.nextPosition(ref, before: border) { take(step) }
    course.pointee.positionAt = viewer.pointee.agenda.positionAt
  }

  /// Takes the segments of a stretch that come before the border, the viewer's next jump or departure, and in time.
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
    let half = course.pointee.halfRoundTrip
    var (hits, misses, done) = (StretchTally(), StretchTally(), 0)
    // Titles repeat the ladder's pattern of sizes.
    let period = min(due, way.catalog.patternLength)
    if way.isEven(due, of: course, longest: way.list(period, of: course)) {
      done = isPlaced ? due : way.content.touch(from: course.pointee.next, atMost: due, date: way.date)
    }
    if done > 0 {
      node.foresight.found(
        ForetoldFetch(
          key: course.pointee.next, at: course.pointee.atEdge, count: done, interval: course.pointee.interval))
      hits = way.sendEvenly(done, period: period, of: course, over: audience.load)
      audience.observer.timed(downloads: UnsafeBufferPointer(start: way.downloadTimes, count: min(done, period)))
    }
    if done < due {
      for place in period..<due { way.due[place] = way.due[place &- period] }
      done = sendRows(done..<due, of: course, way, isPlaced: isPlaced, hits: &hits, misses: &misses)
    }
    guard done > 0 else { return false }
    // So much of the last one is still to come at the border.
    let beyond = max(.zero, course.pointee.arrival - half - way.border)
    audience.unsentBytes += min(
      way.due[(done - 1) % period].wireBytes, Int64(Double(beyond.nanoseconds) / course.pointee.nanosecondsPerByte))
    course.pointee.wasMissed = misses.count > 0
    audience.observer.timed(firstByte: half * 2 + way.diskLatency, times: hits.count)
    node.count(isPlaced ? .pinnedHit : .reactiveHit, requests: hits.count, bytes: hits.bytes)
    audience.observer.arrived(course, hits: hits, misses: misses, expected: forecast)
    note(SiteEvent.stretch(slot: slot), at: course.pointee.arrival)
    return done == due
  }

  /// Sends due segments that may be missing or late, a row of the cache at a time; answers the place of the first that is left.
  @inline(never)
  private mutating func sendRows(
    _ due: Range<Int>, of course: UnsafeMutablePointer<StretchCourse>, _ way: ClearWay, isPlaced: Bool,
    hits: inout StretchTally, misses: inout StretchTally
  ) -> Int {
    let half = course.pointee.halfRoundTrip
    var done = due.lowerBound
    while done < due.upperBound {
      var row = way.content.dates.row(from: course.pointee.next, atMost: due.upperBound - done)
      let (isHit, atEdge, wanted) = (isPlaced || row.isResident, course.pointee.atEdge, row.count)
      if !isHit { way.fetch(row, from: done) }
      let sent = way.send(done..<done + wanted, of: course, over: audience.load)
      guard sent.count > 0 else { break }
      row.count = sent.count
      if isHit {
        if !isPlaced { way.content.touch(row, date: way.date) }
        node.foresight.found(
          ForetoldFetch(key: row.first, at: atEdge, count: row.count, interval: course.pointee.interval))
        hits.add(sent)
      } else {
        // Requests that lag are told to the tier above as if they were evenly spaced.
        let last = way.due[done + row.count - 1]
        let span = course.pointee.arrival - half - last.transfer - last.wait - atEdge
        node.fetch(
          row, missingIn: way.content, bytes: sent.bytes, date: way.date, at: atEdge,
          interval: span / Int64(max(1, row.count - 1)))
        for place in 0..<row.count {
          way.firstByteTimes[misses.count + place] = (
            Double((way.due[done + place].wait + half * 2).nanoseconds) * 1e-9, 1
          )
        }
        misses.add(sent)
      }
      done += row.count
      guard row.count == wanted else { break }
    }
    if misses.count > 0 {
      audience.observer.timed(firstBytes: UnsafeBufferPointer(start: way.firstByteTimes, count: misses.count))
    }
    audience.observer.timed(
      downloads: UnsafeBufferPointer(start: way.downloadTimes + due.lowerBound, count: done - due.lowerBound))
    return done
  }
}

extension SiteAudience {
  /// A stretch is over: the player learns what arrived, and asks for the next segment.
  fileprivate mutating func complete(_ course: StretchCourse, slot: UInt32) {
    guard course.segments.count > 0 else { return }
    let viewer = at(slot)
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
    let viewer = at(slot)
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
