import Foundation
import Platform
@testable import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import Findings
@testable import Runs
@testable import ScenarioFiles
@testable import Studies
@testable import ResultRows
@testable import RunResults

@Suite("Overrides and omitted keys")
struct OverrideTests {
  private static let path = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .appending(path: "Fixtures/key-effects/base.json").path

  private static func file(_ text: JSONValue, _ settings: [(String, String)] = []) throws -> ScenarioFile {
    try ScenarioFile(
      JSONText(parsing: text.text(), source: path),
      overrides: settings.map { ScenarioOverride(path: $0, value: $1, origin: "--set \($0)=\($1)") })
  }

  private static func short() throws -> JSONValue { try JSONText(readingFile: path).root.value }

  /// What `--dry-run` prints.
  private static func copy(of file: ScenarioFile) throws -> JSONValue {
    try JSONText(parsing: file.resolvedText, source: "copy").root.value
  }

  private static func shortWithPrices(_ prices: JSONValue) throws -> JSONValue {
    var text = try short()
    var cdn = try #require(text["cdn"])
    cdn["prices"] = prices
    text["cdn"] = cdn
    return text
  }

  /// What an editor would make of a text; `nil` removes the key.
  private static func edit(_ text: JSONValue, _ steps: ArraySlice<Substring>, to value: JSONValue?) -> JSONValue? {
    guard let step = steps.first else { return value }
    if case .array(var items) = text, let index = Int(step) {
      items[index] = edit(items[index], steps.dropFirst(), to: value) ?? .null
      return .array(items)
    }
    guard case .object(let members) = text else { return text }
    if steps.count == 1, text[String(step)] == nil, let value { return .object(members + [.init(String(step), value)]) }
    return .object(
      members.compactMap { member in
        member.key == step ? edit(member.value, steps.dropFirst(), to: value).map { .init(member.key, $0) } : member
      })
  }

  private static func steps(_ key: String) -> ArraySlice<Substring> { key.split(whereSeparator: ".[]".contains)[...] }

  /// Checks the keys below a prefix, and then those of each optional group that can be added empty.
  private func walk(_ full: Scenario, below prefix: String, base: ScenarioFile) throws -> Int {
    let short = try Self.short()
    let copy = try Self.copy(of: base)
    let whole = try Self.copy(of: base.changed { $0 = full })
    var checked = 0
    for (key, values) in Scenario.settings.alternatives(in: full) where key.hasPrefix(prefix) {
      let text = values[values.count / 2]
      let value = try JSONText(parsing: text, source: "value").root.value
      let edited = try? Self.file(Self.edit(whole, Self.steps(key), to: value) ?? .null).scenario
      let onShort = try? Self.file(short, [(key, text)]).scenario
      let onCopy = try? Self.file(copy, [(key, text)]).scenario
      let varied = try? base.with([ScenarioOverride(path: key, value: text, origin: "--vary")]).scenario
      let agrees = [onShort, onCopy, varied].map { $0 == edited }
      #expect(agrees == [true, true, true], "\(key)=\(text)")
      if edited != nil { checked += 1 }
      if case .object = value, let added = try? Self.file(short, [(key, "{}")]) {
        checked += try walk(added.scenario, below: key + ".", base: base)
      }
    }
    return checked
  }

  @Test("--set, --vary and an edit agree for every key, on a short scenario and on its full copy", .long)
  func releaseTierEveryKey() throws {
    let base = try Self.file(Self.short())
    #expect(try walk(base.scenario, below: "", base: base) > 250)
  }

