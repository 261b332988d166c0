import NetModel
package import Scenarios
package import SimEngine

/// The periods of a fast run in which the fetches of live segments cannot be predicted, as far as the scenario shows.
///
/// All sites and tiers then run exactly, and the live visits follow the players. A full upstream link shows only during the run.
package struct LiveTrouble {
  let periods: [Range<SimTime>]

  package init(_ scenario: Scenario, pattern: SegmentPattern) {
    let watched = scenario.live.filter { $0.audience.viewers > 0 }
    let leftOut = scenario.failuresLeftOut
    let ofCaches = scenario.failureSpans.filter { number, _ in
      let kind = scenario.failures[number].kind
      return (kind.has(.fewerServers) || kind.target == .encoder) && !leftOut.contains(number)
    }
    let failures = (scenario.detours + ofCaches.map { $0.during.lowerBound..<$0.during.upperBound }).map {
      $0.lowerBound..<$0.upperBound + scenario.liveRecoveryTime
    }
    let topRate = watched.isEmpty ? 0 : pattern.meanRates(in: scenario.catalog).max() ?? 0
    periods = watched.flatMap { channel -> [Range<SimTime>] in
      let onAir = scenario.timeOnAir(of: channel)
      let start = max(.zero, min(onAir.begins, scenario.gathering(of: channel, scenario.schedule(of: channel))))
      let whole = start..<max(start, min(onAir.ends, .zero + scenario.duration) + channel.window)
      let all = Self.isNeverCalm(channel, topRate: topRate, in: scenario) ? [whole] : failures
      return all.map { $0.clamped(to: whole) }.filter { !$0.isEmpty }
    }
  }

  /// Whether requests for a channel are refused, slow or not shared even while nothing fails.
  private static func isNeverCalm(_ channel: LiveChannelSettings, topRate: Double, in scenario: Scenario) -> Bool {
    scenario.fetchSeconds(of: channel, rate: topRate) > Scenario.slowLiveFetchShare * channel.segment.seconds
      || channel.tooEarly == .refused && channel.clockError > .zero
      || scenario.cdn.tiers.contains { !$0.cache.coalesces }
  }

  /// The share of a run that they take.
  package func share(of duration: SimDuration) -> Double {
    ExactPeriods(fullLinks: [], detours: periods).plannedTime(before: .zero + duration) / duration
  }
}

extension Scenario {
  /// The crowd from which on new viewers, who join one target latency behind, are the first to request a segment.
  ///
  /// This and the square root below were fitted to exact mode with 500 to 100,000 viewers and a mix of four players.
  private static let leadingCrowd = 64_000.0

  /// The time that an edge needs to fetch a segment of some bit rate.
  package func fetchSeconds(of channel: LiveChannelSettings, rate: Double) -> Double {
    edgeFirstByteS + channel.segment.seconds * rate / originFetchRate.bitsPerSecond
  }

  /// How long after a segment exists the first viewer of a crowd requests it.
  ///
  /// Behind a slow origin, players fall behind while they load one segment after the other, and the further the fewer they are.
  func lagOfFirstRequest(for channel: LiveChannelSettings) -> SimDuration {
    guard let crowd = crowdBehindSlowOrigin(of: channel) else { return .zero }
    return .seconds(
      min(channel.window.seconds, channel.latency.seconds * max(1, Self.leadingCrowd / crowd).squareRoot()))
  }
}
