import Reporting
package import ScenarioFiles
import SimEngine
import TextFormats

/// `simrun swarm --agree`: checks one shortcut against its reference on a random platform.
package struct AgreementStudy: Sendable {
  /// The scenario that supplies the media.
  private let file: ScenarioFile

  /// Runs of a pair whose first run exceeds a bound; their differences give the standard error.
  private static let mostRuns = 5

  package init(around file: ScenarioFile) { self.file = file }

  /// The commands that run the shortcut and the reference of a seed.
  package func commands(seed: Int) throws -> [String] {
    try ShortcutPair.all(seed: seed, on: PlayedEvening(seed: seed), around: file).flatMap { pair in
      try pair.writeInputs()
      return pair.commands
    }
  }

  /// What a seed has found, in several lines.
  package func finding(seed: Int) -> (text: String, hasFailed: Bool) {
    finding(seed: seed, on: PlayedEvening(seed: seed))
  }

  func finding(seed: Int, on platform: PlayedEvening) -> (text: String, hasFailed: Bool) {
    let found = ShortcutPair.all(seed: seed, on: platform, around: file).map { finding(seed: seed, of: $0) }
    return (found.map(\.text).joined(separator: "\n"), found.contains(where: \.hasFailed))
  }

  private func finding(seed: Int, of pair: ShortcutPair) -> (text: String, hasFailed: Bool) {
    var pair = pair
    var values: [ComparedValue] = []
    var verdict: String
    var hasFailed = false
    do {
      try pair.writeInputs()
      values = try pair.run(seed: seed)
      if !values.allSatisfy(\.passes) {
        for run in 1..<Self.mostRuns {
          try Interruption.check()
          let further = try pair.run(seed: seed + run)
          for index in values.indices {
            values[index].runs += further.first { $0.name == values[index].name }?.runs ?? []
          }
        }
      }
      hasFailed = !values.allSatisfy(\.passes)
      let needed = values.flatMap(\.neededExcuses).map(\.code)
      let codes = needed.enumerated().filter { needed.firstIndex(of: $1) == $0 }.map(\.element).sorted()
      verdict = hasFailed ? "FAILED" : codes.isEmpty ? "ok" : Self.excused + codes.joined(separator: ", ")
    } catch {
      verdict = "FAILED: \(error)"
      hasFailed = true
    }
    let again = ArgumentLine.text(["simrun", "swarm", ArgumentLine.operand(file.path), "--agree", "--seed", "\(seed)"])
    let lines =
      ["seed \(seed): \(pair.kind.rawValue): \(verdict)"] + values.map(\.text) + [again]
      + (hasFailed ? pair.commands : [])
    return (lines.joined(separator: "\n  "), hasFailed)
  }

  private static let excused = "excused by "

  /// Counts the findings that a warning has excused.
  package static func summary(of findings: [String]) -> String {
    let excused = findings.filter { $0.contains(": " + Self.excused) }
    let slices = excused.count { $0.contains(ShortcutPair.Kind.slice.rawValue) }
    return "\(excused.count) excused by a warning (\(slices) of them subsets of sites)"
  }
}

/// A result of a shortcut and of its reference, in one or more paired runs.
struct ComparedValue {
  enum Bound: Double {
    /// An absolute difference; the others are relative to the reference.
    case hitRatio = 0.015
    case total = 0.05
    case steeredViewers = 0.1
    case peak = 0.15
    case lostViewers = 0.2
    case rebuffering = 0.25

    /// A smaller reference counts as this, because a few sampled players then decide the value.
    var leastScale: Double {
      switch self {
      case .rebuffering: 0.004
      case .lostViewers, .steeredViewers: 150
      case .hitRatio, .total, .peak: 0
      }
    }
  }

  let name: String
  let bound: Bound
  var runs: [(shortcut: Double, reference: Double)]
  var excuses: [Excuse] = []

  private var shortcut: Double { runs.reduce(0) { $0 + $1.shortcut } / Double(runs.count) }
  private var reference: Double { runs.reduce(0) { $0 + $1.reference } / Double(runs.count) }

  /// The standard error of the mean difference; 0 for a single run.
  private var standardError: Double {
    let deviations = runs.map { $0.shortcut - $0.reference - (shortcut - reference) }
    return (deviations.reduce(0) { $0 + $1 * $1 } / Double(max(1, runs.count * (runs.count - 1)))).squareRoot()
  }

  private var scale: Double { bound == .hitRatio ? 1 : max(bound.leastScale, abs(reference)) }
  private var allowed: Double { bound.rawValue * scale + 3 * standardError }
  var agrees: Bool { abs(shortcut - reference) <= allowed }

  /// Those that name its metric and the direction of its difference; none if it agrees.
  var neededExcuses: [Excuse] { agrees ? [] : excuses.filter { $0.covers(name, difference: shortcut - reference) } }
  private var allowedWithExcuses: Double { allowed + (neededExcuses.map(\.bound).max() ?? 0) * scale }
  /// Whether it agrees, or its widest excuse covers the difference.
  var passes: Bool { abs(shortcut - reference) <= allowedWithExcuses }

  var text: String {
    func share(_ difference: Double) -> String {
      DisplayNumber.significant((1_000 * difference / scale).rounded() / 10)
    }
    let difference = ", \(share(shortcut - reference)) \(bound == .hitRatio ? "points" : "%") (bound \(share(allowed)))"
    let excused = neededExcuses.map { "; \($0.code) allows \(share($0.bound * scale)) \($0.direction.rawValue)" }
      .joined()
    return
      "\(name) \(DisplayNumber.significant(shortcut, digits: 4)) against \(DisplayNumber.significant(reference, digits: 4))"
      + (scale > 0 ? difference : "") + (runs.count > 1 ? " in \(runs.count) runs" : "") + excused
      + (passes ? "" : ": DIFFERS")
  }
}
