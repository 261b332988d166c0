import Foundation
import TestTiers
import Testing

@Suite("Other prices in the same folder")
struct RepricingTests {
  private let scratch: Scratch

  /// Writes the starter with a fiftieth of its audience, for two days.
  init() throws {
    scratch = try Scratch()
    try #require(Tool.call("init", "service", in: scratch.path).status == 0)
    var text = try Tool.call("validate", "service.json", "--plain", in: scratch.path).output
    text.replace(/"memberships": *\d+/, with: #""memberships": 1000"#)
    for (large, small) in [("1500", "60"), ("14d", "2d"), ("7d", "1d"), (#"TB""#, #"0GB""#)] {
      text.replace(large, with: small)
    }
    // Weights, unlike fractions, can change one at a time.
    text.replace(/"share": *([0-9.]+)/) { #""share": \#(Int(100 * (Double($0.1) ?? 0)))"# }
    // The other manifest has five renditions.
    text.replace(#""6Mbps""#, with: #""6Mbps", "9Mbps""#)
    _ = try scratch.write(text, to: "small.json")
  }

  /// Runs a command into the folder "same"; returns whether it has reused runs.
  @discardableResult
  private func run(_ command: [String], into folder: String = "same") throws -> Bool {
    let options = ["--set", "cdn.sample_rate=13", "--no-html", "--verbose", "--jobs", "1", "--out", folder]
    let result = try Tool.call(command + options, in: scratch.path)
    try #require(result.status == 0, "\(command.suffix(1)): \(result.errors)")
    return result.output.contains("Reused")
  }

  /// The same, and expects the tables of a new folder.
  private func runAndCompare(_ command: [String]) throws -> Bool {
    let (isReused, folder) = (try run(command), UUID().uuidString)
    try run(command, into: folder)
    let (same, fresh) = (try scratch.tables("same"), try scratch.tables(folder))
    let different = Set(same.keys).union(fresh.keys).filter { same[$0] != fresh[$0] }
    #expect(different.isEmpty && fresh.count > 3, "\(command.suffix(1))")
    return isReused
  }

  private static let otherValues = [
    "name": "other", "fidelity": "fast", "catalog.manifest": Tool.path("scenarios/media/manifest.mpd"),
    "viewers.diurnal": "daytime", "cdn.edge.policy": "sieve", "cdn.prices.assumed": "false",
    "viewers.access.0.line": "mobile", "viewers.access.1.line": "fixed", "cdn.prices.currency": "EUR",
    "cdn.edge.forecaster": "demand",
  ]

  /// An assignment of another value for each key in some JSON.
  private static func changes(of json: Any, at path: [String] = []) -> [String] {
    if let object = json as? [String: Any] {
      return object.sorted { $0.key < $1.key }.flatMap { changes(of: $1, at: path + [$0]) }
    }
    if let list = json as? [Any] { return list.enumerated().flatMap { changes(of: $1, at: path + ["\($0)"]) } }
    let (key, text) = (path.joined(separator: "."), "\(json)")
    let digits = text.prefix { $0.isNumber || $0 == "." }
    let number = Int(digits).map { "\($0 + 1)" } ?? Double(digits).map { "\($0 * 0.75)" }
    return ["\(key)=" + (otherValues[key] ?? number.map { $0 + text.dropFirst(digits.count) } ?? text + "-new")]
  }

  @Test("each key of the starter gives the results of a new folder, and only prices reuse the run", .long)
  func slowTierEachKey() throws {
    let json = try JSONSerialization.jsonObject(with: Data(contentsOf: URL(filePath: scratch.path + "/small.json")))
    // Changes add up, so the one that makes the runs slower comes last.
    let changes = Self.changes(of: json).filter { !$0.hasPrefix("$schema") }.sorted {
      !$0.hasPrefix("fidelity") && $1.hasPrefix("fidelity")
    }
    #expect(changes.count > 70)
    var command = ["run", "small.json"]
    try run(command)
    for change in changes {
      command += ["--set", change]
      let isPrice = change.hasPrefix("cdn.prices.") && !change.contains("currency") || change.contains(".contracts.")
      #expect(try runAndCompare(command) == isPrice, "\(change)")
    }
  }

  private static let live =
    #"live=[{"name": "cup", "start": "20:00", "length": "20min", "audience": {"viewers": 50, "at": "20:05"}}]"#
  private static let evening = ["start=20:00", "duration=10min", "warmup=1min", "cdn.history=1h"]

  @Test(
    "prices apply to the stored traffic of every mode, with a vendor, upper tiers and live viewers",
    arguments: [[], evening + ["fidelity=fast"], evening + ["fidelity=exact"]])
  func modes(settings: [String]) throws {
    let platform = [Self.live, "cdn.providers.0.share=0.3", "cdn.regional={}", "cdn.shield={}"]
    let command = ["run", "small.json"] + (platform + settings).flatMap { ["--set", $0] }
    try run(command)
    let prices = ["cdn.prices.egress_per_gb=0.01", "cdn.providers.0.contracts.0.per_million_requests=0.7"]
    #expect(try runAndCompare(command + prices.flatMap { ["--set", $0] }))
  }

  @Test("a comparison whose winner changes with a price equals a new one")
  func comparison() throws {
    let command = ["compare", "small.json", "--vary", "cdn.edge.disk_factor=0.5,1,8"]
    func winner() throws -> Substring? {
      try scratch.tables("same")["ranking.csv"]?.firstMatch(of: /disk_factor=[0-9.]+/)?.0
    }
    try run(command + ["--set", "cdn.prices.owned.disk_per_tb=1"])
    let before = try winner()
    _ = try runAndCompare(command + ["--set", "cdn.prices.owned.disk_per_tb=900000"])
    #expect(try winner() != before)
  }

  @Test("another percentile, and damaged stored traffic, are simulated again")
  func notReusable() throws {
    let command = ["run", "small.json", "--set", "cdn.prices.owned.transit.percentile=0.9"]
    try run(["run", "small.json"])
    #expect(try !runAndCompare(command))
    let stored = try String(contentsOfFile: scratch.path + "/same/.traffic", encoding: .utf8)
    _ = try scratch.write(stored.replacing("86400", with: "86401"), to: "same/.traffic")
    #expect(try !runAndCompare(command + ["--set", "cdn.prices.owned.edge_server=1"]))
  }
}
