// A JSON text that was read strictly (RFC 8259).

/// A parsed JSON text.
public struct JSONText: Sendable {
  /// Name of the input, as it appears in places.
  package let source: String
  /// The value that the text holds.
  package var root: JSONNode

  /// Deepest nesting of arrays and objects that is read.
  package static let depthLimit = 64

  /// Parses UTF-8 bytes.
  ///
  /// Strict: no comments, no trailing commas, no byte order mark, no duplicate keys, no lone surrogates, no numbers
  /// beyond the range of a double, nothing nested deeper than ``depthLimit``.
  /// - Parameters:
  ///   - bytes: The text.
  ///   - source: Name of the input in messages, usually the file name as the user gave it.
  /// - Throws: Every error found; the parser goes on after those that it can step over.
  /// - Complexity: O(bytes).
  package init(parsing bytes: [UInt8], source: String) throws(InputError) {
    var parser = JSONParser(bytes: bytes, source: source)
    root = try parser.parse()
    self.source = source
  }

  /// Parses a string; see ``init(parsing:source:)-([UInt8],_)``.
  public init(parsing text: String, source: String) throws(InputError) {
    try self.init(parsing: Array(text.utf8), source: source)
  }

  /// Reads and parses a file, which may be compressed and in any encoding that the input layer knows.
  ///
  /// Files may have `//` and `/* */` comments and trailing commas.
  /// - Throws: `FileError` when the file cannot be read, `InputError` when it cannot be used.
  package init(readingFile path: String) throws {
    try self.init(readingFile: path, limit: InputLimits.wholeTextBytes)
  }

  /// Reads and parses a file of at most `limit` bytes.
  package init(readingFile path: String, limit: Int) throws {
    try self.init(lenient: try InputFile.text(path, limit: limit), source: path)
  }

  /// Parses UTF-8 bytes that may have comments and trailing commas.
  package init(lenient bytes: [UInt8], source: String) throws(InputError) {
    var parser = JSONParser(bytes: bytes, source: source, isLenient: true)
    self.init(root: try parser.parse(), source: source)
  }

  /// A text around a value that is already there.
  package init(root: JSONNode, source: String) {
    self.root = root
    self.source = source
  }

  /// The value without white space and places: equal texts have equal canonical bytes.
  ///
  /// Members keep their order.
  var canonicalText: String { root.value.text() }

  /// Path of a member or item below a path.
  package static func joined(_ path: String?, _ step: String) -> String {
    guard let path, !path.isEmpty else { return step }
    return "\(path).\(step)"
  }
}
