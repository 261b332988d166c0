import Foundation
import TestTiers
import Testing

@Suite("Interruptions lose no finished work")
struct InterruptionTests {
  /// A command, and what leaves other finished results in its folder beforehand.
  struct Study: CustomTestStringConvertible {
    var arguments: [String]
    var preparation: String
    var runs: Int

    var testDescription: String { arguments[0] }

    init(_ command: String, after preparation: String, runs: Int) {
      (arguments, self.preparation, self.runs) = (command.split(separator: " ").map(String.init), preparation, runs)
    }
  }

  private static let compare = "compare tiny.json -j 2 -q --vary cdn.edge.disk=1GB,2GB --replications 4 -o o"
  private static let studies = [
    Study("run tiny.json -j 2 -q --replications 8 -o o", after: "simrun tiny.json -q --seed 9 -o o", runs: 8),
    Study(compare, after: "simrun compare tiny.json -q --vary cdn.edge.disk=1GB,2GB --replications 1 -o o", runs: 6),
    Study(
      "sweep collect o -q",
      after: """
        simrun sweep plan tiny.json --vary cdn.edge.disk=1GB,2GB --replications 2 -o o
        for line in 1 3; do simrun run --from o/design.txt --line $line; done; simrun sweep collect o
        for line in 2 4; do simrun run --from o/design.txt --line $line; done
        """, runs: 0),
  ]

  /// The saved runs of the folder `o`, each with the number of its file.
  private func checkpoints(_ scratch: Scratch) -> Set<String> {
    let (files, folder) = (FileManager.default, "\(scratch.path)/o/.checkpoints")
    let names = ((try? files.contentsOfDirectory(atPath: folder)) ?? []).filter { !$0.hasPrefix(".") }
    return Set(
      names.compactMap { name in
        (try? files.attributesOfItem(atPath: "\(folder)/\(name)"))?[.systemFileNumber].map { "\(name) \($0)" }
      })
  }

  /// Sends a signal so many milliseconds after the folder is locked and has so many saved runs.
  private func interrupt(_ arguments: [String], in scratch: Scratch, signal: Int32, runs: Int, delay: Int) throws -> (
    Tool.Result, seen: Set<String>
  ) {
    var seen: Set<String> = []
    let result = try Tool.call(arguments, in: scratch.path) { process in
      func isLocked() -> Bool {
        (try? String(contentsOfFile: "\(scratch.path)/o/.lock", encoding: .utf8)) == "\(process.processIdentifier)\n"
      }
      while process.isRunning, !isLocked() || checkpoints(scratch).count < runs { Thread.sleep(forTimeInterval: 0.002) }
      Thread.sleep(forTimeInterval: Double(delay) / 1000)
      seen = checkpoints(scratch)
      if process.isRunning { kill(process.processIdentifier, signal) }
    }
    return (result, seen)
  }

  private func check(_ study: Study, seed: UInt64) throws {
    var random = RandomLayout.Random(state: seed)
    let (reference, scratch) = (try Scratch.withReleases(), try Scratch.withReleases())
    for folder in [reference, scratch] { try #require(try folder.shell(study.preparation).status == 0) }
    try #require(try Tool.call(study.arguments, in: reference.path).status == 0)
    let (earlier, complete) = (try scratch.tables("o"), try reference.tables("o"))
    try #require(earlier != complete)
    var saved: Set<String> = []
    for (round, signal) in [SIGINT, SIGTERM, SIGKILL].shuffled(using: &random).enumerated() {
      // The later the round, the more runs have ended; the last one may meet the writing of the results.
      let runs = min(study.runs, round * study.runs / 3 + random.below(study.runs / 3 + 2))
      let (result, seen) = try interrupt(
        study.arguments, in: scratch, signal: signal, runs: runs, delay: random.below(study.runs > 0 ? 30 : 150))
      #expect([0, 130, SIGKILL].contains(result.status), "\(result.errors)")
      // A reader completes a replacement that was cut short.
      #expect(try scratch.shell("simrun explain tiny.json --set cdn.edge.disk=1GB --against o").status == 0)
      let tables = try scratch.tables("o")
      if tables == complete { break }
      saved.formUnion(seen)
      #expect(tables == earlier, "signal \(signal) left other tables")
      #expect(checkpoints(scratch).isSuperset(of: saved), "signal \(signal) lost a run, or one was simulated again")
    }
    #expect(try Tool.call(study.arguments, in: scratch.path).status == 0)
    #expect(
      try scratch.files("o").filter { $0.key != "report.html" }
        == reference.files("o").filter { $0.key != "report.html" })
    // A kill just after the results are in place leaves no stored traffic, which is disposable.
    let listing = "ls -A -I .traffic o o/charts"
    #expect(try scratch.shell(listing).output == reference.shell(listing).output)
  }

  @Test("after signals at random moments, repeating the command gives the same bytes", .long, arguments: studies)
  func releaseTierRandomMoments(study: Study) throws { try check(study, seed: 1) }

  @Test("the same holds for further seeds", .long, arguments: studies, 2..<12 as Range<UInt64>)
  func releaseTierRandomMoments(study: Study, seed: UInt64) throws { try check(study, seed: seed) }

  @Test("the baseline of a comparison is on disk while the other configuration runs, and is used again")
  func baseline() throws {
    let scratch = try Scratch.withReleases()
    let command =
      "compare tiny.json -j 1 -q --no-html --set duration=1h --replications 1 -o o --vary viewers.memberships=100,"
    let arguments = (command + "2000000").split(separator: " ").map(String.init)
    let (result, seen) = try interrupt(arguments, in: scratch, signal: SIGINT, runs: 1, delay: 0)
    #expect(result.status == 130 && result.errors.contains("repeat the command to resume") && seen.count == 1)
    // A mark in the saved run shows up in the results only if the run is not simulated again.
    let resumed = try scratch.shell(
      "sed -i 's/,all,hit_ratio,/,all,hit_RATIO,/' o/.checkpoints/*; simrun \(command)200 && grep -c hit_RATIO o/summary.csv"
    )
    #expect(resumed.output == "1\n", "\(resumed.errors)")
  }

  @Test("a file system without locks gets a warning")
  func withoutLocks() throws {
    let scratch = try Scratch.withReleases()
    _ = try scratch.write("#include <errno.h>\nint flock(int d, int o) { errno = ENOSYS; return -1; }\n", to: "stub.c")
    let result = try scratch.shell(
      "clang -shared -fPIC stub.c -o stub.so && LD_PRELOAD=./stub.so simrun tiny.json -q --no-html -o o")
    #expect(
      result.status == 0 && result.errors.components(separatedBy: "cannot be locked").count == 2, "\(result.errors)")
    #expect(try scratch.tables("o")["summary.csv"] != nil)
  }
}
