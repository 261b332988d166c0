import CDNModel
package import Findings
import Platform
package import SimEngine
package import TextFormats

/// What one replication of one configuration left: all that tables, pages and comparisons are made of.
///
/// It is the same whether it has just been simulated or was read back from the results of an earlier run.
package struct Replication: Sendable {
  /// Number of the replication, from 0.
  package var number: UInt64
  /// Digest of every event.
  package var digest: UInt64
  package var events: UInt64
  /// Whether it reached the scenario's end.
  package var isComplete: Bool
  /// Simulated time that was reached.
  package var reached: SimTime
  /// Rows of summary.csv.
  package var summary: [MetricRow]
  /// Rows of timeseries.csv.
  package var timeseries: [MetricRow]
  /// The other tables, in the order in which they are written.
  package var tables: [NamedTable]
  /// Why a plug-in failed; the replication then has no results.
  var failure: String?
  /// What other prices apply to; `nil` if the run has no bill.
  var traffic: StoredTraffic.Quantities?

  /// A table by its name.
  package struct NamedTable: Sendable {
    /// Name of the file without `.csv`.
    package var name: String
    /// Its rows, without the columns that say which run they belong to.
    package var rows: Table
  }

  /// The value of a platform-wide metric; `nil` where the run has none.
  package func value(_ metric: Metric) -> Double? {
    summary.first { $0.entity == "all" && $0.metric == metric.name && $0.component == metric.component }?.value
  }
}

extension Replication {
  /// A run in which a plug-in has failed; `nil` for any other.
  init?(failed record: RunRecord) {
    guard let failure = record.pluginFailure else { return nil }
    self.init(
      number: record.identity.replication, digest: 0, events: 0, isComplete: false, reached: .zero, summary: [],
      timeseries: [], tables: [], failure: failure.description)
  }

  /// What a run found.
  ///
  /// - Parameter hasSeries: whether its time series is needed.
  package init(_ results: PlatformResults, hasSeries: Bool = true) {
    number = results.identity.replication
    digest = results.digest.value
    events = results.events
    isComplete = results.isComplete
    reached = results.reached
    summary = results.summary
    timeseries = hasSeries ? results.timeseries : []
    traffic = results.trafficQuantities.map(StoredTraffic.Quantities.init)
    tables = [
      NamedTable(name: "cdn", rows: Self.rows(results.cdn)),
      NamedTable(name: "sessions", rows: Self.rows(results.sessions, sites: results.siteNames)),
    ]
    if let requests = results.requests {
      tables.append(NamedTable(name: "cmcd", rows: Self.rows(requests, sites: results.siteNames)))
    }
    for table in results.componentTables { tables.append(NamedTable(name: table.name, rows: Self.rows(table))) }
  }

  static func rows(_ table: ComponentTable) -> Table {
    var rows = Table(table.columns)
    for row in table.rows {
      for field in row {
        switch field {
        case .text(let text): rows.append(text)
        case .integer(let number): rows.append(number)
        case .number(let number): rows.append(known: number)
        }
      }
      rows.endRow()
    }
    return rows
  }

  private static func rows(_ cdn: [CDNRow]) -> Table {
    let firstByte = [50, 95, 99].map { percent in
      RecordColumn<CDNRow>.number("first_byte_p\(percent)_ms") { row in
        row.firstByteTimes.map { $0.quantile(Double(percent) / 100) * 1_000 }
      }
    }
    let misses = CDNRow.missCauses.enumerated().map { index, cause in
      RecordColumn<CDNRow>.count("miss_\(cause)") { $0.missesByCause[index] }
    }
    return Table(cdn, Array([asked, disks, firstByte, troubles, misses].joined()))
  }

  /// What a cache was asked for, and what it asked for itself.
  private static var asked: [RecordColumn<CDNRow>] {
    [
      .text("tier") { $0.tier }, .text("entity") { $0.entity },
      .count("requests") { $0.requests }, .count("requested_bytes") { $0.requestedBytes },
      .count("hits") { $0.hits }, .count("hit_bytes") { $0.hitBytes },
      .number("hit_ratio") { Double($0.hits) / Double($0.requests) },
      .number("byte_hit_ratio") { Double($0.hitBytes) / Double($0.requestedBytes) },
      .count("memory_hits") { $0.memoryHits }, .count("memory_hit_bytes") { $0.memoryHitBytes },
      .count("coalesced") { $0.coalesced }, .count("confirmations") { $0.confirmations },
      .count("fetches") { $0.fetches }, .count("fetched_bytes") { $0.fetchedBytes },
      .number("offload") { $0.offload }, .count("sent_bytes") { $0.sentBytes },
    ]
  }

  private static var disks: [RecordColumn<CDNRow>] {
    [
      .count("evictions") { $0.evictions }, .count("resident_bytes") { $0.residentBytes },
      .count("disk_read_bytes") { $0.diskReadBytes }, .count("disk_written_bytes") { $0.diskWrittenBytes },
    ]
  }

  /// Load, cost, failures, and what was fetched ahead.
  private static var troubles: [RecordColumn<CDNRow>] {
    [
      .number("server_imbalance") { $0.serverImbalance }, .number("cost_usd") { $0.cost },
      .count("refused") { $0.refused }, .count("broken_downloads") { $0.brokenDownloads },
      .count("steered_away") { $0.steeredAway }, .count("steered_here") { $0.steeredHere },
      .count("prefetched_bytes") { $0.prefetchedBytes }, .count("prefetch_used_bytes") { $0.prefetchUsedBytes },
      .count("prefetch_wasted_bytes") { $0.prefetchWastedBytes }, .count("fill_bytes") { $0.fillBytes },
    ]
  }

  private static func rows(_ sessions: [SessionRecord], sites: [String]) -> Table {
    Table(
      sessions,
      [
        .text("site") { sites[$0.site] }, .text("process") { $0.process }, .count("session") { $0.number },
        .number("arrived_s") { $0.arrivedAt.seconds }, .count("title") { $0.title },
        .count("access_class") { $0.accessClass }, .number("rtt_ms") { $0.roundTrip.milliseconds },
        .number("offset_s") { $0.offset.seconds }, .number("startup_s") { $0.startupDelay?.seconds },
        .number("played_s") { $0.played.seconds }, .count("stalls") { $0.stalls },
        .number("stalled_s") { $0.stalled.seconds }, .number("mean_bitrate_kbps") { $0.meanBitrateKbps },
        .count("switches") { $0.switches }, .count("received_bytes") { $0.receivedBytes },
        .text("ending") { $0.ending.rawValue }, .text("device") { $0.device }, .text("codec") { $0.codec },
        .count("seeks") { $0.seeks }, .number("mos") { $0.opinion },
      ])
  }
}
