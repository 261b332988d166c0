import CommandSupport
import Glibc
import ScenarioFiles
import Scenarios
import Reporting
import SelfChecks
import SimEngine
import Synchronization
import TextFormats

/// `simrun swarm`: random valid scenarios with invariants checked.
enum SwarmVerb {
  static let verb = Verb(
    "swarm", "Run random valid scenarios and check invariants every simulated second.",
    discussion: """
      Each seed draws a variant of the scenario and runs it on both event queues, in its own process so that crashes \
      are caught. Results must stay within their ranges, and must not change with output options or unused parts. \
      A failure prints the command that reproduces it, and the exit status is 1. With --agree, each seed instead draws an \
      ordinary platform with the scenario's media, and compares an approximation with its reference: sampled viewers, \
      cache-only mode, compare --shadow, a subset of the sites, an evening's bill or headroom. It fails if they differ \
      by more than a warning explains. With \
      --laws, each seed draws an ordinary platform and checks the advice: run, headroom and compare must agree on the bill, \
      the purchase and the winner. A violation counts if it recurs with other viewers, and prints its commands.
      """,
    operands: [Operand("SCENARIO", "The scenario to vary.", count: 0...1, completion: .file)],
    options: [
      .value("seeds", "N", standard: "50", "How many scenarios to draw."),
      .value("from", "SEED", standard: "1", "The first seed."),
      .value("seed", "SEED", "Try this seed alone, in this process."),
      .choice("kind", ["platform", "cluster"], "What to draw: whole platforms, or clusters alone; both by default."),
      .choice(
        "fidelity", Fidelity.allCases.map(\.rawValue),
        "With fast, draw scenarios that run in fast mode; exact by default."),
      .flag("agree", "Check the approximations against their references."),
      .flag("laws", "Check the bill, the purchase and the winner against laws that always hold."),
      .repeated("law", "NAME", "With --laws, check only these laws: \(LawStudy.names.joined(separator: ", "))."),
      .flag("list", "Print the command of each scenario, and run none."),
      .value("jobs", "N", short: "j", "Parallel processes; one per processor by default."),
      .flag("quiet", short: "q", "Only failures."),
    ],
    examples: [
      Example("simrun swarm --seeds 50", "Around scenarios/smoke.json."),
      Example("simrun swarm --seeds 200 --kind cluster", "Clusters alone: faults, partitions, reshards, restarts."),
      Example("simrun swarm --seeds 200 --fidelity fast", "Scenarios in fast mode."),
      Example("simrun swarm --agree --seeds 20", "Each of the ten approximations on two platforms."),
      Example("simrun swarm --laws --seeds 10", "The advice for ten platforms."),
      Example("simrun swarm --seed 85 --kind cluster", "Reproduce one seed."),
    ], action: run)

  /// One of the swarms.
  private struct Swarm {
    /// Those that select it in another process.
    var arguments: [String]
    /// The CPU time of a typical seed; single seeds take from a fraction to several times as long.
    var secondsPerSeed: Double
    var commands: (_ seed: Int) throws -> String
    var finding: (_ seed: Int) throws -> (text: String, hasFailed: Bool)
    var summary: (_ findings: [String]) -> String = { _ in "" }
  }

