public import IngestModel
import SimEngine
public import TextFormats

extension IngestSettings: SettingsGroup {
  /// The table of `ingest`.
  @usableFromInline package static var settings: SettingsTable<IngestSettings> {
    SettingsTable<IngestSettings>("Upload, encoding and publication of titles.")
      .rate("uploads", \.uploadsPerSecond, 0...1_000, "Base upload rate of the whole platform (Poisson).")
      .marked(.assumption)
      .list("bursts", \.bursts, 0...64, "Periods with extra uploads.")
      .marked(.assumption)
      .list("planned", \.planned, 0...1_000, "Scheduled titles, each with its own deadline.")
      .marked(.assumption)
      .optionalGroup(
        "releases", \.releases,
        "Uploads each of catalog.releases, which is placed and watched only once it is published."
      )
      .list("classes", \.classes, 1...16, "Priority classes of the other titles.")
      .group("source", \.source, "Length, size and complexity of what is uploaded.")
      .marked(.assumption)
      .choice("upload", \.upload, "Whether an uploader waits for processing (synchronous) or only for the transfer.")
      .group("front_end", \.frontEnd, "The upload servers.")
      .group("transfer", \.transfer, "Uploaders' links and multipart uploads.")
      .group("inspection", \.inspection, "Inspection of a source before encoding.")
      .group("chunks", \.chunks, "How a source is cut.")
      .group("encoding", \.encoding, "Renditions and codecs to encode.")
      .group("workers", \.workers, "The encoding workers.")
      .group("scheduler", \.scheduler, "Task order, retries and speculative execution.")
      .group("publishing", \.publishing, "Publication after the last task.")
      .integer(
        "task_weight", \.taskWeight, 0...1_000,
        "In a cache-only run, one simulated task and worker stand for this many, and ingest.csv lists only planned and "
          + "released titles. 1 simulates every task. 0 chooses a number if there are over a million tasks."
      )
      .marked(.assumption)
      .check { ingest, places in
        var findings: [InputDiagnostic] = []
        if !ingest.classes.contains(where: { $0.share > 0 }) {
          findings.append(places.finding("classes", "at least one class needs a share above 0"))
        }
        if ingest.taskWeight > ingest.workers.count {
          findings.append(places.finding("task_weight", "must not exceed the number of workers"))
        }
        let premieres = ingest.planned.filter(\.isPremiere).count
        if premieres > 1 {
          findings.append(
            places.finding("planned", "\(premieres) titles claim to be the premiere of 'viewers.premiere'"))
        }
        return findings
      }
  }
}

extension UploadBurstSettings: SettingsGroup {
  /// The table of an element of `ingest.bursts`.
  package static var settings: SettingsTable<UploadBurstSettings> {
    SettingsTable<UploadBurstSettings>("A period with extra uploads.")
      .clock("at", \.at.nanoseconds, "Time of day at which it begins.")
      .duration("for", \.lasts.nanoseconds, 1_000_000_000...2_592_000_000_000_000, "Duration.")
      .rate("uploads", \.uploadsPerSecond, 0...1_000, "Extra upload rate.")
      .required("at", "uploads")
  }
}

extension PlannedTitleSettings: SettingsGroup {
  /// The table of an element of `ingest.planned`.
  package static var settings: SettingsTable<PlannedTitleSettings> {
    SettingsTable<PlannedTitleSettings>("A scheduled title.")
      .text("name", \.name, "Name in ingest.csv.")
      .clock("at", \.at.nanoseconds, "Time of day at which its upload begins.")
      .clock("deadline", \.deadline.nanoseconds, "Time of day by which it must be published.")
      .duration("length", \.length.nanoseconds, 60_000_000_000...86_400_000_000_000, "Length of the title.")
      .choice("priority", \.priority, "Priority.")
      .flag("premiere", \.isPremiere, "Whether it is the title of viewers.premiere, which then waits for it.")
      .required("name", "at", "deadline", "length")
  }
}

extension TitleClassSettings: SettingsGroup {
  /// The table of an element of `ingest.classes`.
  package static var settings: SettingsTable<TitleClassSettings> {
    SettingsTable<TitleClassSettings>("A priority class of titles.")
      .choice("priority", \.priority, "Priority.")
      .number("share", \.share, 0...1_000_000, "Weight of the class; the weights need not add up to 1.")
      .duration(
        "deadline", \.deadline.nanoseconds, 60_000_000_000...2_592_000_000_000_000,
        "Time from the first attempt to upload by which they must be published.")
  }
}
