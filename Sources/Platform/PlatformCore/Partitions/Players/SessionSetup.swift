// How a viewer gets into a site:
//
//   arrives -> asks the services --> response --> mayWatch --> the title is there: audience.begin
//                  ^    '-- timed out, failed --'      '-----> it is not: waits for `release`
//                  '-------- after a while ----'
//           -> or the cluster, where there are no services: positionReply --> mayWatch

import BackendModel
import PlayerModel
import Scenarios
import SimEngine

/// Starts the sessions of a site: calls the services or the cluster that keeps resume positions, and holds back the
/// viewers of titles that are not yet published.
struct SessionSetup {
  /// How viewers call the services; `nil` in a platform without services.
  private var desk: StartUpDesk?
  /// `nil` if all titles are available.
  private let publications: Publications?
  /// The viewers of unpublished titles in order of arrival, by the time of publication.
  private var waiting: [SimTime: [ViewerRef]] = [:]
  /// Answers of the services that are on their way, by the number that their events carry.
  private var replies = Slab<StartReply>()
  private let services: PartitionIndex?
  /// The cluster, where there are no services; in fast mode, only `ServiceCallers` ask it.
  private let cluster: PartitionIndex?
  private var positions: PartitionIndex? { board == nil ? cluster : nil }
  /// Whether its clock runs together with that of the services, which a provider's does not in fast mode.
  private let isInStep: Bool
  /// One way to either.
  let latency: SimDuration
  /// Time between two writes of a position while a viewer watches.
  private let writeInterval: SimDuration
  /// Whether the site's players call the services; if not, their start-ups follow `SampledStartups`.
  private var asksServices: Bool
  private let callingShare: Double
  /// Where start-ups are copied from; `nil` in exact mode, and without a back end.
  let board: SampledStartups?
  private let copies: StreamKey
  /// By live channel, the time until which its joining viewers were watching before the run; empty without a back end.
  private let endsOfEarlierViewers: [SimTime]
  /// Start-ups that have ended here, for `SampledStartups`.
  private var concluded: [SampledStartups.Course] = []

  init(
    scenario: Scenario, publications: Publications?, scale: PlatformScale, directory: PartitionDirectory, site: Int,
    board: SampledStartups?, run: RunIdentity
  ) {
    callingShare = scale.callingShare
    asksServices = site < scale.keptSites || callingShare == 1
    self.board = board
    let hasParts = scenario.services != nil || scenario.viewers.hasStartupSteps
    delayedAfter = hasParts ? scenario.viewers.patience.startupGrace : nil
    copies = run.key(entity: "edge-\(site)/services", purpose: "copies")
    desk = StartUpDesk(scenario: scenario, scale: scale, site: site, run: run)
    self.publications = publications
    endsOfEarlierViewers = scenario.hasBackEnd ? scenario.live.map(scenario.endOfEarlierViewers) : []
    services = directory.services
    cluster = directory.services == nil ? directory.cluster : nil
    isInStep = board == nil || site < scale.keptSites
    latency = scenario.backhaulLatency(ofSite: site)
    writeInterval = scenario.cluster?.resume.writeInterval ?? scenario.viewers.services.resumeWriteInterval
  }

  /// Start-up delays beyond this one count as delayed; `nil` where a start-up has no parts to blame.
  let delayedAfter: SimDuration?
  /// Draws of the site's own stream so far.
  private(set) var draws: UInt64 = 0

  /// Whether the site's players ask the services themselves when they arrive.
  var callsServices: Bool { desk != nil && asksServices && isInStep }

  /// Whether the site's players save their positions and end their sessions at the services.
  var writesToServices: Bool { asksServices && services != nil }

  /// Lets callers load the back end in place of the site's players; returns `nil` if the site needs none.
  mutating func delegateCalls(of demand: [SiteDemand], model: VisitModel, isSampled: Bool) -> ServiceCallers? {
    let needsCallers = isSampled || callingShare < 1
    guard asksServices, board != nil, let services = cluster ?? (needsCallers ? services : nil) else { return nil }
    asksServices = false
    return ServiceCallers(
      demand, share: callingShare, model: model, desk: desk, services: services, latency: latency,
      writeInterval: writeInterval)
  }

