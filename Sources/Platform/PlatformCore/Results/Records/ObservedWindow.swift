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

/// Sites and origin between two moments.
///
/// The sums over the places are computed when they are first read; a summary needs them of few windows.
package final class ObservedWindow: Sendable {
  private typealias Sums = (total: SiteCounters, providers: [SiteCounters], everyone: SiteCounters)

  package let from: SimTime
  package let to: SimTime
  package let sites: WindowSites
  private let span: ObservationGrid.Span
  private let counters: any RunCounters
  private let places: WindowSites
  private let sums = Mutex<Sums?>(nil)

  /// What all sites did in the window.
  package var total: SiteCounters { read { $0.total } }
  /// What each provider did in the window, and what sites and providers did together.
  package var providers: [SiteCounters] { read { $0.providers } }
  package var everyone: SiteCounters { read { $0.everyone } }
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

  private func read<Value: Sendable>(_ part: (Sums) -> Value) -> Value {
    sums.withLock { sums in
      if let sums { return part(sums) }
      let total = sites.reduce(into: SiteCounters()) { $0.add($1) }
      let providers = Array(places.dropFirst(sites.count))
      let found = (total: total, providers: providers, everyone: providers.reduce(total, +))
      sums = found
      return part(found)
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
