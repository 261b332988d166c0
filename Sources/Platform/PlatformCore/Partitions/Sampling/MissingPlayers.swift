import SimEngine

/// The live players who have given up and do not watch again yet, at the end of a window; as many of the visits are missing.
///
/// Visits meet the back end themselves, so the players whom it keeps out do not count.
struct MissingPlayers {
  /// By place: the players who gave up there and wait for their next attempt.
  private(set) var waiting: [Int]
  /// By the place that viewers would use if nothing had failed: all of them and the missing, each with their weight.
  private var counts: [(all: Double, missing: Double)]

  /// - Parameter places: the sites, and then the providers.
  init(at places: [EdgeSite], playing sample: ViewerSample) {
    waiting = places.map { _ in 0 }
    counts = places.map { _ in (0, 0) }
    for site in places {
      for episode in site.state.waitingEpisodes
      where episode.plan.title >= site.state.audience.profile.catalog.firstLiveTitle && episode.counted != .backEnd {
        waiting[Int(episode.leftAt)] += 1
        add(
          at: episode.displacedFrom == Viewer.stays ? episode.leftAt : episode.displacedFrom,
          weight: sample.rate(ofSite: Int(episode.name.home)), isMissing: episode.plan.visit.isMissing)
      }
    }
    guard counts.contains(where: { $0.missing > 0 }) || places.contains(where: { $0.state.audience.attempts > 0 })
    else {
      return
    }
    for site in places {
      for viewer in site.state.audience.viewers.present where site.state.audience.isLive(viewer) {
        if viewer.streams.isMissing, viewer.state.countedCause == .backEnd { continue }
        let place = [viewer.displacedFrom, viewer.goesTo].first { $0 != Viewer.stays } ?? UInt16(site.state.index)
        add(at: place, weight: sample.rate(ofSite: Int(viewer.name.home)), isMissing: viewer.streams.isMissing)
      }
    }
  }

  private mutating func add(at place: UInt16, weight: Int, isMissing: Bool) {
    counts[Int(place)].all += Double(weight)
    if isMissing { counts[Int(place)].missing += Double(weight) }
  }

  /// The share of a place's viewers that is missing; a place without players has that of the platform.
  func share(of place: Int) -> Double {
    let count = counts[place].all > 0 ? counts[place] : counts.reduce((0, 0)) { ($0.0 + $1.all, $0.1 + $1.missing) }
    return count.1 > 0 ? count.1 / count.0 : 0
  }
}