  // MARK: - Arriving

  /// Draws what a viewer wants of the services; returns the draws that it took.
  func meet(_ viewer: inout Viewer) -> UInt64 { asksServices ? desk?.meet(&viewer) ?? 0 : 0 }

  /// A viewer arrives.
  mutating func arrives(
    _ viewer: ViewerHandle, positionKey: UInt64, _ audience: inout SiteAudience, _ outbox: inout Outbox, at now: SimTime
  ) {
    if wasWatching(viewer, audience) {
      mayWatch(viewer, &audience, at: now)
    } else if board != nil, !callsServices {
      startLikeOthers(viewer, &audience, at: now)
    } else if desk != nil {
      callServices(viewer, &audience, &outbox, at: now)
    } else if let positions {
      let command = PositionCommand(token: viewer.ref.token, key: positionKey, isWrite: false)
      outbox.send(.position(command), to: positions, after: latency, at: now)
    } else {
      mayWatch(viewer, &audience, at: now)
    }
  }

  /// Whether a live viewer has been let in before the run; all of them at once would overload the back end.
  private func wasWatching(_ viewer: ViewerHandle, _ audience: borrowing SiteAudience) -> Bool {
    guard !endsOfEarlierViewers.isEmpty, !viewer.streams.isFurtherAttempt else { return false }
    let channel = Int(viewer.choice.title) - audience.profile.catalog.firstLiveTitle
    return endsOfEarlierViewers.indices.contains(channel) && viewer.arrivedAt < endsOfEarlierViewers[channel]
  }

  /// The start-up goes like that of somebody who came to another site at about the same time.
  private mutating func startLikeOthers(_ viewer: ViewerHandle, _ audience: inout SiteAudience, at now: SimTime) {
    var stream = RandomStream(copies.child(UInt64(viewer.name.process)).child(viewer.name.number))
    guard let course = board?.course(at: now, resumes: viewer.state.resumes, &stream) else {
      mayWatch(viewer, &audience, at: now)
      return
    }
    viewer.startUp = course.startUp
    audience.observer.totals.serviceRetries += Int64(max(1, course.startUp.attempt)) - 1
    if course.startUp.isGivenUp { audience.observer.totals.lostToServices += 1 }
    if course.isAdmitted {
      viewer.patience.startupEnds = now + max(course.patience, course.length)
      if course.startUp.hasNoPosition, !viewer.streams.watchesHighlights {
        viewer.state.startFromBeginning(audience.profile)
      }
      mayWatch(viewer, &audience, at: now + course.length)
    } else {
      viewer.patience.startupEnds = now + course.length
      viewer.patience.cancelTimer()
      audience.scheduleTimer(for: viewer, at: now)
    }
  }

  /// A start-up has ended, one way or the other: others may go like it.
  mutating func conclude(_ viewer: Viewer, isAdmitted: Bool, at time: SimTime) {
    guard callsServices, board != nil, viewer.stage == .arriving else { return }
    concluded.append(
      SampledStartups.Course(
        arrivedAt: viewer.arrivedAt, resumes: viewer.resumes || viewer.startUp.hasNoPosition,
        length: time - viewer.arrivedAt, isAdmitted: isAdmitted,
        patience: viewer.patience.startupEnds - viewer.arrivedAt, startUp: viewer.startUp))
  }

  /// Hands over the start-ups that have ended since the last time.
  mutating func takeConcluded() -> [SampledStartups.Course] {
    defer { concluded.removeAll(keepingCapacity: true) }
    return concluded
  }

  /// The viewer may watch as soon as the title is there.
  private mutating func mayWatch(_ viewer: ViewerHandle, _ audience: inout SiteAudience, at time: SimTime) {
    conclude(viewer.state, isAdmitted: true, at: time)
    viewer.stage = .admitted
    guard let start = publications?.start(of: Int(viewer.choice.title), for: viewer.streams), start > time
    else { return audience.begin(viewer, at: time) }
    audience.observer.totals.arrivedEarly += 1
    guard start < viewer.patience.startupEnds else { return }
    if waiting[start] == nil { audience.clock.queue.schedule(.released, at: start) }
    waiting[start, default: []].append(viewer.ref)
  }

