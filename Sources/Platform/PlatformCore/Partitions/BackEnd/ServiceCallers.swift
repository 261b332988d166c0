import BackendModel
import Scenarios
import SimEngine
import TextFormats

/// The calls that the sessions of a site, or a random share of them, make to the services, without playing any.
///
///     arrives -> asks --served--> a visit: saves its position, ends its session, goes on to the next episode
///                 ^--backs off--'-- failed or timed out --> gives up
///
/// Callers wait, retry and lose patience as players do, so a retry storm develops as it would with everyone played. The site's
/// players and visits then copy their start-ups from the `SampledStartups`.
///
/// Without services, they read and write their positions at the cluster, and start whatever it answers.
final class ServiceCallers {
  private enum Event: BitwiseCopyable {
    case arrival(process: Int)
    case nextEpisode(UInt32, onlyStarts: Bool)
    case positionReply(PositionReply)
    case answered(UInt32)
    case overdue(UInt32)
    case timesOut(caller: UInt64, attempt: UInt8)
    case retries(caller: UInt64, attempt: UInt8)
    case losesPatience(caller: UInt64)
    /// A position is due, or the session ends.
    case reports(member: UInt32, leavesAt: SimTime)
  }

  private struct Caller {
    let plan: SessionPlan
    let arrivedAt: SimTime
    var startUp = StartUp()
    /// Whether an earlier session of the viewer goes on here, and makes the writes.
    var onlyStarts = false

    var resumes: Bool { plan.firstSegment > 0 && !plan.visit.watchesHighlights }
    var givesUpAt: SimTime { arrivedAt + plan.startupPatience }
  }

  /// Below this share, many sites have few callers each, and the tables of their radix heaps would crowd the CPU cache.
  private static let sparseShare = 0.25

  /// The start-ups that have ended since `takeCourses`, and when that was called.
  private var concluded: [SampledStartups.Course] = []
  private var takenAt = SimTime.zero
  /// The late answers of the services, and the commands that went directly to the cluster.
  private(set) var totals = SiteCounters()

  /// The services, or the cluster if `desk` is `nil`.
  private let services: PartitionIndex
  private let share: Double
  private let latency: SimDuration
  private let writeInterval: SimDuration
  private let model: VisitModel
  private let publications: Publications?
  @exclusivity(unchecked) private var desk: StartUpDesk?
  @exclusivity(unchecked) private var demand: [SiteDemand]
  @exclusivity(unchecked) private var queue: EventQueue<Event>
  /// Those who have not been let in yet, by their number.
  @exclusivity(unchecked) private var waiting: [UInt64: Caller] = [:]
  private var count: UInt64 = 0
  private var replies = Slab<StartReply>()
  private var episodes = Slab<SessionPlan>()
  /// The returns that are not scheduled yet.
  private var returns: [(plan: SessionPlan, at: SimTime)] = []
  /// The requests of the last visit, which nobody needs here.
  private var runs: [VisitRun] = []

  init(
    _ demand: [SiteDemand], share: Double, model: VisitModel, desk: StartUpDesk?, services: PartitionIndex,
    latency: SimDuration, writeInterval: SimDuration
  ) {
    queue = EventQueue(backing: share < Self.sparseShare ? .heap : .radix)
    self.share = share
    self.demand = demand
    self.model = model
    self.desk = desk
    self.services = services
    self.latency = latency
    self.writeInterval = writeInterval
    publications = demand.first?.planner.publications
    demand.indices.forEach(scheduleArrival)
  }

  /// Adds a viewer who came before the run.
  func add(underway visit: EarlierViewers.Visit) {
    guard visit.plan.watch > visit.ago, calls(visit.plan) else { return }
    let lastWrite = SimTime.zero - .nanoseconds(visit.ago.nanoseconds % writeInterval.nanoseconds)
    watch(caller(visit.plan, at: .zero - visit.ago), admission: nil, from: lastWrite)
  }

  /// Adds a viewer who is between two episodes when the run starts.
  func add(episode plan: SessionPlan, at time: SimTime) {
    if calls(plan) { schedule(plan, at: time, onlyStarts: false) }
  }

  /// Adds the return of a viewer who has given up for a reason that callers do not know.
  ///
  /// The site may call this while the back end runs on another thread.
  /// - Parameter viewers: how many it stands for; the others call within the next seconds.
  func add(start plan: SessionPlan, at time: SimTime, viewers: Int = 1) {
    for number in 0..<viewers {
      var sibling = plan
      if number > 0 { sibling.visit = plan.visit.sibling(number) }
      guard calls(sibling) else { continue }
      returns.append((sibling, time + Self.siblingSpread * Int64(number) / Int64(viewers)))
    }
  }

  /// Schedules the returns that have been added.
  ///
  /// - Parameter missed: the time that was simulated before they were known. Calls in it come later by its length.
  func scheduleReturns(missed: Range<SimTime>) {
    for (plan, time) in returns.takeAll() {
      let delay = time < missed.upperBound ? missed.upperBound - missed.lowerBound : .zero
      schedule(plan, at: max(missed.upperBound, time + delay), onlyStarts: true)
    }
  }

