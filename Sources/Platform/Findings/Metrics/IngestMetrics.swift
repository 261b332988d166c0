import IngestModel
package import PlatformCore

/// What ingest did in a stretch of time.
package struct IngestSpan: Sendable {
  let totals: IngestTotals
  /// What was in the pipeline at the end of each window of the stretch; at least one.
  let levels: [IngestLevels]
  let seconds: Double
  /// Cores of a simulated worker.
  let cores: Int
  let weights: (workers: Int, tasks: Double)

  /// The real tasks behind some simulated ones.
  func tasks(_ count: some BinaryInteger) -> Double { (Double(count) * weights.tasks).rounded() }
  /// The mean number of real workers behind some time of simulated ones.
  func workers(_ ns: Int128) -> Double { Double(ns) * 1e-9 / seconds * Double(weights.workers) }

  /// What is in the pipeline at the end.
  var last: IngestLevels { levels[levels.count - 1] }

  /// The time average of a level, from its integral in nanoseconds.
  func mean(_ integral: KeyPath<IngestTotals, Int128>) -> Double { Double(totals[keyPath: integral]) * 1e-9 / seconds }

  func coreHours(_ workerNs: Int128) -> Double { Double(workerNs) * Double(cores) / 3.6e12 }
  /// Worker time, whatever it went to.
  var workerNs: Double { Double(totals.busyNs) + Double(totals.idleNs) + Double(totals.awayNs) }
}

