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
  private var egress: SegmentEgress<Tier.Event>
  private let observation: ObservationSchedule
  private var snapshots: [Tier.Snapshot] = []
  private var observedAt: SimTime?
  var outbox: Outbox
  private(set) var record: EventRecord

  /// - Parameters:
  ///   - component: what partitions of the kind are called in profiles.
  ///   - name: the partition's own name, in violations.
  init(
    _ tier: consuming Tier, behind egress: consuming SegmentEgress<Tier.Event>, _ component: StaticString,
    named name: String, at address: PartitionIndex, scenario: Scenario, run: RunIdentity
  ) {
    self.tier = tier
    self.egress = egress
    observation = ObservationSchedule(scenario: scenario)
    outbox = Outbox(of: address)
    record = EventRecord(component, named: name, at: address, run: run)
    self.egress.clock.queue.schedule(.snapshot, at: observation.next(after: .zero))
    self.egress.clock.followCourse(at: .zero, next: .linkChange)
  }

  mutating func nextEventTime() -> SimTime { Tier.nextEventTime(in: &self) }
  mutating func run(before limit: SimTime) { Tier.run(&self, before: limit) }
  mutating func receive(_ message: PlatformMessage) { Tier.receive(message, in: &self) }

  fileprivate mutating func findNextTime() -> SimTime { egress.clock.nextTime() }

  fileprivate mutating func takeSteps(before limit: SimTime) {
    record.windowBegins()
    while let step = egress.clock.next(before: limit) {
      switch step {
      case .completed(let owner, let now):
        let asker = egress.finish(owner: owner, at: now, &outbox)
        note(EgressEvent<Tier.Event>.sent(to: asker), at: now)
      case .event(let event, let now):
        handle(event, at: now)
        note(event.mark, at: now)
      }
    }
  }

  private mutating func handle(_ event: EgressEvent<Tier.Event>, at now: SimTime) {
    switch event {
    case .asked(let request, let asker): tier.asked(request, by: asker, at: now, &egress, &outbox)
    case .own(let event): tier.handle(event, at: now, &egress, &outbox)
    case .linkChange: egress.followCourse(at: now)
    case .snapshot:
      egress.clock.queue.schedule(.snapshot, at: observation.next(after: now))
      takeSnapshot(at: now)
      if observation.endsWarmup(now) {
        egress.firstByteTimes.reset()
        tier.endWarmup()
      }
    }
  }

  fileprivate mutating func take(_ message: PlatformMessage) {
    if case .ask(let request) = message.body {
      egress.clock.queue.schedule(.asked(request, by: message.from), at: message.at)
    } else {
      egress.schedule(Tier.event(for: message.body), at: message.at)
    }
  }

  // MARK: - Running ahead

  /// Counts the fetches that the tiers below worked out between two borders.
  mutating func answer(_ fetches: [[ForetoldFetch]], from start: SimTime, to border: SimTime) {
    record.windowBegins()
    egress.beginForetold(from: start, to: border)
    tier.answer(fetches, &egress, &outbox)
    egress.endForetold()
    let count = fetches.reduce(0) { $0 + $1.count }
    if count > 0 { note(EgressEvent<Tier.Event>.foretold(count), at: border) }
  }

  /// Whether the link was too full for what the tiers below were foretold.
  var isCrowded: Bool { egress.isCrowded }

  /// The tiers below ask for what they need from `start` on.
  mutating func beginTurns(at start: SimTime) {
    tier.setAsksAbove(true)
    egress.beginTurns(at: start)
  }

  /// A stretch is over in which they did.
  mutating func endTurns(at border: SimTime) {
    tier.setAsksAbove(false)
    egress.endTurns(at: border)
  }

  /// Whether the link had little room left in that stretch.
  var isBusy: Bool { egress.isBusy }

  // MARK: - Observation

  private mutating func note(_ mark: EventMark, at now: SimTime) {
    if record.note(mark, draws: tier.draws, at: now) { checkInvariants(at: now) }
  }

  private mutating func takeSnapshot(at now: SimTime) {
    snapshots.append(tier.snapshot(at: now, &egress))
    observedAt = now
    checkInvariants(at: now)
  }

  private mutating func checkInvariants(at now: SimTime) {
    record.expectNone(tier.contradiction, at: now)
    record.expectNone(egress.contradiction, at: now)
  }

  mutating func finish(at end: SimTime) -> Tier.Results {
    if observedAt != end { takeSnapshot(at: end) }
    return tier.results(snapshots, egress, violations: record.violations)
  }
}

