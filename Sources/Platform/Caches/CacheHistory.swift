import CDNModel
import PlayerModel
import Scenarios
import SimEngine

/// What days of watching leave in the caches: the visits of the time before the run pass through them, without players
/// and links.
///
/// Visits take turns of ten minutes, in which each asks for its segments in a row, in the best quality that access and
/// device carry. What a site misses goes on to the tiers above it.
final class CacheHistory {
  /// Segments in a row of one file.
  struct Run: BitwiseCopyable {
    let first: SegmentKey
    var count: Int
  }

  /// Segments that a cache had to ask the tier above for, turn by turn.
  typealias Misses = [[Run]]

  private static let turn = SimDuration.seconds(600)
  private let scenario: Scenario
  private let catalog: Catalog
  private let devices: [DeviceClass]
  private let identity: RunIdentity
  private let audiences: [RegionalAudience]

  /// `nil` where caches begin as `prefill` says.
  init?(scenario: Scenario, catalog: Catalog, audiences: [RegionalAudience], identity: RunIdentity) {
    guard scenario.cdn.history > .zero else { return nil }
    self.audiences = audiences
    self.scenario = scenario
    self.catalog = catalog
    self.identity = identity
    devices = DeviceClass.classes(of: scenario.viewers, catalog: catalog)
  }

  /// A visit that goes on: what it asks for, from which segment on, and how many are left.
  private struct Ongoing {
    let title: Int
    let representation: Int
    var segment: Int
    var left: Int
  }

  /// Lets the visits of a site pass through its cache.
  ///
  /// - Parameter share: its viewers relative to one of equal sites.
  func pass(site: Int, share: Double, through servers: inout CacheServers) -> Misses {
    var visits = EarlierViewers(
      scenario: scenario, catalog: catalog, audience: audiences[scenario.regionNumber(ofSite: site)], site: site,
      share: share, length: scenario.cdn.history, players: nil, identity: identity)
    var misses: Misses = []
    var ongoing: [Ongoing] = []
    var coming = visits.next()
    var left = scenario.cdn.history
    while left > .zero {
      left = left - Self.turn
      while let visit = coming, visit.ago > left {
        ongoing.append(begin(visit.plan))
        coming = visits.next()
      }
      var missed: [Run] = []
      for index in ongoing.indices {
        let segment = catalog.segmentDuration(ofTitle: ongoing[index].title)
        let count = min(Int(max(1, Self.turn.nanoseconds / segment.nanoseconds)), ongoing[index].left)
        let first = SegmentKey(
          title: ongoing[index].title, representation: ongoing[index].representation, segment: ongoing[index].segment)
        ask(Run(first: first, count: count), of: &servers, ago: left, missed: &missed)
        ongoing[index].segment += count
        ongoing[index].left -= count
      }
      ongoing.removeAll { $0.left == 0 }
      misses.append(missed)
    }
    servers.restartCounters()
    return misses
  }

  /// Lets what the tier below missed pass through a cache; the askers take turns.
  func pass(_ below: [Misses], through servers: inout CacheServers) -> Misses {
    var misses: Misses = []
    for turn in 0..<(below.first?.count ?? 0) {
      let left = scenario.cdn.history - Self.turn * Int64(turn + 1)
      var missed: [Run] = []
      for asker in below {
        for run in asker[turn] { ask(run, of: &servers, ago: left, missed: &missed) }
      }
      misses.append(missed)
    }
    servers.restartCounters()
    return misses
  }

  /// Asks a cache for segments; it takes in those that it misses.
  private func ask(_ run: Run, of servers: inout CacheServers, ago: SimDuration, missed: inout [Run]) {
    let (now, dated) = (min(0, -ago.nanoseconds), servers.dated)
    if dated != nil, servers.isPlaced(run.first) { return }
    var done = 0
    while done < run.count {
      let key = run.first.advanced(by: done)
      let (count, isHit) =
        dated.map { askRow(from: key, atMost: run.count - done, of: $0, now: now) }
        ?? (1, ask(key, of: &servers, now: now))
      done += count
      if isHit { continue }
      if let last = missed.last, last.first.advanced(by: last.count) == key {
        missed[missed.count - 1].count += count
      } else {
        missed.append(Run(first: key, count: count))
      }
    }
  }

  /// A cache by dates answers for many segments at once.
  private func askRow(
    from key: SegmentKey, atMost most: Int, of content: DatedContent, now: Int64
  ) -> (count: Int, isHit: Bool) {
    let (row, date) = (content.dates.row(from: key, atMost: most), content.date(of: now))
    if row.isResident {
      content.touch(row, date: date)
    } else {
      _ = content.insert(row, bytes: catalog.segments(from: key, atMost: row.count, covering: .max).bytes, date: date)
    }
    return (row.count, row.isResident)
  }

  /// Whether any other cache has a segment.
  private func ask(_ key: SegmentKey, of servers: inout CacheServers, now: Int64) -> Bool {
    let bytes = catalog.bytes(of: key)
    let answer = servers.lookup(key, bytes: bytes, now: now)
    if answer.outcome.isHit {
      if answer.isStale { servers.confirm(key, now: now) }
      return true
    }
    let server = servers.count == 1 || answer.server == CacheAnswer.noServer ? nil : Int(answer.server)
    servers.admit(key, bytes: bytes, to: server, now: now)
    return false
  }

  private func begin(_ plan: SessionPlan) -> Ongoing {
    let device = devices[plan.device]
    let codec = device.codec(title: plan.title, catalog: catalog)
    let ladder = catalog.view(title: plan.title, codec: codec, qualities: device.qualities).ladder
    let accessKbps = Double(scenario.viewers.access[plan.accessClass].bitsPerSecond) / 1_000
    let segmentNs = catalog.segmentDuration(ofTitle: plan.title).nanoseconds
    let segments = Int((plan.watch.nanoseconds + segmentNs - 1) / segmentNs)
    return Ongoing(
      title: plan.title,
      representation: catalog.representation(
        rendition: ladder.highestQuality(atMostKbps: accessKbps * 0.8), codec: codec),
      segment: plan.firstSegment, left: min(segments, catalog.segments(ofTitle: plan.title) - plan.firstSegment))
  }
}
