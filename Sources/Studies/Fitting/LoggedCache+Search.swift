import FitMeasures

// Searches for the sizes with which replays agree with the log.
extension LoggedCache {
  /// The length of `cache_promote`'s list that explains best when objects were first stored, which no disk affects.
  func buckets(forHits hits: Int) -> Int64 {
    let first = untilFirstHits
    let all = Int64(min(2e9, names))
    return size(upTo: all) { first.score(.promoting(hits: hits, buckets: $0), disk: nil) }.size ?? all
  }

  /// The size with which a replay hits as often as the log; `nil` if the largest does as well.
  ///
  /// - Parameter score: replays with a size, which must not lose hits as it grows.
  func size(upTo largest: Int64, _ score: (Int64) -> Score) -> (size: Int64?, score: Score) {
    let ample = score(largest)
    guard ample.falseHits - ample.falseMisses >= Self.leastErrors else { return (nil, ample) }
    var (low, high, best) = (Double(largest) / 4_096, Double(largest), (size: largest, score: ample))
    for _ in 0..<11 {
      let middle = (low * high).squareRoot()
      let size = FittedDisks.rounded(Int64(middle))
      let found = score(size)
      if found.errors < best.score.errors { best = (size, found) }
      if found.falseHits > found.falseMisses { high = middle } else { low = middle }
    }
    return best.score.isClearlyBetter(than: ample) ? (best.size, best.score) : (nil, ample)
  }
}
