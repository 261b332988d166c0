package import AccessLogs
import CDNModel

/// Estimates the disk of a cache that evicts the least recently used object, from its logged hits and misses.
package enum LRUDisk {
  /// Misses that a disk must explain beyond the hits that speak against it; fewer are chance.
  private static let leastMisses = 10

  /// By site: the indices of the requests that have a cache status.
  package static func requestsWithStatus(in log: ViewingLog.Content) -> [[Int]] {
    var requests = [[Int]](repeating: [], count: log.sites.count)
    for (index, request) in log.requests.enumerated() where request.answer != .unknown {
      requests[Int(request.site)].append(index)
    }
    return requests
  }

  /// The disk that explains the answers to some requests; `nil` if they do not show it full.
  ///
  /// - Parameter numbers: Scratch space that all sites share: -1 for each object, before and after the call.
  package static func estimate(_ log: ViewingLog.Content, _ requests: [Int], numbers: inout [Int32]) -> Int64? {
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
    return best.bytes
  }
}
