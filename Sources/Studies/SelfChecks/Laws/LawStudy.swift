import Glibc
import Reporting
import SimEngine
import TextFormats

/// A relation between the answers of several commands that must hold, whatever the right answers are.
struct Law: Sendable {
  let name: String
  let applies: @Sendable (RandomPlatform) -> Bool
  let check: @Sendable (LawTrial) throws -> Void

  init(
    _ name: String, when applies: @escaping @Sendable (RandomPlatform) -> Bool = { _ in true },
    check: @escaping @Sendable (LawTrial) throws -> Void
  ) {
    self.name = name
    self.applies = applies
    self.check = check
  }

  static let all =
    ofBills + ofVendors + ofEvents + ofLiveAudiences + ofPurchases + ofChoices + ofFits + ofSteadyState + ofWorstHour
    + ofAssessments + ofIncidents + ofAnswers + ofCauses + ofDrills + ofChecks + ofRunbooks
}

/// `simrun swarm --laws`: checks the bill, the purchase and the winner of a random platform.
package struct LawStudy: Sendable {
  /// Runs simrun with some arguments, and returns all that it prints.
  package typealias Execute = @Sendable ([String]) throws -> (output: String, status: Int32)

  package static let names = Law.all.map(\.name)

  private let laws: [Law]
  private let execute: Execute

  /// - Parameter names: the laws to check; all of them if empty.
  package init(only names: [String], execute: @escaping Execute) {
    laws = Law.all.filter { names.isEmpty || names.contains($0.name) }
    self.execute = execute
  }

  private static func folder(of seed: Int) throws -> OutputDirectory {
    try OutputDirectory(
      (getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp") + "/simrun-swarm-\(getuid())/laws-\(seed)")
  }

  /// The command that runs the platform of a seed.
  package func command(seed: Int) throws -> String {
    let platform = RandomPlatform(seed: seed)
    let trial = try LawTrial(platform, seed: seed, folder: Self.folder(of: seed), outputs: "", execute: execute)
    return try ArgumentLine.text(["simrun", "run", trial.file(platform), "--seed", "\(seed)"])
  }

  /// What a seed has found, in several lines.
  ///
  /// A violation counts only if it recurs with other viewers.
  package func finding(seed: Int) throws -> (text: String, hasFailed: Bool) {
    let (platform, folder) = (RandomPlatform(seed: seed), try Self.folder(of: seed))
    let outputs = folder.path(of: "results-\(getpid())")
    defer { OutputDirectory.remove(outputs) }
    let trials = [seed, seed + 1].map {
      LawTrial(platform, seed: $0, folder: folder, outputs: outputs, execute: execute)
    }
    let checked = laws.filter { $0.applies(platform) }
    var (broken, details) = ([String](), [String]())
    for law in checked {
      let recurs = try trials.allSatisfy { trial in
        for other in trials where other !== trial { trial.adoptFiles(of: other) }
        try trial.check(law)
        return !trial.violations.isEmpty
      }
      guard recurs else { continue }
      broken.append(law.name)
      details += trials[0].violations.map { "\(law.name): \($0)" }
      details += (trials[0].commands + ["simrun swarm --laws --seed \(seed) --law \(law.name)"]).map { "  " + $0 }
    }
    let verdict =
      broken.isEmpty
      ? "ok, \(checked.count) \(checked.count == 1 ? "law" : "laws")" : "FAILED: " + broken.joined(separator: ", ")
    return (
      (["seed \(seed): \(verdict) (\(platform.summary))"] + details + trials[0].remarks).joined(separator: "\n  "),
      !broken.isEmpty
    )
  }
}
