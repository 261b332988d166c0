import Advice
import Findings
package import Platform
import Reporting
package import Runs
package import ScenarioFiles
package import Scenarios
import SimEngine
package import TextFormats

/// `simrun headroom`: the capacity that a platform needs to survive the failure of any one site, cache or provider.
package final class HeadroomStudy {
  let file: ScenarioFile
  let plan: CapacityPlan
  package let headroom: Headroom
  let fallback: VendorFallback?
  let audienceLimit: AudienceLimit?
  /// The cache run that the failures start from.
  package let simulated: Scenario
  /// `nil` unless a growth rate was given.
  private(set) var growth: GrowthReport?
  /// The warnings of the run of the caches.
  package let warnings: [RunWarning]
  private let run: ResultFiles.Configuration
  private let source: RunSource

  static let (linksName, failuresName, overridesName) = ("headroom.csv", "failures.csv", "additions.txt")
  static let fileNames = [linksName, failuresName, overridesName]

  /// Simulates the caches of the scenario without its failures, and then each failure in turn.
  ///
  /// - Throws: `InputError` for a scenario without a platform, `Interrupted`.
  package init(_ file: ScenarioFile, growth rate: Double? = nil, on scheduler: RunScheduler) throws {
    guard file.scenario.kind == .platform else {
      throw InputError(InputPlace(source: file.path, path: "kind"), "a cluster-only scenario has no links to size")
    }
    if rate != nil, Stress.audience(of: file.scenario, times: 1).isEmpty {
      throw InputError(
        InputPlace(source: file.path, path: "viewers.memberships"), "there is no audience that could grow")
    }
    source = RunSource(name: ResultFiles.baseName, file: file.headroomRun)
    let later = try rate.map { try GrowthStudy.expectedRuns(of: file, rate: $0) } ?? []
    let expected = RunRequest([source] + later.map { RunSource(name: "growth", file: $0) })
    try scheduler.announce(file.scenario.name, [(expected, 1)])
    let today = try scheduler.headroom(of: file, title: file.scenario.name)
    let loads = PeakLoads(today)
    self.file = file
    simulated = source.file.scenario
    headroom = today.headroom
    plan = CapacityPlan(loads.worst, of: file.scenario)
    fallback = VendorFallback(today.results, headroom: headroom, plan: plan, of: file.scenario)
    audienceLimit = AudienceLimit(
      loads, headroom: headroom, viewers: today.results.monthUsage.peakViewers, of: file.scenario)
    run = ResultFiles.Configuration(file, replications: [Replication(today.results)])
    // Overloaded links are the result here, and the bills of growth come from runs with enlarged links.
    warnings = run.warnings.filter { $0.code != "overloaded-link" }
    guard let rate else { return }
    let study = try GrowthStudy(file, rate: rate, today: loads, on: scheduler)
    growth = GrowthReport(study: study, strandsViewers: headroom.failures.contains { $0.unserved > 0 })
  }

  /// The scenario with a slice that is wide enough for failover, and a note if it had to be widened.
  package static func widened(_ file: ScenarioFile) throws -> (file: ScenarioFile, note: String?) {
    let scenario = file.scenario
    let (kept, needed, all) = (scenario.simulatedEdgeSites, scenario.sitesForFailover, scenario.cdn.edge.sites)
    guard scenario.kind == .platform, needed > kept else { return (file, nil) }
    let fraction = ScenarioOverride(
      path: "scale.fraction", value: "\(Double(needed) / Double(all))", origin: "headroom")
    return (
      try file.with([fraction]),
      "scale.fraction keeps \(kept) of \(all) sites, but viewers fail over to others, so \(needed) are analysed"
    )
  }

  var target: Double { plan.target }
  var figures: MetricSummary { MetricSummary(run.replications) }
  var defaults: [AssumedDefault] { run.defaults }

  /// The capacity that a link lacks, in Gbit/s: whole ones, or two digits of a smaller link.
  func addition(_ need: Headroom.LinkNeed) -> Double {
    let isStated = need.link.kind != .origin || file.scenario.network.statedOriginBitsPerSecond != nil
    guard need.link.capacity.isFinite, isStated else { return 0 }
    var parts = 1.0
    while need.worstPeak / target / 1e9 * parts < 10, parts < 1e6 { parts *= 10 }
    return max(0, ((need.worstPeak / target - need.link.capacity) / 1e9 * parts).rounded(.up) / parts)
  }

  /// What it would take to reserve the whole need of each provider that has no capacity.
  var firstReservations: CapacityPlan {
    CapacityPlan(
      reserving: headroom.links.filter(\.link.capacity.isInfinite).map { ($0.link, $0.worstPeak) }, of: file.scenario)
  }

  /// All that is bought for a link and the cache behind it.
  func orders(at link: PlatformLink) -> [CapacityPlan.Order] {
    CapacityPlan.Resource.allCases.compactMap { plan.order($0, at: link) }
  }

  /// The links, the one with the highest utilisation in a failure first.
  var links: [Headroom.LinkNeed] {
    headroom.links.sorted {
      $0.worstPeak / $0.link.capacity > $1.worstPeak / $1.link.capacity
    }
  }

  /// Normal operation, and then the failures, the worst first.
  var failures: [Headroom.FailureEffect] {
    headroom.failures.prefix(1)
      + headroom.failures.dropFirst().sorted {
        ($0.unserved, $0.overflow, $0.displaced) > ($1.unserved, $1.overflow, $1.displaced)
      }
  }

  /// The values for `--set` that make the additions.
  var overrides: [String] { plan.settings(for: file.scenario).map { "\($0.path)=\($0.value)" } }

  /// headroom.csv.
  package var linkTable: Table {
    var table = Table(fields: TableSchema.headroom.fields)
    let pricesPorts = file.scenario.cdn.prices.owned?.portPerGbps ?? 0 > 0
    for need in links {
      let (link, ports, all) = (need.link, plan.order(.link, at: need.link), orders(at: need.link))
      let rates = [need.normalPeak / 1e9, need.worstPeak / 1e9, need.worstPeak / link.capacity]
      let portCost = ports?.monthly ?? 0
      let others: [Double] = [
        plan.order(.server, at: link)?.amount ?? 0, plan.order(.disk, at: link)?.amount ?? 0,
        all.reduce(0) { $0 + $1.investment }, all.reduce(0) { $0 + $1.monthly }, need.worstPeak / target / 1e9,
      ]
      let cells: [Table.Cell] = [
        .text(need.cause ?? ""), .number(need.worstAt.seconds), .number(addition(need)),
        .known(pricesPorts && link.kind != .provider || portCost > 0 ? portCost : nil),
        .number((ports?.amount ?? 0) / 1e9),
        .text(ports?.ports ?? ""), .text(need.cause == nil ? "" : need.isAtReturn ? "return" : "outage"),
      ]
      table.append(
        [.text(link.name), .text(link.kind.rawValue), .known(link.capacity.isFinite ? link.capacity / 1e9 : nil)]
          + rates.map { .number($0) } + cells + others.map { .number($0) })
    }
    return table
  }

  /// failures.csv.
  var failureTable: Table {
    var table = Table(fields: TableSchema.failures.fields)
    for effect in failures {
      let cost = effect.failed.flatMap { fallback?.cost(of: $0) }
      let outcome: [Table.Cell] = [
        .text(effect.busiest?.name ?? ""), .known(effect.busiest?.use), .known(cost?.amount),
        .known(cost.flatMap { fallback?.breakEven($0) }),
      ]
      table.append(
        [.text(effect.failed?.name ?? ""), .text(effect.failed?.kind.rawValue ?? "none")]
          + [effect.displaced, effect.overflow, effect.unserved].map { .number($0 / 1e9) }
          + outcome)
    }
    return table
  }

  /// Writes the tables, the overrides, run.json and the page.
  package func write(with writer: ResultWriter) throws {
    let content = ResultWriter.Content(
      scenario: file.scenario, configurations: [run], sources: [source], files: file.inputs, warnings: warnings)
    try writer.write(content) { folder in
      try folder.write(failureTable, to: Self.failuresName)
      try folder.write(overrides.map { "--set \($0)\n" }.joined(), to: Self.overridesName)
      if let growth {
        try folder.write(growth.file, to: GrowthReport.fileName)
        try folder.write(growth.billFile, to: GrowthReport.billName)
      }
      try folder.write(linkTable, to: Self.linksName)
      if writer.hasPage { try HeadroomReport(self).write(to: folder) }
    }
  }
}
