package import AccessLogs
import CDNModel
import TextFormats

/// The requests of one site with the logged hits and misses, through which candidate caches are replayed.
///
/// What the cache held when the log began is not known, so only repeated requests for segments are scored.
package struct LoggedCache {
  package struct Model: Equatable, Sendable {
    package var policy: String
    package var admission: String
    /// The request at which it stores an object.
    var uses: Int

    package init(policy: String, admission: String = "none", uses: Int = 1) {
      self.policy = policy
      self.admission = admission
      self.uses = uses
    }

    package static let lru = Model(policy: "lru")

    package static func promoting(hits: Int, buckets: Int64) -> Model {
      Model(policy: "trafficserver", admission: "promote:hits=\(hits),buckets=\(max(10, buckets))", uses: hits)
    }
  }

  package struct Score: Sendable {
    package var requests: Int
    package var loggedMisses = 0
    /// The replay's hits that the log has as misses, and the reverse.
    package var falseHits = 0
    package var falseMisses = 0

    package init(requests: Int = 0) { self.requests = requests }

    package var errors: Int { falseHits + falseMisses }
    package var mismatch: Double { Double(errors) / Double(max(1, requests)) }

    /// Whether the replay gives the logged hit ratio, and far better answers than always giving the more frequent one.
    ///
    /// That takes 97 % of the logged answers, or hits within 4 points and errors under a third of the rarer answer.
    package var agrees: Bool {
      errors < leastErrors || mismatch < 0.03
        || abs(falseHits - falseMisses) * 25 < requests && errors * 3 < min(loggedMisses, requests - loggedMisses)
    }

    /// Whether it has fewer errors than a simpler model by more than chance.
    ///
    /// It must avoid at least a quarter of that model's errors.
    package func isClearlyBetter(than other: Score) -> Bool {
      other.errors - errors >= max(leastErrors, requests / 200, other.errors / 4)
    }
  }

  private var trace = RequestTrace(name: "log")
  /// The scored requests: their place in the trace, the logged answer, and the object's misses if it never hit before.
  private var scored: [(request: Int32, isHit: Bool, firstMisses: Int)] = []
  /// Whether first requests hit, so that the cache has also counted requests before the log.
  private var startsWarm = false
  /// The longest time between two requests for a segment before a hit, outliers aside, and before any answer.
  package private(set) var (longestKeptS, longestIdleS) = (0.0, 0.0)

  package static let mostUses = 5
  package static let leastErrors = 30
  /// `firstMisses` is at least this once an object has hit.
  private static let afterHit = 1 << 40
  /// A longer log is replayed for a sample of its objects.
  private static let mostRequests = 150_000.0

  /// - Parameter requests: those of the site that have a cache status.
  package init(_ log: ViewingLog.Content, requests: [Int]) {
    let rate = min(1, Self.mostRequests / Double(max(1, requests.count)))
    var objects: [UInt64: (number: Int32, last: Int64, wasHit: Bool, firstMisses: Int)] = [:]
    var (firstHits, idleS) = (0, [Double]())
    for index in requests {
      let request = log.requests[index]
      let (object, isHit) = (Int(request.object), request.answer == .hit)
      let draw = Double((request.cacheKey &* 0x9E37_79B9_7F4A_7C15) >> 11) * 0x1p-53
      guard draw < rate, log.objects.bytes[object] > 0 else { continue }
      let known = objects[request.cacheKey]
      let number = known?.number ?? Int32(objects.count)
      if known == nil { trace.keys.append(request.cacheKey) }
      if known == nil, isHit { firstHits += 1 }
      // Playlists miss because they expire, and a request may miss while the fetch of another is under way.
      if let known, [.video, .audio].contains(log.addresses.entries[object].kind),
        known.wasHit || request.begin - known.last > 1_000_000
      {
        scored.append((Int32(trace.count), isHit, known.firstMisses))
        let idle = Double(request.begin - known.last) / 1e6
        longestIdleS = max(longestIdleS, idle)
        if isHit { idleS.append(idle) }
      }
      // An object that was there before the log has to pass any admission rule.
      for _ in 0..<(known == nil && isHit ? Self.mostUses : 1) {
        trace.ids.append(number)
        trace.bytes.append(min(1 << 40, log.objects.bytes[object]))
        trace.times.append(request.begin - log.requests[requests[0]].begin)
      }
      objects[request.cacheKey] = (number, request.begin, isHit, isHit ? Self.afterHit : (known?.firstMisses ?? 0) + 1)
    }
    trace.sampleRate = rate
    startsWarm = firstHits * 100 > objects.count
    longestKeptS = idleS.sortedOutOfLine().dropLast(idleS.count / 200).last ?? 0
  }

  /// The names in the whole log.
  package var names: Double { Double(trace.objectCount) / trace.sampleRate }
  /// A disk that holds all of them.
  package var ampleBytes: Int64 {
    Int64(min(1e18, Double(trace.footprintBytes) / trace.sampleRate + 8_192 * (names + 1)))
  }

  /// The same cache, in which the requests after an object's first hit are not scored.
  package var untilFirstHits: LoggedCache {
    var first = self
    first.scored.removeAll { $0.firstMisses >= Self.afterHit }
    return first
  }

  /// - Parameter disk: `nil` for one that never fills.
  package func score(_ model: Model, disk: Int64?) -> Score {
    let replayed = try? CacheStudy.misses(
      in: trace, policy: model.policy, admission: model.admission, capacity: disk ?? ampleBytes)
    var (misses, score, early) = ((replayed ?? [])[...], Score(), (hits: 0, misses: 0))
    for (request, isHit, firstMisses) in scored {
      while let first = misses.first, first < request { misses.removeFirst() }
      let hits = replayed != nil && misses.first != request
      score.requests += 1
      if !isHit { score.loggedMisses += 1 }
      if hits != isHit { if hits { score.falseHits += 1 } else { score.falseMisses += 1 } }
      if firstMisses < model.uses { if isHit { early.hits += 1 } else { early.misses += 1 } }
    }
    // Requests before the log explain why some objects were stored sooner, but not why most were.
    if startsWarm, early.hits < early.misses { score.falseMisses -= early.hits }
    return score
  }
}