/// Titles on their way from upload to publication.
package struct IngestMetrics: MetricGroup {
  package typealias Subject = IngestSpan

  /// Unlike the sites, ingest is never a slice; who scales results up by the kept share must leave these alone.
  package let simulatedShare = Measure<IngestSpan>("simulated_share", "simulated share of ingest") { _ in 1
  }
  package let uploads = Measure<IngestSpan>("uploads", "uploads") { Double($0.totals.arrived) }
  package let published = Measure<IngestSpan>(
    "titles_published", "published titles", better: .more, in: [.summary, .series], .comparison,
    .line(.ingest, "{} titles published"), .chart(.published)
  ) { Double($0.totals.published) }
  package let failed = Measure<IngestSpan>(
    "titles_failed", "failed titles", better: .less, .comparison, .line(.ingest, "{} failed")
  ) { Double($0.totals.failed.reduce(0, +)) }
  package let inProgressEnd = Measure<IngestSpan>("titles_in_progress_end", "titles in progress at the end") {
    Double($0.last.titlesInProgress)
  }
  package let inProgressMean = Measure<IngestSpan>("titles_in_progress_mean", "mean titles in progress") {
    $0.mean(\.titleNs)
  }
  package let turnedAway = Measure<IngestSpan>(
    "uploads_turned_away", "rejected uploads", better: .less, in: [.summary, .series], .comparison,
    .chart(.uploadQueue, as: "rejected")
  ) { Double($0.totals.refused + $0.totals.impatient) }
  package let refused = Measure<IngestSpan>("uploads_refused", "uploads refused at a full queue", better: .less) {
    Double($0.totals.refused)
  }
  package let timedOut = Measure<IngestSpan>("uploads_timed_out", "uploads that timed out in the queue", better: .less)
  {
    Double($0.totals.impatient)
  }
  package let unanswered = Measure<IngestSpan>(
    "uploads_unanswered", "uploads whose response timed out", better: .less
  ) {
    Double($0.totals.unanswered)
  }
  package let returned = Measure<IngestSpan>("uploads_returned", "upload retries") {
    Double($0.totals.returned)
  }
  package let resentParts = Measure<IngestSpan>("resent_parts", "retransmitted upload parts", better: .less) {
    Double($0.totals.resentParts)
  }
  package let sourceBytes = Measure<IngestSpan>("source_bytes", "bytes uploaded", unit: "bytes") {
    Double($0.totals.sourceBytes)
  }
  package let failures = TitleFailure.allCases.map { failure in
    let words = failure.name.replacing("_", with: " ")
    return Measure<IngestSpan>("failed_\(failure.name)", "failed titles: \(words)") {
      Double($0.totals.failed[Int(failure.rawValue)])
    }
  }

  package let uploadQueueMean = Measure<IngestSpan>("upload_queue_mean", "mean upload queue length", better: .less) {
    $0.mean(\.waitingUploadsNs)
  }
  package let uploadQueuePeak = Measure<IngestSpan>("upload_queue_peak", "peak upload queue length", better: .less) {
    Double($0.levels.map(\.waitingUploads).max() ?? 0)
  }
  package let uploadSlotsMean = Measure<IngestSpan>("upload_slots_mean", "mean active uploads") {
    $0.mean(\.heldSlotsNs)
  }
  package let inspectionQueueMean = Measure<IngestSpan>(
    "inspection_queue_mean", "mean inspection queue length", better: .less
  ) { $0.mean(\.waitingInspectionsNs) }
  package let backlogTasksMean = Measure<IngestSpan>("backlog_tasks_mean", "mean queued encoding tasks", better: .less)
  {
    $0.mean(\.readyTasksNs) * $0.weights.tasks
  }
  package let backlogTasksPeak = Measure<IngestSpan>("backlog_tasks_peak", "peak queued encoding tasks", better: .less)
  {
    $0.tasks($0.levels.map(\.readyTasks).max() ?? 0)
  }
  package let backlogMean = Measure<IngestSpan>(
    "backlog_core_h_mean", "mean encoding backlog in core-hours", unit: "h", better: .less
  ) { $0.mean(\.readyWorkNs2) * $0.coreHours(1) }
  package let backlogPeak = Measure<IngestSpan>(
    "backlog_core_h_peak", "peak encoding backlog in core-hours", unit: "h", better: .less
  ) { $0.coreHours($0.levels.map(\.readyNs).max() ?? 0) }

  package let tasksDone = Measure<IngestSpan>("tasks_done", "completed encoding tasks") {
    $0.tasks($0.totals.tasksDone)
  }
  package let attempts = Measure<IngestSpan>("attempts", "encoding task attempts") { $0.tasks($0.totals.attempts) }
  package let copies = Measure<IngestSpan>("copies", "speculative copies of slow tasks") { $0.tasks($0.totals.copies) }
  package let copiesFirst = Measure<IngestSpan>("copies_first", "speculative copies that finished first") {
    $0.tasks($0.totals.copiesFirst)
  }
  package let chunks = Measure<IngestSpan>("chunks", "chunks cut") { Double($0.totals.chunks) }
  package let forcedCuts = Measure<IngestSpan>("forced_cuts", "cuts at a forced keyframe") {
    Double($0.totals.forcedCuts)
  }
  package let writtenBytes = Measure<IngestSpan>("written_bytes", "bytes written", unit: "bytes") {
    Double($0.totals.writtenBytes)
  }
  package let busyCores = Measure<IngestSpan>("busy_cores_mean", "mean busy cores") {
    Double($0.totals.busyNs) * 1e-9 * Double($0.cores) / $0.seconds
  }
  package let coreHours = Measure<IngestSpan>(
    "core_hours", "core-hours", unit: "h", better: .less, .line(.ingest, "{} of core time")
  ) {
    $0.coreHours($0.totals.busyNs)
  }
  package let coreHoursByEnd = AttemptEnd.allCases.map { ending in
    Measure<IngestSpan>(
      "core_hours_\(ending.name)", "core-hours of attempts that ended as \(ending.name)", unit: "h", .chart(.coreHours)
    ) { $0.coreHours($0.totals.attemptNs[ending.rawValue]) }
  }
  package let wastedCoreHours = Measure<IngestSpan>(
    "core_hours_wasted", "wasted core-hours", unit: "h", better: .less, .comparison, .chart(.coreHours)
  ) { $0.coreHours($0.totals.attemptNs.reduce(0, +) - $0.totals.attemptNs[AttemptEnd.useful.rawValue]) }
  package let workerUse = Measure<IngestSpan>("worker_utilisation", "utilisation of the available encoders") {
    Double($0.totals.busyNs) / ($0.workerNs - Double($0.totals.awayNs))
  }
  package let awayShare = Measure<IngestSpan>("workers_away_share", "share of encoders unavailable") {
    Double($0.totals.awayNs) / $0.workerNs
  }

  package let uploadRate = Measure<IngestSpan>(
    "uploads_per_h", "uploads per hour", unit: "1/h", in: .series, .chart(.uploads, as: "arriving")
  ) { Double($0.totals.arrived) * 3_600 / $0.seconds }
  package let uploadQueue = Measure<IngestSpan>(
    "upload_queue", "queued uploads", in: .series, .chart(.uploadQueue, as: "waiting")
  ) { Double($0.last.waitingUploads) }
  package let uploadSlots = Measure<IngestSpan>(
    "upload_slots", "active uploads", in: .series, .chart(.uploadQueue, as: "active")
  ) { Double($0.last.heldSlots) }
  package let inProgress = Measure<IngestSpan>(
    "titles_in_progress", "titles in progress", in: .series, .chart(.titles)
  ) { Double($0.last.titlesInProgress) }
  package let backlogTasks = Measure<IngestSpan>(
    "backlog_tasks", "queued encoding tasks", in: .series, .chart(.backlogTasks, as: "tasks")
  ) { $0.tasks($0.last.readyTasks) }
  package let backlog = Measure<IngestSpan>(
    "backlog_core_h", "encoding backlog in core-hours", unit: "h", in: .series, .comparedOverTime,
    .chart(.backlog, as: "backlog")
  ) { $0.coreHours($0.last.readyNs) }
  package let busyWorkers = Measure<IngestSpan>(
    "busy_workers", "busy encoders", in: .series, .chart(.workers, as: "busy")
  ) { $0.workers($0.totals.busyNs) }
  package let awayWorkers = Measure<IngestSpan>(
    "away_workers", "unavailable encoders", in: .series, .chart(.workers, as: "unavailable")
  ) { $0.workers($0.totals.awayNs) }
}

