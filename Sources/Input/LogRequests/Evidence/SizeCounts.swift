/// How often the numbers of a field behave like the sizes of the sampled segments.
package struct SizeCounts {
  /// Repeated requests for an object, and those of them with the size of the one before.
  package private(set) var repeats = 0
  package private(set) var agreeing = 0
  /// Neighbouring segments of a track, and those of them that have the same size.
  package private(set) var pairs = 0
  package private(set) var same = 0
  /// The requests whose value could be a segment's size.
  package private(set) var plausible = 0

  /// - Parameters:
  ///   - earlier: for each request the previous one for its object, or -1.
  ///   - neighbours: the same for its track.
  package init(_ sample: SampledSegments, sizes: [Int64], earlier: [Int], neighbours: [Int]) {
    // Sizes that include headers differ a little.
    func isSame(_ one: Int64, _ other: Int64) -> Bool { one > 0 && abs(one - other) <= min(300, one / 200) }
    for (index, request) in sample.requests.enumerated() where request.hasSize {
      if earlier[index] >= 0 {
        repeats += 1
        agreeing += isSame(sizes[index], sizes[earlier[index]]) ? 1 : 0
      }
      if neighbours[index] >= 0 && sample.requests[neighbours[index]].number != request.number {
        pairs += 1
        same += isSame(sizes[index], sizes[neighbours[index]]) ? 1 : 0
      }
    }
    plausible = sizes.count { (2000...500_000_000).contains($0) }
  }
}
