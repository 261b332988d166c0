// What the fluid TCP model needs to know of a TCP stack.

package import SimEngine

/// Parameters of the fluid TCP model; the defaults are those of the packet-level reference runs.
@usableFromInline package struct TCPProfile: Hashable, Sendable {
  /// How the window grows and falls.
  package var congestionControl = CongestionControl.cubic
  /// Payload of a full segment, in bytes.
  @usableFromInline package var segmentBytes: Int64 = 1448
  /// A full segment on the wire, in bytes: PPP 2 + IP 20 + TCP 32 beside the payload.
  @usableFromInline package var wireSegmentBytes: Int64 = 1502
  /// Segments that a new connection may send before the first acknowledgement (RFC 6928).
  @usableFromInline package var initialWindowSegments: Int64 = 10
  /// SYN and SYN-ACK on the wire, in bytes each.
  var handshakeSegmentBytes: Int64 = 58
  /// Payload of a request, in bytes.
  var requestBytes: Int64 = 300
  /// After so long without sending, the window falls back to the initial one (RFC 5681 section 4.1); `nil`: never, as
  /// in ns-3.
  ///
  /// Linux does so after one retransmission timeout.
  package var restartAfterIdle: SimDuration?
  /// The least that the retransmission timer waits (Linux and the reference runs; RFC 6298 asks for a second).
  var smallestTimeout = SimDuration.milliseconds(200)
  /// How long a receiver holds back the acknowledgement of a single segment.
  var acknowledgementDelay = SimDuration.milliseconds(40)
  /// The most that a warm window may hold, in pipes (rate x RTT): 1 for the path and 1 for a drop-tail queue as long.
  package var largestWindowPipes: Double = 2

  /// The defaults.
  package init() {}

  /// Bytes on the wire for so much payload, rounded up.
  @inlinable
  package func wireBytes(payload: Int64) -> Int64 {
    // Exact: both numbers are below 2^53, and a remainder is far above the rounding. Half the time of a whole division.
    // The totals of a large audience are beyond that, and would overflow.
    guard payload < 1 << 46 else { return Int64(Double(payload) * Double(wireSegmentBytes) / Double(segmentBytes)) }
    return Int64(Double(payload * wireSegmentBytes + segmentBytes - 1) / Double(segmentBytes))
  }

  /// The same for many payloads, without a division each.
  @inlinable
  package var wireSizes: WireSizes { WireSizes(self) }

  /// Headers of a segment on the wire, in bytes; also the size of a bare acknowledgement.
  var headerBytes: Int64 { wireSegmentBytes - segmentBytes }

  /// Time to put a request on a link of this rate, and the acknowledgement of it that precedes the answer; on a new
  /// connection also the handshake.
  func requestSerialisation(isNew: Bool, over rate: BitRate) -> SimDuration {
    if rate == .unlimited { return .zero }
    let handshake = 2 * handshakeSegmentBytes + headerBytes
    let bytes = requestBytes + 2 * headerBytes + (isNew ? handshake : 0)
    guard rate > .zero else { return .zero }
    return .seconds(Double(bytes * 8) / rate.bitsPerSecond)
  }

  /// The initial window in bytes on the wire.
  @inlinable
  package var initialWindow: Int64 { initialWindowSegments * wireSegmentBytes }
}

/// Bytes on the wire by payload, as `TCPProfile.wireBytes` has them.
///
/// The division by a segment's payload is a multiplication by its reciprocal in 64 binary places, which is exact as long as
/// the dividend times the payload stays below 2^64 (Granlund, Montgomery, Division by invariant integers using
/// multiplication, PLDI 1994).
@frozen
@usableFromInline package struct WireSizes: BitwiseCopyable, Sendable {
  @usableFromInline let wireSegmentBytes: Int64
  @usableFromInline let roundingUp: Int64
  @usableFromInline let reciprocal: UInt64

  @usableFromInline
  init(_ profile: TCPProfile) {
    wireSegmentBytes = profile.wireSegmentBytes
    roundingUp = profile.segmentBytes - 1
    reciprocal = UInt64.max / UInt64(profile.segmentBytes) + 1
  }

  /// Bytes on the wire for so much payload: exact up to 64 GiB in segments of 2 bytes to 16 KiB.
  @inlinable @inline(__always)
  package func wireBytes(payload: Int64) -> Int64 {
    let dividend = UInt64(truncatingIfNeeded: payload &* wireSegmentBytes &+ roundingUp)
    return Int64(truncatingIfNeeded: dividend.multipliedFullWidth(by: reciprocal).high)
  }
}
