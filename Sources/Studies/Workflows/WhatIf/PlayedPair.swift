import Advice
import Findings
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Two ordinary runs with players over one period of the month: that of today's design, and that of a changed one.
struct PlayedPair {
  /// Two designs as cache runs, whose month gives the periods to play and the size of the audience.
  struct Month {
    /// Today, and then the change.
    let sides: [ScenarioFile]
    let runs: [Replication]
    /// Whether the sides differ in what their caches hold.
    let changesCaches: Bool
    fileprivate let loads: [MonthLoad]
    /// Those of each side, the busiest first.
    fileprivate let resources: [[ResourceLoad]]

    init(sides: [ScenarioFile], runs: [Replication], changesCaches: Bool) {
      (self.sides, self.runs, self.changesCaches) = (sides, runs, changesCaches)
      loads = runs.map(MonthLoad.init)
      resources = runs.map { MetricSummary([$0]).loads }
    }
  }

  /// What is played.
  enum Subject {
    /// Events and failures that the change adds.
    case newEvents([Occurrence])
    /// Failures that the scenario has itself.
    case ownFailures([Occurrence])
    /// The worst of the overloads that the change causes; without any, the busiest hour.
    case peak
  }

  private(set) var files: [ScenarioFile]
  let period: PlayedPeriod
  /// The estimated work of both runs.
  let work: Double
  private let sides: [Scenario]
  private let areEventsNew: Bool
  /// When the changed side starts, in the time of the cache runs.
  let start: SimTime

  /// The players at once and the longest period; a later pair is taken if an earlier one would take too long.
  private static let efforts = [(800.0, PlayedPeriod.longest), (300, PlayedPeriod.longest), (300, PlayedPeriod.hour)]
  /// The work up to which everyone is played.
  private static let mostForEveryone = Work.share / 2
  /// On a large platform, the played runs may take as long as its cache runs so many times.
  private static let mostCacheRuns = 7.0
  /// Audiences are alike if their shares of live sessions are at most this far apart.
  private static let likeLiveShares = 0.02
  /// Only sampled viewers have paired intervals, without which the small effects of a cache are lost in the noise.
  private static let leastSampledRate = 2
  /// Of caches that start empty.
  private static let leastHistory = SimDuration.week

  /// The work that all played runs of two designs may take.
  static func budget(for sides: [ScenarioFile]) -> Double {
    max(Work.budget, mostCacheRuns * sides.reduce(0) { $0 + Work.of($1.scenario, catalog: $1.catalog) })
  }

  /// The most thorough pair that fits a budget of work; `nil` if none does.
  ///
  /// - Throws: `InputError` if the scenarios cannot start at that time.
  static func fitting(_ subject: Subject, of month: Month, overloads: [Overload], budget: Double) throws
    -> PlayedPair?
  {
    // Everyone is played only if that is quick, because a sample already shows what viewers would notice.
    let everyone = (players: Double.infinity, limit: PlayedPeriod.longest, budget: min(budget, mostForEveryone))
    for (players, limit, most) in [everyone] + efforts.map({ ($0.0, $0.1, budget) }) {
      var pair = try PlayedPair(subject, of: month, overloads: overloads, players: players, limit: limit)
      guard pair.work <= most else { continue }
      let choice = ModeChoice(for: pair.files, replications: 1, budget: min(budget, Work.budget), onlyForTrouble: true)
      pair.files = try pair.files.map { file in
        var chosen = try choice.applied(to: file)
        // The cache runs have the bills.
        chosen.purpose.needsOnlyDemand = true
        return chosen
      }
      return pair
    }
    return nil
  }

