import Foundation
import Testing

@Suite("A figure that surprises has its cause beside it")
struct PlainAnswerTests {
  private let scratch: Scratch

  /// Two vendors carry 10,000 live viewers at 3 Mbit/s, and there are no titles.
  init() throws {
    scratch = try Scratch()
    let scenario = """
      {"name": "final", "fidelity": "fast", "start": "20:00", "duration": "8min", "warmup": "2min",
       "catalog": {"manifest": "none", "rungs": ["3Mbit/s"]},
       "live": [{"name": "final", "start": "20:00", "length": "1h", "segment": "2s", "latency": "8s",
         "audience": {"viewers": 10000, "rise": "10s", "fall": "10s", "drop_out": 0}}],
       "viewers": {"memberships": 0, "access": [{"share": 1, "rate": "30Mbit/s"}], "sample_rate": 100},
       "player": {"abr": "media3"},
       "cdn": {"edge": {"sites": 0}, "steering": {}, "providers": [
         {"name": "ash", "share": 0.5, "capacity": "60Gbit/s"}, {"name": "elm", "share": 0.5, "capacity": "90Gbit/s"}]}}
      """
    _ = try scratch.write(scenario, to: "final.json")
  }

  private func answer(_ command: String) throws -> String {
    let result = try scratch.shell("simrun \(command) -j 1 -o o")
    try #require(result.status == 0, "\(result.errors)")
    return result.output.unwrapped
  }

  private func number(_ text: Substring) -> Double { Double(text.replacing(",", with: "")) ?? .nan }

  @Test("an outage that throws everyone out leads with the fatal errors, and prints no count that may be zero")
  func fatalErrors() throws {
    let text = try answer(#"final.json --set 'failures=[{"at": "20:04", "what": "origin", "duration": "20s"}]'"#)
    let count = try #require(text.firstMatch(of: #/failed for 20 s: ([\d,]+) viewers had a fatal error/#), "\(text)")
    #expect((9_000...11_000).contains(number(count.1)))
    #expect(!text.contains(#/\+- \d{3} %/#) && text.contains("median start-up"), "\(text)")
  }

  @Test("a cost says whose prices it has")
  func prices() throws {
    #expect(try answer("run \(Tool.quickSmoke) --until 6min").contains("a month at a cloud's list prices"))
  }

  @Test("titles need lengths only if somebody watches them")
  func lengths() throws {
    let result = try scratch.shell("simrun validate final.json --set viewers.memberships=10")
    #expect(result.status != 0 && result.errors.contains("the key 'lengths' is missing"))
  }

  @Test("headroom says how many viewers fit, and half as many if one of two vendors has to carry them all")
  func fits() throws {
    let text = try answer("headroom final.json")
    let counts = try #require(
      text.firstMatch(of: #/Fits ([\d,]+) viewers at once .*?limited by ash; ([\d,]+) with elm down/#), "\(text)")
    // 60 Gbit/s carry 20,000 viewers, less the overhead of the protocols.
    #expect((18_000...20_000).contains(number(counts.2)))
    #expect(abs(number(counts.1) / number(counts.2) - 2) < 0.05)
  }

  @Test("a change is shown as it was typed")
  func typedChange() throws {
    let text = try answer("what-if final.json --change cdn.prices.owned.setup=5000")
    #expect(text.contains("With cdn.prices.owned.setup=5000, "), "\(text)")
  }

  @Test("a comparison over a choice and an assumption opens with a chart, and its labels are no JSON")
  func grid() throws {
    let contracts = [0.01, 0.02].map { #"[{"per_gb":[{"price":\#($0)}]}]"# }.joined(separator: ",")
    let text = try answer(
      "compare final.json --days 1 --vary 'cdn.providers.ash.contracts=\(contracts)' "
        + "--vary live.0.audience.viewers=100,200")
    #expect(text.contains("price 0.02") && !text.contains("per_gb\":"), "\(text)")
    let page = try #require(try scratch.files("o")["report.html"])
    let chart = try #require(page.firstRange(of: "against the best design under each assumption"))
    #expect(try chart.lowerBound < #require(page.firstRange(of: "<table")).lowerBound)
  }

  @Test("a cluster says so if it has lost its majority, and names the takeover", arguments: [2, 3])
  func majority(dead: Int) throws {
    let scenario = """
      {"name": "zones", "kind": "cluster", "start": "20:00", "duration": "3min",
       "cluster": {"masters": 6, "replicas": 1, "node_timeout": "5s", "load": {"commands": "10/s"},
         "events": [{"at": "20:01", "action": "kill", "nodes": \(Array(0..<dead)), "for": "1min"}]}}
      """
    _ = try scratch.write(scenario, to: "zones.json")
    let text = try answer("zones.json")
    #expect(text.contains("needs 4 of the 6 masters, and 3 could vote") == (dead == 3), "\(text)")
    #expect(text.contains("TAKEOVER") == (dead == 3))
  }

  @Test("eval.csv has the scores of the exported files, like the summary")
  func quantScores() throws {
    let data = "--data digits.csv --features p0:p63 --label label --scale 1/16 --rows test --calibration-rows calib"
    _ = try scratch.shell("simrun init quant && simrun quant eval cnn.onnx \(data) --deep-rows 2 -o o")
    let correct = try ["eval", "exports"].map { try scratch.rows("o/\($0).csv").map { $0["correct"] } }
    #expect(correct[0].count == 3 && correct[0] == correct[1])
  }
}
