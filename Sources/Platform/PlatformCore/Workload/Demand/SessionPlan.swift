import CDNModel
import Scenarios
import SimEngine
import ViewingData

/// What a viewer will want, drawn once on arrival from streams that belong to this session alone.
///
/// The streams are named by site, arrival process and arrival number, so a session has the same wishes under every
/// policy, bit-rate rule and link capacity: paired comparisons compare the same viewers.
struct SessionPlan {
  /// Title to watch.
  var title: Int
  /// Index of the access class.
  var accessClass: Int
  /// Index of the device class.
  var device: Int
  /// Index of the player in the scenario's mix.
  var player: Int
  /// Round-trip time between viewer and edge site.
  var roundTrip: SimDuration
  /// Segment at which the stream starts: 0, or where the viewer left off.
  var firstSegment: Int
  /// Media time that the viewer wants to watch.
  var watch: SimDuration
  /// Start-up delay at which the viewer gives up.
  var startupPatience: SimDuration
  /// Length of one stall at which the viewer gives up.
  var stallPatience: StallPatience
  // Beside the small fields, this keeps a plan at 128 bytes, which are copied without a call of memcpy.
  /// The quality that the player begins with, where it is known.
  var firstQuality: Int?
  /// What tables list of the session.
  var samples: SessionPlan.Samples
  /// Draws that the plan took, for the run digest.
  var draws: UInt32 = 0
  var visit: ViewerStreams
  /// Whether `roundTrip` includes the access line already.
  var isRoundTripComplete = false
  /// The number of renditions that the player may request, where a table gives it in place of the device.
  var qualities: UInt8?
  /// The pauses and seeks that a table lists.
  var actions = ActionRange()
}

/// The random streams of one viewer, who has one session for each episode.
struct ViewerStreams: BitwiseCopyable, Sendable {
  enum Purpose: UInt64 {
    case title, line, lineStart, lineChanges, startup, nextEpisode, visit, highlights, language, services, comeback,
      slowedVisit
  }

  private let key: StreamKey
  /// Sessions of the visit before this one.
  var episode: UInt16 = 0
  /// From the lowest bit: `seesEnd`, `hasPlayed`, `isReplacement`, `isMissing` and `returns`; a viewer's record is full.
  private var bits: UInt8 = 0
  /// Whether the session shows only the highlights of an unpublished title.
  var watchesHighlights = false

  init(key: StreamKey) { self.key = key }

  /// Whether the viewer means to watch this session's title to the end.
  var seesEnd: Bool {
    @inline(always) get { bits & 1 != 0 }
    @inline(always) set { bits = bits & ~1 | UInt8(truncatingIfNeeded: newValue.bit) }
  }

  /// How often the viewer has given up on this title and come back.
  var returns: Int {
    get { Int(bits >> 4) }
    set { bits = bits & 15 | UInt8(newValue << 4) }
  }

  /// Whether the session replaces that of a live viewer who has given up.
  var isReplacement: Bool {
    get { bits & 4 != 0 }
    set { bits = bits & ~4 | UInt8(newValue.bit << 2) }
  }

  /// Whether the platform has hindered that viewer, who counts as missing until this session shows a frame.
  var isMissing: Bool {
    get { bits & 8 != 0 }
    set { bits = bits & ~8 | UInt8(newValue.bit << 3) }
  }

  /// Whether the session is a further attempt after one that was given up, and so no further person.
  var isFurtherAttempt: Bool { returns > 0 || isReplacement }

  /// Whether the viewer starts anew after a pause, with a call to the back end.
  var pressesPlayAgain: Bool { returns > 0 || isMissing }

  /// The same session of one of the other viewers that a played one stands for.
  func sibling(_ number: Int) -> ViewerStreams {
    var sibling = ViewerStreams(key: key.child(1 << 32 | UInt64(number)))
    (sibling.episode, sibling.bits) = (episode, bits)
    return sibling
  }

