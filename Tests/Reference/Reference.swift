// Where ground truth lies: what real systems did, and what was worked out exactly elsewhere.

import Glibc
import TextFormats

/// The files of this folder and, where they are there, data of third parties beside the repository.
///
/// README.md here says where each file comes from and what its columns mean. Files are named by their path below this
/// folder; a table may be stored compressed, with `.gz` or `.zst` after its name.
public enum Reference {
  /// The repository, with a trailing slash.
  public static let repository: String = {
    let parts = #filePath.split(separator: "/", omittingEmptySubsequences: false)
    // Tests/Reference/Reference.swift
    return parts.dropLast(3).joined(separator: "/") + "/"
  }()

  /// `Tests/Reference/`, which comes with every clone, and `../shared/reference/`, for what may not be passed on.
  private static let folders = [repository + "Tests/Reference/", repository + "../shared/reference/"]

  /// What a skipped test says.
  public static let absence = "needs data of third parties, which is not part of the repository"

  private static func found(_ name: String) -> String? {
    for folder in folders {
      for suffix in ["", ".gz", ".zst"] where access(folder + name + suffix, R_OK) == 0 {
        return folder + name + suffix
      }
    }
    return nil
  }

  /// Whether a file or folder is there: always true of what this folder holds.
  public static func has(_ name: String) -> Bool { found(name) != nil }

  /// The path of a file or folder; where it is absent, the path that it would have here.
  public static func path(_ name: String) -> String { found(name) ?? folders[0] + name }

  /// The bytes of a file, unpacked.
  public static func bytes(_ name: String) throws -> [UInt8] {
    let stream = try ByteStream(path: path(name))
    var bytes: [UInt8] = []
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 18, alignment: 16)
    defer { buffer.deallocate() }
    while case let count = try stream.read(into: buffer), count > 0 { bytes += buffer[..<count] }
    return bytes
  }

  /// The rows of a table, each by the names of its columns.
  public static func table(_ name: String) throws -> [[String: String]] {
    let reader = try TableReader(TextInput(path: path(name)), columns: [])
    let header = reader.header.names
    var rows: [[String: String]] = []
    while let row = try reader.next() { rows.append(Dictionary(uniqueKeysWithValues: zip(header, row.texts))) }
    return rows
  }

  /// The rows of a table with only the columns named, in their order.
  public static func rows(_ name: String, _ columns: [String]) throws -> [[String]] {
    let reader = try TableReader(TextInput(path: path(name)), columns: columns)
    let indices = try reader.header.find(columns, others: .ignore).required
    var rows: [[String]] = []
    while let row = try reader.next() { rows.append(indices.map { row[$0] }) }
    return rows
  }
}
