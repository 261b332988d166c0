// Names and units of metrics as a reader wants to see them: words for underscores, percent for shares, Mbit/s for
// kbit/s.

import Reporting

/// How a metric is shown to people.
package struct MetricText {
  /// The name in words, without its unit: `startup p95`.
  package let name: String
  /// The unit in which the value is shown.
  package let unit: String
  /// What a value is multiplied by to be in that unit.
  package let factor: Double

  /// Words at the end of a metric's name that only repeat its unit.
  private static let unitWords = ["per_s", "s", "ms", "us", "h", "kbps", "gbps", "per_hour", "per_minute"]
  /// Words that make a plain number a share of a whole.
  private static let shareWords = [
    "hasty", "ratio", "share", "utilisation", "utilization", "fraction", "availability", "occupancy",
  ]
  /// Standard terms for metrics whose released names do not use them.
  private static let displayNames = [
    "mos": "mean opinion score", "picture_quality": "video quality", "left_at_startup": "abandoned before video start",
    "left_in_stall": "abandoned while rebuffering", "left_after_jump": "abandoned after a seek",
    "jumps_per_hour": "live-edge resyncs", "hurried_share": "catch-up share", "confirmations": "revalidations",
    "viewers_taken_over": "viewers steered in", "misjudged_share": "mispredicted waits",
    "hasty_evictions": "mispredicted hits", "told_sites": "sites that the back end sees",
    "turns_from_s": "exact mode from", "regional_requests_per_s": "request rate",
    "shield_requests_per_s": "request rate",
  ]

  /// The metric with a name and unit of summary.csv or timeseries.csv.
  package init(_ metric: String, unit: String) {
    var words = metric.split(separator: "_").map(String.init)
    if unit.isEmpty, metric == "within_target" || words.contains(where: { Self.shareWords.contains($0) }) {
      self.unit = "%"
      factor = 100
    } else if unit == "kbit/s" {
      self.unit = "Mbit/s"
      factor = 0.001
    } else {
      self.unit = unit
      factor = 1
    }
    if !unit.isEmpty {
      for suffix in Self.unitWords {
        let tail = suffix.split(separator: "_").map(String.init)
        if words.count > tail.count, Array(words.suffix(tail.count)) == tail {
          words.removeLast(tail.count)
          break
        }
      }
    }
    name = Self.displayNames[metric] ?? words.joined(separator: " ")
  }

  /// A value with its unit: `5.6 Mbit/s`, `84.3 %`, `1.12 million`.
  package func text(_ value: Double) -> String {
    value.isFinite ? DisplayNumber.amount(value * factor, unit) : "unknown"
  }
}

extension String {
  /// With a capital letter in front.
  package var capitalisedFirst: String { prefix(1).uppercased() + dropFirst() }
}
