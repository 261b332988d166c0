import Advice
import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Which parts the runbook fails, when, and how thoroughly.
struct RunbookPlan {
  struct Item {
    let part: FailurePart
    /// The one server of a site that fails.
    var server: Int?
    var standsFor = 1
    var start = SimTime.zero
    /// Whether the day has to be stated; an event that is not weekly is met only without it.
    var statesDay = true
    /// The utilisation of its link at that time; NaN without a capacity.
    var use = Double.nan
    /// The position of the largest item of its kind, whose findings it follows; `nil` if it gets all runs itself.
    var leader: Int?
    fileprivate var size = 0.0

    var name: String { part.name + (server.map { ":server=\($0)" } ?? "") }
    var words: String { (server.map { "server \($0) of " } ?? "") + part.words }
    var kind: String { server == nil ? part.failure.name : EdgeServerFailure.name }
    var canBrownOut: Bool { server == nil && part.target.delivers }

    /// About how many runs it needs.
    var runs: Int { !canBrownOut ? 2 : leader == nil ? 12 : 4 }
  }

  private(set) var items: [Item] = []
  /// What is left out, in phrases.
  private(set) var omissions: [String] = []

  /// After the largest part of a kind, so many others are failed, as long as all runs stay within the limit.
  private static let mostFollowers = 4
  private static let mostRuns = 80
  /// A part fails at the platform's busiest time if it then has this share of its own peak.
  private static let nearPeak = 0.9
  private static let mostNamed = 3

  /// - Parameter only: the names of the parts that get all runs, in place of the usual choice.
  init(_ scenario: Scenario, load: MonthLoad, length: SimDuration, only: [String]) {
    let all = Self.distinctItems(of: scenario, only: only)
    let simulated = all.filter { $0.part.isSimulated(in: scenario) }
    let peak = load.busiestStart(in: .demand, for: length)
    let timed = simulated.map { Self.timing($0, in: scenario, load: load, peak: peak, length: length) }
    let busy = timed.filter { $0.size > 0 }
    omit(all.filter { !$0.part.isSimulated(in: scenario) }, "outside the simulated sites")
    if scenario.simulatedEdgeSites < scenario.cdn.edge.sites {
      omissions.append(
        "all \(scenario.cdn.edge.sites) sites; \(scenario.simulatedEdgeSites) stand for them (--set scale.fraction=1)")
    }
    omit(timed.filter { !($0.size > 0) }, "no traffic")
    guard only.isEmpty else {
      items = busy
      return
    }
    let kinds = busy.map { "\($0.kind) \($0.part.isRegion)" }
    let groups = kinds.withoutRepeats.map { kind in
      busy.indices.filter { kinds[$0] == kind }.map { busy[$0] }.sorted { $0.size > $1.size }
    }
    items = groups.map(\.[0])
    var smaller: [Item] = []
    for position in 1..<max(1, groups.map(\.count).max() ?? 0) {
      for (leader, group) in groups.enumerated() where position < group.count {
        var item = group[position]
        item.leader = leader
        if position <= Self.mostFollowers, runs + item.runs <= Self.mostRuns {
          items.append(item)
        } else {
          smaller.append(item)
        }
      }
    }
    omit(smaller, "smaller; see --only")
    if items.contains(where: { $0.leader != nil && $0.canBrownOut }) {
      omissions.append("the limits and further faults of all but the largest part of each kind (see --only)")
    }
    if scenario.cluster != nil { omissions.append("the session cluster") }
    if scenario.ingest != nil { omissions.append("ingest") }
  }

  var runs: Int { items.reduce(0) { $0 + $1.runs } }

  private mutating func omit(_ left: [Item], _ reason: String) {
    guard !left.isEmpty else { return }
    let named = left.prefix(Self.mostNamed)
    let rest = left.reduce(0) { $0 + $1.standsFor } - named.count
    omissions.append("\(named.map(\.name).joined(separator: ", "))\(rest > 0 ? " and \(rest) more" : "") (\(reason))")
  }

