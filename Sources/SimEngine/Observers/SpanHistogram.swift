internal import Glibc

/// Counts spans of time in the buckets of a `LogLinearHistogram` of their seconds, where there are billions of them.
///
/// It has room for every span there is, 64 KiB of which few are ever touched, so that one costs no look at any bounds.
@usableFromInline package final class SpanHistogram: @unchecked Sendable {
  /// The way to add to it; borrowed, so that a loop counts no references.
  @usableFromInline @frozen package struct Counts: BitwiseCopyable {
    @usableFromInline let extremes: UnsafeMutablePointer<Extremes>

    @inlinable var buckets: UnsafeMutablePointer<UInt64> {
      @inline(__always) get { UnsafeMutableRawPointer(extremes + 1).assumingMemoryBound(to: UInt64.self) }
    }

    /// Takes in a span, which is not negative, once or more often.
    @inlinable @inline(__always)
    package func add(_ span: SimDuration, times: Int = 1) {
      precondition(span >= .zero && times > 0)
      let nanoseconds = span.nanoseconds
      if nanoseconds < extremes.pointee.least { extremes.pointee.least = nanoseconds }
      if nanoseconds > extremes.pointee.most { extremes.pointee.most = nanoseconds }
      let seconds = Double(nanoseconds) * 1e-9
      extremes.pointee.sum += seconds * Double(times)
      buckets[SpanHistogram.bucket(of: seconds)] &+= UInt64(truncatingIfNeeded: times)
    }
  }

  @usableFromInline
  struct Extremes: BitwiseCopyable {
    /// In nanoseconds.
    @usableFromInline var least = Int64.max
    @usableFromInline var most: Int64 = -1
    /// In seconds.
    @usableFromInline var sum = 0.0
  }

  /// What it held at some moment.
  package struct Mark {
    fileprivate var extremes = Extremes()
    fileprivate var buckets: [UInt64] = []
  }

  /// Where spans are added.
  package let counts: Counts

  /// As `LogLinearHistogram` has it by default.
  @inlinable static var precisionBits: Int { 7 }
  /// Seconds that stand for none, in bucket 0: less than half a nanosecond.
  ///
  /// 65 octaves reach from there beyond every span.
  @inlinable static var zero: Double { 0x1p-31 }

  @inlinable @inline(__always)
  static func bucket(of seconds: Double) -> Int {
    Int(
      truncatingIfNeeded: ((seconds > zero ? seconds : zero).bitPattern &- zero.bitPattern)
        &>> UInt64(52 - precisionBits))
  }

  /// Of no span.
  package init() {
    let byteCount = MemoryLayout<Extremes>.stride + 8 * 65 << Self.precisionBits
    guard let memory = calloc(1, byteCount) else { preconditionFailure("out of memory: \(byteCount) bytes") }
    counts = Counts(extremes: memory.initializeMemory(as: Extremes.self, repeating: Extremes(), count: 1))
  }

  deinit { free(counts.extremes) }

  /// The buckets from that of the shortest span to that of the longest.
  private var occupied: Range<Int> {
    let (least, most) = (counts.extremes.pointee.least, counts.extremes.pointee.most)
    return least > most ? 0..<0 : Self.bucket(of: Double(least) * 1e-9)..<Self.bucket(of: Double(most) * 1e-9) + 1
  }

  /// What it holds now.
  package var mark: Mark {
    Mark(
      extremes: counts.extremes.pointee,
      buckets: Array(UnsafeBufferPointer(start: counts.buckets + occupied.lowerBound, count: occupied.count)))
  }

  /// Holds again what it did at a mark.
  package func goBack(to mark: Mark) {
    (counts.buckets + occupied.lowerBound).update(repeating: 0, count: occupied.count)
    counts.extremes.pointee = mark.extremes
    (counts.buckets + occupied.lowerBound).update(from: mark.buckets, count: mark.buckets.count)
  }

  /// Forgets everything, for example at the end of the warm-up.
  package func reset() { goBack(to: Mark()) }

  /// All that was added, in seconds.
  package var seconds: LogLinearHistogram {
    let (buckets, extremes) = (occupied, counts.extremes.pointee)
    guard !buckets.isEmpty else { return LogLinearHistogram() }
    precondition(extremes.least >= 0, "a histogram takes spans from zero up")
    let above = max(1, buckets.lowerBound)..<max(1, buckets.upperBound)
    return LogLinearHistogram(
      zeros: counts.buckets[0],
      counts: UnsafeBufferPointer(start: counts.buckets + above.lowerBound, count: above.count),
      from: Int(Self.zero.bitPattern >> UInt64(52 - Self.precisionBits)) + above.lowerBound, sum: extremes.sum,
      between: SimDuration(nanoseconds: extremes.least).seconds...SimDuration(nanoseconds: extremes.most).seconds)
  }
}
