import Foundation
import TestTiers
import Testing

@Suite("Stored warnings and counts of zero")
struct StoredWarningTests {
  private static let cold =
    "base.json --set cdn.edge.prefill=empty --set cdn.edge.disk=1TB --set player.request_retries=1 -o o"
  private static let varied = "--vary cdn.edge.policy=lru,fifo --replications 1"

  @Test(
    "run.json, the terminal and the page have the same warnings", .long,
    arguments: [
      "simrun run \(cold)", "simrun run \(cold) -q", "simrun compare \(cold) \(varied)",
      "simrun headroom \(cold) --set warmup=1min",
      "simrun compare \(cold) \(varied) --no-html > said 2>&1; simrun report o",
      "simrun sweep plan \(cold) \(varied) 2> said; for k in 1 2; do simrun run --from o/design.txt --line $k; done; simrun sweep collect o",
    ])
  func slowTierOneList(command: String) throws {
    let scratch = try Scratch.withInputs()
    let result = try scratch.shell(command)
    let manifest = try JSONSerialization.jsonObject(with: Data(contentsOf: URL(filePath: "\(scratch.path)/o/run.json")))
    let warnings = try #require((manifest as? [String: Any])?["warnings"] as? [[String: Any]])
    #expect(Set(warnings.map { $0["code"] as? String }) == ["unused-key", "cold-cache"])
    #expect(warnings.last?["configuration"] as? String == (command.contains("vary") ? "cdn.edge.policy=fifo" : "base"))
    let page = try #require(scratch.files("o")["report.html"])
    // The terminal has one text of each kind.
    let said = (result.output + result.errors).unwrapped
    let shown = warnings.filter { said.contains($0["text"] as? String ?? "?") }
    #expect(Set(shown.map { $0["code"] as? String }) == ["unused-key", "cold-cache"], "\(said)")
    for case let text as String in warnings.map({ $0["text"] }) { #expect(page.contains(text), "\(text)") }
  }

  @Test("a condition on a part that the platform lacks is false, and one that the mode cannot judge is an error")
  func lackingPart() throws {
    let scratch = try Scratch.withInputs()
    let common = #"base.json -q --no-html --set cdn.edge.sites=0 --set 'cdn.providers=[{"name": "a"}]'"#
    for verb in ["run -o a", "compare -o b --replications 1 --vary cdn.providers.0.hit_ratio=0.8,0.9"] {
      let command = "simrun \(verb) \(common) --set fidelity=caches --fail-if 'edge_utilisation_peak < 0.8'"
      let lacking = try scratch.shell(command + " --fail-if 'shield_byte_hit_ratio < 2'")
      #expect(lacking.status == 0 && lacking.errors.contains("no own sites") && lacking.errors.contains("no shield"))
      #expect(try scratch.shell(command + " --fail-if 'provider_gbps > 0'").status == 3)
      #expect(try scratch.shell(command + " --fail-if 'rebuffer_ratio > 0.1'").status == 2)
    }
  }

  @Test("the open part of the page has a line for every vendor")
  func vendorsOnPage() throws {
    let scratch = try Scratch.withInputs()
    let vendors = (0..<7).map { #"{"name": "v\#($0)", "share": 0.1}"# }.joined(separator: ",")
    let page = try scratch.shell(
      "simrun base.json -q -o o --set fidelity=caches --set 'cdn.providers=[\(vendors)]' && cat o/report.html"
    ).output
    let open = page.replacing(#/(?s)<details.*?</details>/#, with: "")
    for number in 0..<7 { #expect(open.contains("v\(number): at most")) }
  }

  @Test("a count of zero ranks first and passes a check", arguments: ["exact", "fast"])
  func zero(fidelity: String) throws {
    let scratch = try Scratch.withInputs()
    let common = "base.json --set fidelity=\(fidelity) -q --no-html"
    let conditions = ["fatal_errors", "broken_downloads", "origin_failures", "cold_caches"].map {
      "--fail-if '\($0) > 0'"
    }
    #expect(try scratch.shell("simrun run \(common) \(conditions.joined(separator: " "))").status == 0)
    let ranking = try scratch.shell(
      """
      simrun compare \(common) -o o --replications 1 --rank-by fatal_errors --vary player.request_retries=0,100 \
        --set 'failures=[{"at": "20:03", "what": "edge-site", "which": [0], "duration": "20s"}]' && cat o/ranking.csv
      """)
    #expect(ranking.output.contains("\n1,player.request_retries=100,"), "\(ranking.errors)")
  }

  @Test("a formula that needs times says so on a trace without them")
  func noTimes() throws {
    let scratch = try Scratch()
    let command = "seq 9 > ids; simrun cache ids --columns id=1 --policy score:-idle --size 3"
    #expect(try scratch.shell(command).errors.contains("needs the times"))
    #expect(try !scratch.shell(command + " --rate 1").errors.contains("needs the times"))
  }

  @Test("fit says when it converts times that have no zone", arguments: [("", true), ("Z", false), ("+00:00", false)])
  func localTimes(zone: String, warns: Bool) throws {
    let scratch = try Scratch()
    let lines = (3...14).map {
      "2026-07-03T20:00:\(4 * $0)\(zone),198.51.100.1,/vod/film/720p/seg-\($0).m4s,200,900000\n"
    }
    _ = try scratch.write("timestamp,client_ip,url,status,bytes\n" + lines.joined(), to: "log.csv")
    let result = try scratch.shell("simrun fit log.csv --time-zone +02:00 -o f/x.json && cat f/x.json")
    #expect(result.output.contains(#""start": "22:00""#) && result.errors.contains("read as UTC") == warns)
  }
}
