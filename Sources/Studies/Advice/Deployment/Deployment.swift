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
    /// `false` if the candidate's saving needs more than the step.
    var hasSaving = true

    var saving: Double { hasSaving ? Deployment.saving(of: candidate, in: decision) : .nan }
  }

  static let label = "Configure"
  private static let fileName = schema.fileName

  package static let schema = TableSchema(
    "deploy", "how to get a design on real cache servers and players",
    notes: "It is written if server settings, placement or players are compared.", fields: columns.flatMap(\.fields))

  private static var columns: [RecordColumn<Step>] {
    [
      .text("step", "The label of the line in the summary.") { $0.fact.label },
      .text("configuration", "The design.") { $0.decision.name($0.candidate) },
      .number("saving_per_year", "Its saving, from the same runs as ranking.csv.") { $0.saving },
      .text("text", "The line of the summary.") { $0.fact.text },
    ]
  }

  private var steps: [Step] = []
  private var directives: [(name: String, text: String)] = []
  private var plan: PlacementPlan?
  private var files: [String: ScenarioFile] = [:]
  /// The scenario as the user gave it.
  private var original: ScenarioFile?

  /// Nothing to deploy.
  package init() {}

  /// Of several decisions, it takes the one with the scenario's own assumptions, or else the first.
  ///
  /// - Throws: `Interrupted`.
  package init(
    _ choices: RankedChoices, of configurations: [Configuration], original: ScenarioFile?,
    isPlanRequested: Bool, previousPlan: PreviousPlan?
  ) throws {
    let own = choices.decisions.first { $0.members.contains(choices.results.own ?? -1) }
    guard let decision = own ?? choices.decisions.first else { return }
    let references = original.map { UnchangedScenario.all($0, among: configurations) } ?? []
    for design in references.map(\.configuration) + configurations { files[design.name] = design.file }
    let ranked = choices.rows.compactMap { row in
      decision.runs.indices.first { decision.name($0) == choices.designs[row.design].name }
    }
    self.original = original
    addDirectives(ranked, of: decision)
    addPlayerSettings(of: decision)
    for candidate in ranked where plan == nil {
      plan = try files[decision.name(candidate)].flatMap {
        try PlacementPlan($0, isRequested: isPlanRequested, previous: previousPlan)
      }
      guard var fact = plan?.fact else { continue }
      if candidate != decision.winner { fact.text += " (\(choices.subject([decision.name(candidate)])))" }
      steps.append(Step(decision: decision, candidate: candidate, fact: fact))
    }
  }

  /// The lines of the result; a configuration that costs more than today's, or saves next to nothing, is only on the page.
  package var facts: [Fact] {
    steps.filter {
      $0.fact.label == PlacementPlan.label || $0.saving == 0 || !($0.saving < 12 * $0.decision.negligibleSaving)
    }.map(\.fact).filter { $0.label != PlayerSetup.label }
  }

  /// The lines with which a comparison of players ends.
  var playerFacts: [Fact] { steps.map(\.fact).filter { $0.label == PlayerSetup.label } }

  private mutating func addPlayerSettings(of decision: Decision) {
    guard decision.candidates.variedPaths.contains(where: { $0.hasPrefix("player") }), decision.runs.count > 1,
      let winner = Recommendation(decision: decision).winner, let file = files[decision.name(winner)]
    else { return }
    steps += PlayerSetup.facts(of: file).map { Step(decision: decision, candidate: winner, fact: $0) }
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

  /// Whether a setting is about the cache key or a lifetime.
  private static func isLeftToUser(_ path: String) -> Bool {
    [".session_keys", ".ttl", ".stale_"].contains { path.contains($0) }
  }

  /// The design that a candidate's active lines give, which has today's key and lifetimes; `nil` if it was not run.
  ///
  /// - Parameter dropped: what the user also takes out of the key.
  private func deployed(
    _ candidate: Int, without dropped: [WritableKeyPath<SessionKeySettings, Double>] = [], in decision: Decision
  ) -> Int? {
    var wanted = keys(of: decision.reference, in: decision)
    for part in dropped { wanted[keyPath: part] = 0 }
    func lifetimes(_ design: Int) -> [[SimDuration]] {
      let tiers = files[decision.name(design)]?.scenario.cdn.tiers ?? []
      return tiers.map { [$1.timeToLive, $1.staleWhileRevalidate, $1.staleIfError] }
    }
    return decision.runs.indices.first { other in
      decision.keys(thatDiffer: other, candidate).allSatisfy { Self.isLeftToUser(decision.settings.paths[$0]) }
        && keys(of: other, in: decision) == wanted
        && zip(lifetimes(other), lifetimes(decision.reference)).allSatisfy(==)
    }
  }

  private typealias KeyGain = (design: Int, words: String)

  /// What a key without CMCD adds to a candidate's active lines, and then one without tokens, as far as they were run.
  private func keyGains(of candidate: Int, in decision: Decision) -> (cmcd: KeyGain?, tokens: KeyGain?) {
    func gain(from old: Int?, to new: Int?) -> KeyGain? {
      guard let old, let new, old != new else { return nil }
      let gain = Self.saving(of: new, in: decision) - Self.saving(of: old, in: decision)
      let verb = (gain < 0 ? "costs" : "saves") + (old == decision.reference ? "" : " another")
      return (new, "\(verb) \(decision.candidates.currency.text(abs(gain))) a year")
    }
    let (active, cmcd) = (deployed(candidate, in: decision), deployed(candidate, without: [\.cmcd], in: decision))
    let both = gain(from: cmcd ?? active, to: deployed(candidate, without: [\.cmcd, \.token], in: decision))
    let tokens = both ?? gain(from: active, to: deployed(candidate, without: [\.token], in: decision))
    return (gain(from: active, to: cmcd), tokens)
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
              || $0.cache.refetches && cache.revalidates || cache.sessionKeys.share < $0.cache.sessionKeys.share)
        }
    }
    let setups = changed.compactMap { key, cache in ServerSetup(cache).map { (String(key.trimmingPrefix("cdn.")), $0) }
    }
    return setups.count == changed.count ? setups : []
  }

  /// Whether the user has stated that a candidate may keep copies for longer.
  private func mayWrite(_ candidate: Int, in decision: Decision) -> Bool {
    [original, files[decision.name(candidate)]].allSatisfy { $0.map(AccessRule.isMet) == true }
  }

  /// - Parameter ranked: the candidates, the best first.
  private mutating func addDirectives(_ ranked: [Int], of decision: Decision) {
    let settings = decision.settings
    func otherChanges(_ candidate: Int) -> [ExperimentDesign.Setting] {
      decision.keys(thatDiffer: decision.reference, candidate).map {
        (settings.paths[$0], settings.values[candidate][$0])
      }
      .filter { path, _ in
        !Self.isLeftToUser(path)
          && ![".policy", ".admission", ".forecaster", ".revalidate"].contains(where: path.hasSuffix)
      }
    }
    let changing = ranked.filter { !changes(by: $0, in: decision).isEmpty }
    let today = files[decision.name(decision.reference)]?.scenario.cdn.tiers ?? []
    // LRU is the default, and says nothing about the software.
    let ownSoftware = today.filter { $0.cache.policy != "lru" }.compactMap { ServerSetup($0.cache)?.software }
    // Today's hardware comes first, then a saving with today's software, then the rank of the active lines.
    func distance(_ candidate: Int) -> (Int, Int) {
      let active = deployed(candidate, in: decision) ?? candidate
      let isOwn = changes(by: candidate, in: decision).allSatisfy { ownSoftware.contains($0.setup.software) }
      let saves = Self.saving(of: active, in: decision) > 0
      return (
        (otherChanges(candidate).isEmpty ? 0 : 2) + (isOwn && saves ? 0 : 1), ranked.firstIndex(of: active) ?? .max
      )
    }
    // Lines that were run only with another key or lifetime may do harm with today's.
    let measured = changing.filter { deployed($0, in: decision) != nil }
    let candidates = (measured.isEmpty ? changing : measured).map { ($0, distance($0)) }.sorted { $0.1 < $1.1 }.map(\.0)
    guard let best = candidates.first else { return }
    let isWithheld = !mayWrite(best, in: decision)
    var (written, names) = (Set<[String]>(), [String]())
    for candidate in candidates where !isWithheld && mayWrite(candidate, in: decision) {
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
    let setups = changes(by: best, in: decision)
    let servers = setups.map { $1.words + ($0 == "edge" ? "" : " at the \($0) tier") }
    let new = files[decision.name(best)]?.scenario.cdn.tiers ?? []
    let cures = zip(today, new).contains { $0.cache.refetches && $1.cache.revalidates } ? ["revalidation"] : []
    let active = deployed(best, in: decision) ?? best
    let design = (servers + cures + otherChanges(best).map { SettingWords.setting($0.path, $0.value) }).joined(
      separator: ", ")
    let saving = Self.saving(of: active, in: decision)
    var text =
      saving > 0
      ? "\(design) saves \(decision.candidates.currency.text(saving)) a year"
      : "no compared setting saves money: \(design) costs \(saving < 0 ? "\(decision.candidates.currency.text(-saving)) a year more" : "the same")"
    if measured.isEmpty {
      text = "\(design) has an unknown saving, because it was not run with today's key and lifetime"
    }
    if let upgrade = decision.upgrades[active] { text += ", after adding \(upgrade.items)" }
    if let objection = decision.objections[active] { text += ", and is \(Objection.kinds(of: [objection]))" }
    if !decision.assumptions.isEmpty { text += ", with \(SettingWords.list(decision.assumptions))" }
    if keys(of: decision.reference, in: decision).token > 0, setups.contains(where: \.setup.delaysStoring) {
      text += "; caution: \(ServerSetup.tokenCaution)"
    } else if setups.contains(where: { $0.setup.minUses > 1 }) {
      text += "; \(ServerSetup.slowOriginCaution)"
    }
    text += isWithheld ? "; \(AccessRule.remedy(for: original))" : " (\(names.joined(separator: ", ")))"
    let storesNothing = setups.allSatisfy { tier, _ in
      files[decision.name(best)].map { ServerDisk.all(ofTier: tier, in: $0).isEmpty } == true
    }
    let keepsSettings = active == decision.reference
    if keepsSettings {
      text = "keep your settings"
      if keys(of: active, in: decision).share > 0 { text += " while the cache key stays as it is" }
      directives = []
    }
    if storesNothing { text = "no directive helps a cache that stores nothing (its disk is 0 in the scenario)" }
    let hasSaving = keepsSettings || !measured.isEmpty
    steps.append(Step(decision: decision, candidate: active, fact: Fact(Self.label, text), hasSaving: hasSaving))
    let gains = keyGains(of: keepsSettings ? active : best, in: decision)
    var conditions = "but only use it if the edge checks access itself and responses do not differ by request headers"
    for case (let label, let part, let gain?) in [("CMCD", "it", gains.cmcd), ("Tokens", "them", gains.tokens)] {
      let fact = Fact(label, "a cache key without \(part) \(gain.words), \(conditions)")
      steps.append(Step(decision: decision, candidate: gain.design, fact: fact))
      if facts.last?.label == label { conditions = "on the same conditions" }
    }
  }

  /// A file for each disk size that the servers of a tier have.
  private func configurations(_ setup: ServerSetup, tier: String, of candidate: Int, in decision: Decision)
    -> [(name: String, text: String)]
  {
    guard let file = files[decision.name(candidate)] else { return [] }
    let servers = ServerDisk.all(ofTier: tier, in: file)
    // Keys of sessions take names too, but a cache that they leave nearly without hits loses nothing to a small key zone.
    let keepsHits = keys(of: decision.reference, in: decision).share <= 0.8
    let sized = keepsHits ? deployed(candidate, in: decision) ?? candidate : candidate
    let figures = MetricSummary(decision.candidates.configurations[sized].replications)
    let counted = servers.compactMap { server in
      figures.mean(Metrics.nginx.names, entity: server.name).map { (bytes: server.disk.bytes, names: $0) }
    }
    // An LRU holds only the names of its files, and none of these is much smaller than a segment of the lowest rung.
    let catalog = file.catalog
    let smallest = max(4_096, (catalog.encode(ofTitle: 0).meanRates.min() ?? 0) / 8 * catalog.meanSegmentSeconds)
    let namesPerByte = counted.map { $0.names / Double($0.bytes) }.max() ?? 1 / smallest
    let mostNames =
      keys(of: sized, in: decision).share > 0
      ? .infinity : Double(catalog.segmentCount) * (1 + catalog.requestsPerAudioObject)
    let sizes = servers.map(\.disk).withoutRepeats
    let old = files[decision.name(decision.reference)]?.scenario.cdn.tiers.first { $0.key == "cdn.\(tier)" }?.cache
    let gains = keyGains(of: candidate, in: decision)
    let today = ServerSetup.Today(
      keys: old?.sessionKeys ?? SessionKeySettings(), minUses: old.flatMap(ServerSetup.init)?.minUses ?? 1,
      gains: (gains.cmcd?.words, gains.tokens?.words))
    let saves = deployed(candidate, in: decision).map { Self.saving(of: $0, in: decision) > 0 } == true
    let cautions =
      (saves ? [] : ["# The comparison showed no saving for the active lines."])
      + setup.cautions
    return sizes.flatMap { disk in
      let names = counted.filter { $0.bytes == disk.bytes }.map(\.names).max() ?? namesPerByte * Double(disk.bytes)
      let places = servers.filter { $0.disk == disk }.map(\.name)
      let listed = places.count > 3 && sizes.count == 1 ? ["all \(places.count) \(tier) caches"] : places
      let size = Quantity.text(baseUnits: disk.bytes, .byteSize)
      let heading =
        ["# \(setup.words), for each server with \(size) at:"] + listed.map { "#   \(Self.comment($0))" }
      let stem = "\(setup.software)-\(tier)\(sizes.count == 1 ? "" : "-\(disk.name)")"
      return setup.directives(disk: disk, names: min(names, mostNames), today: today).map {
        ("\(stem)\($0.ending).conf", (heading + disk.cautions + cautions + $0.lines).joined(separator: "\n") + "\n")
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
