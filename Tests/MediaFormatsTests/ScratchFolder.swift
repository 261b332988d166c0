import Foundation
import MediaFormats

/// A temporary folder with manifests and segments.
final class ScratchFolder {
  let path: String

  init(_ files: [String: String] = [:]) throws {
    path = FileManager.default.temporaryDirectory.appending(path: "simrun-\(UUID().uuidString)").path() + "/"
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    for (name, text) in files { try write(name, Array(text.utf8)) }
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  func write(_ name: String, _ bytes: [UInt8]) throws { try Data(bytes).write(to: URL(filePath: path + name)) }

  /// Copies files of scenarios/media.
  func copy(_ names: String...) throws {
    for name in names {
      try FileManager.default.copyItem(atPath: repositoryFile("scenarios/media/" + name), toPath: path + name)
    }
  }

  func ladder(_ name: String) throws -> MediaLadder { try MediaLadder(manifest: path + name) }
}

/// The message with which something fails; empty if it does not.
func failure(_ body: () throws -> Any) -> String {
  do {
    _ = try body()
    return ""
  } catch { return "\(error)" }
}
