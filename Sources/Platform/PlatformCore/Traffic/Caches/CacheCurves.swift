import CDNModel

/// What is known of a cache at one moment, as running totals.
struct CacheObservation: Sendable {
  /// The sample times its rate.
  var counted = CacheTally()
  /// All requests as they were predicted; `nil` in exact mode.
  var predicted: CacheTally?
  /// The bytes that visits have requested, without premieres; `nil` where everyone is played.
  var regularBytes: Int64?
  /// Changes with every failure of the cache.
  var version: UInt8 = 0
  /// Live segments, which lie beside the cache and are counted in full.
  var live = CacheTally()
  /// Above the edge: the on-demand segments that were put on the link, and their bytes.
  var sent = (segments: Int64(0), bytes: Int64(0))
  /// Whether `counted` is not a count of what the links carried, as in fast mode.
  var isEstimated = false
  /// The requests that went past a tier, and the bytes of the windows in which visits filled its link or a backhaul.
  var bypassed: Int64 = 0
  var fullLinkBytes = 0.0
  var residentBytes: Int64 = 0
  var fills = FillTotals()
  /// Bytes asked of each server, where there are several.
  var serverBytes: [Int64] = []
  var liveServers: LiveServers?
  var history: [CacheMark] = []
  /// Shared by all observations of a cache, and complete at the end of the run.
  var hitsByRank: RankedHits?
  var keyZoneUse: KeyZoneUse?
}

/// Turns the observations of a sampled cache into curves that add up to its counted totals.
///
/// Counted misses are unbiased, but a minute of one site has only some hundred of them. Predicted misses are smooth, but
/// slightly biased. So the totals of the warm-up and of the rest of the run are the counted ones, and each is spread over
/// its windows in proportion to the predictions. Visits predict nothing, so with them `CountedShapes` gives the
/// proportions. No window gets more misses than it had requests.
struct CacheCurves {
  /// Numbers for each window that are proportional to the requests above the edge, and to the misses.
  struct Shape {
    let requested: [Int64]
    let missed: [Int64]
    /// The same for the misses that were answered.
    let fetched: [Int64]
  }

  /// Whether predictions shape the curves; otherwise the counts of each window do.
  let usesPredictions: Bool
  /// Index of the observation that ends the warm-up.
  let endOfWarmup: Int?
  /// Whether the misses of a cache that misses most requests are corrected by the known error of the sampled requests.
  ///
  /// The correction grows from none at a miss ratio of a half to all of it at 1, so that a cache without hits shows none.
  var correctsMisses = false

  /// Running totals of the on-demand requests at each observation.
  ///
  /// - Parameter seesEveryRequest: whether the predicted requests are all there were, as at the edge.
  func totals(_ observations: [CacheObservation], seesEveryRequest: Bool, shape: Shape? = nil) -> [CacheTally] {
    let predicted = observations.compactMap(\.predicted)
    guard !predicted.isEmpty else { return observations.map(\.counted) }
    let (counts, predictions) = (Self.windows(observations.map(\.counted)), Self.windows(predicted))
    let cut = endOfWarmup.map { $0 + 1 } ?? 0
    var sum = CacheTally()
    let spans: [Range<Int>] = [0..<cut, cut..<counts.count]
    let windows = spans.flatMap { (span: Range<Int>) -> [CacheTally] in
      let part = shape.map { (whole: Shape) -> Shape in
        let requested = Array(seesEveryRequest ? [] : whole.requested[span])
        let missed = Array(whole.missed[span])
        return Shape(requested: requested, missed: missed, fetched: Array(whole.fetched[span]))
      }
      return reconcile(Array(counts[span]), with: Array(predictions[span]), seesEveryRequest, part)
    }
    return windows.map { window in
      sum.add(window)
      return sum
    }
  }

  private static func windows(_ totals: [CacheTally]) -> [CacheTally] {
    totals.indices.map { index in
      var window = totals[index]
      if index > 0 { window.add(totals[index - 1], times: -1) }
      return window
    }
  }

