import CDNModel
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
  /// Whether the viewer of a session is still there for the next episode.
  func goesOn(_ session: VisitRef) -> Bool
  /// Requests the next segments of a run, and advances it; those that it leaves are due again in the next step.
  mutating func request(_ count: Int, of run: inout VisitRun)
}

extension VisitSink {
  mutating func admission(of plan: SessionPlan, at now: SimTime, _ stream: inout RandomStream) -> SessionStart {
    SessionStart(at: now, patience: plan.startupPatience)
  }

  func session(_ arrival: VisitArrival, _ outcome: VisitModel.Outcome, firstRun: VisitRun?) -> VisitRef? { nil }
  func goesOn(_ session: VisitRef) -> Bool { true }
  var needsSizes: Bool { true }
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

  let hotSets: HotSets?
  private let model: VisitModel
  @exclusivity(unchecked) private var processes: [Process]
  /// The time of the run at which the processes have their time zero.
  private let start: SimDuration
  private let followsEverySwitch: Bool
  private let publications: Publications?
  @exclusivity(unchecked) private var episodes = WaitingList<VisitArrival>()
  /// The runs that are under way, and those that begin in a later step, such as after a seek.
  @exclusivity(unchecked) private var runs: [VisitRun] = []
  @exclusivity(unchecked) private var laterRuns = WaitingList<VisitRun>()
  private var lacksSizes = false
  /// Working memory.
  @exclusivity(unchecked) private var coming: [(number: UInt64, at: SimTime, recorded: RecordedSession?)] = []
  @exclusivity(unchecked) private var titleDraws: [PopularityTimeline.Draw] = []
  @exclusivity(unchecked) private var titles: [Int] = []
  @exclusivity(unchecked) private var arrived: [VisitArrival] = []
  @exclusivity(unchecked) private var starts: [Start] = []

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
    publications = other.publications
    episodes = other.episodes
    runs = other.runs
    laterRuns = other.laterRuns
    lacksSizes = other.lacksSizes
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

  /// Takes back a run that a sink has kept for a while.
  @inline(__always)
  func resume(_ run: VisitRun) { runs.append(run) }

  /// Ends the visits on demand that the edge serves; a live visit goes on, because its viewer is replaced.
  func endVisits() {
    let firstLive = model.profile.catalog.firstLiveTitle
    runs.removeAll { $0.sideOffEdge == nil && $0.next.title < firstLive }
    laterRuns.removeAll { run, _ in run.sideOffEdge == nil && run.next.title < firstLive }
    episodes.removeAll { episode, time in
      episode.plan.title < firstLive && hotSets?.isOnEdge(episode.plan.title, at: time) != false
    }
  }

  /// Hands a new session to the sink, marks its runs, and plans its next episode.
  @inline(__always)
  private func announce(
    _ arrival: VisitArrival, _ outcome: VisitModel.Outcome, runsFrom first: Int, _ sink: inout some VisitSink
  ) {
    // A session keeps the route of its title to its end.
    if let side = hotSets?.sideOffEdge(of: arrival.plan.title, at: arrival.at) {
      for index in first..<runs.count { runs[index].sideOffEdge = side }
    }
    if arrival.weight > 1 { for index in first..<runs.count { runs[index].weight = arrival.weight } }
    guard model.mayContinue(title: arrival.plan.title), let next = model.nextEpisode(after: arrival.plan, outcome)
    else {
      return _ = handOver(arrival, outcome, runsFrom: first, &sink)
    }
    var outcome = outcome
    outcome.hasNextEpisode = true
    let session = handOver(arrival, outcome, runsFrom: first, &sink)
    episodes.add(
      VisitArrival(
        plan: next.plan, at: next.at, process: arrival.process,
        number: EpisodeChains.number(arrival.number, episode: next.plan.visit.episode), previous: session,
        weight: arrival.weight),
      at: next.at)
  }

  @inline(__always)
  private func handOver(
    _ arrival: VisitArrival, _ outcome: VisitModel.Outcome, runsFrom first: Int, _ sink: inout some VisitSink
  ) -> VisitRef? {
    let firstRun = (first..<runs.count).first { runs[$0].count > 0 }.map { runs[$0] }
    let session = sink.session(arrival, outcome, firstRun: firstRun)
    if let session { for index in first..<runs.count { runs[index].session = session } }
    return session
  }

