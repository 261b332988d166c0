// From real numbers to whole ones and back, where it is done for every segment of an evening.

extension Int64 {
  /// The whole number nearest to a value, halves to the even one.
  ///
  /// - Precondition: there is one.
  @inlinable @inline(__always)
  package init(nearest value: Double) {
    // Beside this sum a Double has no room for fractions; it takes one test where a conversion takes three.
    let sum = value + 0x1.8p52
    self =
      _fastPath(value.magnitude < 0x1p51)
      ? Int64(bitPattern: sum.bitPattern &- (0x1.8p52 as Double).bitPattern) : Int64(rounding: value)
  }

  @usableFromInline @inline(never)
  init(rounding value: Double) { self.init(value.rounded(.toNearestOrEven)) }
}

extension SimDuration {
  /// How often another span fits into this one whole.
  ///
  /// Many processors divide real numbers five times as fast as whole ones of 64 bits; below 2^53 the result is the same.
  ///
  /// - Precondition: this span is not negative, and the other is positive.
  @inlinable @inline(__always)
  public func quotient(dividingBy other: SimDuration) -> Int {
    precondition(nanoseconds >= 0 && other.nanoseconds > 0)
    return nanoseconds < 1 << 53
      ? Int(Double(nanoseconds) / Double(other.nanoseconds)) : Int(nanoseconds / other.nanoseconds)
  }
}
