import CDNModel
import Scenarios
import SimEngine

/// The sessions of one site that are not played, and the requests that they make of each place in a window.
///
/// VisitSessions+Steering.swift decides where each is served, and whether it gives up.
struct VisitSessions {
  struct Session: Steerable, BitwiseCopyable {
    let name: RequestRecord.Session
    let arrivedAt: SimTime
    var leavesAt: SimTime
    let titleNumber: Int32
    let weight: Float
    /// The viewers that it stands for; none for the failed attempt of a viewer who is missing.
    let viewers: Int32
    /// Distinguishes it from earlier sessions in its slot; 0 while the slot is free.
    var serial: UInt32
    var place: UInt16
    var displacedFrom = Viewer.stays
    var goesTo = Viewer.stays
    var givesUp: Bool
    /// Whether the slot is kept, so that the next episode finds the viewer's place.
    var awaitsEpisode: Bool
    /// Whether its live viewer is missing, as some of the players are.
    var isVacant = false
    /// Whether it is part of `settled`.
    var isSettled = false

    var title: Int { Int(titleNumber) }
    /// Where it would be served if nothing had failed.
    var usualPlace: Int { Int(displacedFrom == Viewer.stays ? place : displacedFrom) }

    /// A visit does not try a place that is down; the players' attempts there deliver nothing.
    func avoidsPlaceThatItLeft(at now: SimTime, _ availability: Availability) -> Bool {
      availability.isLost(usualPlace, at: now)
    }
  }

  private let home: Int
  private let replication: UInt16
  let stream: VisitStream
  let profile: PlayerProfile
  let steering: Steering
  private let startups: SampledStartups?
  /// The sample of the caches; `nil` if they prefetch, and so see more than the requested samples.
  private let sample: SegmentSample?
  private let noPlays: RankedPlays

  var sessions: [Session] = []
  var wishes: [VisitWishes] = []
  /// The returns that the delivery has caused, until `ServiceCallers` get them.
  var unforeseenReturns: [(plan: SessionPlan, at: SimTime)] = []
  /// The sessions that stay at home for whole windows, which nearly all do.
  private var settled = VisitAudience()
  /// When `countSessions` has to look at each slot again.
  var checks = DueSlots()
  private var freeSlots: [UInt32] = []
  var lastSerial: UInt32 = 0
  /// Whether every session so far is served at home to its end, so that requests need not look theirs up.
  var isUndisturbed = true
  /// The places that served the sessions in the last window, and whether any session waits to return to a failed place.
  private var usedPlaces: [Int] = []
  var hasDisplaced = false
  var hasVacancies = false

  private(set) var window = SimTime.zero..<SimTime.zero
  private(set) var places: [PlaceState] = []
  /// The batches of the present window, and the index of each place's; that of the site itself comes first.
  var batches: [VisitBatch] = []
  private var batchOfPlace: [Int?]
  /// The runs of the first batch, which gets nearly all, apart for speed.
  private var own: VisitBatch
  private var lastRunCount = 0
  private var steady: SteadyRuns
  /// Whether runs may sleep in the present window.
  private var isCalm = false
  private(set) var capKbps: Double?

  init(
    site: Int, _ stream: VisitStream, profile: PlayerProfile, steering: Steering, startups: SampledStartups?,
    sample: SegmentSample?, ranks: PopularityRanks?, replication: UInt16
  ) {
    home = site
    self.stream = stream
    self.profile = profile
    self.steering = steering
    self.startups = startups
    self.sample = sample
    self.replication = replication
    noPlays = RankedPlays(ranks)
    own = VisitBatch(place: site)
    steady = SteadyRuns(profile.catalog, titles: noPlays)
    batchOfPlace = steering.availability.places.map { _ in nil }
    _ = batch(for: site)
  }

  /// Lets in viewers who came before the run.
  mutating func letIn(_ visits: [EarlierViewers.Visit], pausing: [SessionSequence.Session]) {
    let stream = stream
    for visit in visits { stream.add(underway: visit, &self) }
    pausing.forEach(stream.add)
  }

