import Foundation
import Testing

@Suite("simrun runbook, and the parts that what-if can fail")
struct RunbookTests {
  private let scratch: Scratch

  /// 60 live viewers watch 5 hours in a fault of five minutes; `ash` has two thirds of them.
  init() throws {
    scratch = try Scratch()
    let derby = """
      {"name": "derby", "fidelity": "fast", "start": "20:00", "duration": "15min", "warmup": "2min",
       "catalog": {"manifest": "none", "rungs": ["1Mbit/s", "4Mbit/s"]},
       "live": [{"name": "match", "start": "20:00", "length": "20min", "segment": "4s", "latency": "16s",
         "audience": {"curve": [{"at": "20:00", "viewers": 0}, {"at": "20:02", "viewers": 60}], "drop_out": 0}}],
       "viewers": {"memberships": 0, "access": [{"share": 1, "rate": "30Mbit/s"}]}, "player": {"abr": "media3"},
       "cdn": {"history": "0s", "edge": {"sites": 0}, "steering": {"ttl": "10s"},
         "providers": [{"name": "ash", "share": 0.67}, {"name": "elm", "share": 0.33}, {"name": "idle", "share": 0}]}}
      """
    _ = try scratch.write(derby, to: "derby.json")
    let films = """
      {"name": "films", "fidelity": "caches", "duration": "2d", "warmup": "1d",
       "catalog": {"titles": 200, "manifest": "none", "rungs": ["2Mbit/s"], "lengths": [{"share": 1, "mean": "30min"}]},
       "viewers": {"memberships": 2000, "sessions_per_day": 2, "access": [{"share": 1, "rate": "30Mbit/s"}]},
       "player": {"abr": "media3"}, "services": {},
       "cdn": {"history": "0s", "steering": {}, "shield": {"disk": "50GB"}, "edge": {"disk": "10GB", "servers": 2, "sites": [
         {"name": "a", "region": "west"}, {"name": "b", "region": "west"}, {"name": "c", "region": "east"}]}}}
      """
    _ = try scratch.write(films, to: "films.json")
  }

  @discardableResult
  private func answer(_ command: String) throws -> String {
    let result = try scratch.shell("simrun \(command)")
    try #require(result.status == 0, "\(result.errors)")
    return result.output
  }

  private func number(_ column: String, _ row: [String: String]) -> Double { row[column].flatMap(Double.init) ?? .nan }

  @Test(
    "a scenario from a pipe gives the same answer as its file",
    arguments: [
      ("runbook", "--only elm --for 3min", "runbook.csv"),
      ("what-if", "--outage elm:at=20:05,for=3min --top-rung 1Mbps:at=20:06", "remedies.csv"),
    ])
  func piped(verb: String, options: String, table: String) throws {
    try answer("\(verb) derby.json \(options) -o file")
    try answer("\(verb) - \(options) -o pipe < derby.json")
    let hours = try ["file", "pipe"].map { try scratch.rows("\($0)/\(table)").map { $0["hours_lost"] } }
    #expect(!hours[0].isEmpty && hours[0] == hours[1])
  }

  @Test("it ranks the parts, finds their limits and remedies, and what-if replays a row")
  func ranking() throws {
    let text = try answer("runbook derby.json --for 5min --react 1min -o o")
    OneScreenTests.check(text)
    #expect(text.unwrapped.contains("idle (no traffic)") && text.contains("cdn.steering.max_delay=3s"), "\(text)")
    let rows = try scratch.rows("o/runbook.csv")
    #expect(rows.map { $0["part"] }.suffix(2) == ["ash", "elm"] && rows.count == 4)
    #expect(rows.prefix(2).allSatisfy { (4.5...6.5).contains(number("hours_lost", $0)) && $0["remedy"] == "" })
    let ash = rows[2]
    #expect((2.5...4).contains(number("hours_lost", ash)) && number("survives_slow_s", ash) == 3)
    #expect(number("hours_lost_with_check", ash) < number("hours_lost_with_remedy", ash))
    #expect(number("hours_lost_with_remedy", ash) < number("hours_lost", ash) / 2)
    let saved = number("hours_lost", ash) - number("hours_lost_with_remedy", ash)
    #expect(abs(number("hours_per_minute", ash) - saved / 4) < 1e-9)

    let remedy = try #require(ash["remedy"]).trimmingPrefix("'")
    // `rows` puts semicolons for the commas in a field.
    let outage = try #require(ash["outage"]).replacing(";", with: ",")
    try answer("what-if derby.json --outage \(outage) \(remedy) --no-html -o replay")
    let replayed = try scratch.rows("replay/remedies.csv").map { number("hours_lost", $0) }
    for (hours, column) in zip(replayed, ["hours_lost_with_remedy", "hours_lost"]) {
      #expect(abs(hours / number(column, ash) - 1) < 0.2, "\(column)")
    }
    #expect(try scratch.shell("grep -c 'class=\"card\"' o/report.html").output == "4\n")
    #expect(try scratch.shell("simrun report o").errors.contains("this command remakes it"))
  }

