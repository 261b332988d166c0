import CDNModel
package import Findings
package import Platform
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
  package var failure: String?
  /// What other prices apply to; `nil` if the run has no bill.
  package var traffic: StoredQuantities?
  /// The traffic of the run itself, if its source asks for that.
  package var accounts: TrafficAccounts?
  /// Whether it came from the store.
  package var isReused = false
  /// Events and CPU time by kind of event, if they were counted.
  package var eventProfile: [EventKindProfile] = []

  /// A table by its name.
  package struct NamedTable: Sendable {
    /// Name of the file without `.csv`.
    package var name: String
    /// Its rows, without the columns that say which run they belong to.
    package var rows: Table

    package init(name: String, rows: Table) {
      self.name = name
      self.rows = rows
    }
  }

  /// The value of a platform-wide metric; `nil` where the run has none.
  package func value(_ metric: Metric) -> Double? {
    summary.value(of: metric)
  }
}

extension Replication {
  /// A run in which a plug-in has failed; `nil` for any other.
  package init?(failed record: RunRecord) {
    guard let failure = record.pluginFailure else { return nil }
    self.init(
      number: record.identity.replication, digest: 0, events: 0, isComplete: false, reached: .zero, summary: [],
      timeseries: [], tables: [], failure: failure.description)
  }

  /// What a run found.
  ///
  /// - Parameters:
  ///   - results: those of the run.
  ///   - hasSeries: whether its time series is needed.
  ///   - jobs: the threads that make its tables.
  package init(_ results: PlatformResults, hasSeries: Bool = true, jobs: Int = 1) {
    number = results.identity.replication
    digest = results.digest.value
    events = results.events
    isComplete = results.isComplete
    reached = results.reached
    eventProfile = results.eventProfile
    var (summary, series): ([MetricRow], [MetricRow]) = ([], [])
    var (common, requests, components): ([NamedTable], [NamedTable], [NamedTable]) = ([], [], [])
    // The longest come first, so that the threads end at about the same time.
    let parts: [() -> Void] = [
      { series = hasSeries ? results.timeseries : [] },
      {
        components =
          (results.componentTables(jobs: jobs) + (hasSeries ? results.loadTables + results.pictureTables : []))
          .map { NamedTable(name: $0.name, rows: Self.rows($0)) }
      },
      {
        guard let records = results.requests else { return }
        let rows = SessionTables.rows(of: records, sites: results.siteNames, weights: results.requestWeights)
        requests = [NamedTable(name: SessionTables.requests.name, rows: rows)]
      },
      { summary = results.summary },
      {
        common = [
          NamedTable(name: CacheTable.schema.name, rows: CacheTable.rows(of: results)),
          NamedTable(
            name: SessionTables.sessions.name,
            rows: SessionTables.rows(of: results.sessions, sites: results.siteNames, weights: results.sessionWeights)),
        ]
      },
    ]
    parts.each(jobs: jobs) { $0() }
    self.summary = summary
    timeseries = series
    traffic = results.trafficQuantities.map(StoredQuantities.init)
    tables = common + requests + components
  }

  package static func rows(_ table: ComponentTable) -> Table {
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
}

extension Replication {
  /// Whether viewers were played for it.
  package var hasViewerMetrics: Bool { value(Metrics.viewers.leftAtStartup) != nil }

  /// The cache run of a design, with the metrics and tables that only a played run of it has.
  package func adding(played: Replication) -> Replication {
    func missing(_ rows: [MetricRow], in own: [MetricRow]) -> [MetricRow] {
      let known = Set(own.map { [$0.component, $0.metric] })
      return rows.filter { !known.contains([$0.component, $0.metric]) }
    }
    var both = self
    both.events = played.events
    both.summary.removeAll {
      $0.component == Metrics.engine.shadow.component && $0.metric == Metrics.engine.shadow.name
    }
    both.summary += missing(played.summary, in: summary)
    let byTime = Dictionary(grouping: timeseries + missing(played.timeseries, in: timeseries)) { $0.timeS ?? 0 }
    both.timeseries = byTime.keys.sorted().flatMap { byTime[$0] ?? [] }
    // Subsamples give intervals only if all designs have the same ones.
    for table in played.tables where table.name != PlatformResults.subsampleTableName {
      if let own = both.tables.firstIndex(where: { $0.name == table.name }) {
        if table.name == "sessions" { both.tables[own] = table }
      } else {
        both.tables.append(table)
      }
    }
    return both
  }
}
