import CDNCore
import Scenarios
import SimEngine

/// What a session of a table is in the terms of a scenario: its title in segments, and the classes of devices and accesses
/// that come nearest to it.
struct ListedTerms: Sendable {
  let catalog: Catalog
  let devices: [DeviceClass]
  /// Rates of the access classes, in Mbit/s.
  private let accessMbps: [Double]

  init(scenario: Scenario, catalog: Catalog) {
    self.catalog = catalog
    devices = DeviceClass.classes(of: scenario.viewers, catalog: catalog)
    accessMbps = scenario.viewers.access.map { Double($0.bitsPerSecond) / 1e6 }
  }

  /// The class of devices that stops where the player did, else the next better one; `nil` where that is not known.
  func device(of session: ListedSession) -> Int? {
    guard let top = session.topRung else { return nil }
    let better = devices.indices.filter { devices[$0].qualities > top }
    return better.min { (devices[$0].qualities, $0) < (devices[$1].qualities, $1) }
      ?? devices.indices.max { (devices[$0].qualities, $1) < (devices[$1].qualities, $0) }
  }

  /// The access class whose rate is nearest by ratio; `nil` where the rate is not known.
  func accessClass(of session: ListedSession) -> Int? {
    guard let mbps = session.accessMbps else { return nil }
    func distance(_ access: Int) -> Double { max(accessMbps[access] / mbps, mbps / accessMbps[access]) }
    return accessMbps.indices.min { (distance($0), $0) < (distance($1), $1) }
  }

  /// Time that the first segment takes at the rate of the viewer's access.
  func firstWait(_ plan: SessionPlan, rung: Int) -> SimDuration {
    let codec = devices[plan.device].codec(title: plan.title, catalog: catalog)
    let rendition = min(rung, devices[plan.device].qualities - 1)
    let segment = SegmentKey(
      title: plan.title, representation: catalog.representation(rendition: rendition, codec: codec),
      segment: plan.firstSegment)
    return .seconds(Double(catalog.bytes(of: segment)) * 8e-6 / accessMbps[plan.accessClass])
  }

  /// The highest rendition that a player of a session settles on.
  func rendition(of session: ListedSession, title: Int) -> Int {
    let qualities = devices[device(of: session) ?? 0].qualities
    guard let access = accessClass(of: session) else { return qualities - 1 }
    let carried = accessMbps[access] * 0.9e6 / catalog.complexity(ofTitle: title)
    return catalog.rungBitsPerSecond.prefix(qualities).lastIndex { $0 <= carried } ?? 0
  }
}

/// The viewers of one site that a table lists, in the order in which they come.
struct ListedViewers: Sendable {
  let terms: ListedTerms
  let sessions: [ListedSession]

  /// The session of an arrival, counted from 1.
  func session(_ arrival: UInt64) -> ListedSession { sessions[Int(arrival) - 1] }

  /// What a viewer does next besides watching; `nil` for nothing more.
  func action(of viewer: Viewer) -> ListedSession.Action? {
    guard viewer.name.process == 0, viewer.name.number <= sessions.count else { return nil }
    let actions = session(viewer.name.number).actions
    let done = Int(viewer.jumps) + Int(viewer.pauses)
    return done < actions.count ? actions[done] : nil
  }

  /// Puts what is known of a session in the place of what was drawn.
  func complete(_ plan: inout SessionPlan, arrival: UInt64) {
    let session = session(arrival)
    guard let title = session.title else { return }
    let segment = terms.catalog.segmentDuration(ofTitle: title)
    let count = terms.catalog.segments(ofTitle: title)
    plan.title = title
    plan.accessClass = terms.accessClass(of: session) ?? plan.accessClass
    plan.firstSegment = min(count - 1, Int(session.fromS / segment.seconds))
    let remaining = segment * Int64(count - plan.firstSegment)
    plan.watch = min(remaining, .seconds(max(1, session.watchS)))
    if let rung = session.firstRung {
      plan.firstQuality = rung
      // Who watched had waited for the first segment, and nobody's patience wears out by having lasted so far.
      plan.startupPatience = plan.startupPatience + terms.firstWait(plan, rung: rung)
    }
  }
}
