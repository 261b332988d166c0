package import SimEngine

/// What the viewers with one player of the mix have seen, as running totals; see `SiteCounters` for each of them.
package struct PlayerCounters: RunningTotals {
  package static let counters = CounterLayout(PlayerCounters())

  var playback = DeviceCounters()
  var stalls: Int64 = 0
  var switches: Int64 = 0
  var starts: Int64 = 0
  var startupNs: Int64 = 0
  var lostAtStartup: Int64 = 0
  var lostInStall: Int64 = 0
  var lostAfterJump: Int64 = 0

  package init() {}

  mutating func count(_ ending: SessionRecord.Ending) {
    switch ending {
    case .leftAtStartup: lostAtStartup += 1
    case .leftInStall: lostInStall += 1
    case .leftAfterJump: lostAfterJump += 1
    case .watched, .active: break
    }
  }

  /// The same as the totals of a site, from which the metrics are computed.
  package var totals: SiteCounters {
    var totals = SiteCounters()
    (totals.arrivals, totals.playNs, totals.stallNs) = (playback.arrivals, playback.playNs, playback.stallNs)
    (totals.playedKbit, totals.playedScore) = (playback.playedKbit, playback.playedScore)
    (totals.ratedSessions, totals.scores) = (playback.ratedSessions, playback.scores)
    (totals.stalls, totals.switches, totals.starts, totals.startupNs) = (stalls, switches, starts, startupNs)
    (totals.lostAtStartup, totals.lostInStall, totals.lostAfterJump) = (lostAtStartup, lostInStall, lostAfterJump)
    return totals
  }
}
