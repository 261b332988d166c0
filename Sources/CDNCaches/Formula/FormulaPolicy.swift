/// Evicts, or refuses, the object to which a user's formula gives the lowest score.
struct FormulaPolicy: ForecastingPolicy, ~Copyable, @unchecked Sendable {
  static let description: PolicyDescription = describe(named: "score")

  static func describe(named name: String) -> PolicyDescription {
    PolicyDescription(
      name, "the lowest score of some sampled residents and the newcomer goes", source: "the user",
      parameters: [ScoredResidents<Entry>.samples, VideoDemand.halfLife])
  }

  static var hashesKeys: Bool { true }
  static var readsVideo: Bool { true }

  struct Entry: BitwiseCopyable, Sendable {
    /// Times in microseconds, and the number of the last request.
    let storedAt: Int64
    var usedAt: Int64
    var usedIndex: Int64
    let bytes: Int64
    var uses: Float = 1
    /// The decayed uses as of a tick.
    var rate: Float = 1
    var tick: UInt32
    /// Slots of `VideoDemand`; -1 where the formula needs none.
    let title: Int32
    let file: Int32
    let cell: Int32
    let video: VideoSegment
  }

  private var residents: ScoredResidents<Entry>
  private var clock = ElapsedClock()
  private let scorer: FormulaScorer

  init(_ setup: PolicySetup) throws(PolicyFailure) {
    guard let formula = setup.formula else { throw PolicyFailure("score needs a formula") }
    residents = ScoredResidents(setup)
    scorer = FormulaScorer(formula, setup)
  }

  var demand: VideoDemand { scorer.demand }

  func prefetch(_ id: Int32) { residents.pool.prefetch(id) }

  mutating func sessionStarts(_ request: CacheRequest) {
    scorer.countSession(request, at: clock.advance(to: request.time))
  }

  mutating func lookup(_ request: CacheRequest) -> Bool {
    guard contains(request.id) else { return false }
    scorer.countHit(request, of: &residents.pool[request.id].entry, at: clock.advance(to: request.time))
    return true
  }

  mutating func admit(_ request: CacheRequest) -> Bool {
    let (scorer, now) = (scorer, clock.advance(to: request.time))
    return residents.admit(request, scorer.countMiss(request, at: now)) { entries, scores in
      scorer.score(entries, into: scores, at: now, index: request.index)
    }
  }

  var capacity: Int64 { residents.capacity }
  var residentBytes: Int64 { residents.bytes }
  var residentCount: Int { residents.pool.count }
  func contains(_ id: Int32) -> Bool { residents.pool.contains(id) }
  mutating func reserve(objects count: Int) { residents.pool.reserve(objects: count) }
  func validate() throws(InvariantViolation) { try residents.validate() }

  mutating func copyState(of other: borrowing Self) {
    residents.copyState(of: other.residents)
    clock = other.clock
    scorer.copyState(of: other.scorer)
  }
}

/// Keeps the statistics that a formula's features need, and evaluates it.
private final class FormulaScorer {
  typealias Entry = FormulaPolicy.Entry

  private let formula: ScoreFormula
  let demand: VideoDemand
  private let viewers: ApproachingViewers?
  private let (countsTitles, countsFiles): (Bool, Bool)
  private let requestWeight: Double
  private let stack: UnsafeMutablePointer<Double>

  init(_ formula: ScoreFormula, _ setup: PolicySetup) {
    let features = formula.features
    (self.formula, demand, requestWeight) = (formula, VideoDemand(setup), setup.requestWeight)
    viewers = features.contains(.approaching) ? ApproachingViewers() : nil
    countsTitles = features.contains { $0.readsVideo || $0 == .segmentRate }
    countsFiles = features.contains(.fileRate)
    stack = .allocate(capacity: formula.depth * (setup.arguments.integer(ScoredResidents<Entry>.samples.name) + 1))
  }

  deinit { stack.deallocate() }

  func copyState(of other: FormulaScorer) {
    demand.copyState(of: other.demand)
    if let original = other.viewers { viewers?.copyState(of: original) }
  }

  func countSession(_ request: CacheRequest, at now: Int64) {
    guard countsTitles else { return }
    let title = demand.countSession(request)
    viewers?.note(title: title, segment: request.video.segment, isSession: true, at: now)
  }

  func countHit(_ request: CacheRequest, of entry: inout Entry, at now: Int64) {
    count(request, title: entry.title, file: entry.file, at: now)
    (entry.usedAt, entry.usedIndex, entry.uses) = (now, request.index, entry.uses + 1)
    (entry.rate, entry.tick) = (entry.rate * Float(demand.rest(since: entry.tick)) + 1, demand.tick)
  }

  func countMiss(_ request: CacheRequest, at now: Int64) -> Entry {
    let (title, file) = (countsTitles ? demand.title(of: request) : -1, countsFiles ? demand.file(of: request) : -1)
    count(request, title: title, file: file, at: now)
    return Entry(
      storedAt: now, usedAt: now, usedIndex: request.index, bytes: request.bytes, tick: demand.tick, title: title,
      file: file, cell: VideoDemand.cell(of: request.video), video: request.video)
  }

  private func count(_ request: CacheRequest, title: Int32, file: Int32, at now: Int64) {
    guard countsTitles else { return }
    demand.count(request, title: title, file: countsFiles ? file : nil)
    guard !demand.hasSessions, request.video.hasPosition else { return }
    viewers?.note(title: title, segment: request.video.segment, isSession: false, at: now)
  }

  func score(
    _ entries: UnsafeBufferPointer<Entry>, into scores: UnsafeMutableBufferPointer<Double>, at now: Int64, index: Int64
  ) {
    let demand = demand
    if countsTitles { for entry in entries { demand.prefetch(entry.title) } }
    formula.evaluate(count: entries.count, stack: stack) { feature, column in
      @inline(__always)
      func fill(_ value: (Entry) -> Double) { for row in entries.indices { column[row] = value(entries[row]) } }
      switch feature {
      case .size: fill { Double($0.bytes) }
      case .uses: fill { Double($0.uses) }
      case .age: fill { Double(now - $0.storedAt) * 1e-6 }
      case .idle: fill { Double(now - $0.usedAt) * 1e-6 }
      case .idleRequests: fill { Double(index - $0.usedIndex) * requestWeight }
      case .segmentRate: fill { Double($0.rate) * demand.rest(since: $0.tick) }
      case .fileRate: fill { demand.plays(of: $0.file) }
      case .titleRate: fill { demand.plays(of: $0.title) }
      case .rendition: fill { Double($0.video.rendition) }
      case .renditionShare: fill { demand.renditionShare(cell: $0.cell) }
      case .position: fill { $0.video.position }
      case .length: fill { Double($0.video.segments) }
      case .approaching:
        fill { entry in
          let pace = demand.hasSessions ? entry.video.segmentSeconds : 0
          return Double(
            viewers?.count(title: entry.title, before: entry.video.segment, segmentSeconds: pace, at: now) ?? 0)
        }
      case .forecast:
        let scale = demand.scale
        fill { demand.forecast(title: $0.title, cell: $0.cell, scale) }
      }
    }
    for row in entries.indices { scores[row] = stack[row] }
  }
}
