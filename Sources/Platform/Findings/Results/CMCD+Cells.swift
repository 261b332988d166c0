package import PlayerModel

extension CMCD {
  /// The values of some keys as cells of a table, and then the whole text.
  ///
  /// A flag that is absent is 0; any other absent key is empty.
  package func cells(of keys: [String]) -> [String] {
    var cells = keys.map { $0 == "bs" || $0 == "su" ? "0" : "" }
    for (key, value, _) in pairs {
      guard let column = keys.firstIndex(of: key) else { continue }
      cells[column] = value.map { $0.utf8.first == UInt8(ascii: "\"") ? String($0.dropFirst().dropLast()) : $0 } ?? "1"
    }
    return cells + [text]
  }
}
