package import SimEngine
import TextFormats

/// How titles come into the platform: uploads, inspection, chunks, encoding tasks, workers, deadlines.
@usableFromInline package struct IngestSettings: Sendable, Equatable {
  /// Uploads of the whole platform a second, at all times.
  package var uploadsPerSecond = 40.0 / 3_600
  /// Stretches of time with further uploads.
  package var bursts: [UploadBurstSettings] = []
  /// Titles that are known beforehand, each with its own deadline.
  package var planned: [PlannedTitleSettings] = []
  /// `nil` if the releases of the catalog do not go through ingest.
  package var releases: ReleaseUploadSettings?
  /// Mixture of the urgencies of the other titles.
  package var classes: [TitleClassSettings] = [TitleClassSettings()]
  /// Length, size and complexity of what is uploaded.
  package var source = SourceSettings()
  /// Whether an uploader waits for the processing.
  package var upload = UploadMode.asynchronous
  /// The servers that uploads arrive at.
  package var frontEnd = FrontEndSettings()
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
}

/// Whether an uploader waits for the processing.
package enum UploadMode: String, CaseIterable, Sendable {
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
package struct UploadBurstSettings: Sendable, Equatable {
  /// Time of day at which it begins.
  package var at = SimDuration.zero
  /// How long it lasts.
  package var lasts = SimDuration.milliseconds(1_800_000)
  /// Uploads a second beside the usual ones.
  package var uploadsPerSecond = 0.0

  /// Half an hour of nothing.
  package init() {}
}

/// A title that is known beforehand.
package struct PlannedTitleSettings: Sendable, Equatable {
  /// Name in ingest.csv.
  package var name = ""
  /// Time of day at which its upload begins.
  package var at = SimDuration.zero
  /// Time of day by which it must be published.
  package var deadline = SimDuration.zero
  /// Length of the title.
  package var length = SimDuration.milliseconds(3_000_000)
  /// How urgent it is.
  package var priority = TitlePriority.premiere
  /// Whether it is the title of `viewers.premiere`.
  package var isPremiere = false

  /// A nameless title of 50 minutes.
  package init() {}
}

/// A share of the titles that are not planned, and how urgent they are.
package struct TitleClassSettings: Sendable, Equatable {
  /// How urgent they are.
  package var priority = TitlePriority.catalog
  /// Weight of the class.
  package var share = 1.0
  /// Time from the begin of the upload by which they must be published.
  package var deadline = SimDuration.milliseconds(86_400_000)

  /// Catalog titles with a day's time.
  package init() {}
}
