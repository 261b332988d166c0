package import CDNModel
package import SimEngine

/// An entry of the request log that a cache consumes.
///
/// 16 bytes.
package struct LoggedRequest: BitwiseCopyable, Sendable {
  package enum Kind: UInt8, BitwiseCopyable {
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
    /// The first request of a session, which forecasters of placement and some policies count.
    case sessionStart
  }

  /// The key in the low 58 bits, the kind in the next three, then `isVisit`, and `vendor` in the top two.
  private let word: UInt64
  /// The time in the high 56 bits, which span over a year in each direction, and the transfer time in the low 8.
  private let stamp: Int64

  @inline(always)
  init(
    _ key: SegmentKey, _ kind: Kind = .demand, at: SimTime, transferTime: TransferTime = .zero, isVisit: Bool = false,
    vendor: VendorAnswer = .drawn
  ) {
    let flags = UInt64(kind.rawValue) << 58 | UInt64(vendor.rawValue) << 62
    word = key.rawValue | flags | (isVisit ? 1 << 61 : 0)
    stamp = at.nanoseconds << 8 | Int64(transferTime.code)
  }

  @inline(__always) package var key: SegmentKey { SegmentKey(rawValue: word & (1 << 58 - 1)) }
  @inline(__always) package var kind: Kind {
    Kind(rawValue: UInt8(truncatingIfNeeded: word >> 58 & 7)).unsafelyUnwrapped
  }
  /// Whether a visit has caused it, so that nobody has predicted its answer.
  @inline(__always) var isVisit: Bool { word >> 61 & 1 != 0 }
  @inline(__always) var vendor: VendorAnswer { VendorAnswer(rawValue: UInt8(word >> 62)).unsafelyUnwrapped }
  @inline(__always) package var at: SimTime { SimTime(nanoseconds: stamp >> 8) }

  /// Zero at upstream tiers.
  var transferTime: SimDuration { TransferTime(code: UInt8(truncatingIfNeeded: stamp)).duration }
}

extension [LoggedRequest] {
  package mutating func sortByTime() { sort(byTime: \.at) }

  /// Adds the starts of sessions to unsorted requests, and sorts all.
  ///
  /// The starts are moved into the span of the requests. The rounding of the sort depends on that span, so the requests
  /// come in the same order with and without them.
  mutating func sortByTime(adding starts: [LoggedRequest]) {
    if !starts.isEmpty {
      let (first, last) = (lazy.map(\.at).min(), lazy.map(\.at).max())
      self =
        starts.map { LoggedRequest($0.key, $0.kind, at: Swift.max(first ?? $0.at, Swift.min(last ?? $0.at, $0.at))) }
        + self
    }
    sortByTime()
  }
}
