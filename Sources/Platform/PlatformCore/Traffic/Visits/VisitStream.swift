import CDNModel
import PlayerModel
import Scenarios
import SimEngine
import ViewingData

/// The start of a session that is not played.
struct VisitArrival {
  let plan: SessionPlan
  let at: SimTime
  /// What a played session would be named by.
  let process: UInt8
  let number: UInt64
  /// For a next episode, the session before it.
  var previous: VisitRef?
  /// The viewers that it stands for.
  var weight: Int32 = 1
}

/// What takes the visits of a `VisitStream`: the history, a site of a fast run, or the forecast of a site's traffic.
protocol VisitSink {
  /// When the services let a session start.
  mutating func admission(of plan: SessionPlan, at now: SimTime, _ stream: inout RandomStream) -> SessionStart
  /// A session has arrived; `firstRun` may lack its size, and is `nil` if the session requests nothing.
  ///
  /// - Returns: what its runs and its next episode refer to it by, if the sink needs that.
  mutating func session(_ arrival: VisitArrival, _ outcome: VisitModel.Outcome, firstRun: VisitRun?) -> VisitRef?
  /// Whether it reads the sizes of runs in the present step; otherwise new runs get none.
  var needsSizes: Bool { get }
  /// The operator's cap on the bit rate in the present step.
  var capKbps: Double? { get }
  /// Whether the viewer of a session is still there for the next episode.
  func goesOn(_ session: VisitRef) -> Bool
  /// Begins to load what `request` will read of a session; without `mutating`, each call would copy the sink.
  mutating func prefetch(_ session: VisitRef)
  /// Requests the next segments of a run, and advances it; those that it leaves are due again in the next step.
  mutating func request(_ count: Int, of run: inout VisitRun)
  /// Takes a batch of new sessions through `VisitStream.finish` instead, if it can; returns whether it did.
  mutating func finish(_ sessions: UnsafeBufferPointer<VisitArrival>, of stream: VisitStream) -> Bool
}

extension VisitSink {
  func finish(_ sessions: UnsafeBufferPointer<VisitArrival>, of stream: VisitStream) -> Bool { false }

  mutating func admission(of plan: SessionPlan, at now: SimTime, _ stream: inout RandomStream) -> SessionStart {
    SessionStart(at: now, patience: plan.startupPatience)
  }

  func session(_ arrival: VisitArrival, _ outcome: VisitModel.Outcome, firstRun: VisitRun?) -> VisitRef? { nil }
  func goesOn(_ session: VisitRef) -> Bool { true }
  func prefetch(_ session: VisitRef) {}
  var needsSizes: Bool { true }

  var capKbps: Double? { nil }
}

/// The sessions of one site that are not played, as visits.
///
/// They are drawn from the same streams as played sessions, so a viewer arrives at the same time and wants the same title
/// whether played or not. Used by one thread at a time.
final class VisitStream: @unchecked Sendable {
  private struct Process {
    var demand: SiteDemand
    /// The arrivals that are left to the players.
    var played: PlayedArrivals?
    var weight: Int32 = 1
    var nextArrival: SimTime?
  }

  /// A session on its way through the stages of `VisitModel`.
  private struct Start {
    var stream: RandomStream
    let admission: SessionStart
    let variants: PlaybackTemplates.Variants
  }

  /// Sessions that are begun together.
  private static let sessionBatch = 24
  /// Sessions that are planned together, which is a multiple of that.
  private static let planBatch = 96
  /// The runs between the prefetch of what a request reads and that request.
  private static let prefetchDistance = 6

  let hotSets: HotSets?
  let model: VisitModel
  @exclusivity(unchecked) private var processes: [Process]
  /// The time of the run at which the processes have their time zero.
  private let start: SimDuration
  private let followsEverySwitch: Bool
  /// Whether viewers who give up may come back, as they do only beside players.
  private let hasReturns: Bool
  private let publications: Publications?
  @exclusivity(unchecked) private var episodes = WaitingList<VisitArrival>()
  /// The runs that are under way, and those that begin in a later step, such as after a seek.
  @exclusivity(unchecked) private var runs: [VisitRun] = []
  @exclusivity(unchecked) private var laterRuns = WaitingList<VisitRun>()
  private var lacksSizes = false
  /// The end of the last step, and its cap on the bit rate.
  private var reached = SimTime(nanoseconds: .min)
  private var cap: Double?
  /// Working memory.
  @exclusivity(unchecked) private var arrived: [VisitArrival] = []

