package import Findings
import SimEngine
import TextFormats

/// cdn.csv.
package enum CacheTable {
  private typealias Column = RecordColumn<CDNRow>

  package static let schema = TableSchema(
    "cdn", "requests, hits and causes of misses, for each cache and tier",
    notes: "It covers the measured period. Each tier also has a row for the entity all. What a cache-only run does not "
      + "simulate is empty, and so are the disks of vendors and of the origin.",
    fields: columns(isCacheRun: false).flatMap(\.fields))

  static func rows(of results: PlatformResults) -> Table {
    Table(results.cdn, columns(isCacheRun: results.isCachesOnly))
  }

  private static func columns(isCacheRun: Bool) -> [Column] {
    func played(_ name: String, _ meaning: String, _ value: @escaping (CDNRow) -> Int64) -> Column {
      .optionalCount(name, meaning) { isCacheRun && value($0) == 0 ? nil : value($0) }
    }
    func owned(_ name: String, _ meaning: String, _ value: @escaping (CDNRow) -> Int64) -> Column {
      .optionalCount(name, meaning) { ["provider", "origin"].contains($0.tier) ? nil : value($0) }
    }
    let traffic: [Column] = [
      .text("tier", "edge, provider (a vendor), regional, shield or origin.") { $0.tier },
      .text("entity", "The name of the cache, or all.") { $0.entity },
      .count("requests", "The requests that it got.") { $0.requests },
      .count("requested_bytes", "Their bytes.") { $0.requestedBytes },
      .count("hits", "The requests that it served without another tier.") { $0.hits },
      .count("hit_bytes", "Their bytes.") { $0.hitBytes },
      .number("hit_ratio", "Hits over requests.") { Double($0.hits) / Double($0.requests) },
      .number("byte_hit_ratio", "Hit bytes over requested bytes.") { Double($0.hitBytes) / Double($0.requestedBytes) },
      owned("memory_hits", "The hits that were served from memory.") { $0.memoryHits },
      owned("memory_hit_bytes", "Their bytes.") { $0.memoryHitBytes },
      played("coalesced", "The requests that waited for a fetch in flight (request coalescing).") { $0.coalesced },
      .count("confirmations", "The revalidations of expired segments.") { $0.confirmations },
      .count("fetches", "The fetches from the next tier.") { $0.fetches },
      .count("fetched_bytes", "Their bytes: the midgress.") { $0.fetchedBytes },
      .number("offload", "1 minus fetched over requested bytes.") { $0.offload },
      .count("sent_bytes", "The egress; towards viewers it includes packet headers.") { $0.sentBytes },
    ]
    let disks: [Column] = [
      owned("evictions", "The evicted objects.") { $0.evictions },
      owned("resident_bytes", "What the cache held at the end.") { $0.residentBytes },
      owned("disk_read_bytes", "What was read from disk for hits.") { $0.diskReadBytes },
      owned("disk_written_bytes", "What was written to disk.") { $0.diskWrittenBytes },
    ]
    let firstByte = [50, 95, 99].map { percent in
      Column.number(
        "first_byte_p\(percent)_ms",
        "The p\(percent) time to first byte: at the player for the edge, and within the tier otherwise."
      ) { row in row.firstByteTimes.map { $0.quantile(Double(percent) / 100) * 1_000 } }
    }
    let operations: [Column] = [
      .number("server_imbalance", "The bytes of the busiest server over the mean, at the worst site.") {
        $0.serverImbalance
      },
      .number("cost_usd", "Its cost in the measured period, in the scenario's currency.", unit: "$") { $0.cost },
      played("refused", "The fetches that the next tier refused; for the origin, the failed requests.") { $0.refused },
      played("broken_downloads", "The downloads that a failure of a server or site broke off.") { $0.brokenDownloads },
      played("steered_away", "The sessions that were steered to another site or CDN.") { $0.steeredAway },
      played("steered_here", "The sessions that were steered here.") { $0.steeredHere },
      played("prefetched_bytes", "What was prefetched.") { $0.prefetchedBytes },
      played("prefetch_used_bytes", "The part of that which was requested in time.") { $0.prefetchUsedBytes },
      played("prefetch_wasted_bytes", "The part that was dropped unused.") { $0.prefetchWastedBytes },
      .count("fill_bytes", "What placement copied to the disks ahead of demand.") { $0.fillBytes },
    ]
    let misses = CDNRow.missCauses.enumerated().map { index, cause in
      Column.count("miss_\(cause)", missMeanings[cause] ?? "") { $0.missesByCause[index] }
    }
    return Array([traffic, disks, firstByte, operations, misses].joined())
  }

  private static let missMeanings = [
    "compulsory": "Misses of objects that were never stored, or still in flight.",
    "capacity": "Misses of objects that had been evicted.",
    "admission": "Misses of objects that the admission filter had refused.",
    "not_placed": "Misses of files that placement had not chosen.",
    "oversize": "Misses of objects that are too large for the cache.",
    "health": "Misses after a failover or a spill-over to another server.",
  ]
}
