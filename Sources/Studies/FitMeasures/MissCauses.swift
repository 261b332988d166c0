package import AccessLogs
import TextFormats

/// The misses of a log that no eviction policy causes: a cache that stores nothing, expiry, and keys of sessions.
package struct MissCauses: Sendable {
  package enum Cause: String, CaseIterable {
    case token = "tokens in the cache key"
    case cmcd = "CMCD in the cache key"
    case expiry
    case first = "first requests"
    case eviction = "eviction or admission"
  }

  /// A request for a segment that its site was asked for before.
  private struct Repeat {
    let request: ViewingLog.Request
    let idle: Int64
    let hasNewToken: Bool
  }

  /// The log as the eviction policy saw it: an expired copy is a hit, and `cacheKey` is the server's.
  package private(set) var stored: ViewingLog.Content
  /// The sites that never had a copy of a segment, although its very URL was repeated; `stored` has no status for them.
  package private(set) var sitesStoringNothing: [String] = []
  /// Whether many requests hit with a token in their key, which the scenario cannot express.
  package private(set) var sharesTokens = false
  package private(set) var keyShares: [Cause: Double] = [:]
  package private(set) var missedBytes: [Cause: Double] = [:]
  package private(set) var expiry: (seconds: Int64, revalidates: Bool)?

  /// Fewer requests than this show nothing.
  private static let leastRequests = 30
  /// Retries and seeks may repeat one URL in so many.
  private static let requestsPerRetry = 20

  package init(_ log: ViewingLog.Content) {
    stored = log
    findSitesStoringNothing()
    guard log.requests.contains(where: { $0.wasExpired || $0.variant.bits != 0 }) else { return }
    removeCommonTokens()
    let repeats = findRepeats()
    let tokens = repeats.filter(\.hasNewToken)
    let tokensAlone = tokens.filter { !$0.request.variant.hasCMCD }
    let keyHasTokens = Self.neverHit(tokensAlone.count >= Self.leastRequests ? tokensAlone : tokens)
    let keyHasCMCD = Self.neverHit(repeats.filter { $0.request.variant.hasCMCD && !(keyHasTokens && $0.hasNewToken) })
    let repeatedBytes = repeats.reduce(1) { $0 + Double($1.request.bytes) }
    for each in repeats {
      let request = each.request
      let key: Cause? = keyHasTokens && each.hasNewToken ? .token : keyHasCMCD && request.variant.hasCMCD ? .cmcd : nil
      if let key { keyShares[key, default: 0] += Double(request.bytes) / repeatedBytes }
      countMiss(request, as: key ?? .eviction)
    }
    for (index, request) in stored.requests.enumerated() {
      let token = keyHasTokens ? request.variant.token : 0
      let isUnique = keyHasCMCD && request.variant.hasCMCD
      stored.requests[index].variant = KeyVariant(token: isUnique ? UInt32(truncatingIfNeeded: index + 1) : token)
    }
    fitExpiry()
    for index in log.requests.indices where stored.requests[index].wasExpired { stored.requests[index].answer = .hit }
    let tokenHits = stored.requests.count { $0.answer == .hit && $0.variant.token != 0 }
    sharesTokens = tokenHits * Self.requestsPerRetry > repeats.count
  }

  private mutating func findSitesStoringNothing() {
    var stores = stored.sites.map { _ in false }
    for request in stored.requests where isCachedSegment(request) && (request.answer == .hit || request.wasExpired) {
      stores[Int(request.site)] = true
    }
    var urls = stored.sites.map { _ in [UInt64]() }
    for request in stored.requests where !stores[Int(request.site)] && isCachedSegment(request) {
      if !request.variant.hasCMCD { urls[Int(request.site)].append(request.cacheKey) }
    }
    let isFound = urls.map { $0.count - Set($0).count >= max(Self.leastRequests, $0.count / Self.requestsPerRetry) }
    sitesStoringNothing = zip(stored.sites, isFound).filter(\.1).map(\.0)
    for index in stored.requests.indices where isFound[Int(stored.requests[index].site)] {
      (stored.requests[index].answer, stored.requests[index].wasExpired) = (.unknown, false)
    }
  }

  private func isCachedSegment(_ request: ViewingLog.Request) -> Bool {
    let kind = stored.addresses.entries[Int(request.object)].kind
    return request.answer != .unknown && (kind == .video || kind == .audio)
  }

  private mutating func countMiss(_ request: ViewingLog.Request, as cause: Cause) {
    if request.answer == .miss {
      missedBytes[request.wasExpired ? .expiry : cause, default: 0] += Double(request.bytes)
    }
  }

  /// A value that a tenth of the requests have, from the first tenth of the log to the last, is like the key of an app.
  private mutating func removeCommonTokens() {
    let sample = stride(from: 0, to: stored.requests.count, by: 1 + stored.requests.count / 10_000)
      .map { (stored.requests[$0].variant.token, 1) }
    let ends = [sample.prefix(1 + sample.count / 10), sample.suffix(1 + sample.count / 10)]
    let common = Dictionary(sample, uniquingKeysWith: +).filter { token, count in
      10 * count > sample.count && ends.allSatisfy { $0.contains { $0.0 == token } }
    }
    for index in stored.requests.indices where common[stored.requests[index].variant.token] != nil {
      stored.requests[index].variant.removeToken()
    }
  }

  /// Also counts the misses of first requests.
  private mutating func findRepeats() -> [Repeat] {
    var latest = stored.sites.map { _ in [Int32: Int64]() }
    var tokens = stored.sites.map { _ in Set<UInt64>() }
    var repeats: [Repeat] = []
    for request in stored.requests where isCachedSegment(request) {
      let site = Int(request.site)
      let isNew = request.variant.token != 0 && tokens[site].insert(request.cacheKey).inserted
      if let last = latest[site].updateValue(request.begin, forKey: request.object) {
        repeats.append(Repeat(request: request, idle: request.begin - last, hasNewToken: isNew))
      } else {
        countMiss(request, as: .first)
      }
    }
    return repeats
  }

  /// Whether the cache has no copy for some requests, not even for the tenth that follows another one most closely.
  private static func neverHit(_ repeats: [Repeat]) -> Bool {
    let found = repeats.sortedOutOfLine { $0.idle < $1.idle }.map { $0.request.answer == .hit || $0.request.wasExpired }
    return found.count >= leastRequests
      && [found[...], found.prefix(max(leastRequests, found.count / 10))].allSatisfy { 50 * $0.count { $0 } < $0.count }
  }

  /// Finds the age that as many copies exceeded as had expired.
  private mutating func fitExpiry() {
    let expired = stored.requests.filter { $0.wasExpired && isCachedSegment($0) }
    guard expired.count >= Self.leastRequests else { return }
    var fetched = stored.sites.map { _ in [UInt64: Int64]() }
    var ages: [Int64] = []
    var fresh = 0
    for request in stored.requests where isCachedSegment(request) {
      let isFresh = request.answer == .hit && !request.wasExpired
      if isFresh || request.wasExpired, let time = fetched[Int(request.site)][request.cacheKey] {
        ages.append((request.begin - time) / 1_000_000)
        fresh += isFresh ? 1 : 0
      }
      if !isFresh { fetched[Int(request.site)][request.cacheKey] = request.begin }
    }
    ages.sort()
    let revalidates = 2 * expired.count { $0.answer == .hit } > expired.count
    var least = fresh > 0 ? max(1, ages[fresh - 1]) : 1
    var most = fresh < ages.count ? max(least, ages[fresh]) : 0
    if most == 0 {
      // The lifetime is longer than the log, so the log's share of it is the share of the older copies that expired.
      let older = Set(stored.requests.lazy.filter { $0.answer == .hit || $0.wasExpired }.map(\.cacheKey)).count
      least = max(least, least * Int64(older) / Int64(expired.count))
      most = 2 * least
    }
    // People choose round lifetimes, and the clocks of the origin and the log may differ a little.
    let slack = 2 + least / 200
    let round = [86_400, 3_600, 600, 60].map { (most + slack) / $0 * $0 }.first { $0 > 0 && $0 >= least - slack }
    expiry = (min(30 * 86_400, round ?? most), revalidates)
  }
}
