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
    case title, line, lineStart, lineChanges, startup, nextEpisode, visit, highlights, language, services
  }

  private let key: StreamKey
  /// Sessions of the visit before this one.
  var episode: UInt16 = 0
  /// Whether the viewer means to watch this session's title to the end.
  var seesEnd = false
  /// Whether the session shows only the highlights of an unpublished title.
  var watchesHighlights = false

  init(key: StreamKey) { self.key = key }

  /// The subsample of the viewers that the visit belongs to.
  var subsample: Int { Int(truncatingIfNeeded: key.bits >> 32) % ViewerSubsample.count }

  /// A stream of this session.
  func key(_ purpose: Purpose) -> StreamKey { key.child(UInt64(episode) << 8 | purpose.rawValue) }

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
    plan(arrival: arrival, at: time, recorded: recorded, drawn: nil)
  }

  /// The same, inlined for the loop that draws visits.
  ///
  /// - Parameter drawn: the first title of its `titleStream`, if the caller has it already.
  @inline(__always)
  func plan(arrival: UInt64, at time: SimTime, recorded: RecordedSession?, drawn: Int?) -> SessionPlan {
    let plan = wishes(arrival: arrival, at: time, recorded: recorded, drawn: drawn)
    // Only a plan that is changed afterwards has to go through memory.
    return recorded == nil && publications == nil && live == nil
      ? plan : completed(plan, arrival: arrival, at: time, recorded: recorded)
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

  /// The stream from which a session draws its title, where popularity changes.
  @inline(__always)
  func titleStream(arrival: UInt64) -> RandomStream { RandomStream(ViewerStreams(key: key.child(arrival)).key(.title)) }

  @inline(__always)
  private func wishes(arrival: UInt64, at time: SimTime, recorded: RecordedSession?, drawn: Int?) -> SessionPlan {
    var visit = ViewerStreams(key: key.child(arrival))
    var stream = RandomStream(key.child(arrival))
    // Every session takes the same draws in the same order, whichever of them it ends up using.
    _ = stream.next()
    let known: Int? = recorded.map { Int($0.title) } ?? fixedTitle ?? drawn.flatMap { audience.watches($0) ? $0 : nil }
    let title = known ?? currentTitle(of: visit, at: time) ?? titleByFixedPopularity(arrival: arrival)
    catalog.prefetch(title: title)
    publications?.prefetch(title: title)
    let accessClass = accessSampler.sample(&stream)
    let roundTrip = needsRoundTrip ? Self.roundTrip(roundTrip, &stream) : .zero
    if !needsRoundTrip { _ = stream.next() }
    let resumes = stream.uniform() < audience.viewers.resumeShare
    let resumePoint = stream.uniform()
    let completes = stream.uniform() < audience.viewers.completeShare
    let startupDraw = stream.uniform()
    let stallPatience = StallPatience(mean: audience.viewers.patience.stallMean, &stream)
    let isSampled = stream.uniform() < sessionSample
    // A visit can skip unused draws that no other draw follows.
    let skipsShare = completes && !needsRoundTrip && deviceSampler == nil && frameSample == 0 && players == nil
    let partial = recorded == nil && !skipsShare ? watchedShare(isUsed: !completes, &stream) : 1
    // Last, so that a platform of one device has the same viewers.
    let drawnDevice = deviceSampler?.sample(&stream) ?? 0
    let device = recorded.flatMap { listed?.device(of: $0) } ?? drawnDevice
    let isReplayed = frameSample > 0 && stream.uniform() < frameSample
    let player = players?.player(device: device, &stream) ?? 0

    var samples: SessionPlan.Samples = []
    if isSampled { samples.insert(.session) }
    if isReplayed { samples.insert(.frames) }
    if isListed(arrival: arrival) { samples.insert(.requests) }

    let segments = catalog.segments(ofTitle: title)
    let firstSegment = resumes && fixedTitle == nil ? min(segments - 1, Int(resumePoint * Double(segments))) : 0
    let remainingNs = Double(catalog.mediaTime(segments: segments - firstSegment, ofTitle: title).nanoseconds)
    let watchNs = completes ? remainingNs : max(1e9, remainingNs * partial)
    visit.seesEnd = completes
    return SessionPlan(
      title: title, accessClass: accessClass, device: device, player: player,
      roundTrip: roundTrip,
      firstSegment: firstSegment,
      watch: SimDuration(nanoseconds: Int64(min(remainingNs, watchNs).rounded())),
      startupPatience: audience.viewers.patience.atStartup(startupDraw),
      stallPatience: stallPatience,
      samples: samples, draws: UInt32(stream.draws), visit: visit)
  }

  /// `RandomStream.beta` for `viewers.partial`, without the slow exact power that it uses for a shape below 1.
  ///
  /// A share that is not used takes the same draws.
  @inline(__always)
  private func watchedShare(isUsed: Bool, _ stream: inout RandomStream) -> Double {
    let (alpha, beta) = (audience.viewers.partial.alpha, audience.viewers.partial.beta)
    guard alpha < 1, beta >= 1 else { return stream.beta(alpha, beta) }
    let boosted = stream.gamma(shape: alpha + 1, scale: 1)
    let uniform = stream.uniformOpen()
    // In this order, the processor computes the power while it draws the second variate.
    let x = isUsed ? boosted * DeterministicMath.exp(DeterministicMath.log(uniform) / alpha) : 1
    let rest = stream.gamma(shape: beta, scale: 1)
    return isUsed ? x / (x + rest) : 1
  }

  /// Draws a round-trip time from its distribution in nanoseconds.
  static func roundTrip(_ shape: LognormalShape, _ stream: inout RandomStream) -> SimDuration {
    .nanoseconds(Int64(min(5e9, max(1e5, stream.lognormal(mu: shape.mu, sigma: shape.sigma))).rounded()))
  }

  private func titleByFixedPopularity(arrival: UInt64) -> Int {
    var stream = RandomStream(key.child(arrival))
    return audience.titles.sample(&stream)
  }

  private func isListed(arrival: UInt64) -> Bool {
    guard cmcdSample > 0 else { return false }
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
  func atStartup(_ draw: Double) -> SimDuration {
    lostPerSecond > 0 ? startupGrace + .seconds(min(3_600, draw / lostPerSecond)) : .seconds(3_600)
  }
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
  }
}
