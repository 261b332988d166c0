extension PlatformResults {
  /// The first value of the summary that lies outside the range of its metric, in words.
  ///
  /// - Parameter topBitrateKbps: the highest bit rate in the catalog.
  package func valueOutOfRange(topBitrateKbps: Double) -> String? {
    for row in summary where !row.value.isNaN {
      let range = Self.range(of: row.metric, topBitrateKbps: topBitrateKbps)
      let margin = 1e-6 * max(1, abs(row.value))
      guard row.value < range.lowerBound - margin || row.value > range.upperBound + margin || row.value.isInfinite
      else { continue }
      return "\(row.metric) of \(row.entity) is \(row.value), outside \(range.lowerBound) to \(range.upperBound)"
    }
    return nil
  }

  private static func range(of metric: String, topBitrateKbps: Double) -> ClosedRange<Double> {
    switch metric {
    case "mean_bitrate_kbps": 0...topBitrateKbps
    case "mos": 1...5
    case "picture_quality": 0...100
    // The origin also sends what viewers give up, and a forecast may err either way.
    case "origin_offload": -Double.infinity...1
    case "hit_pollution", "storage_saved_bytes", "read_saved_s": -Double.infinity...Double.infinity
    case "download_forecast_ratio": 0...Double.infinity
    // Fast mode counts a download that crosses the end of a window by interpolation.
    case "edge_utilisation", "origin_utilisation": 0...1.001
    case "within_target": 0...1
    default: metric.hasSuffix("_share") || metric.hasSuffix("_ratio") ? 0...1 : 0...Double.infinity
    }
  }
}
