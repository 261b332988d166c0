import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// `simrun headroom --growth`: when each link, server and disk reaches the target, and what each month costs.
///
/// Peaks and misses grow more slowly than the audience, so larger audiences are simulated: that at the end of each year, and
/// then the one at which each resource is expected to reach the target (regula falsi). Failures are simulated today and in
/// the last month, and what they add is interpolated in between.
struct GrowthStudy {
  /// A resource that reaches the target.
  struct Shortage {
    /// What it needs until the last month.
    let order: CapacityPlan.Order
    /// The audience at that time, relative to today's.
    let factor: Double
    /// Its utilisation today, and in the run with that audience if one was made.
    let today: Use
    let simulated: Use?
    /// The utilisation in normal operation that leaves room for the worst failure.
    let limit: Double
  }

  typealias Use = (normal: Double, worst: Double)
  private typealias Sample = (factor: Double, loads: [PeakLoad])

  /// Per year.
  let rate: Double
  let months: Int
  /// For the audience of the last month.
  let plan: CapacityPlan
  /// The earliest first.
  private(set) var shortages: [Shortage] = []
  /// The bill of today's platform by month, from month 0.
  private(set) var bills: [Double] = []
  private let file: ScenarioFile
  /// The normal loads, by rising audience.
  private var samples: [Sample]
  /// The worst loads today and in the last month.
  private let worst: (first: [PeakLoad], last: [PeakLoad])

  private static let mostMonths = 36.0
  private static let largestFactor = 8.0
  private static let mostRuns = 20
  private static let runsPerResource = 4
  private static let tolerance = 0.02

  /// - Parameter progress: told the share of the work that is done.
  init(_ file: ScenarioFile, rate: Double, today: WorstLoads, jobs: Int, progress: (Double) -> Void) throws {
    self.file = file
    self.rate = rate
    let perMonth = DeterministicMath.log(1 + rate) / 12
    months = Int(min(Self.mostMonths, DeterministicMath.log(Self.largestFactor) / perMonth + 1e-9))
    let largest = Self.factor(inMonth: months, rate: rate)
    let last = try WorstLoads(Self.grown(file, by: largest), jobs: jobs) { progress($0 / 4) }
    plan = CapacityPlan(last.loads, of: file.scenario)
    worst = (today.loads, last.loads)
    samples = [(1, today.results.peakLoads), (largest, last.results.peakLoads)]
    bills = [today.results.monthlyCost(audience: 1)]
    var earlier = today.results
    for start in stride(from: 0, to: months, by: 12) {
      let later = try start + 12 < months ? simulate(factor(inMonth: start + 12), jobs: jobs) : last.results
      addBills(from: start, earlier, to: min(months, start + 12), later)
      earlier = later
    }
    let resources = plan.orders.map { order in
      (
        order: order,
        index: last.loads.firstIndex { $0.link.kind == order.link.kind && $0.link.number == order.link.number } ?? 0
      )
    }
    let times = resources.map { crossing(of: $0.order.resource, $0.index) ?? largest }
    for (done, number) in times.indices.sorted(by: { (times[$0], $0) < (times[$1], $1) }).enumerated() {
      progress(0.5 + 0.5 * Double(done) / Double(times.count))
      shortages.append(try shortage(resources[number].order, resources[number].index, jobs: jobs))
    }
    shortages.sort { ($0.factor, $1.today.worst) < ($1.factor, $0.today.worst) }
  }

  /// The month in which the audience reaches a factor; 0 for today.
  func month(of factor: Double) -> Int {
    min(months, Int((12 * DeterministicMath.log(factor) / DeterministicMath.log(1 + rate) - 1e-9).rounded(.up)))
  }

  /// The audience at the end of a month, relative to today's.
  func factor(inMonth month: Int) -> Double { Self.factor(inMonth: month, rate: rate) }

  /// The settings that give the audience of a factor.
  func audience(_ factor: Double) -> [ExperimentDesign.Setting] { Stress.audience(of: file.scenario, times: factor) }

  /// The monthly cost of the upgrades that have been made by a month.
  func upgrades(inMonth number: Int) -> Double {
    shortages.reduce(0) { $0 + (month(of: $1.factor) <= number ? $1.order.monthly * $1.order.copies : 0) }
  }

