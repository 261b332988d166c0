import AccessLogs
import CDNModel
import FitMeasures
import Reporting
package import TextFormats

/// The kind of cache that wrote a log: the simplest one whose replay agrees with the logged hits and misses.
///
/// A scenario has one policy for all sites, so the busiest site chooses it, and the others have to confirm it.
package struct FittedPolicy: Sendable {
  private typealias Fit = (model: LoggedCache.Model, disk: Int64?, score: LoggedCache.Score)

  private(set) var model = LoggedCache.Model.lru
  /// By site; `nil` where the log does not show the disk full.
  package private(set) var disks: [Int64?]
  private var scores: [LoggedCache.Score] = []
  private let sites: [String]

  /// Values of `inactive` that people choose, in minutes.
  private static let usualMinutes: [Double] =
    [1, 2, 5, 10, 15, 20, 30] + [1, 2, 3, 4, 6, 8, 12, 24, 48, 72, 120, 168, 336, 720].map { $0 * 60 }

  /// - Parameters:
  ///   - requests: by site, those with a cache status.
  ///   - given: the disks that the user states.
  ///   - ofLRU: those that an LRU would have.
  init(_ log: ViewingLog.Content, requests: [[Int]], given: [Int64?], ofLRU: [Int64?]) {
    (sites, disks) = (log.sites, ofLRU)
    guard let busiest = requests.indices.max(by: { requests[$0].count < requests[$1].count }),
      !requests[busiest].isEmpty
    else { return }
    let cache = LoggedCache(log, requests: requests[busiest])
    let lru: Fit = (.lru, ofLRU[busiest], cache.score(.lru, disk: ofLRU[busiest]))
    var best = Self.best(for: cache, disk: given[busiest], against: lru)
    if !best.score.agrees { best = lru }
    model = best.model
    for site in requests.indices {
      var found = best
      if site != busiest {
        let other = LoggedCache(log, requests: requests[site])
        found =
          model == .lru
          ? (model, ofLRU[site], other.score(model, disk: ofLRU[site])) : Self.fit(model, to: other, disk: given[site])
      }
      disks[site] = found.disk
      scores.append(found.score)
    }
  }

  private static func fit(_ model: LoggedCache.Model, to cache: LoggedCache, disk: Int64?) -> Fit {
    if let disk { return (model, disk, cache.score(model, disk: disk)) }
    let (size, score) = cache.size(upTo: cache.ampleBytes) { cache.score(model, disk: $0) }
    return (model, size, score)
  }

  private static func inactive(near seconds: Double) -> String {
    let minutes = usualMinutes.first { abs($0 * 60 - seconds) < 0.1 * seconds } ?? max(1, (seconds / 60).rounded())
    return Quantity.text(baseUnits: Int64(minutes * 60e9), .duration)
  }

  private static func best(for cache: LoggedCache, disk: Int64?, against lru: Fit) -> Fit {
    // A cache that never hits shows nothing of its policy.
    guard lru.score.loggedMisses < lru.score.requests else { return lru }
    var best = lru
    func consider(_ candidate: @autoclosure () -> Fit) {
      let flawless = LoggedCache.Score(requests: best.score.requests)
      if flawless.isClearlyBetter(than: best.score), case let found = candidate(),
        found.score.isClearlyBetter(than: best.score)
      {
        best = found
      }
    }
    func nginx(_ inactive: String, uses: Int, _ more: String = "") -> LoggedCache.Model {
      .init(policy: "nginx:inactive=\(inactive)" + (uses > 1 ? ",min-uses=\(uses)" : "") + more, uses: uses)
    }
    let (uses, long) = (1...LoggedCache.mostUses, cache.longestKeptS > 30 * 86_400 ? "365d" : "30d")
    for count in uses {
      // Either the disk evicts, or `inactive`, or each of them at times.
      func fitInactive() -> Fit {
        let found = cache.size(upTo: Int64(cache.longestIdleS) + 60) {
          cache.score(nginx("\($0)s", uses: count), disk: disk)
        }
        return found.size.map { fit(nginx(inactive(near: Double($0)), uses: count), to: cache, disk: disk) } ?? lru
      }
      consider(fit(nginx(long, uses: count), to: cache, disk: disk))
      consider(fitInactive())
      consider(fit(nginx(inactive(near: cache.longestKeptS), uses: count), to: cache, disk: disk))
    }
    consider(fit(.init(policy: "trafficserver"), to: cache, disk: disk))
    consider(fit(.init(policy: "fifo"), to: cache, disk: disk))
    for count in uses {
      // With too small a key zone, the disk stays partly empty.
      func limited(to bytes: Int64) -> LoggedCache.Model {
        nginx(long, uses: count, ",keys-zone=\(max(32, bytes >> 10))KiB")
      }
      func fitZone() -> Fit {
        let largest = Int64(KeyZoneUse.zoneBytes(for: 2 * cache.names))
        let (size, score) = cache.size(upTo: largest) { cache.score(limited(to: $0), disk: disk) }
        return size.map { (limited(to: $0), disk, score) } ?? lru
      }
      consider(fitZone())
    }
    for hits in uses.dropFirst() {
      consider(fit(.promoting(hits: hits, buckets: cache.buckets(forHits: hits)), to: cache, disk: disk))
    }
    return best
  }

  /// The site whose log the model contradicts most; `nil` if it agrees with all.
  private var doubtedSite: Int? {
    scores.indices.filter { !scores[$0].agrees }.max { scores[$0].errors < scores[$1].errors }
  }

  private var words: String {
    model == .lru ? "LRU" : model.policy + (model.admission == "none" ? "" : " behind \(model.admission)")
  }

  /// The line of the statement, if the log has repeated requests with a cache status.
  package var findings: [String] {
    let (requests, errors) = scores.reduce((0, 0)) { ($0.0 + $1.requests, $0.1 + $1.errors) }
    guard requests > 0 else { return [] }
    let share = DisplayNumber.percent(1 - Double(errors) / Double(requests))
    return [
      "cache       \(doubtedSite == nil ? "" : "not recognised; assumed ")\(words), which explains \(share) of the repeated requests"
    ]
  }

  package func warn() {
    guard let site = doubtedSite else { return }
    InputWarnings.post(
      InputPlace(source: sites[site]),
      "no cache policy that was tried reproduces the logged hits of all sites; \(words) is assumed, and contradicts "
        + "\(DisplayNumber.percent(scores[site].mismatch)) of the repeated requests here",
      suggestion: "check --disk, or set cdn.edge.policy to your server's")
  }

  package func addKeys(to edge: inout JSONValue) {
    if model != .lru {
      edge["//policy"] = "recognised by replaying the log"
      edge["policy"] = .text(model.policy)
      if model.admission != "none" { edge["admission"] = .text(model.admission) }
    }
    guard let site = doubtedSite else { return }
    edge["//log_mismatch"] = "the logged cache was not recognised; remove this key once 'policy' is your server's"
    edge["log_mismatch"] = .number((scores[site].mismatch * 1_000).rounded() / 1_000)
  }
}
