internal import SimEngine

/// A policy that counts its sessions in a `VideoDemand`.
protocol ForecastingPolicy: CopyablePolicy, ~Copyable {
  var demand: VideoDemand { get }
}

/// Forecasts the requests for each segment from the past requests of one cache.
///
///     forecast = popularity of the title x share of the requests that go to this rendition and this part of a title
///
/// A title's popularity is a weighted sum of four decayed counts of its plays and a constant. The weights are those of a
/// mixture model, which online expectation maximisation fits to the session starts (Cappé and Moulines, Journal of the
/// Royal Statistical Society B 71, 2009). So the forecast follows recent plays where popularity changes within hours,
/// and averages over weeks where it does not.
///
/// Plays are session starts if the cache gets any, and else requests divided by the title's length. Time is counted in
/// requested bytes relative to the capacity, so that it scales with the disk, the load and the sampling rate.
///
/// Sendable by being owned by one policy.
final class VideoDemand: @unchecked Sendable {
  /// The decayed counts of a title or a file.
  ///
  /// Lanes: plays above the title's usual level, then all plays with a short, the nominal and a long half-life.
  private struct Record: KeyedRecord {
    var keyWord: UInt64
    var chain: Int32 = -1
    /// The tick to which the counts have been decayed.
    var tick: UInt32
    var counts = SIMD4<Double>.zero
  }

  /// All state besides the records.
  private struct Totals {
    var tick: UInt32 = 0
    var bytesSinceTick = 0.0
    var counts = SIMD4<Double>.zero
    var titles = 0.0
    var hasSessions = false
    var weights = SIMD4(0.05, 0.15, 0.3, 0.4)
    var constantWeight = 0.1
    /// Decayed plays as the requests show them: in all, by rendition, and by rendition and part.
    var plays = 0.0
    var renditionPlays = [Double](repeating: 0, count: renditions)
    var cellPlays = [Double](repeating: 0, count: renditions * cellsPerRendition)
  }

  /// The factors that turn counts into a forecast; valid until the next request or session.
  struct Scale {
    fileprivate let counts: SIMD4<Double>
    fileprivate let constant: Double
  }

  static let halfLife = PolicyParameter(
    "half-life", .number(0.01...10_000), default: "4", "half-life of the counts, in requested bytes over the capacity")

  private static let indexedTitles = 131_072
  private static let renditions = 64
  private static let parts = 16
  /// A rendition has a cell for each part of a title, one for the first segments, and one for unknown positions.
  private static let cellsPerRendition = parts + 2
  /// Players start in low renditions, for about so many segments.
  private static let startSegments: Int32 = 4
  private static let ticksPerHalfLife = 128.0
  /// The weights follow the last 10,000 sessions, and none dies out.
  private static let learningRate = 1e-4
  private static let leastWeight = 1e-3
  /// What remains after 0 to 255 ticks, and then after as many times 256 ticks.
  private static let decayTable: [SIMD4<Double>] = (0..<512).map { index in
    let halvings = Double(index < 256 ? index : (index - 256) * 256) / ticksPerHalfLife
    // Cut off before products become subnormal, which is slow.
    func rest(_ speed: Double) -> Double {
      halvings * speed > 60 ? 0 : DeterministicMath.halved(times: halvings * speed)
    }
    return SIMD4(rest(8), rest(8), rest(1), rest(0.25))
  }

  @exclusivity(unchecked) private var records = KeyedSlab<Record>()
  /// By the number of a title, its slot plus one, or 0; it saves hashing for the titles below `indexedTitles`.
  @exclusivity(unchecked) private var titleSlots = ObjectTable<Int32>(objects: 0)
  @exclusivity(unchecked) private var totals = Totals()
  private let decays = VideoDemand.decayTable
  private let bytesPerTick: Double
  private let requestWeight: Double
  private let audio: AudioSampling

  init(_ setup: PolicySetup) {
    bytesPerTick = Double(max(1, setup.capacity)) * setup.arguments.number(Self.halfLife.name) / Self.ticksPerHalfLife
    requestWeight = setup.requestWeight
    audio = setup.audio
  }

  func copyState(of other: VideoDemand) {
    records = other.records.copy()
    titleSlots = other.titleSlots.copy()
    totals = other.totals
  }

  var tick: UInt32 { totals.tick }
  var hasSessions: Bool { totals.hasSessions }

  // MARK: - Names

  /// The slot of a request's title; an object without one is a title by itself.
  @inline(always)
  func title(of request: CacheRequest) -> Int32 {
    let slot = indexedSlot(ofTitle: Int(request.video.title))
    return slot >= 0 ? slot : findTitle(request.video.title, key: Self.key(of: request))
  }

