/// One metric of every site over time, as the mean of some runs; gaps are NaN.
package struct SiteCurves: Sendable {
  package let times: [Double]
  /// In the order of the file.
  package private(set) var sites: [String] = []
  private var values: [String: [Double]] = [:]

  /// `nil` if the folder does not have the metric by site.
  ///
  /// - Parameter times: the ends of the windows; by default those that the metric has.
  package init?(_ folder: ResultFolder, component: String, metric: String, runs: [Int], times: [Double]? = nil) {
    let all = folder.series.filter {
      $0.key.metric == metric && $0.key.component == component && $0.key.entity != "all"
    }
    let longest = runs.compactMap { all.first?.points[$0] }.max { $0.count < $1.count } ?? []
    guard longest.count > 1 else { return nil }
    let times = times ?? longest.map(\.x)
    self.times = times
    for series in all {
      var (sums, counts) = (times.map { _ in 0.0 }, times.map { _ in 0.0 })
      for run in runs {
        var index = 0
        for point in series.points[run] where point.y.isFinite {
          while index < times.count, times[index] < point.x { index += 1 }
          guard index < times.count, times[index] == point.x else { continue }
          sums[index] += point.y
          counts[index] += 1
        }
      }
      sites.append(series.key.entity)
      values[series.key.entity] = zip(sums, counts).map(/)
    }
  }

  package func sum(of sites: [String]) -> [Double] { combine(sites) { $0.isNaN ? $1 : $1.isNaN ? $0 : $0 + $1 } }
  package func maximum(of sites: [String]) -> [Double] { combine(sites, Double.maximum) }

  /// - Parameter weights: another metric with the same times.
  package func mean(of sites: [String], weightedBy weights: SiteCurves) -> [Double] {
    var (sums, totals) = (times.map { _ in 0.0 }, times.map { _ in 0.0 })
    for site in sites {
      guard let own = values[site], let weight = weights.values[site] else { continue }
      for index in times.indices where (own[index] * weight[index]).isFinite {
        sums[index] += own[index] * weight[index]
        totals[index] += weight[index]
      }
    }
    return zip(sums, totals).map(/)
  }

  private func combine(_ sites: [String], _ step: (Double, Double) -> Double) -> [Double] {
    sites.compactMap { values[$0] }.reduce(times.map { _ in .nan }) { zip($0, $1).map(step) }
  }
}
