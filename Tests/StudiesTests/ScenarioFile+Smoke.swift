import Foundation
import Studies

extension ScenarioFile {
  /// smoke.json with values for `--set`.
  static func smoke(_ settings: [String]) throws -> ScenarioFile {
    try ScenarioFile(
      path: URL(filePath: #filePath).appending(path: "../../../scenarios/smoke.json").standardized.path,
      overrides: settings.map { setting in
        let parts = setting.split(separator: "=", maxSplits: 1).map(String.init)
        return ScenarioOverride(path: parts[0], value: parts[1], origin: "--set \(setting)")
      })
  }

}