  @Test("the scenario's own failures are left out, and neither they nor the threads change a figure")
  func ownFailures() throws {
    let question = "runbook derby.json --only match --for 3min --no-html"
    try answer("\(question) -j 1 -o calm")
    try answer(#"\#(question) --set 'failures=[{"at": "20:03", "what": "origin", "duration": "9min"}]' -j 3 -o other"#)
    #expect(try scratch.rows("calm/faults.csv") == scratch.rows("other/faults.csv"))
  }

  @Test("equal sites share a row, and a site with several servers has one for a server")
  func equalParts() throws {
    try answer("runbook films.json --only b --for 3min --no-html -o o")
    let rows = try scratch.rows("o/runbook.csv")
    #expect(rows.map { $0["part"] } == ["b", "b:server=0"] && rows.allSatisfy { $0["stands_for"] == "2" })
    #expect(rows.map { $0["effect"] } == ["harms", "unclear"])
  }

  @Test("a slice stands for many equal sites")
  func slice() throws {
    let many = "--set cdn.edge.sites=60 --set cdn.shield=null --set viewers.memberships=6000"
    let text = try answer("runbook films.json \(many) --only gateway --for 3min -o o")
    #expect(text.unwrapped.contains("all 60 sites; 20 stand for them"), "\(text)")
    #expect(try scratch.shell("grep -c 'scale.fraction=0.33' o/report.html").status == 0)
  }

  @Test(
    "what-if fails a region, a service and a node by their names",
    arguments: [
      ("west", "edge-site", "the sites of west down"), ("gateway:remaining=10%", "gateway", "the gateway at 10 %"),
      ("store-node:server=1", "store-node", "store node 1 down"),
    ])
  func parts(outage: String, kind: String, words: String) throws {
    let text = try answer(
      "what-if films.json --outage \(outage)\(outage.contains(":") ? "," : ":")for=2min --no-html -o o")
    #expect(text.unwrapped.contains(words), "\(text)")
    #expect(try scratch.shell("cat o/changed.json").output.contains(#""what": "\#(kind)""#))
  }

  @Test("a shield that fails every request can be taken out")
  func bypass() throws {
    try answer(
      "what-if films.json --outage shield:errors=100%,at=21:00,for=5min --split shield=0:at=21:00:05 --no-html -o o")
    let rows = try scratch.rows("o/remedies.csv")
    #expect(rows[0]["effect"] == "helps" && number("hours_lost", rows[0]) < number("hours_lost", rows[1]) / 4)
  }

  @Test(
    "a mistake is named",
    arguments: [
      ("runbook derby.json --only asch", "did you mean 'ash'"), ("runbook derby.json --only idle", "nothing to fail"),
      ("runbook derby.json --for 1min", "a person acts only after 2 min"),
      ("what-if derby.json --outage match:slow=1s", "an encoder can only be down"),
      ("what-if films.json --outage gateway:errors=5%", "keeps a share of its capacity"),
      ("what-if films.json --outage a:at=21:00 --split shield=50%:at=21:01", "can only be taken out"),
    ])
  func mistakes(command: String, message: String) throws {
    let result = try scratch.shell("simrun \(command) -o o")
    #expect(result.status != 0 && result.errors.unwrapped.contains(message), "\(result.errors)")
  }
}