  private init(_ subject: Subject, of month: Month, overloads: [Overload], players: Double, limit: SimDuration) throws {
    let sides = month.sides.map(\.scenario)
    let loads = month.loads
    let (trouble, areEventsNew): ([Occurrence], Bool) =
      switch subject {
      case .newEvents(let events): (events, true)
      case .ownFailures(let failures): (failures, false)
      case .peak: ([], false)
      }
    let period = PlayedPeriod(of: trouble, overloads: overloads, sides: sides, load: loads[1], atMost: limit)
    let runs = sides.map(period.run)
    let hasEqualAds = sides[0].live.compactMap(\.advertising) == sides[1].live.compactMap(\.advertising)
    let derived = sides.indices.map { side in
      month.sides[side].changed {
        let rate = period.sampleRate(
          of: $0, after: month.runs[side], demand: loads[side].series(.demand), players: players,
          highestUse: month.resources[side].first?.use ?? 0)
        $0 = runs[side].scenario
        $0.viewers.chosenSampleRate = .number(rate)
        if month.changesCaches { Self.removePrefill(from: &$0) }
        // The ad breaks of a continuous channel may lie outside the period.
        if hasEqualAds {
          for number in $0.live.indices { $0.live[number].advertising = nil }
        }
      }
    }
    let paired = Self.paired(derived, leastRate: month.changesCaches && !areEventsNew ? Self.leastSampledRate : 1)
    files = try zip(month.sides, paired).map { try $0.stating($1) }
    let hasFullLink = month.resources.contains(where: Self.overloadsUpstream)
    let isOverloaded = !overloads.isEmpty
    work = files.reduce(0) { sum, file in
      let (scenario, sample) = (file.scenario, file.viewerSample)
      // A full upstream link that gets no fetch rate makes the run play everyone, in exact windows.
      let restarts = hasFullLink && (sample.sampledSites == 0 || !scenario.slowsVisitsOnFullLinks)
      let busyShare = restarts || isOverloaded && sample.sampledSites == 0 ? 1 : sample.busyShare
      let played = restarts ? 1 : sample.playedShare(of: scenario)
      return sum + Work.of(scenario, catalog: file.catalog, playedShare: played, busyShare: busyShare)
    }
    self.period = period
    self.sides = sides
    self.areEventsNew = areEventsNew
    start = runs[1].start
  }

  /// What viewers see in the runs of both files.
  func difference(of results: [ResultFiles.Configuration]) -> PlayedDifference {
    let played = files.map(\.scenario)
    let onDemand = played.map(ViewerSample.expectedSessions)
    let liveShares = zip(played, onDemand).map { scenario, others in
      let live = ViewerSample.expectedLive(scenario).sessions
      return live / max(1, live + others)
    }
    let changed = sides[1]
    let kinds = period.trouble.map {
      $0.event.kind == .failure ? $0.event.number.map { changed.failures[$0].kind } : nil
    }
    var extent = PlayedDifference.Extent()
    extent.time = period.time
    extent.part = period.part(areEventsNew: areEventsNew)
    extent.hasLikeAudiences = abs(liveShares[0] - liveShares[1]) <= Self.likeLiveShares
    extent.growthOnDemand = onDemand[0] > 0 ? onDemand[1] / onDemand[0] : 1
    extent.shareOfPlatform = kinds.map(changed.platformFactor).max().map { $0 / changed.platformFactor(of: nil) } ?? 1
    (extent.start, extent.measured) = (start, period.measured)
    extent.hasWholeChange = sides[0].ingest == sides[1].ingest
    return PlayedDifference(RunDifference(results), extent: extent)
  }

  private static func overloadsUpstream(_ resources: [ResourceLoad]) -> Bool {
    let links = [
      Metrics.originLink.peakUse, Metrics.regional.peakUse, Metrics.shield.peakUse, Metrics.backhauls.peakUse,
    ]
    return resources.contains { $0.isOverloaded && links.contains($0.metric) }
  }

  /// An ideal prefill would give all policies the same content.
  private static func removePrefill(from scenario: inout Scenario) {
    scenario.setPrefill(.empty)
    if scenario.viewers.recording == nil { scenario.cdn.history = max(scenario.cdn.history, leastHistory) }
  }

  /// Gives both sides the same segments, and the same players unless one has over twice the audience.
  private static func paired(_ files: [ScenarioFile], leastRate: Int) -> [Scenario] {
    let segmentRate = min(files[0].sampleRate, files[1].sampleRate)
    let rates = files.map(\.viewerSampleRate).sorted()
    return files.map { file in
      var scenario = file.scenario
      scenario.cdn.chosenSampleRate = segmentRate
      if rates[1] <= 2 * rates[0] { scenario.viewers.chosenSampleRate = .number(max(leastRate, rates[1])) }
      return scenario
    }
  }
}
