internal import SimEngine

/// The content of a cache that decides by scores: of some sampled residents and the newcomer, the lowest goes.
///
/// The lowest resident of one sample is part of the next if it has stayed, so that refusals lead to ever better victims.
struct ScoredResidents<Entry: BitwiseCopyable & Sendable>: ~Copyable, @unchecked Sendable {
  struct Resident: BitwiseCopyable, Sendable {
    let bytes: Int64
    var entry: Entry
  }

  static var samples: PolicyParameter {
    PolicyParameter("samples", .integer(1...1_000), default: "16", "residents drawn for each eviction")
  }

  let capacity: Int64
  private(set) var bytes: Int64 = 0
  var pool: ResidentPool<Resident>
  private var stream: RandomStream
  /// The position in the pool of the last sample's lowest resident; -1 if it was evicted.
  private var spared = -1
  private var hasBeenFull = false
  /// The sample, with the newcomer last.
  private let positions: UnsafeMutableBufferPointer<Int>
  private let entries: UnsafeMutableBufferPointer<Entry>
  private let scores: UnsafeMutableBufferPointer<Double>

  init(_ setup: PolicySetup) {
    let samples = setup.arguments.integer(Self.samples.name)
    (capacity, stream) = (setup.capacity, setup.stream("score"))
    pool = ResidentPool(objects: setup.objects)
    positions = .allocate(capacity: samples)
    entries = .allocate(capacity: samples + 1)
    scores = .allocate(capacity: samples + 1)
  }

  deinit {
    positions.deallocate()
    entries.deallocate()
    scores.deallocate()
  }

  /// Offers an object; returns whether it is stored.
  ///
  /// - Parameter score: fills in a score for each entry, of which the last is the newcomer. NaN is the lowest score, and
  ///   the newcomer wins a tie.
  @inline(always)
  mutating func admit(
    _ request: CacheRequest, _ entry: Entry,
    score: (UnsafeBufferPointer<Entry>, UnsafeMutableBufferPointer<Double>) -> Void
  ) -> Bool {
    if request.bytes > capacity { return false }
    // A probe always fits, but has to fare like the segments that it stands for.
    var competes = request.isProbe && hasBeenFull && pool.count > 0
    while competes || bytes + request.bytes > capacity {
      (competes, hasBeenFull) = (false, true)
      drawSample(with: entry)
      score(UnsafeBufferPointer(entries), scores)
      let lowest = lowestResident()
      spared = positions[lowest]
      if scores[positions.count] < scores[lowest] { return false }
      guard bytes + request.bytes > capacity else { break }
      bytes -= pool.remove(pool.entry(at: spared).id).bytes
      spared = -1
    }
    pool.insert(request.id, Resident(bytes: request.bytes, entry: entry))
    bytes += request.bytes
    return true
  }

  /// The first resident of the sample with the lowest score; replaces scores of NaN by the lowest possible one.
  @inline(always)
  private func lowestResident() -> Int {
    let scores = scores
    for index in scores.indices { scores[index] = scores[index] > -.infinity ? scores[index] : -.infinity }
    var least = scores[0]
    var lowest = 0
    // A mask chooses, because a branch on random scores is often mispredicted.
    for index in positions.indices {
      let mask = 0 &- (scores[index] < least ? 1 : 0)
      lowest = max(lowest, index & mask)
      least = scores[index] < least ? scores[index] : least
    }
    return lowest
  }

  @inline(always)
  private mutating func drawSample(with newcomer: Entry) {
    // Local copies stay in registers.
    var draws = stream
    let positions = positions
    let count = UInt64(pool.count)
    positions[0] = spared
    for index in (spared >= 0 ? 1 : 0)..<positions.count {
      positions[index] = Int(truncatingIfNeeded: draws.below(count))
      pool.prefetch(position: positions[index])
    }
    stream = draws
    for index in positions.indices { entries[index] = pool.entry(at: positions[index]).payload.entry }
    entries[positions.count] = newcomer
  }

  mutating func copyState(of other: borrowing Self) {
    pool.copyState(of: other.pool)
    (bytes, stream, spared, hasBeenFull) = (other.bytes, other.stream, other.spared, other.hasBeenFull)
  }

  func validate() throws(InvariantViolation) {
    try pool.validate()
    try checkCapacity(bytes, capacity)
    var sum: Int64 = 0
    for position in 0..<pool.count { sum += pool.entry(at: position).payload.bytes }
    if sum != bytes { throw InvariantViolation("residents sum to \(sum), accounted \(bytes)") }
  }
}
