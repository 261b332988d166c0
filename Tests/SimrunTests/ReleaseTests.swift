import CSQLite
import Foundation
import TestTiers
import Testing
import TextFormats

@Suite("Files and commands of earlier releases")
struct ReleaseTests {
  private static let run = "simrun tiny.json -j 1 --no-html"

  @Test("the scenario that 8535bdf saved loads, and its results have the same viewers")
  func savedScenario() throws {
    let scratch = try Scratch.withReleases()
    let saved = try #require(try JSONText(readingFile: "\(scratch.path)/8535bdf/run/run.json").root.value["scenario"])
    _ = try scratch.write(saved.text(), to: "saved.json")
    let explain = "simrun explain saved.json --set duration=4h --against 8535bdf/run"
    let same = try scratch.shell("ln -s '\(Tool.path("scenarios/media"))' media; \(explain)")
    #expect(same.status == 0 && !same.errors.contains("viewers"), "\(same.errors)")
    let other = try scratch.shell("\(explain) --set viewers.memberships=1000")
    #expect(other.status == 0 && other.errors.contains("viewers"), "\(other.errors)")
  }

  @Test("the scenario and the design that 3715dc6 saved run")
  func savedDesign() throws {
    let result = try Scratch.withReleases().shell(
      """
      set -e; simrun 3715dc6/saved.json -j 1 -q --no-html -o o
      for line in 1 2 3 4; do simrun run --from 3715dc6/sweep/design.txt --line $line; done
      simrun sweep collect 3715dc6/sweep --no-html
      """)
    #expect(result.status == 0 && result.output.contains("4 of 4"), "\(result.errors)")
  }

  @Test("stored results give a report and serve as a baseline", arguments: ["8535bdf", "3715dc6"])
  func storedRun(release: String) throws {
    let result = try Scratch.withReleases().shell(
      """
      set -e; simrun report \(release)/run; \(Self.run) -o o --baseline-dir \(release)/run
      grep -E '^sessions,,run,1,[0-9]+,,[0-9]' o/baseline.csv
      grep -q '</html>' \(release)/run/report.html
      test "$(grep -c 'link of the network' \(release)/run/report.html)" = 0
      """)
    #expect(result.status == 0, "\(result.errors)")
  }

  @Test("stored databases are appended to")
  func storedDatabases() throws {
    let scratch = try Scratch.withReleases()
    _ = try scratch.shell("mkdir a b; gzip -dc 3715dc6/results.sqlite.gz > b/results.sqlite")
    let tables = try String(contentsOfFile: "\(scratch.path)/8535bdf/tables.sql", encoding: .utf8)
    for (folder, setup, runs) in [("a", tables, 1), ("b", "", 2)] {
      var (database, statement): (OpaquePointer?, OpaquePointer?)
      sqlite3_open("\(scratch.path)/\(folder)/results.sqlite", &database)
      #expect(sqlite3_exec(database, setup, nil, nil, nil) == SQLITE_OK)
      #expect(try scratch.shell("\(Self.run) -o \(folder) --sqlite").status == 0)
      sqlite3_prepare_v2(database, "SELECT count(*) FROM run", -1, &statement, nil)
      #expect(sqlite3_step(statement) == SQLITE_ROW && Int(sqlite3_column_int(statement, 0)) == runs)
      sqlite3_finalize(statement)
      sqlite3_close(database)
    }
  }

  @Test("an empty list of what fails means all of it")
  func emptyWhich() throws {
    let scratch = try Scratch.withReleases()
    func digest(_ keys: String) throws -> String {
      let failure = #"{"at": "20:01", "duration": "30s", "what": "edge-link"\#(keys)}"#
      return try scratch.shell("\(Self.run) --set 'failures=[\(failure)]' -v | grep digest").output
    }
    let all = try digest("")
    #expect(try !all.isEmpty && digest(#", "which": [], "servers": [], "share": 1"#) == all)
    #expect(try digest(#", "which": [0]"#) != all)
  }

  @Test("short metric names, varied seeds and names with a slash work; an empty name is refused", .long)
  func slowTierCommandLines() throws {
    let scratch = try Scratch.withReleases()
    #expect(try scratch.shell("\(Self.run) --fail-if 'byte_hit_ratio.mean > 0'").status == 3)
    #expect(try scratch.shell("\(Self.run) --set name=team/a && test -s reports/team/a/run.json").status == 0)
    for name in [#""""#, #"" ""#, "/", "a/../../b"] {
      #expect(try scratch.shell("\(Self.run) --set 'name=\(name)'").status == 65, "\(name)")
    }
    let seeds = try scratch.shell(
      """
      set -e; simrun compare tiny.json --vary seed=4,5 --replications 1 -q --no-html -o c
      simrun sweep plan tiny.json --vary seed=4,5 --replications 1 -o s > /dev/null
      simrun run --from s/design.txt --line 1; simrun run --from s/design.txt --line 2
      simrun sweep collect s -q --no-html; cmp c/summary.csv s/summary.csv; cut -d, -f2,4 c/summary.csv | uniq
      """)
    #expect(seeds.output == "configuration,seed\nseed=4,4\nseed=5,5\n", "\(seeds.errors)")
  }

  @Test("quant train accepts zero rounds")
  func noRounds() throws {
    let result = try Scratch.withReleases().shell(
      "simrun quant train --task abr --scenario '\(Tool.path("scenarios/smoke.json"))' --out a.onnx --rounds 0 "
        + "--sessions 4 --epochs 1 --trials 2 && test -s a.onnx")
    #expect(result.status == 0, "\(result.errors)")
  }

  @Test(
    "a newer format is refused with a message that says so", .long,
    arguments: [
      #"echo '{"format_version": 2, "future": 1}' > new.json; simrun validate new.json"#,
      "simrun report o", "simrun explain tiny.json --against o", "\(run) -o p --baseline-dir o", "\(run) -o o",
      "simrun sweep plan tiny.json --vary seed=1,2 -o s; sed -i 's/-version 1/-version 2 --future/' s/design.txt; "
        + "simrun run --from s/design.txt --line 1",
    ])
  func slowTierNewerFormat(command: String) throws {
    let result = try Scratch.withReleases().shell(
      #"\#(Self.run) -o o; sed -i 's/"format_version": 1/"format_version": 2/' o/run.json; \#(command)"#)
    #expect(result.status == 65 && result.errors.contains("format version 2 is newer"), "\(result.errors)")
  }
}
