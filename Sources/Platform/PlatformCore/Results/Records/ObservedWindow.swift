package import SimEngine
import Synchronization

/// What each site did in a window.
///
/// A cache run has thousands of windows, so the counters are made when they are read.
package struct WindowSites: RandomAccessCollection, Sendable {
  package let endIndex: Int
  private let counters: @Sendable (Int) -> SiteCounters

  init(count: Int, _ counters: @escaping @Sendable (Int) -> SiteCounters) {
    (endIndex, self.counters) = (count, counters)
  }

  package var startIndex: Int { 0 }
  package subscript(site: Int) -> SiteCounters { counters(site) }
}

/// What some places did together.
package struct PlaceSum: Sendable {
  package private(set) var totals = SiteCounters()
  /// The utilisation of the busiest link; `nil` without places.
  package private(set) var highestLinkUse: Double?

  package init() {}

  package init(_ places: some Sequence<SiteCounters>) {
    for place in places {
      totals.add(place)
      highestLinkUse = max(highestLinkUse ?? 0, place.linkUse)
    }
  }

  /// Adds the same or other places in another window.
  package mutating func add(_ other: PlaceSum) {
    totals.add(other.totals)
    if let use = other.highestLinkUse { highestLinkUse = max(highestLinkUse ?? 0, use) }
  }
}

/// Sites and origin between two moments.
///
/// The sums over the places are computed when they are first read; a summary needs them of few windows.
package final class ObservedWindow: Sendable {
  package let from: SimTime
  package let to: SimTime
  package let sites: WindowSites
  private let span: ObservationGrid.Span
  private let counters: any RunCounters
  private let places: WindowSites
  private let sumsBySites = Mutex<[[Int]: PlaceSum]>([:])
  private let withProviders = Mutex<(providers: [SiteCounters], everyone: SiteCounters)?>(nil)

  /// What all sites did in the window.
  package var total: SiteCounters { sum(ofSites: Array(sites.indices)).totals }
  /// What each provider did in the window, and what sites and providers did together.
  package var providers: [SiteCounters] { read { providers, _ in providers } }
  package var everyone: SiteCounters { read { _, everyone in everyone } }
  package var origin: OriginCounters { counters.origin(in: span) }

  /// - Parameters:
  ///   - links: the sites; the links from there up to `places` are providers.
  ///   - place: the counters of one of these.
  package init(
    _ span: ObservationGrid.Span, of counters: any RunCounters, sites links: Range<Int>, places: Int,
    _ place: @escaping @Sendable (Int) -> SiteCounters
  ) {
    (from, to) = (span.start.map { counters.moments[$0] } ?? .zero, counters.moments[span.end])
    (self.span, self.counters) = (span, counters)
    sites = WindowSites(count: links.count, place)
    self.places = WindowSites(count: places, place)
  }

  /// What some sites did together; the analysis of an incident asks for the same groups many times.
  package func sum(ofSites members: [Int]) -> PlaceSum {
    sumsBySites.withLock { sums in
      if let known = sums[members] { return known }
      let sum = PlaceSum(members.lazy.map { self.sites[$0] })
      sums[members] = sum
      return sum
    }
  }

  private func read<Value: Sendable>(_ part: (_ providers: [SiteCounters], _ everyone: SiteCounters) -> Value) -> Value
  {
    withProviders.withLock { known in
      if let known { return part(known.providers, known.everyone) }
      let providers = Array(places.dropFirst(sites.count))
      let everyone = providers.reduce(total, +)
      known = (providers, everyone)
      return part(providers, everyone)
    }
  }

  package func linkUse(ofSite site: Int) -> Double {
    let bytes = counters.bytes(ofPlace: site, in: span)
    return bytes.possible > 0 ? Double(bytes.carried) / bytes.possible : 0
  }

  /// The utilisation of the busiest link of a site.
  package var highestLinkUse: Double { sites.indices.reduce(0) { max($0, linkUse(ofSite: $1)) } }

  package var seconds: Double { (to - from).seconds }
}