  private static let siblingSpread = SimDuration.seconds(5)

  private func schedule(_ plan: SessionPlan, at time: SimTime, onlyStarts: Bool) {
    queue.schedule(.nextEpisode(episodes.insert(plan), onlyStarts: onlyStarts), at: max(queue.now, time))
  }

  private func calls(_ plan: SessionPlan) -> Bool { calls(plan.visit.key(.services)) }

  /// Whether the session with a key is in the share.
  private func calls(_ key: StreamKey) -> Bool { Double(StreamKey.mixed(key.bits) >> 11) < share * 0x1p53 }

  /// Hands over the start-ups that have ended since the last time, and those that have begun since then and go on.
  func takeCourses(at now: SimTime) -> (ended: [SampledStartups.Course], open: [SampledStartups.Course]) {
    defer { takenAt = now }
    // determinism: the numbers are sorted
    let open = waiting.keys.sortedOutOfLine().compactMap { waiting[$0] }.filter { $0.arrivedAt >= takenAt }
    return (concluded.takeAll(), open.map { course(of: $0, isAdmitted: false, at: now) })
  }

  // MARK: - Events

  var nextEventTime: SimTime { queue.nextTime() ?? .distantFuture }

  /// Takes an answer of the services; returns `false` for any other message.
  func receive(_ message: PlatformMessage) -> Bool {
    switch message.body {
    case .sessionStarted(let reply): queue.schedule(.answered(replies.insert(reply)), at: message.at)
    case .startOverdue(let reply): queue.schedule(.overdue(replies.insert(reply)), at: message.at)
    case .positionReply(let reply): queue.schedule(.positionReply(reply), at: message.at)
    default: return false
    }
    return true
  }

  func run(before limit: SimTime, _ outbox: inout Outbox) {
    while let event = queue.popNext(before: limit) { handle(event, at: queue.now, &outbox) }
  }

  private func handle(_ event: Event, at now: SimTime, _ outbox: inout Outbox) {
    switch event {
    case .arrival(let process):
      let plan = demand[process].planner.plan(
        arrival: demand[process].arrivals.count, at: now, recorded: demand[process].arrivals.session)
      scheduleArrival(process: process)
      if now < demand[process].planner.live?.endOfEarlierViewers ?? .zero {
        watch(caller(plan, at: now), admission: nil, from: now - plan.visit.sinceLastWrite(every: writeInterval))
      } else {
        arrive(plan, at: now, &outbox)
      }
    case .nextEpisode(let number, let onlyStarts):
      arrive(episodes.remove(number), onlyStarts: onlyStarts, at: now, &outbox)
    case .positionReply(let reply): answered(reply, at: now)
    case .answered(let number): answered(replies.remove(number), at: now)
    case .overdue(let number):
      let reply = replies.remove(number)
      guard let caller = waiting[reply.session.token], caller.startUp.awaits(reply.attempt) else { return }
      waiting[reply.session.token]?.startUp.isOverdue(reply, isCutShort: caller.givesUpAt <= now + .nanoseconds(1))
    case .timesOut(let number, let attempt):
      if waiting[number]?.startUp.awaits(attempt) == true { attemptFailed(number, at: now) }
    case .retries(let number, let attempt):
      if waiting[number]?.startUp.attempt == attempt { ask(number, at: now, &outbox) }
    case .losesPatience(let number):
      if let caller = waiting.removeValue(forKey: number) { conclude(caller, isAdmitted: false, at: now) }
    case .reports(let member, let leavesAt):
      if desk != nil {
        outbox.send(
          now < leavesAt ? .savePosition(member: member) : .endSession(member: member), to: services, after: latency,
          at: now)
      } else if now < leavesAt {
        outbox.send(
          .position(PositionCommand(token: 0, key: UInt64(member), isWrite: true)), to: services, after: latency,
          at: now)
      }
      if now < leavesAt { queue.schedule(event, at: min(leavesAt, now + writeInterval)) }
    }
  }

  // MARK: - The start of a session

  private func scheduleArrival(process: Int) {
    let key = demand[process].planner.key.child(0)
    while let time = demand[process].arrivals.next() {
      if calls(key.child(demand[process].arrivals.count)) {
        return queue.schedule(.arrival(process: process), at: time)
      }
    }
  }

  private func caller(_ plan: SessionPlan, at time: SimTime) -> Caller {
    var caller = Caller(plan: plan, arrivedAt: time)
    var stream = RandomStream(plan.visit.key(.services))
    if let desk { desk.drawWishes(of: &caller.startUp, &stream) } else { caller.startUp.drawMember(&stream) }
    return caller
  }

  private func arrive(_ plan: SessionPlan, onlyStarts: Bool = false, at now: SimTime, _ outbox: inout Outbox) {
    count += 1
    var caller = caller(plan, at: now)
    caller.onlyStarts = onlyStarts
    waiting[count] = caller
    queue.schedule(.losesPatience(caller: count), at: now + plan.startupPatience)
    ask(count, at: now, &outbox)
  }

