import Foundation
import TestTiers
import Testing

@Suite("The starter scenario")
struct StarterTests {
  /// What a command said, and the bill, the purchase and the winner that it found.
  private struct Answer {
    var isRefused = false
    var assumed = ""
    var amounts: [Double] = []
    var winner = ""

    /// The keys that the line `Assumed` gives in parentheses.
    var keys: [Substring] { assumed.matches(of: #/\(([^)]+)\)/#).flatMap { $0.1.split(separator: ", ") } }

    func differs(from other: Answer) -> Bool {
      winner != other.winner || zip(amounts, other.amounts).contains { abs($0 - $1) > 0.2 * $1 }
    }
  }

  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  @Test("the executable alone writes it and runs it, and says that the other examples are missing")
  func alone() throws {
    let result = try scratch.shell(
      """
      mkdir -p far/away/bin && cp '\(Tool.executable.path)' far/away/bin && cd far/away/bin
      ./simrun doctor | grep examples; ./simrun init service > /dev/null; ./simrun init smoke
      wc -l < service.json > ../../../lines; ./simrun service.json --days 2 > ../../../summary
      """)
    #expect(result.output.hasPrefix("examples,optional,") && result.errors.contains("not installed"))
    #expect(try Int(scratch.shell("cat lines").output.unwrapped) ?? .max <= 70)
    let lines = OneScreenTests.check(try scratch.shell("cat summary").output)
    #expect(lines.count { $0.hasPrefix("Assumed") } == 1)
  }

  /// A copy without each key in turn.
  private func omissions(_ value: Any) -> [(path: [String], rest: Any)] {
    if let object = value as? [String: Any] {
      return object.sorted { $0.key < $1.key }.flatMap { key, inner in
        [([key], object.filter { $0.key != key })]
          + omissions(inner).map { ([key] + $0.path, object.merging([key: $0.rest]) { $1 }) }
      }
    }
    guard let items = value as? [Any] else { return [] }
    return items.indices.flatMap { index in
      omissions(items[index]).map { ($0.path, Array(items[..<index]) + [$0.rest] + items[(index + 1)...]) }
    }
  }

  private func answers(_ scenario: Any) throws -> [Answer] {
    try JSONSerialization.data(withJSONObject: scenario).write(to: URL(fileURLWithPath: "\(scratch.path)/s.json"))
    // A fifth of the viewers of each site, and coarse samples, give the same answers sooner.
    let quick = "--set scale.viewers=0.2 --set cdn.sample_rate=499 -v -j 1 --no-html -o out"
    let vary = "--vary cdn.edge.owned=true,false --vary cdn.edge.disk_factor=1,8 --replications 1"
    return try ["run --days 2", "headroom", "compare --days 2 \(vary)"].map { command in
      let result = try scratch.shell("rm -rf out; simrun \(command) s.json \(quick)")
      guard result.status == 0 else { return Answer(isRefused: [65, 66].contains(result.status)) }
      var answer = Answer()
      answer.assumed = result.output.firstMatch(of: #/Assumed(?:.+\n)+/#).map { String($0.0).unwrapped } ?? ""
      func sum(_ column: String, _ rows: [[String: String]]) -> Double {
        rows.reduce(0) { $0 + ($1[column].flatMap(Double.init) ?? 0) }
      }
      if command == "headroom" {
        let rows = try scratch.rows("out/headroom.csv")
        answer.amounts = ["add_gbps", "add_total_cost_per_month"].map { sum($0, rows) }
      } else if command.hasPrefix("run") {
        answer.amounts = [sum("cost_per_month", try scratch.rows("out/bill.csv"))]
      } else {
        answer.winner = try scratch.rows("out/ranking.csv").first?["configuration"] ?? ""
      }
      return answer
    }
  }

  @Test("without any one key, the answer stays, or the command is refused, or Assumed names the key", .long)
  func releaseTierLeavingOutEachKey() throws {
    let text = try scratch.shell("simrun init service > /dev/null; simrun validate --plain service.json").output
    let starter = try JSONSerialization.jsonObject(with: Data(text.utf8))
    let whole = try answers(starter)
    #expect(whole[0].amounts[0] > 0 && whole[1].amounts[1] > 0 && !whole[2].winner.isEmpty)
    let features = ["cdn.providers", "cdn.steering", "cdn.overflow", "cdn.prices.owned"]
    var (tried, named) = (0, 0)
    for (path, rest) in omissions(starter) where !features.contains(path.joined(separator: ".")) {
      tried += 1
      for (answer, reference) in zip(try answers(rest), whole) where !answer.isRefused {
        guard answer.amounts.count != reference.amounts.count || answer.differs(from: reference) else { continue }
        named += 1
        // A group is named by a key inside it.
        let isNamed = answer.keys.contains { key in
          !reference.keys.contains(key) && key.split { ".[".contains($0) }.contains { $0 == path[path.count - 1] }
        }
        #expect(isNamed, "\(path.joined(separator: ".")): \(answer) instead of \(reference)")
      }
    }
    #expect(tried > 70 && named > 10, "\(tried) keys, \(named) changed answers")
  }
}
