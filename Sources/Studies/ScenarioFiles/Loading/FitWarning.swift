import Reporting
package import TextFormats

/// The warning that a fitted scenario differs from its source; it is kept in a comment of the scenario.
package enum FitWarning {
  private static let (key, code) = ("//fit_check", "fit-differs")

  /// Raises the warning, and stores it for later runs.
  package static func post(_ text: String, in scenario: inout JSONValue) {
    WarningLog.post(RunWarning(code, text))
    scenario[key] = .text("\(text) [\(checksum(ofDemand: scenario))]")
  }

  /// Raises a stored warning, unless the demand has been edited in the scenario or in its tables.
  static func repeatStored(in document: JSONText, tables: [OpenedFile]) {
    guard let stored = document.root[key]?.value.plainText,
      case let suffix = " [\(checksum(ofDemand: document.root.value))]", stored.hasSuffix(suffix),
      !tables.contains(where: { !$0.path.hasSuffix("sites.csv") && OutputDirectory.isEdited($0.path) == true })
    else { return }
    WarningLog.post(RunWarning(code, String(stored.dropLast(suffix.count)).shortened(to: 600)))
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
