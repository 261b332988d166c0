package import NetModel
package import PlatformCore
package import Scenarios
import Synchronization

/// Worlds with the same visits, which share their playback templates, one pass through the history, and
/// the visits of the run where these depend neither on the caches nor on the trouble.
package final class WorldBatch: @unchecked Sendable {
  private let scenarios: [Scenario]
  private let pattern: SegmentPattern
  private let edgeTrace: CapacityTrace?
  private let identity: RunIdentity
  private let jobs: Int
  private let lock = Mutex(())
  /// Empty until the first one is needed; `nil` for those that have been taken.
  private var worlds: [Result<World, any Error>?] = []

  /// - Parameters:
  ///   - scenarios: equal in `withDefaultCaches`, apart from their failures and actions.
  ///   - jobs: threads for the history.
  package init(
    _ scenarios: [Scenario], pattern: SegmentPattern, edgeTrace: CapacityTrace?, identity: RunIdentity, jobs: Int
  ) {
    self.scenarios = scenarios
    self.pattern = pattern
    self.edgeTrace = edgeTrace
    self.identity = identity
    self.jobs = jobs
  }

  /// Hands over the world of one scenario; the first call builds and warms all, and other threads wait for it.
  package func take(_ index: Int, keepsGoing: () -> Bool) throws -> World {
    var taken: Result<World, any Error>?
    lock.withLock { _ in
      if worlds.isEmpty { build(keepsGoing: keepsGoing) }
      taken = worlds[index].take()
    }
    guard let taken else { preconditionFailure("a world is taken once") }
    return try taken.get()
  }

  private func build(keepsGoing: () -> Bool) {
    var assemblies: [Assembly] = []
    let visits = scenarios.map { _ in SharedVisits() }
    for scenario in scenarios {
      let world = Result { try World(scenario: scenario, pattern: pattern, edgeTrace: edgeTrace, identity: identity) }
      worlds.append(world)
      guard let assembly = try? world.get().assembly else { continue }
      let first = scenarios.firstIndex { $0.failures == scenario.failures && $0.actions == scenario.actions } ?? 0
      assembly.sharedVisits = visits[first]
      visits[first].expectRun()
      assemblies.append(assembly)
    }
    Assembly.warm(assemblies, jobs: jobs, keepsGoing: keepsGoing)
  }
}
