import CDNModel
import PlatformCore
public import SimEngine

/// One line of cdn.csv: a tier, or one cache of it, over the observed time; a property a column.
public struct CDNRow: Sendable, Equatable {
  /// `edge`, `provider`, `regional`, `shield` or `origin`.
  public var tier: String
  /// `all`, or for example `edge-3`.
  public var entity: String
  /// Requests and bytes asked for; for the origin, what it sent.
  public var requests: Int64 = 0
  /// Bytes asked for.
  public var requestedBytes: Int64 = 0
  /// Requests answered without another tier.
  public var hits: Int64 = 0
  /// Bytes of these.
  public var hitBytes: Int64 = 0
  /// Hits that were served from memory.
  public var memoryHits: Int64 = 0
  /// Bytes of these.
  public var memoryHitBytes: Int64 = 0
  /// Requests that joined a fetch in flight.
  public var coalesced: Int64 = 0
  /// Expired segments that the next tier was asked about.
  public var confirmations: Int64 = 0
  /// Fetches from the next tier.
  public var fetches: Int64 = 0
  /// Bytes that arrived from the next tier: midgress.
  public var fetchedBytes: Int64 = 0
  /// Bytes sent to viewers (on the wire), or to the tier below.
  public var sentBytes: Int64 = 0
  /// Misses by cause, in the order of `missCauses`.
  public var missesByCause = missCauses.map { _ in Int64(0) }
  /// Bytes that were fetched ahead of any request, of these those asked for in time, and those dropped unused.
  public var prefetchedBytes: Int64 = 0
  /// See `prefetchedBytes`.
  public var prefetchUsedBytes: Int64 = 0
  /// See `prefetchedBytes`.
  public var prefetchWastedBytes: Int64 = 0
  /// Bytes of files that were placed ahead of demand during the run.
  public var fillBytes: Int64 = 0
  /// Fetches and questions that the next tier refused; for the origin, requests that failed there.
  public var refused: Int64 = 0
  /// Downloads that broke off because a server or the site failed.
  public var brokenDownloads: Int64 = 0
  /// Sessions that left a lost site for another, and sessions that came from one.
  public var steeredAway: Int64 = 0
  /// See `steeredAway`.
  public var steeredHere: Int64 = 0
  /// Objects evicted.
  public var evictions: Int64 = 0
  /// Bytes written to disks.
  public var diskWrittenBytes: Int64 = 0
  /// Bytes resident at the end.
  public var residentBytes: Int64 = 0
  /// From request to first byte: at players for the edge, at the tier itself for the others; empty in a cache run.
  public var firstByteTimes: LogLinearHistogram?
  /// Bytes of the busiest server over the mean of a site's servers, at the worst site.
  public var serverImbalance: Double?
  /// The tier's part of the bill, in dollars.
  public var cost = 0.0

  /// Names of the causes of `missesByCause`.
  public static let missCauses = EdgeOutcome.allCases.filter { !$0.isHit }.map(\.name)

  init(tier: String, entity: String) {
    self.tier = tier
    self.entity = entity
  }

  /// A row with what a cache has counted.
  init(tier: String, entity: String, _ cache: CacheTally) {
    self.init(tier: tier, entity: entity)
    (requests, requestedBytes, hits, hitBytes) = (cache.requests, cache.requestedBytes, cache.hits, cache.hitBytes)
    (memoryHits, memoryHitBytes) = (cache[.memoryHits], cache[.memoryHitBytes])
    (coalesced, confirmations) = (cache[.coalesced], cache[.revalidations])
    (fetches, fetchedBytes) = (cache[.fetches], cache[.fetchedBytes])
    missesByCause = EdgeOutcome.allCases.filter { !$0.isHit }.map(cache.requests)
    (evictions, diskWrittenBytes) = (max(0, cache[.evictions]), cache[.writtenBytes])
    (prefetchedBytes, prefetchUsedBytes) = (cache[.prefetchedBytes], cache[.prefetchUsedBytes])
    prefetchWastedBytes = cache[.prefetchWastedBytes]
  }

  /// Share of the bytes that were not fetched from the next tier.
  public var offload: Double { 1 - Double(fetchedBytes) / Double(requestedBytes) }

  /// Bytes read from disk for hits.
  public var diskReadBytes: Int64 { tier == "origin" ? 0 : hitBytes - memoryHitBytes }
}

extension PlatformResults {
  /// The tiers of the CDN over the observed time.
  public var cdn: [CDNRow] {
    if sites.isEmpty { return [] }
    let resident = lives.residentBytes(in: "edge")
    var all = row("all", observed.total, residentBytes: resident.reduce(0, +), firstByteTimes)
    all.serverImbalance = serverImbalance
    let costs = bill.periodByLink(count: topology.links.count)
    all.cost = costs[topology.sites].reduce(0, +)
    var rows = [all]
    for (link, name) in siteNames.enumerated() where ownSites.contains(link) || !sites.contains(link) {
      let isSite = topology.sites.contains(link)
      var row = row(
        name, counters(of: link), residentBytes: isSite ? resident[link] : 0,
        isCachesOnly ? LogLinearHistogram() : played[link].firstByteTimes)
      if !isSite { row.tier = "provider" }
      row.cost = costs[link]
      rows.append(row)
    }
    for case let tier? in [regional, shield] {
      rows += tier.cdn(residentBytes: lives.residentBytes(in: tier.tier), costs: Array(costs[tier.links]))
    }
    // The origin holds every segment.
    var last = CDNRow(tier: "origin", entity: "all")
    last.requests = observed.origin.link.sent
    last.requestedBytes = observed.origin.link.sentBytes
    last.hits = observed.origin.link.sent
    last.hitBytes = observed.origin.link.sentBytes
    last.refused = observed.origin.failures
    last.sentBytes = observed.origin.link.sentBytes
    last.firstByteTimes = origin?.firstByteTimes ?? LogLinearHistogram()
    last.cost = costs[topology.origin]
    return rows + [last]
  }

  /// The load balance of the site whose servers are balanced worst.
  var serverImbalance: Double { observed.sites.reduce(1) { max($0, $1.serverImbalance) } }

  private func row(
    _ entity: String, _ counters: SiteCounters, residentBytes: Int64, _ firstBytes: LogLinearHistogram
  ) -> CDNRow {
    var row = CDNRow(tier: "edge", entity: entity, counters.cache)
    row.sentBytes = counters.carriedBytes
    row.diskWrittenBytes = counters.diskWrittenBytes
    row.residentBytes = residentBytes
    row.firstByteTimes = firstBytes
    row.refused = counters.refused
    row.fillBytes = counters.fills.bytes
    row.brokenDownloads = counters.brokenDownloads
    row.steeredAway = counters.steeredAway
    row.steeredHere = counters.steeredHere
    row.serverImbalance = counters.serverImbalance
    return row
  }
}
