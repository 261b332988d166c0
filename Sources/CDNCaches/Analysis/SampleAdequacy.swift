extension RequestTrace {
  /// Fewest objects from which a sample estimates a miss ratio.
  static let leastSampledObjects = 100
  /// Fewest objects of the mean requested size that the scaled-down cache of a sample must hold.
  static let leastCachedObjects = 10

  /// For each cache size, why this sample is too small to estimate its miss ratio; `nil` where it is not, and for a
  /// whole trace.
  package func sampleObjections(capacities: [Int64], ignoringSizes: Bool) -> [String?] {
    guard sampleRate < 1 else { return capacities.map { _ in nil } }
    var isCounted = [Bool](repeating: false, count: objectCount)
    for id in ids[warmUpCount...] { isCounted[Int(id)] = true }
    let objects = isCounted.count { $0 }
    guard objects >= Self.leastSampledObjects else {
      return capacities.map { _ in "the sample has \(objects) objects and needs \(Self.leastSampledObjects)" }
    }
    let meanSize = ignoringSizes ? 1 : bytes.reduce(0) { $0 + Double($1) } / Double(count)
    return capacities.map { capacity in
      let held = Double(capacity) * sampleRate / meanSize
      return held >= Double(Self.leastCachedObjects)
        ? nil : "the cache of the sample holds \(Int(held)) objects and needs \(Self.leastCachedObjects)"
    }
  }

  /// Number of the counted requests that are the first for their object.
  package var firstRequestCount: Int {
    // Objects are numbered by their first request.
    objectCount - (ids[..<warmUpCount].max().map { Int($0) + 1 } ?? 0)
  }
}
