import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// `simrun headroom --growth`: when each link, server and disk reaches its limit, if nothing fails.
///
/// Peaks and misses grow more slowly than the audience, so larger audiences are simulated: the last month's, and then the one
/// at which each resource is expected to reach its limit (regula falsi).
struct GrowthStudy {
  /// A resource that reaches its limit.
  struct Shortage {
    let resource: LimitedResource
    /// The audience at that time, relative to today's.
    let factor: Double
    /// Shares of the limit: today, in the run with that audience if one was made, and in the last month.
    let useToday: Double
    let simulatedUse: Double?
    let finalUse: Double
  }

  /// Per year.
  let rate: Double
  let months: Int
  /// The earliest first.
  private(set) var shortages: [Shortage] = []
  private let file: ScenarioFile
  private let resources: [LimitedResource]
  /// The share of each resource's limit, by rising audience.
  private var samples: [(factor: Double, uses: [Double])] = []

  private static let mostMonths = 36.0
  private static let largestFactor = 8.0
  private static let mostRuns = 20
  private static let runsPerResource = 4
  private static let tolerance = 0.02

  /// - Parameters:
  ///   - today: the figures of the scenario's `headroomRun`.
  ///   - progress: told the share of the work that is done.
  init(
    _ file: ScenarioFile, rate: Double, links: [Headroom.LinkNeed], today: MetricSummary, jobs: Int,
    progress: (Double) -> Void
  ) throws {
    self.file = file
    self.rate = rate
    let perMonth = DeterministicMath.log(1 + rate) / 12
    months = Int(min(Self.mostMonths, DeterministicMath.log(Self.largestFactor) / perMonth + 1e-9))
    resources = links.flatMap { LimitedResource.all(at: $0, of: file.scenario, today: today) }
    samples = [(1, resources.map { $0.use(in: today, factor: 1) })]
    try simulate(DeterministicMath.exp(perMonth * Double(months)), jobs: jobs)
    let short = resources.indices.compactMap { index in crossing(of: index).map { (factor: $0, index: index) } }
    for (done, index) in short.sorted(by: <).map(\.index).enumerated() {
      progress(Double(done + 1) / Double(short.count + 1))
      shortages.append(try shortage(of: index, jobs: jobs))
    }
    shortages.sort { ($0.factor, $1.useToday) < ($1.factor, $0.useToday) }
  }

  /// The month in which the audience reaches a factor; 0 for today.
  func month(of factor: Double) -> Int {
    min(months, Int((12 * DeterministicMath.log(factor) / DeterministicMath.log(1 + rate)).rounded(.up)))
  }

  /// The settings that give the audience of a factor.
  func audience(_ factor: Double) -> [ExperimentDesign.Setting] { Stress.audience(of: file.scenario, times: factor) }

  private mutating func shortage(of index: Int, jobs: Int) throws -> Shortage {
    for _ in 0..<Self.runsPerResource {
      guard samples.count < Self.mostRuns, sample(of: index, within: Self.tolerance) == nil,
        let factor = crossing(of: index)
      else { break }
      try simulate(factor, jobs: jobs)
    }
    let found = sample(of: index, within: 2 * Self.tolerance)
    return Shortage(
      resource: resources[index], factor: found?.factor ?? crossing(of: index) ?? 1, useToday: samples[0].uses[index],
      simulatedUse: found?.uses[index], finalUse: samples.reduce(0) { max($0, $1.uses[index]) })
  }

  /// The run that is nearest to a resource's limit; today's if the limit is exceeded already.
  private func sample(of index: Int, within tolerance: Double) -> (factor: Double, uses: [Double])? {
    guard samples[0].uses[index] < 1 else { return samples[0] }
    return samples.filter { abs($0.uses[index] - 1) <= tolerance }.min {
      abs($0.uses[index] - 1) < abs($1.uses[index] - 1)
    }
  }

  /// The interpolated audience at which a resource first reaches its limit.
  private func crossing(of index: Int) -> Double? {
    guard let above = samples.firstIndex(where: { $0.uses[index] >= 1 }) else { return nil }
    guard above > 0 else { return 1 }
    let low = samples[above - 1]
    let high = samples[above]
    return low.factor + (high.factor - low.factor) * (1 - low.uses[index]) / (high.uses[index] - low.uses[index])
  }

  private mutating func simulate(_ exact: Double, jobs: Int) throws {
    let factor = exact.rounded(toDigits: 4)
    guard !samples.contains(where: { $0.factor == factor }) else { return }
    let grown = try file.with(
      audience(factor).map { ScenarioOverride(path: $0.path, value: $0.value, origin: "--growth") })
    let results = try grown.changed { $0 = $0.headroomRun }
      .run(RunIdentity(seed: UInt64(file.scenario.seed)), jobs: jobs) { _ in !Interruption.requested }
    try Interruption.check()
    let figures = MetricSummary([Replication(results)])
    samples.append((factor, resources.map { $0.use(in: figures, factor: factor) }))
    samples.sort { $0.factor < $1.factor }
  }
}
