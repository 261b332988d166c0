import Foundation
import TestTiers
import Testing

@Suite("simrun swarm")
struct SwarmTests {
  private static let scenario = Tool.path("scenarios/smoke.json")

  /// Runs a seed on the real ladder alone: a swarm keeps a list of manifests as it is.
  private func swarmOnOneLadder(_ arguments: String...) throws -> Tool.Result {
    let scratch = try Scratch()
    defer { withExtendedLifetime(scratch) {} }
    let text = try String(contentsOfFile: Self.scenario, encoding: .utf8).replacingOccurrences(
      of: #""media/manifest.mpd""#, with: #"["\#(Tool.path("scenarios/media/manifest.mpd"))"]"#)
    return try Tool.call(["swarm", scratch.write(text, to: "smoke.json")] + arguments)
  }

  @Test("the platforms that it draws are valid, and keep their invariants", .long, arguments: ["exact", "fast"])
  func slowTierPlatforms(fidelity: String) throws {
    let swarm = try Tool.call("swarm", Self.scenario, "--fidelity", fidelity, "--seeds", "7", "--quiet")
    #expect(swarm.output == "7 scenarios, 0 failed\n")
    let listed = try Tool.call("swarm", Self.scenario, "--fidelity", fidelity, "--seed", "2", "--list").output
    #expect(listed.hasPrefix("simrun run ") && listed.contains("fidelity=fast") == (fidelity == "fast"))
  }

  @Test(
    "relations hold with catch-up, resyncs, moved and earlier viewers, and a reshard that outlasts the run", .long,
    arguments: [1060, 1084, 1117, 1127, 1162, 2239, 2242, 3014])
  func releaseTierRelations(seed: Int) throws {
    let swarm = try swarmOnOneLadder("--seed", "\(seed)")
    #expect(swarm.status == 0, "\(swarm.output)")
  }

  @Test(
    "relations hold in fast mode with varying lines, replaced segments, tiny links, few sampled segments and endless seeks",
    .long,
    arguments: [5062, 5187, 5208, 6123, 6130, 6295, 6327, 7421, 7438, 8453, 9001, 9238, 9284, 11436])
  func releaseTierFastRelations(seed: Int) throws {
    let swarm = try swarmOnOneLadder("--fidelity", "fast", "--seed", "\(seed)")
    #expect(swarm.status == 0, "\(swarm.output)")
  }

  @Test("a check of a shortcut prints its bounds and its command", .long)
  func releaseTierAgreement() throws {
    let swarm = try Tool.call("swarm", Self.scenario, "--agree", "--from", "2", "--seeds", "1")
    #expect(swarm.status == 0 && swarm.output.contains(" excused by a warning "), "\(swarm.output)")
    #expect(swarm.output.contains("% (bound ") && swarm.output.contains("--agree --seed 2\n"))
  }

  @Test("the advice obeys its laws", .long)
  func releaseTierLawsOfOneSeed() throws {
    let swarm = try Tool.call("swarm", "--laws", "--seed", "1")
    #expect(swarm.status == 0 && swarm.output.hasPrefix("seed 1: ok, "), "\(swarm.output)")
  }

  @Test("the advice obeys its laws on many platforms", .long)
  func releaseTierLaws() throws {
    let swarm = try Tool.call("swarm", "--laws", "--from", "2", "--seeds", "63", "--quiet")
    #expect(swarm.output == "63 scenarios, 0 failed\n")
  }

  @Test("findings come in the order of their seeds, and one seed alone tells the same", .long)
  func slowTierOrder() throws {
    let arguments = ["swarm", Self.scenario, "--kind", "cluster", "--from", "3", "--seeds", "3"]
    let both = try Tool.call(arguments + ["--jobs", "2"])
    #expect(both.status == 0, "\(both.errors)")
    let lines = both.output.split(separator: "\n")
    #expect(lines.map { $0.prefix(8) } == ["seed 3: ", "seed 4: ", "seed 5: ", "3 scenar"])
    #expect(both.output.hasSuffix("3 scenarios, 0 failed\n"))
    #expect(try Tool.call(arguments + ["--jobs", "1"]).output == both.output)
    let alone = try Tool.call("swarm", Self.scenario, "--kind", "cluster", "--seed", "4")
    #expect(alone.output == lines[1] + "\n")
  }

  @Test("a seed whose process dies is a failure with the command that shows it again")
  func crash() throws {
    let result = try Tool.call(
      ["swarm", Self.scenario, "--kind", "cluster", "--seeds", "2", "--jobs", "1", "--quiet"],
      meanwhile: { process in
        let parent = process.processIdentifier
        while process.isRunning {
          let children = try? String(contentsOfFile: "/proc/\(parent)/task/\(parent)/children", encoding: .utf8)
          guard let child = children?.split(separator: " ").first.flatMap({ Int32($0) }) else { continue }
          if kill(child, SIGKILL) == 0 { return }
        }
      })
    #expect(result.status == 1)
    let command = "simrun swarm \(Self.scenario) --kind cluster --seed 1"
    #expect(result.output == "seed 1: FAILED: a crash, signal 9\n  \(command)\n2 scenarios, 1 failed\n")
  }

  @Test("no seed's process keeps the output of another open, which would make that one wait")
  func separateOutputs() throws {
    let files = FileManager.default
    func entries(_ folder: String) -> [String] {
      ((try? files.contentsOfDirectory(atPath: folder)) ?? []).map { "\(folder)/\($0)" }
    }
    func isWritable(_ descriptor: String) -> Bool {
      var status = stat()
      return lstat(descriptor, &status) == 0 && status.st_mode & S_IWUSR != 0
    }
    var writers: [String: Set<Substring>] = [:]
    var outputs: [String] = []
    _ = try Tool.call(
      ["swarm", Self.scenario, "--seeds", "4", "--jobs", "4", "--quiet"],
      meanwhile: { process in
        var children: [Substring] = []
        while process.isRunning, children.count < 4 {
          children = entries("/proc/\(process.processIdentifier)/task").flatMap {
            ((try? String(contentsOfFile: "\($0)/children", encoding: .utf8)) ?? "").split(separator: " ")
          }
        }
        for child in children {
          for descriptor in entries("/proc/\(child)/fd") where isWritable(descriptor) {
            guard let target = try? files.destinationOfSymbolicLink(atPath: descriptor) else { continue }
            writers[target, default: []].insert(child)
            if descriptor.hasSuffix("/1"), target.hasPrefix("pipe:") { outputs.append(target) }
          }
        }
        for child in children.compactMap({ Int32($0) }) { kill(child, SIGKILL) }
      })
    #expect(!outputs.isEmpty && outputs.allSatisfy { writers[$0]?.count == 1 }, "\(writers)")
  }
}
