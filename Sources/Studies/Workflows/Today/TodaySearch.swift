import Advice
import Findings
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// A cache run of one candidate for the matched scenario.
final class TodayRun {
  let file: ScenarioFile
  let usage: Usage
  /// Whether its caches had a coarser sample than usual, so that it guides the search but cannot end it.
  let isCoarse: Bool
  private let results: PlatformResults
  /// The figures that the search reads; only the first and the matched run need a bill and warnings.
  private let figures: [MetricRow]
  private(set) lazy var replication = Replication(results, hasSeries: false)

  init(_ file: ScenarioFile, results: PlatformResults, isCoarse: Bool) {
    (self.file, self.results, self.isCoarse) = (file, results, isCoarse)
    (usage, figures) = (results.monthUsage, results.usageRows)
  }

  subscript(kind: StatedFigure.Kind) -> Double {
    (kind == .bill ? replication.summary : figures).value(of: kind.metric) ?? .nan
  }
}

/// Solves the four settings that make a scenario meet its `today`; all of them can move after each run.
struct TodaySearch {
  typealias Kind = StatedFigure.Kind

  struct Candidate {
    let text: ScenarioText
    /// What was changed for each figure, in words.
    var changes: [Kind: [String]] = [:]
    let run: TodayRun
  }

  private let original: Candidate
  private let targets: TodayTargets
  private var bitRate: MeanBitRate
  private let dailyPeak: DailyPeak
  /// The sessions a day per member, or the factor on the live audiences.
  private var sessions: Double
  /// By the figure that decides them: the searches for the other three settings, and their first values.
  private var searches: [Kind: SecantSearch] = [:]
  private let starts: [Kind: Double]
  /// Whether hours and traffic were near their targets in the run before.
  private var wasSettled = false

  private static let mostRuns = 24
  /// The first runs are coarse while a figure is further off than so many tolerances.
  private static let coarse = (mostRuns: 4, misfit: 2.0)
  private static let sessionRange = 1e-6...1_000

  init(from original: Candidate, to targets: TodayTargets) {
    let scenario = original.run.file.scenario
    (self.original, self.targets) = (original, targets)
    (bitRate, dailyPeak) = (MeanBitRate(original.run.file), DailyPeak(scenario))
    sessions = targets.scalesLive ? 1 : scenario.viewers.sessionsPerDay
    if let kind = targets.ofBitRate { searches[kind] = bitRate.search }
    if let kind = targets.ofExponent { searches[kind] = .ofExponent(scenario.catalog.popularity.exponent) }
    if let kind = targets.ofPeak {
      searches[kind] = dailyPeak.search
      // A sharper evening lowers the peak of an event at noon.
      searches[kind]?.mayReverse = scenario.hasLiveViewers || scenario.hasPremiere
    }
    starts = searches.mapValues(\.value)
  }

  /// The original if it already matches.
  ///
  /// - Throws: `InputError` for figures that no setting reaches.
  mutating func solve(run: (ScenarioText, _ isCoarse: Bool) throws -> TodayRun) throws -> Candidate {
    var (best, last) = (original, original)
    if worst(best.run).misfit <= 1 { return best }
    for number in 1...Self.mostRuns {
      try step(after: last.run)
      let (text, changes) = written()
      if text == last.text, !last.run.isCoarse { break }
      let isFar = number <= Self.coarse.mostRuns && text != last.text && worst(last.run).misfit > Self.coarse.misfit
      last = Candidate(text: text, changes: changes, run: try run(text, isFar))
      if last.run.isCoarse { continue }
      if worst(last.run).misfit < worst(best.run).misfit { best = last }
      // It aims well inside the tolerance, so that other seeds match too, but a noisy service gets only so close.
      if worst(best.run).misfit <= (number < 6 ? 0.4 : number < 9 ? 0.7 : 1) { break }
    }
    guard case let (kind, misfit) = worst(best.run), misfit > 1 else { return best }
    if searches[kind]?.isStuck == true { throw targets.refusal(kind, nearest: last.run) }
    throw targets.refusal(
      kind,
      "no setting was found that meets this figure\(targets.solved.count > 1 ? " with the others" : ""); the nearest run has \(kind.text(best.run[kind], in: targets.currency))",
      suggestion: "check the events and failures, or measure more days if the service is small")
  }

  /// The difference from a stated figure, in units of its tolerance.
  private func misfit(_ kind: Kind, _ run: TodayRun) -> Double {
    let stated = targets.values[kind] ?? .nan
    let misfit = abs(run[kind] - stated) / (kind.tolerance * (kind == .byteHitRatio ? 1 : stated))
    return misfit.isNaN ? .infinity : misfit
  }

  private func worst(_ run: TodayRun) -> (kind: Kind, misfit: Double) {
    targets.solved.map { ($0, misfit($0, run)) }.max { $0.1 < $1.1 } ?? (.hours, 0)
  }