  private static func factor(inMonth month: Int, rate: Double) -> Double {
    DeterministicMath.exp(DeterministicMath.log(1 + rate) / 12 * Double(month)).rounded(toDigits: 5)
  }

  private static func grown(_ file: ScenarioFile, by factor: Double) throws -> ScenarioFile {
    try file.with(
      Stress.audience(of: file.scenario, times: factor).map {
        ScenarioOverride(path: $0.path, value: $0.value, origin: "--growth")
      })
  }

  /// Bills the traffic of both runs, scaled to each month between them, so that tiers and commitments apply to that month.
  private mutating func addBills(from start: Int, _ earlier: PlatformResults, to end: Int, _ later: PlatformResults) {
    let (low, high) = (factor(inMonth: start), factor(inMonth: end))
    for factor in (start + 1...end).map(factor(inMonth:)) {
      let weight = (factor - low) / (high - low)
      bills.append(
        (1 - weight) * earlier.monthlyCost(audience: factor / low) + weight * later.monthlyCost(audience: factor / high)
      )
    }
  }

  private func use(of resource: CapacityPlan.Resource, _ index: Int, in sample: Sample) -> Use {
    func normal(_ sample: Sample) -> Double { sample.loads[index].use(of: resource) ?? 0 }
    let (first, last) = (samples[0], samples[samples.count - 1])
    let added = (
      first: (worst.first[index].use(of: resource) ?? 0) - normal(first),
      last: (worst.last[index].use(of: resource) ?? 0) - normal(last)
    )
    let weight = (sample.factor - 1) / (last.factor - 1)
    return (normal(sample), normal(sample) + added.first + (added.last - added.first) * weight)
  }

  private mutating func shortage(_ order: CapacityPlan.Order, _ index: Int, jobs: Int) throws -> Shortage {
    let resource = order.resource
    for _ in 0..<Self.runsPerResource {
      guard samples.count < Self.mostRuns, nearestSample(to: resource, index).miss > Self.tolerance,
        let factor = crossing(of: resource, index)?.rounded(toDigits: 4), factor > 1,
        factor < samples[samples.count - 1].factor, !samples.contains(where: { $0.factor == factor })
      else { break }
      try simulate(factor, jobs: jobs)
    }
    let nearest = nearestSample(to: resource, index)
    let isFound = nearest.miss <= 2 * Self.tolerance
    // One of equal sites may stay within the target, and is upgraded with the others in the end.
    let factor = isFound ? nearest.factor : crossing(of: resource, index) ?? samples[samples.count - 1].factor
    return Shortage(
      order: order, factor: factor, today: use(of: resource, index, in: samples[0]),
      simulated: isFound ? nearest.use : nil,
      limit: plan.target * (nearest.use.worst > 0 ? min(1, nearest.use.normal / nearest.use.worst) : 1))
  }

  /// The run in which a resource is nearest to the target; today's if the target is exceeded already.
  private func nearestSample(to resource: CapacityPlan.Resource, _ index: Int) -> (
    factor: Double, use: Use, miss: Double
  ) {
    let all = samples.map { sample in
      let use = use(of: resource, index, in: sample)
      return (factor: sample.factor, use: use, miss: abs(use.worst / plan.target - 1))
    }
    return all[0].use.worst >= plan.target ? (1, all[0].use, 0) : all.dropFirst().min { $0.miss < $1.miss } ?? all[0]
  }

  /// The interpolated audience at which a resource first reaches the target.
  private func crossing(of resource: CapacityPlan.Resource, _ index: Int) -> Double? {
    let uses = samples.map { use(of: resource, index, in: $0).worst }
    guard let above = uses.firstIndex(where: { $0 >= plan.target }) else { return nil }
    guard above > 0 else { return 1 }
    let (low, high) = (samples[above - 1].factor, samples[above].factor)
    return low + (high - low) * (plan.target - uses[above - 1]) / (uses[above] - uses[above - 1])
  }

  @discardableResult
  private mutating func simulate(_ factor: Double, jobs: Int) throws -> PlatformResults {
    let results = try WorstLoads.normalRun(of: Self.grown(file, by: factor), jobs: jobs)
    samples.append((factor, results.peakLoads))
    samples.sort { $0.factor < $1.factor }
    return results
  }
}
