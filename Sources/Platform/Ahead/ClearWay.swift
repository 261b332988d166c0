import CDNModel
import NetModel
import PlayerModel
import SimEngine

/// The way from players to the cache and back, while nothing on it fails: what every request meets, looked up once for all
/// viewers and not once for each segment.
///
/// A class, because it names several others: handing it on counts one reference.
final class ClearWay {
  let profile: PlayerProfile
  let catalog: Catalog
  /// What the cache holds, placed files aside.
  let content: DatedContent
  /// How long the tiers above take.
  let course: FetchCourse
  /// From a request to the first byte of what the cache holds.
  let diskLatency: SimDuration
  let wireSizes: WireSizes
  /// Up to when viewers run.
  let border: SimTime
  /// The date that the cache gives to all that is used up to the border; `nil` where its dates are shorter than that.
  private let onlyDate: UInt8?
  /// Whether a segment may be taken whole which is under way at the border: the link was far from full, and nothing fails.
  let mayGoOn: Bool
  /// Room for the segments of a stretch that are due.
  let due = UnsafeMutablePointer<DueSegment>.allocate(capacity: SegmentRow.longest)
  /// Where the observer counts how long they took to their first and last bytes.
  let firstByteTimes: SpanHistogram.Counts
  let downloadTimes: SpanHistogram.Counts

  init(
    profile: PlayerProfile, content: DatedContent, course: FetchCourse, diskLatency: SimDuration,
    stretch: Range<SimTime>, mayGoOn: Bool, observer: borrowing SiteObserver
  ) {
    self.profile = profile
    catalog = profile.catalog
    self.content = content
    self.course = course
    self.diskLatency = diskLatency
    wireSizes = profile.tcp.wireSizes
    border = stretch.upperBound
    let date = content.date(of: stretch.lowerBound.nanoseconds)
    onlyDate = date == content.date(of: border.nanoseconds - 1) ? date : nil
    self.mayGoOn = mayGoOn
    firstByteTimes = observer.firstByteTimes.counts
    downloadTimes = observer.downloadTimes.counts
  }

  deinit { due.deallocate() }

  /// The date that the cache gives to what is used at a time.
  @inline(__always)
  func date(at time: @autoclosure () -> SimTime) -> UInt8 {
    onlyDate ?? content.date(of: min(time().nanoseconds, border.nanoseconds - 1))
  }

  /// Has what a table of the caches says of the next segments of a stretch fetched into the processor's cache.
  @inline(__always)
  func prefetch(along stretch: UnsafeMutablePointer<StretchCourse>, in table: SegmentDates.Table) {
    let next = stretch.pointee.next
    // A minute or so later it may have come to another page.
    let later = next.advanced(by: min(15, Int(stretch.pointee.possible) - stretch.pointee.segments.count))
    content.dates.prefetch(next, in: table)
    if table == .files { catalog.prefetch(title: next.title) }
    if table == .dates { content.dates.prefetch(later, in: table) }
    guard stretch.pointee.wasMissed else { return }
    course.dates?.prefetch(next, in: table)
    if table == .dates { course.dates?.prefetch(later, in: table) }
  }

  /// The same for a viewer's next segment, in every quality: who is in no stretch may choose any.
  @inline(__always)
  func prefetch(around viewer: UnsafeMutablePointer<Viewer>, in table: SegmentDates.Table) {
    let (title, segment) = (Int(viewer.pointee.choice.title), viewer.pointee.player.segment)
    guard title < catalog.firstLiveTitle, segment < catalog.segments(ofTitle: title) else { return }
    for rendition in max(0, Int(viewer.pointee.download.quality) - 1)..<catalog.renditionCount {
      let representation = catalog.representation(rendition: rendition, codec: Int(viewer.pointee.choice.codec))
      let key = SegmentKey(title: title, representation: representation, segment: segment)
      content.dates.prefetch(key, in: table)
      course.dates?.prefetch(key, in: table)
    }
  }
}

extension EdgeSiteState {
  /// The way as it is from one border to the next; `nil` where requests need to be looked at one by one.
  func clearWay(from start: SimTime, to border: SimTime) -> ClearWay? {
    let profile = audience.profile
    guard profile.tcp.restartAfterIdle == nil, node.workingShare >= 1, !isLost, let course = node.foresight.course,
      let content = node.servers.dated
    else { return nil }
    return ClearWay(
      profile: profile, content: content, course: course, diskLatency: node.diskLatency, stretch: start..<border,
      // What is under way when the site fails breaks off.
      mayGoOn: ahead?.isAtEase == true && !faults.begin(at: border), observer: audience.observer)
  }

