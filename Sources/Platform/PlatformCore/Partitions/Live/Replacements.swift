import PlayerModel
import Scenarios
import SimEngine

/// The viewers who take the place of live viewers who give up, so that the stated audience is the one that watches.
///
/// A replacement has the same device and class of line, and leaves when its predecessor meant to.
struct Replacements: Sendable {
  private let patience: PatienceSettings
  private let streams: [LiveStream]
  private let firstTitle: Int
  /// The failures that stall viewers at every place, and those that only keep them from starting.
  private let stalling: [(channel: Int?, during: Range<SimTime>)]
  private let refusing: [ClosedRange<SimTime>]

  /// The time until a viewer is replaced if nothing has failed, and its mean after a recovery.
  static let pause = SimDuration.seconds(2)
  static let meanDelay = SimDuration.seconds(30)

  init(scenario: Scenario, firstTitle: Int) {
    self.firstTitle = firstTitle
    patience = scenario.viewers.patience
    streams = scenario.liveStreams
    let ofEncoders = scenario.live.indices.flatMap { channel in
      scenario.faults(of: EncoderFailure.self, at: channel).map { (Int?.some(channel), $0.start..<$0.end) }
    }
    let ofOrigin = scenario.faults(of: OriginFailure.self) + scenario.faults(of: OriginLinkFailure.self)
    stalling = ofEncoders + ofOrigin.map { (nil, $0.start..<$0.end) }
    let delivery = scenario.events.map(\.key)
    refusing = scenario.failureSpans.filter { scenario.services != nil && !delivery.contains("failures[\($0.number)]") }
      .map(\.during)
  }

  /// Who replaces a viewer who gives up at a time; `nil` if they were about to leave anyway.
  ///
  /// - Parameters:
  ///   - plan: its `watch` is the media time at which the viewer meant to leave.
  ///   - outageEnd: the end of the outage of a site or a provider in which they gave up.
  /// - Returns: also whether the replacement waits for a failure to end; it may then come too late.
  func next(after plan: SessionPlan, at now: SimTime, hasStarted: Bool, outageEnd: SimTime? = nil) -> (
    plan: SessionPlan, at: SimTime, waits: Bool
  )? {
    guard isWanted(plan, at: now + Self.pause) else { return nil }
    var stream = RandomStream(plan.visit.key(.nextEpisode))
    var next = plan
    (next.firstSegment, next.firstQuality) = (0, nil)
    next.visit.episode &+= 1
    next.visit.isReplacement = true
    next.startupPatience = patience.atStartup(stream.uniform())
    next.stallPatience = StallPatience(mean: patience.stallMean, &stream)
    let delay = Self.meanDelay.seconds * 2 * stream.uniform()
    next.draws = UInt32(stream.draws)
    let channel = plan.title - firstTitle
    let ends =
      stalling.filter { $0.during.contains(now) && $0.channel ?? channel == channel }.map(\.during.upperBound)
      + refusing.filter { !hasStarted && $0.contains(now) }.map(\.upperBound) + [outageEnd].compactMap(\.self)
    guard let end = ends.max() else { return (next, now + Self.pause, false) }
    return (next, end + Self.pause + .seconds(delay), true)
  }

  /// Whether the origin or the encoder of a channel has failed.
  func isSourceDown(of title: Int, at time: SimTime) -> Bool {
    stalling.contains { $0.during.contains(time) && $0.channel ?? title - firstTitle == title - firstTitle }
  }

  /// Whether a viewer with this plan would still watch at a time.
  func isWanted(_ plan: SessionPlan, at time: SimTime) -> Bool {
    streams[plan.title - firstTitle].media(at: time) < plan.watch
  }
}

/// Whether the link of a site or a provider has room for the replacements of live viewers.
struct Vacancies {
  /// Whether the link was full in the last period that was observed.
  private(set) var isLinkFull = false
  private var load = (carriedBytes: Int64(0), possibleBytes: 0.0)

  private static let fullFrom = 0.9

  mutating func observe(_ report: SiteLoads.Report) {
    let possible = report.possibleBytes - load.possibleBytes
    isLinkFull = possible > 0 && Double(report.carriedBytes - load.carriedBytes) > Self.fullFrom * possible
    load = (report.carriedBytes, report.possibleBytes)
  }
}
