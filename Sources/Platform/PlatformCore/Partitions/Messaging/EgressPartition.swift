import NetModel
import Scenarios
import SimEngine

/// A tier above the edge, a partition of its own: a cache or the origin, behind the egress link through which it answers.
///
///     below --ask--> [tier] --send--> egress link --answer--> below
///
/// Clock, record and observation are the same for all of them and are here; what becomes of a request is the tier's.
struct EgressPartition<Tier: EgressTier & ~Copyable>: PartitionState, ~Copyable {
  var tier: Tier
  private var egress: SegmentEgress
  private let observation: ObservationSchedule
  private var snapshots: [Tier.Snapshot] = []
  private var observations: [CacheObservation] = []
  private var links: [EgressObservation] = []
  private var observedAt: SimTime?
  /// What the link has carried in the windows in which visits filled it.
  private var fullLinkBytes = 0.0
  private let brownouts: Health
  /// The delay from which on the cache below gives up waiting for a first byte, and that wait.
  private let timeout: (fromDelay: SimDuration, wait: SimDuration)
  private var errorDraws: RandomStream
  var outbox: Outbox
  private(set) var record: EventRecord

  /// - Parameters:
  ///   - component: what partitions of the kind are called in profiles.
  ///   - name: the partition's own name, in violations.
  ///   - service: the tier's usual time to a first byte.
  init(
    _ tier: consuming Tier, behind egress: consuming SegmentEgress, _ component: StaticString,
    named name: String, at address: PartitionIndex, health: Health, service: SimDuration = .zero, scenario: Scenario,
    run: RunIdentity
  ) {
    brownouts = health.brownouts
    timeout = (scenario.cdn.origin.timeout - service, scenario.cdn.origin.timeout)
    errorDraws = RandomStream(run.key(entity: name, purpose: "errors"))
    self.tier = tier
    self.egress = egress
    observation = ObservationSchedule(scenario: scenario)
    outbox = Outbox(of: address)
    record = EventRecord(component, named: name, at: address, run: run)
    self.egress.schedule(.snapshot, at: observation.next(after: .zero))
    self.egress.clock.applyCapacitySchedule(at: .zero, next: .linkChange)
  }

  mutating func nextEventTime() -> SimTime { egress.clock.nextTime() }

  mutating func run(before limit: SimTime) {
    record.windowBegins()
    while let step = egress.clock.next(before: limit) {
      switch step {
      case .completed(let owner, let now):
        let asker = egress.finish(owner: owner, at: now, &outbox)
        note(EgressEvent.sent(to: asker), at: now)
      case .event(let event, let now):
        handle(event, at: now)
        note(event.mark, at: now)
      }
    }
  }

  private mutating func handle(_ event: EgressEvent, at now: SimTime) {
    switch event {
    case .asked(let request, let asker):
      guard brownouts.faults.isEmpty, timeout.fromDelay >= .zero else { return admit(request, by: asker, at: now) }
      tier.asked(request, by: asker, at: now, &egress, &outbox)
    case .held(let request, let asker): tier.asked(request, by: asker, at: now, &egress, &outbox)
    case .linkChange: egress.applyCapacitySchedule(at: now)
    case .snapshot:
      egress.schedule(.snapshot, at: observation.next(after: now))
      takeSnapshot(at: now)
      if observation.endsWarmup(now) {
        egress.firstByteTimes.reset()
        tier.endWarmup()
      }
    default: tier.handle(event, at: now, &egress, &outbox)
    }
  }

  /// Refuses, holds or passes on a request to a tier that may have a brownout.
  @inline(never)
  private mutating func admit(_ request: SegmentRequest, by asker: PartitionIndex, at now: SimTime) {
    let (delay, served) = (brownouts.delay(at: now), brownouts.servedShare(at: now))
    // Replies do not name their fetch, so the cache below cannot keep this timer itself.
    let isLate = delay > timeout.fromDelay
    if isLate || served < 1 && errorDraws.uniform() >= served {
      tier.countRefusal(of: request)
      egress.reply(.failed, to: request, from: asker, after: isLate ? timeout.wait : delay, at: now, &outbox)
    } else if delay > .zero {
      egress.schedule(.held(request, by: asker), at: now + delay)
    } else {
      tier.asked(request, by: asker, at: now, &egress, &outbox)
    }
  }

