/// Phrases that warnings share.
package enum WarningText {
  /// The end of a warning that also holds for other subjects; empty if there are none.
  package static func likewise(_ others: [String]) -> String {
    let listed = others.count > 4 ? others.prefix(3) + ["..."] : others
    return others.isEmpty ? "" : "; likewise \(others.count) more: \(listed.joined(separator: ", "))"
  }
}
