import Platform
import Reporting
import Scenarios
import SimEngine
package import TextFormats

/// `simrun compare --shadow`: simulates the viewers of the baseline, and replays their requests for the others.
package enum ShadowComparison {
  /// Whether a shadow replay can vary a key.
  package static func canVary(_ path: String) -> Bool { ScenarioKey(path).variesInShadows }

  /// The warnings about a baseline and its shadows, in the order in which `replications` returns them.
  package static func warnings(of replications: [Replication]) -> [RunWarning] {
    let configurations = replications.map { ResultFiles.Configuration(name: ResultFiles.baseName, replications: [$0]) }
    return ComparisonResults(configurations: configurations, baseline: 0).warnings
  }

  /// One replication of every configuration.
  ///
  /// - Parameter progress: told the share of the work that is done.
  package static func replications(
    of files: [ScenarioFile], baseline: Int, number: Int, addsBounds: Bool = false, jobs: Int,
    progress: (Double) -> Void
  ) throws -> [Replication] {
    let all = BoundedComparison(files.map(\.scenario), addsBounds: addsBounds)
    let (file, others) = (files[baseline], all.scenarios.indices.filter { $0 != baseline })
    // A replay takes about a sixth of the time of a run.
    let runShare = 6 / (6 + Double(others.count))
    return try MemoryBudget.machine.lending(try memory(of: files, baseline: baseline)) { reservation in
      var options = RunOptions(jobs: jobs)
      options.recordsLog = true
      let identity = RunIdentity(seed: UInt64(file.scenario.seed), replication: UInt64(number))
      let record = try file.record(identity, options, in: reservation) { run in
        progress(runShare * (run.time.sinceStart / run.end.sinceStart))
        return !Interruption.requested
      }
      try Interruption.check()
      var replications: [Replication] = []
      let replay = try ShadowReplay(
        record, pattern: file.pattern, edgeTrace: file.edgeTrace, scenarios: others.map { all.scenarios[$0] })
      let isComplete = try replay.run(jobs: jobs) { done in
        progress(runShare + (1 - runShare) * done)
        return !Interruption.requested
      } take: { shadow in
        replications.append(try Replication(failed: shadow) ?? Replication(shadow: PlatformResults(shadow)))
      }
      guard isComplete else { throw Interrupted() }
      replications.insert(Replication(try PlatformResults(record)), at: baseline)
      return all.finish(
        replications, misses: addsBounds ? replay.boundMisses(of: all.scenarios, jobs: jobs) : [], in: record)
    }
  }

  /// GB that a replication takes: the run or the largest shadow, and the recorded log, which is about a third of a run.
  static func memory(of files: [ScenarioFile], baseline: Int) throws -> Double {
    let needs = try files.map { try $0.memory() }
    return (needs.max() ?? 0) + needs[baseline] / 3
  }
}

extension Replication {
  /// The metrics of a shadow replay that follow from its caches.
  ///
  /// Those of viewers would be the baseline's, and are left out.
  fileprivate init(shadow results: PlatformResults) {
    func followsFromCaches(_ row: MetricRow) -> Bool {
      Metrics.metric(row.component, row.metric)?.shown.contains(.shadows) == true
    }
    self.init(results)
    (summary, timeseries) = (summary.filter(followsFromCaches), timeseries.filter(followsFromCaches))
    let cdn = Self.rows(results.cdn, leavingEmpty: ["refused", "broken_downloads", "steered_", "first_byte_"])
    tables = tables.map { table in
      let kept = [
        PlatformResults.subsampleTableName, PlatformResults.popularityTableName, PlatformResults.hotTitleTableName,
      ]
      if kept.contains(table.name) { return table }
      return NamedTable(name: table.name, rows: table.name == "cdn" ? cdn : Table(table.rows.columns))
    }
    events = 0
  }
}
