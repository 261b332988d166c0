package import Platform
import Reporting
import ScenarioFiles
package import Scenarios
import SimEngine
import TextFormats

extension ScenarioFile {
  /// - Throws: `InputError` if a run has stopped because it could not restart, with the memory that it would need.
  func checkRestart(after record: RunRecord) throws {
    guard let obstacle = record.obstacle else { return }
    var exact = scenario
    exact.fidelity = .exact
    let found = obstacle.feature.name.lowercased()
    let cause = "\(found) \(Int(record.reached.sinceStart.seconds / 60)) min after the start, which needs "
    var everyone = viewerSample
    everyone.playEveryone(because: .upstreamLink)
    _ = try memory(for: scenario, playing: everyone, because: cause + "all players; ")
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

  package func memory(for scenario: Scenario, playing sample: ViewerSample, because reason: String = "") throws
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

}