  /// One item for each group of equal parts, or for each part that is asked for.
  private static func distinctItems(of scenario: Scenario, only: [String]) -> [Item] {
    let likeness = PartLikeness(scenario)
    var groups: [[FailurePart]] = []
    // A region of one site is that site.
    for part in FailurePart.all(in: scenario) where !part.isRegion || part.numbers.count > 1 || only.contains(part.name)
    {
      if let known = groups.firstIndex(where: { likeness.areAlike($0[0], part) }) {
        groups[known].append(part)
      } else {
        groups.append([part])
      }
    }
    return groups.flatMap { group in
      let chosen = only.isEmpty ? [group[0]] : group.filter { only.contains($0.name) }
      return chosen.flatMap { part -> [Item] in
        let isSite = part.target == .site && !part.isRegion
        let hasServers = isSite && scenario.cdn.edge.cache(ofSite: part.numbers[0]).servers > 1
        let servers: [Int?] = hasServers ? [nil, 0] : [nil]
        let count = part.target.isService ? part.failure.victims.count(scenario) : group.count
        return servers.map { Item(part: part, server: $0, standsFor: count) }
      }
    }
  }

  private static func timing(_ item: Item, in scenario: Scenario, load: MonthLoad, peak: SimTime?, length: SimDuration)
    -> Item
  {
    let exposure = item.part.exposure(in: load, .demand, of: scenario)
    guard let own = load.busiestStart(of: exposure, in: .demand, for: length) else { return item }
    var item = item
    let most = exposure.meanRate(from: own, for: length)
    // These serve all viewers, and their own peak may be that of pre-positioning.
    let servesAll = item.part.target == .origin || item.part.target == .shield
    let isNearPeak = peak.map { servesAll || exposure.meanRate(from: $0, for: length) >= nearPeak * most } ?? false
    item.start = isNearPeak ? peak ?? own : own
    let rates = [MonthLoad.Column.weeklyDemand, .demand].map { load.series($0).meanRate(from: item.start, for: length) }
    item.statesDay = rates[0] >= nearPeak * rates[1]
    if item.canBrownOut {
      item.use = load.series(.utilisation, of: item.part.link).meanRate(from: item.start, for: length)
    }
    // The exposure of a region is that of its largest site.
    let shares = item.part.isRegion ? item.part.numbers.map { scenario.cdn.edge.siteShares[$0] } : [1]
    item.size = most * shares.reduce(0, +) / (shares.max() ?? 1)
    return item
  }
}

/// Decides whether the failures of two parts differ only by chance.
private struct PartLikeness {
  private let scenario: Scenario
  private let shares: [Double]
  private let regionals: RegionalMap

  init(_ scenario: Scenario) {
    self.scenario = scenario
    shares = scenario.cdn.edge.siteShares
    regionals = RegionalMap(scenario: scenario)
  }

  func areAlike(_ one: FailurePart, _ other: FailurePart) -> Bool {
    guard one.target == other.target, !one.isRegion, !other.isRegion, scenario.viewers.recording == nil,
      scenario.network.sharedLinks.isEmpty
    else { return false }
    if one.target == .site { return areAlike(site: one.numbers[0], other.numbers[0]) }
    return one.target == .regionalCache
      && regionals.sites(of: one.numbers[0]).elementsEqual(regionals.sites(of: other.numbers[0]), by: areAlike(site:_:))
  }

  private func areAlike(site one: Int, _ other: Int) -> Bool {
    let edge = scenario.cdn.edge
    // A site with coordinates has its own neighbours.
    return shares[one] == shares[other] && (edge.listed.isEmpty || edge.listed[one].latitude == nil)
      && edge.cache(ofSite: one) == edge.cache(ofSite: other)
      && scenario.region(ofSite: one) == scenario.region(ofSite: other)
      && scenario.edgeBitsPerSecond(ofSite: one) == scenario.edgeBitsPerSecond(ofSite: other)
      && scenario.backhaulBitsPerSecond(ofSite: one) == scenario.backhaulBitsPerSecond(ofSite: other)
      && scenario.providerShares(ofSite: one).elementsEqual(scenario.providerShares(ofSite: other), by: ==)
  }
}