  /// Whether one of these earlier attempts has shown a frame; known for played viewers only.
  var hasPlayed: Bool {
    get { bits & 2 != 0 }
    set { bits = bits & ~2 | UInt8(newValue.bit << 1) }
  }

  /// The subsample of the viewers that the visit belongs to.
  var subsample: Int { Int(truncatingIfNeeded: key.bits >> 32) % ViewerSubsample.count }

  /// A stream of this session.
  func key(_ purpose: Purpose) -> StreamKey { key.child(UInt64(episode) << 8 | purpose.rawValue) }

  /// The time since the last write of a position, for a live viewer who was watching before the run.
  func sinceLastWrite(every interval: SimDuration) -> SimDuration {
    var stream = RandomStream(key(.services).child(1))
    return .seconds(interval.seconds * stream.uniform())
  }

  /// A stream that all sessions of the visit share.
  func firstKey(_ purpose: Purpose) -> StreamKey { key.child(purpose.rawValue) }
}

/// Draws the plans of one arrival process at one site.
struct SessionPlanner {
  let catalog: Catalog
  let audience: RegionalAudience
  /// Fraction of the sessions that sessions.csv lists.
  var sessionSample: Double
  /// Fraction of the sessions that are played again frame by frame.
  var frameSample: Double
  /// Fraction of the sessions whose requests cmcd.csv lists.
  var cmcdSample: Double
  /// Title of every session of this process, or `nil` to draw titles by popularity.
  let fixedTitle: Int?
  /// Key of this process's sessions; a session's own stream is a child of it.
  let key: StreamKey
  /// Key of the draws about cmcd.csv, which are no part of the digest: who is listed changes nothing.
  let cmcdKey: StreamKey
  /// Draws players, where there are several.
  let players: PlayerMix?
  /// Converts the sessions of a table, if the process has them.
  var listed: ListedTerms?
  /// What those of a live channel have on top.
  var live: LiveCrowd?
  /// `nil` if all titles are available.
  var publications: Publications?
  /// Visits take their timing from templates, and need no round-trip time.
  var needsRoundTrip = true
  private let accessSampler: AliasTable
  private let roundTrip: LognormalShape
  /// Draws device classes, where there is a choice.
  private let deviceSampler: AliasTable?
  /// Kept because its initialiser lies in another module, and is not inlined.
  private let noActions = ActionRange()

  init(
    catalog: Catalog, audience: RegionalAudience, sessionSample: Double, frameSample: Double, cmcdSample: Double,
    fixedTitle: Int?, players: PlayerMix?, key: StreamKey, cmcdKey: StreamKey
  ) {
    let viewers = audience.viewers
    self.catalog = catalog
    self.audience = audience
    self.sessionSample = sessionSample
    self.frameSample = frameSample
    self.cmcdSample = cmcdSample
    self.fixedTitle = fixedTitle
    self.players = players
    self.key = key
    self.cmcdKey = cmcdKey
    roundTrip = LognormalShape(mean: Double(viewers.roundTrip.mean.nanoseconds), cv: viewers.roundTrip.cv)
    accessSampler = AliasTable(weights: viewers.access.map(\.share))
    deviceSampler = viewers.devices.isEmpty ? nil : AliasTable(weights: viewers.devices.map(\.share))
  }

  /// The plan of the session with the given arrival number.
  func plan(arrival: UInt64, at time: SimTime, recorded: RecordedSession? = nil) -> SessionPlan {
    var draws = firstDraws(arrival: arrival)
    if recorded == nil, drawsUnusedShares || !draws.completes {
      drawShare(&draws)
      if !draws.completes, splitsShare {
        draws.share.takeLogarithm(alpha: audience.viewers.partial.alpha)
        draws.share.finish()
      }
    }
    let title = recorded.map { Int($0.title) } ?? title(of: (arrival, time))
    let plan = plan(draws, arrival: arrival, title: title, listedDevice: recorded.flatMap { listed?.device(of: $0) })
    return completed(plan, arrival: arrival, at: time, recorded: recorded)
  }

