import Foundation
import TestTiers
import Testing

@Suite("A result fits one screen")
struct OneScreenTests {
  private static let own = Tool.path("Tests/Fixtures/advice/own.json")
  private static let grid = "--vary cdn.edge.policy=lru,s3fifo,fifo --vary cdn.edge.disk=20GB,100GB,200GB,8TB"
  private static let small =
    "--set viewers.memberships=600 --set network.origin_link=60Mbit/s --set cdn.edge.prefill=empty "
    + "--set cdn.history=0s"

  /// Checks the size of what a command has printed, and returns its lines.
  @discardableResult
  static func check(_ output: String, width: Int = 100) -> [String] {
    let lines = output.replacing("\r\n", with: "\n").components(separatedBy: "\n").dropLast()
    #expect(lines.count >= 5 && lines.count <= (width < 100 ? 36 : 32), "\(output)")
    #expect(lines.allSatisfy { $0.count <= width }, "\(output)")
    return Array(lines)
  }

  @Test("a comparison of twelve designs with warnings, in a pipe and on terminals", .long)
  func slowTierComparison() throws {
    let scratch = try Scratch()
    let command = "simrun compare \(Self.own) \(Self.small) \(Self.grid) -o o"
    let piped = Self.check(try scratch.shell("\(command) 2>&1").output)
    #expect(piped.count { $0.contains(#/^ ?\d+  (lru|s3fifo|fifo) /#) } == 12)
    let manifest = try String(contentsOfFile: "\(scratch.path)/o/run.json", encoding: .utf8)
    let kinds = Set(manifest.matches(of: #/"code": "([a-z-]+)"/#).map(\.1))
    #expect(kinds.count >= 2 && piped.count { $0.hasPrefix("warning for ") } == kinds.count, "\(piped)")
    for width in [80, 100] {
      // `script` gives the command a terminal; CI=1 turns the progress line off.
      let shown = try scratch.shell("CI=1 script -qec 'stty cols \(width); \(command)' /dev/null < /dev/null").output
      #expect((Self.check(shown, width: width) == piped) == (width == 100), "\(shown)")
    }
    let verbose = try scratch.shell("COLUMNS=80 \(command) --verbose 2>&1").output
    #expect(verbose.contains("The bills are those of") && verbose.split(separator: "\n").allSatisfy { $0.count <= 80 })
  }

  @Test("a run with every part of the platform, and headroom", .long)
  func slowTierRunAndHeadroom() throws {
    // The second width reuses the results of the first.
    let scratch = try Scratch()
    for width in [80, 100] { try checkRunAndHeadroom(width: width, in: scratch) }
  }

  private func checkRunAndHeadroom(width: Int, in scratch: Scratch) throws {
    let peak =
      "\(Tool.path("scenarios/peak.json")) --set scale.fraction=0.012 --set scale.viewers=0.02 --set cdn.history=1h"
    let run = Self.check(try scratch.shell("COLUMNS=\(width) simrun run \(peak) --no-html 2>&1").output, width: width)
    for label in ["Viewers", "CDN", "Cluster", "Ingest", "Cost", "At 21:05,", "Limit"] {
      #expect(run.contains { $0.hasPrefix(label + " ") }, "\(label)")
    }
    let headroom = "simrun headroom \(Self.own) \(Self.small) --growth 50% --set cdn.steering={}"
    Self.check(try scratch.shell("COLUMNS=\(width) \(headroom) 2>&1").output, width: width)
  }

  @Test("the help leads with seven verbs, names all others, and its examples work in an empty folder", .long)
  func slowTierHelp() throws {
    let lines = Self.check(try Tool.call("--help").output)
    let first = try #require(lines.firstIndex(of: "Verbs:")) + 1
    #expect(
      lines[first..<first + 8].map { $0.dropFirst(2).prefix { $0 != " " } } == [
        "init", "fit", "run", "what-if", "compare", "headroom", "runbook", "",
      ])
    let words = Set(lines.flatMap { $0.split { " ,".contains($0) } })
    let verbs = try Tool.call("man").output.matches(of: #/\n\.SS ([\w\\-]+)/#).map { $0.1.filter { $0 != "\\" }[...] }
    #expect(verbs.count > 25 && verbs.allSatisfy(words.contains))
    let examples = lines.filter { $0.hasPrefix("  simrun ") }
    #expect(examples.count == 3)
    for example in examples {
      let result = try Scratch().shell(example)
      #expect(result.status == 0, "\(example): \(result.errors)")
      if example.contains("smoke") { #expect(!(result.output + result.errors).contains("warning"), "\(result.output)") }
    }
  }
}
