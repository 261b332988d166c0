package import Findings
import Platform
package import Reporting
package import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// How to get the designs of a comparison: the directives of the best server settings, and the plan of the best placement.
package struct Deployment {
  private struct Step {
    let decision: Decision
    let candidate: Int
    let fact: Fact
  }

  private static let fileName = schema.fileName

  package static let schema = TableSchema(
    "deploy", "how to get a design on real cache servers",
    notes: "It is written if server settings or placement are compared.", fields: columns.flatMap(\.fields))

  private static var columns: [RecordColumn<Step>] {
    [
      .text("step", "The label of the line in the summary.") { $0.fact.label },
      .text("configuration", "The design.") { $0.decision.name($0.candidate) },
      .number("saving_per_year", "Its saving, from the same runs as ranking.csv.") {
        Self.saving(of: $0.candidate, in: $0.decision)
      },
      .text("text", "The line of the summary.") { $0.fact.text },
    ]
  }

  private var steps: [Step] = []
  private var directives: [(name: String, text: String)] = []
  private var plan: PlacementPlan?
  private var files: [String: ScenarioFile] = [:]

  /// Nothing to deploy.
  package init() {}

  /// Of several decisions, it takes the one with the scenario's own assumptions, or else the first.
  ///
  /// - Throws: `Interrupted`.
  package init(
    _ choices: RankedChoices, of configurations: [Configuration], original: ScenarioFile?, isPlanRequested: Bool
  ) throws {
    let own = choices.decisions.first { $0.members.contains(choices.results.own ?? -1) }
    guard let decision = own ?? choices.decisions.first else { return }
    let references = original.map { UnchangedScenario.all($0, among: configurations) } ?? []
    for design in references.map(\.configuration) + configurations { files[design.name] = design.file }
    let ranked = choices.rows.compactMap { row in
      decision.runs.indices.first { decision.name($0) == choices.designs[row.design].name }
    }
    addDirectives(ranked, of: decision)
    for candidate in ranked where plan == nil {
      plan = try files[decision.name(candidate)].flatMap { try PlacementPlan($0, isRequested: isPlanRequested) }
      guard var fact = plan?.fact else { continue }
      if candidate != decision.winner { fact.text += " (\(choices.subject([decision.name(candidate)])))" }
      steps.append(Step(decision: decision, candidate: candidate, fact: fact))
    }
  }

  /// The lines of the result; a configuration that costs more than today's is only on the page.
  package var facts: [Fact] {
    steps.filter { $0.fact.label == PlacementPlan.label || !(Self.saving(of: $0.candidate, in: $0.decision) < 0) }
      .map(\.fact)
  }

  package static func facts(storedIn folder: ResultFolder) throws -> [Fact] {
    try folder.records(fileName).map { Fact($0["step"], $0["text"]) }
  }

  package func write(to folder: OutputDirectory) throws {
    guard !steps.isEmpty else { return }
    try folder.write(Table(steps, Self.columns), to: Self.fileName)
    for (name, text) in directives { try folder.write(text, to: name) }
    try plan?.write(to: folder)
  }

  /// A year's difference between the costs in the ranking.
  private static func saving(of candidate: Int, in decision: Decision) -> Double {
    let costs = decision.rankedCosts
    return 12 * (costs[decision.reference] - costs[candidate])
  }

  // MARK: - Directives

  /// The tiers whose policy or admission a candidate changes; empty unless real servers can follow in all of them.
  private func changes(by candidate: Int, in decision: Decision) -> [(tier: String, setup: ServerSetup)] {
    guard let new = files[decision.name(candidate)]?.scenario,
      let old = files[decision.name(decision.reference)]?.scenario
    else { return [] }
    let changed = new.cdn.tiers.filter { key, cache in
      (key != "cdn.edge" || new.cdn.edge.ownsSites)
        && old.cdn.tiers.contains {
          $0.key == key && ($0.cache.policy, $0.cache.admission) != (cache.policy, cache.admission)
        }
    }
    let setups = changed.compactMap { key, cache in ServerSetup(cache).map { (String(key.trimmingPrefix("cdn.")), $0) }
    }
    return setups.count == changed.count ? setups : []
  }

  /// - Parameter ranked: the candidates, the best first.
  private mutating func addDirectives(_ ranked: [Int], of decision: Decision) {
    let settings = decision.settings
    func otherChanges(_ candidate: Int) -> [ExperimentDesign.Setting] {
      decision.keys(thatDiffer: decision.reference, candidate).map {
        (settings.paths[$0], settings.values[candidate][$0])
      }
      .filter { setting in ![".policy", ".admission", ".forecaster"].contains(where: setting.0.hasSuffix) }
    }
    let possible = ranked.filter { !changes(by: $0, in: decision).isEmpty }
    // Today's hardware comes first.
    let candidates = possible.filter { otherChanges($0).isEmpty } + possible.filter { !otherChanges($0).isEmpty }
    guard let best = candidates.first else { return }
    var (written, names) = (Set<[String]>(), [String]())
    for candidate in candidates {
      for (tier, setup) in changes(by: candidate, in: decision)
      where written.insert([tier, "\(setup.software)"]).inserted {
        let added = configurations(setup, tier: tier, of: candidate, in: decision)
        directives += added
        if candidate == best { names.append(added.count == 1 ? added[0].name : "\(setup.software)-\(tier)-*.conf") }
      }
    }
    let servers = changes(by: best, in: decision).map { $1.words + ($0 == "edge" ? "" : " at the \($0) tier") }
    let design = (servers + otherChanges(best).map { SettingWords.setting($0.path, $0.value) }).joined(separator: ", ")
    let saving = Self.saving(of: best, in: decision)
    var text =
      saving > 0
      ? "\(design) saves \(decision.candidates.currency.text(saving)) a year"
      : "no compared setting saves money: \(design) costs \(saving < 0 ? "\(decision.candidates.currency.text(-saving)) a year more" : "the same")"
    if let upgrade = decision.upgrades[best] { text += ", after adding \(upgrade.items)" }
    if let objection = decision.objections[best] { text += ", and is \(Objection.kinds(of: [objection]))" }
    if !decision.assumptions.isEmpty { text += ", with \(SettingWords.list(decision.assumptions))" }
    steps.append(
      Step(decision: decision, candidate: best, fact: Fact("Configure", "\(text) (\(names.joined(separator: ", ")))")))
  }

  /// A file for each disk size that the servers of a tier have.
  private func configurations(_ setup: ServerSetup, tier: String, of candidate: Int, in decision: Decision)
    -> [(name: String, text: String)]
  {
    guard let file = files[decision.name(candidate)] else { return [] }
    var whole = file.scenario
    whole.scale.fraction = 1
    let servers = Topology(whole).links.filter { $0.kind.rawValue == tier }.compactMap { link in
      link.cache.map { (name: link.name, bytes: $0.diskBytes / Int64($0.servers)) }
    }.filter { $0.bytes > 0 }
    let figures = MetricSummary(decision.candidates.configurations[candidate].replications)
    let counted = servers.compactMap { server in
      figures.mean(Metrics.nginx.names, entity: server.name).map { (bytes: server.bytes, names: $0) }
    }
    // An LRU holds only the names of its files, and none of these is much smaller than a segment of the lowest rung.
    let catalog = file.catalog
    let smallest = max(4_096, (catalog.encode(ofTitle: 0).meanRates.min() ?? 0) / 8 * catalog.meanSegmentSeconds)
    let namesPerByte = counted.map { $0.names / Double($0.bytes) }.max() ?? 1 / smallest
    let mostNames = Double(catalog.segmentCount) * (1 + catalog.requestsPerAudioObject)
    let sizes = servers.map(\.bytes).withoutRepeats
    return sizes.map { bytes in
      let names = counted.filter { $0.bytes == bytes }.map(\.names).max() ?? namesPerByte * Double(bytes)
      let places = servers.filter { $0.bytes == bytes }.map(\.name)
      let listed = places.count > 3 && sizes.count == 1 ? ["all \(places.count) \(tier) caches"] : places
      let size = Quantity.text(baseUnits: bytes, .byteSize)
      let lines =
        ["# \(setup.words), for each server with \(size) at:"] + listed.map { "#   \(Self.comment($0))" }
        + setup.directives(diskBytes: bytes, names: min(names, mostNames))
      return (
        "\(setup.software)-\(tier)\(sizes.count == 1 ? "" : "-\(size)").conf", lines.joined(separator: "\n") + "\n"
      )
    }
  }

  /// A name that can neither end its comment nor look like a directive.
  private static func comment(_ name: String) -> String {
    name.unicodeScalars.prefix(100).map {
      $0.properties.isAlphabetic || "0123456789-.".unicodeScalars.contains($0) ? "\($0)" : "_"
    }
    .joined()
  }
}
