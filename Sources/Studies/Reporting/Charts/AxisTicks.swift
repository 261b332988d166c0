// Where ticks stand and what they are called. Only + - * / and rounding, so that a chart is the same text on every
// machine.

/// Steps and labels of ticks.
package enum AxisTicks {
  /// The step nearest above a rough one among 1, 2, 5 times a power of ten (Heckbert, "Nice numbers for graph labels",
  /// Graphics Gems, 1990).
  package static func niceStep(for rough: Double) -> Double {
    guard rough > 0, rough.isFinite else { return 1 }
    let base = decade(below: rough)
    for multiple in [1.0, 2, 5] where multiple * base >= rough * (1 - 1e-9) { return multiple * base }
    return 10 * base
  }

  /// The step for seconds: parts of minutes, hours and days that divide them evenly.
  static func timeStep(for rough: Double) -> Double {
    let steps: [Double] = [
      1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400,
    ]
    guard rough > 1 else { return niceStep(for: rough) }
    return steps.first { $0 >= rough * (1 - 1e-9) } ?? niceStep(for: rough / 86_400) * 86_400
  }

  /// The power of ten at or below a positive number.
  package static func decade(below number: Double) -> Double {
    guard number > 0, number.isFinite else { return 1 }
    var power = 1.0
    while power * 10 <= number * (1 + 1e-12) { power *= 10 }
    while power > number * (1 + 1e-12) { power /= 10 }
    return power
  }

  /// Labels of the ticks of one axis: all in the same thousands, with the decimals that the step needs.
  static func labels(_ values: [Double], step: Double, scale: ChartAxis.Scale) -> [String] {
    switch scale {
    case .elapsed: return values.map { elapsed($0, step: step) }
    case .clock(let start): return values.map { clock($0 + start, step: step) }
    case .week(let start, let first): return values.map { weekday($0 + start, first: first, step: step) }
    case .stopwatch: return values.map { stopwatch($0, hasTenths: step < 1) }
    case .linear, .logarithmic: break
    }
    let largest = values.reduce(0) { max($0, abs($1)) }
    var divisor = 1.0
    var letter = ""
    for (limit, sign) in [(1e12, "T"), (1e9, "G"), (1e6, "M"), (1e3, "k")]
    where largest >= limit * 9.99 || (limit > 1e3 && largest >= limit) {
      divisor = limit
      letter = sign
      break
    }
    return values.map { value in
      // Twelve digits are more than any step needs, and hide the rounding of the multiplication.
      value == 0 ? "0" : DisplayNumber.significant(value / divisor, digits: 12) + letter
    }
  }

  private static func elapsed(_ seconds: Double, step: Double) -> String {
    if seconds == 0 { return "0" }
    if step >= 86_400 { return "\(DisplayNumber.significant(seconds / 86_400, digits: 6)) d" }
    if step >= 3600 || (step > 1 && seconds.remainder(dividingBy: 3600) == 0) {
      return "\(DisplayNumber.significant(seconds / 3600, digits: 6)) h"
    }
    if step >= 60 { return "\(DisplayNumber.significant(seconds / 60, digits: 6)) min" }
    return "\(DisplayNumber.significant(seconds, digits: 6)) s"
  }

  private static func stopwatch(_ seconds: Double, hasTenths: Bool) -> String {
    let tenths = Int((min(max(seconds, 0), 1e12) * 10).rounded())
    let second = tenths / 10 % 60
    return "\(tenths / 600):\(second < 10 ? "0" : "")\(second)" + (hasTenths ? ".\(tenths % 10)" : "")
  }

  /// `Sat 18:00`, or with ticks several days apart `Sat, day 13`.
  private static func weekday(_ seconds: Double, first: Int, step: Double) -> String {
    let days = Int(min(max(seconds / 86_400, 0), 1e9))
    let name = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"][(first + days) % 7]
    return step > 86_400 ? "\(name), day \(days + 1)" : "\(name) \(clock(seconds, step: step))"
  }

  private static func clock(_ seconds: Double, step: Double) -> String {
    let whole = Int64(min(max(seconds, -1e15), 1e15).rounded(.down))
    let second = ((whole % 86_400) + 86_400) % 86_400
    func padded(_ number: Int64) -> String { number < 10 ? "0\(number)" : "\(number)" }
    let text = "\(padded(second / 3600)):\(padded(second / 60 % 60))"
    return step < 60 && second % 60 != 0 ? "\(text):\(padded(second % 60))" : text
  }
}