  typealias Arrival = (number: UInt64, at: SimTime)

  /// The plans of many sessions; each stage is a short loop, whose turns the processor can overlap.
  ///
  /// - Parameters:
  ///   - recorded: one for each arrival, or none.
  ///   - prefetch: told each title some time before its plan is made.
  @inline(always)
  func plan<Session>(
    _ arrivals: [Arrival], recorded: [RecordedSession], prefetch: (Int) -> Void,
    session: (SessionPlan, Arrival) -> Session
  ) -> [Session] {
    guard recorded.isEmpty else {
      for listed in recorded { prefetch(Int(listed.title)) }
      return zip(arrivals, recorded).map { session(plan(arrival: $0.number, at: $0.at, recorded: $1), $0) }
    }
    let titles = titles(of: arrivals)
    let publications = publications
    var draws = [Draws](count: arrivals.count) { index in
      prefetch(titles[index])
      publications?.prefetch(title: titles[index])
      return firstDraws(arrival: arrivals[index].number)
    }
    draws.withUnsafeMutableBufferPointer { drawShares($0) }
    for title in titles { catalog.preload(title: title) }
    let isLive = live != nil
    return Array(count: arrivals.count) { index in
      let arrival = arrivals[index]
      let plan = plan(draws[index], arrival: arrival.number, title: titles[index], listedDevice: nil)
      guard isLive || arrival.at < publications?.time(of: titles[index]) ?? arrival.at else {
        return session(plan, arrival)
      }
      return session(completed(plan, arrival: arrival.number, at: arrival.at, recorded: nil), arrival)
    }
  }

  @inline(never)
  private func completed(_ plan: SessionPlan, arrival: UInt64, at time: SimTime, recorded: RecordedSession?)
    -> SessionPlan
  {
    var plan = plan
    if let recorded { listed?.complete(&plan, with: recorded) }
    publications?.offerHighlights(to: &plan, at: time)
    live?.complete(&plan, key: key, arrival: arrival, at: time)
    return plan
  }

  // MARK: - The stages of a plan

  /// What a session has drawn before its device.
  private struct Draws {
    var stream: RandomStream
    let key: StreamKey
    let accessClass: Int
    let roundTrip: SimDuration
    /// Where it begins, as a share of the title.
    let startPoint: Double
    let startupDraw: Double
    let stallPatience: StallPatience
    let completes: Bool
    let isSampled: Bool
    var share = WatchedShare()
  }

  /// `RandomStream.beta` in steps, without the slow exact power that it uses for a first shape below 1.
  private struct WatchedShare {
    /// 1 until it is finished.
    var value = 1.0
    /// The first gamma variate, with its shape raised by 1.
    var raisedGamma = 0.0
    /// The uniform number that corrects for the raised shape, and then the logarithm of the correction.
    var correction = 1.0
    var secondGamma = 0.0

    @inline(always)
    mutating func takeLogarithm(alpha: Double) { correction = DeterministicMath.log(correction) / alpha }

    @inline(always)
    mutating func finish() {
      let firstGamma = raisedGamma * DeterministicMath.exp(correction)
      value = firstGamma / (firstGamma + secondGamma)
    }
  }

  private func title(of arrival: Arrival) -> Int {
    fixedTitle ?? currentTitle(of: ViewerStreams(key: key.child(arrival.number)), at: arrival.at)
      ?? titleByFixedPopularity(arrival: arrival.number)
  }

  private func titles(of arrivals: [Arrival]) -> [Int] {
    guard fixedTitle == nil, let timeline = catalog.popularity.timeline else { return arrivals.map(title(of:)) }
    let sessions = [(at: SimTime, key: StreamKey)](count: arrivals.count) {
      (arrivals[$0].at, ViewerStreams(key: key.child(arrivals[$0].number)).key(.title))
    }
    var titles = timeline.titles(of: sessions, ranks: catalog.popularity.ranks)
    for index in titles.indices where !audience.watches(titles[index]) { titles[index] = title(of: arrivals[index]) }
    return titles
  }

