import CDNModel
import Scenarios
import SimEngine

/// What some visits have requested in a period.
package struct VisitTotals: Sendable {
  var arrivals = 0.0
  /// The live part of `arrivals`, and the time for which live channels were watched.
  var liveArrivals = 0.0
  var liveS = 0.0
  /// On demand.
  var all = Transfers()
  /// Without premieres, which a cache misses only once however many viewers they have.
  var regularBytes: Int64 = 0
  /// Of both kinds, without abandoned downloads.
  var deliveredBytes: Int64 = 0
  var live = Transfers()
  /// The manifests and playlists of live channels.
  var manifests = 0.0
  /// The seconds of media that were delivered; not counted in the history.
  var mediaS = 0.0
  /// What a cache fetches for those live requests; it does not grow with the viewers, and `add` leaves it out.
  var liveFetches = Transfers()

  mutating func add(_ other: VisitTotals, times share: Double = 1) {
    arrivals += other.arrivals * share
    liveArrivals += other.liveArrivals * share
    liveS += other.liveS * share
    all.add(other.all * share)
    live.add(other.live * share)
    manifests += other.manifests * share
    mediaS += other.mediaS * share
    regularBytes += Int64(Double(other.regularBytes) * share)
    deliveredBytes += Int64(Double(other.deliveredBytes) * share)
  }

  /// Adds so many segments of a run.
  @inline(always)
  mutating func add(_ segments: Int64, of run: VisitRun, isRegular: Bool) {
    let bytes = Int64(run.segmentBytes) * segments
    all.add(Transfers(segments: segments, bytes: bytes, audioSegments: run.audioFile == nil ? 0 : segments))
    if isRegular { regularBytes += bytes }
    if !run.isAbandoned { deliveredBytes += bytes }
  }

  /// The same for a live channel.
  mutating func add(_ segments: Int64, ofLive run: VisitRun, _ model: LiveVisits) {
    let segments = segments * Int64(run.weight)
    let bytes = Int64(run.segmentBytes) * segments
    live.add(Transfers(segments: segments * Int64(model.objects(of: run).perSegment), bytes: bytes))
    guard !run.isAbandoned else { return }
    deliveredBytes += bytes
    manifests += Double(segments) * model.manifestsPerSegment(of: run)
  }
}

