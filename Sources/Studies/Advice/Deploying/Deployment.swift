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
    _ choices: RankedChoices, of configurations: [Configuration], original: ScenarioFile?, isPlanRequested: Bool,
    previousPlan: PreviousPlan?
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
      plan = try files[decision.name(candidate)].flatMap {
        try PlacementPlan($0, isRequested: isPlanRequested, previous: previousPlan)
      }
      guard var fact = plan?.fact else { continue }
      if dropsTokens(candidate, in: decision), !fact.text.hasSuffix(PlacementPlan.tokenCondition) {
        fact.text += "; " + PlacementPlan.tokenCondition
      }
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

  private func keys(of candidate: Int, in decision: Decision) -> SessionKeySettings {
    files[decision.name(candidate)]?.scenario.cdn.edge.cache.sessionKeys ?? SessionKeySettings()
  }

  private func dropsTokens(_ candidate: Int, in decision: Decision) -> Bool {
    keys(of: candidate, in: decision).token < keys(of: decision.reference, in: decision).token
  }

  /// The same design with today's tokens in its cache key, which is what the active lines give; `nil` if it was not run.
  private func keepingTokens(_ candidate: Int, in decision: Decision) -> Int? {
    guard dropsTokens(candidate, in: decision) else { return candidate }
    return decision.runs.indices.first { other in
      !dropsTokens(other, in: decision)
        && decision.keys(thatDiffer: other, candidate).map { decision.settings.paths[$0] } == [
          SessionKeySettings.tokenPath
        ]
    }
  }

  /// What a candidate gains by a key without tokens, in words.
  private func tokenGain(of candidate: Int, in decision: Decision) -> String {
    guard let active = keepingTokens(candidate, in: decision) else { return "is needed for this design" }
    guard active != candidate else {
      return "lets those sessions hit; 'simrun compare' without --vary gives its saving"
    }
    let gain = Self.saving(of: candidate, in: decision) - Self.saving(of: active, in: decision)
    return "\(gain < 0 ? "costs" : "saves") another \(decision.candidates.currency.text(abs(gain))) a year"
  }

  /// The tiers whose policy, admission, revalidation or cache key a candidate changes; empty unless real servers can follow in all of them.
  private func changes(by candidate: Int, in decision: Decision) -> [(tier: String, setup: ServerSetup)] {
    guard let new = files[decision.name(candidate)]?.scenario,
      let old = files[decision.name(decision.reference)]?.scenario
    else { return [] }
    let changed = new.cdn.tiers.filter { key, cache in
      (key != "cdn.edge" || new.cdn.edge.ownsSites)
        && old.cdn.tiers.contains {
          $0.key == key
            && (($0.cache.policy, $0.cache.admission) != (cache.policy, cache.admission)
              || !ServerSetup.cures(from: $0.cache, to: cache).isEmpty
              || cache.sessionKeys.token < $0.cache.sessionKeys.token)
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
      .filter { setting in
        ![".policy", ".admission", ".forecaster", ".revalidate", ".cmcd", ".token"].contains(where: setting.0.hasSuffix)
      }
    }
    let possible = ranked.filter {
      !changes(by: $0, in: decision).isEmpty && decision.objections[$0]?.has(.prefill) != true
    }
    let today = files[decision.name(decision.reference)]?.scenario.cdn.tiers ?? []
    // LRU is the default, and says nothing about the software.
    let ownSoftware = today.filter { $0.cache.policy != "lru" }.compactMap { ServerSetup($0.cache)?.software }
    // Today's hardware comes first, then a design whose active lines were run, then a saving with today's software.
    func distance(_ candidate: Int) -> Int {
      let isOwn = changes(by: candidate, in: decision).allSatisfy { ownSoftware.contains($0.setup.software) }
      return (otherChanges(candidate).isEmpty ? 0 : 4) + (keepingTokens(candidate, in: decision) == nil ? 2 : 0)
        + (isOwn && Self.saving(of: candidate, in: decision) > 0 ? 0 : 1)
    }
    let candidates = possible.map { ($0, distance($0)) }.sorted { $0.1 < $1.1 }.map { candidate, _ in
      // The same files give a design with and without tokens, and name the saving of both.
      possible.first { $0 != candidate && keepingTokens($0, in: decision) == candidate } ?? candidate
    }
    guard let best = candidates.first else { return }
    var (written, names) = (Set<[String]>(), [String]())
    for candidate in candidates {
      for (tier, setup) in changes(by: candidate, in: decision)
      where written.insert([tier, "\(setup.software)"]).inserted {
        let added = configurations(setup, tier: tier, of: candidate, in: decision)
        directives += added
        if candidate == best {
          let stem = "\(setup.software)-\(tier)"
          let includes = added.count > 1 ? ", -http.conf, -location.conf" : ""
          names.append(added.first?.name == "\(stem).conf" ? "\(stem).conf\(includes)" : "\(stem)-*.conf")
        }
      }
    }
    let servers = changes(by: best, in: decision).map { $1.words + ($0 == "edge" ? "" : " at the \($0) tier") }
    let new = files[decision.name(best)]?.scenario.cdn.tiers ?? []
    let cures = zip(today, new).flatMap { ServerSetup.cures(from: $0.cache, to: $1.cache) }.withoutRepeats
    let active = keepingTokens(best, in: decision) ?? best
    let design = (servers + cures + otherChanges(best).map { SettingWords.setting($0.path, $0.value) }).joined(
      separator: ", ")
    let saving = Self.saving(of: active, in: decision)
    var text =
      saving > 0
      ? "\(design) saves \(decision.candidates.currency.text(saving)) a year"
      : "no compared setting saves money: \(design) costs \(saving < 0 ? "\(decision.candidates.currency.text(-saving)) a year more" : "the same")"
    if active != best, saving <= 0 { text = "\(design) saves nothing while the cache key has tokens" }
    if let upgrade = decision.upgrades[active] { text += ", after adding \(upgrade.items)" }
    if let objection = decision.objections[active] { text += ", and is \(Objection.kinds(of: [objection]))" }
    if !decision.assumptions.isEmpty { text += ", with \(SettingWords.list(decision.assumptions))" }
    steps.append(
      Step(decision: decision, candidate: active, fact: Fact("Configure", "\(text) (\(names.joined(separator: ", ")))"))
    )
    guard dropsTokens(best, in: decision) else { return }
    let tokens =
      "a cache key without them \(tokenGain(of: best, in: decision)), but the edge must check them first, so that line is commented out"
    steps.append(Step(decision: decision, candidate: best, fact: Fact("Tokens", tokens)))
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
    // Tokens take names too, but a cache that they leave nearly without hits has nothing to lose to a small key zone.
    let keepsHits = keys(of: decision.reference, in: decision).token <= 0.8
    let sized = keepsHits ? keepingTokens(candidate, in: decision) ?? candidate : candidate
    let figures = MetricSummary(decision.candidates.configurations[sized].replications)
    let counted = servers.compactMap { server in
      figures.mean(Metrics.nginx.names, entity: server.name).map { (bytes: server.bytes, names: $0) }
    }
    // An LRU holds only the names of its files, and none of these is much smaller than a segment of the lowest rung.
    let catalog = file.catalog
    let smallest = max(4_096, (catalog.encode(ofTitle: 0).meanRates.min() ?? 0) / 8 * catalog.meanSegmentSeconds)
    let namesPerByte = counted.map { $0.names / Double($0.bytes) }.max() ?? 1 / smallest
    let mostNames =
      keys(of: sized, in: decision).share > 0
      ? .infinity : Double(catalog.segmentCount) * (1 + catalog.requestsPerAudioObject)
    let sizes = servers.map(\.bytes).withoutRepeats
    var today = ServerSetup.Today(tokenGain: tokenGain(of: candidate, in: decision))
    if tier == "edge" {
      today.keys = keys(of: decision.reference, in: decision)
      today.isRecognised = file.scenario.cdn.edge.logMismatch == 0
    }
    return sizes.flatMap { bytes in
      let names = counted.filter { $0.bytes == bytes }.map(\.names).max() ?? namesPerByte * Double(bytes)
      let places = servers.filter { $0.bytes == bytes }.map(\.name)
      let listed = places.count > 3 && sizes.count == 1 ? ["all \(places.count) \(tier) caches"] : places
      let size = Quantity.text(baseUnits: bytes, .byteSize)
      let heading =
        ["# \(setup.words), for each server with \(size) at:"] + listed.map { "#   \(Self.comment($0))" }
      let stem = "\(setup.software)-\(tier)\(sizes.count == 1 ? "" : "-\(size)")"
      return setup.directives(diskBytes: bytes, names: min(names, mostNames), today: today).map {
        ("\(stem)\($0.ending).conf", (heading + $0.lines).joined(separator: "\n") + "\n")
      }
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