  /// Returns what the sessions ask of each place in the next window.
  mutating func draw(_ window: Range<SimTime>, places: [PlaceState]) -> [VisitBatch] {
    let last = self.window
    self.window = window
    self.places = places
    if hasDisplaced || hasVacancies
      || (usedPlaces + batches.map(\.place)).contains(where: { places[$0].disturbsViewers })
    {
      followPlayers(of: last)
    }
    own.runs.reserveCapacity(lastRunCount + lastRunCount / 8)
    let stream = stream
    capKbps = steering.actions.capKbps(at: window.lowerBound)
    isCalm = isUndisturbed && places[home].isCalm && sample != nil && capKbps == nil
    batches[0].steady = steady.begin(window, wakesAll: !isCalm, stream.resume)
    stream.advance(to: window.upperBound, &self)
    countSessions()
    lastRunCount = own.runs.count
    batches[0].runs = own.runs
    batches[0].audience.wantedBytes = own.audience.wantedBytes + batches[0].steady.transfers.bytes
    own = VisitBatch(place: home)
    for index in batches.indices { batches[index].wanted = homeBytes(of: batches[index]) }
    let drawn = batches
    usedPlaces = drawn.map(\.place)
    for place in usedPlaces { batchOfPlace[place] = nil }
    batches = []
    _ = batch(for: home)
    return drawn
  }

  /// The wanted bytes of one of its batches, by the place whose demand they count for.
  func homeBytes(of batch: VisitBatch) -> HomeBytes {
    let byTitle = bytesRoutedByTitle(in: batch)
    var bytes = HomeBytes()
    bytes.add(batch.audience.wantedBytes - byTitle, home: home, at: batch.place)
    bytes.add(byTitle, home: batch.place, at: batch.place)
    return bytes
  }

  /// The bytes of a batch that its place serves because `cdn.hot_titles` gives it their titles.
  private func bytesRoutedByTitle(in batch: VisitBatch) -> Int64 {
    guard batch.place != home, let titles = steering.titles, titles.isProvider(batch.place, ofSite: home) else {
      return 0
    }
    return batch.runs.reduce(0) { sum, run in
      guard !run.isAbandoned, titles.provider(ofTitle: run.next.title, site: home, at: window.lowerBound) == batch.place
      else { return sum }
      return sum + Int64(run.segmentBytes) * Int64(run.count) * Int64(run.weight)
    }
  }

  /// The index of a place's batch, which is begun if there is none.
  @inline(__always)
  mutating func batch(for place: Int) -> Int {
    if let index = batchOfPlace[place] { return index }
    var batch = VisitBatch(place: place, titles: noPlays)
    batch.counters.deviceArrivals = profile.devices.map { _ in 0 }
    batch.counters.playerArrivals = Array(repeating: 0, count: profile.mixCount)
    batches.append(batch)
    batchOfPlace[place] = batches.count - 1
    return batches.count - 1
  }

  mutating func free(_ slot: Int) {
    sessions[slot].serial = 0
    checks.set(slot, dueAt: .distantFuture)
    freeSlots.append(UInt32(slot))
  }

  /// Makes `countSessions` look at every session again.
  mutating func unsettleAll() {
    settled = VisitAudience()
    for slot in sessions.indices where sessions[slot].isSettled {
      sessions[slot].isSettled = false
      checks.set(slot, dueAt: .zero)
    }
  }

