/// The version of a file format that simrun writes.
///
/// A file that states none has version 1.
package struct FormatVersion: Sendable {
  /// The key of the version in a JSON file.
  package static let key = "format_version"

  package static let scenario = FormatVersion(name: "scenario", current: 1)
  package static let runManifest = FormatVersion(name: "run.json", current: 1)
  package static let sweepDesign = FormatVersion(name: "sweep design", current: 1)

  private let name: String
  /// The version that is written, and the newest that is read.
  package let current: Int64

  /// Checks the version that a file states.
  /// - Throws: `InputError` if it is no positive whole number or too new.
  package func check(_ version: Int64?, at place: InputPlace) throws(InputError) {
    guard let version, version >= 1 else {
      throw InputError(place, "the format version must be a positive whole number", suggestion: "\(current)")
    }
    guard version > current else { return }
    throw InputError(
      place, "\(name) format version \(version) is newer than this simrun supports (version \(current))",
      suggestion: "upgrade simrun")
  }

  /// Checks the version at the top level of a JSON file, if there is one.
  package func check(_ document: JSONText) throws(InputError) {
    guard let node = document.root[Self.key] else { return }
    try check(node.number?.integer, at: node.place)
  }
}

extension JSONNode {
  fileprivate var number: JSONNumber? { if case .number(let number) = content { number } else { nil } }
}
