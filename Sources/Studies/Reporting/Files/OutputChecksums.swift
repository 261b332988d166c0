import TextFormats

/// The hidden file that lists what simrun wrote into a folder: the command and the checksum of each file.
///
///     {"format_version": 1, "files": {"summary.csv": {"command": "run", "checksum": "20871:9f1c0a77be02d415"}}}
struct OutputChecksums {
  struct Entry: Equatable {
    var kind: ResultKind
    var checksum: String
  }

  static let fileName = ".simrun-checksums"
  private static let version: JSONValue = .integer(1)

  /// The entries by path, relative to the folder.
  var entries: [String: Entry] = [:]
  /// Whether the folder has a list in a format that this release does not know.
  let isOfLaterRelease: Bool

  /// Reads the list of a folder.
  ///
  /// A list that is missing, damaged or of a later version vouches for no file.
  init(in folder: String) {
    let json = Self.json(at: "\(folder)/\(Self.fileName)")
    isOfLaterRelease = json?[FormatVersion.key] ?? Self.version != Self.version
    guard json?[FormatVersion.key] == Self.version, case .object(let files)? = json?["files"] else { return }
    for file in files where !file.key.split(separator: "/").contains("..") {
      guard case .text(let command)? = file.value["command"], case .text(let checksum)? = file.value["checksum"] else {
        continue
      }
      entries[file.key] = Entry(kind: ResultKind(command: command), checksum: checksum)
    }
  }

  var text: String {
    let files = entries.sorted { $0.key < $1.key }.map { name, entry in
      JSONValue.Member(name, ["command": .text(entry.kind.command), "checksum": .text(entry.checksum)])
    }
    let json: JSONValue = [FormatVersion.key: Self.version, "files": .object(files)]
    return json.text(indented: true) + "\n"
  }

  /// The size and CRC-64 of a file; `nil` if there is no regular file at the path.
  ///
  /// The checksum of a run.json leaves out the command line and the machine, so that equal results have equal lists.
  static func checksum(of path: String) -> String? {
    guard let file = OpenedFile(at: path) else { return nil }
    guard path.hasSuffix("/run.json"), case .object(let members)? = json(at: path) else { return file.checksum }
    let kept = members.filter { !["argv", "arguments", "machine"].contains($0.key) }
    return String(SHA256.hexadecimal(of: JSONValue.object(kept).text()).prefix(16))
  }

  /// Whether replacing a file with this checksum loses nothing.
  static func isEmpty(_ checksum: String) -> Bool { checksum.hasPrefix("0:") }

  /// The content of a JSON file that is no input of the command; `nil` if it cannot be read.
  static func json(at path: String) -> JSONValue? {
    guard OpenedFile(at: path) != nil else { return nil }
    return OpenedFiles.ignoring { try? JSONText(readingFile: path).root.value }
  }
}
