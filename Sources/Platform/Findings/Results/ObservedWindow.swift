import PlatformCore
import SimEngine

/// What each site did in a window.
///
/// A cache run has thousands of windows, so the counters are made when they are read.
struct SiteWindows: RandomAccessCollection, Sendable {
  let endIndex: Int
  private let counters: @Sendable (Int) -> SiteCounters

  init(count: Int, _ counters: @escaping @Sendable (Int) -> SiteCounters) {
    (endIndex, self.counters) = (count, counters)
  }

  var startIndex: Int { 0 }
  subscript(site: Int) -> SiteCounters { counters(site) }
}

/// Sites and origin between two moments.
struct ObservedWindow: Sendable {
  let from: SimTime
  let to: SimTime
  let sites: SiteWindows
  /// What all sites did in the window.
  let total: SiteCounters
  /// What each provider did in the window, and what sites and providers did together.
  let providers: [SiteCounters]
  let everyone: SiteCounters
  let origin: OriginCounters

  /// - Parameters:
  ///   - links: the sites; the links from there up to `places` are providers.
  ///   - place: the counters of one of these.
  init(
    _ span: ObservationGrid.Span, of counters: any RunCounters, sites links: Range<Int>, places: Int,
    _ place: @escaping @Sendable (Int) -> SiteCounters
  ) {
    (from, to) = (span.start.map { counters.moments[$0] } ?? .zero, counters.moments[span.end])
    origin = counters.origin(in: span)
    sites = SiteWindows(count: links.count, place)
    total = sites.reduce(into: SiteCounters()) { $0.add($1) }
    providers = (links.upperBound..<places).map(place)
    everyone = providers.reduce(total, +)
  }

  var seconds: Double { (to - from).seconds }
}
