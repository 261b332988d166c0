package import SimEngine

/// Everything that one edge site counts, as running totals since the start of the run.
///
/// Totals only grow, so any window is a difference of two snapshots: the time series, the warm-up cut and the summary
/// all come from the same numbers and cannot disagree. A new counter is a new stored property and nothing else, so there
/// are as many as there are things to count.
package struct SiteCounters: RunningTotals {
  package static let counters = CounterLayout(SiteCounters())

  /// Sessions that arrived.
  package var arrivals: Int64 = 0
  /// Sessions that had begun before the run and went on into it.
  package var alreadyThere: Int64 = 0
  /// Sessions whose first frame was shown.
  package var starts: Int64 = 0
  /// Sessions that ended because the viewer had seen enough.
  package var completions: Int64 = 0
  /// Sessions that came for a title before it was released.
  package var arrivedEarly: Int64 = 0
  /// Viewers who gave up before the first frame.
  package var lostAtStartup: Int64 = 0
  /// Of these, starts that ended with a fatal error.
  package var startFailures: Int64 = 0
  /// Viewers who gave up during a stall.
  package var lostInStall: Int64 = 0
  /// Viewers who gave up waiting after a jump.
  package var lostAfterJump: Int64 = 0
  /// The same in people, each of whom counts once.
  package var people = PeopleCounters()
  /// The arrivals that were returns, or replacements of live viewers.
  package var furtherAttempts: Int64 = 0
  /// Sessions of viewers who had given up on their title.
  package var returns: Int64 = 0

  /// Stalls that began.
  package var stalls: Int64 = 0
  /// Time that started sessions spent stalled, in nanoseconds.
  package var stallNs: Int128 = 0
  /// Media time that was played, in nanoseconds: a million viewers watch 2^63 of them in two and a half hours.
  package var playNs: Int128 = 0
  /// The media time that viewers have left when the run ends, in nanoseconds; see `countRemaining`.
  package var remainingNs: Int128 = 0
  /// Changes of quality between successive played segments.
  package var switches: Int64 = 0
  /// Nominal video bit rate of what was played, integrated over its media time, in kbit.
  package var playedKbit: Double = 0
  /// Opinion score of the picture that was played, integrated over its media time, in seconds.
  package var playedScore: Double = 0
  /// Sessions that were rated when they ended, or the run did, and their opinion scores, summed.
  package var ratedSessions: Int64 = 0
  /// See `ratedSessions`.
  package var scores: Double = 0
  /// Start-up delays of the sessions that started, summed, in nanoseconds.
  package var startupNs: Int64 = 0

  /// Jumps of viewers within their title.
  package var seeks: Int64 = 0
  /// Jumps out of the buffer after which playback went on.
  package var awaitedSeeks: Int64 = 0
  /// Time from these jumps until playback went on, summed, in nanoseconds.
  package var seekNs: Int64 = 0
  /// Playback by device class, where there are several.
  package var devices: [DeviceCounters]
  /// The viewers of each player, where there is a mix.
  package var players: [PlayerCounters] = []
  /// Bytes asked of the cache by codec of the video, where there are several.
  package var codecBytes: [Int64]

  /// Segment requests that reached the edge.
  package var requests: Int64 = 0
  /// Segments that arrived whole at players.
  package var segments: Int64 = 0
  /// Bytes of the segments that arrived whole.
  package var segmentBytes: Int64 = 0
  /// Downloads that were given up, by the rule or because the viewer left.
  package var abandonedDownloads: Int64 = 0
  /// Bytes that had arrived of them.
  package var abandonedBytes: Int64 = 0
  /// Bytes on the wire that windows have released to the edge link.
  package var releasedWireBytes: Int64 = 0
  /// Bytes on the wire of the segments that arrived whole.
  package var segmentWireBytes: Int64 = 0
  /// Bytes on the wire that had been released for downloads when they were given up.
  package var givenUpWireBytes: Int64 = 0
  /// Of these, bytes of windows that had been sent whole.
  package var givenUpWindowBytes: Int64 = 0

  /// Time that players expected of downloads that the edge had, and that these took, summed, in nanoseconds; wide because
  /// live viewers download nearly all the time.
  package var hitForecastNs: Int128 = 0
  /// See `hitForecastNs`.
  package var hitDownloadNs: Int128 = 0
  /// The same of downloads that the edge had to fetch.
  package var missForecastNs: Int128 = 0
  /// See `missForecastNs`.
  package var missDownloadNs: Int128 = 0

  /// What the cache has counted, and what placement has done.
  package var cache = CacheTally()
  package var fills = FillTotals()

  /// Resume offsets that were asked for and answered, and how long that took, summed, in nanoseconds.
  package var offsetReads: Int64 = 0
  /// See `offsetReads`.
  package var offsetReadNs: Int64 = 0
  /// Reads that the cluster did not serve: these viewers start where their history says.
  package var failedOffsetReads: Int64 = 0
  /// Offsets that were written and answered.
  package var offsetWrites: Int64 = 0
  /// Writes that the cluster did not serve.
  package var failedOffsetWrites: Int64 = 0
  /// Attempts to reach the services after a failed one.
  package var serviceRetries: Int64 = 0
  /// Viewers who left because the services failed them in every attempt.
  package var lostToServices: Int64 = 0
  /// Answers of the services that came when nobody waited for them any more.
  package var lateServiceAnswers: Int64 = 0
  /// Positions sent to the services.
  package var positionsSent: Int64 = 0
  /// Time that each part of the start-up took, summed over the sessions that started, in nanoseconds.
  package var startupPartNs = [Int64](repeating: 0, count: StartupPart.allCases.count)
  /// Sessions that started late, by the part that took longest.
  package var delayedBy = [Int64](repeating: 0, count: StartupPart.allCases.count)
  /// Viewers who gave up before the first frame, by the part that they waited for.
  package var lostIn = [Int64](repeating: 0, count: StartupPart.allCases.count)

  /// Sessions at the site, integrated over time, in session-nanoseconds.
  package var sessionNs: Double = 0
  /// Bytes that the edge link has carried.
  package var carriedBytes: Int64 = 0
  /// Bytes that it could have carried, with its capacity as it was from moment to moment.
  package var possibleBytes = 0.0

  /// The misses and fills that its backhaul has carried, where that has a capacity.
  package var backhaulBytes: Int64 = 0

  /// Sessions that went to another site because this one was lost, and sessions that came from a lost one.
  package var steeredAway: Int64 = 0
  /// See `steeredAway`.
  package var steeredHere: Int64 = 0
  /// Of these, sessions that went back to a place which had recovered.
  package var returnedAway: Int64 = 0
  package var returnedHere: Int64 = 0
  /// Requests that got no response, because the site had failed.
  package var unanswered: Int64 = 0
  /// Players that ran out of retries.
  package var fatalErrors: Int64 = 0
  /// Requests that got an expired copy because its revalidation failed.
  package var staleOnError: Int64 = 0
  /// Times that the whole site was lost.
  package var siteFailures: Int64 = 0
  /// Requests that the tier above refused.
  package var refused: Int64 = 0
  /// Requests that went past a lost regional cache.
  package var bypasses: Int64 = 0
  /// Fetches that were not tried again because nobody waited any more.
  package var fetchesGivenUp: Int64 = 0
  /// Named servers that failed.
  package var serverFailures: Int64 = 0
  /// Downloads that broke off because their server failed.
  package var brokenDownloads: Int64 = 0
  /// Bytes asked of each server of the site.
  package var serverBytes: [Int64]
  /// What live viewers have on top.
  package var live = LiveCounters()

  /// All zero, for so many device classes, codecs and cache servers.
  package init(devices: Int = 0, codecs: Int = 0, servers: Int = 0) {
    serverBytes = [Int64](repeating: 0, count: servers)
    self.devices = [DeviceCounters](repeating: DeviceCounters(), count: devices)
    codecBytes = [Int64](repeating: 0, count: codecs)
  }
}

