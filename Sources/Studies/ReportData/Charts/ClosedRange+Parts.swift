extension ClosedRange<Double> {
  /// The parts of this range that none of the others covers.
  package func parts(outside others: ArraySlice<Self>) -> [Self] {
    var free = [self]
    for other in others { free = free.flatMap { $0.removing(other) } }
    return free
  }

  /// The parts before and after another range.
  private func removing(_ other: Self) -> [Self] {
    guard overlaps(other) else { return [self] }
    return (lowerBound < other.lowerBound ? [lowerBound...other.lowerBound] : [])
      + (other.upperBound < upperBound ? [other.upperBound...upperBound] : [])
  }
}
