import CDNModel
import PlatformCore
import PlatformRunners
import Scenarios
import SimEngine

/// How the caches of a run have filled and warmed up, from the start of the history on.
struct CacheLives: Sendable {
  struct Life: Sendable {
    let tier: String
    let name: String
    let settings: CacheSettings
    /// The running totals of the two begin at the start of the history, and at the start of the run.
    let history: [CacheMark]
    let run: [CacheMark]
    let keys: KeyZoneUse?
  }

  /// Edge sites, regional caches, shield.
  let caches: [Life]
  private let history: SimDuration
  private let warmup: SimDuration
  /// Whether a premiere or a failure makes the last day unlike the others.
  private let hasEvents: Bool
  private let mayStartCold: Bool

  /// From this occupancy on, a disk counts as full.
  private static let full = 0.95
  /// A disk that grows by less than this share of the requested bytes holds all that it ever will.
  private static let leastGrowth = 0.01
  /// The bytes that have been requested at least once grow with this power of the time, or more slowly.
  private static let growthExponent = 0.75

  init(_ links: [Int], of topology: Topology, _ counters: any RunCounters, in scenario: Scenario) {
    caches = links.compactMap { number in
      let (link, marks) = (topology.links[number], counters.marks(of: number))
      return link.cache.map {
        Life(
          tier: link.kind.rawValue, name: link.name, settings: $0, history: marks.history, run: marks.run,
          keys: counters.keyZoneUse(of: number))
      }
    }
    (history, warmup) = (scenario.cdn.history, scenario.warmup)
    mayStartCold = scenario.mayStartCold
    hasEvents = scenario.hasTrouble || scenario.viewers.premiere != nil || !scenario.ownPremieres.isEmpty
  }

  /// The bytes that each cache of a tier holds at the end.
  func residentBytes(in tier: String) -> [Int64] {
    caches.filter { $0.tier == tier }.map { $0.run.last?.residentBytes ?? 0 }
  }

  /// The bytes that each site has filled on the last day of the history.
  var lastNightFills: [Int64] {
    caches.filter { $0.tier == "edge" }.map { life in
      life.history.count > 1
        ? life.history[life.history.count - 1].fillBytes - life.history[life.history.count - 2].fillBytes : 0
    }
  }

  /// The rows of summary.csv that warn of cold caches.
  ///
  /// - Parameter billedGrowth: see `OrdinaryDays.cacheGrowth`.
  func warningRows(billedGrowth: Double) -> [MetricRow] {
    var (all, rows) = (ColdCaches(), [MetricRow]())
    guard mayStartCold else { return Metrics.coldCaches.rows(of: all, in: .summary) }
    let reactive = caches.filter { $0.settings.reactiveBytes > 0 }
    for life in reactive {
      guard let cold = unfilled(life) else { continue }
      rows += Metrics.coldCaches.rows(of: cold, entity: life.name, in: .eachSummary)
      all.unfilled += 1
      if cold.neededDays > all.neededDays { (all.occupancy, all.neededDays) = (cold.occupancy, cold.neededDays) }
    }
    for tier in ["edge", "regional", "shield"] {
      let lives = reactive.filter { $0.tier == tier }
      let days = dailyHitRatios(of: lives)
      guard !lives.allSatisfy(hasTurnedOver), let rise = HitRatioTrend.rise(ofDays: days) else { continue }
      // Nothing in the run says when the rise ends. Policies have been seen to need twice the time that fills a disk.
      let cold = ColdCaches(neededDays: 2 * Double(days.count))
      rows += Metrics.coldCaches.rows(of: cold, entity: "the \(tier) tier", in: .eachSummary)
      (all.rises[tier], all.neededDays) = (rise, max(all.neededDays, cold.neededDays))
    }
    if billedGrowth > Self.leastGrowth { all.billedGrowth = billedGrowth }
    return Metrics.coldCaches.rows(of: all, in: .summary) + rows
  }

  /// Whether a cache had missed so many bytes by the middle of its life that its start can no longer matter.
  ///
  /// LRU and FIFO remember one disk of misses. Policies that count uses remember several.
  private func hasTurnedOver(_ life: Life) -> Bool {
    let middle = SimTime.zero + ((life.run.last?.at ?? .zero).sinceStart - history) / 2
    let missed = [life.history, life.run].reduce(Int64(0)) { sum, marks in
      sum + (marks.last { $0.at <= middle }.map { $0.requestedBytes - $0.hitBytes } ?? 0)
    }
    let forgetsSoon = ["lru", "fifo"].contains(life.settings.policy) && life.settings.admission == "none"
    return Double(missed) > Double(life.settings.diskBytes) * (forgetsSoon ? 1.5 : 10)
  }

