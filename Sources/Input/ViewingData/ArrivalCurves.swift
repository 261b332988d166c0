/// The daily and weekly curves of recorded arrivals.
package struct ArrivalCurves: Sendable {
  /// The daily curve of the shipped scenarios, for hours that were not recorded.
  package static let typicalDay = [
    0.62, 0.40, 0.25, 0.16, 0.12, 0.12, 0.16, 0.24, 0.33, 0.42, 0.50, 0.58,
    0.66, 0.70, 0.74, 0.80, 0.90, 1.10, 1.42, 1.75, 1.98, 2.00, 1.70, 1.10,
  ]

  /// The start of the record, in seconds since 1970 on the local clock.
  package let localStart: Double
  package let lengthS: Double
  /// The arrivals in each hour of the clock, from the one in which the record starts.
  package private(set) var hourly: [Int]
  /// The time from midnight before a Monday to the start of the record.
  private let startS: Double
  /// By the nearest full hour.
  private var byHour = [Double](repeating: 0, count: 24)
  /// In the whole weeks of the record.
  private var byWeekday = [Double](repeating: 0, count: 7)

  private static let weekS = 7 * 86_400.0

  /// - Parameter localStart: seconds since 1970 on the local clock.
  package init(localStart: Double, lengthS: Double) {
    // 1 January 1970 was a Thursday.
    let sinceMonday = localStart + 3 * 86_400
    startS = sinceMonday - (sinceMonday / Self.weekS).rounded(.down) * Self.weekS
    self.localStart = localStart
    self.lengthS = lengthS
    hourly = Array(repeating: 0, count: max(1, Int(((Double(Int(startS) % 3_600) + lengthS) / 3_600).rounded(.up))))
  }

  /// Of the start of the record; Monday is 0.
  package var weekday: Int { Int(startS / 86_400) }
  package var secondOfDay: Int64 { Int64(startS) % 86_400 }

  private func hour(at timeS: Double) -> Int { Int((startS + timeS) / 3_600 + 0.5) % 24 }

  package mutating func add(arrivalS: Double) {
    byHour[hour(at: arrivalS)] += 1
    hourly[min(hourly.count - 1, Int((startS + arrivalS) / 3_600) - Int(startS / 3_600))] += 1
    if arrivalS < (lengthS / Self.weekS).rounded(.down) * Self.weekS {
      byWeekday[Int((startS + arrivalS) / 86_400) % 7] += 1
    }
  }

  /// The values for `viewers.diurnal`; hours with less than 30 recorded minutes follow `typicalDay`.
  package var daily: [Double] {
    var minutes = byHour.map { _ in 0.0 }
    for time in stride(from: 30, to: lengthS, by: 60) { minutes[hour(at: time)] += 1 }
    let level = byHour.reduce(0, +) / zip(minutes, Self.typicalDay).reduce(1e-9) { $0 + $1.0 * $1.1 }
    let rates = byHour.indices.map { minutes[$0] >= 30 ? byHour[$0] / minutes[$0] : level * Self.typicalDay[$0] }
    return Self.relative(rates) ?? Self.typicalDay
  }

  /// The values for `viewers.weekly`; `nil` for a record of less than a week.
  package var weekly: [Double]? { Self.relative(byWeekday) }

  private static func relative(_ values: [Double]) -> [Double]? {
    let mean = values.reduce(0, +) / Double(values.count)
    return mean > 0 ? values.map { max(1, ($0 / mean * 100).rounded()) / 100 } : nil
  }
}
