package import Scenarios
import SimEngine
import TextFormats

extension Scenario {
  /// The visits that `"auto"` keeps of a live audience: at its peak, in the whole run, and at least at each site.
  private static let keptVisits = (atPeak: 100_000.0, inRun: 1_000_000.0, atSite: 1_000.0)
  /// A small channel among many keeps so many visits at its own peak.
  private static let leastChannelVisits = 200.0

  /// The sessions of a channel during the run, and the time for which it is watched, on the whole platform.
  package func expectedViewing(of channel: LiveChannelSettings) -> (sessions: Double, seconds: Double) {
    let end = SimTime.zero + duration
    if let curve = AudienceCurve(of: channel, in: self) {
      let seconds = curve.watchedS(in: .zero..<end)
      return (curve.rise(before: end) + (channel.audience.stay.map { seconds / Double($0) * 1e9 } ?? 0), seconds)
    }
    let onAir = timeOnAir(of: channel)
    let arrival = channel.audience.at.map { moment(.nanoseconds($0), of: channel) } ?? onAir.begins
    let sessions = Double(channel.audience.viewers)
    return (sessions, sessions * max(0, min(onAir.ends.seconds, end.seconds) - arrival.seconds))
  }

  /// For each channel, the viewers that one visit stands for; enough visits remain for smooth shares and peaks.
  ///
  /// Continuous channels are on air together, and so count as one audience.
  package var visitWeights: [Int] {
    if let weight = viewers.liveWeight { return live.map { _ in weight } }
    let (kept, limits) = (PlatformScale(scenario: self).keptShare, Self.keptVisits)
    let sizes = live.map {
      (peak: Double($0.audience.viewers) * kept, sessions: expectedViewing(of: $0).sessions * kept)
    }
    var continuous = (peak: 0.0, sessions: 0.0)
    for (channel, size) in zip(live, sizes) where !channel.isEvent {
      continuous = (continuous.peak + size.peak, continuous.sessions + size.sessions)
    }
    return zip(live, sizes).map { channel, own in
      let all = channel.isEvent ? own : continuous
      let wanted = max(all.peak / limits.atPeak, all.sessions / limits.inRun)
      let highest = min(all.peak / (limits.atSite * Double(simulatedEdgeSites)), own.peak / Self.leastChannelVisits)
      return Int(max(1, min(wanted, highest)))
    }
  }

  /// The weight that leaves so many visits for each played viewer; `nil` unless that saves visits of every channel.
  ///
  /// The few players decide the noise of such a run, so more visits would add no precision.
  package func liveWeight(visitsPerPlayer: Double) -> Int? {
    let kept = PlatformScale(scenario: self).keptShare
    let peaks = live.map { Double($0.audience.viewers) * kept }
    guard viewers.liveWeight == nil, let rate = viewers.sampleRate, let smallest = peaks.min() else { return nil }
    let highest = smallest / (Self.keptVisits.atSite * Double(simulatedEdgeSites))
    let weight = Int(min(Double(rate) / visitsPerPlayer, highest))
    return visitWeights.allSatisfy { $0 < weight } ? weight : nil
  }

  /// For each channel, the first one that a single viewer would play in the same way.
  package var firstEqualChannels: [Int] {
    let plain = live.enumerated().map { number, channel -> LiveChannelSettings? in
      guard channel.advertising == nil, health(of: .encoder, number).faults.isEmpty else { return nil }
      var stream = channel
      (stream.name, stream.audience, stream.every) = ("", LiveAudienceSettings(), nil)
      if channel.isEvent, channel.start != nil { (stream.start, stream.day) = (0, nil) }
      return stream
    }
    return plain.indices.map { plain[$0] == nil ? $0 : plain.firstIndex(of: plain[$0]) ?? $0 }
  }
}
