/// Takes the sampling noise out of the misses of a cache over time.
///
/// At a high sampling rate a window has few sampled misses, and the highest of thousands of windows would be mostly noise.
/// So each window takes the miss ratio of its neighbourhood, times its own exact demand. The neighbourhood doubles until it
/// has enough misses, or until its confidence interval no longer meets those of the smaller ones, as at a burst (the
/// intersection of confidence intervals: Goldenshluger and Nemirovski, Mathematical Methods of Statistics 6, 1997).
/// At the ends of a run and next to a failure the neighbourhood lies on one side, so its trend is extended to the window.
enum MissCurve {
  /// These leave a noise of about 2 %.
  private static let enoughMisses: Int64 = 4_000
  /// The half-width of an interval in standard errors of a count: three, and a third more because sizes vary.
  private static let reach = 4.0
  /// A trend counts from so many standard errors on.
  private static let leastTrend = 2.0

  /// - Parameters:
  ///   - missed: the misses of the sample in each window.
  ///   - weights: the demand in each window.
  ///   - breaks: no neighbourhood includes one of these windows and the one before it.
  /// - Returns: numbers that are proportional to the missed bytes.
  static func smoothed(_ missed: [Transfers], weights: [Int64], breaks: [Int]) -> [Int64] {
    var (sums, weightSums) = ([Transfers()], [0.0])
    for (window, weight) in zip(missed, weights) {
      sums.append(sums[sums.count - 1])
      sums[sums.count - 1].add(window)
      weightSums.append(weightSums[weightSums.count - 1] + Double(weight))
    }
    let meanBytes = Double(sums[missed.count].bytes) / Double(max(1, sums[missed.count].segments))
    /// The miss ratio of some windows, and its standard error.
    func estimate(_ windows: Range<Int>) -> (ratio: Double, error: Double) {
      let sum = sums[windows.upperBound] - sums[windows.lowerBound]
      let weight = max(1, weightSums[windows.upperBound] - weightSums[windows.lowerBound])
      return (Double(sum.bytes) / weight, meanBytes * Double(sum.segments + 4).squareRoot() / weight)
    }
    /// The same at one of these windows.
    func estimate(_ windows: Range<Int>, at window: Int) -> (ratio: Double, error: Double) {
      let whole = estimate(windows)
      // From -1 at the first window to 1 at the last, which is the distance between the centres of the two halves.
      let bounds: Int = windows.lowerBound + windows.upperBound
      let halfSteps: Int = 2 * window + 1 - bounds
      let offset = Double(halfSteps) / Double(windows.count)
      guard offset != 0 else { return whole }
      let middle = windows.lowerBound + windows.count / 2
      let (early, late) = (estimate(windows.lowerBound..<middle), estimate(middle..<windows.upperBound))
      let (rise, variance) = (late.ratio - early.ratio, early.error * early.error + late.error * late.error)
      let noise = leastTrend * leastTrend * variance
      guard rise * rise > noise else { return whole }
      let factor = offset * (1 - noise / (rise * rise))
      return (whole.ratio + factor * rise, (whole.error * whole.error + factor * factor * variance).squareRoot())
    }
    return missed.indices.map { window in
      guard weights[window] > 0 else { return missed[window].bytes }
      let section = (breaks.filter { $0 <= window }.max() ?? 0)..<(breaks.filter { $0 > window }.min() ?? missed.count)
      var (low, high, ratio, radius) = (0.0, Double.infinity, 0.0, 0)
      while true {
        let (first, end) = (max(section.lowerBound, window - radius), min(section.upperBound, window + radius + 1))
        let (mean, error) = estimate(first..<end, at: window)
        (low, high) = (max(low, mean - reach * error), min(high, mean + reach * error))
        if low > high { break }
        ratio = min(high, max(low, mean))
        if (sums[end] - sums[first]).segments >= enoughMisses || end - first == section.count { break }
        radius = max(1, 2 * radius)
      }
      return Int64(ratio * Double(weights[window]))
    }
  }
}
