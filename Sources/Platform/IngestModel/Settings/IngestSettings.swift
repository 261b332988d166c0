package import SimEngine
public import TextFormats

/// How titles come into the platform: uploads, inspection, chunks, encoding tasks, workers, deadlines.
@usableFromInline package struct IngestSettings: SettingsGroup, Equatable {
  /// Uploads of the whole platform a second, at all times.
  package var uploadsPerSecond = 40.0 / 3_600
  /// Stretches of time with further uploads.
  package var bursts: [UploadBurstSettings] = []
  /// Titles that are known beforehand, each with its own deadline.
  package var planned: [PlannedTitleSettings] = []
  /// `nil` if the releases of the catalog do not go through ingest.
  package var releases: ReleaseUploadSettings?
  /// Mixture of the urgencies of the other titles.
  var classes: [TitleClassSettings] = [TitleClassSettings()]
  /// Length, size and complexity of what is uploaded.
  package var source = SourceSettings()
  /// Whether an uploader waits for the processing.
  var upload = UploadMode.asynchronous
  /// The servers that uploads arrive at.
  var frontEnd = FrontEndSettings()
  /// Uploaders' links, and the parts that an upload is sent in.
  package var transfer = TransferSettings()
  /// The look at a source before work is spent on it.
  package var inspection = InspectionSettings()
  /// How a source is cut.
  package var chunks = ChunkSettings()
  /// What is made of every chunk.
  package var encoding = EncodingSettings()
  /// The machines that do it.
  package var workers = WorkerSettings()
  /// Which task goes first, and what becomes of slow and failed ones.
  package var scheduler = SchedulerSettings()
  /// From the last task to the catalog.
  package var publishing = PublishingSettings()
  /// In a cache run, the tasks and workers that one simulated task and worker stand for; 0 chooses a number.
  package var taskWeight = 0

  /// 40 uploads an hour on 2000 workers.
  @usableFromInline package init() {}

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

/// Whether an uploader waits for the processing.
enum UploadMode: String, CaseIterable, Sendable {
  /// The connection stays open until the title is published, and holds its place at the front end for so long.
  case synchronous
  /// The upload is accepted as soon as its last part is there; the rest happens from a queue.
  case asynchronous
}

/// How urgent a title is.
package enum TitlePriority: String, CaseIterable, Sendable {
  /// Everybody waits for it.
  case premiere
  /// It is to be there tomorrow.
  case nextDay = "next_day"
  /// It fills the catalog.
  case catalog

  /// Position in order of urgency, 0 first.
  var rank: Int { TitlePriority.allCases.firstIndex(of: self) ?? 0 }
}

/// A stretch of time with further uploads.
package struct UploadBurstSettings: SettingsGroup, Equatable {
  /// Time of day at which it begins.
  package var at = SimDuration.zero
  /// How long it lasts.
  package var lasts = SimDuration.milliseconds(1_800_000)
  /// Uploads a second beside the usual ones.
  package var uploadsPerSecond = 0.0

  /// Half an hour of nothing.
  package init() {}

  /// The table of an element of `ingest.bursts`.
  package static var settings: SettingsTable<UploadBurstSettings> {
    SettingsTable<UploadBurstSettings>("A period with extra uploads.")
      .clock("at", \.at.nanoseconds, "Time of day at which it begins.")
      .duration("for", \.lasts.nanoseconds, 1_000_000_000...2_592_000_000_000_000, "Duration.")
      .rate("uploads", \.uploadsPerSecond, 0...1_000, "Extra upload rate.")
      .required("at", "uploads")
  }
}

/// A title that is known beforehand.
package struct PlannedTitleSettings: SettingsGroup, Equatable {
  /// Name in ingest.csv.
  package var name = ""
  /// Time of day at which its upload begins.
  package var at = SimDuration.zero
  /// Time of day by which it must be published.
  package var deadline = SimDuration.zero
  /// Length of the title.
  package var length = SimDuration.milliseconds(3_000_000)
  /// How urgent it is.
  var priority = TitlePriority.premiere
  /// Whether it is the title of `viewers.premiere`.
  package var isPremiere = false

  /// A nameless title of 50 minutes.
  package init() {}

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

/// A share of the titles that are not planned, and how urgent they are.
struct TitleClassSettings: SettingsGroup, Equatable {
  /// How urgent they are.
  var priority = TitlePriority.catalog
  /// Weight of the class.
  var share = 1.0
  /// Time from the begin of the upload by which they must be published.
  var deadline = SimDuration.milliseconds(86_400_000)

  /// Catalog titles with a day's time.
  init() {}

  /// The table of an element of `ingest.classes`.
  static var settings: SettingsTable<TitleClassSettings> {
    SettingsTable<TitleClassSettings>("A priority class of titles.")
      .choice("priority", \.priority, "Priority.")
      .number("share", \.share, 0...1_000_000, "Weight of the class; the weights need not add up to 1.")
      .duration(
        "deadline", \.deadline.nanoseconds, 60_000_000_000...2_592_000_000_000_000,
        "Time from the first attempt to upload by which they must be published.")
  }
}
