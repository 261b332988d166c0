// Runs of real players over shaped links, committed with the repository: their requests, their figures, the networks.

@testable import AdaptivePlayers
@testable import PlayerModel
import ReferenceData
import Testing
import TextFormats

/// A run of a real player.
struct RealRun: CustomTestStringConvertible {
  let player: String
  let trace: String
  let number: Int
  let log: PlayerLog

  var testDescription: String { "\(player) \(trace) \(number)" }

  /// What they played.
  static func title() throws -> PlayTitle { try PlayTitle(path: Reference.path("real/players/title.json")) }

  /// The network that the player had.
  func network() throws -> RecordedNetwork { try RecordedNetwork(path: Reference.path("real/traces/\(trace).json")) }

  /// All runs of a player.
  static func all(of player: String) throws -> [RealRun] {
    let lines = String(decoding: try Reference.bytes("real/players/segments.csv"), as: UTF8.self).split(separator: "\n")
    var names: [Substring] = []
    var rows: [[Substring]] = []
    for line in lines.dropFirst() where line.hasPrefix(player + ",") {
      let name = line.split(separator: ",").prefix(3).joined(separator: ",")[...]
      if names.last != name {
        names.append(name)
        rows.append([lines[0]])
      }
      rows[rows.count - 1].append(line)
    }
    let title = try title()
    return try zip(names, rows).map { name, rows in
      let parts = name.split(separator: ",").map(String.init)
      let text = rows.joined(separator: "\n")
      return RealRun(
        player: parts[0], trace: parts[1], number: Int(parts[2]) ?? 0,
        log: try PlayerLog(csv: Array(text.utf8), source: String(name), title: title))
    }
  }
}
