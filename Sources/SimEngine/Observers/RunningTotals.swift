// Counters declared once: the stored properties of a struct are the list that sums and differences go through.

/// A value of running totals: what several places count can be added up, what came between two moments taken apart.
package protocol Summable: Sendable {
  /// Adds what another place counted.
  mutating func add(_ other: Self)
  /// Takes away what had been counted at an earlier moment.
  mutating func subtract(_ earlier: Self)
  /// Makes it the sum of so many copies, at least one.
  mutating func multiply(by count: Int)
}

/// Everything that one part of a simulation counts, as totals since the start of the run.
///
///     struct LinkTotals: RunningTotals {
///       static let counters = CounterLayout(LinkTotals())
///       var flows: Int64 = 0
///       var busySeconds = 0.0
///       var flowsByClass: [Int64] = []
///     }
///
/// Every stored property is a counter: an `Int64`, an `Int128`, a `Double`, a `SimDuration`, totals of their own, or an array of these.
/// A property of any other type stops the program at its first sum. Totals only grow, so any window of time is the
/// difference of two copies, and whatever is computed from windows agrees with what is computed from the whole.
package protocol RunningTotals: Summable {
  /// Where the counters of this type lie; made once, from a value of it.
  static var counters: CounterLayout<Self> { get }
}

extension RunningTotals {
  /// Adds what another place counted, counter by counter.
  package mutating func add(_ other: Self) {
    withUnsafeMutablePointer(to: &self) { total in
      withUnsafePointer(to: other) { Self.counters.offsets.add($0, to: total) }
    }
  }

  /// Takes away what had been counted at an earlier moment, counter by counter.
  package mutating func subtract(_ earlier: Self) {
    withUnsafeMutablePointer(to: &self) { total in
      withUnsafePointer(to: earlier) { Self.counters.offsets.subtract($0, from: total) }
    }
  }

  /// Multiplies each counter.
  package mutating func multiply(by count: Int) {
    guard count > 1 else { return }
    withUnsafeMutablePointer(to: &self) { Self.counters.offsets.multiply($0, by: count) }
  }

  /// The sum of so many copies, at least one.
  package func times(_ count: Int) -> Self {
    var product = self
    product.multiply(by: count)
    return product
  }

  /// Totals of two places together.
  package static func + (left: Self, right: Self) -> Self {
    var sum = left
    sum.add(right)
    return sum
  }

  /// What came between two moments of one place.
  package static func - (later: Self, earlier: Self) -> Self {
    var difference = later
    difference.subtract(earlier)
    return difference
  }
}

// MARK: - What counters are made of

extension Summable {
  /// Multiplies by repeated doubling, which needs only `add`.
  package mutating func multiply(by count: Int) {
    guard count > 1 else { return }
    let once = self
    add(once)
    multiply(by: count / 2)
    if !count.isMultiple(of: 2) { add(once) }
  }
}

extension Summable where Self: AdditiveArithmetic {
  /// Adds a number.
  package mutating func add(_ other: Self) { self += other }
  /// Subtracts a number.
  package mutating func subtract(_ earlier: Self) { self -= earlier }
}

extension Int64: Summable {
  /// Multiplies a count.
  package mutating func multiply(by count: Int) { self *= Int64(Swift.max(1, count)) }
}

extension Int128: Summable {}
extension Double: Summable {}

extension SimDuration: Summable {
  /// Adds a span.
  public mutating func add(_ other: SimDuration) { self = self + other }
  /// Subtracts a span.
  public mutating func subtract(_ earlier: SimDuration) { self = self - earlier }
}

/// Counters by kind, position by position; whatever one side lacks is zero there.
extension Array: Summable where Element: Summable {
  /// Adds the counters at the same positions.
  @_specialize(where Element == Int64)
  package mutating func add(_ other: [Element]) {
    guard !other.isEmpty else { return }
    withUnsafeMutableBufferPointer { mine in
      for index in 0..<Swift.min(mine.count, other.count) { mine[index].add(other[index]) }
    }
    if other.count > count { self += other[count...] }
  }

  /// Subtracts the counters at the same positions.
  ///
  /// - Precondition: there were no more kinds earlier than there are now.
  @_specialize(where Element == Int64)
  package mutating func subtract(_ earlier: [Element]) {
    precondition(earlier.count <= count, "counters by kind do not vanish")
    guard !earlier.isEmpty else { return }
    withUnsafeMutableBufferPointer { mine in
      for index in 0..<earlier.count { mine[index].subtract(earlier[index]) }
    }
  }

  /// Multiplies every counter.
  @_specialize(where Element == Int64)
  package mutating func multiply(by count: Int) {
    guard !isEmpty else { return }
    withUnsafeMutableBufferPointer { mine in
      for index in 0..<mine.count { mine[index].multiply(by: count) }
    }
  }
}
