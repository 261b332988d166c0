import Foundation
import Testing

@Suite("Configurations keep their settings")
struct StoredSettingsTests {
  private let scratch: Scratch
  private let vary =
    "--vary viewers.memberships=200,300 --vary 'cdn.edge.sites.New York.disk=1GB,100GB' --replications 1 -q"

  init() throws {
    scratch = try Scratch()
    let own = try String(contentsOfFile: Tool.path("Tests/Fixtures/advice/own.json"), encoding: .utf8)
    _ = try scratch.write(own.replacing("east", with: "New York").replacing("4000", with: "300"), to: "own.json")
  }

  @Test("a site with a space in its name is a choice, in a comparison, its regenerated page and a sweep")
  func siteName() throws {
    let result = try scratch.shell(
      """
      simrun compare own.json \(vary) -o a && cp a/report.html first.html && simrun report a && cmp first.html a/report.html &&
      simrun sweep plan own.json \(vary.dropLast(3)) -o b && for k in 1 2 3 4; do simrun run --from b/design.txt --line $k; done &&
      simrun sweep collect b
      """)
    try #require(result.status == 0, "\(result.errors)")
    for folder in ["a", "b"] {
      let assumptions = try scratch.rows("\(folder)/recommendation.csv").map { $0["assumption"] }
      #expect(assumptions == ["viewers.memberships=200", "viewers.memberships=300"])
      let page = try #require(try scratch.files(folder)["report.html"])
      #expect(page.contains("disk of site New York") && page.contains("what is bought"), "\(folder)")
    }
  }

  @Test("explain takes the scenario's own configuration from a comparison, and refuses one that lacks it")
  func explain() throws {
    func hitRatio(_ options: String) throws -> Double? {
      _ = try scratch.shell("simrun explain own.json --against a \(options) > explained.csv")
      return try scratch.rows("explained.csv").first { $0["quantity"] == "hit_ratio" }?["simulated"].flatMap(
        Double.init)
    }
    _ = try scratch.shell("simrun compare own.json --vary cdn.edge.disk=5GB,100GB --replications 1 -q --no-html -o a")
    let simulated = try scratch.rows("a/summary.csv").filter {
      $0["entity"] == "all" && $0["metric"] == "byte_hit_ratio"
    }
    .compactMap { $0["value"].flatMap(Double.init) }
    try #require(simulated.count == 2 && simulated[1] > simulated[0] + 0.2)
    #expect(abs(try #require(try hitRatio("")) - simulated[1]) < 0.03)
    #expect(abs(try #require(try hitRatio("--set cdn.edge.disk=5GB")) - simulated[0]) < 0.03)
    let refused = try scratch.shell("simrun explain own.json --against a --set cdn.edge.disk=7GB")
    #expect(refused.status == 65 && refused.errors.contains("none of its 2 configurations"), "\(refused.errors)")
  }
}
