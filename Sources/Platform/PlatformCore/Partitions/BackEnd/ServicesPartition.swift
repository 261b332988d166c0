import BackendModel
import Scenarios
import SimEngine

/// The services behind a play button: gateway, accounts, search, positions, history.
///
///     site --start--> gateway -> account [-> payment] [-> search] [-> position] --reply--> site
///     site --position, end--> gateway -> position, history
///
/// The way of a request is told in Services+Journey.swift.
typealias ServicesPartition = StatePartition<ServicesState>

/// What happens in the services, besides the timers of their parts.
enum ServicesEvent: PartitionEvent {
  /// A request reaches the gateway.
  case arrives(request: UInt32)
  /// A start request can no longer be answered before its deadline.
  case startIsOverdue(request: UInt32)
  /// The answer of a part reaches the gateway.
  case answered(attempt: UInt64, CallOutcome)
  /// The answer of the cluster that keeps positions reaches the gateway.
  case clusterAnswered(attempt: UInt64, isServed: Bool)
  /// A failure of the scenario begins.
  case fails(Int32)
  /// A failure of the scenario ends.
  case recovers(Int32)
  /// A published title is in the index of the search.
  case titleIsFound
  /// A window of the time series ends.
  case snapshot

  var mark: EventMark {
    switch self {
    case .arrives(let request): EventMark(1, "arrives", target: request)
    case .startIsOverdue(let request): EventMark(2, "startIsOverdue", target: request)
    case .answered(let attempt, _): EventMark(3, "answered", target: UInt32(truncatingIfNeeded: attempt))
    case .clusterAnswered(let attempt, _):
      EventMark(4, "clusterAnswered", target: UInt32(truncatingIfNeeded: attempt))
    case .fails(let index): EventMark(5, "fails", target: UInt32(index))
    case .recovers(let index): EventMark(6, "recovers", target: UInt32(index))
    case .titleIsFound: EventMark(7, "titleIsFound")
    case .snapshot: EventMark(8, "snapshot")
    }
  }
}

/// The parts that the gateway calls.
package enum ServiceUpstream: UInt8, CaseIterable {
  case accounts
  case billing
  case search
  case resume
  case history
}

/// The services' state.
///
/// Timers of the parts lie in a queue of their own; at one instant they come before the requests' steps. Each step of a
/// request concerns the gateway, one of the stores, and the buffers in which they answer, so all of them stand side by side
/// here: more properties than elsewhere, and five files for the steps.
struct ServicesState: PartitionState, ~Copyable {
  var steps: EventQueue<ServicesEvent>
  var timers: BackendQueue
  var gateway: Gateway
  var relational: RelationalStore
  var history: HistoryStore
  var search: SearchCluster
  let searchIndex: SearchIndex

  var requests = Slab<ServiceRequest>()
  /// What the parts have said and nobody has acted on yet.
  var doorReplies: [BackendReply] = []
  var answers: [BackendReply] = []
  var actions: [Gateway.Action] = []

  /// The cluster that keeps positions, if there is one in front of the history store.
  let cluster: PartitionIndex?
  let clients: DownstreamClients
  var outbox: Outbox
  let failures: [Fault]
  let observation: ObservationSchedule
  var counters = ServiceCounters()
  var snapshots: [ServiceSnapshot] = []
  var incidents: [ServiceIncident] = []
  var record: EventRecord

  @_optimize(none)
  init(
    scenario: Scenario, settings whole: ServicesSettings, scale: PlatformScale, address: PartitionIndex,
    cluster: PartitionIndex?, clients: DownstreamClients, run: RunIdentity
  ) {
    let settings = whole.scaled(by: scale.toldShare)
    let streams = { (purpose: String) in RandomStream(run.key(entity: "services", purpose: purpose)) }
    steps = EventQueue(backing: run.queue)
    timers = BackendQueue(backing: run.queue)
    gateway = Gateway(settings.gateway, upstreams: ServiceUpstream.allCases.map { "\($0)" }, streams: streams)
    relational = RelationalStore(settings.relational, streams: streams)
    history = HistoryStore(settings.history, members: scenario.toldMembers(scale), streams: streams)
    search = SearchCluster(settings.search, streams: streams)
    searchIndex = SearchIndex(settings.search)
    outbox = Outbox(of: address)
    self.cluster = cluster
    self.clients = clients
    failures = scenario.faults.filter(\.target.isService)
    observation = ObservationSchedule(scenario: scenario)
    record = EventRecord("services", named: "services", at: address, run: run)
    steps.schedule(.snapshot, at: observation.next(after: .zero))
    for (index, failure) in failures.enumerated() {
      steps.schedule(.fails(Int32(index)), at: failure.course.start)
      steps.schedule(.recovers(Int32(index)), at: failure.course.end)
    }
  }

