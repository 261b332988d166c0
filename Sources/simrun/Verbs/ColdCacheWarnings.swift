import CDNModel
import Reporting
import TextFormats

/// What `simrun cache` says about caches that had not warmed up.
enum ColdCacheWarnings {
  /// - Parameter rows: those of each policy in turn, size by size.
  static func of(_ rows: [CacheStudyRow], trace: RequestTrace, policies: [PolicyChoice]) -> [String] {
    let sizes = rows.count / max(1, policies.count)
    let finished = rows.indices.filter { rows[$0].status == "ok" }.map { (row: rows[$0], policy: policies[$0 / sizes]) }
    var warnings: [String] = []
    // Smaller caches fill sooner, and static-top starts full.
    let filling = finished.filter { !$0.policy.entry.placesFiles && !$0.policy.entry.needsCensus }.map(\.row)
    func warn(of size: String, _ capacity: Int64, ignoringSizes: Bool) {
      guard let cold = ColdStart(trace, capacity: capacity, ignoringSizes: ignoringSizes) else { return }
      warnings.append(
        "a cache of \(size) was \(DisplayNumber.percent(cold.occupancy, digits: 2)) full when counting began; \(remedy(cold, trace))"
      )
    }
    if let row = filling.filter({ !isLimited($0) }).max(by: { $0.capacity < $1.capacity }) {
      warn(of: size(row), row.capacity, ignoringSizes: row.ignoresSizes)
    }
    // A limited nginx is full with the most keys that it has held, and at the latest after `inactive`.
    let keys = finished.filter {
      isLimited($0.row) && trace.times[trace.warmUpCount] < $0.policy.arguments.nanoseconds("inactive") / 1_000
    }.compactMap(\.row.counts.keyZoneUse?.names).max().map { min(Int64($0), Int64(trace.objectCount)) }
    if let keys { warn(of: "\(keys) keys", keys, ignoringSizes: true) }
    if let refill = finished.filter(\.policy.entry.placesFiles).map({ $0.policy.arguments.nanoseconds("refill") })
      .max(),
      trace.times[trace.warmUpCount] < refill / 1_000
    {
      let period = Quantity.text(baseUnits: refill, .duration)
      warnings.append("hot-title-placement holds nothing before its first placement; use --warmup \(period) or more")
    }
    for (row, _) in finished where !isLimited(row) {
      guard let rise = row.hitRatioRise else { continue }
      warnings.append(
        "the daily byte hit ratio of \(row.policy) at \(size(row)) still rose by \(DisplayNumber.significant(rise * 100, digits: 2)) "
          + "points; it needs a trace about twice as long")
    }
    return warnings
  }

  private static func isLimited(_ row: CacheStudyRow) -> Bool { row.counts.keyZoneUse?.limitsCache == true }

  private static func remedy(_ cold: ColdStart, _ trace: RequestTrace) -> String {
    guard let requests = cold.requestsToFill else {
      // The bytes that have been requested at least once grow more slowly than the trace.
      let factor = DisplayNumber.significant(1 / cold.finalOccupancy, digits: 2)
      return
        "the whole trace fills \(DisplayNumber.percent(cold.finalOccupancy, digits: 2)) of it, so it needs one at least \(factor) times as long"
    }
    guard trace.times.count == trace.count else {
      return
        "it fills after \(DisplayNumber.percent(Double(requests) / Double(trace.count), digits: 2)) of the requests, which --warmup leaves out"
    }
    return "it is full with --warmup \(trace.times[requests - 1] / 60_000_000 + 1)min"
  }

  static func size(_ row: CacheStudyRow) -> String {
    row.ignoresSizes ? "\(row.capacity) objects" : "\(DisplayNumber.scaled(Double(row.capacity)))B"
  }

}
