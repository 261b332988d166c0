internal import CPrefetch

/// Which objects a site was ever offered, and which of them it last refused to store.
///
/// An object that is still on its way has not been offered: who asks for it meanwhile waits for the same first copy. It
/// tells a compulsory miss from a capacity miss and from a miss that admission caused. Exact.
///
/// Numbered samples take two bits each. All other keys, such as those of a huge catalog, go into a hash table, in which
/// one record of 32 bytes covers 64 neighbouring segments.
@usableFromInline
struct SeenSegments: ~Copyable, Sendable {
  /// A run of 64 segments of one file.
  @usableFromInline
  struct Run: KeyedRecord {
    @usableFromInline var keyWord: UInt64
    @usableFromInline var seen: UInt64
    @usableFromInline var refused: UInt64
    @usableFromInline var chain: Int32

    @usableFromInline
    init(keyWord: UInt64) {
      self.keyWord = keyWord
      seen = 0
      refused = 0
      chain = -1
    }
  }

  /// What was known of an object before this request.
  @usableFromInline
  enum Before {
    case unknown
    case seen
    case refused

    /// The cause of a miss of such an object.
    @inlinable @inline(__always) var cause: EdgeOutcome {
      switch self {
      case .unknown: .compulsoryMiss
      case .seen: .capacityMiss
      case .refused: .refusedMiss
      }
    }
  }

  @usableFromInline var runs = KeyedSlab<Run>()

  private let numbers: SampleNumbers
  /// For each number: whether it was offered, and in the next bit whether it was refused.
  private var bitmap: [UInt8]

  init(numbers: SampleNumbers = SampleNumbers()) {
    self.numbers = numbers
    bitmap = Array(repeating: 0, count: (numbers.count + 3) / 4)
  }

  mutating func copyState(of original: borrowing SeenSegments) {
    runs = original.runs.copy()
    bitmap = original.bitmap
  }

  /// Loads what `state` will read for each key.
  func preload(_ keys: [SegmentKey]) {
    guard !bitmap.isEmpty else { return _ = runs.preload(keys.map(Self.run)) }
    bitmap.withUnsafeBufferPointer { bytes in
      for key in keys { load_line(bytes.baseAddress?.advanced(by: (numbers.number(of: key) ?? 0) >> 2)) }
    }
  }

  /// The key of a run, which keeps the bits of the file for the hash table to spread.
  @usableFromInline
  static func run(of key: SegmentKey) -> SegmentKey {
    SegmentKey(rawValue: key.rawValue & ~0xFF_FFFF | (key.rawValue & 0xFF_FFFF) >> 6)
  }

  @usableFromInline
  static func bit(of key: SegmentKey) -> UInt64 { 1 << (key.rawValue & 63) }

  /// What is known of an object.
  @usableFromInline
  func state(of key: SegmentKey) -> Before {
    if let number = numbers.number(of: key) { return state(ofNumber: number) }
    let slot = runs.find(SeenSegments.run(of: key))
    let bit = SeenSegments.bit(of: key)
    if slot < 0 || runs[slot].seen & bit == 0 { return .unknown }
    return runs[slot].refused & bit == 0 ? .seen : .refused
  }

  /// Notes that the object was offered, and whether it was refused.
  @usableFromInline
  mutating func note(_ key: SegmentKey, refused: Bool) {
    if let number = numbers.number(of: key) { return note(number: number, refused: refused) }
    let run = SeenSegments.run(of: key)
    let bit = SeenSegments.bit(of: key)
    var slot = runs.find(run)
    if slot < 0 { slot = runs.insert(Run(keyWord: run.rawValue)) }
    runs[slot].seen |= bit
    if refused { runs[slot].refused |= bit } else { runs[slot].refused &= ~bit }
  }

  /// `state`, and then `note`, for a request that has its number already.
  @inline(always)
  mutating func exchange(_ request: NumberedRequest, refused: Bool) -> Before {
    guard !bitmap.isEmpty, request.number != NumberedRequest.unnumbered else {
      defer { note(request.denseKey, refused: refused) }
      return state(of: request.denseKey)
    }
    defer { note(number: Int(request.number), refused: refused) }
    return state(ofNumber: Int(request.number))
  }

  /// Starts to load what `note` will change.
  func prefetch(_ key: SegmentKey) {
    guard let number = numbers.number(of: key) else { return runs.prefetch(bucketOf: Self.run(of: key)) }
    bitmap.withUnsafeBufferPointer { prefetch_line($0.baseAddress?.advanced(by: number >> 2)) }
  }

  /// Starts to load what `exchange` will read first.
  @inline(always)
  func prefetch(_ request: NumberedRequest) {
    guard !bitmap.isEmpty else { return runs.prefetch(bucketOf: Self.run(of: request.denseKey)) }
    bitmap.withUnsafeBufferPointer { prefetch_line($0.baseAddress?.advanced(by: Int(request.number >> 2))) }
  }

  @inline(always)
  private func state(ofNumber number: Int) -> Before {
    let bits = bitmap[number >> 2] &>> UInt8(2 * (number & 3)) & 3
    return bits == 0 ? .unknown : bits == 1 ? .seen : .refused
  }

  @inline(always)
  private mutating func note(number: Int, refused: Bool) {
    let shift = UInt8(2 * (number & 3))
    let bits: UInt8 = refused ? 3 : 1
    bitmap[number >> 2] = bitmap[number >> 2] & ~(3 &<< shift) | bits &<< shift
  }
}