  /// Hands over all sessions and requests from the last call up to `end`; they are not in time order.
  func advance(to end: SimTime, _ sink: inout some VisitSink) {
    laterRuns.take(before: end) { run, _ in runs.append(run) }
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

  /// Makes the requests of the runs from an index on, and keeps those runs that are still under way.
  private func request(from first: Int, before end: SimTime, _ sink: inout some VisitSink) {
    var count = runs.count
    runs.withUnsafeMutableBufferPointer { runs in
      // Backwards, so that the run which fills a gap has had its turn.
      for index in (first..<runs.count).reversed() {
        let isAllDue = runs[index].time(ofSegment: runs[index].count - 1) < end
        let due = isAllDue ? runs[index].count : runs[index].count(before: end)
        if due > 0 { sink.request(due, of: &runs[index]) }
        if runs[index].count > 0 {
          if due > 0 { continue }
          laterRuns.add(runs[index], at: runs[index].time(ofSegment: 0))
        }
        count -= 1
        if index < count { runs[index] = runs[count] }
      }
    }
    runs.removeLast(runs.count - count)
  }

  private func arrive(_ process: inout Process, _ index: UInt8, before end: SimTime, _ sink: inout some VisitSink) {
    guard process.nextArrival ?? end < end else { return }
    // A copy of the planner would count references to all its tables.
    let popularity = process.demand.planner.catalog.popularity
    let ranks = popularity.ranks
    let drawsTitles = process.demand.planner.fixedTitle == nil && process.demand.arrivals.recorded == nil
    let timeline = drawsTitles ? popularity.timeline : nil
    while process.nextArrival ?? end < end {
      coming.removeAll(keepingCapacity: true)
      titleDraws.removeAll(keepingCapacity: true)
      while arrived.count + coming.count < Self.sessionBatch, let at = process.nextArrival, at < end {
        let number = process.demand.arrivals.count
        if process.played?.contains(number) != true { coming.append((number, at, process.demand.arrivals.session)) }
        process.nextArrival = process.demand.arrivals.next().map { $0 + start }
      }
      titles.removeAll(keepingCapacity: true)
      if let timeline {
        for (number, at, _) in coming {
          titleDraws.append(
            timeline.beginDraw(at: at, ranks: ranks, process.demand.planner.titleStream(arrival: number)))
        }
        titleDraws.withUnsafeMutableBufferPointer { draws in
          for place in draws.indices { timeline.continueDraw(&draws[place], ranks: ranks) }
        }
        for draw in titleDraws {
          titles.append(timeline.title(of: draw))
          model.prefetch(title: titles[titles.count - 1])
        }
      }
      for (place, (number, at, recorded)) in coming.enumerated() {
        let title = timeline == nil ? nil : titles[place]
        let plan = process.demand.planner.plan(arrival: number, at: at, recorded: recorded, drawn: title)
        arrived.append(VisitArrival(plan: plan, at: at, process: index, number: number, weight: process.weight))
      }
      if arrived.count == Self.sessionBatch { beginArrived(before: end, &sink) }
    }
  }

  private func beginArrived(before end: SimTime, _ sink: inout some VisitSink) {
    arrived.withUnsafeBufferPointer { sessions in
      for next in stride(from: 0, to: sessions.count, by: Self.sessionBatch) {
        let first = runs.count
        begin(UnsafeBufferPointer(rebasing: sessions[next...].prefix(Self.sessionBatch)), &sink)
        if sink.needsSizes { model.setSizes(of: &runs, from: first) }
        request(from: first, before: end, &sink)
      }
    }
    arrived.removeAll(keepingCapacity: true)
  }

  private func begin(_ sessions: UnsafeBufferPointer<VisitArrival>, _ sink: inout some VisitSink) {
    starts.removeAll(keepingCapacity: true)
    for index in sessions.indices { model.preload(title: sessions[index].plan.title) }
    for index in sessions.indices {
      var stream = RandomStream(sessions[index].plan.visit.key(.visit))
      var admission = sink.admission(of: sessions[index].plan, at: sessions[index].at, &stream)
      if let publications {
        let plan = sessions[index].plan
        admission.at = max(admission.at, publications.start(of: plan.title, for: plan.visit))
      }
      let variants = model.drawVariants(for: sessions[index].plan, &stream)
      starts.append(Start(stream: stream, admission: admission, variants: variants))
    }
    for start in starts { model.preload(start.variants) }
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
  @inline(__always)
  func contains(_ number: UInt64) -> Bool { EpisodeChains.number(number, episode: 0) % rate == remainder }
}
