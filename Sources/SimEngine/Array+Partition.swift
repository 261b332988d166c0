extension Array {
  /// Returns the first index that satisfies a predicate, by binary search; all later ones must satisfy it too.
  @inlinable
  package func partitioningIndex(where isInSecond: (Element) -> Bool) -> Int {
    var (low, length) = (0, count)
    while length > 0 {
      // The steps depend on the count alone, so the processor has no branch to mispredict.
      let half = length / 2
      let isFound = unsafeBitCast(isInSecond(self[low &+ half]), to: UInt8.self) & 1
      low &+= (length &- half) & (Int(isFound) &- 1)
      length = half
    }
    return low
  }
}
