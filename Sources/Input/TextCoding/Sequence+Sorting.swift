extension Sequence {
  /// The same result as `sorted(by:)`, for code in optimised modules that is not hot.
  ///
  /// The optimiser copies the standard sort for every call, which takes it about half a second. These calls share one copy.
  @inlinable
  package func sortedOutOfLine(by precedes: (Element, Element) -> Bool) -> [Element] {
    let elements = Array(self)
    var sorted = elements
    let order = sortedIndices(count: elements.count) { precedes(elements[$0], elements[$1]) }
    for place in order.indices { sorted[place] = elements[order[place]] }
    return sorted
  }
}

extension Sequence where Element: Comparable {
  /// The same result as `sorted()`, from one shared copy of the sort; as fast for the types that `sortAscending` lists.
  @inlinable
  package func sortedOutOfLine() -> [Element] {
    var elements = Array(self)
    sortAscending(&elements)
    return elements
  }
}

@usableFromInline @inline(never)
@_specialize(where Element == Int)
@_specialize(where Element == Int32)
@_specialize(where Element == Int64)
@_specialize(where Element == Double)
@_specialize(where Element == String)
func sortAscending<Element: Comparable>(_ elements: inout [Element]) { elements.sort() }

@usableFromInline @inline(never)
func sortedIndices(count: Int, by precedes: (Int, Int) -> Bool) -> [Int] { (0..<count).sorted(by: precedes) }
