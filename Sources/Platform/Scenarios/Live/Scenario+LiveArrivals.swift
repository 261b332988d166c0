// A channel that is already on air has its audience when the run starts. Live players cannot be placed in the middle of a
// session, so these viewers join within the first seconds.

package import SimEngine

extension LiveChannelSettings {
  /// The same stream as a channel that is always on air, with a constant audience.
  package func onAir(viewers: Int) -> LiveChannelSettings {
    var channel = self
    channel.start = nil
    channel.day = nil
    channel.length = nil
    channel.every = nil
    channel.audience = LiveAudienceSettings()
    channel.audience.viewers = viewers
    return channel
  }
}

extension Scenario {
  private static let audienceRamps = SimDuration.seconds(4)...SimDuration.seconds(120)

  /// The time in which those join who are there from the start; they are spread over half of a warm-up.
  static func audienceRamp(warmup: SimDuration) -> SimDuration {
    min(audienceRamps.upperBound, max(audienceRamps.lowerBound, warmup / 2))
  }

  /// The time until which the joining viewers of a channel are those who were watching before the run.
  ///
  /// It is zero for an event, and for a wave whose time or shape is stated.
  package func endOfEarlierViewers(of channel: LiveChannelSettings) -> SimTime {
    let audience = channel.audience
    let statesWave = !audience.hasCurve && (audience.at ?? audience.rise ?? audience.fall) != nil
    guard channel.start == nil, !channel.isEvent, !statesWave else { return .zero }
    return .zero + Self.audienceRamp(warmup: warmup)
  }

  /// The shape of the wave in which the viewers of a channel without a curve arrive.
  package func wave(of channel: LiveChannelSettings) -> (rise: SimDuration, fall: SimDuration) {
    let ramp = endOfEarlierViewers(of: channel).sinceStart
    guard ramp == .zero else { return (ramp / 2, ramp / 2) }
    let rise = channel.audience.rise.map { SimDuration.nanoseconds($0) } ?? LiveAudienceSettings.defaultRise
    let fall = channel.audience.fall.map { SimDuration.nanoseconds($0) } ?? LiveAudienceSettings.defaultFall
    return (rise, fall)
  }
}
