package import SimEngine

/// What happens in ingest: timers that the pipeline asks its owner for.
///
/// Timers are never cancelled. Each names the visit or the attempt that it belongs to, and does nothing once that is
/// over.
package enum IngestEvent: BitwiseCopyable, Hashable, Sendable {
  /// The next title that nobody planned begins to be uploaded.
  case uploadArrives
  /// A planned title or a release begins to be uploaded.
  case plannedUploadArrives(planned: UInt32)
  /// A refused uploader comes back.
  case uploaderReturns(title: UInt32, visit: UInt32)
  /// An uploader has waited long enough for a connection.
  case patienceEnds(title: UInt32, visit: UInt32)
  /// The last part arrives, or the upload is given up.
  case transferEnds(title: UInt32, visit: UInt32)
  /// A synchronous uploader has waited long enough for the answer.
  case answerIsLate(title: UInt32, visit: UInt32)
  /// A title has been looked at.
  case inspectionEnds(title: UInt32, visit: UInt32)
  /// A title has been cut into chunks.
  case cutEnds(title: UInt32, visit: UInt32)
  /// A title enters the catalog.
  case publicationEnds(title: UInt32, visit: UInt32)
  /// A worker ends its attempt.
  case attemptEnds(worker: UInt32, generation: UInt32)
  /// An attempt takes longer than it should.
  case attemptIsLate(worker: UInt32, generation: UInt32)
  /// The scheduler notices that the worker of a task is silent.
  case lossIsNoticed(loss: UInt32)
  /// A preemptible worker is taken away.
  case workerIsPreempted(worker: UInt32)
  /// A preempted worker is there again.
  case preemptionEnds(worker: UInt32)
  /// A worker fails.
  case workerFails(worker: UInt32)
  /// A failed worker is there again.
  case repairEnds(worker: UInt32)
  /// An outage begins.
  case outageBegins(outage: UInt32)
  /// An outage takes a worker.
  case outageTakes(worker: UInt32)
  /// A worker is there again after an outage.
  case outageReturns(worker: UInt32)

  /// Number and name of the kind, for digests and profiles; numbers go from 1 to `kindCount`.
  private var kindAndName: (UInt8, StaticString) {
    switch self {
    case .uploadArrives, .plannedUploadArrives: (1, "uploadArrives")
    case .uploaderReturns: (2, "uploaderReturns")
    case .patienceEnds: (3, "patienceEnds")
    case .transferEnds: (4, "transferEnds")
    case .answerIsLate: (5, "answerIsLate")
    case .inspectionEnds, .cutEnds: (6, "inspection")
    case .publicationEnds: (7, "publicationEnds")
    case .attemptEnds: (8, "attemptEnds")
    case .attemptIsLate: (9, "attemptIsLate")
    case .lossIsNoticed: (10, "lossIsNoticed")
    case .workerIsPreempted, .preemptionEnds: (11, "preemption")
    case .workerFails, .repairEnds: (12, "workerFailure")
    case .outageBegins, .outageTakes, .outageReturns: (13, "outage")
    }
  }

  /// Kinds of events.
  package static let kindCount: UInt8 = 13
  /// Number of the kind, from 1 to `kindCount`.
  package var kind: UInt8 { kindAndName.0 }
  /// Name of the kind.
  package var name: StaticString { kindAndName.1 }

  /// The title or worker that it is about.
  package var target: UInt32 {
    switch self {
    case .uploadArrives: 0
    case .plannedUploadArrives(let planned): planned
    case .uploaderReturns(let title, _), .patienceEnds(let title, _), .transferEnds(let title, _),
      .answerIsLate(let title, _), .inspectionEnds(let title, _), .cutEnds(let title, _),
      .publicationEnds(let title, _):
      title
    case .attemptEnds(let worker, _), .attemptIsLate(let worker, _): worker
    case .lossIsNoticed(let loss): loss
    case .workerIsPreempted(let worker), .preemptionEnds(let worker), .workerFails(let worker),
      .repairEnds(let worker), .outageTakes(let worker), .outageReturns(let worker):
      worker
    case .outageBegins(let outage): outage
    }
  }
}

/// A share of the workers that is lost for a while.
package struct WorkerOutage: Sendable, Equatable {
  /// When the first one goes.
  package var at: SimTime
  /// Share of the workers.
  var share: Double
  /// How long each of them is away.
  var duration: SimDuration
  /// Time from the first one that goes to the last.
  var ramp: SimDuration

  /// An outage.
  package init(at: SimTime, share: Double, duration: SimDuration, ramp: SimDuration = .zero) {
    self.at = at
    self.share = share
    self.duration = duration
    self.ramp = ramp
  }
}

/// A title that viewers can watch from now on.
package struct Publication: Sendable, Equatable {
  /// Number of the title.
  var title: Int
  /// Position in `ingest.planned`, or `nil`.
  var planned: Int?
  /// Since when.
  var at: SimTime
}