  /// Counts the sessions of the window at their places, and frees the slots of those that have ended.
  private mutating func countSessions() {
    let (start, end) = (window.lowerBound, window.upperBound)
    let firstLiveTitle = profile.catalog.firstLiveTitle
    func count(_ session: Session, in audience: inout VisitAudience, _ sessionNs: inout Double) {
      let viewers = Int(session.viewers)
      audience.present += viewers
      if session.title >= firstLiveTitle { audience.live += viewers }
      audience.weight += Double(session.weight) * Double(viewers)
      if session.leavesAt >= end { audience.active += viewers }
      if session.title < firstLiveTitle {
        if session.leavesAt >= end {
          audience.activeOnDemand += viewers
        } else if session.givesUp {
          audience.gaveUp += viewers
        }
      }
      sessionNs += Double((min(end, session.leavesAt) - max(start, session.arrivedAt)).nanoseconds) * Double(viewers)
    }
    let due = checks.slots(dueBefore: end).map(Int.init)
    for slot in due { sessions.prefetch(slot) }
    var others: [Int] = []
    others.reserveCapacity(due.count)
    let home = UInt16(home)
    for slot in due {
      let session = sessions[slot]
      let isSettled =
        session.leavesAt >= end && session.arrivedAt <= start && session.place == home
        && session.displacedFrom == Viewer.stays && session.title < firstLiveTitle
      if isSettled { checks.set(slot, dueAt: session.leavesAt) } else { others.append(slot) }
      guard isSettled != session.isSettled else { continue }
      sessions[slot].isSettled = isSettled
      settled.present += isSettled ? 1 : -1
      settled.weight += Double(isSettled ? session.weight : -session.weight)
    }
    if settled.present == 0 { settled.weight = 0 }
    (settled.active, settled.activeOnDemand) = (settled.present, settled.present)
    var atHome = (audience: settled, sessionNs: Double(settled.present) * Double((end - start).nanoseconds))
    hasDisplaced = false
    for slot in others {
      let session = sessions[slot]
      if session.leavesAt < end, !session.awaitsEpisode { free(slot) }
      if isLive(session), session.leavesAt >= end {
        if session.place == home {
          atHome.audience.liveSeats += Int(session.viewers)
        } else {
          batches[batch(for: Int(session.place))].audience.liveSeats += Int(session.viewers)
        }
      }
      guard session.leavesAt >= start, !session.isVacant else { continue }
      if session.place == home {
        count(session, in: &atHome.audience, &atHome.sessionNs)
      } else {
        let index = batch(for: Int(session.place))
        var sessionNs = 0.0
        count(session, in: &batches[index].audience, &sessionNs)
        batches[index].counters.sessionNs += sessionNs
      }
      guard session.displacedFrom != Viewer.stays else { continue }
      hasDisplaced = true
      if !isLive(session), places[Int(session.displacedFrom)].isLost {
        batches[batch(for: Int(session.displacedFrom))].audience.displaced += Int(session.viewers)
      }
    }
    batches[0].audience.add(atHome.audience)
    batches[0].counters.sessionNs += atHome.sessionNs
  }
}

extension VisitSessions: VisitSink {
  func admission(of plan: SessionPlan, at now: SimTime, _ stream: inout RandomStream) -> SessionStart {
    startups?.admission(of: plan, at: now, &stream) ?? SessionStart(at: now, patience: plan.startupPatience)
  }

  @inline(__always)
  func goesOn(_ ref: VisitRef) -> Bool { sessions[Int(ref.slot)].serial == ref.serial }

  @inline(__always)
  mutating func prefetch(_ ref: VisitRef) {
    if !isUndisturbed { sessions.prefetch(Int(ref.slot)) }
  }

