import Foundation
import TestTiers
import Testing

@Suite("Results are whole or not there")
struct SafetyTests {
  private let smoke = Tool.quickSmoke

  /// Checks that every file that has its name is whole.
  private func expectWhole(_ folder: String) throws {
    let manager = FileManager.default
    guard manager.fileExists(atPath: folder) else { return }
    for name in try manager.contentsOfDirectory(atPath: folder) where !name.hasPrefix(".") && name != "charts" {
      let bytes = try Data(contentsOf: URL(fileURLWithPath: "\(folder)/\(name)"))
      if name == "run.json" {
        _ = try JSONSerialization.jsonObject(with: bytes)
      } else if name.hasSuffix(".csv") {
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
        let columns = lines[0].split(separator: ",").count
        #expect(lines.last == "", "\(name) ends with a line")
        #expect(lines.dropLast().last?.split(separator: ",", omittingEmptySubsequences: false).count == columns)
      } else if name == "report.html" {
        #expect(String(decoding: bytes, as: UTF8.self).hasSuffix("</html>\n"))
      }
    }
  }

  @Test("kill -9 at any moment leaves whole files only, and a rerun completes to the same bytes", .long)
  func slowTierKilled() throws {
    let scratch = try Scratch()
    let arguments = [smoke, "--until", "8min", "--replications", "2", "--jobs", "1", "--quiet"]
    let start = Date()
    #expect(try Tool.call(arguments + ["--out", "\(scratch.path)/whole"]).status == 0)
    let duration = Date().timeIntervalSince(start)
    var kills = 0
    for moment in 1...12 {
      let result = try Tool.call(
        arguments + ["--out", "\(scratch.path)/killed"],
        meanwhile: { process in
          Thread.sleep(forTimeInterval: duration * Double(moment) / 11)
          kill(process.processIdentifier, SIGKILL)
        })
      kills += result.status == SIGKILL ? 1 : 0
      try expectWhole("\(scratch.path)/killed")
    }
    #expect(kills > 0)
    #expect(try Tool.call(arguments + ["--out", "\(scratch.path)/killed"]).status == 0)
    let hidden = try FileManager.default.contentsOfDirectory(atPath: "\(scratch.path)/killed").filter {
      $0.hasPrefix(".")
    }
    // The disposable traffic is written after the results, so a kill between the two leaves none.
    #expect(hidden.filter { $0 != ".traffic" } == [".simrun-checksums"])
    let (whole, again) = (try scratch.files("whole"), try scratch.files("killed"))
    #expect(whole.keys.sorted() == again.keys.sorted())
    for name in whole.keys.sorted() where name != "run.json" { #expect(whole[name] == again[name], "\(name)") }
  }

  @Test("where there is no room for new results the earlier ones stay, all of them")
  func full() throws {
    let scratch = try Scratch()
    func run(_ replications: Int, blocks: String) throws -> Tool.Result {
      // A file that grows beyond the limit cannot be written, as on a full disk.
      try Tool.shell(
        """
        trap '' XFSZ; ulimit -f \(blocks)
        exec '\(Tool.executable.path)' '\(smoke)' --until 6min --jobs 1 --quiet --out a --replications \(replications)
        """, in: scratch.path)
    }
    #expect(try run(1, blocks: "unlimited").status == 0)
    let earlier = try scratch.files("a")
    let largest = try scratch.tables("a").values.map(\.utf8.count).max() ?? 0
    let failed = try run(4, blocks: "\(largest / 512 + 1)")
    #expect(failed.status == 74 && failed.errors.contains("cannot write a/"), "\(failed.errors)")
    #expect(try scratch.files("a") == earlier)
  }

  @Test("an interrupted replication is told apart from the finished ones, and is in no mean")
  func interrupted() throws {
    let scratch = try Scratch()
    let arguments = [smoke, "--until", "6min", "--jobs", "1", "--no-html", "--out", "\(scratch.path)/a"]
    let result = try Tool.call(
      arguments + ["--replications", "40"],
      meanwhile: { process in
        Tool.interrupt(process, once: 1, areSavedIn: "\(scratch.path)/a")
      })
    #expect(result.status == 130)
    let manifest = try #require(
      try JSONSerialization.jsonObject(with: Data(contentsOf: URL(fileURLWithPath: "\(scratch.path)/a/run.json")))
        as? [String: Any])
    let runs = try #require(manifest["runs"] as? [[String: Any]])
    let complete = runs.map { $0["complete"] as? Bool }
    // The signal may come between two replications.
    let finished = complete.count { $0 == true }
    #expect(finished >= 1 && !complete.dropLast().contains(false))
    #expect(manifest["status"] as? String == "incomplete")
    let summary = try #require(try scratch.files("a")["summary.csv"]).split(separator: "\n").dropFirst()
    #expect(Set(summary.map { $0.split(separator: ",")[2] }) == Set((0..<finished).map { "\($0)" }))
  }

  @Test("an interrupted comparison keeps what all configurations have finished, and goes on from there")
  func interruptedComparison() throws {
    let scratch = try Scratch()
    let arguments = [
      "compare", smoke, "--until", "6min", "--vary", "player.abr=bola,throughput", "--jobs", "1", "--no-html", "--out",
      "\(scratch.path)/a",
    ]
    let result = try Tool.call(
      arguments + ["--replications", "400"],
      meanwhile: { process in
        Tool.interrupt(process, once: 4, areSavedIn: "\(scratch.path)/a")
      })
    #expect(result.status == 130 && result.errors.contains("repeat the command to resume"), "\(result.errors)")
    let rows = try #require(try scratch.tables("a")["compare.csv"]).split(separator: "\n").dropFirst()
    let counts = Set(rows.compactMap { Int($0.split(separator: ",", omittingEmptySubsequences: false)[3]) })
    #expect(counts.allSatisfy { $0 < 400 } && (counts.max() ?? 0) >= 2, "\(counts)")
    #expect(try scratch.files("a")["run.json"]?.contains("\"status\": \"incomplete\"") == true)
  }

  @Test("two runs into one folder do not mix: the second is told who writes there", .long)
  func slowTierLocked() throws {
    let scratch = try Scratch()
    let folder = "\(scratch.path)/shared"
    let first = try Tool.call(
      [Tool.path("scenarios/peak.json"), "--set", "scale.fraction=0.02", "--out", folder, "--jobs", "1", "--quiet"],
      meanwhile: { process in
        defer { process.interrupt() }
        while process.isRunning, !FileManager.default.fileExists(atPath: "\(folder)/.lock") {
          Thread.sleep(forTimeInterval: 0.02)
        }
        let second = try Tool.call(smoke, "--until", "6min", "--out", folder)
        #expect(second.status == 74)
        #expect(second.errors.contains("another run (process \(process.processIdentifier)) is writing to this folder"))
        #expect(second.errors.contains("--out"))
      })
    #expect(first.status == 130)
  }
}
