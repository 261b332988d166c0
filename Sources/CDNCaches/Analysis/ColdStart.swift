/// How full a cache that starts empty is when a replay begins to count.
package struct ColdStart {
  /// The share of the cache that the warm-up fills.
  package let occupancy: Double
  /// The requests that fill it; `nil` if the whole trace does not.
  package let requestsToFill: Int?
  /// The share of the cache that the whole trace fills, at most 1.
  package let finalOccupancy: Double

  /// Without a warm-up, a cache that fills within this share of the trace counts as warm.
  private static let harmlessShare = 0.1

  /// `nil` if the cache is warm.
  package init?(_ trace: RequestTrace, capacity: Int64, ignoringSizes: Bool) {
    var (stored, afterWarmUp, seen, filledAt) = (Int64(0), Int64(0), Int32(0), Int?.none)
    for (index, id) in trace.ids.enumerated() where id == seen {
      (stored, seen) = (stored + (ignoringSizes ? 1 : trace.bytes[index]), seen + 1)
      if index < trace.warmUpCount { afterWarmUp = stored }
      guard stored < capacity else {
        filledAt = index + 1
        break
      }
    }
    let harmless = trace.warmUpCount > 0 ? trace.warmUpCount : Int(Double(trace.count) * Self.harmlessShare)
    guard filledAt ?? .max > harmless else { return nil }
    (occupancy, requestsToFill) = (Double(afterWarmUp) / Double(capacity), filledAt)
    finalOccupancy = min(1, Double(stored) / Double(capacity))
  }
}