  /// -1 if the title is new, or is not indexed.
  @inline(always)
  private func indexedSlot(ofTitle title: Int) -> Int32 {
    title >= 0 && title < titleSlots.count ? titleSlots[Int32(truncatingIfNeeded: title)] &- 1 : -1
  }

  private func findTitle(_ title: Int32, key: UInt64) -> Int32 {
    let (slot, isNew) = slot(key)
    if isNew { totals.titles += 1 }
    if title >= 0, title < Self.indexedTitles {
      titleSlots.reserve(objects: Int(title) + 1)
      titleSlots[title] = slot + 1
    }
    return slot
  }

  /// The slot of a request's file.
  func file(of request: CacheRequest) -> Int32 {
    slot(Self.key(of: request) ^ UInt64(request.video.rendition &+ 2) & 0x3FFF_FFFF).slot
  }

  private static func key(of request: CacheRequest) -> UInt64 {
    request.video.title < 0 ? 1 << 57 | StreamKey.mixed(request.key) >> 7 : key(ofTitle: Int(request.video.title))
  }

  private static func key(ofTitle title: Int) -> UInt64 { UInt64(title) << 30 & (1 << 58 - 1) }

  /// Loads the counts of the titles of some segments into the processor's cache.
  func preloadTitles(of keys: [SegmentKey]) {
    for key in keys { prefetch(slotOfTitle: key.title) }
    for key in keys { prefetch(countsOfTitle: key.title) }
  }

  static var prefetchBatch: Int { 8 }

  /// Starts to load the counts for the batch of sessions after the one that begins at an index, and the slots for the next.
  @inline(never)
  func prefetchTitles(of starts: UnsafeBufferPointer<NumberedStart>, after first: Int) {
    guard first + 3 * Self.prefetchBatch <= starts.count else { return }
    for index in first + Self.prefetchBatch..<first + 2 * Self.prefetchBatch {
      prefetch(countsOfTitle: starts[index].key.title)
      prefetch(slotOfTitle: starts[index &+ Self.prefetchBatch].key.title)
    }
  }

  /// Starts to load what `prefetch(countsOfTitle:)` reads.
  @inline(always)
  private func prefetch(slotOfTitle title: Int) {
    guard title >= Self.indexedTitles else { return titleSlots.prefetch(Int32(truncatingIfNeeded: title)) }
    records.prefetch(bucketOf: SegmentKey(rawValue: Self.key(ofTitle: title)))
  }

  @inline(always)
  private func prefetch(countsOfTitle title: Int) {
    let key = SegmentKey(rawValue: Self.key(ofTitle: title))
    guard title < Self.indexedTitles else { return prefetch(records.firstSlot(inChainOf: key)) }
    let slot = indexedSlot(ofTitle: title)
    if slot >= 0 { prefetch(slot) } else { records.prefetch(bucketOf: key) }
  }

  private func slot(_ key: UInt64) -> (slot: Int32, isNew: Bool) {
    let slot = records.find(SegmentKey(rawValue: key))
    return slot >= 0 ? (slot, false) : (records.insert(Record(keyWord: key, tick: totals.tick)), true)
  }

  private static func row(of video: VideoSegment) -> Int { min(renditions - 1, Int(video.rendition) + 1) }

  private static func isAtStart(_ video: VideoSegment) -> Bool {
    video.segment < startSegments && video.segments > startSegments * Int32(parts)
  }

  /// The rendition and the part of the title, as one number.
  static func cell(of video: VideoSegment) -> Int32 {
    let part = !video.hasPosition ? parts + 1 : isAtStart(video) ? parts : Int(video.position * Double(parts))
    return Int32(row(of: video) * cellsPerRendition + part)
  }

  // MARK: - Counting

  func countSession(_ request: CacheRequest) -> Int32 {
    totals.hasSessions = true
    let known = totals.titles
    let title = title(of: request)
    if totals.titles == known {
      let scale = scale
      let terms = scale.counts * counts(of: title)
      let whole = terms.total + scale.constant
      totals.weights += (terms / whole - totals.weights) * Self.learningRate
      totals.weights = totals.weights.atLeast(Self.leastWeight)
      totals.constantWeight += (scale.constant / whole - totals.constantWeight) * Self.learningRate
      totals.constantWeight = max(totals.constantWeight, Self.leastWeight)
    }
    add(plays: 1, to: title)
    return title
  }

