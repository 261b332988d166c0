/// Estimates how often each of many items is requested in a day, from the counts of past days.
///
/// Each estimate is a moving average whose weight is the gain of a Kalman filter: a count has Poisson noise, and the true
/// rate moves by about a tenth each day. Popular items are therefore followed quickly, and rare ones slowly.
package struct DailyRates: Sendable {
  package private(set) var rates: [Double]
  /// The days that have gone into the estimates.
  private var days: Int

  /// The variance of a true rate from one day to the next, relative to its square.
  private static let dailyVariance = 0.01
  /// A count that is more standard deviations than this from its estimate shows a jump.
  private static let jump = 3.0

  /// - Parameter rates: the mean counts of so many past days.
  package init(_ rates: [Double], days: Int) { (self.rates, self.days) = (rates, days) }

  /// Takes in the counts of a day.
  ///
  /// - Parameter isNew: whether an item is too new for earlier days to say anything about it.
  package mutating func observe(_ counts: [Double], isNew: (Int) -> Bool = { _ in false }) {
    days += 1
    for item in rates.indices {
      let (error, level) = (counts[item] - rates[item], max(rates[item], (rates[item] + counts[item]) / 2))
      if error == 0 { continue }
      let surprise = max(0, error * error / (level + 1) / (Self.jump * Self.jump) - 1)
      let ratio = Self.dailyVariance * level + surprise
      let gain = ((ratio * ratio + 4 * ratio).squareRoot() - ratio) / 2
      rates[item] += error * (isNew(item) ? 1 : max(gain, 1 / Double(days)))
    }
  }
}
