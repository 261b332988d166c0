import NetModel
import Platform
import Scenarios
import SimEngine

/// Rough estimates of what devices and lines make of a ladder; they steer a search or select a remark, and are no result.
package struct LadderUse {
  /// In bit/s.
  package let rungs: [Double]
  /// `nil` if the rungs have none.
  package let heights: [Int]?
  private let viewers: ViewerSettings

  package init(_ file: ScenarioFile) {
    let catalog = file.scenario.catalog
    let known = catalog.heights.isEmpty ? file.pattern.pictures.map(\.height) : catalog.heights
    let kept = file.pattern.meanRates(in: catalog)
    // A dropped rung keeps its place and its height, and has the highest rate that is left.
    rungs = file.pattern.videoBytes.indices.map { kept[min($0, kept.count - 1)] }
    heights = known.contains(0) ? nil : known
    viewers = file.scenario.viewers
  }

  package var top: Double { rungs[rungs.count - 1] }

  /// Usual heights for the bit rates, each above the one before.
  package var assumedHeights: [Int] {
    let usual = [144, 180, 240, 270, 360, 432, 480, 540, 720, 1_080, 1_440, 2_160]
    var above = Int.max
    return rungs.reversed().map { rate in
      let ideal = Int(1_080 * DeterministicMath.pow(rate / 5.5e6, 0.6))
      above = usual.filter { $0 < above }.min { abs($0 - ideal) < abs($1 - ideal) } ?? above - 2
      return above
    }.reversed()
  }

  /// The mean bit rate of viewers who stop at a rung; a soft minimum stands for the spread of lines and titles.
  package func rate(upTo rung: Int, lineFactor: Double = 1) -> Double {
    meanOverLines { access, line in
      let usable = line * (access.traces.isEmpty ? lineFactor : 1) * (access.line == nil ? 1 : 0.7)
      let ratio = rungs[rung] / max(1, usable)
      return rungs[rung] / DeterministicMath.pow(1 + ratio * ratio * ratio, 1.0 / 3)
    }
  }

  /// Whether a player that fills the line takes over 15 % more than one that stays on a safe rung.
  var dependsOnPlayer: Bool {
    var (bold, cautious) = (0.0, 0.0)
    for device in viewers.devices.isEmpty ? [DeviceSettings()] : viewers.devices {
      let shown = rungs.prefix(max(1, heights?.count { $0 <= device.height } ?? rungs.count))
      for spread in [0.75, 1, 1.33] {
        bold += device.share * meanOverLines { max(shown[0], min(shown[shown.count - 1], $1 * spread)) }
        cautious += device.share * meanOverLines { _, line in shown.last { $0 <= 0.7 * line * spread } ?? shown[0] }
      }
    }
    return bold > 1.15 * cautious
  }

  private func meanOverLines(_ value: (AccessSettings, _ rate: Double) -> Double) -> Double {
    let sum = viewers.access.reduce(0.0) { sum, access in
      let rates =
        access.recorded.isEmpty
        ? [Double(access.bitsPerSecond)] : access.recorded.map { Double($0.meanCapacity.bitsPerSecond) }
      return sum + access.share * rates.reduce(0) { $0 + value(access, $1) } / Double(rates.count)
    }
    return sum / viewers.access.reduce(0) { $0 + $1.share }
  }
}
