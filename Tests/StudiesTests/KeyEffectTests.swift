import CDNModel
import Foundation
import Platform
@testable import AdaptivePlayers
@testable import PlayerModel
import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import Findings
@testable import ScenarioFiles
@testable import SelfChecks
@testable import ResultRows

/// Every scenario key changes a result, as Tests/Fixtures/key-effects/table.txt says.
@Suite("Every key has an effect")
struct KeyEffectTests {
  private static let folder = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .appending(path: "Fixtures/key-effects").path

  private static func lines(of name: String) -> [String] {
    let text = (try? String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8)) ?? ""
    return text.split(separator: "\n").map(String.init).filter { !$0.hasPrefix("#") }
  }

  private static func split(_ text: String, at separator: String) -> [String] {
    text.components(separatedBy: separator).map { $0.trimmingCharacters(in: .whitespaces) }
  }

  /// Takes the lowest quality.
  private final class LowestModel: BitrateModel {
    func choose(_ features: UnsafeBufferPointer<Float>, among count: Int) -> Int { 0 }
  }

  /// Stand-ins for the learned models, of which the table changes only the inference time.
  private static let models: Void = {
    for precision in ["w8a8", "fp32"] {
      _ = BitrateModels.share(LowestModel(), as: "key-effects", precision: precision)
      LearnedForecasters.share(as: "key-effects", precision: precision) { _ in LastWindowForecaster() }
    }
  }()

  /// A line of the table.
  struct Entry: CustomTestStringConvertible, Sendable {
    let fields: [String]
    var key: String { fields[0] }
    var testDescription: String { key }
  }

  private static let table = lines(of: "table.txt").map { split($0, at: " | ") }
  private static let entries = table.filter { $0.count == 4 }.map(Entry.init)

  /// The overrides of a list of assignments and names of set-ups.
  private static func overrides(_ list: String) throws -> [ScenarioOverride] {
    try split(list, at: ";").filter { !$0.isEmpty && $0 != "-" }.flatMap { item in
      guard let sign = item.firstIndex(of: "=") else {
        return try overrides(#require(table.first { $0[0] == "setup \(item)" }, "no set-up \(item)")[1])
      }
      let value = item[sign...].dropFirst()
      return [ScenarioOverride(path: String(item[..<sign]), value: String(value), origin: "--set \(item)")]
    }
  }

  @Test("changing a key changes the result that the table names, in its direction", .long, arguments: entries)
  func slowTierEffect(entry: Entry) throws {
    _ = Self.models
    // The first tier of a price list begins at zero.
    let path = entry.key.replacing("per_gb[].above", with: "per_gb[1].above").replacing(/\[[a-z-]*\]/, with: "[0]")
    let expectation = Self.split(entry.fields[3], at: " ")
    let (name, direction) = (Self.split(expectation[0], at: "@"), expectation[1])
    let values = try Self.split(entry.fields[2], at: " -> ").map { value in
      let file = try ScenarioFile(
        path: "\(Self.folder)/base.json", overrides: Self.overrides("\(entry.fields[1]); \(path)=\(value)"))
      // The key matters here, so no run may say otherwise.
      let unused = UnusedKeys(file.scenario).all.map(\.key)
      func run(withBill: Bool) throws -> (results: PlatformResults, row: MetricRow?) {
        var file = file
        file.purpose.isCutShort = !withBill
        let results = try file.run(RunIdentity(seed: 1), jobs: 1)
        let row = results.summary.first { row in
          [row.metric, "\(row.component).\(row.metric)"].contains(name[0])
            && row.entity == (name.count > 1 ? name[1] : "all")
        }
        return (results, row)
      }
      // The days of the bill take longer than the run itself.
      var (results, row) = try run(withBill: false)
      if row == nil || row?.component == "cost" || name[0].contains("month") {
        (results, row) = try run(withBill: true)
      }
      let value = name[0] == "cmcd_rows" ? Double(results.requests?.count ?? 0) : row?.value ?? 0
      return (value: value.isNaN ? 0 : value, isUnused: unused.contains { (path + ".").hasPrefix($0 + ".") })
    }
    let (before, after) = (values[0].value, values[1].value)
    let change = (after - before) / max(abs(before), abs(after), 1e-12)
    let seen = change > 0.005 ? "up" : change < -0.005 ? "down" : "same"
    #expect(seen == direction || direction == "changes" && seen != "same", "\(name[0]): \(before) to \(after)")
    #expect(values.contains { !$0.isUnused }, "the run says that it has no effect")
  }

  @Test("each key is in the table, recurs in a group that is, or is listed as untested")
  func coverage() {
    let keys = Scenario.settings.leafPaths
    // These change a written file and no metric, so RealServerAdviceTests shows their effect.
    let inFiles = ["cdn.edge.session_keys.content_parameters", "cdn.edge.signed_links", "viewers.record.date"]
    let tested = Set(Self.entries.map(\.key) + inFiles)
    let untested = Set(Self.lines(of: "untested.txt"))
    let groups = Self.table.filter { $0[0].hasPrefix("like ") }.flatMap { line in
      Self.split(line[1], at: " ").map { (group: $0, model: String(line[0].dropFirst(5))) }
    }
    func recurs(_ key: String) -> Bool {
      groups.contains { group, model in
        key.hasPrefix(group + ".") && tested.contains(model + key.dropFirst(group.count))
          && tested.contains { $0.hasPrefix(group + ".") }
      }
    }
    let missing = keys.filter { !tested.contains($0) && !recurs($0) && !untested.contains($0) }
    #expect(missing.isEmpty, "no entry for: \(missing.joined(separator: " "))")
    #expect(tested.union(untested).subtracting(keys).sorted() == [], "these are no keys")
    let required = ["cdn", "network", "player", "viewers", "live", "failures", "actions"]
    #expect(untested.filter { required.contains(String($0.prefix { $0.isLetter })) }.sorted() == [])
  }

  @Test("an override is reported only if it matters in no configuration")
  func unusedOverrides() throws {
    func warnings(_ configurations: String...) throws -> [String] {
      ScenarioFile.warningsOfUnusedOverrides(
        in: try configurations.map { try ScenarioFile(path: "\(Self.folder)/base.json", overrides: Self.overrides($0)) }
      )
    }
    let steering = "cdn.steering.above=0.5; cdn.edge.sites="
    #expect(
      try warnings(steering + "1") == [
        "cdn.steering (--set cdn.steering.above=0.5) has no effect: there is no second site to steer to"
      ])
    #expect(try warnings(steering + "1", steering + "3") == [])
    #expect(try warnings("cdn.edge.stale_if_error=1h", "cdn.edge.stale_if_error=2h").count == 1)
    #expect(try warnings("cdn.edge.disk=1GB") == [])
  }

  @Test("the relations notice a result that changes, and one outside its range")
  func relationsFail() throws {
    let file = try ScenarioFile(path: "\(Self.folder)/base.json")
    let results = try file.run(RunIdentity(seed: 1), jobs: 1)
    let other = try file.with(Self.overrides("player.buffer=10s")).run(RunIdentity(seed: 1), jobs: 1)
    #expect(SwarmRelations.difference(between: results, and: results) == nil)
    #expect(SwarmRelations.difference(between: results, and: other) != nil)
    #expect(results.valueOutOfRange(topBitrateKbps: 500)?.hasPrefix("mean_bitrate_kbps of all is") == true)
  }
}
