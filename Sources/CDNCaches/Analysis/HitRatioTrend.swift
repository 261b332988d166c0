/// Decides whether a cache was still warming up.
package enum HitRatioTrend {
  /// A smaller rise may be due to the releases of a few days.
  private static let leastRise = 0.01

  /// By how much the last quarter of some days had a higher hit ratio than the quarter before.
  ///
  /// A cache warms up steadily and ever more slowly. A rise that follows a smaller one, or that is within the variation
  /// from day to day, comes from the demand.
  ///
  /// - Returns: `nil` for such a rise, for one of less than a point, and for fewer than three days.
  package static func rise(ofDays ratios: [Double]) -> Double? {
    guard ratios.count >= 3 else { return nil }
    let days = max(1, ratios.count / 4)
    let means = (0..<3).map { ratios.dropLast($0 * days).suffix(days).reduce(0, +) / Double(days) }
    let rise = means[0] - means[1]
    let recent = ratios.suffix(3 * days)
    let largestFall = zip(recent, recent.dropFirst()).map { $0 - $1 }.max() ?? 0
    return rise > max(leastRise, 2 * largestFall) && means[1] - means[2] > 0.75 * rise ? rise : nil
  }
}
