package import SimEngine

/// Everything that ingest counts, as running totals since the start of the run.
package struct IngestTotals: RunningTotals, Equatable {
  /// Where its counters lie.
  package static let counters = CounterLayout(IngestTotals())

  /// Titles whose uploader came.
  package var arrived: Int64 = 0
  /// Titles that were accepted whole, counted once a visit.
  var accepted: Int64 = 0
  /// Titles that viewers can watch.
  package var published: Int64 = 0
  /// Titles that will not be published, by cause.
  package var failed = [Int64](repeating: 0, count: TitleFailure.allCases.count)
  /// Uploaders that found neither a connection nor a place in the queue.
  package var refused: Int64 = 0
  /// Uploaders that waited for a connection in vain.
  package var impatient: Int64 = 0
  /// Synchronous uploads whose answer did not come in time; their work is thrown away.
  package var unanswered: Int64 = 0
  /// Uploaders that came again.
  package var returned: Int64 = 0
  /// Parts of uploads.
  var parts: Int64 = 0
  /// Attempts beyond the first one of a part.
  package var resentParts: Int64 = 0
  /// Bytes of sources that were accepted.
  package var sourceBytes: Int128 = 0
  /// Chunks cut.
  package var chunks: Int64 = 0
  /// Chunks longer than wished.
  var overlongChunks: Int64 = 0
  /// Cuts where a keyframe had to be made.
  package var forcedCuts: Int64 = 0
  /// Tasks that became ready, done, and dropped because their title failed or was given up.
  var tasksReleased: Int64 = 0
  /// Tasks that were done.
  package var tasksDone: Int64 = 0
  /// Tasks that were dropped undone.
  var tasksDropped: Int64 = 0
  /// Attempts that began.
  package var attempts: Int64 = 0
  /// Attempts by how they ended.
  var attemptsEnded = [Int64](repeating: 0, count: AttemptEnd.allCases.count)
  /// Worker time of attempts by how they ended, in nanoseconds.
  package var attemptNs = [Int128](repeating: 0, count: AttemptEnd.allCases.count)
  /// Copies of late tasks.
  package var copies: Int64 = 0
  /// Copies that ended before the original.
  package var copiesFirst: Int64 = 0
  /// Objects written.
  var writes: Int64 = 0
  /// Bytes of these.
  package var writtenBytes: Int128 = 0
  /// Worker time busy, idle and away, in nanoseconds.
  package var busyNs: Int128 = 0
  /// Worker time without work, in nanoseconds.
  package var idleNs: Int128 = 0
  /// Worker time lost to preemption, failures and outages, in nanoseconds.
  package var awayNs: Int128 = 0
  /// Titles that came and have neither been published nor failed, times nanoseconds.
  package var titleNs: Int128 = 0
  /// Time integrals of the `IngestLevels` of the same names, in nanoseconds.
  package var waitingUploadsNs: Int128 = 0
  package var heldSlotsNs: Int128 = 0
  package var waitingInspectionsNs: Int128 = 0
  package var readyTasksNs: Int128 = 0
  /// The time integral of `IngestLevels.readyNs`, in square nanoseconds.
  package var readyWorkNs2: Int128 = 0

  /// Nothing yet.
  package init() {}
}

/// How an attempt at a task ends.
package enum AttemptEnd: Int, CaseIterable, Sendable {
  /// The task is done by it.
  case useful = 0
  /// It failed by itself.
  case failed = 1
  /// Its machine was taken away or failed.
  case lost = 2
  /// Another attempt at the task was first.
  case overtaken = 3
  /// Its title failed or was given up.
  case dropped = 4

  /// Name in tables.
  package var name: String { "\(self)" }
}

/// How much of everything there is at one moment.
package struct IngestLevels: Sendable, Equatable {
  /// Uploaders that wait for a connection.
  package var waitingUploads = 0
  /// Connections that are held.
  package var heldSlots = 0
  /// Titles that wait for their inspection.
  var waitingInspections = 0
  /// Titles that came and have neither been published nor failed.
  package var titlesInProgress = 0
  /// Titles whose tasks wait or run.
  var titlesEncoding = 0
  /// Tasks that could begin if there were a worker.
  package var readyTasks = 0
  /// Expected worker time of these, in nanoseconds.
  package var readyNs: Int128 = 0
  /// Workers that work.
  var busyWorkers = 0
  /// Workers that are away.
  var awayWorkers = 0
}