  private mutating func step(after run: TodayRun) throws {
    func excess(_ kind: Kind?) -> Double {
      kind.flatMap { kind in targets.values[kind].map { DeterministicMath.log(run[kind] / $0) } } ?? 0
    }
    let isSettled = [targets.ofSessions, targets.ofBitRate].allSatisfy { abs(excess($0)) < 0.1 }
    defer { wasSettled = isSettled }
    // Each error leaves out what the settings before it are about to correct.
    var shortfall = 0.0
    if let kind = targets.ofBitRate {
      let error = excess(kind) - excess(targets.ofSessions)
      if move(kind, error: error, isClose: abs(error) < 0.004, isComparable: true) {
        guard abs(error) < 1.6 * kind.tolerance else { throw targets.refusal(kind, nearest: run) }
        // At the end of the ladder, hours and traffic share what is left.
        shortfall = error / 2
      }
    }
    if let kind = targets.ofPeak, isSettled || searches[kind]?.mayReverse == false {
      let error =
        excess(kind) - excess(kind == .peakTraffic ? targets.ofBitRate ?? targets.ofSessions : targets.ofSessions)
      let isStuck = move(kind, error: error, isClose: abs(error) < 0.015, isComparable: wasSettled)
      if isStuck, isSettled, abs(error) > 2 * kind.tolerance { throw targets.refusal(kind, nearest: run) }
    }
    if let kind = targets.ofExponent, let stated = targets.values[kind] {
      let error = SecantSearch.error(ofHitRatio: run[kind], against: stated)
      let isStuck = move(kind, error: error, isClose: misfit(kind, run) < 0.3, isComparable: wasSettled)
      if isStuck, isSettled, misfit(kind, run) > 2 { throw targets.refusal(kind, nearest: run) }
    }
    guard let kind = targets.ofSessions, let stated = targets.values[kind], abs(excess(kind) + shortfall) > 0.003 else {
      return
    }
    let live =
      targets.scalesLive ? 0 : kind == .hours ? run.usage.liveHours : kind == .traffic ? run.usage.liveBytes : 0
    let wanted = stated * DeterministicMath.exp(-shortfall) - live
    let factor = wanted <= 0 ? 0 : run[kind] > live ? wanted / (run[kind] - live) : 100
    // A bounded step finds a contradiction before a mistyped figure makes the run huge.
    let next = Self.sessionRange.clamping(sessions > 0 ? sessions * min(20, factor) : 1).rounded(toDigits: 4)
    if sessions * factor > 2 * Self.sessionRange.upperBound {
      let (unit, key) =
        targets.scalesLive
        ? ("times the live audiences", "live[].audience") : ("sessions a day per member", "viewers.memberships")
      throw targets.refusal(
        kind, "it needs \(DisplayNumber.count(sessions * factor)) \(unit)", suggestion: "check it, or raise \(key)")
    }
    if next == sessions, misfit(kind, run) > 1 { throw targets.refusal(kind, nearest: run) }
    sessions = next
  }

  /// - Returns: whether the setting can go no further.
  private mutating func move(_ kind: Kind, error: Double, isClose: Bool, isComparable: Bool) -> Bool {
    if isClose || !error.isFinite {
      searches[kind]?.rest()
    } else {
      searches[kind]?.step(error: error, isComparable: isComparable)
    }
    return searches[kind]?.isStuck == true
  }

  /// The original text with the present settings.
  private mutating func written() -> (ScenarioText, [Kind: [String]]) {
    var (text, changes) = (original.text, [Kind: [String]]())
    func write(_ key: String, from old: Double, to new: Double) -> [String] {
      guard new != old else { return [] }
      text.set(key, to: .number(new))
      return ["\(key) \(DisplayNumber.significant(old, digits: 3)) -> \(DisplayNumber.significant(new, digits: 3))"]
    }
    for kind in targets.solved {
      if kind == targets.ofSessions, targets.scalesLive {
        changes[kind] = original.run.file.scenario.live.enumerated().flatMap { number, channel -> [String] in
          let (key, old) = ("live.\(number).audience.viewers", channel.audience.viewers)
          guard old > 0, case let new = max(1, Int64((Double(old) * sessions).rounded())), new != old else { return [] }
          text.set(key, to: .integer(new))
          return ["\(key) \(old) -> \(new)"]
        }
        continue
      }
      guard let value = searches[kind]?.value, let start = starts[kind] else {
        changes[kind] = write(
          "viewers.sessions_per_day", from: original.run.file.scenario.viewers.sessionsPerDay, to: sessions)
        continue
      }
      guard value != start else { continue }
      changes[kind] =
        switch kind {
        case .traffic: bitRate.write(value, to: &text)
        case .byteHitRatio: write("catalog.popularity.exponent", from: start, to: value.rounded(toDigits: 4))
        default: [dailyPeak.write(value, to: &text)]
        }
    }
    return (text, changes)
  }
}

extension SecantSearch {
  /// The logit of the hit ratio rises by about 3 for each unit of the exponent.
  static func ofExponent(_ start: Double, slope: Double = 3) -> SecantSearch {
    SecantSearch(start, in: 0...5, slope: slope, within: 0.3...8)
  }

  static func error(ofHitRatio ratio: Double, against stated: Double) -> Double {
    func logit(_ ratio: Double) -> Double { DeterministicMath.log((ratio + 0.002) / (1.002 - ratio)) }
    return logit(ratio) - logit(stated)
  }
}
