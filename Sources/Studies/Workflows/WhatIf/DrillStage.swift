import Advice
import Findings
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// The ordinary runs with players that the sides of a drill have in one period.
struct DrillStage {
  let topic: Drill.Topic
  let period: PlayedPeriod
  /// About how many players are simulated at once.
  let players: Double
  /// By side.
  private(set) var files: [ScenarioFile]
  /// The estimated work of one replication of all sides.
  private(set) var work = 0.0
  /// When the second side starts, in the time of the cache runs.
  let start: SimTime
  private let drill: Drill

  /// Audiences are alike if their shares of live sessions are at most this far apart.
  private static let likeLiveShares = 0.02
  /// Only sampled viewers have paired intervals, without which the small effects of a cache are lost in the noise.
  private static let leastSampledRate = 2
  /// Of caches that start empty.
  private static let leastHistory = SimDuration.week
  /// In a failure, the load of so many live visits is far more precise than what one player sees.
  private static let liveVisitsPerPlayer = 12.0

  /// - Parameter players: about how many are simulated at once.
  /// - Throws: `InputError` if the scenarios cannot start at that time.
  init(_ topic: Drill.Topic, of drill: Drill, in period: PlayedPeriod, players: Double) throws {
    self.topic = topic
    self.drill = drill
    self.period = period
    self.players = players
    let sides = drill.sides
    let runs = sides.map { period.run(of: $0.scenario) }
    start = runs[1].start
    let rates = Self.viewerRates(of: drill, in: period, players: players, isNew: topic.isNew)
    let ads = sides.map { $0.scenario.live.compactMap(\.advertising) }
    let hasFewVisits = !drill.keepsAccounts && topic.events.contains { $0.kind == .failure }
    let derived = sides.indices.map { side -> Scenario in
      var scenario = runs[side].scenario
      scenario.viewers.chosenSampleRate = .number(rates[min(side, 1)])
      if hasFewVisits, let weight = scenario.liveWeight(visitsPerPlayer: Self.liveVisitsPerPlayer) {
        scenario.viewers.chosenLiveWeight = .number(weight)
      }
      if drill.changesCaches { Self.removePrefill(from: &scenario) }
      // The ad breaks of a continuous channel may lie outside the period.
      for number in scenario.live.indices where ads[0] == ads[1] { scenario.live[number].advertising = nil }
      return scenario
    }
    let segmentRates: [Int] = (0..<2).map { side in sides[side].file.changed { $0 = derived[side] }.sampleRate }
    let segmentRate = min(segmentRates[0], segmentRates[1])
    files = try sides.indices.map { side -> ScenarioFile in
      var paired = derived[side]
      paired.cdn.chosenSampleRate = segmentRate
      return try sides[side].file.stating(paired)
    }
    let hasFullLink = drill.resources.contains(where: Self.overloadsUpstream)
    work = originals.withoutRepeats.reduce(0) {
      $0 + Self.work(of: files[$1], hasFullLink: hasFullLink, isOverloaded: !drill.overloads.isEmpty)
    }
  }

  /// The same runs, in the mode that their trouble needs as far as a budget of work allows.
  func choosingMode(within budget: Double) throws -> DrillStage {
    let choice = ModeChoice(for: files, replications: 1, budget: min(budget, Work.budget), onlyForTrouble: true)
    var stage = self
    stage.files = try files.map { file in
      var chosen = try choice.applied(to: file)
      // The cache runs have the bills.
      chosen.purpose.needsOnlyDemand = true
      chosen.purpose.needsSubsamples = drill.ranksSides
      return chosen
    }
    return stage
  }

  /// For each side, the first one with the same scenario in this period.
  var originals: [Int] {
    files.indices.map { side in
      let isShared = !(side == 1 && drill.keepsAccounts)
      return files.firstIndex { isShared && $0.scenario == files[side].scenario } ?? side
    }
  }

  var isSampled: Bool { files.contains { $0.viewerSample.sampledSites > 0 } }

  func source(of side: Int) -> RunSource {
    let label = drill.sides[side].label
    var source = RunSource(name: drill.ranksSides ? label : "\(label), played", file: files[side])
    source.keepsAccounts = side == 1 && drill.keepsAccounts
    return source
  }

