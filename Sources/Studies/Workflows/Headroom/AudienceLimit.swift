import Findings
import Platform
import Reporting
import Scenarios
import TextFormats

/// How many concurrent viewers fit before a link, a vendor or a server is full, if all loads grow with the audience.
struct AudienceLimit {
  private struct Limit {
    let viewers: Double
    let link: PlatformLink
    let resource: CapacityPlan.Resource

    var count: String { DisplayNumber.count(viewers.rounded(.down).rounded(toDigits: 3)) }

    var words: String {
      if resource == .server { return "a server of \(link.name)" }
      return link.kind == .provider ? link.name : "the \(link.name) link"
    }

    /// Misses grow more slowly than the audience, so more viewers may fit.
    var isAboveEdge: Bool { ![.edge, .shared, .provider].contains(link.kind) }
  }

  private let today: Double
  private let normal: Limit
  private let worst: Limit
  private let headroom: Headroom

  /// `nil` if nothing that carries traffic has a capacity.
  ///
  /// - Parameter viewers: the peak of the audience that has these loads.
  init?(_ loads: PeakLoads, headroom: Headroom, viewers: Double, of scenario: Scenario) {
    func limit(of loads: [PeakLoad]) -> Limit? {
      let stated = loads.filter { $0.link.kind != .origin || scenario.network.statedOriginBitsPerSecond != nil }
      let limits = stated.flatMap { load in
        [CapacityPlan.Resource.link, .server].compactMap { resource in
          load.use(of: resource).map { Limit(viewers: viewers / $0, link: load.link, resource: resource) }
        }
      }
      return limits.filter(\.viewers.isFinite).min { $0.viewers < $1.viewers }
    }
    guard viewers >= 1, let worst = limit(of: loads.worst), let normal = limit(of: loads.normal) else { return nil }
    today = viewers
    self.normal = normal
    self.worst = worst
    self.headroom = headroom
  }

  var keyFigure: (value: String, meaning: String) { (normal.count, "concurrent viewers fit without a failure") }

  var text: String {
    let peak = DisplayNumber.count(today.rounded(toDigits: 3))
    let caveat = normal.isAboveEdge || worst.isAboveEdge ? ", if misses grow with the audience" : ""
    return "\(normal.count) viewers at once (the peak is \(peak)), limited by \(normal.words)\(inFailure)\(caveat)"
  }

  private var inFailure: String {
    // Such viewers have no place to go to, however few they are.
    let stranding = headroom.failures.filter { $0.unserved > 0 && $0.busiest?.use ?? 0 <= 1 }
    if let part = stranding.max(by: { $0.unserved < $1.unserved })?.failed, headroom.failures[0].unserved == 0 {
      return "; with \(part.name) down, nothing takes its viewers"
    }
    guard let need = headroom.links.first(where: { $0.link.isSame(as: worst.link) }), let cause = need.cause,
      worst.count != normal.count
    else { return headroom.failures.count > 1 ? ", also with any one part down" : "" }
    let when = need.isAtReturn ? "when \(cause) returns with empty disks" : "with \(cause) down"
    let first = worst.words == normal.words ? "" : ", limited by \(worst.words)"
    return "; \(worst.count) \(when)\(first)"
  }
}
