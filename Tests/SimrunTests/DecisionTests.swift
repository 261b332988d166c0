import Foundation
import TestTiers
import Testing

@Suite("From a result to a decision")
struct DecisionTests {
  private let small = [Tool.quickSmoke, "--until", "7min", "--set", "viewers.memberships=3000"]

  private func call(_ arguments: [String], in scratch: Scratch) throws -> String {
    let result = try Tool.call(arguments, in: scratch.path)
    #expect(result.status == 0, "\(result.errors)")
    return result.output
  }

  @Test("a comparison recommends against the scenario's own configuration, and its page can be regenerated")
  func recommendation() throws {
    let scratch = try Scratch()
    let output = try call(
      ["compare"] + small + ["--vary", "cdn.edge.disk=5GB,40GB,400GB", "--replications", "5", "--out", "a"], in: scratch
    )
    #expect(output.contains("\nRecommended: edge disk 400 GB (now 40 GB)\n  Saves "), "\(output)")
    #expect(output.contains("400 GB is the largest edge disk tested") && output.contains(#/\n2  40GB .* today /#))
    #expect(output.unwrapped.contains("a rough estimate from 2 min and the daily curve"))
    let files = try scratch.files("a")
    let ranking = try scratch.rows("a/ranking.csv")
    #expect(
      ranking.map { $0["is_scenario"] } == ["0", "1", "0"] && ranking.map { $0["is_baseline"] } == ["0", "0", "1"])
    _ = try call(["report", "a"], in: scratch)
    #expect(try scratch.files("a")["report.html"] == files["report.html"])
  }

  @Test("a configuration over a limit ranks last with the reason, and one replication decides nothing")
  func limits() throws {
    let scratch = try Scratch()
    let vary = ["--vary", "cdn.edge.server_throughput=10Mbit/s,10Gbit/s", "--vary", "cdn.edge.disk=5GB,400GB"]
    let output = try call(["compare"] + small + vary + ["--replications", "1", "--out", "a"], in: scratch)
    let objections = try scratch.rows("a/ranking.csv").map { $0["objection"]?.contains("server throughput at") == true }
    #expect(objections == [false, false, true, true])
    #expect(output.contains("Best so far: ") && output.contains("one replication is too few"), "\(output)")
  }

  @Test("an overload in the scenario's failure rules a design out only if another design avoids it", .long)
  func slowTierOverloadInFailure() throws {
    let scratch = try Scratch()
    let failure = #"failures=[{"at": "20:06", "what": "edge-link", "remaining": 0.1, "duration": "10min"}]"#
    func compare(_ vary: String, links: String? = "4Gbit/s") throws -> String {
      let settings =
        ["fidelity=caches", "duration=1d", "warmup=0s", "cdn.sample_rate=97", failure]
        + (links.map { ["network.edge_link=\($0)"] } ?? [])
      return try call(
        ["compare", Tool.quickSmoke] + settings.flatMap { ["--set", $0] }
          + ["--vary", vary, "--replications", "1"], in: scratch
      ).unwrapped
    }
    let alike = try compare("cdn.edge.disk=40GB,400GB")
    #expect(!alike.contains("over a limit") && !alike.contains("No recommendation") && alike.contains("overloads"))
    #expect(try compare("network.edge_link=4Gbit/s,100Gbit/s", links: nil).contains("over a limit"))
    #expect(try compare("cdn.edge.disk=40GB,400GB", links: "100Mbit/s").contains(", and add "))
  }

  @Test("the only eligible configuration is not said to lead in cost")
  func onlyEligible() throws {
    let vary = ["--vary", "cdn.edge.server_throughput=10Mbit/s,10Gbit/s", "--replications", "2"]
    let output = try call(["compare"] + small + vary, in: try Scratch())
    #expect(output.contains("every other design is over a limit") && output.contains("\n  Certainty "), "\(output)")
  }

  @Test("a run shows a failure at the affected sites and at the others, and viewers by site")
  func incident() throws {
    let scratch = try Scratch()
    let failure =
      #"failures=[{"at": "20:06", "what": "edge-link", "which": [1], "remaining": 0.006, "duration": "2min"}]"#
    _ = try call(
      ["run", small[0], "--until", "10min", "--set", failure, "--set", "viewers.premiere=null", "--out", "a"],
      in: scratch)
    let rows = try scratch.rows("a/incidents.csv")
    func stalls(_ group: String, _ phase: String) -> Double {
      rows.first { $0["group"] == group && $0["phase"] == phase }?["rebuffer_ratio"].flatMap(Double.init) ?? .nan
    }
    #expect(
      stalls("affected", "during") > 0.1 && stalls("affected", "before") < 0.01 && stalls("other", "during") < 0.01)
    let site = try #require(try scratch.rows("a/audience.csv").first { $0["entity"] == "edge-1" })
    #expect((site["rebuffer_ratio_se"].flatMap(Double.init) ?? 0) > 0)
    let page = try #require(try scratch.files("a")["report.html"])
    #expect(page.contains("Edge link failure, 20:06 to 20:08") && page.contains("the edge link of edge-1 was full"))
    #expect(page.contains("At 20:06, edge link of edge-1 dropped to 0.6 % for 2 min: "))
    #expect(page.contains(#"<td class="number marked" data-label="rebuffering [%]">"#))
  }

  @Test("--find tries fractions between whole bounds, unless the key takes whole numbers")
  func find() throws {
    let scratch = try Scratch()
    func values(_ key: String) throws -> String {
      let search = ["--find", key, "--between", "1,3", "--so-that", "sessions > 0", "--replications", "1"]
      return try call(["run"] + small + search, in: scratch)
    }
    #expect(try values("network.edge_link_factor").contains("tried of 21 in"))
    #expect(try values("cdn.edge.servers").contains("tried of 3 in"))
  }

  @Test("fit takes a time zone, and the check of a fit begins with a verdict", .long)
  func slowTierFit() throws {
    let scratch = try Scratch()
    func minutes(_ zone: String) throws -> Int {
      _ = try call(
        ["fit", Tool.path("Tests/Fixtures/logs/muc1.log.gz"), "--time-zone", zone, "-o", "e.json"], in: scratch)
      let text = try String(contentsOfFile: "\(scratch.path)/e.json", encoding: .utf8)
      let start = try #require(text.firstMatch(of: #/"start": "(\d+):(\d+)/#))
      return (Int(start.1) ?? 0) * 60 + (Int(start.2) ?? 0)
    }
    #expect(try (minutes("+05:30") + 1_440 - minutes("UTC")) % 1_440 == 330)
    #expect(try Tool.call("fit", "x.log", "--time-zone", "Mars/Olympus", "-o", "e.json", in: scratch.path).status == 2)
    let logs = ["muc1", "ber2"].map { Tool.path("Tests/Fixtures/logs/\($0).log.gz") }
    _ = try call(["fit"] + logs + ["-o", "e.json"], in: scratch)
    let check = ["run", "e.json", "--against", "measured", "--replications", "10", "--no-html"]
    let (right, wrong) = (
      try call(check, in: scratch), try call(check + ["--set", "player.abr=fixed:q=0"], in: scratch)
    )
    #expect(right.contains("Verdict: the run matches") && !right.contains("because of"), "\(right)")
    let few = try call(check.dropLast(2) + ["2", "--set", "cdn.edge.disk=1GB"], in: scratch)
    #expect(few.contains("Verdict: undecided"), "\(few)")
    #expect(wrong.contains("metrics of the platform differ") && wrong.contains("because of"), "\(wrong)")
  }
}

extension Scratch {
  /// The rows of a table, each by the names of the columns.
  func rows(_ file: String) throws -> [[String: String]] {
    let lines = try String(contentsOfFile: "\(path)/\(file)", encoding: .utf8).components(separatedBy: "\n").dropLast()
    let fields = lines.map { (line: String) -> [String] in
      guard strchr(line, Int32(UInt8(ascii: "\""))) != nil else { return line.components(separatedBy: ",") }
      return line.components(separatedBy: "\"").enumerated()
        .map { $0 % 2 == 1 ? $1.replacingOccurrences(of: ",", with: ";") : $1 }.joined().components(separatedBy: ",")
    }
    return fields.dropFirst().map { Dictionary(zip(fields[0], $0)) { first, _ in first } }
  }
}
