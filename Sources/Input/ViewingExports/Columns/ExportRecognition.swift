import TextFormats

// Distinguishes viewing data from access logs.

extension ExportOptions {
  /// Whether a text of `--columns` names a role that access logs do not have.
  package static func describesViewing(_ columns: String) -> Bool {
    let roles = ColumnRole.allCases.filter { $0 != .time && $0 != .site }
    return columns.split(separator: ",").contains { pair in roles.contains { pair.hasPrefix($0.rawValue) } }
  }

  /// Whether the beginning of a text is viewing data and not an access log.
  ///
  /// - Parameter byDefault: whether a table of unknown columns is, provided that it has no requests.
  package static func isViewingData(sample: [UInt8], byDefault: Bool) -> Bool {
    guard let rows = try? TextInput(decoded: sample).exportRows(givenNames: []) else { return false }
    let keys = rows.names.map(TableLayout.key)
    let roles = Set(keys.filter { !$0.hasPrefix("duration") }.compactMap { ColumnRole.meanings[$0]?.role })
    let hasViewing = !roles.isDisjoint(with: [.watch, .meanWatch, .plays])
    let first = rows.sample.prefix(100)
    let hasRequests =
      keys.contains { ["objid", "bytes", "bytessent", "bodybytessent", "scbytes"].contains($0) }
      || first.count(where: isRequest) * 2 > first.count
    guard !hasRequests else { return hasViewing && roles.contains(.title) }
    let isTable = keys.count > 1 && first.count { $0.count > 1 } * 2 > first.count
    return hasViewing || roles.contains(.title) || byDefault && isTable && !first.joined().contains(where: isLogText)
  }

  /// Whether a whole text is empty, or has only the header of a table.
  package static func lacksRows(_ text: [UInt8]) -> Bool {
    guard let rows = try? TextInput(decoded: text).exportRows(givenNames: []) else {
      return text.allSatisfy { $0 <= 0x20 }
    }
    return rows.sample.isEmpty && !rows.names.isEmpty
      && !rows.names.contains { isLogText($0) || Double($0) != nil || ExportTimes.isDate($0) }
  }

  /// Whether a row has the URL of a media segment, or any URL and the status of a successful response.
  private static func isRequest(_ cells: [String]) -> Bool {
    let urls = cells.filter { $0.hasPrefix("/") || $0.hasPrefix("http") || $0.hasPrefix("GET ") }
    return !urls.isEmpty && cells.contains { $0 == "200" || $0 == "206" }
      || urls.contains { url in [".m4s", ".m4v", ".m4a", ".ts", ".cmf"].contains { url.contains($0) } }
  }

  private static func isLogText(_ cell: String) -> Bool {
    cell == "GET" || cell.contains("GET ") || cell.contains("HTTP/")
      || cell.contains("/")
        && [".m4", ".mp4", ".ts", ".cmf", ".m3u8", ".mpd", ".webm", ".ism"].contains { cell.contains($0) }
  }
}