  @inline(always)
  private func firstDraws(arrival: UInt64) -> Draws {
    let key = key.child(arrival)
    var stream = RandomStream(key)
    // Every session takes the same draws in the same order, whichever of them it ends up using.
    _ = stream.next()
    let accessClass = accessSampler.sample(&stream)
    var roundTripStream = stream
    _ = stream.next()
    let resumes = stream.uniform() < audience.viewers.resumeShare
    let resumePoint = stream.uniform()
    let completes = stream.uniform() < audience.viewers.completeShare
    let startupDraw = stream.uniform()
    let stallPatience = StallPatience(mean: audience.viewers.patience.stallMean, &stream)
    let isSampled = stream.uniform() < sessionSample
    return Draws(
      stream: stream, key: key, accessClass: accessClass,
      roundTrip: needsRoundTrip ? Self.roundTrip(roundTrip, &roundTripStream) : .zero,
      startPoint: resumePoint * Double(resumes.bit), startupDraw: startupDraw, stallPatience: stallPatience,
      completes: completes, isSampled: isSampled)
  }

  /// Whether complete views draw `viewers.partial` too; a visit can skip unused draws that no other draw follows.
  private var drawsUnusedShares: Bool { needsRoundTrip || deviceSampler != nil || frameSample > 0 || players != nil }

  /// Whether `drawShare` leaves the steps of `WatchedShare` to be taken.
  private var splitsShare: Bool { audience.viewers.partial.alpha < 1 && audience.viewers.partial.beta >= 1 }

  @inline(always)
  private func drawShare(_ draws: inout Draws) {
    let shape = audience.viewers.partial
    guard splitsShare else {
      let share = draws.stream.beta(shape.alpha, shape.beta)
      draws.share.value = draws.completes ? 1 : share
      return
    }
    draws.share.raisedGamma = draws.stream.gamma(shape: shape.alpha + 1, scale: 1)
    draws.share.correction = draws.stream.uniformOpen()
    draws.share.secondGamma = draws.stream.gamma(shape: shape.beta, scale: 1)
  }

  private func drawShares(_ draws: UnsafeMutableBufferPointer<Draws>) {
    let used = [Int](indicesBelow: draws.count) { !draws[$0].completes }
    let drawn = drawsUnusedShares ? Array(draws.indices) : used
    guard splitsShare else {
      for index in drawn { drawShare(&draws[index]) }
      return
    }
    let alpha = audience.viewers.partial.alpha
    var streams = [RandomStream](count: drawn.count) { draws[drawn[$0]].stream }
    let raisedGammas = GammaMethod(shape: alpha + 1).draw(from: &streams)
    for place in drawn.indices { draws[drawn[place]].share.correction = streams[place].uniformOpen() }
    let secondGammas = GammaMethod(shape: audience.viewers.partial.beta).draw(from: &streams)
    for (place, index) in drawn.enumerated() {
      draws[index].stream = streams[place]
      draws[index].share.raisedGamma = raisedGammas[place]
      draws[index].share.secondGamma = secondGammas[place]
    }
    for index in used { draws[index].share.takeLogarithm(alpha: alpha) }
    for index in used { draws[index].share.finish() }
  }

