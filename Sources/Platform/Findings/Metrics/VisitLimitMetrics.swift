import PlayerModel
import PlatformCore
import Scenarios
import SimEngine

/// What played viewers would do in the measured period of a cache run, and visits do not.
package struct VisitLimits: Sendable {
  let scenario: Scenario
  /// The peak of the live traffic, relative to that of all traffic.
  let liveShare: Double
  /// The peak utilisation of the busiest edge link.
  let edgeUse: Double
  let isShadow: Bool
  /// The share of the origin's traffic that spill-over between servers causes; `nil` unless a cache run omits that.
  var spillShare: Double?
  /// The share of the sites' bytes that it turns from hits into misses.
  var spilledHitShare: Double?

  /// Viewers sit out an outage that is shorter than a typical buffer.
  private static let bridged = SimDuration.seconds(20)

  static let notableSurge = 0.1
  /// Within five minutes, the load of a link that nothing steers exceeds its mean by less than this share.
  private static let nearThreshold = 0.1

  private var steering: SteeringSettings { scenario.cdn.steering ?? SteeringSettings() }

  /// The share of the watch time that is lost if all viewers leave whom a dead origin or a slow failover stalls.
  var lostShare: Double {
    let measured = SimTime.zero + scenario.warmup..<SimTime.zero + scenario.duration
    let isLate =
      steering.by == .dns
      ? steering.detection + steering.timeToLive > Self.bridged
      : scenario.player.models.contains { $0.retries.repeatsURL }
    let failsOverSlowly =
      isLate
      && (scenario.cdn.steering != nil || scenario.cdn.providers.contains(where: \.takesShare)
        || scenario.cdn.overflow != nil || scenario.titleRouting != nil)
    let lostS = scenario.failureSpans.map { scenario.failures[$0.number].kind }.reduce(0.0) { sum, failure in
      let stalls =
        failure is OriginFailure || failure is OriginLinkFailure
        ? failure.loss.remaining < (failure is OriginFailure ? 0.5 : .ulpOfOne)
        : failsOverSlowly && (failure.cutsOffSites || failure is ProviderFailure)
      guard stalls, failure.span.duration > Self.bridged else { return sum }
      let start = scenario.moment(of: failure.span)
      let missing = (start..<start + failure.span.duration + .seconds(scenario.regularSessionS)).clamped(to: measured)
      let share =
        failure.which.isEmpty ? 1 : Double(failure.which.count) / Double(type(of: failure).victims.count(scenario))
      return sum + share * (missing.upperBound - missing.lowerBound).seconds
    }
    return min(1, lostS / (scenario.duration - scenario.warmup).seconds)
  }

  /// The length of the origin's outages that viewers cannot sit out.
  var originOutageS: Double {
    let run = SimTime.zero..<SimTime.zero + scenario.duration
    let lengths = scenario.originDowntimes.map { $0.clamped(to: run) }.map { $0.upperBound - $0.lowerBound }
    return lengths.filter { $0 > Self.bridged }.reduce(0) { $0 + $1.seconds }
  }

  /// The share of a site's load that arrives or leaves before overflow reacts; 0 if no site comes near its threshold.
  private var swing: Double {
    let swing = min(1, (steering.interval + steering.timeToLive / 2).seconds / max(1, scenario.regularSessionS))
    let crossTraffic = scenario.network.crossTraffic?.share ?? 0
    guard let overflow = scenario.cdn.overflow,
      edgeUse > overflow.above * (1 - min(swing, Self.nearThreshold)) * (1 - crossTraffic)
    else {
      return 0
    }
    return swing
  }

  /// The same, unless a channel's surge pushes the provider's traffic the other way.
  var overflowSwing: Double { channelSurge > Self.notableSurge ? 0 : swing }

  /// The share of the peak load that continuous channels add before overflow reacts.
  var channelSurge: Double {
    let channels = scenario.live.filter { !$0.isEvent }
    let all = channels.reduce(0.0) { $0 + Double($1.audience.viewers) }
    guard swing > 0, all > 0 else { return 0 }
    let reaction = steering.interval + steering.timeToLive
    return liveShare * channels.reduce(0.0) { $0 + $1.steepestRise(within: reaction) } / all
  }
}

/// The limits of cache runs, and of bills that rest on visits.
package struct VisitLimitMetrics: MetricGroup {
  package typealias Subject = VisitLimits

  package let lostViewers = Measure<VisitLimits>(
    "outage_exposed_share", "share of the watch time that viewers who leave in an outage could take with them",
    .line(
      .warning,
      "in a cache run nobody leaves during the outages in 'failures', so up to {} of the traffic may not occur "
        + "(check with fidelity=fast)"), .quiet(upTo: 0.03),
    when: { $0.scenario.runsCachesOnly && !$0.scenario.failures.isEmpty }
  ) { $0.lostShare }
  package let overflowSwing = Measure<VisitLimits>(
    "overflow_swing_share", "share of a site's load that changes before overflow reacts",
    .line(
      .warning,
      "the monthly bill assumes overflow exactly at cdn.overflow.above, but load swings by {} before steering reacts, so "
        + "the vendor's overflow may be 31 to 50 % too low (check with --set fidelity=fast --set duration=1d --set warmup=0s)"
    ),
    .quiet(upTo: 0.03),
    when: { $0.scenario.cdn.overflow != nil }
  ) { $0.overflowSwing }
  package let channelSurge = Measure<VisitLimits>(
    "channel_surge_share", "share of the peak load that a continuous channel adds before overflow reacts",
    .line(
      .warning,
      "the monthly bill assumes instant overflow, but a channel adds {} of the peak load before steering reacts, so the "
        + "vendor may get far less, and viewers lower bit rates (state the peak as an event with every=1d)"),
    .quiet(upTo: VisitLimits.notableSurge),
    when: { $0.scenario.cdn.overflow != nil && $0.scenario.hasContinuousChannel }
  ) { $0.channelSurge }
  package let shadowOutage = Measure<VisitLimits>(
    "shadow_origin_outage_s", "time in which the origin was down, with compare --shadow", unit: "s",
    .line(
      .warning,
      "the origin is down for {} ('failures'), and a cache run does not show which viewers stall and leave; "
        + "compare without --shadow"), when: { $0.isShadow && $0.originOutageS > 0 }
  ) { $0.originOutageS }
  package let spilled = Measure<VisitLimits>(
    "spill_origin_share", "estimated share of the origin's traffic that spill-over between servers would cause",
    .line(
      .warning,
      "a cache run omits spill-over between servers (load_factor), which would cause about {} of the origin's traffic; "
        + "that traffic and its cost are too low (check with fidelity=fast)"), .quiet(upTo: 0.045),
    when: { $0.spillShare != nil }
  ) { $0.spillShare ?? 0 }
  package let spilledHits = Measure<VisitLimits>(
    "spill_miss_share", "estimated share of the sites' bytes that spill-over between servers would turn into misses",
    .line(
      .warning,
      "spill-over between servers (load_factor), which a cache run omits, would turn about {} of the sites' bytes into misses"
    ), .quiet(upTo: 0.05), when: { $0.spilledHitShare != nil }
  ) { $0.spilledHitShare ?? 0 }
}