  mutating func session(_ arrival: VisitArrival, _ outcome: VisitModel.Outcome, firstRun: VisitRun?) -> VisitRef? {
    let (plan, now) = (arrival.plan, max(.zero, arrival.at))
    lastSerial = lastSerial == .max ? 1 : lastSerial + 1
    let weight = firstRun.map {
      profile.weight(
        title: plan.title, codec: Int($0.codec), qualities: profile.qualities(of: plan), access: plan.accessClass)
    }
    var session = Session(
      name: RequestRecord.Session(
        home: UInt32(home), process: arrival.process, replication: replication, number: arrival.number),
      arrivedAt: arrival.at, leavesAt: outcome.leavesAt, titleNumber: Int32(plan.title), weight: Float(weight ?? 0),
      viewers: plan.visit.isMissing && firstRun == nil ? 0 : arrival.weight,
      serial: lastSerial, place: UInt16(home), givesUp: !outcome.isWatched, awaitsEpisode: outcome.hasNextEpisode)
    var displacedFrom = Viewer.stays
    if let slot = arrival.previous.map({ Int($0.slot) }) {
      (session.place, displacedFrom) = (sessions[slot].place, sessions[slot].displacedFrom)
      sessions[slot].awaitsEpisode = false
      session.isVacant = sessions[slot].isVacant
      if session.isVacant { (session.displacedFrom, hasVacancies) = (displacedFrom, true) }
    }
    if !session.isVacant { count(arrival, at: Int(session.place)) }
    if firstRun != nil, !session.isVacant {
      route(&session, displacedFrom: displacedFrom, at: now, since: arrival.at < .zero ? arrival.at : nil)
    }
    if let firstRun, plan.title < profile.catalog.firstLiveTitle {
      batches[batch(for: Int(session.place))].sessionStarts.append(
        LoggedRequest(firstRun.next, .sessionStart, at: max(now, window.lowerBound)))
    }
    let slot = freeSlots.popLast() ?? UInt32(sessions.count)
    if Int(slot) == sessions.count { sessions.append(session) } else { sessions[Int(slot)] = session }
    if Int(slot) == wishes.count { wishes.append(VisitWishes(plan)) } else { wishes[Int(slot)] = VisitWishes(plan) }
    checks.set(Int(slot), dueAt: .zero)
    return VisitRef(slot: slot, serial: lastSerial)
  }

  private mutating func count(_ arrival: VisitArrival, at place: Int) {
    let (index, title) = (batch(for: place), arrival.plan.title)
    guard arrival.at >= .zero else { return batches[index].counters.alreadyThere += 1 }
    if !arrival.plan.visit.isFurtherAttempt {
      batches[index].counters.arrivals += Int64(arrival.weight)
      batches[index].counters.deviceArrivals[arrival.plan.device] += Int64(arrival.weight)
      if profile.mixCount > 0 {
        batches[index].counters.playerArrivals[profile.mixIndex(ofPlayer: arrival.plan.player)] += Int64(arrival.weight)
      }
    }
    batches[index].titles.countPlay(of: title, side: steering.titles?.hotSets[home].side(of: title, at: arrival.at))
  }

  @inline(__always)
  mutating func request(_ count: Int, of run: inout VisitRun) {
    var index = 0
    if !isUndisturbed {
      guard goesOn(run.session) else { return run.count = 0 }
      if sessions[Int(run.session.slot)].isVacant { return run.advance(by: count) }
      let place = Int(sessions[Int(run.session.slot)].place)
      // The requests wait until the viewer fails over, or the place is back.
      if places[place].isLost { return }
      index = batch(for: place)
    }
    let nextSample = run.entersFile || run.nextSample < run.next.segment ? nextSample(of: run) : run.nextSample
    if index == 0 {
      own.add(count, of: run, nextSample: nextSample)
    } else {
      batches[index].add(count, of: run, nextSample: nextSample)
    }
    run.nextSample = nextSample
    run.advance(by: count)
    guard isCalm, isUndisturbed, run.count > 0 else { return }
    if nextSample < run.next.segment { run.nextSample = self.nextSample(of: run) }
    if steady.take(run, at: window.upperBound) { run.count = 0 }
  }

  /// The next segment of a run that is sampled, in its file or its audio.
  @inline(__always)
  private func nextSample(of run: VisitRun) -> Int32 {
    guard let sample else { return run.nextSample }
    let audio = run.audioFile.map { sample.next(from: run.next.inFile($0)) }
    return Int32(min(sample.next(from: run.next), audio ?? .max))
  }
}

extension VisitBatch {
  /// Adds the next segments of a run.
  @inline(__always)
  fileprivate mutating func add(_ count: Int, of run: VisitRun, nextSample: Int32) {
    // A run that is changed before it is copied makes the copy wait for these stores.
    runs.append(run)
    runs.withUnsafeMutableBufferPointer { ($0[$0.count - 1].count, $0[$0.count - 1].nextSample) = (count, nextSample) }
    if !run.isAbandoned { audience.wantedBytes += Int64(run.segmentBytes) * Int64(count) * Int64(run.weight) }
  }
}
