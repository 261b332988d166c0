import Findings
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

/// Ranks the ways through some trouble, for `what-if` and for `compare` (docs/reference/ranking.md).
///
/// No candidate stands above one that is clearly better in one figure and clearly worse in none. Among the others, hours
/// decide, then people, then rebuffering, and then the number of actions. Only clear differences count, and a gain that
/// costs bit rate counts only if it is worth that price.
struct RemedyJudge {
  typealias Criterion = RemedyFigures.Criterion

  struct Candidate {
    /// Breaks the last tie, so that the order of the candidates does not.
    let name: String
    let actionCount: Int
    let figures: RemedyFigures
  }

  /// How sure a difference beyond the tolerance has to be.
  private enum Standard {
    /// Its 95 % interval excludes zero.
    case clear
    /// It counts as it was measured.
    case apparent
    /// Its interval at `settledConfidence` excludes zero.
    case settled
  }

  let candidates: [Candidate]
  /// The candidate that changes nothing.
  let reference: Int
  private let trouble: ViewingInTrouble

  /// Replications stop at the first order that is settled, so chance needs a stricter test there.
  private static let settledConfidence = 0.995
  /// The share of the hours or of the people that is worth the whole bit rate: halving it must keep one viewer in twenty.
  private static let worthOfBitRate = 0.1
  /// One point of rebuffering costs about three per cent of the viewing time (Dobrian et al., SIGCOMM 2011).
  private static let viewingLostPerStall = 3.0

  init(_ candidates: [Candidate], reference: Int, trouble: ViewingInTrouble) {
    self.candidates = candidates
    self.reference = reference
    self.trouble = trouble
  }

  /// The candidates, the best first.
  var order: [Int] { order(by: .clear) }

  /// Whether more replications could change the order.
  var isInDoubt: Bool { order(by: .apparent) != order(by: .settled) }

  /// The figures in which one candidate is clearly better than another, in the order in which they decide.
  func advantages(of one: Int, over other: Int) -> [Criterion] { advantages(of: one, over: other, by: .clear) }

  /// Those of its advantages that are worth the bit rate that they cost.
  func gains(of one: Int, over other: Int) -> [Criterion] { gains(of: one, over: other, by: .clear) }

  func differClearly(_ one: Int, _ other: Int) -> Bool {
    !advantages(of: one, over: other).isEmpty || !advantages(of: other, over: one).isEmpty
  }

  /// The first figure in which a candidate differs clearly from the reference, and whether it is better in that.
  func effect(of candidate: Int) -> (criterion: Criterion, helps: Bool)? {
    let gains = gains(of: candidate, over: reference)
    let losses = self.gains(of: reference, over: candidate)
    return Criterion.allCases.first(where: (gains + losses).contains).map { ($0, gains.contains($0)) }
  }

  private func advantages(of one: Int, over other: Int, by standard: Standard) -> [Criterion] {
    Criterion.allCases.filter { isBetter(one, than: other, in: $0, by: standard) }
  }

  private func gains(of one: Int, over other: Int, by standard: Standard) -> [Criterion] {
    let all = advantages(of: one, over: other, by: standard)
    guard isBetter(other, than: one, in: .bitRate, by: standard) else { return all }
    let own = candidates[one].figures
    let others = candidates[other].figures
    let lostBitRate = 1 - own.bitRateKbps.mean / others.bitRateKbps.mean
    return all.filter { criterion in
      let gain = others.creditedMean(of: criterion) - own.creditedMean(of: criterion)
      return shareOfViewing(gain, in: criterion) > Self.worthOfBitRate * lostBitRate
    }
  }

  /// A gain as a share of all viewing, because the mean bit rate covers all viewing too.
  private func shareOfViewing(_ gain: Double, in criterion: Criterion) -> Double {
    switch criterion {
    case .hours: trouble.hours > 0 ? gain * trouble.share / trouble.hours : 0
    case .people: trouble.people > 0 ? gain * trouble.share / trouble.people : 0
    case .rebuffering: gain * Self.viewingLostPerStall
    case .bitRate: 0
    }
  }

