import CDNModel
import Scenarios
import SimEngine

/// The titles that a provider holds: premieres, and on each day the most popular ones that make its hit ratio.
///
/// Its misses are therefore the long tail, which is what a shield behind it sees.
struct ProviderContent: PlacementPlanner {
  private(set) var nextStep: SimTime
  private let hitRatio: Double
  /// Every file, with the bytes that one session of its title requests of it.
  private let files: [PlacementCandidate]
  /// The plays of each group of sites, with its share of the viewers.
  private let audiences: [(plays: any PlayCounts, share: Double)]
  /// The time from which on the content stays as it is.
  private let end: SimTime
  private var isHeld: [Bool]

  /// - Parameter history: the time before the run in which the provider is asked.
  init(hitRatio: Double, _ placement: FileRanking, in world: WorldPlan, history: SimDuration) {
    let (scenario, catalog) = (world.scenario, world.catalog)
    self.hitRatio = hitRatio
    files = placement.candidates { _ in 1 }
    var audiences: [(plays: any PlayCounts, share: Double)] = []
    for site in world.topology.sites {
      let plays = world.demand.playCounts(forSite: site)
      let known = audiences.firstIndex { $0.plays.name == plays.name } ?? audiences.count
      if known == audiences.count { audiences.append((plays, 0)) }
      audiences[known].share += world.topology.shares[site]
    }
    self.audiences = audiences
    nextStep = .zero - .day * Int64((history / .day).rounded(.up))
    end = hitRatio == 1 || catalog.popularity.isFixed && world.recorded == nil ? nextStep : .zero + scenario.duration
    isHeld = Array(repeating: false, count: catalog.titleCount)
  }

  /// The size of all files.
  var catalogBytes: Int64 { files.reduce(0) { $0 + $1.storedBytes } }

  /// Whether a title is held on the day of the next step.
  func heldTitles(of catalog: Catalog) -> [Bool] {
    var plays = [Double](repeating: 0, count: catalog.titleCount)
    for (counts, share) in audiences {
      for (title, count) in counts.futurePlays(onDayFrom: nextStep).enumerated() { plays[title] += count * share }
    }
    var demand = plays.map { _ in 0.0 }
    for file in files { demand[file.file.title] += plays[file.file.title] * file.expectedBytesServed }
    var left = hitRatio * demand.reduce(0, +) * (1 + 1e-12)
    var isHeld = plays.map { _ in false }
    for title in demand.indices.sorted(by: { (demand[$1], $0) < (demand[$0], $1) }) where demand[title] <= left {
      left -= demand[title]
      isHeld[title] = true
    }
    return isHeld
  }

  mutating func step(for servers: borrowing CacheServers, _ catalog: Catalog) -> PlannedFills? {
    let (held, before) = (heldTitles(of: catalog), isHeld)
    nextStep = nextStep + .day < end ? nextStep + .day : .distantFuture
    var steps = files.filter { held[$0.file.title] && !before[$0.file.title] }.map {
      FillStep(file: $0.file, bytes: $0.storedBytes, withdrawals: [], arrivalNanoseconds: 0)
    }
    guard !steps.isEmpty else { return nil }
    steps[0].withdrawals = files.map(\.file).filter { before[$0.title] && !held[$0.title] }
    isHeld = held
    var fills = PlannedFills(bitsPerSecond: nil, within: .zero)
    fills.add(steps, missing: 0, on: 0)
    return fills
  }

  var countsSessions: Bool { false }
  func count(title: Int) {}
  func totals(at now: SimTime) -> FillTotals { FillTotals() }
}
