import PlatformCore
import Scenarios
import SimEngine

extension RunRecord {
  /// Fewer players who give up are chance.
  private static let leastGivenUp = 20.0
  /// The shares of the sessions: on a working platform, a few percent are given up, and the back end turns none away.
  private static let collapsedShare = 0.25
  private static let turnedAwayShare = 0.05

  /// What has driven many players away before the first event, and so does on every ordinary day.
  var ordinaryCollapse: ShortcutLimit? {
    guard cacheRun == nil, !sites.isEmpty else { return nil }
    let firstEvent = scenario.firstEvent
    guard let end = counters.moments.lastIndex(where: { $0 <= firstEvent }) else { return nil }
    var sessions: Int64 = 0
    var givenUp: Int64 = 0
    var turnedAway: Int64 = 0
    for place in sites + providers {
      let totals = place.snapshots[end].totals
      sessions += totals.arrivals + totals.alreadyThere
      givenUp += totals.lostAtStartup + totals.lostInStall
      turnedAway += max(totals.lostToServices, totals.people.lostAtBackEnd)
    }
    func exceeds(_ count: Int64, share: Double) -> Bool {
      Double(count) > max(Self.leastGivenUp * Double(viewerSample.rate(ofSite: 0)), share * Double(sessions))
    }
    if exceeds(turnedAway, share: Self.turnedAwayShare) { return .failingServices }
    return exceeds(givenUp, share: Self.collapsedShare) ? .collapse : nil
  }
}