  private func isBetter(_ one: Int, than other: Int, in criterion: Criterion, by standard: Standard) -> Bool {
    let own = candidates[one].figures
    let others = candidates[other].figures
    let sign = criterion == .bitRate ? -1.0 : 1
    let credited = own.creditedMean(of: criterion)
    guard sign * (others.creditedMean(of: criterion) - credited) > tolerance(of: criterion, at: credited) else {
      return false
    }
    let gain = (others[criterion] - own[criterion]).scaled(by: sign).estimate
    switch standard {
    case .clear: return ViewerHarm.isCertain(gain)
    case .apparent: return true
    case .settled: return gain.mean > gain.halfWidth(confidence: Self.settledConfidence) ?? .infinity
    }
  }

  private func tolerance(of criterion: Criterion, at better: Double) -> Double {
    func ofLoss(in size: Double) -> Double { size > 0 ? size * Tolerance.lossInTrouble.amount(at: better / size) : 0 }
    switch criterion {
    case .hours: return ofLoss(in: trouble.hours)
    case .people: return ofLoss(in: trouble.people)
    case .rebuffering: return ofLoss(in: trouble.share)
    case .bitRate: return Tolerance.bitRate.amount(at: better * trouble.share)
    }
  }

  private func order(by standard: Standard) -> [Int] {
    let all = candidates.indices
    let advantages = all.map { one in all.map { gains(of: one, over: $0, by: standard) } }
    var left = Array(all)
    var ranked: [Int] = []
    while !left.isEmpty {
      let best = best(among: left, advantages)
      ranked.append(best)
      left.removeAll { $0 == best }
    }
    return ranked
  }

  /// - Parameter advantages: the gains of each candidate over each other one.
  private func best(among left: [Int], _ advantages: [[[Criterion]]]) -> Int {
    let unbeaten = left.filter { one in
      !left.contains { !advantages[$0][one].isEmpty && advantages[one][$0].isEmpty }
    }
    // Differences that are only just clear can form a circle.
    var pool = unbeaten.isEmpty ? left : unbeaten
    for criterion in [Criterion.hours, .people, .rebuffering] {
      let leader = pool.min { rank($0, by: criterion) < rank($1, by: criterion) } ?? pool[0]
      let leaderHelps = advantages[leader][reference].contains(criterion)
      pool = pool.filter {
        !advantages[leader][$0].contains(criterion) && (!leaderHelps || advantages[$0][reference].contains(criterion))
      }
    }
    let fewest = pool.map { candidates[$0].actionCount }.min()
    let simplest = pool.filter { candidates[$0].actionCount == fewest }
    return simplest.min { rank($0, by: .hours) < rank($1, by: .hours) } ?? pool[0]
  }

  private func rank(_ candidate: Int, by criterion: Criterion) -> (Double, String) {
    (candidates[candidate].figures.creditedMean(of: criterion), candidates[candidate].name)
  }
}

extension RemedyJudge {
  /// The judge of a comparison; its designs differ in their number of actions only if the whole list is varied.
  ///
  /// - Parameter runs: all replications of each design.
  init(of results: ComparisonResults, runs: [[Replication]]) {
    let count = runs.map(\.count).min() ?? 0
    let usual = Array(runs[results.baseline].prefix(count))
    let figures = runs.map { RemedyFigures(of: Array($0.prefix(count)), against: usual) }
    // There is no run without the trouble, so losses count from the design that loses least.
    let leastHours = figures.map(\.hoursLost.mean).min() ?? 0
    let leastPeople = figures.map(\.gaveUp.mean).min() ?? 0
    let candidates = runs.indices.map { design -> Candidate in
      var own = figures[design]
      own.hoursLost = own.hoursLost.shifted(by: -leastHours)
      own.gaveUp = own.gaveUp.shifted(by: -leastPeople)
      own.usualRebufferRatio = 0
      let configuration = results.configurations[design]
      let list = configuration.settings.first { $0.path == "actions" }
      let actions = list.flatMap { try? JSONText(parsing: $0.value, source: $0.path) }?.root.value.listItems ?? []
      // Of equal designs, the reference wins.
      let name = design == results.baseline ? "" : configuration.name
      return Candidate(name: name, actionCount: actions.count, figures: own)
    }
    self.init(candidates, reference: results.baseline, trouble: ViewingInTrouble(in: results, design: results.baseline))
  }
}

extension RemedyFigures.Criterion {
  var words: String {
    switch self {
    case .hours: "viewing hours"
    case .people: "viewers who give up"
    case .rebuffering: "rebuffering"
    case .bitRate: "bit rate"
    }
  }
}
