import PlayerModel
package import Scenarios
package import SimEngine

/// The next sessions of live viewers who give up, so that the stated audience is the one that wants to watch.
///
/// Whom the platform has hindered presses play again after a random pause, also during a failure. Anyone else is replaced
/// at once. The session has the same device and class of line, and ends when its predecessor meant to.
struct Replacements: Sendable {
  private let patience: PatienceSettings
  private let streams: [LiveStream]
  private let firstTitle: Int

  /// The time until a viewer is replaced whom nothing has hindered; the others wait for `return_delay`.
  private static let pause = SimDuration.seconds(2)

  init(scenario: Scenario, firstTitle: Int) {
    self.firstTitle = firstTitle
    patience = scenario.viewers.patience
    streams = scenario.liveStreams
  }

  /// The session after one that is given up at a time; `nil` if its viewer was about to leave anyway.
  ///
  /// - Parameter plan: its `watch` is the media time at which the viewer meant to leave.
  /// - Returns: a time no later than that, at which the session may no longer be wanted.
  func next(after plan: SessionPlan, at now: SimTime, wasHindered: Bool) -> (plan: SessionPlan, at: SimTime)? {
    guard isWanted(plan, at: now + Self.pause) else { return nil }
    var stream = RandomStream(plan.visit.key(.nextEpisode))
    var next = plan
    (next.firstSegment, next.firstQuality) = (0, nil)
    next.visit.episode &+= 1
    next.visit.isReplacement = true
    next.startupPatience = patience.atStartup(stream.uniform())
    next.stallPatience = StallPatience(mean: patience.stallMean, &stream)
    let delay = SimDuration.seconds(-patience.returnDelay.seconds * DeterministicMath.log(1 - stream.uniform()))
    next.draws = UInt32(stream.draws)
    let rest = plan.watch - streams[plan.title - firstTitle].media(at: now)
    return (next, now + (wasHindered ? min(delay, rest) : Self.pause))
  }

  /// Whether a viewer with this plan would still watch at a time.
  func isWanted(_ plan: SessionPlan, at time: SimTime) -> Bool {
    streams[plan.title - firstTitle].media(at: time) < plan.watch
  }
}

extension Scenario {
  /// The time after a failure by which nearly all live viewers have pressed play again.
  package var liveRecoveryTime: SimDuration { viewers.patience.returnDelay * 3 }
}
