import Foundation
import Testing

@testable import SelfChecks

@Suite("The search for broken laws")
struct LawStudyTests {
  /// Stands in for `simrun compare`, and reports a saving for some seeds.
  private func study(savesWith seeds: [String]) -> LawStudy {
    LawStudy(only: ["copy"]) { arguments in
      func value(of option: String) -> String { arguments[(arguments.firstIndex(of: option) ?? 0) + 1] }
      try FileManager.default.createDirectory(atPath: value(of: "--out"), withIntermediateDirectories: true)
      try "configuration,saving_per_year\ncopy,\(seeds.contains(value(of: "--seed")) ? 12 : 0)\n"
        .write(toFile: value(of: "--out") + "/recommendation.csv", atomically: false, encoding: .utf8)
      return ("", 0)
    }
  }

  @Test("a violation counts only if it recurs with other viewers, and prints the commands that repeat it")
  func recurrence() throws {
    #expect(try !study(savesWith: ["901"]).finding(seed: 901).hasFailed)
    let finding = try study(savesWith: ["901", "902"]).finding(seed: 901)
    #expect(finding.hasFailed && finding.text.contains("copy: the saving of a copy is 12"))
    let file = try #require(finding.text.firstMatch(of: /simrun compare (\S+) --seed 901/)).1
    #expect(FileManager.default.fileExists(atPath: String(file)))
    #expect(finding.text.hasSuffix("simrun swarm --laws --seed 901 --law copy"))
  }

  @Test("a command that fails is a violation")
  func failure() throws {
    let finding = try LawStudy(only: ["copy"]) { _ in ("broken", 70) }.finding(seed: 903)
    #expect(finding.hasFailed && finding.text.contains("exits with status 70: broken"))
  }
}
