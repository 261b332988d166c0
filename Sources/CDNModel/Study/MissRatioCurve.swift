internal import SimEngine

/// A point of a miss-ratio curve.
package struct MissRatioPoint: Sendable, Equatable {
  /// Cache size in bytes, or objects where sizes are ignored.
  package var capacity: Int64
  /// Missed share of the requests.
  package var objectMissRatio: Double
  /// Missed share of the bytes.
  package var byteMissRatio: Double

  /// Names of the columns.
  package static let header = ["cache_size", "object_miss_ratio", "byte_miss_ratio"]
  /// The point as text fields.
  package var fields: [String] { ["\(capacity)", "\(objectMissRatio)", "\(byteMissRatio)"] }
}

/// The exact LRU miss-ratio curve.
package enum MissRatioCurve {
  /// Points of the default curve.
  static let defaultPoints = 100

  /// Sizes from a thousandth of the footprint up to all of it, in equal ratios.
  package static func defaultCapacities(footprint: Int64, points: Int = defaultPoints) -> [Int64] {
    precondition(points >= 2, "a curve has at least two points")
    var sizes: [Int64] = []
    // Equal ratios by repeated multiplication: 1000^(1 / (points - 1)), found by bisection so that no library
    // function's last bit decides a size.
    var low = 1.0
    var high = 1000.0
    for _ in 0..<200 {
      let middle = (low + high) / 2
      let power = (1..<points).reduce(1.0) { product, _ in product * middle }
      if power < 1000 { low = middle } else { high = middle }
    }
    var size = Double(footprint) / 1000
    for _ in 0..<(points - 1) {
      let rounded = max(1, Int64(size))
      if sizes.last.map({ $0 < rounded }) ?? true { sizes.append(rounded) }
      size *= low
    }
    if sizes.last.map({ $0 < footprint }) ?? true { sizes.append(footprint) }
    return sizes
  }

  /// The LRU miss ratios at the given sizes, all from one pass.
  ///
  /// Exact for LRU at every size where the stack property holds: always with sizes ignored; with sizes, where no
  /// object changes its size and none is larger than the cache. Other points are simulated one by one, so every
  /// returned point is that of the `lru` policy (but for sampling).
  ///
  /// - Complexity: O(n log m) for n requests over m objects, plus one replay for each point outside the property.
  static func lru(
    trace: RequestTrace, capacities: [Int64], ignoringSizes: Bool = false, jobs: Int = 1
  ) -> [MissRatioPoint] {
    lru(trace: trace, capacities: capacities, ignoringSizes: ignoringSizes, jobs: jobs) { _ in }
  }

  /// The pass for stack distances takes about as long as this many replays.
  private static let replaysPerPass = 5.0

  /// - Parameter progress: receives the share of the work that is done.
  package static func lru(
    trace: RequestTrace, capacities: [Int64], ignoringSizes: Bool, jobs: Int,
    progress: @escaping @Sendable (Double) -> Void
  ) -> [MissRatioPoint] {
    let whole = capacities
    let scaled = whole.map { trace.sampleRate < 1 ? Int64(Double($0) * trace.sampleRate) : $0 }
    let order = scaled.indices.sorted { scaled[$0] != scaled[$1] ? scaled[$0] < scaled[$1] : $0 < $1 }
    let sorted = order.map { scaled[$0] }
    let outside = ignoringSizes ? [] : outsideStackProperty(trace, sorted)
    let requests = Double(max(1, trace.count))
    let work = requests * (replaysPerPass + Double(outside.count))
    var hits = StackDistances.hitsBySize(trace, sorted, ignoringSizes) { progress(replaysPerPass * Double($0) / work) }
    let ledger = ProgressLedger(runs: outside.count) { progress((replaysPerPass * requests + Double($2)) / work) }
    for (rank, exact) in zip(outside, simulate(trace, outside.map { sorted[$0] }, jobs, ledger)) {
      if let exact { hits[rank] = exact }
    }
    var points = [MissRatioPoint](
      repeating: MissRatioPoint(capacity: 0, objectMissRatio: 0, byteMissRatio: 0), count: whole.count)
    for (rank, index) in order.enumerated() {
      let counts = trace.reported(hits[rank], ignoringSizes: ignoringSizes)
      points[index] = MissRatioPoint(
        capacity: whole[index], objectMissRatio: counts.objectMissRatio, byteMissRatio: counts.byteMissRatio)
    }
    return points
  }

  /// The indices of sizes where objects are too large, or of all if objects change their size.
  private static func outsideStackProperty(_ trace: RequestTrace, _ sizes: [Int64]) -> [Int] {
    let largest = trace.largestBytes
    let changes = trace.changesSizes
    return sizes.indices.filter { changes || sizes[$0] < largest }
  }

  /// Replays the trace through an LRU of each size.
  private static func simulate(
    _ trace: RequestTrace, _ sizes: [Int64], _ jobs: Int, _ ledger: ProgressLedger
  ) -> [ReplayCounts?] {
    guard let lru = PolicyRegistry.standard.entry(named: "lru") else { return [] }
    return ReplicationPool.map(count: sizes.count, jobs: jobs) { index in
      let setup = PolicySetup(
        capacity: sizes[index], objects: trace.objectCount, arguments: PolicyArguments(defaultsOf: lru.description))
      let run = ledger.startRun()
      defer { ledger.finish(run, requests: trace.count) }
      var input = ReplayInput(trace: trace, setup: setup)
      input.progress = { ledger.advance(run, to: $0) }
      return try? lru.replay(input)
    }
  }
}
