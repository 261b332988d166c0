import CDNModel
import SimEngine

/// An entry of the request log that a cache consumes.
///
/// 16 bytes.
struct LoggedRequest: BitwiseCopyable, Sendable {
  enum Kind: UInt8, BitwiseCopyable {
    /// A request for a segment or a probe.
    case demand
    /// The same, whose fetch is simulated exactly: the tier above logs it itself, and it ends with an entry `arrival` or
    /// `cancellation`.
    case awaitedDemand
    /// A conditional request from a cache below.
    case revalidation
    case prefetch
    case arrival
    case cancellation
    /// The first request of a session, which forecasters of placement count.
    case sessionStart
  }

  /// The key in the low 58 bits, then three bits each for the kind and the transfer time.
  private let word: UInt64
  let at: SimTime

  /// - Parameter transferTime: how long the asker's line needs for the segment.
  @inline(__always)
  init(_ key: SegmentKey, _ kind: Kind = .demand, at: SimTime, transferTime: SimDuration = .zero) {
    // The factor, about the square root of 2, rounds to the nearest power of two.
    let units = (min(transferTime.nanoseconds, 1 << 32) * 181 / 128) >> Self.transferUnitBits
    word = key.rawValue | UInt64(kind.rawValue) << 58 | UInt64(64 - units.leadingZeroBitCount) << 61
    self.at = at
  }

  /// The time of a transfer at a rate in bit/s, which is zero while a line is down.
  static func transferTime(bytes: Int64, lineRate: Double) -> SimDuration {
    .seconds(min(60, Double(bytes) * 8 / max(1, lineRate)))
  }

  private static var transferUnitBits: Int { 26 }

  @inline(__always) var key: SegmentKey { SegmentKey(rawValue: word & (1 << 58 - 1)) }
  @inline(__always) var kind: Kind { Kind(rawValue: UInt8(truncatingIfNeeded: word >> 58 & 7)).unsafelyUnwrapped }

  /// Zero, or a power of two from 67 ms to 4.3 s.
  var transferTime: SimDuration { .nanoseconds(((1 << Int64(word >> 61)) >> 1) << Self.transferUnitBits) }
}

extension Array where Element: BitwiseCopyable {
  /// Sorts by time, to a four-millionth of the span that the elements cover; closer ones keep their order.
  ///
  /// - Complexity: O(n), a radix sort of two digits (Knuth, The Art of Computer Programming, volume 3, 5.2.5).
  @inline(__always)
  mutating func sort(byTime time: (Element) -> SimTime) {
    var (first, last, isSorted) = (Int64.max, Int64.min, true)
    for element in self {
      let nanoseconds = time(element).nanoseconds
      isSorted = isSorted && nanoseconds >= last
      (first, last) = (Swift.min(first, nanoseconds), Swift.max(last, nanoseconds))
    }
    if isSorted { return }
    let bits = 11
    let lowest = Swift.max(0, 64 - (last - first).leadingZeroBitCount - 2 * bits)
    for shift in [lowest, lowest + bits] {
      @inline(__always)
      func digit(_ element: Element) -> Int { Int(time(element).nanoseconds &- first) &>> shift & (1 << bits - 1) }
      var starts = [Int](repeating: 0, count: 1 << bits + 1)
      for element in self { starts[digit(element) &+ 1] &+= 1 }
      for index in 1..<starts.count { starts[index] &+= starts[index - 1] }
      self = Array(unsafeUninitializedCapacity: count) { sorted, initialized in
        for element in self {
          sorted[starts[digit(element)]] = element
          starts[digit(element)] &+= 1
        }
        initialized = count
      }
    }
  }
}

extension [LoggedRequest] {
  mutating func sortByTime() { sort(byTime: \.at) }
}
