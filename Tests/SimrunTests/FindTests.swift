import Foundation
import TestTiers
import Testing

@Suite("Searching a value of a scenario")
struct FindTests {
  private let smoke = Tool.quickSmoke

  private func rows(_ file: String) throws -> [[Substring]] {
    try String(contentsOfFile: file, encoding: .utf8).split(separator: "\n").dropFirst().map {
      $0.split(separator: ",", omittingEmptySubsequences: false)
    }
  }

  @Test("the answer is the one that a full comparison gives", .long)
  func releaseTierExhaustive() throws {
    let scratch = try Scratch()
    let study = [smoke, "--until", "6min", "--replications", "2", "--set", "viewers.memberships=1500"]
    let compare = try Tool.call(
      ["compare"] + study + [
        "--vary", "viewers.sessions_per_day=10,11,12,13,14,15", "--out", "\(scratch.path)/all", "--quiet", "--no-html",
      ])
    #expect(compare.status == 0, "\(compare.errors)")
    let means = try rows("\(scratch.path)/all/compare.csv").filter { $0[0] == "concurrency_peak" }.map { String($0[4]) }
    try #require(means.count == 6)
    // The mean at 12 is not more than itself: the first value with more is the answer.
    let limit = try #require(Double(means[2]))
    let expected = try #require(means.firstIndex { (Double($0) ?? 0) > limit }) + 10
    func find() throws -> String {
      let result = try Tool.call(
        ["run"] + study + [
          "--find", "viewers.sessions_per_day", "--between", "10,15", "--so-that",
          "concurrency_peak.mean > \(means[2])",
          "--out", "\(scratch.path)/find",
        ])
      #expect(result.status == 0, "\(result.errors)")
      return result.output
    }
    let answer = try find()
    #expect(answer.hasPrefix("viewers.sessions_per_day=\(expected) is the smallest value"))
    let trials = try rows("\(scratch.path)/find/find.csv")
    #expect(trials.count >= 3)
    for trial in trials { #expect(try String(trial[4]) == means[#require(Int(trial[1])) - 10]) }
    // What stands in the folder is taken over, and gives the same answer.
    #expect(try find() == answer)
  }

  @Test("a search that cannot be made says why")
  func refused() throws {
    let scratch = try Scratch()
    func status(_ options: String...) throws -> Int32 {
      try Tool.call(["run", smoke, "--until", "6min", "--out", "\(scratch.path)/x"] + options).status
    }
    #expect(try status("--find", "cdn.edge.disk") == 2)
    #expect(try status("--between", "1TB,2TB") == 2)
    #expect(
      try status("--find", "cdn.edge.disk", "--between", "2TB,1TB", "--so-that", "byte_hit_ratio.mean > 0.9") == 2)
    #expect(
      try status("--find", "cdn.edge.disk", "--between", "1TB,2TB", "--so-that", "byte_hit_ratio.median > 0.9") == 2)
    #expect(
      try status("--find", "cdn.edge.dusk", "--between", "1TB,2TB", "--so-that", "byte_hit_ratio.mean > 0.9") == 65)
    let unknown = try Tool.call(
      "run", smoke, "--until", "6min", "--out", "\(scratch.path)/x", "--replications", "1", "--find", "cdn.edge.disk",
      "--between", "30GB,40GB", "--so-that", "byte_hit_rate.mean > 0.9")
    #expect(unknown.status == 2)
    #expect(unknown.errors.contains("byte_hit_ratio"))
  }
}
