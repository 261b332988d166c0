import Foundation
import Testing
import TextFormats

@Suite("Tables for analysts")
struct TableTests {
  private let scratch: Scratch
  private static let smoke = Tool.quickSmoke
  private static let failure = #"failures=[{"at": "20:07", "what": "edge-site", "which": [1], "duration": "1min"}]"#

  private static let fewViewers = ["--set", "viewers.memberships=300", "--set", "cdn.sample_rate=31"]

  init() throws { scratch = try Scratch() }

  private func run(_ arguments: [String]) throws {
    let result = try Tool.call(arguments + ["--quiet", "--out", "out"], in: scratch.path)
    try #require(result.status == 0, "\(result.errors)")
  }

  private func table(_ name: String) throws -> (columns: [String], rows: [[String: String]]) {
    let reader = try TableReader(TextInput(path: "\(scratch.path)/out/\(name)"), columns: [])
    var rows: [[String: String]] = []
    while let row = try reader.next() { rows.append(Dictionary(zip(reader.header.names, row.texts)) { $1 }) }
    return (reader.header.names, rows)
  }

  /// The fields of each file in datapackage.json.
  private func described() throws -> [String: [[String: String]]] {
    let data = try Data(contentsOf: URL(fileURLWithPath: "\(scratch.path)/out/datapackage.json"))
    let package = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
    var files: [String: [[String: String]]] = [:]
    for resource in try #require(package["resources"] as? [[String: Any]]) {
      let path = try #require(resource["path"] as? String)
      files[path] = (resource["schema"] as? [String: Any])?["fields"] as? [[String: String]]
    }
    return files
  }

  private func expectAllDescribed() throws {
    let files = try described()
    let present = try FileManager.default.subpathsOfDirectory(atPath: "\(scratch.path)/out")
    #expect(files.keys.sorted() == present.filter { $0.hasSuffix(".csv") }.sorted())
    for (name, fields) in files {
      let header = try TableReader(TextInput(path: "\(scratch.path)/out/\(name)"), columns: []).header.names
      #expect(fields.map { $0["name"] ?? "" } == header, "\(name)")
      for field in fields { #expect((field["description"] ?? "").count > 3, "\(name): \(field["name"] ?? "")") }
    }
  }

  @Test(
    "datapackage.json gives every column of every file a meaning",
    arguments: [
      ["run", smoke, "--until", "9min", "--set", failure, "--set", "player.cmcd_sample=0.01"],
      ["headroom", smoke, "--growth", "20%", "--set", "viewers.premiere=null"] + fewViewers,
      ["run", Tool.path("scenarios/cluster-two-masters.json")],
    ])
  func everyColumn(command: [String]) throws {
    try run(command)
    try expectAllDescribed()
  }

  @Test("no declared column lacks a meaning")
  func declarations() throws {
    let rows = try Tool.call("schema", "--tables").output.split(separator: "\n").filter { $0.hasPrefix("| `") }
    #expect(rows.count > 400)
    #expect(rows.filter { !$0.hasSuffix(". |") } == [])
  }

  @Test(
    "a table that is added to a result is described too",
    arguments: [("--baseline-dir", "baseline.csv"), ("--against", "against_timeseries.csv")])
  func addedTable(option: String, file: String) throws {
    let command = ["run", Self.smoke, "--until", "7min", "--set", "cdn.prices.currency=€"] + Self.fewViewers
    try run(command)
    try FileManager.default.moveItem(atPath: "\(scratch.path)/out", toPath: "\(scratch.path)/earlier")
    try run(command + [option, "earlier"])
    try expectAllDescribed()
    #expect(try !table(file).rows.isEmpty)
    #expect(try described()["bill.csv"]?.first { $0["name"] == "cost_per_month" }?["unit"] == "€ a month")
  }

  @Test("a comparison has a column for each varied key, and leaves empty what a cache run does not simulate")
  func comparison() throws {
    try run(
      [
        "compare", Self.smoke, "--days", "2", "--replications", "1", "--vary", "cdn.edge.policy=lru,fifo", "--vary",
        "cdn.edge.servers=1,2",
      ] + Self.fewViewers)
    try expectAllDescribed()
    for name in ["ranking.csv", "compare.csv"] {
      let (columns, rows) = try table(name)
      #expect(columns.suffix(2) == ["cdn.edge.policy", "cdn.edge.servers"])
      #expect(try described()[name]?.suffix(2).map { $0["type"] ?? "" } == ["string", "number"])
      #expect(!rows.isEmpty)
      for row in rows {
        #expect(row["configuration"] == columns.suffix(2).map { "\($0)=\(row[$0] ?? "")" }.joined(separator: " "))
      }
    }
    let audience = try table("audience.csv").rows
    #expect(Set(audience.flatMap { [$0["mean_bitrate_kbps"], $0["rebuffer_ratio"]] }) == [""])
    #expect(Set(try table("cdn.csv").rows.map { $0["broken_downloads"] }) == [""])
    let page = try #require(try scratch.files("out")["report.html"])
    let listed = page.matches(of: /<li><a href="(\w+\.csv)"/).map { String($0.1) }
    #expect(listed.prefix(3) == ["ranking.csv", "recommendation.csv", "compare.csv"])
  }

  @Test("a time series has the day and the time of day, also after midnight")
  func clock() throws {
    try run([
      "run", Self.smoke, "--until", "7min", "--no-html", "--set", "start=23:57", "--set", "viewers.premiere=null",
      "--set", "output.interval=1min",
    ])
    let rows = try table("timeseries.csv").rows
    func clock(at seconds: String) -> Set<[String?]> {
      Set(rows.filter { $0["t_s"] == seconds }.map { [$0["day"], $0["time_of_day"]] })
    }
    #expect(clock(at: "120") == [["1", "23:59:00"]])
    #expect(clock(at: "240") == [["2", "00:01:00"]])
  }

  @Test(
    "a listed session stands for those that the table or the sample of viewers leaves out",
    arguments: [("0.5", "5"), ("0.1", "10")])
  func weights(share: String, weight: String) throws {
    try run([
      "run", Self.smoke, "--no-html", "--set", "fidelity=fast", "--set", "viewers.sample_rate=5", "--set", "warmup=0s",
      "--set", "output.session_sample=\(share)",
    ])
    let sessions = try table("sessions.csv").rows
    #expect(Set(sessions.map { $0["weight"] }) == [weight])
    let begun = sessions.filter { Double($0["arrived_s"] ?? "") ?? 0 > 0 }.compactMap { Double($0["weight"] ?? "") }
    let all = try #require(Double(try table("audience.csv").rows[0]["sessions"] ?? ""))
    #expect(abs(begun.reduce(0, +) / all - 1) < 0.15)
  }

  private func writeExport() throws {
    let rows = (10..<60).map { "2026-03-0\($0 % 3 + 1)T20:\($0):00Z,t\($0 % 4),\($0 < 30 ? "DE" : "FR")\n" }
    _ = try scratch.write("time,title,country\n" + rows.joined(), to: "views.csv")
  }

  @Test(
    "a fitted folder describes its tables",
    arguments: [
      ("views.csv", "sessions.csv"), ("viewers.csv", "live-1.csv"),
      (Tool.path("Tests/Reference/logs/ber2.access.log.gz"), "measured/summary.csv"),
    ])
  func fitted(source: String, table: String) throws {
    try writeExport()
    let rows = (10..<60).map { "2026-03-01 20:\($0),\($0 * 10)\n" }
    _ = try scratch.write("time,concurrent viewers\n" + rows.joined(), to: "viewers.csv")
    let result = try Tool.call(["fit", source, "-o", "out/service.json"], in: scratch.path)
    try #require(result.status == 0, "\(result.errors)")
    try expectAllDescribed()
    #expect(try described()[table] != nil)
  }

  @Test(
    "the user's own datapackage.json is kept, and does not stop a command",
    arguments: ["fit views.csv -o out/service.json", "run \(smoke) --until 6min --out out"])
  func foreignDescription(command: String) throws {
    try writeExport()
    let result = try scratch.shell("mkdir out; echo '{}' > out/datapackage.json; simrun \(command) 2>&1")
    #expect(result.status == 0 && result.output.unwrapped.contains("datapackage.json is kept"), "\(result.output)")
    let files = try scratch.files("out")
    #expect(files["datapackage.json"] == "{}\n" && files["sessions.csv"] != nil)
  }

  @Test("schema refuses two formats at once")
  func twoFormats() throws {
    let result = try Tool.call("schema", "--tables", "--markdown")
    #expect(result.status == 2 && result.errors.contains("cannot be combined with --markdown"))
  }
}