  // MARK: - Time

  mutating func nextEventTime() -> SimTime {
    min(steps.nextTime() ?? .distantFuture, timers.nextTime() ?? .distantFuture)
  }

  mutating func run(before limit: SimTime) {
    record.windowBegins()
    while true {
      let timer = timers.nextTime() ?? .distantFuture
      let step = steps.nextTime() ?? .distantFuture
      if timer <= step {
        guard let event = timers.popNext(before: limit) else { return }
        handle(event, at: timers.now)
      } else {
        guard let event = steps.popNext(before: limit) else { return }
        timers.advance(to: steps.now)
        handle(event, at: steps.now)
        settle(at: steps.now)
        note(event.mark, at: steps.now)
      }
    }
  }

  private mutating func handle(_ event: BackendEvent, at now: SimTime) {
    let mark: EventMark
    switch event {
    case .gateway(let timer):
      gateway.handle(timer, &timers, &doorReplies, &actions)
      mark = EventMark(9, "gateway")
    case .relational(let timer):
      relational.handle(timer, &timers, &answers)
      mark = EventMark(10, "relational")
    case .history(let timer):
      history.handle(timer, &timers, &answers)
      mark = EventMark(11, "history")
    case .search(let timer):
      search.handle(timer, &timers, &answers)
      mark = EventMark(12, "search")
    case .objects: preconditionFailure("the object store stands behind the origin")
    }
    settle(at: now)
    note(mark, at: now)
  }

  private mutating func handle(_ event: ServicesEvent, at now: SimTime) {
    switch event {
    case .arrives(let request): requestArrives(request, at: now)
    case .startIsOverdue(let request): startIsOverdue(request, at: now)
    case .answered(let attempt, let outcome):
      gateway.returned(Gateway.Attempt(ticket: attempt), outcome, &timers, &actions)
    case .clusterAnswered(let attempt, let isServed):
      gateway.returned(Gateway.Attempt(ticket: attempt), isServed ? .served : .unavailable, &timers, &actions)
    case .fails(let index): begin(failures[Int(index)], at: now)
    case .recovers(let index): end(failures[Int(index)], at: now)
    case .titleIsFound: counters.titlesFound += 1
    case .snapshot:
      steps.schedule(.snapshot, at: observation.next(after: now))
      takeSnapshot(at: now)
      if observation.endsWarmup(now) { resetLatencies() }
    }
  }

  // MARK: - Messages

  mutating func receive(_ message: PlatformMessage) {
    let request: ServiceRequest
    switch message.body {
    case .startSession(let start): request = ServiceRequest(start, from: message.from)
    case .savePosition(let member):
      request = ServiceRequest(.savePosition, member: member, from: message.from)
    case .endSession(let member):
      request = ServiceRequest(.endSession, member: member, from: message.from)
    case .positionReply(let reply):
      steps.schedule(.clusterAnswered(attempt: reply.token, isServed: reply.isServed), at: message.at)
      return
    case .published:
      counters.titlesPublished += 1
      steps.schedule(.titleIsFound, at: searchIndex.visible(publishedAt: message.at))
      return
    default:
      preconditionFailure("the services know no segments")
    }
    steps.schedule(.arrives(request: requests.insert(request)), at: message.at)
  }

  /// Sends a message, which takes as long as one from there.
  mutating func send(_ body: PlatformMessage.Body, to: PartitionIndex, at now: SimTime) {
    outbox.send(body, to: to, after: clients.latency(to: to), at: now)
  }

  private mutating func note(_ mark: EventMark, at now: SimTime) {
    let draws = gateway.countDraws() &+ relational.countDraws() &+ history.countDraws() &+ search.countDraws()
    if record.note(mark, draws: draws, at: now) { checkInvariants(at: now) }
  }
}

extension Scenario {
  /// Members of the simulated part of the platform; every site has as many.
  func membersPerSite(_ scale: PlatformScale) -> Int {
    max(1, Int((Double(viewers.memberships) / Double(scale.allSites)).rounded()))
  }

  /// Members of all simulated sites of whose viewers the services hear.
  func toldMembers(_ scale: PlatformScale) -> Int { membersPerSite(scale) * scale.toldSites }
}