  private func ask(_ number: UInt64, at now: SimTime, _ outbox: inout Outbox) {
    guard var caller = waiting[number] else { return }
    guard let timeout = (desk?.use.timeout).map({ now + $0 }) else {
      let read = PositionCommand(token: number, key: UInt64(caller.startUp.member), isWrite: false)
      return outbox.send(.position(read), to: services, after: latency, at: now)
    }
    let request = caller.startUp.ask(
      as: ViewerRef(token: number), resumes: caller.resumes, deadline: min(timeout, caller.givesUpAt))
    waiting[number] = caller
    outbox.send(.startSession(request), to: services, after: latency, at: now + caller.plan.roundTrip / 2)
    queue.schedule(.timesOut(caller: number, attempt: request.attempt), at: timeout)
  }

  private func answered(_ reply: StartReply, at now: SimTime) {
    let number = reply.session.token
    guard var caller = waiting[number], caller.startUp.accepts(reply) else { return totals.lateServiceAnswers += 1 }
    guard reply.outcome == .served else {
      waiting[number]?.startUp.failed(at: reply.failedAt, times: reply.times)
      return attemptFailed(number, at: now)
    }
    let atPlayer = now + caller.plan.roundTrip / 2
    waiting[number] = nil
    caller.startUp.succeeded(reply, after: atPlayer - caller.arrivedAt)
    caller.startUp.hasNoPosition = !reply.foundPosition && !caller.plan.visit.watchesHighlights
    admit(caller, at: atPlayer)
  }

  private func answered(_ reply: PositionReply, at now: SimTime) {
    totals.countPosition(isWrite: reply.isWrite, isServed: reply.isServed)
    guard !reply.isWrite, let caller = waiting.removeValue(forKey: reply.token) else { return }
    totals.offsetReadNs += (now - caller.arrivedAt).nanoseconds
    admit(caller, at: now)
  }

  private func admit(_ caller: Caller, at atPlayer: SimTime) {
    conclude(caller, isAdmitted: true, at: atPlayer)
    guard !caller.onlyStarts else { return }
    let start = max(atPlayer, publications?.start(of: caller.plan.title, for: caller.plan.visit) ?? atPlayer)
    watch(
      caller,
      admission: SessionStart(
        at: start, patience: caller.plan.startupPatience, startsFromBeginning: caller.startUp.hasNoPosition),
      from: start)
  }

  private func attemptFailed(_ number: UInt64, at now: SimTime) {
    guard var caller = waiting.removeValue(forKey: number) else { return }
    guard let delay = desk?.attemptFailed(&caller.startUp) else { return conclude(caller, isAdmitted: false, at: now) }
    waiting[number] = caller
    queue.schedule(.retries(caller: number, attempt: caller.startUp.attempt), at: now + delay)
  }

  private func course(of caller: Caller, isAdmitted: Bool, at time: SimTime) -> SampledStartups.Course {
    SampledStartups.Course(
      arrivedAt: caller.arrivedAt, resumes: caller.resumes, length: time - caller.arrivedAt, isAdmitted: isAdmitted,
      patience: caller.plan.startupPatience, startUp: caller.startUp, wasOpen: caller.arrivedAt < takenAt)
  }

  private func conclude(_ caller: Caller, isAdmitted: Bool, at time: SimTime) {
    concluded.append(course(of: caller, isAdmitted: isAdmitted, at: time))
    if !isAdmitted { goOn(after: caller, .init(leavesAt: time, wasAdmitted: false)) }
  }

  private func goOn(after caller: Caller, _ outcome: VisitModel.Outcome) {
    guard let next = model.nextSession(after: caller.plan, arrivedAt: caller.arrivedAt, outcome) else { return }
    schedule(next.plan, at: next.at, onlyStarts: caller.onlyStarts)
  }

  /// Schedules the writes of a session for as long as its visit lasts, and its next episode.
  private func watch(_ caller: Caller, admission: SessionStart?, from lastWrite: SimTime) {
    var stream = RandomStream(caller.plan.visit.key(.visit))
    runs.removeAll(keepingCapacity: true)
    let outcome = model.visit(caller.plan, arrivedAt: caller.arrivedAt, admission: admission, &stream, into: &runs)
    let hasStarted = outcome.isWatched || outcome.leavesAt > caller.givesUpAt
    if hasStarted {
      queue.schedule(
        .reports(member: caller.startUp.member, leavesAt: outcome.leavesAt),
        at: max(queue.now, min(outcome.leavesAt, lastWrite + writeInterval)))
    }
    goOn(after: caller, outcome)
  }
}

extension SiteCounters {
  /// Takes over what callers count; their commands to the cluster stand for those of `scale` times as many viewers.
  mutating func setCalls(to calls: SiteCounters, scale: Double = 1) {
    lateServiceAnswers = calls.lateServiceAnswers
    func scaled(_ count: Int64) -> Int64 { Int64(nearest: Double(count) * scale) }
    (offsetReads, failedOffsetReads) = (scaled(calls.offsetReads), scaled(calls.failedOffsetReads))
    (offsetWrites, failedOffsetWrites) = (scaled(calls.offsetWrites), scaled(calls.failedOffsetWrites))
    offsetReadNs = scaled(calls.offsetReadNs)
  }
}