  /// Whether a disk that no run could fill has stopped warming: it stores a steady share of the requested bytes.
  private func growsOnlyByNewTitles(_ life: Life) -> Bool {
    guard let last = life.run.last, last.at >= .zero + .day * 8,
      let quarter = life.run.last(where: { $0.at.sinceStart <= last.at.sinceStart / 4 }),
      let middle = life.run.last(where: { $0.at.sinceStart <= last.at.sinceStart / 2 })
    else { return false }
    func storedShare(from start: CacheMark, to end: CacheMark) -> Double {
      Double(end.residentBytes - start.residentBytes) / Double(max(1, end.requestedBytes - start.requestedBytes))
    }
    let daily = Double(last.residentBytes - middle.residentBytes) / ((last.at - middle.at) / .day)
    return storedShare(from: quarter, to: middle) - storedShare(from: middle, to: last) < Self.leastGrowth
      && Double(last.residentBytes) + 365 * daily < Double(life.settings.diskBytes)
  }

  /// `nil` unless the disk was still filling at the end of the warm-up.
  private func unfilled(_ life: Life) -> ColdCaches? {
    guard let last = life.run.last else { return nil }
    let measuredFrom = life.run.map(\.at).endOfWarmup(warmup).map { life.run[$0] }
    // Without a warm-up or a history, the first window stands for the start.
    let start = measuredFrom ?? life.history.last ?? life.run[0]
    let requested = last.requestedBytes - (measuredFrom?.requestedBytes ?? 0)
    // A limited nginx is full with the most that it has held, and any nginx is full after `inactive`.
    let most = life.keys?.limitsCache == true ? (life.history + life.run).map(\.residentBytes).max() : nil
    let disk = Double(most ?? life.settings.diskBytes)
    let nginx = life.keys == nil ? nil : try? PolicyRegistry.standard.choice(life.settings.policy)
    let inactiveDays = nginx.map { .nanoseconds($0.arguments.nanoseconds("inactive")) / SimDuration.day } ?? .infinity
    // A disk that a failure has emptied would gain nothing from a longer history.
    let hasFilled = (life.history + life.run).contains {
      $0.at <= start.at && Double($0.residentBytes) >= Self.full * disk
    }
    guard !hasFilled, requested > 0, (start.at.sinceStart + history) / .day < inactiveDays,
      Double(last.residentBytes - start.residentBytes) > Self.leastGrowth * Double(requested),
      !growsOnlyByNewTitles(life)
    else { return nil }
    let points = (life.history + life.run).map {
      (days: ($0.at.sinceStart + history) / .day, occupancy: Double($0.residentBytes) / disk)
    }
    let end = points[points.count - 1]
    var needed = points.first { $0.days > (start.at.sinceStart + history) / .day && $0.occupancy >= Self.full }?.days
    if needed == nil {
      var exponent = Self.growthExponent
      if let middle = points.last(where: { $0.days <= end.days / 2 }), middle.days >= 1, middle.occupancy > 0 {
        let measured =
          DeterministicMath.log(end.occupancy / middle.occupancy) / DeterministicMath.log(end.days / middle.days)
        exponent = min(exponent, max(0.3, measured))
      }
      needed = end.days * DeterministicMath.pow(Self.full / end.occupancy, 1 / exponent)
    }
    return ColdCaches(
      unfilled: 1, occupancy: Double(start.residentBytes) / disk,
      neededDays: Self.rounded(min(needed ?? end.days, inactiveDays)))
  }

  /// An estimate has no more than two digits, and is rounded up.
  private static func rounded(_ days: Double) -> Double {
    let step = days < 1 ? 0.1 : days < 100 ? 1 : days < 1_000 ? 10 : 1_000
    return max(1, (days / step).rounded(.up)) * step
  }

  /// The byte hit ratio of some caches together on each whole day of the history and of the run.
  private func dailyHitRatios(of lives: [Life]) -> [Double] {
    var days: [(hit: Int64, requested: Int64)] = []
    for life in lives {
      func isDayEnd(_ mark: CacheMark) -> Bool { mark.at.nanoseconds % SimDuration.day.nanoseconds == 0 }
      let history = life.history.filter(isDayEnd).map { (hit: $0.hitBytes, requested: $0.requestedBytes) }
      let run = life.run.filter(isDayEnd).dropLast(hasEvents ? 1 : 0).map {
        (hit: $0.hitBytes, requested: $0.requestedBytes)
      }
      let fromZero = [(hit: 0, requested: 0)] + run
      let own = [history, fromZero].flatMap { totals in
        zip(totals, totals.dropFirst()).map { earlier, later in
          let hit = later.hit - earlier.hit
          let requested = later.requested - earlier.requested
          return (hit: hit, requested: requested)
        }
      }
      days = days.isEmpty ? own : zip(days, own).map { (hit: $0.hit + $1.hit, requested: $0.requested + $1.requested) }
    }
    return days.filter { $0.requested > 0 }.map { Double($0.hit) / Double($0.requested) }
  }
}
