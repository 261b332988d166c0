import Foundation
import Testing

@Suite("A command replaces only its own unchanged output")
struct OverwriteTests {
  private static let run = "simrun run tiny.json --until 80s -q -o o"
  private static let fit = "simrun fit views.csv -o o/service.json"

  /// A folder with a tiny.json of ten members, the stored files of earlier releases, and an export of 40 sessions in two countries.
  private func scratch() throws -> Scratch {
    let scratch = try Scratch.withQuickTiny()
    _ = try scratch.shell("sed -i 's/1200/10/' tiny.json")
    let rows = (0..<40).map {
      "2026-03-0\(2 + $0 / 10)T\(10 + $0 % 10):00:00Z,t\($0 % 7),600,\(["DE", "FR"][$0 % 2])\n"
    }
    _ = try scratch.write("time,title,watch_s,country\n" + rows.joined(), to: "views.csv")
    return scratch
  }

  /// Expects that a command names a file and changes nothing, and that it succeeds with --force.
  private func expectRefusal(of command: String, after setUp: String, naming reason: String) throws {
    let scratch = try scratch()
    let prepared = try scratch.shell("set -e; \(setUp); cp -R o before")
    try #require(prepared.status == 0, "\(prepared.errors)")
    let refused = try scratch.shell(command)
    #expect(refused.status == 74 && refused.errors.contains(reason), "\(refused.errors)")
    #expect(refused.errors.contains("--force"))
    #expect(try scratch.shell("diff -r before o").status == 0)
    let forced = try scratch.shell("\(command) --force && \(command) && ! diff -r before o")
    #expect(forced.status == 0, "\(forced.errors)")
  }

