// The tables that hold the data of pictures.

extension TableSchema {
  /// The columns of `SessionTrace.rows`.
  package static let ofTrace: [Field] = [
    .text(
      "kind",
      "What the viewer sees (startup, playing, stall, seek, pause, failover), a request, or the line, buffer or latency."
    ),
    .number("start_s", "Its start, since the viewer pressed play."),
    .number("end_s", "Its end; a moment ends at its start."),
    .number("value", "The bit rate of playing, a request or the link in kbit/s, or the buffer or latency in seconds."),
    .text("outcome", "Of a request: hit, miss, aborted, or completed if there is no cache."),
    .number("first_byte_s", "When the first byte of a request arrived."),
    .integer("received_bytes", "The size of a completed request."),
    .integer("is_replacement", "1 if a request fetched a buffered segment again."),
  ]

  private static let ofTracedSession: [Field] = [
    .text("role", "typical for the median MOS; bad for the most rebuffering, or without any for the lowest MOS."),
    .integer("traced_sessions", "The number of sessions that the two were chosen from."),
  ]

  private static let ofTracedViewer: [Field] = [
    .number("arrived_s", "When the viewer pressed play, since the start of the run."),
    .text("player", "The ABR algorithm or player preset."),
  ]

  private static let ofTracedPlayback: [Field] = [
    .text("device", "The viewer's device class."),
    .text("codec", "The codec of the video."),
    .number("top_rendition_kbps", "The highest rendition of the title that this device and player may request."),
    .text("ending", "How the session ended, as in sessions.csv."),
  ]

  package static let sessionTrace = TableSchema(
    "session_trace", "a typical and a bad session over time",
    notes: "Both are chosen from a random sample of those in sessions.csv. Of a session over ten minutes it has all "
      + "playback, and the other rows for the minutes that the page shows.",
    fields: Array([ofTracedSession, sessionKey, ofTracedViewer, ofTrace, ofTracedPlayback].joined()))

  package static let incidentSeries = TableSchema(
    "incident_series", "the viewers of each failure over time, on a large platform",
    notes: "It is written if under a quarter of the sites failed or took over viewers, and counts only these sites, "
      + "with the vendors if they took any.",
    fields: [
      .integer("failure", "The number of the failure in incidents.csv."),
      .number("t_s", "The end of the window, since the start of the run."),
      .number("concurrency", "The mean number of viewers."),
      .integer("left_at_startup", "The sessions that were abandoned before video start."),
      .integer("left_in_stall", "Those abandoned while rebuffering."),
      .integer("left_after_jump", "Those abandoned after a seek."),
      .number("rebuffer_ratio", "The share of the viewing time that was spent rebuffering."),
      .number("mean_bitrate_kbps", "The mean bit rate that was played."),
    ])

  package static let clusterSlots = TableSchema(
    "cluster_slots", "the slots that each master serves, at every change",
    notes: "The latest rows of all nodes add up to 16,384. A migration is listed every 64 slots of its target. In a "
      + "partition, the table has the view of most clients.",
    fields: [
      .number("time_s", "The time since the start of the run."),
      .text("node", "The master, or unserved for the slots that these clients cannot use."),
      .integer("slots", "Its slots from then on."),
    ])

  package static let clusterReplies = TableSchema(
    "cluster_replies", "the redirections and failed commands of each second that has any",
    notes: "Where only some sites call the back end, moved and ask are those of that sample.",
    fields: [
      .integer("start_s", "The start of the second, since the start of the run."),
      .integer("moved", "The MOVED replies."), .integer("ask", "The ASK replies."),
      .integer("failed", "The commands that clients gave up."),
    ])
}