/// The requests of one site's visits in a step of a replay or a window of a run: the log of the sampled ones, and the totals of all.
package struct VisitLog: VisitSink, Sendable {
  package var entries: [LoggedRequest] = []
  /// The same for the provider of each side; empty unless a shield sees its misses, or its failure is tried.
  package var entriesOffEdge: [[LoggedRequest]] = []
  /// For each period of the step: what goes to the edge.
  package var totals: ArraySlice<VisitTotals> { allTotals[..<ends.count] }
  /// The sides whose provider has failed, so that their sessions go to the edge too.
  var failedSides: [TitleSide] = []
  /// Whether the sessions that go to the edge are served nowhere.
  var isStranded = false
  /// Whether no live segment reaches the viewers, and what they have requested meanwhile in each period.
  var isLiveDown = false
  private(set) var unservedLiveBytes: [Int64]
  /// Whether the totals are counted; the early days of a history or a repetition need only the log.
  var needsSizes = true
  var capKbps: Double?
  var titles = RankedPlays()
  /// The period in which watch time is counted, and that time.
  var measured = SimTime.zero..<SimTime.zero
  private(set) var measuredNs: Int128 = 0
  /// The seconds of media that were delivered in that period, and the sum of their opinion scores.
  private(set) var measuredMediaS = 0.0
  private(set) var measuredScores = 0.0
  /// The catalog that gives these scores; `nil` if they are not counted.
  var catalog: Catalog?
  /// The number of the first title that is a premiere.
  var firstPremiere = Int.max
  /// `nil` where nothing is live, and what the site has fetched of it so far.
  var live: LiveVisits?
  var fetchedLive = SegmentRanges()
  /// How many segments the cache fetches ahead of a request, and the catalog that knows where files end.
  var prefetch: (depth: Int, catalog: Catalog)?

  /// The periods of the edge, then those of each side's provider.
  private var allTotals: [VisitTotals]
  private var hotSets: HotSets?
  let sample: SegmentSample
  private let start: SimTime
  private let periods: StepPeriods
  private let ends: [SimTime]
  /// While it reads a stream: what a `VisitFinisher` has counted, and the runs that the stream has yet to take back.
  private var counts: PeriodCounts?
  var unfinished: [UnfinishedRun] = []
  /// `nil` if no cache counts sessions.
  private var starts: [LoggedRequest]?

  /// - Parameter ends: those of the periods of the step; all but the last are equally far apart.
  init(from start: SimTime, ends: [SimTime], _ sample: SegmentSample, withSessions: Bool) {
    self.start = start
    periods = StepPeriods(ends: ends)
    self.ends = ends
    self.sample = sample
    starts = withSessions ? [] : nil
    unservedLiveBytes = ends.map { _ in 0 }
    allTotals = Array(repeating: VisitTotals(), count: ends.count * (1 + TitleSide.allCases.count))
  }

  /// What goes to the provider of a side in a period.
  func totals(of side: TitleSide, in period: Int) -> VisitTotals {
    allTotals[(1 + side.rawValue) * ends.count + period]
  }

  /// Where the totals of a run begin in `allTotals`; 0 for the edge.
  @inline(always)
  private mutating func offset(of side: TitleSide?) -> Int {
    guard let side, !failedSides.contains(side) else { return 0 }
    return (1 + side.rawValue) * ends.count
  }

  /// Takes the requests up to the end of the step, and puts them in time order.
  mutating func read(_ visits: VisitStream) {
    hotSets = visits.hotSets
    counts = PeriodCounts(ends: ends)
    visits.advance(to: ends[ends.count - 1], &self)
    counts.take()?.finish(into: &allTotals)
    entries.sortByTime(adding: starts.take() ?? [])
  }

  @inline(always)
  func period(at time: SimTime) -> Int { periods.index(at: time) }

  @inline(always)
  mutating func session(_ session: VisitArrival, _ outcome: VisitModel.Outcome, firstRun: VisitRun?) -> VisitRef? {
    let (title, arrival, end) = (session.plan.title, session.at, outcome.leavesAt)
    let offset = offset(of: firstRun?.sideOffEdge)
    if arrival >= .zero {
      allTotals[offset + period(at: arrival)].arrivals += Double(session.weight)
      if title >= firstPremiere, title >= live?.programme.firstTitle ?? .max {
        allTotals[offset + period(at: arrival)].liveArrivals += Double(session.weight)
      }
    }
    if measured.contains(arrival) { titles.countPlay(of: title, side: hotSets?.side(of: title, at: arrival)) }
    if let firstRun, isLive(firstRun), !isLiveDown {
      // A player fills its buffer when it joins, which is traffic but no viewing time.
      let aheadS = (arrival - firstRun.playback.at).seconds + firstRun.playback.step.seconds / 2
      allTotals[period(at: arrival)].liveS -= aheadS * Double(session.weight)
    }
    guard let firstRun, offset > 0 || !isStranded || isLive(firstRun) else { return nil }
    countWatchTime(from: arrival, to: end, viewers: session.weight)
    if offset == 0, !isLive(firstRun) { logStart(with: firstRun.next, at: arrival) }
    return nil
  }

  @inline(always)
  mutating func countWatchTime(from arrival: SimTime, to end: SimTime, viewers: Int32) {
    let watched = min(end, measured.upperBound) - max(arrival, measured.lowerBound)
    measuredNs += Int128(max(0, watched.nanoseconds)) &* Int128(viewers)
  }

  @inline(always)
  mutating func logStart(with key: SegmentKey, at arrival: SimTime) {
    starts?.append(LoggedRequest(key, .sessionStart, at: max(start, arrival)))
  }

  @inline(always)
  private func isLive(_ run: VisitRun) -> Bool {
    run.next.title >= firstPremiere && live?.programme.holds(run.next) == true
  }

  /// Counts some segments of a live run, from a position on, in a period.
  @inline(never)
  private mutating func countLive(_ count: Int, from position: Int, of run: VisitRun, in period: Int) {
    guard let live else { return }
    allTotals[period].add(Int64(count), ofLive: run, live)
    let (first, perSegment) = live.objects(of: run)
    var objects: Int64 = 0
    fetchedLive.request(count * perSegment, from: first.advanced(by: position * perSegment)) { objects += Int64($1) }
    allTotals[period].liveFetches.add(
      Transfers(segments: objects, bytes: objects * Int64(run.segmentBytes) / Int64(perSegment)))
  }

  /// Counts the next segments of a live run as unserved, and takes them off the watch time of its session.
  @inline(never)
  private mutating func loseLive(_ count: Int, of run: inout VisitRun) {
    for position in 0..<count where !run.isAbandoned {
      let time = run.time(ofSegment: position)
      unservedLiveBytes[period(at: time)] += Int64(run.segmentBytes) * Int64(run.weight)
      if measured.contains(time) { measuredNs -= Int128(run.playback.step.nanoseconds) * Int128(run.weight) }
    }
    run.advance(by: count)
  }

  /// Logs the samples among the next segments of a run.
  @inline(always)
  mutating func logSamples(_ count: Int, of run: VisitRun) {
    log(count, from: run.next, entersFile: run.entersFile, of: run)
    if let file = run.audioFile { log(count, from: run.next.inFile(file), entersFile: false, of: run) }
  }

  @inline(always)
  private mutating func log(_ count: Int, from first: SegmentKey, entersFile: Bool, of run: VisitRun) {
    sample.forEach(from: first, count: count, entersFile: entersFile) { key, position in
      let time = max(start, run.time(ofSegment: position))
      entries.append(LoggedRequest(key, at: time, transferTime: run.transferTime, isVisit: true, vendor: run.vendor))
    }
    if prefetch != nil { logPrefetches(count, from: first, of: run) }
  }

  @inline(never)
  private mutating func logSamples(_ count: Int, of run: VisitRun, at side: TitleSide) {
    swap(&entries, &entriesOffEdge[side.rawValue])
    logSamples(count, of: run)
    swap(&entries, &entriesOffEdge[side.rawValue])
  }

  @inline(never)
  private mutating func logPrefetches(_ count: Int, from first: SegmentKey, of run: VisitRun) {
    guard let (depth, catalog) = prefetch else { return }
    let reach = min(count + depth, catalog.segments(ofTitle: first.title) - first.segment)
    sample.forEach(from: first, count: reach, entersFile: false) { key, position in
      for asker in max(0, position - depth)..<min(count, position) {
        entries.append(LoggedRequest(key, .prefetch, at: max(start, run.time(ofSegment: asker)), isVisit: true))
      }
    }
  }

  /// Counts the next segments of a run by rank and by opinion score, if they begin in the measured period.
  @inline(always)
  private mutating func measure(_ count: Int, of run: VisitRun, _ catalog: Catalog) {
    guard measured.contains(run.time(ofSegment: 0)) else { return }
    let seconds = run.isAbandoned ? 0 : Double(count) * (run.playback.step.seconds * Double(run.weight))
    let bytes = Int64(run.segmentBytes) * Int64(count)
    add(Measured(bytes: bytes, mediaS: seconds, scores: seconds * catalog.score(of: run.next)), of: run.next.title)
  }

  /// What was requested of a title in the measured period.
  struct Measured {
    var bytes: Int64 = 0
    var mediaS = 0.0
    var scores = 0.0
  }

  @inline(always)
  mutating func add(_ part: Measured, of title: Int) {
    titles.count(bytes: part.bytes, of: title)
    measuredMediaS += part.mediaS
    measuredScores += part.scores
  }

  mutating func request(_ count: Int, of run: inout VisitRun) {
    let offset = offset(of: run.sideOffEdge)
    let isLive = isLive(run)
    if isLive, isLiveDown { return loseLive(count, of: &run) }
    if offset == 0, !isLive { logSamples(count, of: run) }
    if offset > 0, !entriesOffEdge.isEmpty, let side = run.sideOffEdge { logSamples(count, of: run, at: side) }
    guard needsSizes else { return run.advance(by: count) }
    let segmentS = run.isAbandoned || catalog == nil ? 0 : run.playback.step.seconds * Double(run.weight)
    if offset > 0 || !isStranded, let catalog { measure(count, of: run, catalog) }
    let first = period(at: run.time(ofSegment: 0))
    if isLive {
      run.divide(count, among: ends, from: first) { period, position, segments in
        countLive(segments, from: position, of: run, in: period)
        allTotals[period].liveS += Double(segments) * segmentS
        allTotals[offset + period].mediaS += Double(segments) * segmentS
      }
    } else {
      let isRegular = run.next.title < firstPremiere
      allTotals.withUnsafeMutableBufferPointer { [run] totals in
        run.divide(count, among: ends, from: first) { period, _, segments in
          totals[offset + period].add(Int64(segments), of: run, isRegular: isRegular)
          totals[offset + period].mediaS += Double(segments) * segmentS
        }
      }
    }
    run.advance(by: count)
  }

  /// Divides the entries among the places of each period's route.
  ///
  /// Each request has its own draw: a cache counts how often a segment is wanted, not by whom.
  package func divided(by routes: [VisitRouting.Route]) -> [Int: [LoggedRequest]] {
    if let only = routes[0].first, routes.allSatisfy({ $0.count == 1 && $0[0] == (only.place, 1) }) {
      return [only.place: entries]
    }
    var parts: [Int: [LoggedRequest]] = [:]
    for entry in entries {
      let bits = StreamKey.mixed(StreamKey.mixed(entry.key.rawValue) ^ UInt64(bitPattern: entry.at.nanoseconds))
      var draw = Double(bits >> 11) * 0x1p-53
      for (place, share) in routes[period(at: entry.at)] where draw >= 0 {
        if draw < share { parts[place, default: []].append(entry) }
        draw -= share
      }
    }
    return parts
  }
}

