import PlatformCore
import SimEngine

/// What each site did in a window.
///
/// A run of the caches has thousands of windows, and makes the counters when they are read.
struct SiteWindows: RandomAccessCollection, Sendable {
  let endIndex: Int
  private let counters: @Sendable (Int) -> SiteCounters

  init(count: Int, _ counters: @escaping @Sendable (Int) -> SiteCounters) {
    (endIndex, self.counters) = (count, counters)
  }

  var startIndex: Int { 0 }
  subscript(site: Int) -> SiteCounters { counters(site) }
}

/// Sites and origin between two snapshots.
struct ObservedWindow: Sendable {
  let from: SimTime
  let to: SimTime
  let sites: SiteWindows
  /// What all sites did in the window.
  let total: SiteCounters
  /// What each provider did in the window, and what sites and providers did together.
  private(set) var providers: [SiteCounters] = []
  let everyone: SiteCounters
  let origin: OriginCounters
  /// Sessions at all sites at the end of the window.
  private(set) var active = 0
  /// Sessions that had begun before the window.
  private(set) var earlier = 0
  /// The most sessions at once at each site in the window.
  private(set) var sitePeaks: [Int] = []
  private(set) var residentBytes: [Int64] = []

  /// - Parameter atOrigin: the numbers of the origin's snapshots, if it has more than the sites.
  init(
    from start: Int?, to end: Int, atOrigin: (start: Int?, end: Int)? = nil, sites results: [SiteResults],
    providers others: [SiteResults], origin: OriginResults
  ) {
    (from, to, self.origin) = origin.window(atOrigin ?? (start, end))
    func totals(_ site: SiteResults) -> SiteCounters {
      site.snapshots[end].totals - (start.map { site.snapshots[$0].totals } ?? SiteCounters())
    }
    let each = results.map(totals)
    sites = SiteWindows(count: each.count) { each[$0] }
    total = each.reduce(into: SiteCounters()) { $0.add($1) }
    providers = others.map(totals)
    everyone = providers.reduce(total, +)
    active = (results + others).reduce(0) { $0 + $1.snapshots[end].active }
    // Before the first window there were those whom the run began with.
    earlier =
      Int(everyone.alreadyThere)
      + (start.map { start in (results + others).reduce(0) { $0 + $1.snapshots[start].active } } ?? 0)
    let first = start.map { $0 + 1 } ?? 0
    sitePeaks = results.map { site in site.snapshots[first...end].reduce(0) { max($0, $1.activePeak) } }
    residentBytes = results.map { $0.snapshots[end].residentBytes }
  }

  /// The measured period.
  init(after warmup: SimDuration, sites: [SiteResults], providers: [SiteResults], origin: OriginResults) {
    let all = origin.snapshots.map(\.at)
    let own = sites.first?.snapshots.map(\.at) ?? all
    self.init(
      from: own.endOfWarmup(warmup), to: own.count - 1, atOrigin: (all.endOfWarmup(warmup), all.count - 1),
      sites: sites,
      providers: providers, origin: origin)
  }

  /// One window of a run of the caches.
  init(
    trafficIn span: ObservationGrid.Span, sites results: [SiteResults], providers others: [SiteResults],
    origin: OriginResults
  ) {
    (from, to, self.origin) = origin.window(span)
    sites = SiteWindows(count: results.count) { results[$0].counters(in: span) }
    total = sites.reduce(SiteCounters(), +)
    providers = others.map { $0.counters(in: span) }
    everyone = providers.reduce(total, +)
  }

  var seconds: Double { (to - from).seconds }
}

extension OriginResults {
  fileprivate func window(_ span: (start: Int?, end: Int)) -> (from: SimTime, to: SimTime, totals: OriginCounters) {
    let (first, last) = (span.start.map { snapshots[$0] }, snapshots[span.end])
    return (first?.at ?? .zero, last.at, last.totals - (first?.totals ?? OriginCounters()))
  }
}