  /// Counts a hit or a miss.
  ///
  /// - Parameter file: given where the plays of files are wanted too.
  func count(_ request: CacheRequest, title: Int32, file: Int32? = nil) {
    guard !request.isProbe else { return }
    totals.bytesSinceTick += Double(request.bytes)
    if totals.bytesSinceTick >= bytesPerTick { advanceTicks() }
    let (video, row) = (request.video, Self.row(of: request.video))
    let requestWeight = requestWeight * Double(audio.weight(ofFile: Int(video.rendition)))
    let plays = requestWeight / Double(max(1, video.segments))
    if !totals.hasSessions { add(plays: plays, to: title) }
    if let file { store(counts(of: file) + plays, in: file) }
    totals.plays += plays
    totals.renditionPlays[row] += plays
    let first = row * Self.cellsPerRendition
    guard video.hasPosition else { return totals.cellPlays[first + Self.parts + 1] += plays }
    if Self.isAtStart(video) { totals.cellPlays[first + Self.parts] += requestWeight / Double(Self.startSegments) }
    // A segment of a short title covers several parts.
    let width = Double(Self.parts) / Double(video.segments)
    let (from, to) = (Double(video.segment) * width, Double(video.segment + 1) * width)
    for part in Int(from)..<min(Self.parts, Int(to) + 1) {
      totals.cellPlays[first + part] += requestWeight * (min(to, Double(part + 1)) - max(from, Double(part)))
    }
  }

  @inline(always)
  private func add(plays: Double, to title: Int32) {
    let counts = counts(of: title)
    let usual = counts[3] * totals.counts[1] / max(totals.counts[3], 1e-9)
    let added = SIMD4(plays * max(0, counts[1] - usual) / (counts[1] + 1), plays, plays, plays)
    store(counts + added, in: title)
    totals.counts += added
  }

  @inline(always)
  private func store(_ counts: SIMD4<Double>, in slot: Int32) {
    records[slot].counts = counts
    records[slot].tick = totals.tick
  }

  @inline(never)
  private func advanceTicks() {
    let ticks = UInt32(min(65_536, totals.bytesSinceTick / bytesPerTick))
    totals.bytesSinceTick = totals.bytesSinceTick.truncatingRemainder(dividingBy: bytesPerTick)
    totals.tick &+= ticks
    let rest = decay(over: ticks)
    func decayed(_ count: Double) -> Double { count < 1e-30 ? 0 : count * rest[2] }
    totals.counts = (totals.counts * rest).replacing(with: 0, where: totals.counts .< 1e-30)
    totals.plays = decayed(totals.plays)
    for row in 0..<Self.renditions where totals.renditionPlays[row] > 0 {
      totals.renditionPlays[row] = decayed(totals.renditionPlays[row])
      for cell in row * Self.cellsPerRendition..<(row + 1) * Self.cellsPerRendition {
        totals.cellPlays[cell] = decayed(totals.cellPlays[cell])
      }
    }
  }

  // MARK: - Reading

  @inline(always)
  private func decay(over ticks: UInt32) -> SIMD4<Double> {
    ticks < 65_536 ? decays[Int(ticks & 255)] * decays[256 + Int(ticks >> 8)] : .zero
  }

  @inline(always)
  private func counts(of slot: Int32) -> SIMD4<Double> {
    let record = records[slot]
    return record.counts * decay(over: totals.tick &- record.tick)
  }

  /// What remains of a count since a tick, with the nominal half-life.
  func rest(since tick: UInt32) -> Double { decay(over: totals.tick &- tick)[2] }

  /// The decayed plays of a title or a file.
  func plays(of slot: Int32) -> Double { counts(of: slot)[2] }

  /// The share of the recent plays that were in the rendition of a cell.
  func renditionShare(cell: Int32) -> Double {
    totals.renditionPlays[Int(cell) / Self.cellsPerRendition] / max(totals.plays, 1e-30)
  }

  @inline(__always) var scale: Scale {
    // The sum over all titles is proportional to the recent plays, and the cells are divided by those.
    let level = max(totals.counts[2], 1e-9) / max(totals.plays, 1e-9)
    return Scale(
      counts: totals.weights / totals.counts.atLeast(1e-9) * level,
      constant: totals.constantWeight / totals.titles * level)
  }

  @inline(always)
  func prefetch(_ slot: Int32) { records.prefetch(slot: slot) }

  /// A number that is proportional to the expected requests for a segment.
  @inline(always)
  func forecast(title: Int32, cell: Int32, _ scale: Scale) -> Double {
    ((scale.counts * counts(of: title)).total + scale.constant) * totals.cellPlays[Int(cell)]
  }
}

extension SIMD4<Double> {
  /// `pointwiseMax` without its slow handling of NaN.
  @inline(always)
  fileprivate func atLeast(_ least: Double) -> Self {
    SIMD4(x > least ? x : least, y > least ? y : least, z > least ? z : least, w > least ? w : least)
  }

  /// The sum in the order of the lanes.
  @inline(__always) fileprivate var total: Double { x + y + z + w }
}
