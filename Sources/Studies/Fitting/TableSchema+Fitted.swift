import Findings
import Runs
package import Studies

// The tables that `fit` writes beside a scenario.

extension DataPackage {
  static let fittedName = "simrun-fit"

  /// The tables of a fitted folder.
  ///
  /// - Parameter channels: the file names of the live audiences, without `.csv`.
  package static func fitted(channels: [String]) -> DataPackage {
    let tables: [TableSchema] = [.fittedTitles, .fittedSessions, .fittedSites, .fittedContent]
    return DataPackage(
      tables + channels.map(TableSchema.fittedAudience) + [.measuredSummary, .measuredTimeseries],
      name: fittedName, description: "The tables of a scenario that simrun has fitted. An empty field is unknown.")
  }
}

extension TableSchema {
  private static let site = Field.text("site", "The name of the site in sites.csv.")

  static let fittedTitles = TableSchema(
    "titles", "the titles on demand",
    fields: [
      .text("name", "The name of the title."),
      .number("length_s", "Its length."),
      .number("weight", "Its popularity, relative to the other titles."),
      .text("kind", "Its kind, guessed from an access log; the simulation ignores it."),
      .number("segment_s", "The length of its segments; empty for that of ladder.json."),
      .number("rate", "Its bit rates, relative to those of ladder.json."),
      .text("paths", "From an access log: the path prefix of each rendition that was delivered, for placement.csv."),
    ])

  static let fittedSessions = TableSchema(
    "sessions", "the recorded sessions on demand", notes: "Only an access log gives access_mbps and actions.",
    fields: [
      .number("arrived_s", "The arrival, since the start of the recording."),
      site,
      .text("title", "The name of the title in titles.csv; empty if the simulation draws it."),
      .number("from_s", "The position in the title at which playback starts."),
      .number("watch_s", "The media time that is watched."),
      .number("access_mbps", "The rate of the viewer's access link.", unit: "Mbit/s"),
      .integer("top_rung", "The highest rendition that the player may choose, from 0."),
      .integer("first_rung", "The rendition that it starts with, from 0."),
      .text("actions", "Pauses and seeks in seconds, as pause@POSITION:LENGTH;seek@POSITION:TARGET."),
    ])

  static let fittedSites = TableSchema(
    "sites", "the edge sites", notes: "Only an export with countries gives the last column.",
    fields: [
      .text("name", "The name of the site."),
      .number("share", "Its share of the viewers."),
      .text("disk", "The size of its cache, with a unit; empty for that of cdn.edge.disk."),
      .text("region", "The name of its region in the scenario."),
    ])

  static let fittedContent = TableSchema(
    "content", "the segments that each cache held when the log began",
    notes: "It is written for an access log with a cache status.",
    fields: [
      site,
      .text("title", "The name of the title in titles.csv."),
      .integer("rung", "The rendition, or for audio the language, from 0."),
      .number("from_s", "The position in the title at which the segments begin."),
      .number("to_s", "The position at which they end."),
      .number("asked_s", "The time of their first request, since the start of the run."),
      .text("disk", "The size of the cache that was observed, with a unit."),
      .integer("held", "1 if the cache had these segments, and 0 if it did not."),
      .integer("audio", "1 for audio, and 0 for video."),
    ])

  static func fittedAudience(named name: String) -> TableSchema {
    TableSchema(
      name, "the audience of one live channel or event", notes: "The key live of the scenario names its channel.",
      fields: [
        .text("at", "The local date and time, as YYYY-MM-DD hh:mm:ss."),
        .number("viewers", "The simultaneous viewers; minutes without a change may have no row."),
      ])
  }

  static let measuredSummary = measured(
    "summary", "the metrics of an access log", .integer("seed", "Always empty; a run has its seed here."))

  static let measuredTimeseries = measured("timeseries", "the metrics of an access log in every time window", windowEnd)

  private static func measured(_ name: String, _ title: String, _ leading: Field) -> TableSchema {
    TableSchema(
      "measured/\(name)", title, notes: "It has the layout of a run's table, and the configuration is always measured.",
      fields: runKey + [leading] + metricValue)
  }
}
