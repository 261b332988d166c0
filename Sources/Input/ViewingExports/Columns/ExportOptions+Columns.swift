package import TextFormats

extension ExportOptions {
  /// Parses `time=started,title=3,watch_ms=played,country=none`.
  package mutating func setColumns(_ text: String) throws(InputError) {
    let known = ColumnRole.allCases.flatMap { role -> [(word: String, role: ColumnRole, unit: StatedUnit?)] in
      [(role.rawValue, role, nil)] + role.units.map { ("\(role.rawValue)_\($0.suffix)", role, $0) }
    }
    let place = InputPlace(source: "--columns")
    for pair in text.split(separator: ",") {
      let sides = pair.split(separator: "=", maxSplits: 1).map { String($0.drop { $0 == " " }) }
      guard sides.count == 2 else {
        throw InputError(place, "'\(pair)' should be ROLE=COLUMN", suggestion: "time=started,title=3,watch_ms=played")
      }
      guard let entry = known.first(where: { $0.word == sides[0] }) else {
        throw InputError(
          place, "viewing data has no role '\(sides[0])'",
          suggestion: NameSuggestion.phrase(for: sides[0], in: known.map(\.word))
            ?? "the roles are \(ColumnRole.allCases.map(\.rawValue).joined(separator: ", "))")
      }
      guard columns.updateValue((sides[1], entry.unit), forKey: entry.role) == nil else {
        throw InputError(place, "the role '\(entry.role.rawValue)' is given twice")
      }
    }
  }
}
