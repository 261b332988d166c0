// The tables of the player pipeline, the back end and ingest.

extension TableSchema {
  private static let ofFrames: [Field] = [
    .text("device", "The device class."),
    .text("codec", "The video codec."),
    .number("startup_s", "The start-up time at segment level."),
    .number("first_frame_s", "The time until the first frame was on the screen."),
    .number("stalled_s", "The rebuffering time at segment level."),
    .number("buffering_s", "The rebuffering time at frame level."),
    .integer("demuxed", "The video frames that were read."),
    .integer("dropped_before_decode", "The frames that were not decoded, because the renderer was late."),
    .integer("decoded", "The frames that were decoded."),
    .integer("rendered", "The frames that were shown."),
    .integer("dropped_late", "The decoded frames that came too late."),
    .integer("skipped", "The frames before the target of a seek, or before the start of the presentation."),
    .integer("given_up", "The frames that a flush discarded."),
    .weight,
  ]

  package static let frames = TableSchema(
    "frames", "a sample of the sessions, replayed at frame level", notes: "It is written with player.frame_sample.",
    fields: sessionKey + ofFrames)

  private static let ofStages: [Field] = [
    .number("t_ms", "The time since the player got its source."),
    .text("component", "player, source, video, audio or renderer."),
    .text("stage", "The state that it entered."),
    .text("detail", "More about that state."),
  ]

  package static let frameStages = TableSchema(
    "frame_stages", "the stages of the player pipeline, for one session at each site",
    notes: "It is written with player.frame_sample.", fields: sessionKey + ofStages)

  package static let clusterEvents = TableSchema(
    "cluster_events", "the events of the Redis-like cluster, such as elections and migrations",
    fields: [
      .number("time_s", "The time since the start of the run."),
      .text("node", "The node at which it happened."),
      .text("event", "What happened."),
      .text("about", "The other node that it concerns."),
      .integer("value", "A number that belongs to the event, such as an epoch, a slot or a delay in milliseconds."),
      .text("detail", "The reason, where the event has one."),
    ])

  package static let serviceEvents = TableSchema(
    "service_events", "the events of the back-end services",
    fields: [
      .number("t_s", "The time since the start of the run."),
      .text("component", "The service."),
      .text("event", "What happened."),
    ])

  package static let ingest = TableSchema(
    "ingest", "each title, from its upload to its publication",
    notes: "Times count from the start of the run, and are empty if they did not come. Where tasks are weighted, only "
      + "planned and released titles are listed.",
    fields: [
      .integer("title", "Its number in the order of arrival, from 0."),
      .text("name", "The name of a planned title."),
      .text("priority", "How urgent it is."),
      .text("stage", "How far it had come at the end of the run."),
      .text("failure", "Why it failed."),
      .number("length_s", "The length of the video."),
      .integer("source_bytes", "The size of its source file."),
      .integer("visits", "How often its uploader connected."),
      .number("arrived_s", "When its uploader first connected."),
      .number("uploaded_s", "When the upload ended."),
      .number("inspected_s", "When the inspection ended."),
      .number("cut_s", "When it had been cut into chunks."),
      .integer("chunks", "The number of its chunks."),
      .integer("tasks", "The number of its encoding tasks."),
      .number("first_chunk_s", "When the first chunk was encoded in all renditions."),
      .number("first_highlight_s", "When the first highlight was encoded in all renditions."),
      .number("highlights_s", "When all highlights were."),
      .number("published_s", "When viewers could watch it."),
      .number("deadline_s", "When it had to be published."),
      .text("missed", "Whether it missed the deadline: yes or no; empty if that is still open."),
      .number("core_s", "The CPU time of its tasks."),
      .integer("catalog_title", "Its number in the catalog, if viewers watch it."),
    ])
}