  /// A title that viewers wait for is published.
  mutating func release(_ audience: inout SiteAudience, at now: SimTime) {
    for ref in waiting.removeValue(forKey: now) ?? [] {
      if let viewer = audience.viewers[ref] { audience.begin(viewer, at: now) }
    }
  }

  // MARK: - Services

  /// Keeps an answer of the services until it arrives; returns its number.
  mutating func keep(_ reply: StartReply) -> UInt32 { replies.insert(reply) }

  /// Begins an attempt; it is half a round trip to the site and the backhaul from there.
  private func callServices(
    _ viewer: ViewerHandle, _ audience: inout SiteAudience, _ outbox: inout Outbox, at now: SimTime
  ) {
    guard let desk, let services else { return }
    let timeout = now + desk.use.timeout
    let request = viewer.startUp.ask(
      as: viewer.ref, resumes: viewer.state.resumes, deadline: min(timeout, viewer.patience.startupEnds))
    outbox.send(.startSession(request), to: services, after: latency, at: now + viewer.halfRoundTrip)
    audience.clock.queue.schedule(.servicesTimeOut(viewer.ref, attempt: request.attempt), at: timeout)
  }

  /// Time for the next attempt, unless the answer to the last one has still come.
  func retry(
    _ ref: ViewerRef, attempt: UInt8, _ audience: inout SiteAudience, _ outbox: inout Outbox, at now: SimTime
  ) {
    guard let viewer = waitingViewer(ref, attempt: attempt, isBackingOff: true, audience) else { return }
    callServices(viewer, &audience, &outbox, at: now)
  }

  /// The viewer, if it still waits for the response to an attempt, or for the time to make the next one.
  private func waitingViewer(
    _ ref: ViewerRef, attempt: UInt8, isBackingOff: Bool = false, _ audience: borrowing SiteAudience
  ) -> ViewerHandle? {
    guard let viewer = audience.viewers[ref], viewer.stage == .arriving, viewer.startUp.attempt == attempt,
      viewer.startUp.isBackingOff == isBackingOff
    else { return nil }
    return viewer
  }

  /// The services answer; returns the viewer who leaves because that was the last attempt, if one does.
  mutating func receiveResponse(number: UInt32, _ audience: inout SiteAudience, at now: SimTime) -> ViewerHandle? {
    let reply = replies.remove(number)
    let ref = reply.session
    let isServed = reply.outcome == .served
    // An answer in time is good news even where the attempt was given up already.
    guard
      let viewer = waitingViewer(ref, attempt: reply.attempt, audience)
        ?? (isServed ? waitingViewer(ref, attempt: reply.attempt, isBackingOff: true, audience) : nil)
    else {
      audience.observer.totals.lateServiceAnswers += 1
      return nil
    }
    guard isServed else {
      viewer.startUp.failed(at: reply.failedAt, times: reply.times)
      return attemptFailed(viewer, &audience, at: now)
    }
    let atPlayer = now + viewer.halfRoundTrip
    viewer.startUp.succeeded(reply, after: atPlayer - viewer.arrivedAt)
    if !reply.foundPosition, !viewer.streams.watchesHighlights {
      viewer.state.startFromBeginning(audience.profile)
      viewer.startUp.hasNoPosition = true
    }
    mayWatch(viewer, &audience, at: atPlayer)
    return nil
  }

  /// The answer will come too late: from now on the part that has the request is to blame.
  mutating func isOverdue(number: UInt32, _ audience: inout SiteAudience, at now: SimTime) {
    let reply = replies.remove(number)
    guard let viewer = waitingViewer(reply.session, attempt: reply.attempt, audience) else { return }
    viewer.startUp.isOverdue(reply, isCutShort: viewer.patience.startupEnds <= now + .nanoseconds(1))
  }