  private static func swarm(_ invocation: Invocation) throws -> Swarm {
    if let mode = ["laws", "agree"].first(where: invocation.flag) {
      for option in ["kind", "fidelity", "agree"] where option != mode && invocation.isGiven(option) {
        throw invocation.error(option, "cannot be combined with --\(mode)")
      }
    }
    if invocation.flag("laws") {
      if invocation.operand("SCENARIO") != nil {
        throw invocation.error("laws", "draws whole platforms, and takes no scenario")
      }
      let names = invocation.texts("law")
      if let name = names.first(where: { !LawStudy.names.contains($0) }) {
        throw invocation.error("law", "there is no law '\(name)'", suggestion: LawStudy.names.joined(separator: ", "))
      }
      let laws = LawStudy(only: names) {
        try ChildProcess.run(arguments: $0, environment: ["SWIFT_BACKTRACE=enable=no"], capturesErrors: true)
      }
      return Swarm(
        arguments: ["--laws"] + names.flatMap { ["--law", $0] }, secondsPerSeed: names.isEmpty ? 90 : 30,
        commands: laws.command, finding: laws.finding)
    }
    if invocation.isGiven("law") { throw invocation.error("law", "needs --laws") }
    let path = invocation.operand("SCENARIO") ?? "scenarios/smoke.json"
    let file = try ScenarioFile(path: path)
    if invocation.flag("agree") {
      let agreement = AgreementStudy(around: file)
      return Swarm(
        arguments: [path, "--agree"], secondsPerSeed: 10,
        commands: { try agreement.commands(seed: $0).joined(separator: "\n") },
        finding: agreement.finding, summary: { ", " + AgreementStudy.summary(of: $0) })
    }
    let kind = invocation.text("kind").flatMap { Scenario.Kind(rawValue: $0) }
    let fidelity = invocation.text("fidelity").flatMap { Fidelity(rawValue: $0) } ?? .exact
    let invariants = SwarmStudy(around: file, kind: kind, fidelity: fidelity)
    return Swarm(
      arguments: [path] + (fidelity == .fast ? ["--fidelity", "fast"] : [])
        + (kind.map { ["--kind", $0.rawValue] } ?? []),
      secondsPerSeed: kind == .cluster ? 0.4 : 10, commands: { invariants.command(seed: $0) },
      finding: { seed in
        let finding = invariants.finding(seed: seed)
        return (finding.text, finding.failure != nil)
      })
  }

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    let swarm = try swarm(invocation)
    func list(_ seeds: Range<Int>) throws -> ExitStatus {
      for seed in seeds { printData(try swarm.commands(seed)) }
      return .success
    }
    let seeds: ClosedRange<Int64> = 1...1_000_000_000
    if let seed = try invocation.integer("seed", in: seeds) {
      for option in ["seeds", "from", "jobs", "quiet"] where invocation.isGiven(option) {
        throw invocation.error(option, "cannot be combined with --seed")
      }
      if invocation.flag("list") { return try list(Int(seed)..<Int(seed) + 1) }
      ExpectedTime.announce("swarm", seconds: swarm.secondsPerSeed)
      let finding = try swarm.finding(Int(seed))
      try Interruption.check()
      printText(finding.text)
      return finding.hasFailed ? .failure : .success
    }
    let first = Int(try invocation.integer("from", in: seeds) ?? 1)
    let count = Int(try invocation.integer("seeds", in: 1...1_000_000) ?? 50)
    if invocation.flag("list") { return try list(first..<first + count) }
    let arguments = ["swarm"] + swarm.arguments
    let isQuiet = invocation.flag("quiet")
    let jobs = try ScenarioOptions.jobs(invocation)
    if !isQuiet { ExpectedTime.announce("swarm", seconds: Double(count) * swarm.secondsPerSeed) }
    let printer = InOrder()
    Interruption.startPolling()
    let outcomes = ReplicationPool.map(count: count, jobs: jobs) { index in
      let outcome = trial(arguments + ["--seed", "\(first + index)"], seed: first + index)
      printer.add(index, isQuiet && !outcome.hasFailed ? "" : outcome.text)
      return outcome
    }
    let failures = outcomes.count(where: \.hasFailed)
    let excused = swarm.summary(outcomes.map(\.text))
    try Interruption.check()
    printText("\(count) scenarios, \(failures) failed\(excused)")
    return failures == 0 ? .success : .failure
  }

  /// One seed in a process of its own; a process that does not come to its end is a failure too.
  private static func trial(_ arguments: [String], seed: Int) -> (text: String, hasFailed: Bool) {
    guard !Interruption.requested else { return ("", false) }
    let command = "\n  simrun \(arguments.joined(separator: " "))\n"
    do {
      let (output, status) = try ChildProcess.run(arguments: arguments, environment: ["SWIFT_BACKTRACE=enable=no"])
      switch status {
      case ExitStatus.success.rawValue: return (output, false)
      case ExitStatus.failure.rawValue: return (output, true)
      default:
        guard !Interruption.requested else { return ("", false) }
        let ending = status > 128 ? "a crash, signal \(status - 128)" : "exit status \(status)"
        return ("seed \(seed): FAILED: \(ending)\(command)", true)
      }
    } catch {
      return ("seed \(seed): FAILED: \(error)\(command)", true)
    }
  }
}

/// Prints what several threads find in the order of its numbers, each text as soon as all before it are there.
private final class InOrder: Sendable {
  private struct State {
    var printed = 0
    var waiting: [Int: String] = [:]
  }
  private let state = Mutex(State())

  func add(_ number: Int, _ text: String) {
    state.withLock { state in
      state.waiting[number] = text
      while let next = state.waiting.removeValue(forKey: state.printed) {
        printText(next, terminator: "")
        state.printed += 1
      }
      fflush(nil)
    }
  }
}
