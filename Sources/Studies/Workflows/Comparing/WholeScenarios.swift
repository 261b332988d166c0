import Advice
import Platform
package import Runs
package import ScenarioFiles
import Scenarios
import TextFormats

extension CompareStudy {
  /// Every combination of the variations in each scenario; with several scenarios, a name begins with that of the file.
  ///
  /// It warns if the scenarios differ in assumptions other than prices, since a smaller audience is no saving.
  package static func configurations(
    of files: [ScenarioFile], varying variations: [ExperimentDesign.Variation]
  ) throws -> [Configuration] {
    if files.count == 1, !variations.isEmpty, variations.allSatisfy({ $0.values.count == 1 }) {
      return try sharingRates(besideToday(variants(of: files[0], varying: variations, design: .grid)[0], files[0]))
    }
    guard files.count > 1 else { return try configurations(of: files[0], varying: variations) }
    let short = files.map { String($0.path.split(separator: "/").last ?? "") }
    let names = Set(short).count == files.count ? short : files.map(\.path)
    let variants = try files.map { try Self.variants(of: $0, varying: variations, design: .grid) }
    let first = variants[0][0].file.scenario
    for (name, file) in zip(names, variants.map(\.[0].file)).dropFirst() {
      guard file.scenario.kind == first.kind else {
        throw InputError(InputPlace(source: file.path, path: "kind"), "a cluster cannot be compared with a platform")
      }
      let keys = first.keys(thatDifferFrom: file.scenario).filter {
        ScenarioKey($0).role == .assumption || $0 == "live"
      }
      .filter { key in [first, file.scenario].allSatisfy { matters(key, in: $0) } }
      guard !keys.isEmpty else { continue }
      WarningLog.post(
        RunWarning(
          RunWarning.unlikeAssumptions,
          "\(name) and \(names[0]) assume different \(keys.joined(separator: ", ")), so the saving is not only that of "
            + "the design (give both the same values)"))
    }
    return try sharingRates(
      zip(names, variants).flatMap { name, variants in
        variants.map { Configuration([("", name)] + $0.settings, file: $0.file) }
      })
  }

  /// Some single designs, and then the rest of a grid.
  package static func configurations(
    of file: ScenarioFile, rows: [[ExperimentDesign.Setting]], varying variations: [ExperimentDesign.Variation]
  ) throws -> [Configuration] {
    let grids = rows.map { $0.map { (path: $0.path, values: [$0.value]) } } + [variations]
    let all = try grids.flatMap { try variants(of: file, varying: $0, design: .grid) }
    var names: Set<String> = []
    return try sharingRates(all.filter { names.insert($0.name).inserted })
  }

  /// The unchanged scenario, and then a single design.
  private static func besideToday(_ design: Configuration, _ original: ScenarioFile) throws -> [Configuration] {
    guard !design.file.equals(original) else {
      throw InputError(
        InputPlace(source: "--vary \(design.name)"), "there is nothing to compare: the scenario has no other value",
        suggestion: "give another value, or several with commas between them")
    }
    let values = Scenario.settings.resolved(original.scenario)
    let settings = design.settings.map { path, new -> ExperimentDesign.Setting in
      let isHidden = path == "player.abr" && !original.scenario.player.mix.isEmpty
      let old = isHidden ? nil : UnchangedScenario.text(at: path, in: values)
      return (path, old.flatMap { $0 == new && design.settings.count == 1 ? nil : $0 } ?? UnchangedScenario.placeholder)
    }
    return [Configuration(settings, file: original), design]
  }

  /// An assumption about caches is no difference from a design that has none, or on which it has no effect.
  private static func matters(_ key: String, in scenario: Scenario) -> Bool {
    guard key.hasPrefix("cdn.") else { return true }
    return scenario.cdn.edge.ownsSites && !UnusedKeys(scenario).all.contains { (key + ".").hasPrefix($0.key + ".") }
  }
}

extension Scenario {
  /// The keys other than prices and labels in which two scenarios differ.
  func keys(thatDifferFrom other: Scenario) -> [String] {
    Self.differences(
      Self.settings.resolved(withoutChosenWarmUp), Self.settings.resolved(other.withoutChosenWarmUp), at: "")
  }

  private static func differences(_ one: JSONValue, _ other: JSONValue, at path: String) -> [String] {
    guard one != other,
      !["name", "description", "output", "vary", "replications", "today", "cdn.prices", "cdn.capacity"].contains(path)
    else {
      return []
    }
    switch (one, other) {
    case (.object(let members), .object):
      return members.flatMap {
        differences($0.value, other[$0.key] ?? .null, at: path.isEmpty ? $0.key : "\(path).\($0.key)")
      }
    case (.array(let items), .array(let others)) where path == "live":
      guard items.count == others.count else { return [path] }
      return items.indices.flatMap { differences(items[$0], others[$0], at: "\(path).\($0)") }
    default: return [path]
    }
  }
}

extension RunWarning {
  static let unlikeAssumptions = "unlike-assumptions"
}