  /// - Parameter runs: the replications of a side.
  func result(_ runs: (Int) -> [Replication]) -> Drill.Result {
    let sides = files.indices.map {
      ResultFiles.Configuration(files[$0], name: drill.sides[$0].label, replications: runs($0))
    }
    return Drill.Result(stage: self, sides: sides)
  }

  /// What viewers see on each side after the reference.
  func outcomes(of results: [ResultFiles.Configuration]) -> [Outcome] {
    let played = files.prefix(2).map(\.scenario)
    let onDemand = played.map(ViewerSample.expectedSessions)
    let liveShares = zip(played, onDemand).map { scenario, others in
      let live = ViewerSample.expectedLive(scenario).sessions
      return live / max(1, live + others)
    }
    let months = drill.sides.prefix(2).map(\.scenario)
    let ofWorkers = months.map { $0.failures.filter { $0.kind.target == .workers } }
    var extent = Outcome.Extent()
    extent.time = period.time
    extent.part = period.part(areEventsNew: topic.isNew)
    extent.hasTrouble = !topic.events.isEmpty
    extent.hasLikeAudiences = abs(liveShares[0] - liveShares[1]) <= Self.likeLiveShares
    extent.growthOnDemand = onDemand[0] > 0 ? onDemand[1] / onDemand[0] : 1
    extent.shareOfPlatform = shareOfPlatform(in: results)
    extent.start = start
    extent.measured = period.measured
    extent.hasWholeChange = months[0].ingest == months[1].ingest && ofWorkers[0] == ofWorkers[1]
    return results.dropFirst().map { Outcome(RunDifference([results[0], $0]), extent: extent) }
  }

  /// The share of the slices that have the harm of this one; each failure counts by the people who give up in it.
  private func shareOfPlatform(in results: [ResultFiles.Configuration]) -> Double {
    let month = drill.sides[1].scenario
    func share(of failure: (any FailureKind)?) -> Double {
      month.platformFactor(of: failure) / month.platformFactor(of: nil)
    }
    guard !topic.events.contains(where: \.kind.isCrowd) else { return 1 }
    let harms = (0..<2).flatMap { side -> [(onPlatform: Double, share: Double)] in
      let failures = files[side].scenario.failures
      return Incident.all(of: results[side].replications[0]).compactMap { incident in
        guard let number = Int(incident.failure), incident.gaveUp > 0 else { return nil }
        return (incident.gaveUp, share(of: number < failures.count ? failures[number].kind : nil))
      }
    }
    guard !harms.isEmpty else {
      return topic.events.filter { $0.kind == .failure }.map { share(of: $0.failure) }.max() ?? 1
    }
    return harms.reduce(0) { $0 + $1.onPlatform } / harms.reduce(0) { $0 + $1.onPlatform / $1.share }
  }

  /// The sampling rates of the first two sides; they have the same players, unless one has over twice the audience.
  private static func viewerRates(of drill: Drill, in period: PlayedPeriod, players: Double, isNew: Bool) -> [Int] {
    let rates = (0..<2).map { side in
      period.sampleRate(
        of: drill.sides[side].scenario, after: drill.sides[side].month, demand: drill.loads[side].series(.demand),
        players: players, highestUse: drill.resources[side].first?.use ?? 0)
    }
    let highest = max(rates[0], rates[1])
    guard highest <= 2 * min(rates[0], rates[1]) else { return rates }
    let least = drill.changesCaches && !isNew ? leastSampledRate : 1
    return rates.map { _ in max(least, highest) }
  }

  private static func work(of file: ScenarioFile, hasFullLink: Bool, isOverloaded: Bool) -> Double {
    let scenario = file.scenario
    let sample = file.viewerSample
    // A full upstream link that gets no fetch rate makes the run play everyone, in exact windows.
    let restarts = hasFullLink && (sample.sampledSites == 0 || !scenario.slowsVisitsOnFullLinks)
    let busyShare = restarts || isOverloaded && sample.sampledSites == 0 ? 1 : sample.busyShare
    let played = restarts ? 1 : sample.playedShare(of: scenario)
    return Work.of(scenario, catalog: file.catalog, playedShare: played, busyShare: busyShare)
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
}
