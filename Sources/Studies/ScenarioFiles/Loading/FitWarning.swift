import Reporting
import Scenarios
package import TextFormats

/// The warning that a fitted scenario differs from its source; it is kept in a comment of the scenario.
package enum FitWarning {
  private static let (key, code) = ("//fit_check", "fit-differs")
  private static let hitsKey = "//logged_byte_hit_ratio"
  /// The largest difference from the logged byte hit ratio that counts as a match.
  package static let hitTolerance = 0.05

  /// Raises the warning, and stores it for later runs.
  package static func post(_ text: String, in scenario: inout JSONValue) {
    WarningLog.post(RunWarning(code, text))
    scenario[key] = .text("\(text) [\(checksum(ofDemand: scenario))]")
  }

  /// Raises a stored warning, unless the demand has been edited in the scenario or in its tables.
  static func repeatStored(in document: JSONText, tables: [OpenedFile]) {
    guard let text = stored(key, in: document, tables: tables) else { return }
    WarningLog.post(RunWarning(code, text.shortened(to: 600)))
  }

  /// Stores the byte hit ratio of the log for later comparisons.
  package static func store(hitRatio: Double, in scenario: inout JSONValue) {
    scenario[hitsKey] = .text("\(DisplayNumber.fixed(hitRatio, decimals: 3)) [\(checksum(ofDemand: scenario))]")
  }

  /// Warns if today's design misses the stored byte hit ratio, unless the demand has been edited.
  package static func check(hitRatio: Double, of file: ScenarioFile) {
    guard let logged = stored(hitsKey, in: file.document, tables: file.openedFiles).flatMap(Double.init),
      0...1 ~= logged
    else { return }
    check(hitRatio: hitRatio, against: logged, hasTokens: file.scenario.cdn.edge.cache.sessionKeys.token > 0)
  }

  /// Warns if today's design misses the logged byte hit ratio on the days of a comparison.
  package static func check(hitRatio: Double, against logged: Double, hasTokens: Bool) {
    guard abs(hitRatio - logged) > hitTolerance else { return }
    WarningLog.post(
      RunWarning(
        code,
        "today's design has a byte hit ratio of \(DisplayNumber.percent(hitRatio)) on the compared days, and the log "
          + "\(DisplayNumber.percent(logged)), so savings may be too \(hitRatio > logged ? "low" : "high") ("
          + (hasTokens && hitRatio < logged ? "tokens that viewers share cause this; otherwise " : "")
          + "check the disks and cdn.edge.policy, or fit a longer log)"))
  }

  private static func stored(_ key: String, in document: JSONText, tables: [OpenedFile]) -> String? {
    guard let stored = document.root[key]?.value.plainText,
      case let suffix = " [\(checksum(ofDemand: document.root.value))]", stored.hasSuffix(suffix),
      !tables.contains(where: { !$0.path.hasSuffix("sites.csv") && OutputDirectory.isEdited($0.path) == true })
    else { return nil }
    return String(stored.dropLast(suffix.count))
  }

  private static func checksum(ofDemand scenario: JSONValue) -> Substring {
    let viewers = scenario["viewers"]
    let parts = [
      scenario["live"], scenario["catalog"], viewers?["record"]?["audience"], viewers?["devices"], viewers?["access"],
    ]
    let text = try? JSONText(parsing: JSONValue.array(parts.map { $0 ?? .null }).text(), source: key)
    return text.map(RunInput.checksum)?.prefix(8) ?? ""
  }
}
