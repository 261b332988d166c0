package import CDNModel
import Scenarios
package import SimEngine

/// The counts from which metrics are computed, by the link numbers of `Topology`.
///
/// A played run has them in the snapshots of its partitions, and a cache run in its accounts.
package protocol RunCounters: Sendable {
  /// The times that a span refers to.
  var moments: [SimTime] { get }

  /// The counts of a site or a provider, of a regional cache or the shield, and of the origin.
  func place(_ link: Int, in span: ObservationGrid.Span) -> SiteCounters
  func tier(_ link: Int, in span: ObservationGrid.Span) -> RegionalCounters
  func origin(in span: ObservationGrid.Span) -> OriginCounters
  /// Two of the counts of a site or a provider, which are read for every window.
  func bytes(ofPlace link: Int, in span: ObservationGrid.Span) -> (carried: Int64, possible: Double)

  /// The counts of the measured period. A cache run has details for it, such as causes of misses, that its windows lack.
  func measured(place link: Int) -> SiteCounters
  func measured(tier link: Int) -> RegionalCounters
  func measuredLiveMissBytes(at site: Int) -> Int64

  /// The state of a cache over the history, and over the run. The running totals of each begin at zero.
  func marks(of link: Int) -> (history: [CacheMark], run: [CacheMark])
  /// The plays of a site or a provider, and the hits of a site, by popularity.
  func titles(of link: Int) -> RankedPlays
  func hitsByRank(of link: Int) -> RankedHits?
  /// `nil` unless the cache is an nginx.
  func keyZoneUse(of link: Int) -> KeyZoneUse?
}

extension RunRecord {
  package var counters: any RunCounters { cacheRun ?? SnapshotCounters(self) }
}

/// The counts of a played run: differences between snapshots.
private struct SnapshotCounters: RunCounters {
  let moments: [SimTime]
  private let places: [SiteResults]
  private let tiers: [RegionalResults]
  private let atOrigin: [OriginSnapshot]
  private let measuredPeriod: ObservationGrid.Span
  /// The sites that send every playlist request upstream, and those of them that ask the origin.
  ///
  /// Only the first request for each version of a playlist is simulated there, and the others are added here.
  private let passingSites: Range<Int>
  private let passingToOrigin: [Int]

  init(_ record: RunRecord) {
    places = record.sites + record.providers
    tiers = record.regionals + [record.shield].compactMap(\.self)
    atOrigin = record.origin.snapshots
    moments = atOrigin.map(\.at)
    measuredPeriod = (moments.endOfWarmup(record.scenario.warmup), moments.count - 1)
    passingSites = record.scenario.cdn.edge.passesPlaylists ? record.sites.indices : 0..<0
    passingToOrigin =
      passingSites.isEmpty ? [] : Topology(record.scenario).sitesPassingPlaylistsToOrigin(in: record.scenario)
  }

  func place(_ link: Int, in span: ObservationGrid.Span) -> SiteCounters {
    var counters = simulated(at: link, in: span)
    if passingSites.contains(link) { counters.live.manifestFetches = counters.live.manifests }
    return counters
  }

  private func simulated(at link: Int, in span: ObservationGrid.Span) -> SiteCounters {
    let snapshots = places[link].snapshots
    return snapshots[span.end].totals - (span.start.map { snapshots[$0].totals } ?? SiteCounters())
  }

  func bytes(ofPlace link: Int, in span: ObservationGrid.Span) -> (carried: Int64, possible: Double) {
    let snapshots = places[link].snapshots
    return (
      snapshots[span.end].totals.carriedBytes - (span.start.map { snapshots[$0].totals.carriedBytes } ?? 0),
      snapshots[span.end].totals.possibleBytes - (span.start.map { snapshots[$0].totals.possibleBytes } ?? 0)
    )
  }

  func tier(_ link: Int, in span: ObservationGrid.Span) -> RegionalCounters {
    let snapshots = tiers[link - places.count].snapshots
    return snapshots[span.end].totals - (span.start.map { snapshots[$0].totals } ?? RegionalCounters())
  }

  func origin(in span: ObservationGrid.Span) -> OriginCounters {
    var counters = atOrigin[span.end].totals - (span.start.map { atOrigin[$0].totals } ?? OriginCounters())
    for site in passingToOrigin {
      let live = simulated(at: site, in: span).live
      counters.manifestRequests += live.manifests - live.manifestFetches
    }
    return counters
  }

  func measured(place link: Int) -> SiteCounters { place(link, in: measuredPeriod) }
  func measured(tier link: Int) -> RegionalCounters { tier(link, in: measuredPeriod) }

  func measuredLiveMissBytes(at site: Int) -> Int64 {
    var live = places[site].observations[measuredPeriod.end].live
    if let start = measuredPeriod.start { live.subtract(places[site].observations[start].live) }
    return live.requestedBytes - live.hitBytes
  }

  func marks(of link: Int) -> (history: [CacheMark], run: [CacheMark]) {
    guard link < places.count else {
      let tier = tiers[link - places.count]
      return (
        tier.observations.last?.history ?? [],
        tier.snapshots.map { CacheMark(at: $0.at, $0.totals.cache, fillBytes: 0, residentBytes: $0.residentBytes) }
      )
    }
    return (
      places[link].observations.last?.history ?? [],
      places[link].snapshots.map {
        CacheMark(at: $0.at, $0.totals.cache, fillBytes: $0.totals.fills.bytes, residentBytes: $0.residentBytes)
      }
    )
  }

  func titles(of link: Int) -> RankedPlays { places[link].titles }
  func hitsByRank(of link: Int) -> RankedHits? { places[link].observations.last?.hitsByRank }

  func keyZoneUse(of link: Int) -> KeyZoneUse? {
    (link < places.count ? places[link].observations : tiers[link - places.count].observations).last?.keyZoneUse
  }
}
