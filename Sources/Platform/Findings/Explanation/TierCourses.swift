import CDNModel
import PlatformCore
import PlatformRunners
import Scenarios
import SimEngine

/// What the tiers of caches are expected to hit over the run, in the simulated slice or in the whole platform.
struct TierCourses {
  /// Share of the viewers' bytes that the edge sites have.
  let edgeHit: Double
  /// Share of what they miss that the regional caches have; `nil` without these.
  private(set) var regionalHit: Double?
  /// Share of the viewers' bytes that the origin sends.
  private(set) var originShare: Double

  /// - Parameter scale: what is simulated; caches above the edge have their whole disks for the sites that are left.
  init(scenario: Scenario, scale: PlatformScale, pieces: FilePieces, edge: CheEstimate) {
    edgeHit = edge.byteHitRatio
    originShare = 1 - edge.byteHitRatio
    let edgeBytes = Double(scenario.cdn.edge.typicalDiskBytes)
    let from = scenario.warmup.seconds
    func shieldHit(_ clients: @autoclosure () -> CheEstimate.DownstreamClients, below: Double) -> Double {
      guard let shield = scenario.cdn.shield?.cache, scenario.cdn.edge.ownsSites else { return 0 }
      let disk = Double(shield.diskBytes)
      return CheEstimate(
        pieces, clients: clients(), capacity: disk,
        start: shield.prefill == .popular ? pieces.filling(disk, skipping: below) : [], observedFrom: from
      ).byteHitRatio
    }
    guard let regional = scenario.cdn.regional?.tier.cache else {
      let sites = Double(scale.keptSites)
      originShare *= 1 - shieldHit(.init(asked: edge.missed, count: sites, keepSince: edge.since), below: edgeBytes)
      return
    }
    let map = RegionalMap(scenario: scenario)
    // Caches with as many simulated sites as each other run the same course.
    var kinds: [(sites: Int, caches: Int)] = []
    for index in 0..<map.kept {
      let sites = (0..<scale.keptSites).count { map.regional(of: $0) == index }
      if let known = kinds.firstIndex(where: { $0.sites == sites }) {
        kinds[known].caches += 1
      } else {
        kinds.append((sites, 1))
      }
    }
    var asked = 0.0
    var missed = 0.0
    var courses: [(course: CheEstimate, caches: Int)] = []
    let disk = Double(regional.diskBytes)
    for kind in kinds {
      let course = CheEstimate(
        pieces, clients: .init(asked: edge.missed, count: Double(kind.sites), keepSince: edge.since), capacity: disk,
        start: regional.prefill == .popular ? pieces.filling(disk, skipping: edgeBytes) : [], observedFrom: from)
      asked += course.askedBytes * Double(kind.caches)
      missed += (course.askedBytes - course.hitBytes) * Double(kind.caches)
      courses.append((course, kind.caches))
    }
    guard asked > 0 else {
      regionalHit = 1
      originShare = 0
      return
    }
    regionalHit = 1 - missed / asked
    originShare *= missed / asked
    originShare *= 1 - shieldHit(Self.mean(of: courses), below: edgeBytes + Double(regional.diskBytes))
  }

  /// Several kinds of caches as so many equal ones.
  private static func mean(of courses: [(course: CheEstimate, caches: Int)]) -> CheEstimate.DownstreamClients {
    let count = courses.reduce(0) { $0 + $1.caches }
    var asked = courses[0].course.missed
    for moment in asked.indices {
      for piece in asked[moment].indices {
        asked[moment][piece] = courses.reduce(0) {
          $0 + $1.course.missed[moment][piece] * Float($1.caches) / Float(count)
        }
      }
    }
    return CheEstimate.DownstreamClients(asked: asked, count: Double(count), keepSince: courses[0].course.since)
  }
}
