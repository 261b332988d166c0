extension TableHeader {
  /// What to do about a column that the reader does not know.
  package enum UnknownColumns {
    case ignore
    case warn
    /// Refuses a name that is close to a known one, and warns of others.
    case refuseMisspelled
    case refuse
  }

  /// Finds columns by name.
  ///
  /// - Returns: For each name the index of its column, `nil` for an optional one that is not there.
  /// - Throws: `InputError` naming every column that is missing, repeated or refused.
  package func find(
    _ required: [String], optional: [String] = [], others: UnknownColumns = .warn
  ) throws(InputError) -> (required: [Int], optional: [Int?]) {
    let known = required + optional
    let keys = known.map(TableLayout.key)
    let found = known.map(column)
    var findings: [InputDiagnostic] = []
    for (name, index) in zip(required, found) where index == nil {
      let near = NameSuggestion.closest(to: name, in: names).map { "is it '\($0.shortened(to: 40))'?" }
      findings.append(
        InputDiagnostic(
          place: place, message: "the column '\(name)' is missing",
          suggestion: near ?? "the header has \(names.prefix(12).joined(separator: ", ").shortened(to: 200))"))
    }
    var unknown: [(name: String, warning: InputDiagnostic)] = []
    for (index, name) in names.enumerated() where !found.contains(index) && findings.count < 20 {
      let (place, shown) = (self.place(index), name.shortened(to: 40))
      if name.isEmpty {
        guard hasValues(index) else { continue }
        unknown.append(
          ("column \(index + 1)", InputDiagnostic(place: place, message: "a column without a name is not used")))
      } else if keys.contains(TableLayout.key(name)) {
        findings.append(InputDiagnostic(place: place, message: "the column '\(shown)' appears twice"))
      } else if others != .ignore {
        let near = NameSuggestion.phrase(for: name, in: known)
        let isRefused = others == .refuse || others == .refuseMisspelled && near != nil
        let finding = InputDiagnostic(
          place: place, message: "the column '\(shown)' \(isRefused ? "is not allowed here" : "is not used")",
          suggestion: near ?? "known: \(known.joined(separator: ", "))")
        if isRefused { findings.append(finding) } else { unknown.append(("'\(shown)'", finding)) }
      }
    }
    guard findings.isEmpty else { throw InputError(findings) }
    while let first = unknown.first?.warning, others != .ignore {
      let alike = unknown.dropFirst().filter { $0.warning.suggestion == first.suggestion }.map(\.name)
      InputWarnings.post(first.place, first.message + WarningText.likewise(alike), suggestion: first.suggestion)
      unknown.removeAll { $0.warning.suggestion == first.suggestion }
    }
    return (found.prefix(required.count).compactMap { $0 }, Array(found.dropFirst(required.count)))
  }
}
