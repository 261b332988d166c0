import PlatformCore
import Scenarios

/// What a partition beside the sites and the origin found, as rows ready for the tables.
struct ComponentResults: Sendable {
  /// Rows of summary.csv: the observed time, warm-up left out.
  var summary: [MetricRow] = []
  /// Rows of timeseries.csv, by time, warm-up included.
  var timeseries: [MetricRow] = []
  /// Tables of its own.
  var tables: [ComponentTable] = []
}

extension ComponentRecord {
  /// Its rows and tables, for all simulated sites.
  func results(of scenario: Scenario, scale: BackEndScale) -> ComponentResults {
    let raw =
      switch self {
      case .ingest(let record): record.results(of: scenario)
      case .services(let record): record.results(of: scenario)
      case .cluster(let record): record.results(of: scenario, scale: scale)
      }
    return ComponentResults(
      summary: scale.scaled(raw.summary), timeseries: scale.scaled(raw.timeseries), tables: raw.tables)
  }
}
