import Foundation
import SimEngine
import TextFormats

/// One known audience of three channels, written in a layout that a seed chooses.
struct RandomAudience {
  private static let stepS = 600
  /// By time and channel; six hours with a flat top.
  private static let viewers: [[Int]] = (0..<36).map { row in
    let all = 20 + min(880, 70 * min(row, 35 - row))
    let (first, second) = (all * (45 + row % 7) / 100, all * (25 + row % 5) / 100)
    return [first, second, all - first - second]
  }
  static let peak = 900.0
  static let hours = Double(viewers.joined().reduce(0, +) * stepS) / 3_600

  /// The headings of the columns of numbers.
  private(set) var measures: [String] = []
  private(set) var text = ""

  init(seed: UInt64) {
    var stream = RandomStream(StreamKey(seed: seed, replication: 0, entity: "test", purpose: "layout"))
    let (isWide, hasEnds, hasJitter) = (stream.chance(0.4), stream.chance(0.3), stream.chance(0.4))
    let (hasTotal, isMeaningless, isUnix) = (stream.chance(0.5), stream.chance(0.4), stream.chance(0.3))
    let hasDevices = hasTotal && stream.chance(0.4)
    let servers = !isWide && stream.chance(0.4) ? 2 : 1
    let names =
      (isMeaningless ? ["qa", "qb", "qc"] : ["News", "Sport", "Kids"]) + (hasDevices ? ["TV", "Mobile"] : [])
      + (hasTotal ? [isMeaningless ? "qz" : "Total"] : [])
    measures = isWide ? names : [isMeaningless ? "x" : ["viewers", "value", "ccv", "Viewers (000s)"][stream.below(4)]]
    let headings = isMeaningless ? ["a", "b", "c", "d"] : ["time", "end", "server", "channel"]
    let isShown = [true, hasEnds, servers > 1, !isWide]
    func line(_ labels: [String], _ numbers: [String]) -> String {
      (zip(labels, isShown).filter(\.1).map(\.0) + numbers).joined(separator: ",") + "\n"
    }
    func times(_ row: Int) -> [String] {
      let start = 1_773_507_600 + row * Self.stepS + (hasJitter ? stream.below(21) - 10 : 0)
      return [start, start + Self.stepS].map {
        isUnix ? "\($0)" : DateText.isoText(microseconds: Int64($0) * 1_000_000)
      }
    }
    text = line(headings, measures)
    for (row, channels) in Self.viewers.enumerated() {
      let all = channels.reduce(0, +)
      let onTV = all * (60 + row % 9) / 100
      let values = channels + (hasDevices ? [onTV, all - onTV] : []) + (hasTotal ? [all] : [])
      if isWide { text += line(times(row), values.map(String.init)) }
      for (name, value) in zip(names, values) where !isWide {
        let parts: [Int] = servers == 1 ? [value] : [value / 3, value - value / 3]
        for (server, part) in parts.enumerated() {
          let number = measures[0].contains("000") ? "\(Double(part) / 1_000)" : "\(part)"
          text += line(times(row) + ["edge\(server)", name], [number])
        }
      }
    }
  }
}
