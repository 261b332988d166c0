package import AccessLogs
import CDNModel
import Scenarios

/// The disk of each site: as given, else as its hits tell it.
///
/// A cache that evicts what was asked for longest ago still has an object as long as the others that were asked for since
/// fit beside it. So requests for what was there before tell the disk: hits come after fewer bytes than it holds, misses after
/// more. Where all of them are hits, the disk was never full, and no log tells its size.
package struct FittedDisks: Sendable {
  /// By site, in bytes; `nil` where nobody says it.
  package let given: [Int64?]
  /// By site, in bytes; `nil` where it is given or the log does not tell it.
  package let estimated: [Int64?]
  /// The recognised cache; unless it is an LRU, its replays give the estimates.
  package let policy: FittedPolicy

  /// The disk of a site that nothing tells.
  package static let assumed = CacheSettings().diskBytes
  /// Misses that a disk must explain beyond the hits that speak against it; fewer are chance.
  private static let leastMisses = 10

  package init(_ log: ViewingLog.Content, given: [(site: String, bytes: Int64)]) {
    let known = log.sites.map { site in given.first { $0.site == site }?.bytes }
    self.given = known
    var requests = [[Int]](repeating: [], count: log.sites.count)
    for (index, request) in log.requests.enumerated() where request.answer != .unknown {
      requests[Int(request.site)].append(index)
    }
    var numbers = [Int32](repeating: -1, count: log.objects.count)
    let ofLRU = zip(known, requests).map { $0 ?? Self.estimate(log, $1, numbers: &numbers) }
    policy = FittedPolicy(log, requests: requests, given: known, ofLRU: ofLRU)
    estimated = zip(known, policy.disks).map { $0 == nil ? $1 : nil }
  }

  /// The disk of a site, `nil` where nothing tells it.
  package func known(ofSite site: Int) -> Int64? { given[site] ?? estimated[site] }

  /// - Parameter numbers: Scratch space that all sites share: -1 for each object, before and after the call.
  private static func estimate(_ log: ViewingLog.Content, _ requests: [Int], numbers: inout [Int32]) -> Int64? {
    // Only requests with tokens or CMCD need a dictionary to number their cache keys.
    var variants: [UInt64: Int32] = [:]
    var count: Int32 = 0
    func number(_ known: inout Int32) -> Int32 {
      if known < 0 { (known, count) = (count, count + 1) }
      return known
    }
    let ids = requests.map { index in
      let request = log.requests[index]
      return request.variant.bits == 0
        ? number(&numbers[Int(request.object)]) : number(&variants[request.cacheKey, default: -1])
    }
    var distances = StackDistances(objects: Int(count), ignoringSizes: false)
    var again: [(bytes: Int64, isHit: Bool)] = []
    for (index, id) in zip(requests, ids) {
      let request = log.requests[index]
      let object = Int(request.object)
      numbers[object] = -1
      guard let bytes = distances.note(id, bytes: log.objects.bytes[object]) else { continue }
      // Playlists are asked for again because they are old, not because they are gone.
      let kind = log.addresses.entries[object].kind
      if kind == .video || kind == .audio { again.append((bytes, request.answer == .hit)) }
    }
    again.sort { ($0.bytes, $0.isHit ? 0 : 1) < ($1.bytes, $1.isHit ? 0 : 1) }
    // The size that fewest answers speak against: hits after more bytes, and misses after fewer.
    var against = again.count(where: \.isHit)
    var best = (against: against, bytes: again.first?.bytes ?? 0)
    for (index, request) in again.enumerated() {
      against += request.isHit ? -1 : 1
      let next = index + 1 < again.count ? again[index + 1].bytes : request.bytes
      if against <= best.against { best = (against, request.bytes + (next - request.bytes) / 2) }
    }
    if against - best.against < leastMisses { return nil }
    return rounded(best.bytes)
  }

  /// Three digits; more would pretend to be known.
  package static func rounded(_ bytes: Int64) -> Int64 {
    var unit: Int64 = 1
    while bytes / unit >= 1000 { unit *= 10 }
    return bytes / unit * unit
  }
}
