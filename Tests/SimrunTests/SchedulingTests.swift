import Foundation
import TestTiers
import Testing

@Suite("What all commands get from the scheduler")
struct SchedulingTests {
  private static let own = Tool.path("Tests/Fixtures/advice/own.json")

  @Test("an interrupted headroom --growth resumes, and gives the tables of an undisturbed one", .long)
  func slowTierResumedGrowth() throws {
    let scratch = try Scratch()
    let command = ["headroom", Self.own, "--growth", "70%", "--jobs", "1", "--no-html", "--out"]
    let folder = "\(scratch.path)/resumed"
    func interrupt(once runs: Int) throws -> Set<Substring> {
      let result = try Tool.call(command + [folder], meanwhile: { Tool.interrupt($0, once: runs, areSavedIn: folder) })
      #expect(result.status == 130)
      #expect(result.errors.contains("repeat the command to resume"))
      return Set(try scratch.shell("stat -c '%n %y' resumed/.checkpoints/*.run").output.split(separator: "\n"))
    }
    let first = try interrupt(once: 1)
    // A run that was simulated again would have a newer file.
    #expect(first.isStrictSubset(of: try interrupt(once: first.count + 1)))
    #expect(try Tool.call(command + [folder]).status == 0)
    #expect(try Tool.call(command + ["\(scratch.path)/whole"]).status == 0)
    #expect(try scratch.tables("resumed") == scratch.tables("whole"))
  }

  @Test("with vary, run writes its database, and warns of each option that has no effect")
  func optionsWithVary() throws {
    let result = try Scratch().shell(
      """
      simrun run \(Self.own) --set 'vary=[{"path": "cdn.edge.policy", "values": ["lru", "fifo"]}]' -q --no-html -o out \
      --replications 1 --sqlite --precision 0.1 --against a --baseline-dir b --profile-events &&
      grep -c cdn.edge.policy=fifo out/results.sqlite
      """)
    #expect(result.status == 0, "\(result.errors)")
    for option in ["precision", "against", "baseline-dir", "profile-events"] {
      #expect(result.errors.contains("--\(option) has no effect"))
    }
  }
}
