import Advice
import Findings
import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Simulates the same viewers through the same periods of the month, for several sides of one question.
///
///     sides (whole scenarios) --> periods --> one sample, mode and history --> runs --> an outcome for each side
///
/// The first side is the reference, and the second has the change or the trouble. These two decide the periods and the
/// sample, so a further side changes no other.
struct Drill {
  struct Side {
    /// No other side has it.
    let label: String
    /// The file that its saved scenarios are written from.
    let file: ScenarioFile
    /// The whole month.
    let scenario: Scenario
    /// The cache run that gives the size of its audience, and the load of its links.
    let month: Replication
  }

  /// The events of one period; without any, the period is the worst overload, or else the busiest hour.
  struct Topic {
    var events: [DrillEvent]
    /// Whether the question adds any of them.
    var isNew = false
  }

  /// The runs of all sides in one period.
  struct Result {
    let stage: DrillStage
    var sides: [ResultFiles.Configuration]
    /// One for each side after the reference.
    var outcomes: [Outcome] { stage.outcomes(of: sides) }
  }

  let sides: [Side]
  /// Those that the second side has beyond the reference, the worst first.
  let overloads: [Overload]
  /// Whether the sides differ in what their caches hold.
  var changesCaches = false
  /// Whether the bill needs the traffic of the second side.
  var keepsAccounts = false
  /// Whether the sides are ranked by their hours, which needs each failure whole, and paired intervals.
  var ranksSides = false
  let loads: [MonthLoad]
  /// Those of the first two sides, the busiest first.
  let resources: [[ResourceLoad]]

  /// The longest failure that a ranking simulates whole.
  static let longestRanked = SimDuration.day
  /// On a large platform, the runs with players may take as long as the cache runs so many times.
  private static let mostCacheRuns = 7.0
  /// The work up to which everyone is played on the first two sides.
  private static let mostForEveryone = Work.share / 2
  private static let shortestCollapseS = 600.0
  /// The players at once: by preference, and if that takes too long.
  private static let players = (ample: 800.0, least: 300.0)

  init(_ sides: [Side], overloads: [Overload]) {
    self.sides = sides
    self.overloads = overloads
    loads = sides.prefix(2).map { MonthLoad($0.month) }
    resources = sides.prefix(2).map { MetricSummary([$0.month]).loads }
  }

  /// The work that all runs with players may take, for designs with these cache runs.
  static func budget(for months: [ScenarioFile]) -> Double {
    max(Work.budget, mostCacheRuns * months.reduce(0) { $0 + Work.of($1.scenario, catalog: $1.catalog) })
  }

  // MARK: - Periods

  private var longest: SimDuration { ranksSides ? Self.longestRanked + PlayedPeriod.longest : PlayedPeriod.longest }

  func period(of topic: Topic, atMost limit: SimDuration? = nil) -> PlayedPeriod {
    PlayedPeriod(
      of: topic.events, overloads: overloads, sides: sides.prefix(2).map(\.scenario), load: loads[1],
      atMost: limit ?? longest)
  }

  /// Groups events into periods; those that overlap, with their recovery, share one.
  ///
  /// - Parameter others: events that both sides have, or only the reference; their periods come after those of new ones.
  func topics(new: [DrillEvent], others: [DrillEvent] = []) -> [Topic] {
    let all = new.map { (event: $0, isNew: true) } + others.map { (event: $0, isNew: false) }
    // A period is built around its first event, so failures come before the crowds that they hit.
    var left = all.sorted {
      ($0.event.kind.isCrowd ? 1 : 0, $0.event.span.lowerBound) < (
        $1.event.kind.isCrowd ? 1 : 0, $1.event.span.lowerBound
      )
    }
    var topics: [Topic] = []
    while !left.isEmpty {
      var topic = Topic(events: [])
      var joining = [left.removeFirst()]
      while !joining.isEmpty {
        topic.events += joining.map(\.event)
        topic.isNew = topic.isNew || joining.contains(where: \.isNew)
        let measured = period(of: topic).measured
        joining = left.filter { $0.event.span.overlaps(measured) }
        left.removeAll { $0.event.span.overlaps(measured) }
      }
      topics.append(topic)
    }
    return topics.filter(\.isNew) + topics.filter { !$0.isNew }
  }