  @inline(always)
  private func plan(_ draws: Draws, arrival: UInt64, title: Int, listedDevice: Int?) -> SessionPlan {
    var stream = draws.stream
    // Last, so that a platform of one device has the same viewers.
    let drawnDevice = deviceSampler?.sample(&stream) ?? 0
    let device = listedDevice ?? drawnDevice
    let isReplayed = frameSample > 0 && stream.uniform() < frameSample
    let player = players?.player(device: device, &stream) ?? 0

    var samples: SessionPlan.Samples = []
    if draws.isSampled { samples.insert(.session) }
    if isReplayed { samples.insert(.frames) }
    if cmcdSample > 0, isListed(arrival: arrival) { samples.insert(.requests) }

    let segments = catalog.segments(ofTitle: title)
    let firstSegment = fixedTitle == nil ? min(segments - 1, Int(draws.startPoint * Double(segments))) : 0
    let remainingNs = Double(catalog.mediaTime(segments: segments - firstSegment, ofTitle: title).nanoseconds)
    let watchNs = min(remainingNs, max(1e9, remainingNs * draws.share.value))
    // This is `rounded()` without its call of the C library.
    let wholeNs = Int64(watchNs)
    let watch = SimDuration(nanoseconds: wholeNs &+ Int64((watchNs - Double(wholeNs) >= 0.5).bit))
    var visit = ViewerStreams(key: draws.key)
    visit.seesEnd = draws.completes
    return SessionPlan(
      title: title, accessClass: draws.accessClass, device: device, player: player, roundTrip: draws.roundTrip,
      firstSegment: firstSegment, watch: watch, startupPatience: audience.viewers.patience.atStartup(draws.startupDraw),
      stallPatience: draws.stallPatience, samples: samples, draws: UInt32(stream.draws), visit: visit,
      actions: noActions)
  }

  /// Draws a round-trip time from its distribution in nanoseconds.
  static func roundTrip(_ shape: LognormalShape, _ stream: inout RandomStream) -> SimDuration {
    .nanoseconds(Int64(min(5e9, max(1e5, stream.lognormal(mu: shape.mu, sigma: shape.sigma))).rounded()))
  }

  private func titleByFixedPopularity(arrival: UInt64) -> Int {
    var stream = RandomStream(key.child(arrival))
    return audience.titles.sample(&stream)
  }

  /// Whether a session of sessions.csv is traced too, if that is the case for a share of the played ones.
  func isTraced(arrival: UInt64, share: Double) -> Bool {
    var stream = RandomStream(cmcdKey.child(arrival).child(0))
    return stream.uniform() * min(1, sessionSample) < share
  }

  private func isListed(arrival: UInt64) -> Bool {
    var stream = RandomStream(cmcdKey.child(arrival))
    return stream.uniform() < cmcdSample
  }

  /// A title of the region by the popularity at a time; `nil` where popularity is fixed.
  private func currentTitle(of visit: ViewerStreams, at time: SimTime) -> Int? {
    guard !catalog.popularity.isFixed else { return nil }
    var stream = RandomStream(visit.key(.title))
    var title = catalog.popularity.title(at: time, &stream)
    for _ in 0..<10_000 {
      if audience.watches(title) { break }
      title = catalog.popularity.title(at: time, &stream)
    }
    return title
  }
}

extension PatienceSettings {
  /// Nobody leaves during the grace period; after it each second loses the same share of all viewers.
  @inline(always)
  func atStartup(_ draw: Double) -> SimDuration {
    guard lostPerSecond > 0 else { return .seconds(3_600) }
    return startupGrace + SimDuration(nearestToSeconds: min(3_600, draw / lostPerSecond))
  }
}

extension SimDuration {
  /// `seconds(_:)` without its call of the C library.
  @inline(always)
  init(nearestToSeconds seconds: Double) { self.init(nanoseconds: Int64(nearest: seconds * 1e9)) }
}

extension SessionPlan {
  /// What tables list of a viewer, beyond what everybody counts for.
  struct Samples: OptionSet, BitwiseCopyable {
    let rawValue: UInt8
    /// A row of sessions.csv.
    static let session = Samples(rawValue: 1)
    /// Played again frame by frame at the end.
    static let frames = Samples(rawValue: 2)
    /// A row of cmcd.csv for every request.
    static let requests = Samples(rawValue: 4)
    /// Its steps are kept in `SessionTraces`; only beside `session`.
    static let trace = Samples(rawValue: 8)
  }
}
