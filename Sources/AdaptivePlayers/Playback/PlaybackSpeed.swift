// How fast media plays: exact whole numbers, so that a playhead never drifts.

public import SimEngine

/// A playback rate in ten-thousandths of the speed of the clock.
@usableFromInline @frozen package struct PlaybackSpeed: BitwiseCopyable, Sendable, Hashable {
  /// Media time that passes in 10 000 units of time.
  @usableFromInline let tenThousandths: UInt16

  /// As fast as the clock.
  @usableFromInline static let normal = PlaybackSpeed(tenThousandths: 10_000)

  @usableFromInline init(tenThousandths: UInt16) { self.tenThousandths = tenThousandths }

  /// The speed next to a rate, where 1 is normal.
  /// - Precondition: the rate is from 0.1 to 4, as browsers allow it at most.
  init(rate: Double) {
    precondition(rate >= 0.1 && rate <= 4, "nobody watches at \(rate) times the speed")
    self.init(tenThousandths: UInt16((rate * 10_000).rounded()))
  }

  /// The rate, where 1 is normal.
  package var rate: Double { tenThousandths == 10_000 ? 1 : Double(tenThousandths) / 10_000 }

  /// Media that plays in a span of time, rounded down.
  @inlinable @inline(__always)
  func media(in time: SimDuration) -> SimDuration {
    guard tenThousandths != 10_000 else { return time }
    return SimDuration(nanoseconds: time.nanoseconds * Int64(tenThousandths) / 10_000)
  }

  /// Time that media takes to play, rounded up.
  @inlinable @inline(__always)
  func time(for media: SimDuration) -> SimDuration {
    guard tenThousandths != 10_000 else { return media }
    let speed = Int64(tenThousandths)
    return SimDuration(nanoseconds: (media.nanoseconds * 10_000 + speed - 1) / speed)
  }
}
