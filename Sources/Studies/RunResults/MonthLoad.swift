import Findings
package import Platform
package import Reporting
package import SimEngine
import TextFormats

/// load.csv of one run: the demand on each resource over the days of the month.
package struct MonthLoad {
  /// A resource; without a kind, the platform.
  package struct Part: Equatable {
    package var kind: PlatformLink.Kind?
    package var name: String

    package init(_ kind: PlatformLink.Kind? = nil, _ name: String = "all") { (self.kind, self.name) = (kind, name) }
  }

  package enum Column: String {
    case demand = "demand_gbps"
    case weeklyDemand = "weekly_demand_gbps"
    case capacity = "capacity_gbps"
    case utilisation
    case serverUtilisation = "server_utilisation"
  }

  package private(set) var parts: [Part] = []
  private var rows: [[TableRecord]] = []

  /// Windows that differ by less are equally busy, as on a full link or at an idle vendor.
  private static let tolerance = 0.01

  /// Later times come from a damaged file.
  package static let latestSeconds = 1e9

  package init(_ records: [TableRecord]) {
    for record in records {
      let part = Part(PlatformLink.Kind(rawValue: record["kind"]), record["entity"])
      if parts.last != part {
        parts.append(part)
        rows.append([])
      }
      rows[rows.count - 1].append(record)
    }
  }

  package init(_ run: Replication) {
    self.init(run.tables.first { $0.name == TableSchema.load.name }?.rows.records ?? [])
  }

  /// NaN where the column is empty.
  package func series(_ column: Column = .weeklyDemand, of part: Part = Part()) -> RateSeries {
    var (periods, rates) = ([Range<SimTime>](), [Double]())
    for row in parts.firstIndex(of: part).map({ rows[$0] }) ?? [] {
      guard let start = row.number("start_s"), let end = row.number("end_s"), 0 <= start, start < end,
        end < Self.latestSeconds
      else {
        continue
      }
      periods.append(.zero + .seconds(start)..<SimTime.zero + .seconds(end))
      rates.append(row.number(column.rawValue) ?? .nan)
    }
    return RateSeries(periods: periods, rates: rates)
  }

  /// The start of a resource's busiest window; of equally busy ones, that in which the platform is busiest.
  ///
  /// - Parameter start: the time in a period at which the window may start, if there is one.
  package func busiestStart(
    of part: Part = Part(), in column: Column = .weeklyDemand, for length: SimDuration,
    start: (Range<SimTime>) -> SimTime? = { $0.lowerBound }
  ) -> SimTime? {
    busiestStart(of: series(column, of: part), in: column, for: length, start: start)
  }

  /// The same for any series over the periods of the month.
  package func busiestStart(
    of own: RateSeries, in column: Column, for length: SimDuration,
    start: (Range<SimTime>) -> SimTime? = { $0.lowerBound }
  ) -> SimTime? {
    let platform = series(column)
    let window = own.busiestWindow(
      of: length, tolerance: Self.tolerance, rank: { platform.meanRate(from: $0, for: length) },
      canStart: { start(own.periods[$0]) != nil })
    return window.flatMap { start(own.periods[$0.lowerBound]) }
  }
}