  private func reconcile(
    _ counted: [CacheTally], with predicted: [CacheTally], _ seesEveryRequest: Bool, _ given: Shape?
  )
    -> [CacheTally]
  {
    var result = counted
    let shape = usesPredictions ? predicted : counted
    func curve(_ tallies: [CacheTally], _ indices: [Int]) -> [Int64] {
      tallies.map { tally in indices.reduce(0) { $0 + tally.values[$1] } }
    }
    func spread(_ indices: [Int], like weights: [Int64]?) -> [Int64] {
      Self.spread(curve(counted, indices).reduce(0, +), like: weights ?? curve(shape, indices), atMost: nil)
    }
    func set(_ index: Int, _ values: [Int64]) {
      for (at, value) in values.enumerated() { result[at].values[index] = value }
    }
    /// Divides a curve among its parts, in the proportions of their counted totals.
    func divide(_ whole: [Int64], among indices: [Int]) {
      var totals = indices.map { curve(counted, [$0]).reduce(0, +) }
      if totals.allSatisfy({ $0 == 0 }) { totals = indices.map { curve(predicted, [$0]).reduce(0, +) } }
      var left = whole
      for (index, total) in zip(indices, Self.spread(whole.reduce(0, +), like: totals, atMost: nil)) {
        let part = Self.spread(total, like: curve(counted, [index]), atMost: left)
        left = zip(left, part).map(-)
        set(index, part)
      }
    }

    let units: [((EdgeOutcome) -> Int, CacheTally.Counter, CacheTally.Counter)] = [
      (CacheTally.requests, .memoryHits, .unsent), (CacheTally.bytes, .memoryHitBytes, .unsentBytes),
    ]
    for (index, memory, unsent) in units {
      let all = EdgeOutcome.allCases.map(index)
      let (hitIndices, missIndices) = (Array(all.prefix(2)), Array(all.dropFirst(2)))
      let requested = seesEveryRequest ? curve(predicted, all) : spread(all, like: given?.requested)
      var missed = curve(counted, missIndices).reduce(0, +)
      // The sample also has the revalidations of the tier below, which `requested` leaves out.
      let sampled = max(missed, curve(counted, all).reduce(0, +) - counted.reduce(0) { $0 + $1[unsent] })
      if correctsMisses, 2 * missed > sampled {
        let excessShare: Double = 2 * Double(missed) / Double(sampled) - 1
        let unsampled: Int64 = requested.reduce(0, +) - sampled
        missed += Int64(excessShare * Double(unsampled))
      }
      let misses = Self.spread(missed, like: given?.missed ?? curve(shape, missIndices), atMost: requested)
      let hits = zip(requested, misses).map(-)
      // Health misses first: they belong to the windows of a failure.
      divide(misses, among: missIndices.reversed())
      divide(hits, among: hitIndices)
      let inMemory = curve(counted, [CacheTally.index(memory)])
      let share = Double(inMemory.reduce(0, +)) / Double(max(1, curve(counted, hitIndices).reduce(0, +)))
      set(
        CacheTally.index(memory),
        Self.spread(Int64((share * Double(hits.reduce(0, +))).rounded()), like: inMemory, atMost: hits))
    }
    for index in [.fetches, .fetched, .fetchedBytes].map(CacheTally.index) {
      set(index, spread([index], like: index == CacheTally.index(.fetches) ? given?.missed : given?.fetched))
    }
    if seesEveryRequest {
      let requests = CacheTally.index(.audioRequests)
      let misses = CacheTally.index(.audioMisses)
      let requested = curve(predicted, [requests])
      // Audio has few samples, so their miss ratio counts, not their number.
      let ratio =
        Double(curve(counted, [misses]).reduce(0, +)) / Double(max(1, curve(counted, [requests]).reduce(0, +)))
      let missed = Int64((ratio * Double(requested.reduce(0, +))).rounded())
      set(requests, requested)
      set(misses, Self.spread(missed, like: curve(counted, [misses]), atMost: requested))
    }
    return result
  }

  /// Divides a total in proportion to weights; what exceeds a limit goes to the others, as far as they have room.
  static func spread(_ total: Int64, like weights: [Int64], atMost limits: [Int64]?) -> [Int64] {
    var parts = [Int64](repeating: 0, count: weights.count)
    var left = weights.isEmpty ? 0 : min(total, limits?.reduce(0, +) ?? total)
    while left > 0 {
      let room = parts.indices.map { index in limits.map { $0[index] - parts[index] } ?? left }
      var open = zip(weights, room).map { $1 > 0 ? $0 : 0 }
      if open.allSatisfy({ $0 == 0 }) { open = room }
      let (amount, sum) = (Int128(left), open.reduce(Int128(0)) { $0 + Int128($1) })
      var (passed, given) = (Int128(0), Int64(0))
      for index in parts.indices {
        passed += Int128(open[index])
        let due = Int64(amount * passed / sum)
        let part = min(due - given, room[index])
        given = due
        parts[index] += part
        left -= part
      }
    }
    return parts
  }
}
