package import IngestModel
import Scenarios
package import SimEngine

/// Where titles come into the platform: the ingest pipeline as a partition of its own.
///
///     uploads -> [pipeline] -> published titles --published--> search
///                                               '--released--> every edge site, for the one that viewers wait for
///
/// It is always simulated whole: its load comes from uploaders, not from viewers, and a title cannot be thinned.
typealias IngestCenter = StatePartition<IngestCenterState>

/// What happens in the ingest partition.
enum IngestCenterEvent: PartitionEvent {
  /// A timer of the pipeline.
  case pipeline(IngestEvent)
  /// A window of the time series ends.
  case snapshot

  var mark: EventMark {
    switch self {
    case .pipeline(let event): EventMark(event.kind, event.name, target: event.target)
    case .snapshot: EventMark(IngestEvent.kindCount + 1, "snapshot")
    }
  }
}

/// The pipeline, its queue, and what was seen of it.
struct IngestCenterState: PartitionState, ~Copyable {
  private var queue: EventQueue<IngestCenterEvent>
  private var pipeline: IngestPipeline
  private let directory: PartitionDirectory
  private let askers: Askers
  /// Number in the catalog of the title that viewers wait for, and its position among the planned ones.
  private let premiere: (title: UInt32, planned: Int)?
  private let observation: ObservationSchedule
  private let cores: Int
  private let names: [String]
  var outbox: Outbox
  private var snapshots: [IngestSnapshot] = []
  private(set) var record: EventRecord

  /// - Parameter address: Number of the partition in the directory.
  init(
    scenario: Scenario, settings: IngestSettings, catalog: Catalog, keyframes: KeyframeSource?, address: PartitionIndex,
    directory: PartitionDirectory, askers: Askers, run: RunIdentity
  ) {
    queue = EventQueue(backing: run.queue)
    pipeline = IngestPipeline(
      settings, start: scenario.start, duration: scenario.duration, keyframes: keyframes,
      outages: scenario.failures(of: WorkersFailure.self).map { failure in
        WorkerOutage(
          at: scenario.moment(failure.span.at), share: failure.share, duration: failure.span.duration,
          ramp: failure.ramp)
      }, seed: run.seed, replication: run.replication)
    self.directory = directory
    outbox = Outbox(of: address)
    self.askers = askers
    let planned = settings.planned.firstIndex { $0.isPremiere }
    premiere = planned.flatMap { planned in catalog.premiereTitle.map { (UInt32($0), planned) } }
    observation = ObservationSchedule(scenario: scenario)
    cores = settings.workers.cores
    names = settings.planned.map(\.name)
    record = EventRecord("ingest", named: "ingest", at: address, run: run)
    queue.schedule(.snapshot, at: observation.next(after: .zero))
    scheduleTimers()
  }

  mutating func nextEventTime() -> SimTime { queue.nextTime() ?? .distantFuture }

  mutating func run(before limit: SimTime) {
    record.windowBegins()
    while let event = queue.popNext(before: limit) {
      let now = queue.now
      switch event {
      case .pipeline(let event):
        pipeline.handle(event, at: now)
        scheduleTimers()
        announce(at: now)
      case .snapshot:
        queue.schedule(.snapshot, at: observation.next(after: now))
        takeSnapshot(at: now)
      }
      if record.note(event.mark, draws: pipeline.draws, at: now) { checkInvariants(at: now) }
    }
  }

  private mutating func scheduleTimers() {
    pipeline.takeTimers { event, at in queue.schedule(.pipeline(event), at: at) }
  }

  /// Tells the search of new titles, and the sites of the one that their viewers wait for.
  private mutating func announce(at now: SimTime) {
    var published = 0
    var isPremiereThere = false
    pipeline.takePublications { [premiere] publication in
      published += 1
      if let premiere, publication.planned == premiere.planned { isPremiereThere = true }
    }
    if let services = directory.services {
      for _ in 0..<published { send(.published, to: services, at: now) }
    }
    guard isPremiereThere, let premiere else { return }
    for site in directory.sites { send(.released(title: premiere.title), to: PartitionIndex(site), at: now) }
  }

  /// Sends a message, which takes as long as one from there.
  private mutating func send(_ body: PlatformMessage.Body, to: PartitionIndex, at now: SimTime) {
    outbox.send(body, to: to, after: askers.latency(to: to), at: now)
  }

  mutating func receive(_: PlatformMessage) { preconditionFailure("nobody sends anything to ingest") }

  private mutating func checkInvariants(at now: SimTime) {
    for claim in pipeline.contradictions(at: now) { record.expect(false, claim, at: now) }
  }

  private mutating func takeSnapshot(at now: SimTime) {
    snapshots.append(IngestSnapshot(at: now, totals: pipeline.totals(at: now), levels: pipeline.levels))
    checkInvariants(at: now)
  }

  mutating func finish(at end: SimTime) -> ComponentRecord {
    if snapshots.last?.at != end { takeSnapshot(at: end) }
    return .ingest(
      IngestRecord(
        snapshots: snapshots, titles: pipeline.titles, cores: cores, names: names, premiere: premiere?.planned,
        warmup: observation.warmup, end: end, violations: record.violations))
  }
}

/// What the ingest partition has seen.
package struct IngestRecord: Sendable {
  package let snapshots: [IngestSnapshot]
  package let titles: [TitleRecord]
  /// Cores of a worker.
  package let cores: Int
  /// Names of the planned titles.
  package let names: [String]
  /// Position of the planned title that viewers wait for.
  package let premiere: Int?
  package let warmup: SimDuration
  package let end: SimTime
  /// Invariants that broke, in order.
  package let violations: [String]
}

/// What the pipeline had counted, and what was in it, at one moment.
package struct IngestSnapshot: Sendable {
  package var at: SimTime
  package var totals: IngestTotals
  package var levels: IngestLevels
}