/// What a tier above the edge does behind its egress link.
protocol EgressTier: ~Copyable {
  /// What happens there, beside requests.
  associatedtype Event: PartitionEvent
  /// Its totals at one moment, and all that it found.
  associatedtype Snapshot
  associatedtype Results

  /// What a message means that is no request.
  static func event(for message: PlatformMessage.Body) -> Event
  /// A request of the tier below arrives.
  mutating func asked(
    _ request: SegmentRequest, by asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress<Event>,
    _ outbox: inout Outbox)
  /// Something else happens.
  mutating func handle(
    _ event: Event, at now: SimTime, _ egress: inout SegmentEgress<Event>, _ outbox: inout Outbox)
  /// Whether tiers above are asked, even where what they answer could be worked out.
  mutating func setAsksAbove(_ asks: Bool)
  /// Sends what tiers below were foretold, a list an asker.
  mutating func answer(
    _ fetches: [[ForetoldFetch]], _ egress: inout SegmentEgress<Event>, _ outbox: inout Outbox)

  /// Draws of its streams so far.
  var draws: UInt64 { get }
  /// What does not hold of it, if anything.
  var contradiction: String? { get }
  mutating func snapshot(at now: SimTime, _ egress: inout SegmentEgress<Event>) -> Snapshot
  /// Observers start anew.
  mutating func endWarmup()
  func results(_ snapshots: [Snapshot], _ egress: borrowing SegmentEgress<Event>, violations: [String]) -> Results

  // What its partition does in every window. Code that is reached through the conformance of a generic type is compiled once
  // for all, and looks types up while it runs; asked of the tier, each has its own.
  static func nextEventTime(in partition: inout EgressPartition<Self>) -> SimTime
  static func run(_ partition: inout EgressPartition<Self>, before limit: SimTime)
  static func receive(_ message: PlatformMessage, in partition: inout EgressPartition<Self>)
}

extension EgressTier where Self: ~Copyable {
  static func nextEventTime(in partition: inout EgressPartition<Self>) -> SimTime { partition.findNextTime() }
  static func run(_ partition: inout EgressPartition<Self>, before limit: SimTime) {
    partition.takeSteps(before: limit)
  }
  static func receive(_ message: PlatformMessage, in partition: inout EgressPartition<Self>) { partition.take(message) }
}

/// What happens at a tier above the edge: what all of them have in common, or something of its own.
enum EgressEvent<Own: PartitionEvent>: PartitionEvent {
  /// A request of the tier below arrives.
  case asked(SegmentRequest, by: PartitionIndex)
  /// Something that happens at this kind of tier only; the numbers of such marks begin at 6.
  case own(Own)
  /// The capacity of the egress link changes.
  case linkChange
  /// A window of the time series ends.
  case snapshot

  var mark: EventMark {
    switch self {
    case .asked(_, let asker): EventMark(1, "asked", target: UInt32(asker.rawValue))
    case .own(let event): event.mark
    case .linkChange: EventMark(2, "linkChange")
    case .snapshot: EventMark(3, "snapshot")
    }
  }

  /// A segment has left.
  static func sent(to asker: PartitionIndex) -> EventMark { EventMark(4, "sent", target: UInt32(asker.rawValue)) }
  /// So many fetches were answered that tiers below had worked out.
  static func foretold(_ count: Int) -> EventMark {
    EventMark(5, "foretold", target: UInt32(truncatingIfNeeded: count))
  }
}
