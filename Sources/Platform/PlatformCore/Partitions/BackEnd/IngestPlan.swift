import IngestModel
import Scenarios
import SimEngine
import Synchronization

/// Everything that the ingest of a run depends on.
///
/// Ingest takes no messages, so it can be simulated before the run, once for all configurations with an equal plan.
struct IngestPlan: Equatable, Sendable {
  let settings: IngestSettings
  let observation: ObservationSchedule
  private(set) var schedule: UploadSchedule
  let weight: Int
  private let duration: SimDuration
  private let keyframes: KeyframeSource?
  private var outages: [WorkerOutage]
  private let seed: UInt64
  private let replication: UInt64

  /// `nil` without ingest.
  init?(_ scenario: Scenario, catalog: Catalog, keyframes: KeyframeSource?, run: RunIdentity) {
    guard scenario.kind == .platform, let settings = scenario.ingest else { return nil }
    var observed = scenario
    observed.output.interval = scenario.windowLength
    self.settings = settings
    self.keyframes = keyframes
    observation = ObservationSchedule(scenario: observed)
    duration = scenario.duration
    weight = scenario.ingestTaskWeight
    seed = run.seed
    replication = run.replication
    outages = scenario.health(of: .workers).faults.compactMap { fault in
      guard case .fewerWorkers(let share) = fault.effect else { return nil }
      let course = fault.course
      return WorkerOutage(at: course.start, share: share, duration: course.end - course.start, ramp: course.ramp)
    }
    schedule = UploadSchedule(settings, start: scenario.start)
    schedule.bursts = settings.bursts.map { scenario.moment($0.at) }
    for (index, planned) in settings.planned.enumerated() {
      // A cache run has its events on the last day. An upload must stay before its deadline, even across that day's start.
      let deadline =
        planned.isPremiere ? scenario.momentNearPremiere(planned.deadline) : scenario.moment(planned.deadline)
      let beforeDeadline = deadline - schedule.uploads[index].lead
      schedule.uploads[index].at = max(schedule.uploads[index].at, beforeDeadline)
      if planned.isPremiere { schedule.uploads[index].catalogTitle = catalog.premiereTitle }
    }
    guard let releases = settings.releases else { return }
    for (title, time) in catalog.popularity.releaseTimes where time > .zero && time - releases.lead >= .zero {
      schedule.add(release: title, at: time, length: catalog.length(ofTitle: title), releases)
    }
  }

  /// The pipeline at the start of the run.
  func makePipeline() -> IngestPipeline {
    IngestPipeline(
      settings, schedule: schedule, duration: duration, keyframes: keyframes, outages: outages, weight: weight,
      seed: seed,
      replication: replication)
  }

  /// The outcome of a plan; the first thread that needs it simulates it, and others wait.
  final class Outcome: Sendable {
    private let plan: IngestPlan
    private let known = Mutex<IngestRecord?>(nil)

    fileprivate init(_ plan: IngestPlan) { self.plan = plan }

    var record: IngestRecord {
      known.withLock { known in
        let record = known ?? plan.simulate(until: .zero + plan.duration)
        known = record
        return record
      }
    }
  }

  /// Their sizes are their titles and snapshots.
  private static let recent = RecentValues<IngestPlan, Outcome>(maxCount: 64, maxSize: 100_000)

  private var expectedRows: Double {
    Double(schedule.uploads.count) + settings.uploadsPerSecond * duration.seconds + duration / observation.interval
  }

  /// The same object for equal plans, unless many others were used between them.
  var outcome: Outcome { Self.recent.value(for: self, size: expectedRows) { Outcome(self) } }

  /// The same titles up to a time if no worker had failed; `nil` if none has.
  func undisturbedTitles(until end: SimTime) -> [TitleRecord]? {
    guard outages.contains(where: { $0.at < end }) else { return nil }
    var plan = self
    plan.outages = []
    return (end == .zero + duration ? plan.outcome.record : plan.simulate(until: end)).titles
  }

  private func simulate(until end: SimTime) -> IngestRecord {
    var center = IngestCenterState(
      self, address: PartitionIndex(0), run: RunIdentity(seed: seed, replication: replication))
    center.run(before: end)
    return center.results(at: end)
  }
}
