import Reporting
package import TextFormats

/// A file that a run has read, as run.json lists it under `inputs`.
package struct RunInput: Hashable {
  /// How the checksum is made.
  package enum Kind: String {
    case scenario, file, media
  }

  package let path: String
  package let kind: Kind
  package let checksum: String

  package var json: JSONValue { ["path": .text(path), "kind": .text(kind.rawValue), "checksum": .text(checksum)] }

  /// The inputs that a run.json lists; earlier releases listed none.
  package static func list(in manifest: JSONValue) -> [RunInput] {
    guard case .array(let entries)? = manifest["inputs"] else { return [] }
    return entries.compactMap { entry in
      guard case .text(let path)? = entry["path"], case .text(let checksum)? = entry["checksum"],
        let kind = Kind(rawValue: entry["kind"]?.plainText ?? "")
      else { return nil }
      return RunInput(path: path, kind: kind, checksum: checksum)
    }
  }

  /// The checksum that the file has now; `nil` if it is gone, or was a pipe.
  package var currentChecksum: String? {
    guard let file = OpenedFile(at: path, isMedia: kind == .media) else { return nil }
    return kind == .scenario ? (try? JSONText(readingFile: path)).map(Self.checksum) : file.checksum
  }

  /// The checksum of a scenario, which its layout, its comments and the order of its keys do not change.
  static func checksum(ofScenario text: JSONText) -> String {
    func canonical(_ value: JSONValue) -> JSONValue {
      switch value {
      case .array(let items): return .array(items.map(canonical))
      case .object(let members):
        let kept = members.filter { !$0.key.hasPrefix("//") }.sorted { $0.key < $1.key }
        return .object(kept.map { JSONValue.Member($0.key, canonical($0.value)) })
      default: return value
      }
    }
    return SHA256.hexadecimal(of: canonical(text.root.value).text())
  }
}

extension ScenarioFile {
  /// The scenario, and every file that was opened for it.
  package var inputs: [RunInput] {
    [RunInput(path: path, kind: .scenario, checksum: textChecksum)]
      + openedFiles.map { RunInput(path: $0.path, kind: $0.isMedia ? .media : .file, checksum: $0.checksum) }
  }
}

extension Sequence where Element: Hashable {
  /// The elements in their order, each once.
  package var withoutRepeats: [Element] {
    var seen: Set<Element> = []
    return filter { seen.insert($0).inserted }
  }
}
