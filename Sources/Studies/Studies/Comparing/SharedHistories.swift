import NetModel
import Platform
import Reporting
import Scenarios
import SimEngine

/// Groups the played runs of a comparison that can share their history; no result depends on the groups.
///
/// Runs are numbered replication by replication, and within each by their configuration.
struct SharedHistories {
  struct Member {
    let batch: WorldBatch
    let index: Int

    func takeWorld() throws -> World { try batch.take(index) { !Interruption.requested } }
  }

  /// All runs, with those of a batch next to each other, so that few worlds wait for their turn.
  private(set) var order: [Int] = []
  /// By run, for those that share their history.
  private(set) var members: [Int: Member] = [:]

  /// Larger batches would save little time.
  private static let largestBatch = 8

  /// - Parameter isFinished: whether a configuration has a replication already.
  init(
    _ files: [ScenarioFile], replications: Range<Int>, jobs: Int, budget: MemoryBudget, isFinished: (Int, Int) -> Bool
  ) throws {
    let total = files.count * replications.count
    let groups = Self.groups(of: files)
    var size = Self.largestBatch
    if groups.count < files.count {
      // The waiting worlds of one batch must fit beside the running ones.
      let room = try budget.runsAtOnce(needing: files.map { try $0.memory() }.max() ?? 0)
      if room < total { size = max(1, min(size, room - jobs + 1)) }
    }
    for (round, number) in replications.enumerated() {
      for group in groups {
        order += group.map { round * files.count + $0 }
        var waiting = group.filter { group.count > 1 && !isFinished($0, number) }[...]
        while size > 1, waiting.count > 1 {
          let chosen = waiting.prefix(size)
          let file = files[group[0]]
          let batch = WorldBatch(
            chosen.map { files[$0].scenario }, pattern: file.pattern, edgeTrace: file.edgeTrace,
            identity: RunIdentity(seed: UInt64(file.scenario.seed), replication: UInt64(number)),
            jobs: min(jobs, chosen.count * max(1, jobs / total)))
          for (index, configuration) in chosen.enumerated() {
            members[round * files.count + configuration] = Member(batch: batch, index: index)
          }
          waiting = waiting.dropFirst(size)
        }
      }
    }
  }

  /// The configurations, grouped by the visits of their history.
  private static func groups(of files: [ScenarioFile]) -> [[Int]] {
    let plain = files.map(\.scenario.withDefaultCaches)
    var groups: [[Int]] = []
    for (index, scenario) in plain.enumerated() {
      func hasSameVisits(_ other: Int) -> Bool {
        plain[other] == scenario && files[other].pattern == files[index].pattern
          && files[other].edgeTrace == files[index].edgeTrace
      }
      if scenario.cdn.history > .zero, !scenario.runsCachesOnly,
        let found = groups.lastIndex(where: { hasSameVisits($0[0]) })
      {
        groups[found].append(index)
      } else {
        groups.append([index])
      }
    }
    return groups
  }
}
