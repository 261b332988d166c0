import Glibc
package import TextFormats

extension RunManifest {
  /// The run.json of a folder; `nil` if there is none.
  ///
  /// - Throws: `FileError`; `InputError` if it is damaged or has a newer format.
  package static func read(in folder: String) throws -> JSONText? {
    guard access("\(folder)/run.json", F_OK) == 0 else { return nil }
    let document = try text(in: folder)
    try FormatVersion.runManifest.check(document)
    return document
  }

  /// The same for callers that can do without it: a damaged file counts as missing.
  package static func readIfIntact(in folder: String) throws(InputError) -> JSONText? {
    guard let document = try? text(in: folder) else { return nil }
    try FormatVersion.runManifest.check(document)
    return document
  }

  private static func text(in folder: String) throws -> JSONText {
    try OpenedFiles.ignoring { try JSONText(readingFile: "\(folder)/run.json") }
  }
}
