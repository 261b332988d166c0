import CDNModel
package import PlatformCore
import PlayerModel
import SimEngine
package import TextFormats

/// sessions.csv and cmcd.csv, which list a sample of the sessions and of their requests.
package enum SessionTables {
  package static let sessions = TableSchema(
    "sessions", "a sample of the sessions, with what was requested and the outcome",
    notes: "It lists the share output.session_sample, but only sessions with a simulated player: none in a cache-only "
      + "run, and fewer where viewers are sampled. The share then differs by site, so weight each row. The warm-up is "
      + "included.",
    fields: sessionColumns(sites: [], weights: []).flatMap(\.fields))

  package static let requests = TableSchema(
    "cmcd", "the requests of a sample of the sessions, with cache status and CMCD keys",
    notes: "This is an edge log with the players' Common Media Client Data (CTA-5004), written with "
      + "player.cmcd_sample. Sampling it does not change the run. The warm-up is included.",
    fields: requestColumns(sites: [], weights: []).flatMap(\.fields))

  /// - Parameter weights: for each site, the number of sessions that a listed one stands for.
  package static func rows(of sessions: [PlatformCore.SessionRecord], sites: [String], weights: [Double]) -> Table {
    Table(sessions, sessionColumns(sites: sites, weights: weights))
  }

  package static func rows(of requests: [RequestRecord], sites: [String], weights: [Double]) -> Table {
    Table(requests, requestColumns(sites: sites, weights: weights))
  }

  private static func sessionColumns(sites: [String], weights: [Double]) -> [RecordColumn<PlatformCore.SessionRecord>] {
    [
      .cells(TableSchema.sessionKey) { session in
        let number = Int64(exactly: session.number).map(Table.Cell.integer) ?? .text("\(session.number)")
        return [.text(sites[session.site]), .text(session.process), number]
      },
      .number("arrived_s", "Its start, since the start of the run.") { $0.arrivedAt.seconds },
      .count("title", "The number of the title, from 0.") { $0.title },
      .count("access_class", "The position of its class in viewers.access, from 0.") { $0.accessClass },
      .number("rtt_ms", "The round-trip time to the edge.") { $0.roundTrip.milliseconds },
      .number("offset_s", "The position in the title at which it began.") { $0.offset.seconds },
      .number("startup_s", "The start-up time; empty if nothing was played.") { $0.startupDelay?.seconds },
      .number("played_s", "The media time that was played.") { $0.played.seconds },
      .count("stalls", "The number of rebuffering events.") { $0.stalls },
      .number("stalled_s", "The rebuffering time.") { $0.stalled.seconds },
      .number("mean_bitrate_kbps", "The mean nominal bit rate of what was played.") { $0.meanBitrateKbps },
      .count("switches", "The changes of rendition.") { $0.switches },
      .count("received_bytes", "What the player received, played or not.") { $0.receivedBytes },
      .text("ending", "watched, left_at_startup, left_in_stall, left_after_jump (a seek), or active at the end.") {
        $0.ending.rawValue
      },
      .text("device", "The device class.") { $0.device },
      .text("codec", "The video codec.") { $0.codec },
      .count("seeks", "The number of seeks.") { $0.seeks },
      .number("mos", "The mean opinion score of ITU-T P.1203, from 1 to 5.") { $0.opinion },
      .cells([.weight]) { [.number(weights[$0.site])] },
      .text("player", "The preset or ABR algorithm with its parameters, as the scenario names it.") { $0.player },
    ]
  }

  /// The CMCD keys that have a column of their own.
  ///
  /// What never changes within a session (`cid`, `sid`, `sf`, `st`) or at all (`ot`, `pr`) is left to the column `cmcd`,
  /// as is `rtp`, which follows from `br`.
  private static let keyColumns: [(key: String, field: TableSchema.Field)] = [
    ("bl", .number("bl_ms", "The buffer level, rounded to 100 ms.")),
    ("br", .number("br_kbps", "The bit rate of the object.")),
    (
      "bs", .integer("bs", "1 in the first request after rebuffering began; stalls that no request follows are missed.")
    ),
    ("d", .number("d_ms", "The duration of the object.")),
    ("dl", .number("dl_ms", "The deadline, rounded to 100 ms.")),
    ("mtp", .number("mtp_kbps", "The estimated throughput; empty before the first download.")),
    ("nor", .text("nor", "The next object.")),
    ("su", .integer("su", "1 if it was requested while nothing played.")),
    ("tb", .number("tb_kbps", "The top bit rate.")),
  ]

  private static func requestColumns(sites: [String], weights: [Double]) -> [RecordColumn<RequestRecord>] {
    let keys = keyColumns.map(\.key)
    let all = TableSchema.Field.text("cmcd", "All keys as they were sent, before percent-encoding.")
    return [
      .number("t_s", "When the request reached the edge, since the start of the run.") { $0.at.seconds },
      .text("site", "The site that got it.") { sites[Int($0.site)] },
      .optionalCount("server", "The server of that site, from 0.") { $0.server.map { Int64($0) } },
      .text("home", "The session's site in sessions.csv.") { sites[Int($0.session.home)] },
      .text("process", "The session's process in sessions.csv.") {
        $0.place != nil ? "live" : $0.session.process == 0 ? "regular" : "premiere"
      },
      .count("session", "The session's number in sessions.csv.") { $0.session.number },
      .count("title", "The number of the title, from 0.") { $0.key.title },
      .count("representation", "The number of the rendition; they count up within each codec.") {
        $0.key.representation
      },
      .count("segment", "The number of the segment.") { $0.key.segment },
      .count("bytes", "The size of the object.", unit: "bytes") { $0.bytes },
      .text("outcome", "pinned_hit, reactive_hit, the cause of a miss, steered or unanswered.") { $0.outcome.name },
      .text("source", "memory, disk, confirmation (revalidated), fetch or coalesced.") { $0.source.name },
      .number("first_byte_ms", "The time to first byte at the edge.") { request in
        request.firstByteAt.map { ($0 - request.at).milliseconds }
      },
      .number("transfer_ms", "The time from the first byte to the last one.") { request in
        request.firstByteAt.flatMap { first in request.endedAt.map { ($0 - first).milliseconds } }
      },
      .count("sent_bytes", "What was sent.") { $0.sentBytes },
      .text("ending", "completed, given_up (aborted), in_flight or turned_away.") { $0.ending.name },
      .number("rtt_ms", "The player's round-trip time.") { $0.roundTrip.milliseconds },
      .cells(keyColumns.map(\.field) + [all]) { $0.cmcd.cells(of: keys).map { .text($0) } },
      .cells([.weight]) { [.number(weights[Int($0.session.home)])] },
    ]
  }
}

extension TableSchema {
  /// The columns that identify a session.
  package static let sessionKey: [Field] = [
    .text("site", "The session's home site."),
    .text("process", "Why it began: regular, premiere, highlights or live."),
    .integer("session", "Its number within its arrival process at that site, from 1."),
  ]
}
