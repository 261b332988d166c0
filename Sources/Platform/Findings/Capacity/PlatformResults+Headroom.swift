package import PlatformCore
package import Scenarios

extension PlatformResults {
  /// The input of `Headroom`, if these are the results of the `headroomRun` of a scenario.
  package func normalLoad(of scenario: Scenario, pattern: SegmentPattern) -> NormalLoad {
    NormalLoad(accounts, of: scenario, liveRate: scenario.live.isEmpty ? 0 : LiveLoad.meanRate(scenario, pattern))
  }
}
