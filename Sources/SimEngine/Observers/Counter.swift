/// Counts things that happen.
@frozen
public struct Counter: BitwiseCopyable, Hashable, Sendable {
  /// How many there were.
  public var count: UInt64

  /// A counter at zero.
  @inlinable
  public init() { count = 0 }

  /// Counts `amount` more; traps on overflow.
  @inlinable
  public mutating func add(_ amount: UInt64 = 1) { count += amount }
}
