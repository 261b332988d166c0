import CDNModel
import Findings
import Platform
import PlayerModel
import SimEngine
import TextFormats

// cmcd.csv: what players told with their requests, beside what the edge saw of these.

extension Replication {
  /// The keys that have a column of their own, beside their names in the table.
  ///
  /// What never changes within a session (`cid`, `sid`, `sf`, `st`) or at all (`ot`, `pr`) is left to the column `cmcd`,
  /// as is `rtp`, which follows from `br`.
  private static let keyColumns = [
    ("bl", "bl_ms"), ("br", "br_kbps"), ("bs", "bs"), ("d", "d_ms"), ("dl", "dl_ms"), ("mtp", "mtp_kbps"),
    ("nor", "nor"), ("su", "su"), ("tb", "tb_kbps"),
  ]

  /// The rows of cmcd.csv: times are the edge's, keys the player's.
  static func rows(_ requests: [RequestRecord], sites: [String]) -> Table {
    let keys = keyColumns.map(\.0)
    return Table(requests, seen(sites) + [.texts(keyColumns.map(\.1) + ["cmcd"]) { $0.cmcd.cells(of: keys) }])
  }

  /// What the edge saw.
  private static func seen(_ sites: [String]) -> [RecordColumn<RequestRecord>] {
    [
      .number("t_s") { $0.at.seconds }, .text("site") { sites[Int($0.site)] },
      .text("server") { $0.server.map { "\($0)" } ?? "" }, .text("home") { sites[Int($0.session.home)] },
      .text("process") { $0.place != nil ? "live" : $0.session.process == 0 ? "regular" : "premiere" },
      .count("session") { $0.session.number },
      .count("title") { $0.key.title }, .count("representation") { $0.key.representation },
      .count("segment") { $0.key.segment }, .count("bytes") { $0.bytes },
      .text("outcome") { $0.outcome.name }, .text("source") { $0.source.name },
      .number("first_byte_ms") { request in request.firstByteAt.map { ($0 - request.at).milliseconds } },
      .number("transfer_ms") { request in
        request.firstByteAt.flatMap { first in request.endedAt.map { ($0 - first).milliseconds } }
      },
      .count("sent_bytes") { $0.sentBytes }, .text("ending") { $0.ending.name },
      .number("rtt_ms") { $0.roundTrip.milliseconds },
    ]
  }

}