  /// - Parameters:
  ///   - rate: the sampling rate of the viewers; `nil` if nobody is played.
  ///   - isPrefetched: whether the cache prefetches for these visits.
  ///   - isWeighted: whether a live visit may stand for several viewers.
  init(
    _ demand: [SiteDemand], from start: SimDuration = .zero, playedOneIn rate: Int? = nil, isPrefetched: Bool = false,
    isWeighted: Bool = false, hotSets: HotSets? = nil, model: VisitModel
  ) {
    self.hotSets = hotSets
    followsEverySwitch = isPrefetched
    hasReturns = rate != nil && model.profile.returns != nil
    self.model = model
    self.start = start
    publications = demand.first?.planner.publications
    processes = demand.map { demand in
      var process = Process(demand: demand, played: rate.map { PlayedArrivals(oneIn: $0, of: demand.planner) })
      if isWeighted, let weight = demand.planner.live?.weight, weight > 1 {
        // The players are drawn apart, so the visits only have to leave their share to them.
        process.demand.arrivals.stride = Double(weight) / (1 - 1 / (rate.map(Double.init) ?? .infinity))
        (process.played, process.weight) = (nil, Int32(weight))
      }
      process.demand.planner.cmcdSample = 0
      process.demand.planner.needsRoundTrip = false
      process.nextArrival = process.demand.arrivals.next().map { $0 + start }
      return process
    }
  }

  /// A stream that continues as another one would.
  init(copying other: VisitStream) {
    hotSets = other.hotSets
    model = other.model
    processes = other.processes
    start = other.start
    followsEverySwitch = other.followsEverySwitch
    hasReturns = other.hasReturns
    publications = other.publications
    episodes = other.episodes
    runs = other.runs
    laterRuns = other.laterRuns
    lacksSizes = other.lacksSizes
    reached = other.reached
    cap = other.cap
  }

  /// Adds a viewer who came before the run, if they still watch when it starts.
  func add(underway visit: EarlierViewers.Visit, _ sink: inout some VisitSink) {
    guard visit.plan.watch > visit.ago else { return }
    var stream = RandomStream(visit.plan.visit.key(.visit))
    let first = runs.count
    let outcome = model.visit(
      visit.plan, arrivedAt: .zero - visit.ago, admission: nil,
      followsEverySwitch: followsEverySwitch, &stream, into: &runs)
    for index in first..<runs.count { runs[index].advance(by: runs[index].count(before: .zero)) }
    let arrival = VisitArrival(
      plan: visit.plan, at: .zero - visit.ago, process: UInt8(processes.count), number: visit.number)
    announce(arrival, outcome, runsFrom: first, &sink)
    // Most of these runs are over, or follow a later seek. Keeping them all would set the run's peak memory.
    for index in (first..<runs.count).reversed() {
      let run = runs[index]
      if run.count > 0, !run.entersFile { continue }
      if run.count > 0 { laterRuns.add(run, at: run.time(ofSegment: 0)) }
      runs.replaceWithLast(at: index)
    }
  }

  /// Adds the next episode of a viewer who is between two when the run starts.
  func add(pausing session: SessionSequence.Session) {
    episodes.add(
      VisitArrival(plan: session.plan, at: session.at, process: UInt8(processes.count), number: session.number),
      at: session.at)
  }

  var firstLiveTitle: Int { model.profile.catalog.firstLiveTitle }

  /// Takes back a run that a sink has kept for a while.
  @inline(always)
  func resume(_ run: VisitRun) { runs.append(run) }

  /// Continues a session from the end of the last step on, as if it had played undisturbed since its arrival.
  func resume(_ arrival: VisitArrival, as session: VisitRef, variants: PlaybackTemplates.Variants?, at now: SimTime)
    -> VisitModel.Outcome
  {
    var stream = RandomStream(arrival.plan.visit.key(.visit).child(UInt64(now.nanoseconds)))
    var made: [VisitRun] = []
    // The model takes a viewer who is under way to be so at time zero.
    let shift = now.sinceStart
    var outcome = model.visit(
      arrival.plan, arrivedAt: arrival.at - shift, admission: nil, variants: variants,
      followsEverySwitch: followsEverySwitch, &stream, into: &made)
    outcome.leavesAt = max(now, outcome.leavesAt + shift)
    for var run in made {
      run.advance(by: run.count(before: .zero))
      (run.download.at, run.playback.at, run.session) = (run.download.at + shift, run.playback.at + shift, session)
      if run.count > 0 { runs.append(run) }
    }
    guard let next = model.nextSession(after: arrival.plan, arrivedAt: arrival.at, outcome) else { return outcome }
    schedule(next, after: arrival, session: session)
    outcome.hasNextEpisode = true
    return outcome
  }