  @Test(
    "an edited file stops the command that wrote it",
    arguments: [
      (fit, "service.json", #"s/"cdn": {/& "prices": { "egress_per_gb": 0.004 },/"#), (fit, "sites.csv", "s/DE/XX/"),
      (run, "summary.csv", "s/sessions/plays/"), (run, "report.html", "s/<title>/&My /"),
      (run, "run.json", #"s/"seed":/"note": "mine", &/"#),
      ("simrun sweep plan tiny.json --vary seed=1,2 -o o", "design.txt", "1d"),
    ])
  func edited(command: String, file: String, edit: String) throws {
    try expectRefusal(
      of: command, after: "\(command); sed -i '\(edit)' o/\(file)", naming: "o/\(file): it has been changed")
  }

  @Test(
    "a user's file stops fit, whatever its header or ending",
    arguments: [
      ("titles.csv", "name,length_s,weight", fit), ("service.json", #"{"name": "mine"}"#, fit),
      ("week1.csv.gz", "time,title", "simrun fit views.csv -o o/week1.csv.gz"),
    ])
  func foreign(file: String, text: String, command: String) throws {
    try expectRefusal(of: command, after: "mkdir o; echo '\(text)' > o/\(file)", naming: "o/\(file): it exists")
  }

  @Test(
    "one kind of result does not replace another",
    arguments: [
      ("simrun compare tiny.json --until 80s --vary seed=1,2 --replications 1 -q --no-html -o o", run, "compare"),
      (run, "simrun headroom tiny.json -q --no-html -o o", "run"), (run, fit, "run"), (fit, run, "fit"),
      ("cp -R 3715dc6/run o", "simrun headroom tiny.json -q --no-html -o o", "run"),
    ])
  func kinds(first: String, second: String, owner: String) throws {
    try expectRefusal(of: second, after: first, naming: "a result of 'simrun \(owner)'")
  }

  @Test("a forced run leaves no tables of the comparison that it replaces")
  func displaced() throws {
    let result = try scratch().shell(
      """
      simrun compare tiny.json --until 80s --vary seed=1,2 --replications 1 -q -o o; ls o | grep -c -e compare -e ranking
      \(Self.run) --force; ls o | grep -c -e compare -e ranking
      """)
    #expect(result.output == "2\n0\n", "\(result.errors)")
  }

  @Test("fit replaces its own files, also with other columns and after the folder has moved")
  func refit() throws {
    let result = try scratch().shell(
      "simrun fit views.csv -o a/service.json > log; cp -R a o; \(Self.fit) --columns country=none > log; ls o; wc -l < o/sites.csv"
    )
    #expect(
      result.output
        == "datapackage.json\nfit.html\nladder.json\nservice.json\nsessions.csv\nsites.csv\ntitles.csv\n2\n",
      "\(result.errors)")
  }

  @Test("a fit without checksums is moved to a backup once, and the output names it")
  func legacyFit() throws {
    let result = try scratch().shell(
      """
      set -e; \(Self.fit) > log; rm o/.simrun-checksums; echo mine,0.1,,DE >> o/sites.csv; cp -R o before
      \(Self.fit) | grep -c o/fit.backup; diff -r before o/fit.backup; \(Self.fit) > log; ls -d o/fit.b*; ! grep mine o/sites.csv
      """)
    #expect(result.status == 0 && result.output == "1\no/fit.backup\n", "\(result.output) \(result.errors)")
  }

  @Test(
    "the results of an earlier release move to a backup with their edits, and the user's other files stay",
    arguments: ["8535bdf", "3715dc6"])
  func legacyRun(release: String) throws {
    let result = try scratch().shell(
      """
      set -e; cp -R \(release)/run o; echo mine > o/notes.csv; simrun report o > log; test ! -e o/results.backup
      echo checked >> o/summary.csv; echo old > o/baseline.csv; cp -R o before; \(Self.run) --no-html
      for file in summary.csv baseline.csv run.json; do cmp before/$file o/results.backup/$file; done
      test ! -e o/report.html; test ! -e o/baseline.csv; \(Self.run) --seed 2; ls -d o/*backup*; cat o/notes.csv
      """)
    #expect(result.status == 0 && result.output == "o/results.backup\nmine\n", "\(result.output) \(result.errors)")
    #expect(result.errors.contains("moved to o/results.backup"))
  }

  @Test("a result with the checksums of a later release stops the command")
  func newerChecksums() throws {
    try expectRefusal(
      of: "\(Self.run) --seed 2", after: "\(Self.run); sed -i '/format_version/s/1/999/' o/.simrun-checksums",
      naming: "summary.csv: it exists")
  }

  @Test(
    "an empty path is a usage error",
    arguments: [
      "run tiny.json -o", "compare tiny.json --out", "what-if tiny.json --growth 5% -o", "headroom tiny.json -o",
      "sweep plan tiny.json --vary seed=1,2 -o", "fingerprint tiny.json --out", "fit views.csv -o", "play --segments",
      "cache views.csv --plot", "quant eval m.onnx --outputs", "quant eval m.onnx --export-qdq", "cache generate",
      "report", "sweep collect",
    ])
  func emptyPath(command: String) throws {
    let result = try scratch().shell("simrun \(command) ''")
    #expect(result.status == 2 && result.errors.contains("needs a path, but is empty"), "\(result.errors)")
  }

  @Test(
    "report keeps the page of a what-if whose files were still moving, or that has lost its run.json",
    arguments: [
      "mkdir o/.new.committed; printf run.json > o/.new.committed/.plan; mv o/run.json o/changed.json o/.new.committed",
      "rm o/run.json",
    ])
  func interruptedWhatIf(damage: String) throws {
    let result = try scratch().shell(
      """
      set -e; simrun what-if tiny.json --growth 50% -q -o o; cp o/report.html page; \(damage)
      simrun report o || echo $?; cmp page o/report.html
      """)
    #expect(result.status == 0 && result.output == "2\n" && result.errors.contains("what-if"), "\(result.errors)")
  }

  @Test("equal results have equal checksums, whatever the folder and the number of jobs")
  func deterministic() throws {
    let result = try scratch().shell(
      "\(Self.run) -j 1; simrun tiny.json --until 80s -q -j 2 -o p; cmp o/.simrun-checksums p/.simrun-checksums")
    #expect(result.status == 0, "\(result.output) \(result.errors)")
  }

  @Test("a single output keeps a backup of a user's file or an edited one, and none of its own")
  func singleFile() throws {
    let result = try scratch().shell(
      """
      set -e; go() { simrun cache generate t.csv --requests 20 "$@" > log; }
      echo mine > t.csv; go; go --seed 2; echo edited > t.csv; go; echo forced > t.csv; go --force; cat t.csv.backup*
      """)
    #expect(result.status == 0 && result.output == "mine\nedited\n", "\(result.output) \(result.errors)")
    #expect(result.errors.contains("moved to t.csv.backup-2"))
  }

  @Test(
    "a forced run leaves no table of the old one, even if it was edited or has no checksum",
    arguments: [#"sed -i 's/^/"/' o/incidents.csv"#, "rm o/.simrun-checksums"])
  func forced(change: String) throws {
    let result = try scratch().shell(
      """
      set -e; \(Self.run) --set 'failures=[{"at": "20:01", "what": "origin", "duration": "10s"}]'; test -e o/incidents.csv
      \(change); echo mine > o/notes.csv; \(Self.run) --force; simrun run tiny.json --until 80s -q -o fresh
      mv o/notes.csv .; rm -rf o/results.backup; (cd o; find . | sort) > forced; (cd fresh; find . | sort) | diff - forced
      """)
    #expect(result.status == 0, "\(result.output) \(result.errors)")
  }

  @Test("the same bytes are written again without checksums", arguments: ["simrun report o", run])
  func sameBytes(command: String) throws {
    let result = try scratch().shell("set -e; \(Self.run); rm o/.simrun-checksums; \(command) > log")
    #expect(result.status == 0, "\(result.errors)")
  }

  @Test("without checksums, an edited page and the result of another seed move to a backup")
  func otherBytes() throws {
    let result = try scratch().shell(
      """
      set -e; \(Self.run); rm o/.simrun-checksums; echo mine >> o/report.html; cp -R o before; simrun report o > log
      cmp before/report.html o/results.backup/report.html; cmp before/summary.csv o/summary.csv
      \(Self.run) --seed 2; cmp before/summary.csv o/results.backup-2/summary.csv
      """)
    #expect(result.status == 0, "\(result.output) \(result.errors)")
  }

  @Test("copies of tables are not taken for the result of an earlier release", arguments: ["summary.csv", "*.csv"])
  func copiedTables(files: String) throws {
    try expectRefusal(
      of: "\(Self.run) --seed 2", after: "\(Self.run); mv o p; mkdir o; cp p/\(files) o",
      naming: "summary.csv: it exists")
  }

  @Test("a forced run does not reuse edited tables that have no checksums")
  func forcedRepeat() throws {
    let result = try scratch().shell(
      """
      set -e; \(Self.run); rm o/.simrun-checksums; cp o/summary.csv before; sed -i '2s/[0-9.]*$/77/' o/summary.csv
      \(Self.run) --force; cmp before o/summary.csv
      """)
    #expect(result.status == 0, "\(result.output) \(result.errors)")
  }
}
