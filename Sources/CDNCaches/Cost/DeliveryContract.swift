/// What a provider is paid for a month of traffic, as contracts have it: by volume in steps, by the rate at the 95th
/// percentile, and at least what was committed.
package struct DeliveryContract: Sendable, Equatable {
  /// A price for what goes beyond a volume, up to that of the next step.
  package struct Step: Sendable, Equatable {
    /// Volume of a month from which on it holds, in GB (10^9 bytes).
    package var aboveGB: Double
    /// $ per GB.
    package var perGB: Double

    /// A step.
    package init(aboveGB: Double, perGB: Double) {
      self.aboveGB = aboveGB
      self.perGB = perGB
    }
  }

  /// Prices by volume, the lowest step first; none where volume costs nothing.
  package var steps: [Step] = []
  /// Volume that is paid for whether it is used or not, in GB a month.
  package var committedGB = 0.0
  /// $ a month for each Mbit/s of the billed rate.
  package var perMbps = 0.0
  /// Rate that is paid for whether it is used or not, in Mbit/s.
  package var committedMbps = 0.0
  /// Share of the five-minute samples of a month that the billed rate is not below.
  package var percentile = 0.95

  /// Five-minute samples of a day.
  package static let samplesPerDay = 24 * 12
  /// Five-minute samples of a month of 30 days.
  static let samplesPerMonth = 30 * samplesPerDay

  /// Nothing costs anything.
  package init() {}

  /// The rate that a month is billed by: the highest after the busiest samples are left out, 5 % of them at a
  /// percentile of 0.95.
  ///
  /// - Parameter samples: mean rates of five minutes, each with the number of times that it occurs in the month.
  package func billedRate(of samples: [(mbps: Double, count: Double)]) -> Double {
    var free = (Double(Self.samplesPerMonth) * (1 - percentile)).rounded()
    for sample in samples.sorted(by: >) {
      free -= sample.count
      if free < -1e-6 { return max(committedMbps, sample.mbps) }
    }
    return committedMbps
  }
}
