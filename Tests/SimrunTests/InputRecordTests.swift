import Foundation
import TestTiers
import Testing

extension Scratch {
  /// A folder with base.json, and a file of each kind that a scenario can name.
  static func withInputs() throws -> Scratch {
    let scratch = try Scratch()
    _ = try scratch.shell(
      """
      cp -R '\(Tool.path("Tests/Fixtures/key-effects"))/.' '\(Tool.path("scenarios/learned"))/.' '\(Tool.path("scenarios/media"))' .
      sed -i 's/6000/600/' base.json; echo uses > mine.score
      """)
    return scratch
  }
}

@Suite("The record of input files")
struct InputRecordTests {
  private static let tables =
    "cdn.edge.sites=sites.csv catalog.titles=titles.csv viewers.sessions=sessions.csv cdn.edge.content=content.csv"
  /// Appends a `doc_string` to an ONNX model.
  private static let retrain = #"printf '\062\001x' >>"#

  @Test(
    "no result is reused after an input has changed", .long,
    arguments: [
      ("seed=1", "sed -i s/400MB/500MB/ base.json"), ("seed=1", "echo >> title.json"), (tables, "echo >> sites.csv"),
      (tables, "echo >> titles.csv"), (tables, "echo >> sessions.csv"), (tables, "echo >> content.csv"),
      ("cdn.edge.policy=score:mine.score", "echo idle > mine.score"),
      ("network.edge_trace=link.txt", "echo >> link.txt"),
      ("viewers.access.0.traces=traces", "for trace in traces/*; do echo >> $trace; done"),
      ("viewers.access.0.traces=traces", "cp link.txt traces/more.txt"),
      ("catalog.manifest=media/manifest.mpd", "echo >> media/manifest.mpd"),
      ("catalog.manifest=media/master.m3u8", "echo >> media/media_2.m3u8"),
      ("catalog.manifest=media/manifest.mpd", "printf xyz | dd of=media/seg-1-002.m4s bs=1 seek=9000 conv=notrunc"),
      ("ingest.chunks.media=source.mp4", "printf xyz | dd of=source.mp4 bs=1 seek=9000 conv=notrunc"),
      ("player.abr=neural:model=abr.onnx", "\(retrain) abr.onnx"),
      (
        "cdn.edge.policy=hot-title-placement cdn.edge.forecaster=learned:model=popularity.onnx",
        "\(retrain) popularity.onnx"
      ),
    ])
  func slowTierReuse(settings: String, edit: String) throws {
    let options = settings.split(separator: " ").map { "--set \($0)" }.joined(separator: " ")
    let result = try Scratch.withInputs().shell(
      """
      set -e; cat media/init-1.mp4 media/seg-1-001.m4s > source.mp4
      go() { simrun run base.json --until 20s --no-html -o o \(options) > said; grep -c Reused said || true; }
      go; touch *.*; go; \(edit); go
      """)
    #expect(result.output == "0\n1\n0\n", "\(result.errors)")
  }

  @Test("a table from a pipe is part of a run's identity too")
  func pipe() throws {
    let result = try Scratch.withInputs().shell(
      """
      go() { simrun run base.json --until 20s --no-html -o o --set catalog.titles=/dev/stdin | grep -c Reused; }
      cat titles.csv | go; cat titles.csv | go; (cat titles.csv; echo) | go
      """)
    #expect(result.output == "0\n1\n0\n", "\(result.errors)")
  }

  @Test("every source file that opens an input records it")
  func openers() throws {
    let result = try Tool.shell(
      "grep -rlE 'O_RDONLY|fopen[(]' . --include='*.swift' | xargs grep -L OpenedFiles.note | xargs -n1 basename | sort",
      in: Tool.path("Sources"))
    // These read a folder, /sys, the time zones, the checksums themselves, a folder again, and /proc.
    #expect(
      result.output
        == "AtomicFile.swift\nHugePages.swift\nLocalTime+Text.swift\nOpenedFile.swift\nOutputFile.swift\n"
        + "ProcessLimits.swift\n"
    )
  }

  @Test(
    "no command replaces its input",
    arguments: [
      ("sites.csv", "rm sessions.csv; simrun run base.json --set cdn.edge.sites=sites.csv -o ."),
      ("o/run.json", "mkdir o; cp title.json o; cp base.json o/run.json; simrun run o/run.json -o ./o/"),
      ("trace.svg", "printf '1,1,5\\n2,1,5\\n' > trace.svg; simrun cache trace.svg --size 10 --plot trace.svg"),
      ("media/init-0.mp4", "ln -s media/init-0.mp4 link.mp4; simrun media rewrite link.mp4 media/init-0.mp4"),
    ])
  func inputs(file: String, command: String) throws {
    let scratch = try Scratch.withInputs()
    let result = try scratch.shell(command.replacing("simrun", with: "cp \(file) before; simrun"))
    #expect(result.status == 74 && result.errors.contains("\(file): it is an input"), "\(result.errors)")
    #expect(try scratch.shell("cmp before \(file)").status == 0)
  }

  @Test(
    "a user's file in a results folder is neither replaced nor removed",
    arguments: [
      ("cdn.csv", "run", 74), ("audience.csv", "run", 74), ("report.html", "run", 74), ("run.json", "run", 74),
      ("charts/platform.svg", "run", 74), ("report.html", "run --no-html", 0), ("baseline.csv", "run --no-html", 0),
      ("failures.csv", "headroom", 74), ("additions.txt", "headroom", 74),
      ("design.txt", "sweep plan --vary seed=1,2", 74),
    ])
  func others(file: String, verb: String, status: Int32) throws {
    let scratch = try Scratch.withInputs()
    let command = "simrun \(verb) base.json --until 20s -o o"
    let result = try scratch.shell("mkdir -p o/charts; echo mine > o/\(file); \(command) && \(command)")
    #expect(result.status == status, "\(result.errors)")
    #expect(try scratch.shell("cat o/\(file)").output == "mine\n")
  }

  @Test(
    "a sweep does not mix runs from before and after an edit, and keeps its complete tables", .long,
    arguments: ["echo idle > mine.score", "sed -i s/600/300/ base.json"])
  func slowTierSweep(edit: String) throws {
    let scratch = try Scratch.withInputs()
    func collect(after script: String) throws -> Tool.Result {
      try scratch.shell(
        "line() { simrun run --from s/design.txt --line $1; }; \(script); simrun sweep collect s --no-html -q")
    }
    let plan = "simrun sweep plan base.json --set cdn.edge.policy=score:mine.score --vary cdn.edge.disk=1GB,2GB"
    #expect(
      try collect(after: "\(plan) --replications 1 -o s; line 1; echo '// note' >> base.json; line 2").status == 0)
    let complete = try scratch.tables("s")
    let outdated = try collect(after: edit)
    #expect(outdated.status == 0 && outdated.errors.contains("has changed since"))
    let mixed = try collect(after: "line 2")
    #expect(
      mixed.status == 1 && mixed.errors.contains("changed during") && mixed.errors.contains("missing: line 1 of 2"))
    #expect(try scratch.tables("s") == complete)
    let updated = try collect(after: "line 1")
    #expect(try updated.status == 0 && !updated.errors.contains("changed") && scratch.tables("s") != complete)
  }
}