// MARK: - Visits that are finished at their arrival

// Stored runs are requested from the last to the first, and that order decides between nearly simultaneous requests. To
// get the same log, each finished run is logged backwards, and then the entries of the whole batch are reversed.
extension VisitLog {
  mutating func finish(_ sessions: UnsafeBufferPointer<VisitArrival>, of stream: VisitStream) -> Bool {
    let firstLive = stream.firstLiveTitle
    guard let counts, !isStranded, prefetch == nil, capKbps == nil,
      sessions.indices.allSatisfy({ sessions[$0].plan.title < firstLive })
    else { return false }
    let first = entries.count
    withUnsafeMutablePointer(to: &self) { stream.finish(sessions, into: $0, counts) }
    reverseEntries(from: first)
    return true
  }

  /// Logs the samples of a whole run.
  @inline(never)
  mutating func logBackwards(_ run: VisitRun, withAudio: Bool) {
    let first = entries.count
    var run = run
    if !withAudio { run.audioFile = nil }
    logSamples(run.count, of: run)
    reverseEntries(from: first)
  }

  /// Requests what is due of a new run, and adds the rest to `unfinished`.
  @inline(never)
  mutating func requestBackwards(_ run: VisitRun, number: Int, sizesFrom catalog: Catalog) {
    let first = entries.count
    var run = run
    if needsSizes { run.setSize(from: catalog) }
    let due = run.count(before: ends[ends.count - 1])
    if due > 0 { request(due, of: &run) }
    if run.count > 0 { unfinished.append(UnfinishedRun(run: run, number: number)) }
    reverseEntries(from: first)
  }

  @inline(always)
  private mutating func reverseEntries(from first: Int) {
    let count = entries.count &- first
    guard count > 1 else { return }
    entries.withUnsafeMutableBufferPointer { entries in
      for place in 0..<count / 2 { entries.swapAt(first &+ place, entries.count &- 1 &- place) }
    }
  }
}