  mutating func receive(_ message: PlatformMessage) {
    switch message.body {
    case .ask(let request): egress.schedule(.asked(request, by: message.from), at: message.at)
    case .answer(let reply): egress.schedule(.answered(reply), at: message.at)
    default: preconditionFailure("tiers above the edge know segments only")
    }
  }

  // MARK: - Fast mode

  /// Sends the fetches that the tiers below have predicted in a window, a list for each asker.
  mutating func answer(_ fetches: [[PredictedFetch]], in window: Range<SimTime>) {
    record.windowBegins()
    tier.beginWindow()
    egress.beginPredictedWindow(from: window.lowerBound, to: window.upperBound)
    tier.answer(fetches, &egress)
    egress.endPredictedWindow()
    let count = fetches.reduce(0) { $0 + $1.count }
    if count > 0 { note(EgressEvent.predicted(count), at: window.upperBound) }
  }

  /// Takes over the fetch rate of a window of a run with visits.
  mutating func beginWindow(on link: SampledUpstreamLink) {
    egress.fullRate = link.fullRate.map { BitRate(bitsPerSecond: $0) }
    if link.fullRate != nil { fullLinkBytes += link.possibleBytes }
  }

  mutating func beginExactWindow(at start: SimTime) {
    tier.beginWindow()
    egress.beginExactWindow(at: start)
  }

  mutating func endExactWindow(at end: SimTime) { egress.endExactWindow(at: end) }

  /// Whether the link was too full for the predictions of the last window.
  var isCrowded: Bool { egress.isCrowded }
  /// The mean utilisation of the link in the last window.
  var utilisation: Double { egress.utilisation }

  // MARK: - Observation

  private mutating func note(_ mark: EventMark, at now: SimTime) {
    if record.note(mark, draws: tier.draws, at: now) { checkInvariants(at: now) }
  }

  private mutating func takeSnapshot(at now: SimTime) {
    snapshots.append(tier.snapshot(at: now))
    observations.append(tier.observe(at: now))
    observations[observations.count - 1].fullLinkBytes = fullLinkBytes
    links.append(egress.observe(at: now))
    observedAt = now
    checkInvariants(at: now)
  }

  // Seldom due: kept out of the loop over events, which would carry its copies of tier and link.
  @inline(never)
  private mutating func checkInvariants(at now: SimTime) {
    record.expectNone(tier.contradiction, at: now)
    record.expectNone(egress.contradiction, at: now)
  }

  mutating func finish(at end: SimTime) -> Tier.Results {
    if observedAt != end { takeSnapshot(at: end) }
    return tier.results(
      snapshots, observations, links, egress, violations: record.violations)
  }
}

/// What a tier above the edge does behind its egress link.
protocol EgressTier: ~Copyable {
  /// Its totals at one moment, and all that it found.
  associatedtype Snapshot
  associatedtype Results

  /// A request of the tier below arrives.
  mutating func asked(
    _ request: SegmentRequest, by asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox)
  /// A request gets an error before the tier has looked at it.
  mutating func countRefusal(of request: SegmentRequest)
  /// Something happens that only this kind of tier knows.
  mutating func handle(
    _ event: EgressEvent, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox)
  /// A window of fast mode begins.
  mutating func beginWindow()
  /// Sends what the tiers below have predicted, a list for each asker.
  mutating func answer(_ fetches: [[PredictedFetch]], _ egress: inout SegmentEgress)
  /// Draws of its streams so far.
  var draws: UInt64 { get }
  /// What does not hold of it, if anything.
  var contradiction: String? { get }
  /// Its totals, but for those that are settled from the observations at the end of the run.
  mutating func snapshot(at now: SimTime) -> Snapshot
  func observe(at now: SimTime) -> CacheObservation
  /// Observers start anew.
  mutating func endWarmup()
  func results(
    _ snapshots: [Snapshot], _ observations: [CacheObservation], _ links: [EgressObservation],
    _ egress: borrowing SegmentEgress, violations: [String]
  ) -> Results
}
