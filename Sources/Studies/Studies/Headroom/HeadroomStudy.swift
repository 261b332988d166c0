import Findings
package import Platform
package import Reporting
package import Scenarios
import SimEngine
package import TextFormats

/// `simrun headroom`: how much capacity each link needs to survive the failure of any one site or regional cache.
package final class HeadroomStudy {
  let file: ScenarioFile
  /// The utilisation that no link should exceed in any failure.
  let target: Double
  package let headroom: Headroom
  /// The cache run that the failures start from.
  package let simulated: Scenario
  /// The sizes of the ports that can be bought, in Gbit/s.
  private let portSizes: [Double]
  /// `nil` unless a growth rate was given.
  private(set) var growth: GrowthReport?
  /// The warnings of the run of the caches.
  package let warnings: [RunWarning]
  private let run: ResultFiles.Configuration
  private let input: String
  private let start = ProcessMeasure.start()

  static let (linksName, failuresName, overridesName) = ("headroom.csv", "failures.csv", "additions.txt")

  /// Simulates the caches of the scenario without its failures, and then each failure in turn.
  ///
  /// - Throws: `InputError` for a scenario without a platform, `Interrupted`.
  package init(
    _ file: ScenarioFile, target: Double, portSizes: [Double] = [], growth rate: Double? = nil, jobs: Int,
    progress: (Double) -> Void = { _ in }
  ) throws {
    guard file.scenario.kind == .platform else {
      throw InputError(InputPlace(source: file.path, path: "kind"), "a cluster-only scenario has no links to size")
    }
    if rate != nil, Stress.audience(of: file.scenario, times: 1).isEmpty {
      throw InputError(
        InputPlace(source: file.path, path: "viewers.memberships"), "there is no audience that could grow")
    }
    // The run and its failures are one step each, and the runs of larger audiences take the rest.
    let steps = rate == nil ? 2.0 : 10
    let caches = file.changed { $0 = $0.headroomRun }
    simulated = caches.scenario
    self.portSizes = portSizes.isEmpty ? PortOrder.defaultSizes : portSizes
    input = caches.inputSHA256
    let results = try caches.run(RunIdentity(seed: UInt64(file.scenario.seed)), jobs: jobs) { run in
      progress(run.time.sinceStart / run.end.sinceStart / steps)
      return !Interruption.requested
    }
    try Interruption.check()
    (self.file, self.target) = (file, target)
    let found = try Headroom(
      results.normalLoad(of: file.scenario, pattern: file.pattern), pattern: file.pattern, edgeTrace: file.edgeTrace,
      identity: results.identity, jobs: jobs
    ) { done in
      progress((1 + done) / steps)
      return !Interruption.requested
    }
    guard let found else { throw Interrupted() }
    headroom = found
    run = ResultFiles.Configuration(name: ResultFiles.baseName, replications: [Replication(results)])
    warnings = run.warnings
    guard let rate else { return }
    let study = try GrowthStudy(file, rate: rate, links: links, today: MetricSummary(run.replications), jobs: jobs) {
      progress((2 + (steps - 2) * $0) / steps)
    }
    growth = GrowthReport(study: study, prices: file.scenario.cdn.prices, portSizes: self.portSizes)
  }

  /// The capacity to add to a link, in Gbit/s: whole ones, or two digits of a smaller link.
  func addition(_ need: Headroom.LinkNeed) -> Double {
    var parts = 1.0
    while need.worstPeak / target / 1e9 * parts < 10, parts < 1e6 { parts *= 10 }
    return max(0, ((need.worstPeak / target - need.link.capacity) / 1e9 * parts).rounded(.up) / parts)
  }

  /// The same in whole ports.
  func ports(_ need: Headroom.LinkNeed) -> PortOrder { PortOrder(atLeast: addition(need), sizes: portSizes) }

  /// The monthly price of a Gbit/s; `nil` where ports are free.
  var portPrice: Double? { file.scenario.cdn.prices.owned.flatMap { $0.portPerGbps > 0 ? $0.portPerGbps : nil } }

  /// The links, the one with the highest utilisation in a failure first.
  var links: [Headroom.LinkNeed] {
    headroom.links.filter { $0.link.kind != .edge || file.scenario.cdn.edge.ownsSites }.sorted {
      $0.worstPeak / $0.link.capacity > $1.worstPeak / $1.link.capacity
    }
  }

  /// Normal operation, and then the failures, the worst first.
  var failures: [Headroom.FailureEffect] {
    headroom.failures.prefix(1)
      + headroom.failures.dropFirst().filter { _ in file.scenario.cdn.edge.ownsSites }.sorted {
        ($0.unserved, $0.overflow, $0.displaced) > ($1.unserved, $1.overflow, $1.displaced)
      }
  }

  /// The values for `--set` that make the additions; links that share a key all get the largest.
  var overrides: [String] {
    var rates: [(path: String, rate: Double)] = []
    for need in headroom.links where addition(need) > 0 {
      let factor = need.link.kind == .edge ? file.scenario.network.edgeLinkFactor : 1
      let (path, rate) = (path(of: need.link), (need.link.capacity + addition(need) * 1e9) / factor)
      if let known = rates.firstIndex(where: { $0.path == path }) {
        rates[known].rate = max(rates[known].rate, rate)
      } else {
        rates.append((path, rate))
      }
    }
    return rates.map { "\($0.path)=\(Quantity.text(baseUnits: Int64(($0.rate / 1e3).rounded()) * 1_000, .bitRate))" }
  }

  private func path(of link: PlatformLink) -> String {
    switch link.kind {
    case .edge:
      guard !file.scenario.cdn.edge.listed.isEmpty else { return "network.edge_link" }
      // The list is pasted into a shell, so a site with an unusual name goes by its number.
      if link.name.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9_-]*/) != nil { return "cdn.edge.sites.\(link.name).link" }
      // Names take precedence over numbers.
      var number = "\(link.number)"
      while file.scenario.cdn.edge.listed.contains(where: { $0.name == number }) { number = "0" + number }
      return "cdn.edge.sites.\(number).link"
    case .shared: return "network.shared_links.\(link.number).capacity"
    case .regional: return "cdn.regional.link"
    case .shield: return "cdn.shield.link"
    case .origin, .provider: return "network.origin_link"
    }
  }

  /// headroom.csv.
  package var linkTable: Table {
    var table = Table(
      [
        "link", "kind", "capacity_gbps", "normal_peak_gbps", "worst_peak_gbps", "worst_utilisation", "worst_failure",
        "worst_t_s", "add_gbps", "add_cost_per_month", "add_ports_gbps", "add_ports", "worst_phase",
      ], text: ["link", "kind", "worst_failure", "add_ports", "worst_phase"])
    for need in links {
      let rates = [
        need.link.capacity / 1e9, need.normalPeak / 1e9, need.worstPeak / 1e9, need.worstPeak / need.link.capacity,
      ]
      table.append(
        [.text(need.link.name), .text(need.link.kind.rawValue)] + rates.map { .number($0) } + [
          .text(need.cause ?? ""), .number(need.worstAt.seconds), .number(addition(need)),
          .known(portPrice.map { $0 * addition(need) }), .number(ports(need).gbps), .text(ports(need).text),
          .text(need.cause == nil ? "" : need.isAtReturn ? "return" : "outage"),
        ])
    }
    return table
  }

  /// failures.csv.
  var failureTable: Table {
    var table = Table(
      ["failure", "kind", "displaced_gbps", "overflow_gbps", "unserved_gbps", "busiest_link", "busiest_utilisation"],
      text: ["failure", "kind", "busiest_link"])
    for effect in failures {
      table.append(
        [.text(effect.failed?.name ?? ""), .text(effect.failed?.kind.rawValue ?? "none")]
          + [effect.displaced, effect.overflow, effect.unserved].map { .number($0 / 1e9) }
          + [.text(effect.busiest?.name ?? ""), .known(effect.busiest?.use)])
    }
    return table
  }

  /// Refuses a folder before anything is simulated, if the result would replace somebody else's file.
  package static func checkReplaceable(_ directory: OutputDirectory, hasPage: Bool) throws {
    let names = [ResultFiles.manifestName, linksName, failuresName, overridesName]
    try directory.checkReplaceable(names + (hasPage ? [ReportFiles.pageName] : []), by: .headroom)
  }

  /// Writes the tables, the overrides, run.json and the page.
  package func write(to directory: OutputDirectory, hasPage: Bool, arguments: [String], version: ToolVersion) throws {
    try directory.store(.headroom, last: Self.linksName) { folder in
      try folder.write(failureTable, to: Self.failuresName)
      try folder.write(overrides.map { "--set \($0)\n" }.joined(), to: Self.overridesName)
      if let growth { try folder.write(growth.file, to: GrowthReport.fileName) }
      if hasPage { try HeadroomReport(self).write(to: folder) }
      try ResultFiles(directory: folder, scenario: file.scenario, seed: UInt64(file.scenario.seed)).writeManifest(
        [run], inputs: [input], files: file.inputs, warnings: warnings, tables: [], version: version,
        arguments: arguments,
        machine: ProcessMeasure(since: start))
      try folder.write(linkTable, to: Self.linksName)
    }
  }
}
