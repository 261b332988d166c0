package import Findings
package import Reporting
package import ScenarioFiles
package import Scenarios
import SimEngine
package import TextFormats

/// The configurations and the columns of a results folder.
package enum ResultFiles {
  package static let manifestName = "run.json"
  /// Name of the configuration of a run that varies nothing.
  package static let baseName = "base"

  /// A named way of running the scenario and its replications.
  package struct Configuration: Sendable {
    /// `base`, or the varied values.
    package var name: String
    package var replications: [Replication]
    /// What an interruption left of one more; it is in run.json and in no table, for means are over finished ones.
    package var unfinished: Replication?
    /// Its own seed, if a comparison varies that.
    package var seed: UInt64?
    /// The varied keys with their values.
    package var settings: [ExperimentDesign.Setting] = []
    /// What its platform consists of; empty in the results of earlier releases.
    package var equipment: [Fact] = []
    /// The defaults that its scenario uses; empty in the results of earlier releases.
    package var defaults: [AssumedDefault] = []
    /// The names of its vendors and codecs, by the path of their list.
    package var itemNames: [String: [String]] = [:]
    /// Whether `--set` has changed the service, so that the figures under `today` no longer apply.
    package var isChanged = false
    /// Whether a real player would never reach its start-up buffer.
    package var neverStarts = false
    /// The clock of its scenario; `nil` if it was read back from a folder.
    package var calendar: EventCalendar?
    /// The mode and the sampling rates that the user has left to simrun.
    package var chosenKeys: [String] = []

    package init(name: String, replications: [Replication], settings: [ExperimentDesign.Setting] = []) {
      self.name = name
      self.replications = replications
      self.settings = settings
    }
  }

  /// The columns that say which run a row belongs to; every table begins with them.
  package static let identityColumns = TableSchema.runKey.map(\.name)
  package static let metricColumns = TableSchema.metricValue.map(\.name)

  /// Stores the tables of one run without a run.json, as `simrun fingerprint` does.
  ///
  /// - Returns: the names of the files.
  package static func storeTables(
    of replication: Replication, scenario: Scenario, seed: UInt64, in output: OutputDirectory
  ) throws -> [String] {
    var run = Configuration(name: baseName, replications: [replication])
    run.calendar = scenario.calendar
    let tables = RunTables([run], scenario: scenario.name, seed: seed)
    return try output.store(.fingerprint) { try tables.write(to: $0) }
  }

  /// The one digest of some runs.
  package static func digest(of runs: [Replication]) -> UInt64 {
    var digest = RunDigest()
    for run in runs { digest.merge(digestValue: run.digest, events: run.events) }
    return runs.count == 1 ? runs[0].digest : digest.value
  }

  /// Metrics as the tables have them.
  ///
  /// - Parameter begin: fills the leading columns of a row.
  package static func rows(
    _ metrics: [MetricRow], leading: [String], _ begin: (inout Table, MetricRow) -> Void
  ) -> Table {
    var rows = Table(leading + metricColumns)
    for metric in metrics {
      begin(&rows, metric)
      rows.append(fieldsOf: metric)
      rows.endRow()
    }
    return rows
  }
}

extension RunManifest.Run {
  /// The entry of a replication.
  package init(_ replication: Replication, configuration: String, input: String) {
    self.init(
      configuration: configuration, inputSHA256: input, replication: replication.number, digest: replication.digest,
      events: replication.events, reachedNs: replication.reached.nanoseconds, isComplete: replication.isComplete)
    sampleRate = replication.value(Metrics.engine.sampleRate).flatMap { Int(exactly: $0) }
    samplingError = replication.value(Metrics.engine.samplingError) ?? 0
    viewerSampling = replication.viewerSampling
  }
}

extension Replication {
  /// What run.json says of the sample of viewers.
  fileprivate var viewerSampling: JSONValue {
    guard let rate = value(Metrics.viewerSample.rate) else { return .null }
    func count(_ metric: Metric) -> JSONValue { value(metric).map { .integer(Int64($0)) } ?? .null }
    let errors = SamplingErrorMetrics.metrics.compactMap { metric in
      SamplingErrorMetrics.error(of: metric).flatMap(value).flatMap {
        $0.isNaN ? nil : JSONValue.Member(metric.name, .number($0))
      }
    }
    return [
      "rate": .integer(Int64(rate)), "sampled_sites": count(Metrics.viewerSample.sampledSites),
      "played_sessions": count(Metrics.viewerSample.playedSessions), "standard_errors": .object(errors),
    ]
  }
}

/// Version of the tool as run.json records it.
package struct ToolVersion: Sendable {
  /// For example `0.1.0`.
  package var number: String
  /// Revision of the source, or `unknown`.
  package var revision: String

  package init(number: String, revision: String) {
    self.number = number
    self.revision = revision
  }
}