  /// Ends the visits on demand that the edge serves; a live visit goes on, because its viewer is replaced.
  func endVisits() {
    let firstLive = firstLiveTitle
    runs.removeAll { $0.sideOffEdge == nil && $0.next.title < firstLive }
    laterRuns.removeAll { run, _ in run.sideOffEdge == nil && run.next.title < firstLive }
    episodes.removeAll { episode, time in
      episode.plan.title < firstLive && hotSets?.isOnEdge(episode.plan.title, at: time) != false
    }
  }

  /// Lets nobody else arrive for a premiere or a live event.
  func cancelEvents() {
    for index in processes.indices {
      let planner = processes[index].demand.planner
      if planner.live?.isEvent ?? (planner.fixedTitle != nil) { processes[index].nextArrival = nil }
    }
  }

  /// Hands a new session to the sink, marks its runs, and plans its next episode.
  @inline(always)
  private func announce(
    _ arrival: VisitArrival, _ outcome: VisitModel.Outcome, runsFrom first: Int, _ sink: inout some VisitSink
  ) {
    // A session keeps the route of its title to its end.
    if let side = hotSets?.sideOffEdge(of: arrival.plan.title, at: arrival.at) {
      for index in first..<runs.count { runs[index].sideOffEdge = side }
    }
    if arrival.weight > 1 { for index in first..<runs.count { runs[index].weight = arrival.weight } }
    guard hasReturns || model.mayContinue(title: arrival.plan.title),
      let next = hasReturns
        ? model.nextSession(after: arrival.plan, arrivedAt: arrival.at, outcome)
        : model.nextEpisode(after: arrival.plan, outcome)
    else {
      return _ = handOver(arrival, outcome, runsFrom: first, &sink)
    }
    var outcome = outcome
    outcome.hasNextEpisode = true
    schedule(next, after: arrival, session: handOver(arrival, outcome, runsFrom: first, &sink))
  }

  /// Adds the next session of a viewer, which begins at the place of `session` if there is one.
  func schedule(_ next: (plan: SessionPlan, at: SimTime), after arrival: VisitArrival, session: VisitRef?) {
    episodes.add(
      VisitArrival(
        plan: next.plan, at: next.at, process: arrival.process,
        number: EpisodeChains.number(arrival.number, episode: next.plan.visit.episode), previous: session,
        weight: arrival.weight),
      at: next.at)
  }

  @inline(always)
  private func handOver(
    _ arrival: VisitArrival, _ outcome: VisitModel.Outcome, runsFrom first: Int, _ sink: inout some VisitSink
  ) -> VisitRef? {
    var next = first
    while next < runs.count, runs[next].count == 0 { next += 1 }
    let firstRun = next < runs.count ? runs[next] : nil
    let session = sink.session(arrival, outcome, firstRun: firstRun)
    if let session { for index in first..<runs.count { runs[index].session = session } }
    return session
  }

  /// Hands over all sessions and requests from the last call up to `end`; they are not in time order.
  func advance(to end: SimTime, _ sink: inout some VisitSink) {
    laterRuns.take(before: end) { run, _ in runs.append(run) }
    if cap != nil, sink.capKbps != cap { leaveCap() }
    cap = sink.capKbps
    defer { reached = end }
    lacksSizes = lacksSizes || !sink.needsSizes
    if lacksSizes, sink.needsSizes { model.setMissingSizes(of: &runs) }
    request(from: 0, before: end, &sink)
    for index in processes.indices { arrive(&processes[index], UInt8(index), before: end, &sink) }
    // An episode may lead to another within the same step.
    repeat {
      beginArrived(before: end, &sink)
      episodes.take(before: end) { episode, _ in
        if episode.previous.map(sink.goesOn) ?? true { arrived.append(episode) }
      }
    } while !arrived.isEmpty
  }

  /// Drops the requests that only a cap has caused, and lets the runs that it has held back catch up from now on.
  private func leaveCap() {
    runs.removeAll { $0.isSurplus }
    for index in runs.indices where runs[index].time(ofSegment: 0) < reached { runs[index].download.at = reached }
  }