/// What became of titles in a stretch of time, all of them or those of one priority.
package struct PublicationSpan: Sendable {
  /// Times from arrival to publication, in seconds, ascending.
  let publishTimes: [Double]
  /// Times from arrival to the first highlight, in seconds, ascending.
  let highlightTimes: [Double]
  /// Titles of which it became known whether they meet their deadline, and those that do not.
  let decided: Int
  let missed: Int

  /// The value of rank ceil(share n); NaN of nothing.
  static func quantile(_ share: Double, _ ascending: [Double]) -> Double {
    guard !ascending.isEmpty else { return .nan }
    let rank = Int((share * Double(ascending.count)).rounded(.up))
    return ascending[min(max(rank, 1), ascending.count) - 1]
  }
}

/// How long titles take, and whether they are in time.
package struct PublicationMetrics: MetricGroup {
  package typealias Subject = PublicationSpan

  package let publishMean = Measure<PublicationSpan>(
    "time_to_publish_mean_s", "mean time to publish", unit: "s", better: .less, in: [.summary, .eachSummary]
  ) { $0.publishTimes.reduce(0, +) / Double($0.publishTimes.count) }
  package let publishMedian = Measure<PublicationSpan>(
    "time_to_publish_p50_s", "median time to publish", unit: "s", better: .less, in: [.summary, .eachSummary],
    .chart(.timeToPublish)
  ) { PublicationSpan.quantile(0.5, $0.publishTimes) }
  package let publishLate = Measure<PublicationSpan>(
    "time_to_publish_p95_s", "p95 time to publish", unit: "s", better: .less,
    in: [.summary, .eachSummary],
    .comparison, .line(.ingest, "p95 {} to publish"), .chart(.timeToPublish)
  ) { PublicationSpan.quantile(0.95, $0.publishTimes) }
  package let publishLatest = Measure<PublicationSpan>(
    "time_to_publish_p99_s", "p99 time to publish", unit: "s", better: .less,
    in: [.summary, .eachSummary],
    .chart(.timeToPublish)
  ) { PublicationSpan.quantile(0.99, $0.publishTimes) }
  package let highlightMedian = Measure<PublicationSpan>(
    "time_to_highlight_p50_s", "median time to the first highlight", unit: "s", better: .less,
    in: [.summary, .eachSummary]
  ) { PublicationSpan.quantile(0.5, $0.highlightTimes) }
  package let highlightLate = Measure<PublicationSpan>(
    "time_to_highlight_p95_s", "p95 time to the first highlight", unit: "s", better: .less,
    in: [.summary, .eachSummary], .comparison
  ) { PublicationSpan.quantile(0.95, $0.highlightTimes) }
  package let decided = Measure<PublicationSpan>(
    "deadlines_decided", "deadlines that were met or missed", in: [.summary, .eachSummary]
  ) { Double($0.decided) }
  package let missed = Measure<PublicationSpan>(
    "deadlines_missed", "missed deadlines", better: .less, in: [.summary, .eachSummary], .comparison,
    .line(.ingest, "{} deadlines missed")
  ) { Double($0.missed) }
  package let missShare = Measure<PublicationSpan>(
    "deadline_miss_share", "share of missed deadlines", better: .less, in: [.summary, .eachSummary]
  ) { Double($0.missed) / Double($0.decided) }
}

/// Viewers who asked for a title before ingest had published it.
package struct EarlyPlayMetrics: MetricGroup {
  package typealias Subject = EarlyPlays

  package let lost = Measure<EarlyPlays>(
    "plays_lost_to_late_publication", "plays lost to late publication", better: .less, .comparison,
    .line(.ingest, "{} play{s} lost to late publication")
  ) { Double($0.lost) }
  package let highlights = Measure<EarlyPlays>(
    "highlight_plays", "plays of highlights", .line(.ingest, "{} play{s} of highlights"),
    .quietAtZero
  ) { Double($0.highlights) }
}

/// The planned title that viewers wait for.
package struct PremiereMetrics: MetricGroup {
  package typealias Subject = Double

  package let late = Measure<Double>(
    "premiere_late_s", "delay of the premiere", unit: "s", better: .less, .comparison
  ) { $0 }
}
