import Findings
import Foundation
import Platform
import Runs
import ScenarioFiles

extension ScenarioFile {
  func run(_ identity: RunIdentity, jobs: Int) throws -> PlatformResults {
    try RunScheduler(jobs: jobs).results(of: self, identity)
  }

  /// smoke.json from an empty start, with links that its premiere fills, and with values for `--set`.
  static func smoke(_ settings: [String]) throws -> ScenarioFile {
    try ScenarioFile(
      path: URL(filePath: #filePath).appending(path: "../../../scenarios/smoke.json").standardized.path,
      overrides: (["network.edge_link=3Gbit/s", "network.origin_link=2Gbit/s", "viewers.earlier=0s", "cdn.history=0s"]
        + settings).map { setting in
          let parts = setting.split(separator: "=", maxSplits: 1).map(String.init)
          return ScenarioOverride(path: parts[0], value: parts[1], origin: "--set \(setting)")
        })
  }
}
