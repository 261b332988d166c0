import Findings
import Platform
import Reporting
import Runs
import SimEngine
import TextFormats

/// How much one design owes to the prefill of its caches, which no real cache starts with.
struct PrefillCheck {
  /// The share of the upstream traffic that the prefill saves, and the most that this lowers the monthly cost.
  private let share: Double
  private let monthlyBias: Double
  /// The same share for the objects that the design would not store itself.
  private let refusedShare: Double
  private let neededWarmupDays: Double

  /// A saving is in doubt if the prefill could account for this share of it.
  private static let toleratedBias = 0.2
  private static let upstreamParts: [CostPart] = [.midgress, .fill, .diskWrites, .backbone, .originTransit]
  private static let cacheKeys: Set<Substring> = [
    "policy", "admission", "disk", "disk_factor", "prefill", "prefix_segments", "prefix_share", "forecaster",
    "regional", "shield",
  ]

  private init(_ runs: [Replication]) {
    func mean(_ metric: Metric) -> Double { runs.reduce(0) { $0 + ($1.value(metric) ?? 0) / Double(runs.count) } }
    let upstreamCost = Self.upstreamParts.compactMap(MonthlyCostMetrics.metric(of:)).reduce(0) { $0 + mean($1) }
    share = mean(Metrics.monthCaches.prefillShare)
    monthlyBias = share > PrefillUse.negligibleShare ? upstreamCost * share / max(1e-6, 1 - share) : 0
    refusedShare = mean(Metrics.monthCaches.refusedShare)
    neededWarmupDays = runs.compactMap { $0.value(Metrics.monthCaches.prefillDays) }.max() ?? 0
  }

  /// The candidates whose hits are on objects that they would never have stored.
  static func dependents(among runs: [[Replication]]) -> [Int] {
    let checks = runs.map(PrefillCheck.init)
    let least = checks.map(\.refusedShare).min() ?? 0
    return checks.indices.filter { checks[$0].refusedShare > least + checks[$0].toleratedRefusedShare }
  }

  /// A strict rule that still renews its disk within a year is merely slow to admit some objects.
  private var toleratedRefusedShare: Double { neededWarmupDays < 365 ? 0.25 : 0.1 }

  /// The warning of a comparison of cache settings whose savings the prefill could change.
  static func warnings(of results: ComparisonResults) -> [RunWarning] {
    guard results.contains(Metrics.monthCaches.prefillShare) else { return [] }
    let decisions = Decision.all(of: results, by: .init(metric: Metrics.monthlyCost.total, guardsViewers: false))
    let doubtful = decisions.flatMap(doubtfulDesigns)
    guard let share = doubtful.map(\.share).max(), let warmup = doubtful.map(\.neededWarmupDays).max() else {
      return []
    }
    // `--days` measures its last week.
    let days = 7 * Int((warmup / 7).rounded(.up)) + 7
    let cure = days <= 365 ? "use --days \(days)" : "use --days 365, or set prefill to empty"
    let text =
      "the savings may not last, because the ideal prefill of the caches still saves up to "
      + "\(DisplayNumber.percent(share, digits: 2)) of their misses (\(cure))"
    return [RunWarning("prefill", text)]
  }

  private static func doubtfulDesigns(in decision: Decision) -> [PrefillCheck] {
    let checks = decision.runs.map(PrefillCheck.init)
    let costs = decision.figures(of: Metrics.monthlyCost.total)
    let reference = decision.reference
    return checks.indices.flatMap { index -> [PrefillCheck] in
      let keys = decision.keys(thatDiffer: reference, index).compactMap {
        decision.settings.paths[$0].split(separator: ".").last
      }
      guard keys.contains(where: cacheKeys.contains) else { return [] }
      let tolerated = toleratedBias * abs(costs[reference] - costs[index])
      return [checks[reference], checks[index]].filter { $0.monthlyBias > tolerated }
    }
  }
}
