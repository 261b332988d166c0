import Foundation
import Testing

@Suite("Placement, regional caches and the back end in a run's results")
struct MainRunTests {
  private let scratch: Scratch
  private static let smoke = "'\(Tool.path("scenarios/smoke.json"))'"

  init() throws { scratch = try Scratch() }

  private func output(_ command: String) throws -> String {
    let result = try scratch.shell(command)
    try #require(result.status == 0, "\(result.errors)")
    return result.output
  }

  @Test(
    "the summary names pinned-share only where placement cannot react",
    arguments: [
      ("", true), (":pinned-share=0.8", false), (" --set viewers.premiere=null", false),
      (
        #" --set viewers.premiere=null --set 'failures=[{"at":"20:08","what":"edge-site","duration":"3min"}]'"#, true
      ),
    ])
  func pinnedShare(rest: String, isNamed: Bool) throws {
    let summary = try output(
      "simrun \(Self.smoke) --no-html --until 20min --set fidelity=fast --set cdn.edge.policy=hot-title-placement\(rest)"
    ).unwrapped
    #expect(summary.contains("with nightly hot-title placement"))
    #expect(summary.contains("pinned-share") == isNamed, "\(summary)")
  }

  @Test("no starter places titles by an oracle", arguments: ["service", "broadcaster", "buyer"])
  func starters(name: String) throws {
    #expect(try output("simrun init \(name) && simrun \(name).json --dry-run").contains(#""forecaster": "nightly""#))
  }

  @Test("a comparison that keeps today's policy gives its saving against LRU")
  func againstLRU() throws {
    let text = try output(
      "simrun init smoke && sed -i s/lru/s3fifo/ smoke.json && "
        + "simrun compare smoke.json --no-html --days 2 --replications 1 --set viewers.premiere=null "
        + "--set viewers.memberships=500 --vary cdn.edge.policy=lru,s3fifo")
    #expect(text.contains("keep ") && text.contains(#/Against LRU +it saves \$[\d,.]+ a year/#), "\(text)")
  }

  @Test("each regional cache has a curve")
  func regionalCurves() throws {
    let chart = try output(
      #"simrun \#(Self.smoke) -q -o o --until 7min --set 'cdn.regional={"count": 2, "disk": "50GB"}' "#
        + "&& cat o/charts/regional-utilisation.svg")
    #expect(chart.contains("regional-0") && chart.contains("regional-1"))
  }

  @Test("explain scales the back end of a folder only if the run has not")
  func explain() throws {
    let scenario = "\(Self.smoke) --until 7min --set fidelity=fast --set cdn.edge.sites=16 --set 'services={}'"
    func calls() throws -> Double {
      let rows = try output("simrun explain \(scenario) --against o").split(separator: "\n")
        .map { $0.components(separatedBy: ",") }
      let column = try #require(rows[0].firstIndex(of: "simulated"))
      return try #require(rows.first { $0[0] == "gateway_calls" }.flatMap { Double($0[column]) })
    }
    let stored = try output(
      "simrun \(scenario) -q --no-html -o o >&2 && grep gateway,all,requests_per_s o/summary.csv | cut -d, -f9")
    let rate = try #require(Double(stored.unwrapped))
    #expect(abs(try calls() / rate - 1) < 0.01)
    // Earlier releases lack this row.
    _ = try output("sed -i /back_end_scale/d o/summary.csv")
    #expect(abs(try calls() / rate - 2) < 0.02)
  }
}
