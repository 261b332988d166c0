import Foundation
import TestTiers
import Testing

@Suite("Results are replaced completely or not at all")
struct ReplacementTests {
  private static let compare = "simrun compare tiny.json -j 1 -q --vary cdn.edge.disk=1GB,2GB --replications 2 -o o"
  private static let sweep = """
    simrun sweep plan tiny.json --vary seed=1,2 --replications 1 -o o
    simrun run --from o/design.txt --line 1; simrun sweep collect o; simrun run --from o/design.txt --line 2
    """
  private static func fit(_ site: String) -> String {
    "simrun fit '\(Tool.path("Tests/Fixtures/logs/\(site).log.gz"))' -o o/e.json"
  }

  @Test(
    "a full disk leaves the earlier results", .long,
    arguments: [
      (compare, "\(compare) --seed 5", 80), (sweep, "simrun sweep collect o", 60), (fit("muc1"), fit("ber2"), 20),
    ])
  func slowTierFullDisk(first: String, second: String, blocks: Int) throws {
    let result = try Scratch.withQuickTiny().shell(
      """
      (\(first)) > /dev/null; cp -R o before
      (trap '' XFSZ; ulimit -f \(blocks); \(second) > /dev/null); echo $?; diff -r before o
      """)
    #expect(result.status == 0 && result.output == "74\n", "\(result.output) \(result.errors)")
  }

  @Test("the finished runs survive results that cannot be written")
  func runsSetAside() throws {
    let result = try Scratch.withQuickTiny().shell(
      """
      mkdir -p o/compare.csv; \(Self.compare); echo $?; ls o.checkpoints | wc -l; rmdir o/compare.csv
      sed -i 's/,all,hit_ratio,/,all,hit_RATIO,/' o.checkpoints/*; \(Self.compare); grep -c hit_RATIO o/summary.csv; ls -d o*
      """)
    // Two of the six saved runs are those of the unchanged scenario.
    #expect(result.output == "74\n6\n4\no\n", "\(result.output) \(result.errors)")
  }

  @Test("the next reader completes a replacement that was killed after its commit")
  func recovery() throws {
    // The state after one of the new files has moved.
    let result = try Scratch.withQuickTiny().shell(
      """
      set -e; simrun tiny.json -q --no-html -o o; touch o/stale.csv o/mine.csv
      simrun tiny.json -q --no-html -o new --seed 2; cp -R new o/.new.committed
      printf 'run.json\\0stale.csv' > o/.new.committed/.plan; rm o/run.json; mv o/.new.committed/cdn.csv o
      simrun explain tiny.json --against o > /dev/null; touch new/mine.csv; diff -r new o
      """)
    #expect(result.status == 0, "\(result.output) \(result.errors)")
  }
}
