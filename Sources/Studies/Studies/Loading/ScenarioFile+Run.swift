import CDNModel
package import Findings
package import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

extension ScenarioFile {
  /// Simulates the platform of this scenario by itself.
  ///
  /// - Parameters:
  ///   - jobs: threads; never changes a result.
  ///   - keepsGoing: receives the progress at every window boundary; `false` stops the run there.
  /// - Throws: `BrokenInvariants` if the run contradicts itself, `InputError` if it needs more memory than there is.
  package func run(
    _ identity: RunIdentity, jobs: Int, keepsGoing: (RunProgress) -> Bool = { _ in true }
  ) throws -> PlatformResults {
    try run(identity, jobs: jobs, shared: nil, keepsGoing: keepsGoing)
  }

  /// Simulates the platform of this scenario as part of a study.
  ///
  /// - Parameters:
  ///   - jobs: threads; never changes a result.
  ///   - shared: where its world comes from, if it shares its history with other runs.
  ///   - keepsGoing: told the progress at every window boundary; `false` stops the run there.
  /// - Throws: `BrokenInvariants` if the run contradicts itself, `InputError` if it needs more memory than there is.
  func run(
    _ identity: RunIdentity, jobs: Int, phases: PhaseTimes = PhaseTimes(), shared: SharedHistories.Member?,
    keepsGoing: (RunProgress) -> Bool = { _ in true }
  ) throws -> PlatformResults {
    var options = RunOptions(jobs: jobs)
    options.phases = phases
    return try MemoryBudget.machine.lending(try memory()) { reservation in
      try PlatformResults(record(identity, options, in: reservation, shared: shared, keepsGoing: keepsGoing))
    }
  }

  /// The record of a run.
  ///
  /// The world is gone when it returns, before the results take their room.
  func record(
    _ identity: RunIdentity, _ options: RunOptions, in reservation: MemoryBudget.Reservation,
    shared: SharedHistories.Member? = nil,
    keepsGoing: (RunProgress) -> Bool
  ) throws -> RunRecord {
    var (options, exact) = (options, scenario)
    exact.fidelity = .exact
    options.viewerSample = viewerSample
    options.purpose = purpose
    options.reserveMemory = { restarted, sample in
      guard let need = try? memory(for: restarted, playing: sample) else { return false }
      reservation.change(to: max(need, reservation.gigabytes))
      ExpectedCost.announceRestart(of: self, as: restarted, playing: sample, gigabytes: need)
      return true
    }
    let world =
      try shared?.takeWorld() ?? World(scenario: scenario, pattern: pattern, edgeTrace: edgeTrace, identity: identity)
    let record = world.run(options, keepsGoing: keepsGoing)
    // A signal to the whole process group ends a plug-in too.
    if let failure = record.pluginFailure, !Interruption.requested { throw failure }
    guard let obstacle = record.obstacle else { return record }
    let found = obstacle.feature.name.lowercased()
    let cause = "\(found) \(Int(record.reached.sinceStart.seconds / 60)) min after the start, which needs "
    var everyone = viewerSample
    everyone.playEveryone(because: .upstreamLink)
    _ = try memory(for: scenario, playing: everyone, because: cause + "everyone played; ")
    let reason = cause + "exact mode; "
    _ = try memory(for: exact, playing: everyone, because: reason)
    throw InputError(InputPlace(source: path, path: "fidelity"), reason + "the platform cannot be built for it")
  }

  /// GB that a run takes; 0 for a cluster alone.
  ///
  /// - Throws: `InputError` where the machine does not have them: the system would end the run without a word.
  package func memory() throws -> Double {
    try memory(
      for: scenario, playing: viewerSample,
      because: scenario.settingThatNeedsExactMode.map { "fast mode does not support \($0); " } ?? "")
  }

  private func memory(for scenario: Scenario, playing sample: ViewerSample, because reason: String = "") throws
    -> Double
  {
    let (sites, budget) = (scenario.simulatedEdgeSites, MemoryBudget.machine)
    guard scenario.kind == .platform else { return 0 }
    let need = RunMemory(scenario: scenario, pattern: pattern, sample: sample).gigabytes
    guard need > budget.gigabytes else { return need }
    func rounded(_ value: Double) -> String { DisplayNumber.significant(value, digits: 2) }
    throw InputError(
      InputPlace(source: path, path: "scale.fraction"),
      reason
        + "\(sites) sites\(scenario.samplesCaches ? "" : " in exact mode") need about \(rounded(need)) GB of memory, "
        + "and this machine has \(rounded(budget.gigabytes)) for this process",
      suggestion: "simulate part of the platform: --set scale.fraction="
        + DisplayNumber.significant(scenario.scale.fraction * budget.gigabytes / need / 4, digits: 1))
  }

  /// The sampling rate of the caches in a run of this scenario by itself.
  var sampleRate: Int { scenario.samplesCaches ? SegmentSample.rate(scenario: scenario, catalog: catalog) : 1 }

  /// The catalog of its first replication.
  var catalog: Catalog {
    Catalog.shared(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: UInt64(scenario.seed)))
  }
}
