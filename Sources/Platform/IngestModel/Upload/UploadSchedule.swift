package import SimEngine

/// The uploads and bursts that are known in advance, in the time of the run.
package struct UploadSchedule: Sendable, Equatable {
  /// A title whose source is known to be usable.
  package struct Upload: Sendable, Equatable {
    package var at: SimTime
    /// Time from the start of the upload to the deadline.
    package let lead: SimDuration
    let length: SimDuration
    let priority: TitlePriority
    /// Position in `ingest.planned`.
    let planned: Int?
    /// Its number in the catalog, if viewers watch it.
    package var catalogTitle: Int?
    /// Names its random streams.
    let key: UInt64
  }

  /// The planned titles in their order, then the releases.
  package var uploads: [Upload]
  /// The start of each burst.
  package var bursts: [SimTime]

  /// Planned titles and bursts on the first day of a run that starts at a time of day.
  package init(_ settings: IngestSettings, start: SimDuration) {
    uploads = settings.planned.enumerated().map { index, planned in
      Upload(
        at: .zero + IngestClock.sinceStart(planned.at, start: start),
        lead: IngestClock.sinceStart(planned.deadline, start: planned.at), length: planned.length,
        priority: planned.priority, planned: index, key: UInt64(index))
    }
    bursts = settings.bursts.map { .zero + IngestClock.sinceStart($0.at, start: start) }
  }

  /// Adds the upload of a title that is released at a time.
  package mutating func add(
    release title: Int, at time: SimTime, length: SimDuration, _ settings: ReleaseUploadSettings
  ) {
    precondition(time - settings.lead >= .zero, "the upload begins within the run")
    uploads.append(
      Upload(
        at: time - settings.lead, lead: settings.lead, length: length, priority: settings.priority, planned: nil,
        catalogTitle: title, key: 1 << 33 | UInt64(title)))
  }
}
