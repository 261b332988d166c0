import NetModel
import Platform
import ScenarioFiles
import Scenarios
import SimEngine

extension RunRequest {
  /// Runs of one replication that a thread takes together: a played run, or cache runs with the same visits.
  struct Task: Sendable {
    let sources: [Int]
    let number: Int
    /// Where a played run gets its world, if it shares its history.
    var history: (batch: WorldBatch, index: Int)?
  }

  /// Larger batches of worlds would save little time.
  private static let mostSharedHistories = 8

  /// The sources, grouped by the visits that they can share: all of a cache run, or those of a played run's history.
  var groups: [[Int]] {
    let keys = sources.map { isComparison ? VisitKey($0.file) : nil }
    var groups: [[Int]] = []
    for (source, key) in keys.enumerated() {
      if let key, let found = groups.lastIndex(where: { keys[$0[0]] == key }) {
        groups[found].append(source)
      } else {
        groups.append([source])
      }
    }
    return groups
  }

  /// Whether a run is known, with the played part that it needs.
  func isFinished(_ run: Run) -> Bool {
    known[run].map { run.source != played?.source || $0.hasViewerMetrics } ?? false
  }

  /// The unfinished runs, replication by replication.
  ///
  /// Those with one history follow each other, so that few worlds wait in memory.
  func tasks(jobs: Int, budget: MemoryBudget) throws -> [Task] {
    let groups = groups
    var batchSize = Self.mostSharedHistories
    if groups.contains(where: { $0.count > 1 && !sources[$0[0]].file.scenario.runsCachesOnly }) {
      // The waiting worlds of one batch must fit beside the running ones.
      let room = try budget.runsAtOnce(needing: sources.map { try $0.file.memory() }.max() ?? 0)
      if room < count { batchSize = max(1, min(batchSize, room - jobs + 1)) }
    }
    var tasks: [Task] = []
    for number in numbers {
      for group in groups {
        var waiting = group.filter { !isFinished(Run(source: $0, number: number)) }
        while waiting.count > 1, case let file = sources[group[0]].file, !file.scenario.runsCachesOnly {
          let chosen = waiting.prefix(batchSize)
          let batch = WorldBatch(
            chosen.map { sources[$0].file.scenario }, pattern: file.pattern, edgeTrace: file.edgeTrace,
            identity: identity(of: file, number), jobs: min(jobs, chosen.count * max(1, jobs / count)))
          tasks += chosen.enumerated().map { index, source in
            Task(sources: [source], number: number, history: chosen.count > 1 ? (batch, index) : nil)
          }
          waiting.removeFirst(chosen.count)
        }
        if !waiting.isEmpty { tasks.append(Task(sources: waiting, number: number)) }
      }
    }
    return tasks
  }

  func identity(of file: ScenarioFile, _ number: Int) -> RunIdentity {
    var identity = RunIdentity(seed: UInt64(file.scenario.seed), replication: UInt64(number), queue: engine.queue)
    identity.profilesEvents = engine.profilesEvents
    return identity
  }
}

/// All that the visits of a run depend on; what is quickest to compare comes first.
private struct VisitKey: Equatable {
  /// The file of a cache run, its sampling rate, and the varied settings that can change its requests.
  private var requests: [String] = []
  private let purpose: RunPurpose
  private var scenario: Scenario
  private let pattern: SegmentPattern
  private let edgeTrace: CapacityTrace?

  /// Returns `nil` for a played run without a history.
  init?(_ file: ScenarioFile) {
    guard file.scenario.runsCachesOnly || file.scenario.cdn.history > .zero else { return nil }
    purpose = file.purpose
    scenario = file.scenario.withDefaultCaches
    pattern = file.pattern
    edgeTrace = file.edgeTrace
    guard scenario.runsCachesOnly else {
      // The history precedes all trouble, but the first event decides how many of its days the bill needs.
      requests = ["\(scenario.billedDaysOfHistory)"]
      scenario.failures.removeAll { $0.kind.target != .encoder && $0.kind.target != .workers }
      scenario.actions = []
      scenario.cdn.steering?.maxDelay = nil
      scenario.cdn.steering?.maxErrors = 1
      return
    }
    requests = file.requestSettings + ["\(file.sampleRate)"]
    scenario = scenario.withoutPrices
    scenario.cdn.capacity = .init()
    scenario.cdn.chosenSampleRate = 1
    // The number of servers changes the visits only if some of them fail.
    guard !scenario.hasTrouble else { return }
    scenario.cdn.edge.cache.servers = 1
    for site in scenario.cdn.edge.listed.indices { scenario.cdn.edge.listed[site].servers = nil }
  }
}
