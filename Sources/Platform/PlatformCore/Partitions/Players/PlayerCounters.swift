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

  // Every snapshot of a sampled site is scaled by repeated sums, which are much slower through the layout.
  package mutating func add(_ other: PlayerCounters) { add(other, sign: 1) }
  package mutating func subtract(_ earlier: PlayerCounters) { add(earlier, sign: -1) }

  @inline(__always)
  private mutating func add(_ other: PlayerCounters, sign: Int64) {
    playback.add(other.playback, sign: sign)
    stalls += sign * other.stalls
    switches += sign * other.switches
    starts += sign * other.starts
    startupNs += sign * other.startupNs
    lostAtStartup += sign * other.lostAtStartup
    lostInStall += sign * other.lostInStall
    lostAfterJump += sign * other.lostAfterJump
  }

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

extension DeviceCounters {
  package mutating func add(_ other: DeviceCounters) { add(other, sign: 1) }
  package mutating func subtract(_ earlier: DeviceCounters) { add(earlier, sign: -1) }

  @inline(__always)
  fileprivate mutating func add(_ other: DeviceCounters, sign: Int64) {
    arrivals += sign * other.arrivals
    furtherAttempts += sign * other.furtherAttempts
    playNs += sign > 0 ? other.playNs : -other.playNs
    stallNs += sign > 0 ? other.stallNs : -other.stallNs
    playedKbit += Double(sign) * other.playedKbit
    playedScore += Double(sign) * other.playedScore
    ratedSessions += sign * other.ratedSessions
    scores += Double(sign) * other.scores
  }
}
