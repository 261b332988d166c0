package import AccessLogs
import CDNModel
import FitMeasures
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

  package init(_ log: ViewingLog.Content, given: [(site: String, bytes: Int64)]) {
    let known = log.sites.map { site in given.first { $0.site == site }?.bytes }
    self.given = known

    let requests = LRUDisk.requestsWithStatus(in: log)
    var numbers = [Int32](repeating: -1, count: log.objects.count)
    let ofLRU = zip(known, requests).map { $0 ?? LRUDisk.estimate(log, $1, numbers: &numbers).map(Self.rounded) }
    policy = FittedPolicy(log, requests: requests, given: known, ofLRU: ofLRU)
    estimated = zip(known, policy.disks).map { $0 == nil ? $1 : nil }
  }

  /// The disk of a site, `nil` where nothing tells it.
  package func known(ofSite site: Int) -> Int64? { given[site] ?? estimated[site] }

  /// Three digits; more would pretend to be known.
  package static func rounded(_ bytes: Int64) -> Int64 {
    var unit: Int64 = 1
    while bytes / unit >= 1000 { unit *= 10 }
    return bytes / unit * unit
  }
}
