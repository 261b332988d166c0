/// A situation in which visits, or a sample of the viewers, do not behave like all players.
///
/// It is played if that fits the budget of work. Otherwise the warning `not-played` names it.
package enum ShortcutLimit: String, CaseIterable, Sendable {
  case slowMisses = "slow_misses"
  case fullLinks = "full_links"
  case fullUpstreamLinks = "full_upstream_links"
  case overflow
  case spillOver = "spill_over"
  case prefetching
  case busyEvents = "busy_events"
  case outages
  case collapse
  case failingServices = "failing_services"
  case premiereInOutage = "premiere_in_outage"
  case adBreaks = "ad_breaks"
  case unsharedFetches = "unshared_fetches"

  /// Those that are played for the monthly bill.
  package static let ofBills: [ShortcutLimit] = [
    .slowMisses, .fullLinks, .fullUpstreamLinks, .overflow, .spillOver, .prefetching, .busyEvents, .outages,
    .collapse, .failingServices, .unsharedFetches,
  ]

  package var words: String {
    switch self {
    case .slowMisses: "slow misses"
    case .fullLinks: "full links"
    case .fullUpstreamLinks: "full upstream links"
    case .overflow: "overflow"
    case .spillOver: "spill-over between servers"
    case .prefetching: "prefetching"
    case .busyEvents: "busy live events"
    case .outages: "outages"
    case .collapse: "a congestion collapse"
    case .failingServices: "failing services"
    case .premiereInOutage: "a premiere during an origin outage"
    case .adBreaks: "ad breaks on a narrow backhaul"
    case .unsharedFetches: "live fetches without request coalescing"
    }
  }
}
