package import PlatformCore
package import SimEngine

/// What one edge site did in a stretch of time, or all of them together: what the metrics of viewers, players and
/// delivery are computed from.
package struct SiteSpan: Sendable {
  /// What was counted.
  package var totals: SiteCounters
  /// Length of the stretch.
  package let seconds: Double
  /// Whether the scenario has placement, and a store for resume positions.
  package var placesFiles = false
  package var storesPositions = false
  /// Whether viewers who give up may come back.
  package var hasReturns = false
  package var positions = PositionCounts()
  /// Not on a platform without own sites.
  package var hasLink = true
  /// 0 if no title has separate audio.
  package var requestsPerAudioObject = 0.0
  /// Sessions that had begun before.
  package var earlierSessions = 0
  /// The most sessions at once.
  package var concurrencyPeak = 0
  /// The same of the whole platform, where what was simulated is like the rest; `nil` where all was, or nobody can tell.
  package var wholeConcurrencyPeak: Double?
  /// The use of the edge link; of all together that of the fullest link in every window.
  package var link = ResourceUse()
  /// The highest rate of fetches and fills in any window.
  package var upstreamPeakGbps = Double.nan
  /// The use of the core that foretells for the site's placement; of all sites the greatest.
  package var core = ResourceUse()
  /// Bytes of the busiest server over the mean of its site's servers, at the worst site.
  package var serverImbalance = 1.0
  /// Start-up delays, in seconds.
  package var startupDelays = LogLinearHistogram()
  /// Times from request to last byte, in seconds.
  package var downloadTimes = LogLinearHistogram()
  /// Times from request to first byte at the player, in seconds.
  package var firstByteTimes = LogLinearHistogram()

  package init(_ totals: SiteCounters, seconds: Double) {
    self.totals = totals
    self.seconds = seconds
  }

  /// Hours that were played.
  package var hoursPlayed: Double { Double(totals.playNs) / 3.6e12 }
}

extension SiteCounters {
  /// What the site has fetched and filled.
  package var upstreamBytes: Int64 { cache[.fetchedBytes] + fills.bytes }
}

extension ObservedWindow {
  /// Calls `body` with what each of some sites did in the window.
  package func forEachSpan(ofSites members: Range<Int>, _ body: (_ site: Int, SiteSpan) -> Void) {
    for site in members { body(site, SiteSpan(sites[site], seconds: seconds)) }
  }
}
