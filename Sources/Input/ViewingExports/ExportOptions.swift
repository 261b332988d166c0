package import TextFormats

/// What the user says about session exports and tables of daily plays.
package struct ExportOptions: Sendable {
  /// By role: the name or number of the column, or `none`.
  private(set) var columns: [ColumnRole: (name: String, unit: ColumnUnit?)] = [:]
  package var dateOrder: DateOrder?
  /// For titles and sessions whose own values the table lacks.
  package var lengthS: Double?
  package var kbps: Double?

  package init() {}

  /// Parses `time=started,title=3,watch_ms=played,country=none`.
  package mutating func setColumns(_ text: String) throws(InputError) {
    let known = ColumnRole.allCases.flatMap { role -> [(word: String, role: ColumnRole, unit: ColumnUnit?)] in
      [(role.rawValue, role, nil)] + role.units.map { ("\(role.rawValue)_\($0.rawValue)", role, $0) }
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

  /// Whether a text of `--columns` names a role that access logs do not have.
  package static func describesViewing(_ columns: String) -> Bool {
    let roles: [ColumnRole] = [.title, .plays, .watch, .meanWatch, .position, .length, .country, .device]
    return columns.split(separator: ",").contains { pair in roles.contains { pair.hasPrefix($0.rawValue) } }
  }

  /// Whether the beginning of a text is viewing data and not an access log.
  package static func isViewingData(sample: [UInt8]) -> Bool {
    guard let rows = try? TextInput(decoded: sample).exportRows(givenNames: []) else { return false }
    let keys = rows.names.map(TableLayout.key)
    let roles = Set(keys.filter { !$0.hasPrefix("duration") }.compactMap { ColumnRole.meanings[$0]?.role })
    let hasViewing = !roles.isDisjoint(with: [.watch, .meanWatch, .plays])
    let hasRequests =
      keys.contains { ["objid", "bytes", "bytessent", "bodybytessent", "scbytes"].contains($0) }
      || rows.sample.prefix(100).count(where: isRequest) * 2 > min(100, rows.sample.count)
    return hasRequests ? hasViewing && roles.contains(.title) : hasViewing || roles.contains(.title)
  }

  /// Whether a row has the URL of a media segment, or any URL and the status of a successful response.
  private static func isRequest(_ cells: [String]) -> Bool {
    let urls = cells.filter { $0.hasPrefix("/") || $0.hasPrefix("http") || $0.hasPrefix("GET ") }
    return !urls.isEmpty && cells.contains { $0 == "200" || $0 == "206" }
      || urls.contains { url in [".m4s", ".m4v", ".m4a", ".ts", ".cmf"].contains { url.contains($0) } }
  }
}