  /// The player has waited long enough for an answer; returns the viewer if that was the last attempt.
  mutating func timedOut(
    _ ref: ViewerRef, attempt: UInt8, _ audience: inout SiteAudience, at now: SimTime
  ) -> ViewerHandle? {
    // Should the request not even have reached the services, it is where it was: at the gateway at first.
    guard let viewer = waitingViewer(ref, attempt: attempt, audience) else { return nil }
    return attemptFailed(viewer, &audience, at: now)
  }

  /// The player tries again after a delay, or the viewer gives up.
  private mutating func attemptFailed(_ viewer: ViewerHandle, _ audience: inout SiteAudience, at now: SimTime)
    -> ViewerHandle?
  {
    defer { draws = desk?.draws ?? 0 }
    guard let delay = desk?.attemptFailed(&viewer.startUp) else {
      audience.observer.totals.lostToServices += 1
      return viewer
    }
    audience.observer.totals.serviceRetries += 1
    let attempt = viewer.startUp.attempt
    audience.clock.queue.schedule(.retryStart(viewer.ref, attempt: attempt), at: now + delay)
    return nil
  }

  // MARK: - Positions

  /// The cluster answers: a viewer who waited goes on, wherever their position came from.
  mutating func positionReply(
    _ ref: ViewerRef, isWrite: Bool, isServed: Bool, _ audience: inout SiteAudience, at now: SimTime
  ) {
    audience.observer.totals.countPosition(isWrite: isWrite, isServed: isServed)
    guard !isWrite, let viewer = audience.viewers[ref], viewer.stage == .arriving else { return }
    audience.observer.totals.offsetReadNs += (now - viewer.arrivedAt).nanoseconds
    mayWatch(viewer, &audience, at: now)
  }

  /// Time since the last write of a position by a viewer who came so long ago.
  func sinceLastWrite(_ ago: SimDuration) -> SimDuration {
    SimDuration(nanoseconds: ago.nanoseconds % max(1, writeInterval.nanoseconds))
  }

  /// Plans the next write of a viewer's position, where anybody keeps it.
  func keepPosition(of viewer: ViewerHandle, _ audience: inout SiteAudience, from time: SimTime) {
    guard services != nil || positions != nil else { return }
    let elapsed = wasWatching(viewer, audience) ? viewer.streams.sinceLastWrite(every: writeInterval) : .zero
    audience.plan(.positionIsDue(viewer.ref), for: viewer, at: time + writeInterval - elapsed)
  }

  /// Writes back where a viewer is, and again an interval later.
  func writePosition(
    of viewer: ViewerHandle, key: UInt64, _ audience: inout SiteAudience, _ outbox: inout Outbox, at now: SimTime
  ) {
    var next = now + writeInterval
    if let positions {
      let command = PositionCommand(token: viewer.ref.token, key: key, isWrite: true)
      outbox.send(.position(command), to: positions, after: latency, at: now)
    } else {
      next = savePosition(of: viewer.startUp.member, &audience, &outbox, at: now)
    }
    audience.plan(.positionIsDue(viewer.ref), for: viewer, at: next)
  }

  /// Sends a member's position to the services; returns when the next one is due.
  func savePosition(of member: UInt32, _ audience: inout SiteAudience, _ outbox: inout Outbox, at now: SimTime)
    -> SimTime
  {
    if asksServices, let services { outbox.send(.savePosition(member: member), to: services, after: latency, at: now) }
    audience.observer.totals.positionsSent += 1
    return now + writeInterval
  }

  /// Who has watched something leaves a row in the history.
  func left(_ viewer: Viewer, _ outbox: inout Outbox, at now: SimTime) {
    guard let services, asksServices, viewer.player.buffer.hasStarted else { return }
    outbox.send(.endSession(member: viewer.startUp.member), to: services, after: latency, at: now)
  }
}

extension Viewer {
  /// Whether the session starts at a stored position.
  fileprivate var resumes: Bool { firstSegment > 0 && !streams.watchesHighlights }
}
