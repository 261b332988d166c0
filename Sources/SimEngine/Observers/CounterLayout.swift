/// Where the counters of a type lie in its values.
///
/// The names and types come from a value's mirror. Swift lays out the stored properties of a struct in the order of
/// their declaration, each at the next multiple of its alignment (docs/ABI/TypeLayout.rst of the compiler); a layout
/// that does not end where the type does is refused.
package struct CounterLayout<Totals: Sendable>: Sendable {
  let offsets: CounterOffsets

  /// Names of the counters, in the order of their declaration.
  var names: [String] { offsets.names }

  /// The layout of the type of a value.
  package init(_ totals: Totals) {
    var names: [String] = []
    var counters: [CounterOffsets.Counter] = []
    var end = 0
    for (name, value) in Mirror(reflecting: totals).children {
      guard let type = type(of: value) as? any Summable.Type else {
        preconditionFailure("\(Totals.self).\(name ?? "?") counts nothing that can be added up")
      }
      let place = type.place(after: end)
      let nested = (type as? any RunningTotals.Type)?.flatCounters ?? [(type, 0)]
      names.append(name ?? "")
      for counter in nested { counters.append((counter.type, place.lowerBound + counter.offset)) }
      end = place.upperBound
    }
    precondition(end == MemoryLayout<Totals>.size, "the counters of \(Totals.self) lie elsewhere")
    offsets = CounterOffsets(counters, names: names)
  }
}

/// The counters of a type and of the totals nested in it, grouped by type so that most need no dynamic call.
final class CounterOffsets: Sendable {
  typealias Counter = (type: any Summable.Type, offset: Int)

  let names: [String]
  let all: [Counter]
  private let integers: [Int]
  private let reals: [Int]
  private let integerLists: [Int]
  private let others: [Counter]

  @_optimize(none)
  init(_ counters: [Counter], names: [String]) {
    var rest = counters
    func take(_ type: any Summable.Type) -> [Int] {
      defer { rest.removeAll { $0.type == type } }
      return rest.filter { $0.type == type }.map(\.offset)
    }
    self.names = names
    all = counters
    integers = take(Int64.self)
    reals = take(Double.self)
    integerLists = take([Int64].self)
    others = rest
  }

  func add(_ other: UnsafeRawPointer, to total: UnsafeMutableRawPointer) {
    for offset in integers { Int64.add(other + offset, to: total + offset) }
    for offset in reals { Double.add(other + offset, to: total + offset) }
    for offset in integerLists { [Int64].add(other + offset, to: total + offset) }
    for (type, offset) in others { type.add(other + offset, to: total + offset) }
  }

  func subtract(_ earlier: UnsafeRawPointer, from total: UnsafeMutableRawPointer) {
    for offset in integers { Int64.subtract(earlier + offset, from: total + offset) }
    for offset in reals { Double.subtract(earlier + offset, from: total + offset) }
    for offset in integerLists { [Int64].subtract(earlier + offset, from: total + offset) }
    for (type, offset) in others { type.subtract(earlier + offset, from: total + offset) }
  }

  func multiply(_ total: UnsafeMutableRawPointer, by count: Int) {
    for offset in integers { Int64.multiply(total + offset, by: count) }
    for offset in reals { Double.multiply(total + offset, by: count) }
    for offset in integerLists { [Int64].multiply(total + offset, by: count) }
    for (type, offset) in others { type.multiply(total + offset, by: count) }
  }
}

extension RunningTotals {
  fileprivate static var flatCounters: [CounterOffsets.Counter] { counters.offsets.all }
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

  fileprivate static func subtract(_ earlier: UnsafeRawPointer, from total: UnsafeMutableRawPointer) {
    total.assumingMemoryBound(to: Self.self).pointee.subtract(earlier.assumingMemoryBound(to: Self.self).pointee)
  }

  fileprivate static func multiply(_ total: UnsafeMutableRawPointer, by count: Int) {
    total.assumingMemoryBound(to: Self.self).pointee.multiply(by: count)
  }
}