  /// Makes the requests of the runs from an index on, and keeps those runs that are still under way.
  private func request(from first: Int, before end: SimTime, _ sink: inout some VisitSink) {
    var count = runs.count
    let (catalog, capKbps) = (model.profile.catalog, sink.capKbps)
    runs.withUnsafeMutableBufferPointer { runs in
      // Backwards, so that the run which fills a gap has had its turn.
      for index in (first..<runs.count).reversed() {
        let coming = max(first, index &- Self.prefetchDistance)
        catalog.prefetch(title: runs[coming].next.title)
        sink.prefetch(runs[coming].session)
        let isUnderWay: Bool
        if let capKbps {
          isUnderWay = request(&runs[index], atMostKbps: capKbps, before: end, &sink)
        } else {
          let isAllDue = runs[index].time(ofSegment: runs[index].count - 1) < end
          let due = isAllDue ? runs[index].count : runs[index].count(before: end)
          isUnderWay = due > 0
          if isUnderWay { sink.request(due, of: &runs[index]) }
        }
        if runs[index].count > 0 {
          if isUnderWay { continue }
          laterRuns.add(runs[index], at: runs[index].time(ofSegment: 0))
        }
        count -= 1
        if index < count { runs[index] = runs[count] }
      }
    }
    runs.removeLast(runs.count - count)
  }

  /// Makes the requests of a run in the highest rendition that a cap allows; the run keeps its own for later.
  ///
  /// - Returns: whether the run has to be looked at in the next step.
  @inline(never)
  private func request(_ run: inout VisitRun, atMostKbps cap: Double, before end: SimTime, _ sink: inout some VisitSink)
    -> Bool
  {
    guard let capped = CappedRun(run, atMostKbps: cap, since: reached, model.profile) else {
      let due = run.count(before: end)
      if due > 0 { sink.request(due, of: &run) }
      return due > 0
    }
    var lowered = capped.run
    let due = lowered.count(before: end)
    if run.isAbandoned {
      run.advance(by: due)
    } else if due > 0 {
      sink.request(due, of: &lowered)
      let isServed = due == capped.run.count - lowered.count
      capped.advance(&run, to: lowered, mayGoOn: isServed && !followsEverySwitch, model.profile.catalog)
      if run.isSurplus, !capped.run.isSurplus, run.count > 0 {
        _ = request(&run, atMostKbps: cap, before: end, &sink)
      }
    }
    return due > 0 || run.isSurplus || capped.lead > .zero && lowered.download.at < end
  }

  private func arrive(_ process: inout Process, _ index: UInt8, before end: SimTime, _ sink: inout some VisitSink) {
    while process.nextArrival ?? end < end {
      planArrivals(of: &process, index, before: end)
      if arrived.count == Self.planBatch { beginArrived(before: end, &sink) }
    }
  }

  /// Adds the next sessions of a process to `arrived`, until that holds a batch.
  @inline(never)
  private func planArrivals(of process: inout Process, _ index: UInt8, before end: SimTime) {
    let room = Self.planBatch - arrived.count
    let start = start
    var recorded: [RecordedSession] = []
    let coming = [SessionPlanner.Arrival](unsafeUninitializedCapacity: room) { coming, count in
      while count < room, let at = process.nextArrival, at < end {
        let number = process.demand.arrivals.count
        if process.played?.contains(number) != true {
          coming.initializeElement(at: count, to: (number, at))
          count += 1
          if let session = process.demand.arrivals.session { recorded.append(session) }
        }
        process.nextArrival = process.demand.arrivals.next().map { $0 + start }
      }
    }
    let weight = process.weight
    let sessions = process.demand.planner.plan(coming, recorded: recorded, prefetch: { model.prefetch(title: $0) }) {
      VisitArrival(plan: $0, at: $1.at, process: index, number: $1.number, weight: weight)
    }
    if arrived.isEmpty { arrived = sessions } else { arrived += sessions }
  }

  private func beginArrived(before end: SimTime, _ sink: inout some VisitSink) {
    arrived.withUnsafeBufferPointer { sessions in
      for next in stride(from: 0, to: sessions.count, by: Self.sessionBatch) {
        let batch = UnsafeBufferPointer(rebasing: sessions[next...].prefix(Self.sessionBatch))
        if hotSets == nil, !followsEverySwitch, sink.finish(batch, of: self) { continue }
        let first = runs.count
        begin(batch, &sink)
        if sink.needsSizes { model.setSizes(of: &runs, from: first) }
        request(from: first, before: end, &sink)
      }
    }
    arrived.removeAll(keepingCapacity: true)
  }