  // MARK: - Runs

  /// The most thorough runs of a period that fit a budget of work; `nil` if none do, but a ranking gets the cheapest.
  ///
  /// - Throws: `InputError` if the scenarios cannot start at that time.
  func stage(for topic: Topic, within budget: Double) throws -> DrillStage? {
    // Everyone is played only if that is quick, because a sample already shows what viewers would notice.
    let quick = Self.mostForEveryone * Double(sides.count) / 2
    let forEveryone = min(budget, mayCollapse(in: period(of: topic)) ? Work.budget : quick)
    let efforts: [(players: Double, limit: SimDuration, budget: Double)] = [
      (.infinity, longest, forEveryone), (Self.players.ample, longest, budget),
      (Self.players.least, longest, ranksSides ? .infinity : budget), (Self.players.least, PlayedPeriod.hour, budget),
    ]
    for effort in efforts {
      let stage = try DrillStage(topic, of: self, in: period(of: topic, atMost: effort.limit), players: effort.players)
      if stage.work <= effort.budget { return try stage.choosingMode(within: budget) }
    }
    return nil
  }

  /// Whether an upstream link is full for long enough to collapse; a sample then saves little time, and may mislead.
  private func mayCollapse(in period: PlayedPeriod) -> Bool {
    overloads.contains {
      [.origin, .shield, .regional, .backhaul].contains($0.part.kind) && $0.span.overlaps(period.measured)
        && $0.seconds >= Self.shortestCollapseS
    }
  }

  /// Runs all sides once, and again with every viewer if a sample has misled.
  ///
  /// - Parameter budget: the work that the second attempt may take.
  func play(_ stage: DrillStage, within budget: Double, on scheduler: RunScheduler) throws -> Result {
    let result = try run(stage, numbers: 0..<1, on: scheduler)
    guard let everyone = try stageWithEveryone(after: result, within: budget) else { return result }
    return try run(everyone, numbers: 0..<1, on: scheduler)
  }

  /// The runs that have to replace a sample that has misled; `nil` if it has not, or they exceed a budget of work.
  func stageWithEveryone(after result: Result, within budget: Double) throws -> DrillStage? {
    let stage = result.stage
    guard stage.isSampled else { return nil }
    let hasCollapsed = result.sides.contains { $0.replications[0].value(ShortcutLimit.collapse.notPlayedMetric) != nil }
    let isUnpaired = ranksSides && !result.isPaired
    guard hasCollapsed || isUnpaired else { return nil }
    let everyone = try DrillStage(stage.topic, of: self, in: stage.period, players: .infinity)
    return try everyone.work <= budget || isUnpaired ? everyone.choosingMode(within: budget) : nil
  }

  /// Some replications of all sides; those with the same scenario share their runs.
  func run(_ stage: DrillStage, numbers: Range<Int>, on scheduler: RunScheduler) throws -> Result {
    let originals = stage.originals
    let distinct = originals.withoutRepeats
    var request = RunRequest(distinct.map(stage.source(of:)), numbers: numbers)
    request.isComparison = true
    let runs = try scheduler.announceAndRun(request)
    return stage.result { runs[distinct.firstIndex(of: originals[$0]) ?? 0] }
  }
}

extension Drill.Result {
  /// Whether all sides have had the same viewers; a full upstream link can make a run play everyone by itself.
  var isPaired: Bool {
    let sampled = sides.map { side in side.replications.map { $0.value(Metrics.viewerSample.sampledSites) ?? 0 } }
    return sampled.allSatisfy { $0 == sampled[0] }
  }
}

extension RunScheduler {
  /// Announces the time of a request, and returns the replications of each source.
  func announceAndRun(_ request: RunRequest) throws -> [[Replication]] {
    let title = request.sources[0].file.scenario.name
    try announce(title, [(request, 1)])
    return try run(request, title: title)
  }
}