  @Test(
    "the price of own delivery clears omitted prices per GB, also in a full copy",
    arguments: [
      ("edge_server", "5"), ("regional_server", "5"), ("server_month", "5"), ("peering", #"{"per_mbps": 1}"#),
    ])
  func dependentPrices(key: String, value: String) throws {
    let (base, path) = (try Self.file(Self.short()), "cdn.prices.owned.\(key)")
    let prices = try JSONText(parsing: #"{"owned": {"\#(key)": \#(value)}}"#, source: "prices").root.value
    let edited = try Self.file(Self.shortWithPrices(prices)).scenario
    #expect(try Self.file(Self.short(), [(path, value)]).scenario == edited)
    #expect(try base.with([ScenarioOverride(path: path, value: value, origin: "--vary")]).scenario == edited)
    let onCopy = try Self.file(Self.copy(of: base), [(path, value)]).scenario
    let found = [edited, onCopy].map(\.cdn.prices).map { [$0.egressPerGB, $0.midgressPerGB, $0.fillPerGB] }
    #expect(found == [[0, 0, 0], [0, 0, 0]])
  }

  @Test("a key can be set inside the short form of a group")
  func shortForms() throws {
    let scenario = try Self.file(
      Self.short(),
      [
        ("player.inference", "5ms"), ("player.inference.cases", #"[{"time": "1ms"}]"#),
        ("viewers.access[0].line", "mobile"), ("viewers.access[0].line.outages.per_hour", "2"),
      ]
    ).scenario
    #expect(scenario.player.inference.time == .milliseconds(5) && scenario.player.inference.cases.count == 1)
    #expect(scenario.viewers.access[0].line?.preset == .mobile && scenario.viewers.access[0].line?.outages != nil)
  }

  @Test("a varied key conflicts only with the options that it replaces, and only --until cuts a duration")
  func varied() throws {
    let file = try Self.file(Self.short(), [("cdn.regional", #"{"count": 1}"#), ("cdn.shield.disk", "1GB")])
    #expect(try CompareStudy.configurations(of: file, varying: [("cdn.regional.count", ["1", "2"])]).count == 2)
    #expect(throws: InputError.self) {
      try CompareStudy.configurations(of: file, varying: [("cdn.shield", ["{}", "null"])])
    }
    func durations(_ file: ScenarioFile) throws -> [Double] {
      try CompareStudy.configurations(of: file, varying: [("duration", ["1min", "8min"])]).map(
        \.file.scenario.duration.seconds)
    }
    #expect(try durations(file) == [60, 480])
    #expect(try durations(#require(file.ending(after: .seconds(120)))) == [60, 120])
  }

  @Test("sites are found by name after the list or a name has changed")
  func siteNames() throws {
    let sites = try Self.file(
      Self.short(),
      [
        ("cdn.edge.sites", #"[{"name": "a"}, {"name": "b.c"}]"#), ("cdn.edge.sites.b.c.servers", "2"),
        ("cdn.edge.sites.a.name", "z"), ("cdn.edge.sites.z.servers", "3"),
      ]
    ).scenario.cdn.edge.listed
    #expect(sites.map(\.servers) == [3, 2])
  }

  @Test("without any one group of keys, a scenario runs or is refused", .long, arguments: ["exact", "fast", "caches"])
  func releaseTierOmittedGroups(fidelity: String) throws {
    let small = [
      ("fidelity", fidelity), ("duration", "20s"), ("viewers.memberships", "600"), ("cdn.edge.prefill", "empty"),
    ]
    let whole = Scenario.settings.resolved(try Self.file(Self.short(), small).scenario)
    func groups(in value: JSONValue, at prefix: String) -> [String] {
      guard case .object(let members) = value else { return [] }
      return members.flatMap { member -> [String] in
        let inner = groups(in: member.value, at: "\(prefix)\(member.key).")
        return "[{".contains(member.value.text().prefix(1)) && member.value != [] ? [prefix + member.key] + inner : []
      }
    }
    var refused: [String] = []
    for key in groups(in: whole, at: "") {
      do {
        let file = try Self.file(Self.edit(whole, Self.steps(key), to: nil) ?? .null)
        #expect(try file.run(RunIdentity(seed: 1), jobs: 1).isComplete, "\(key)")
      } catch let error as InputError {
        #expect(error.description.contains("'\(Self.steps(key).last ?? "")' is missing"))
        refused.append(key)
      }
    }
    #expect(refused == ["catalog", "catalog.lengths", "viewers", "viewers.access"])
  }

  @Test(
    "the estimated rows of results are within a third of the real ones", arguments: ["exact", "caches"], ["2", "20"])
  func resultRows(fidelity: String, sites: String) throws {
    let length = fidelity == "caches" ? "1d" : "30min"
    let file = try Self.file(
      Self.short(),
      [("fidelity", fidelity), ("duration", length), ("viewers.memberships", "20"), ("cdn.edge.sites", sites)])
    let results = try file.run(RunIdentity(seed: 1), jobs: 1)
    let ratio = ResultMemory.rows(of: file.scenario) / Double(results.timeseries.count + results.summary.count)
    #expect((0.9...1.33).contains(ratio))
  }

  @Test("batches change no result, and a comparison whose results do not fit is refused")
  func batches() throws {
    let file = try Self.file(
      Self.short(), [("fidelity", "caches"), ("duration", "2h"), ("viewers.memberships", "200")])
    let configurations = try CompareStudy.configurations(
      of: file, varying: [("cdn.edge.policy", ["fifo", "lru"]), ("cdn.edge.disk", ["300MB", "600MB"])])
    var request = PairedRuns(configurations, numbers: 0..<1, addsBounds: true, engine: EngineOptions()).request
    var scheduler = RunScheduler(jobs: 1)
    func summaries(gigabytes: Double) throws -> [[String]] {
      scheduler.memory = MemoryBudget(gigabytes: gigabytes)
      return try scheduler.run(request, title: "").map { $0[0].summary.map { "\($0.metric) \($0.value)" } }
    }
    #expect(try summaries(gigabytes: 0.001) == summaries(gigabytes: 100))
    scheduler.memory = MemoryBudget(gigabytes: 0.1)
    try scheduler.checkMemory(of: request, largestRun: 0.05)
    request.numbers = 0..<1_000
    #expect(throws: InputError.self) { try scheduler.checkMemory(of: request, largestRun: 0.05) }
  }
}
