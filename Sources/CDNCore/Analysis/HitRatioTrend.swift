/// Decides whether a cache was still warming up.
package enum HitRatioTrend {
  /// A smaller rise may be due to the releases of a few days.
  private static let leastRise = 0.01

  /// By how much the last quarter of some days had a higher hit ratio than the quarter before.
  ///
  /// - Returns: `nil` if that is less than one point, or there are fewer than three days.
  package static func rise(ofDays ratios: [Double]) -> Double? {
    guard ratios.count >= 3 else { return nil }
    let days = max(1, ratios.count / 4)
    let rise = (ratios.suffix(days).reduce(0, +) - ratios.dropLast(days).suffix(days).reduce(0, +)) / Double(days)
    return rise > leastRise ? rise : nil
  }
}