  /// Draws the admissions and the templates of some sessions, and loads what their visits will read.
  @inline(never)
  private func starts(of sessions: UnsafeBufferPointer<VisitArrival>, _ sink: inout some VisitSink) -> [Start] {
    let model = model
    for index in sessions.indices { model.preload(title: sessions[index].plan.title) }
    let starts = [Start](unsafeUninitializedCapacity: sessions.count) { starts, count in
      for index in sessions.indices {
        var stream = RandomStream(sessions[index].plan.visit.key(.visit))
        var admission = sink.admission(of: sessions[index].plan, at: sessions[index].at, &stream)
        if let publications {
          let plan = sessions[index].plan
          admission.at = max(admission.at, publications.start(of: plan.title, for: plan.visit))
        }
        let variants = model.drawVariants(for: sessions[index].plan, &stream)
        starts.initializeElement(at: index, to: Start(stream: stream, admission: admission, variants: variants))
      }
      count = sessions.count
    }
    for start in starts { model.preload(start.variants) }
    for start in starts { model.prefetchChoices(of: start.variants) }
    return starts
  }

  /// Takes sessions on demand from their draws to their requests.
  @inline(never)
  func finish(
    _ sessions: UnsafeBufferPointer<VisitArrival>, into log: UnsafeMutablePointer<VisitLog>, _ counts: PeriodCounts
  ) {
    let model = model
    let catalog = model.profile.catalog
    let starts = starts(of: sessions, &log.pointee)
    var finisher = VisitFinisher(log, counts: counts, catalog: catalog)
    for index in sessions.indices {
      let title = sessions[index].plan.title
      let arrivedAt = sessions[index].at
      var stream = starts[index].stream
      finisher.beginVisit(of: title, in: catalog)
      let outcome = model.watch(
        sessions[index].plan, starts[index].variants, arrivedAt: arrivedAt, admission: starts[index].admission,
        followsEverySwitch: false, &stream, into: &finisher)
      finisher.endVisit(of: title, arrivedAt: arrivedAt, leavesAt: outcome.leavesAt)
      if model.mayContinue(title: title), let next = model.nextEpisode(after: sessions[index].plan, outcome) {
        schedule(next, after: sessions[index], session: nil)
      }
    }
    guard !log.pointee.unfinished.isEmpty else { return }
    keep(log.pointee.unfinished, of: finisher.runCount)
    log.pointee.unfinished.removeAll(keepingCapacity: true)
  }

  /// Keeps the unfinished ones of so many runs, in the order in which `request` would leave them.
  ///
  /// That order decides between requests at nearly the same time, so results do not depend on the path of a batch.
  private func keep(_ unfinished: [UnfinishedRun], of count: Int) {
    withUnsafeTemporaryAllocation(of: Int.self, capacity: count) { places in
      places.initialize(repeating: -1)
      for index in unfinished.indices.reversed() {
        let rest = unfinished[index]
        if rest.run.entersFile {
          laterRuns.add(rest.run, at: rest.run.time(ofSegment: 0))
        } else {
          places[rest.number] = index
        }
      }
      var kept = count
      for place in (0..<count).reversed() where places[place] < 0 {
        kept &-= 1
        places[place] = places[kept]
      }
      for index in places[..<kept] { runs.append(unfinished[index].run) }
    }
  }

  private func begin(_ sessions: UnsafeBufferPointer<VisitArrival>, _ sink: inout some VisitSink) {
    let starts = starts(of: sessions, &sink)
    for index in sessions.indices {
      var start = starts[index]
      let first = runs.count
      let outcome = model.play(
        sessions[index].plan, start.variants, arrivedAt: sessions[index].at, admission: start.admission,
        followsEverySwitch: followsEverySwitch, &start.stream, into: &runs)
      announce(sessions[index], outcome, runsFrom: first, &sink)
    }
  }
}

/// Which arrivals of a process are played: every `rate`-th, from a random first one.
struct PlayedArrivals {
  private let rate: UInt64
  private let remainder: UInt64

  init(oneIn rate: Int, of planner: SessionPlanner) {
    // No session has the number 0.
    (self.rate, remainder) = (UInt64(rate), planner.key.child(0).bits % UInt64(rate))
  }

  /// Whether a session is played; later episodes are if the first one is.
  @inline(always)
  func contains(_ number: UInt64) -> Bool { EpisodeChains.number(number, episode: 0) % rate == remainder }
}
