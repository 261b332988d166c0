// Counters declared once: the stored properties of a struct are the list that sums and differences go through.

/// A value of running totals: what several places count can be added up, what came between two moments taken apart.
package protocol Summable: Sendable {
  /// Adds what another place counted.
  mutating func add(_ other: Self)
  /// Takes away what had been counted at an earlier moment.
  mutating func subtract(_ earlier: Self)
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
    Self.counters.forEach(&self, other) { counter, mine, theirs in
      // Most counters have these types, which need no dynamic call.
      if counter == Int64.self { return Int64.add(theirs, to: mine) }
      if counter == Double.self { return Double.add(theirs, to: mine) }
      if counter == [Int64].self { return [Int64].add(theirs, to: mine) }
      counter.add(theirs, to: mine)
    }
  }

  /// Takes away what had been counted at an earlier moment, counter by counter.
  package mutating func subtract(_ earlier: Self) {
    Self.counters.forEach(&self, earlier) { counter, mine, theirs in
      if counter == Int64.self { return Int64.subtract(theirs, from: mine) }
      if counter == Double.self { return Double.subtract(theirs, from: mine) }
      if counter == [Int64].self { return [Int64].subtract(theirs, from: mine) }
      counter.subtract(theirs, from: mine)
    }
  }

  /// The sum of so many copies, at least one.
  package func times(_ count: Int) -> Self {
    guard count > 1 else { return self }
    var product = self
    Self.counters.forEach(&product, self) { counter, mine, _ in
      if counter == Int64.self { return mine.assumingMemoryBound(to: Int64.self).pointee *= Int64(count) }
      if counter == Double.self { return Double.multiply(mine, by: count) }
      if counter == [Int64].self {
        let counts = mine.assumingMemoryBound(to: [Int64].self)
        return counts.pointee = counts.pointee.map { $0 * Int64(count) }
      }
      if let nested = counter as? any RunningTotals.Type { return nested.multiplyCounters(mine, by: count) }
      counter.multiply(mine, by: count)
    }
    return product
  }

  fileprivate static func multiplyCounters(_ total: UnsafeMutableRawPointer, by count: Int) {
    let totals = total.assumingMemoryBound(to: Self.self)
    totals.pointee = totals.pointee.times(count)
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

/// Where the counters of a type lie in its values.
///
/// The names and types come from a value's mirror. Swift lays out the stored properties of a struct in the order of
/// their declaration, each at the next multiple of its alignment (docs/ABI/TypeLayout.rst of the compiler); a layout
/// that does not end where the type does is refused.
package struct CounterLayout<Totals: Sendable>: Sendable {
  /// Names of the counters, in the order of their declaration.
  let names: [String]
  private let counters: [(type: any Summable.Type, offset: Int)]

  /// The layout of the type of a value.
  package init(_ totals: Totals) {
    var names: [String] = []
    var counters: [(type: any Summable.Type, offset: Int)] = []
    var end = 0
    for (name, value) in Mirror(reflecting: totals).children {
      guard let type = type(of: value) as? any Summable.Type else {
        preconditionFailure("\(Totals.self).\(name ?? "?") counts nothing that can be added up")
      }
      let place = type.place(after: end)
      names.append(name ?? "")
      counters.append((type, place.lowerBound))
      end = place.upperBound
    }
    precondition(end == MemoryLayout<Totals>.size, "the counters of \(Totals.self) lie elsewhere")
    self.names = names
    self.counters = counters
  }

  /// Calls `body` with the type of every counter and its places in two values.
  fileprivate func forEach(
    _ totals: inout Totals, _ other: Totals,
    _ body: (any Summable.Type, UnsafeMutableRawPointer, UnsafeRawPointer) -> Void
  ) {
    withUnsafeMutableBytes(of: &totals) { mine in
      withUnsafeBytes(of: other) { theirs in
        guard let mine = mine.baseAddress, let theirs = theirs.baseAddress else { return }
        for (type, offset) in counters { body(type, mine + offset, theirs + offset) }
      }
    }
  }
}

extension Summable {
  /// The bytes of a stored property of this type that follows one which ends at `end`.
  fileprivate static func place(after end: Int) -> Range<Int> {
    let alignment = MemoryLayout<Self>.alignment
    let start = (end + alignment - 1) / alignment * alignment
    return start..<start + MemoryLayout<Self>.size
  }

  fileprivate static func add(_ other: UnsafeRawPointer, to total: UnsafeMutableRawPointer) {
    total.assumingMemoryBound(to: Self.self).pointee.add(other.assumingMemoryBound(to: Self.self).pointee)
  }

  /// Multiplies by repeated doubling, because a `Summable` can only be added.
  fileprivate static func multiply(_ total: UnsafeMutableRawPointer, by count: Int) {
    guard count > 1 else { return }
    let value = total.assumingMemoryBound(to: Self.self)
    let once = value.pointee
    value.pointee.add(once)
    multiply(total, by: count / 2)
    if !count.isMultiple(of: 2) { value.pointee.add(once) }
  }

  fileprivate static func subtract(_ earlier: UnsafeRawPointer, from total: UnsafeMutableRawPointer) {
    total.assumingMemoryBound(to: Self.self).pointee.subtract(earlier.assumingMemoryBound(to: Self.self).pointee)
  }
}

// MARK: - What counters are made of

extension Summable where Self: AdditiveArithmetic {
  /// Adds a number.
  package mutating func add(_ other: Self) { self += other }
  /// Subtracts a number.
  package mutating func subtract(_ earlier: Self) { self -= earlier }
}

extension Int64: Summable {}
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
}
