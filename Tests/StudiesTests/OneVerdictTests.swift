import Findings
import PageLayout
@testable import Advice
@testable import ReportData
@testable import Reporting
import SimEngine
import Testing
import TextFormats

@testable import Runs
@testable import ScenarioFiles
@testable import Studies
@testable import RunResults

@Suite("One set of figures, one verdict")
struct OneVerdictTests {
  /// A grid of policies and disks with random costs.
  ///
  /// Odd seeds have one replication with subsamples, and finalists that are repeated with other catalogs. With every third
  /// seed, today's design is not among those compared.
  private func comparison(seed: UInt64) -> ComparisonResults {
    var random = RandomStream(StreamKey(seed: seed, replication: 0, entity: "costs", purpose: "test"))
    let grid = ["lru", "s3fifo", "arc"].prefix(2 + Int(seed % 4 / 2)).flatMap { policy in
      ["8TB", "16TB", "32TB"].map { [(path: "cdn.edge.policy", value: policy), (path: "cdn.edge.disk", value: $0)] }
    }
    let byDisk = (0..<3).map { _ in 40_000 * random.uniform() }
    let means = grid.indices.map { 400_000 + byDisk[$0 % 3] + 4_000 * random.uniform() }
    let (noise, catalogs) = (8_000 * random.uniform(), (0..<6).map { _ in 30_000 * random.uniform() })
    let isRepeated = seed % 2 == 1
    func run(_ design: Int, _ number: Int) -> Replication {
      let metric = Metrics.monthlyCost.total
      var deviations = Table(ExtraRuns.subsampleColumns)
      for (index, deviation) in [1.0, -1, 2, -2].enumerated() where isRepeated {
        let key = [metric.component, metric.name, metric.unit, "\(index)"].map(Table.Cell.text)
        deviations.append(key + [.number(deviation * Double(10 * design))])
      }
      let cost = means[design] + catalogs[number] + noise * random.uniform()
      let row = MetricRow(component: metric.component, metric: metric.name, unit: metric.unit, value: cost)
      return Replication(number: "\(number)", summary: [row], deviations: deviations)
    }
    let all = grid.enumerated().map { design, settings in
      ResultFiles.Configuration(
        name: ExperimentDesign.name(settings), replications: (0..<(isRepeated ? 1 : 6)).map { run(design, $0) },
        settings: settings)
    }
    var results = ComparisonResults(configurations: seed % 3 == 0 ? Array(all.dropFirst()) : all, baseline: 1)
    results.unchanged = [all[0]]
    for first in all[0].replications where seed % 3 == 0 {
      results.extra.add(first, of: all[0].name, under: nil, input: "")
    }
    let decision = RankedChoices(results).decisions[0]
    for name in isRepeated ? decision.finalists.map(decision.name) : [] {
      let design = all.firstIndex { $0.name == name } ?? 0
      for number in 1..<4 { results.extra.add(run(design, number), of: name, under: nil, input: "") }
    }
    return results
  }

  @Test("the terminal, the page and the files agree on cost, winner and significance")
  func agreement() throws {
    let scratch = try TemporaryFolder()
    try scratch.write("configuration,replication,component,entity,metric,unit,value\n", to: "summary.csv")
    let folder = try ResultFolder(scratch.path)
    var seen: Set<String> = []
    for seed in 0..<60 as Range<UInt64> {
      let results = comparison(seed: seed)
      let choices = RankedChoices(results)
      let text = choices.screen(name: "x", width: 200).text
      let html = try CompareReport(results, choices: choices, name: "x", scenario: nil, folder: folder, metrics: [])
        .page()
        .page.html
      let advice = try #require(AdviceFiles.recommendations(choices.decisions).records.first)
      let (cost, today) = (
        try #require(advice.number("cost_per_month")), try #require(advice.number("reference_cost_per_month"))
      )
      let (saving, half) = (
        try #require(advice.number("saving_per_year")), try #require(advice.number("half_width_95"))
      )

      // A row is its policy, its disk, its cost, and whether it is marked.
      let terminal = text.matches(of: #/\n *\d* +(\w+) +(\d+TB) +(\$[\d,]+)(\*?)/#).map {
        ["\($0.1)", "\($0.2)", "\($0.3)", "\($0.4)"]
      }
      let page = html.matches(of: #/>(\w+)</td><td[^>]*>(\d+TB)</td><td class="number( marked)?"[^>]*>(\$[\d,]+)</#)
        .map { ["\($0.1)", "\($0.2)", "\($0.4)", $0.3 == nil ? "" : "*"] }
      func name(_ row: [String]) -> String { "cdn.edge.policy=\(row[0]) cdn.edge.disk=\(row[1])" }
      try #require(terminal.count == choices.rows.count && terminal == page, "seed \(seed): \(text)")
      #expect(
        name(terminal[0]) == advice["configuration"] && terminal[0][2] == Currency.dollar.text(cost)
          && terminal[0][3] == "*")
      for record in choices.file.records {
        let row = try #require(terminal.first { name($0) == record["configuration"] })
        #expect(row[2] == record.number("cost_per_month").map { Currency.dollar.text($0) })
        #expect((row[3] == "*") == (record["is_contender"] == "1"))
      }
      // Only a design that saves next to nothing more may follow the winner.
      let costs = choices.rows.map { $0.figures[0] }.filter { !(cost - 0.001 * today..<cost).contains($0) }
      #expect(costs == costs.sorted() && abs(12 * (today - cost) - saving) < 1e-3, "seed \(seed)")

      let reference = try #require(terminal.first { name($0) == advice["reference"] })
      let headline = String(text.split(separator: "\n")[1])
      #expect(reference[2] == Currency.dollar.text(today) && html.contains("<h1>\(SVGText.escaped(headline))</h1>"))
      guard advice["configuration"] != advice["reference"] else {
        #expect(headline == "Recommended: keep today's design")
        seen.insert("kept")
        continue
      }
      let isSignificant = saving > half
      #expect(headline.hasPrefix(isSignificant ? "Recommended: " : "Best so far: "), "seed \(seed): \(text)")
      #expect((reference[3] == "*") == !isSignificant)
      #expect(text.contains("\(Currency.dollar.text(saving)) a year +- \(Currency.dollar.text(half, digits: 2))"))
      #expect(
        html.contains(
          "<b>\(Currency.dollar.text(saving))</b><span>saved a year ±\u{A0}\(Currency.dollar.text(half, digits: 2))"))

      func changes(_ row: [String]) -> Int { zip(row, reference).prefix(2).count { $0 != $1 } }
      let hasSimpler = terminal.contains { $0[3] == "*" && changes($0) < changes(terminal[0]) }
      for output in [text, html] {
        #expect(output.contains(#/Simpler.* is not significantly (less|worse)/#) == hasSimpler, "seed \(seed): \(text)")
      }
      seen.formUnion([isSignificant ? "significant" : "tentative", hasSimpler ? "simpler" : "none simpler"])
    }
    #expect(seen == ["kept", "significant", "tentative", "simpler", "none simpler"])
  }
}