  /// Takes the segment that a viewer asks for, if it is sent before anything else happens to the viewer, and the
  /// rule lets it run; answers whether it did.
  mutating func playSegment(slot: UInt32, _ way: ClearWay, _ settings: PlayerSettings, _ title: TitleView) -> Bool {
    let viewer = audience.viewers.at(slot)
    let link = viewer.pointee.agenda.link
    let atEdge = viewer.pointee.agenda.requestAt
    guard atEdge < way.border, !link.isBusy, viewer.pointee.hasOpenWindow else { return false }
    let key = viewer.pointee.key(way.catalog)
    let bytes = way.catalog.bytes(of: key)
    let wireBytes = way.wireSizes.wireBytes(payload: bytes)
    let transfer = link.capacity.time(for: wireBytes)
    if viewer.pointee.patience.lookAt < min(way.border, atEdge + transfer + title.segmentDuration) {
      // The buffer has grown since the look was planned: it may not be due so soon any more.
      viewer.pointee.patience.forgetLook()
      audience.planNextLook(slot: slot, at: viewer.pointee.counted.at)
    }
    let limit = min(way.border, min(viewer.pointee.patience.lookAt, viewer.pointee.agenda.disturbedAt))
    let watchedLevel = settings.watchedLevel
    let watchedFrom = viewer.pointee.player.buffer.dryTime.map { $0 - watchedLevel } ?? .zero
    /// Whether nothing happens until the segment is sent, if the edge has it after `wait`.
    func isAlone(after wait: SimDuration) -> Bool {
      let served = atEdge + wait
      let sent = served + transfer
      guard sent < limit else { return false }
      return watchedLevel == .zero || sent <= max(watchedFrom, served + SegmentPlayer.progressInterval)
        || watchedFrom < served && viewer.pointee.letsRun(bytes: bytes, servedAt: served, way, title)
    }
    let isPlaced = node.servers.isPlaced(key)
    let row = way.content.dates.row(from: key)
    let isHit = isPlaced || row.isResident
    let wait = isHit ? way.diskLatency : way.course.time(for: key, bytes: bytes)
    guard isAlone(after: wait) else { return false }
    if isHit {
      if !isPlaced { way.content.touch(row, date: way.date(at: atEdge)) }
      node.foresight.found(ForetoldFetch(key: key, at: atEdge))
      node.count(isPlaced ? .pinnedHit : .reactiveHit, requests: 1, bytes: bytes)
    } else {
      node.fetch(row, missingIn: way.content, bytes: bytes, date: way.date(at: atEdge), at: atEdge)
    }
    if viewer.pointee.download.number == 1 { filling?.count(title: key.title) }
    let sent = atEdge + wait + transfer
    viewer.pointee.agenda.requestIsOver()
    viewer.pointee.download.isServed(bytes: bytes, isMiss: !isHit, from: atEdge + wait)
    audience.load.add(link.wholeCapacity, from: atEdge + wait, to: sent)
    audience.observer.served(viewer, bytes: bytes, wireBytes: wireBytes, at: atEdge + wait)
    if case .started(let delay) = audience.segmentArrives(
      slot: slot, at: sent + viewer.pointee.halfRoundTrip, settings, title)
    {
      playbackStarts(slot: slot, after: delay)
    }
    note(SiteEvent.sent(slot: slot), at: sent)
    return true
  }
}

extension Viewer {
  /// Whether the rule would let a download run to its end that it watches from the first byte, and that has the line alone.
  @inline(never)
  fileprivate func letsRun(bytes: Int64, servedAt served: SimTime, _ way: ClearWay, _ title: TitleView) -> Bool {
    var (download, line) = (download, agenda.link)
    download.isServed(bytes: bytes, isMiss: false, from: served)
    let flow = line.startFlow(bytes: way.wireSizes.wireBytes(payload: bytes), route: 0, owner: 0, at: served)
    var seen = download.seen(segment: player.segment, receivedBytes: 0, roundTrip: roundTrip)
    var now = seen.firstByteAt
    while let look = player.nextLook(at: seen, after: now, title: title), look - halfRoundTrip < line.completion {
      seen.receivedBytes = download.payload(wire: line.delivered(flow, at: look - halfRoundTrip) ?? 0, way.profile.tcp)
      if player.considerAbandon(seen, at: look, title: title) != nil { return false }
      now = look
    }
    return true
  }

  /// Whether the connection's window covers the way, so that a whole segment is released at once.
  @inline(__always)
  var hasOpenWindow: Bool {
    Double(download.connection.window) >= agenda.link.capacity.bitsPerSecond * Double(roundTrip.nanoseconds) * 0.125e-9
  }
}