/// What the viewers with one class of devices have watched, as running totals.
package struct DeviceCounters: RunningTotals {
  package static let counters = CounterLayout(DeviceCounters())

  /// Sessions that arrived, and the further attempts among them.
  package var arrivals: Int64 = 0
  var furtherAttempts: Int64 = 0
  /// Media time that was played, in nanoseconds; wide for the reason above.
  package var playNs: Int128 = 0
  /// Time that started sessions spent stalled, in nanoseconds.
  package var stallNs: Int128 = 0
  /// Nominal video bit rate of what was played, integrated over its media time, in kbit.
  package var playedKbit: Double = 0
  /// Opinion score of the picture that was played, integrated over its media time, in seconds.
  package var playedScore: Double = 0
  /// Sessions that were rated, and their opinion scores, summed.
  package var ratedSessions: Int64 = 0
  /// See `ratedSessions`.
  package var scores: Double = 0

  /// Playback went on.
  mutating func played(ns: Int64, stalledNs: Int64, kbit: Double, score: Double) {
    playNs += Int128(ns)
    stallNs += Int128(stalledNs)
    playedKbit += kbit
    playedScore += score
  }
}

extension SiteCounters {
  /// The cluster has answered a command about a viewer's position.
  mutating func countPosition(isWrite: Bool, isServed: Bool) {
    if isWrite {
      offsetWrites += 1
      if !isServed { failedOffsetWrites += 1 }
    } else {
      offsetReads += 1
      if !isServed { failedOffsetReads += 1 }
    }
  }

  /// Bytes written to the disk: misses that were stored, and placed files.
  package var diskWrittenBytes: Int64 { cache[.writtenBytes] + fills.bytes }

  /// Bytes of the busiest server over the mean of the site's servers; 1 with one server, or without requests.
  package var serverImbalance: Double {
    let sum = serverBytes.reduce(0, +)
    guard serverBytes.count > 1, sum > 0, let largest = serverBytes.max() else { return 1 }
    return Double(largest) * Double(serverBytes.count) / Double(sum)
  }

}

/// A site's totals at one moment.
package struct SiteSnapshot: Sendable {
  /// The moment.
  package var at: SimTime
  /// Totals since the start of the run.
  package var totals: SiteCounters
  /// Sessions at the site at this moment.
  package var active: Int
  /// The most sessions at once since the snapshot before.
  package var activePeak: Int
  /// Bytes resident in the cache.
  package var residentBytes: Int64
  /// `totals.segmentBytes` by the home of the viewers.
  var delivered = HomeBytes()
}

extension SiteCounters {
  /// Playback on all devices.
  package var playback: DeviceCounters {
    DeviceCounters(
      arrivals: arrivals, playNs: playNs, stallNs: stallNs, playedKbit: playedKbit, playedScore: playedScore,
      ratedSessions: ratedSessions, scores: scores)
  }
}
