import PlatformCore
import Scenarios
import SimEngine

/// A metric of effects.csv: something that a failure can make worse.
package struct FailureMeasure: Sendable {
  /// A ratio in one window or in several, and the number of independent viewers or sessions behind it.
  struct Sample {
    var sum = 0.0
    var base = 0.0
    var units = 0.0

    var ratio: Double { sum / base }
  }

  /// What some sites and the origin did in a window.
  struct Window {
    let totals: SiteCounters
    let origin: OriginCounters
    let seconds: Double
    /// The utilisation of the busiest of their links.
    let linkUse: Double
    /// The viewers that one played viewer stands for.
    let weight: Double
    /// Of all sites.
    var positions = PositionCounts()

    var playedViewers: Double { totals.sessionNs / 1e9 / seconds / weight }
    /// A cache run does not count its viewers, so they are estimated from its traffic, at 4 Mbit/s each.
    var viewers: Double { Double(totals.carriedBytes) * 8 / seconds / 4e6 }
  }

  enum Kind {
    /// A mean over viewers, or over the sessions that began, with the standard deviation of one of them.
    case overViewers(deviation: @Sendable (_ mean: Double) -> Double)
    case overSessions(deviation: @Sendable (_ mean: Double) -> Double)
    /// A share of the viewers' time, all of which one viewer can cause.
    case shareOfViewingTime
    /// Events; effects.csv has their number during the failure.
    case count
    /// A share of the windows.
    case shareOfWindows
    /// A figure that is zero while nothing fails, and so has no noise.
    case exact
  }

  package let name: String
  package let unit: String
  /// What a sentence calls it; that of a count follows the number.
  package let words: String
  /// Whether viewers notice it.
  package let concernsViewers: Bool
  let better: Better
  let kind: Kind
  /// The least change that is reported, whatever the noise: absolute, and relative to the usual value.
  let least: (absolute: Double, relative: Double)
  let sample: @Sendable (Window) -> Sample

  package var isCount: Bool { if case .count = kind { true } else { false } }

  package var isExact: Bool { if case .exact = kind { true } else { false } }

  /// Whether only the sessions that begin can notice it.
  package var concernsStart: Bool {
    [Self.startup, Self.backEndWait, Self.exits, Self.missedPositions].contains { $0.name == name }
  }

  package static let all = [
    traffic, fullLink, fullOriginLink, byteHits, originShare, rebuffering, bitrate, startup, backEndWait, exits,
    abandonment, unservedShare, unservedTraffic, lateTitles, titleDelay, unpublishedTitles, missedDeadlines,
    unsavedPositions, missedPositions, finalLosses, firstLosses, arrivalPeak, originPeak, fatalErrors,
  ]

  /// The counts that add up to the attempts that were given up.
  static let losses = [exits, abandonment]
  package var isLoss: Bool { isOne(of: Self.losses) }

  /// These count people.
  package static let ofPeople = [finalLosses, firstLosses]
  /// Each is measured in its highest window after the failure.
  package static let ofRecovery = [arrivalPeak, originPeak]

  package func isOne(of measures: [FailureMeasure]) -> Bool { measures.contains { $0.name == name } }

  /// The smallest change from an expected value that is reported.
  package func leastChange(from expected: Double) -> Double { max(least.absolute, least.relative * expected) }

  package static let lateTitles = ofIngest("late_titles", "late titles")
  package static let titleDelay = ofIngest("title_delay_mean_s", unit: "s", "mean delay of the late titles")
  package static let unpublishedTitles = ofIngest("extra_unpublished_titles", "more unpublished titles")
  package static let missedDeadlines = ofIngest("extra_deadlines_missed", "more missed deadlines")

  private static func ofIngest(_ name: String, unit: String = "", _ words: String) -> FailureMeasure {
    FailureMeasure(
      name: name, unit: unit, words: words, concernsViewers: false, better: .less, kind: .exact, least: (0, 0)
    ) { _ in Sample() }
  }

  package static let unservedShare = FailureMeasure(
    name: "unserved_share", unit: "", words: "unserved demand", concernsViewers: true, better: .less, kind: .exact,
    least: (0, 0)
  ) { _ in Sample() }
  package static let unservedTraffic = FailureMeasure(
    name: "unserved_gbps", unit: "Gbit/s", words: "unserved traffic", concernsViewers: true, better: .less,
    kind: .exact, least: (0, 0)
  ) { _ in Sample() }

  package static let traffic = FailureMeasure(
    name: "edge_gbps", unit: "Gbit/s", words: "traffic", concernsViewers: false, better: .more,
    kind: .overViewers { $0 }, least: (0, 0.3)
  ) { Sample(sum: Double($0.totals.carriedBytes) * 8e-9, base: $0.seconds, units: $0.viewers) }
  package static let fullLink = FailureMeasure(
    name: "edge_full_share", unit: "", words: "time with a full link", concernsViewers: false, better: .less,
    kind: .shareOfWindows, least: (0.2, 0)
  ) { Sample(sum: $0.linkUse >= ResourceUse.full ? $0.seconds : 0, base: $0.seconds) }
  package static let fullOriginLink = FailureMeasure(
    name: "origin_full_share", unit: "", words: "time with a full origin link", concernsViewers: false, better: .less,
    kind: .shareOfWindows, least: (0.2, 0)
  ) { Sample(sum: $0.origin.link.linkUse >= ResourceUse.full ? $0.seconds : 0, base: $0.seconds) }
  static let byteHits = FailureMeasure(
    name: "byte_hit_ratio", unit: "", words: "byte hit ratio", concernsViewers: false, better: .more,
    kind: .overViewers { _ in 0.4 }, least: (0.02, 0)
  ) { Sample(sum: Double($0.totals.cache.hitBytes), base: Double($0.totals.cache.requestedBytes), units: $0.viewers) }
  static let originShare = FailureMeasure(
    name: "origin_share", unit: "", words: "origin traffic per byte delivered", concernsViewers: false, better: .less,
    kind: .overViewers { _ in 0.4 }, least: (0.01, 0.25)
  ) { Sample(sum: Double($0.origin.link.carriedBytes), base: Double($0.totals.carriedBytes), units: $0.viewers) }
  package static let rebuffering = FailureMeasure(
    name: "rebuffer_ratio", unit: "", words: "rebuffering", concernsViewers: true, better: .less,
    kind: .shareOfViewingTime, least: Tolerance.rebuffering.bounds
  ) {
    let stalled = Double($0.totals.stallNs)
    return Sample(sum: stalled, base: stalled + Double($0.totals.playNs), units: $0.playedViewers)
  }
  package static let bitrate = FailureMeasure(
    name: "mean_bitrate_kbps", unit: "kbit/s", words: "bit rate", concernsViewers: true, better: .more,
    kind: .overViewers { 0.5 * $0 }, least: Tolerance.bitRate.bounds
  ) { Sample(sum: $0.totals.playedKbit, base: Double($0.totals.playNs) / 1e9, units: $0.playedViewers) }
  package static let startup = FailureMeasure(
    name: "startup_mean_s", unit: "s", words: "mean start-up time", concernsViewers: true, better: .less,
    kind: .overSessions { $0 }, least: (0.05, 0.05)
  ) {
    let starts = Double($0.totals.starts)
    return Sample(sum: Double($0.totals.startupNs) / 1e9, base: starts, units: starts / $0.weight)
  }
  /// The part of the start-up that the back end causes; far fewer players show a change of it than of the whole.
  package static let backEndWait = FailureMeasure(
    name: "back_end_wait_mean_s", unit: "s", words: "the wait for the back end", concernsViewers: true, better: .less,
    kind: .overSessions { 2 * $0 }, least: (0.05, 0.25)
  ) {
    let starts = Double($0.totals.starts)
    let waitNs = $0.totals.startupPartNs.prefix(Int(StartupPart.resume.rawValue) + 1).reduce($0.totals.offsetReadNs, +)
    return Sample(sum: Double(waitNs) / 1e9, base: starts, units: starts / $0.weight)
  }
  static let exits = FailureMeasure(
    name: "left_at_startup", unit: "", words: "exits before video start", concernsViewers: true, better: .less,
    kind: .count, least: (0, 0.25)
  ) {
    let lost = Double($0.totals.lostAtStartup)
    return Sample(sum: lost, base: lost + Double($0.totals.starts), units: lost / $0.weight)
  }
  static let abandonment = FailureMeasure(
    name: "left_in_stall", unit: "", words: "exits while rebuffering", concernsViewers: true, better: .less,
    kind: .count, least: (0, 0.25)
  ) {
    let lost = Double($0.totals.lostInStall + $0.totals.lostAfterJump)
    return Sample(sum: lost, base: $0.totals.sessionNs / 1e9, units: lost / $0.weight)
  }

  package static let fatalErrors = FailureMeasure(
    name: "fatal_errors", unit: "", words: "fatal errors", concernsViewers: true, better: .less, kind: .count,
    least: (0, 0.25)
  ) {
    let errors = Double($0.totals.fatalErrors)
    return Sample(sum: errors, base: $0.totals.sessionNs / 1e9, units: errors / $0.weight)
  }

  package static let finalLosses = people("left_for_good", "viewers left for good") { $0.all.lost }
  package static let firstLosses = people("left_at_least_once", "viewers gave up") { $0.all.gaveUp }

  static func people(_ name: String = "", _ words: String = "", _ count: @escaping @Sendable (PeopleCounters) -> Int64)
    -> FailureMeasure
  {
    FailureMeasure(
      name: name, unit: "", words: words, concernsViewers: true, better: .less, kind: .count, least: (0, 0.25)
    ) {
      let people = Double(count($0.totals.people))
      return Sample(sum: people, base: $0.totals.sessionNs / 1e9, units: people / $0.weight)
    }
  }

  static let arrivalPeak = FailureMeasure(
    name: "arrivals_peak_per_s", unit: "1/s", words: "peak of session starts", concernsViewers: false, better: .less,
    kind: .overSessions { $0 }, least: (0, 0.1)
  ) { Sample(sum: Double($0.totals.arrivals), base: $0.seconds, units: Double(1 + $0.totals.arrivals)) }
  static let originPeak = FailureMeasure(
    name: "origin_peak_gbps", unit: "Gbit/s", words: "peak of origin traffic", concernsViewers: false, better: .less,
    kind: .overViewers { 2 * $0 }, least: (0, 0.1)
  ) { Sample(sum: Double($0.origin.link.carriedBytes) * 8e-9, base: $0.seconds, units: $0.viewers) }

  package static let unsavedPositions = FailureMeasure(
    name: "positions_unsaved", unit: "", words: "not saved", concernsViewers: true, better: .less, kind: .count,
    least: (0, 0.25)
  ) {
    Sample(
      sum: $0.positions.failedWrites, base: $0.positions.writes, units: $0.positions.failedWrites / $0.positions.weight)
  }
  package static let missedPositions = FailureMeasure(
    name: "positions_missed", unit: "", words: "not found", concernsViewers: true, better: .less, kind: .count,
    least: (0, 0.25)
  ) {
    Sample(
      sum: $0.positions.failedReads, base: $0.positions.reads, units: $0.positions.failedReads / $0.positions.weight)
  }

  /// What a fault of the session cluster can change.
  ///
  /// It hits all sites, so none is left to show which of the slow and failed starts another failure has caused.
  static func ofCluster(duringOtherFailure: Bool) -> [FailureMeasure] {
    [unsavedPositions, missedPositions, backEndWait] + (duringOtherFailure ? [] : [startup, exits])
  }

  /// What a kind of failure can change at the sites that it hits.
  static func of(_ failure: any FailureKind) -> [FailureMeasure] {
    let playback = [rebuffering, bitrate, startup, exits, abandonment, fatalErrors]
    return switch failure.target {
    case .site where failure.stopsResponses: [traffic, rebuffering, exits, abandonment, fatalErrors]
    case .site: (failure.has(.fewerServers) || failure.stopsServers ? [byteHits] : [fullLink]) + playback
    case .vendor: [traffic, fullLink] + playback
    case .regionalCache, .shield: [originShare, fullOriginLink] + playback
    case .origin: (failure.has(.lessCapacity) ? [fullOriginLink] : []) + playback
    case .encoder: playback
    case .workers: [startup, exits]
    case .gateway, .relationalPrimary, .storeNode, .searchShard: [startup, backEndWait, exits]
    }
  }

  /// What changes at the sites that take over viewers.
  static let ofReceivers = [fullLink, byteHits, rebuffering, bitrate, startup, exits, abandonment]
}
