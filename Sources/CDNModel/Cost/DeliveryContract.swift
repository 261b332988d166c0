/// What a provider is paid for a month of traffic, as contracts have it: by volume in steps, by the rate at the 95th
/// percentile, and at least what was committed.
///
/// ```swift
/// var contract = DeliveryContract()
/// contract.steps = [.init(aboveGB: 0, perGB: 0.02), .init(aboveGB: 100_000, perGB: 0.01)]
/// contract.volumePrice(gigabytes: 150_000)  // 2000 + 500
/// ```
public struct DeliveryContract: Sendable, Equatable {
  /// A price for what goes beyond a volume, up to that of the next step.
  public struct Step: Sendable, Equatable {
    /// Volume of a month from which on it holds, in GB (10^9 bytes).
    public var aboveGB: Double
    /// $ per GB.
    public var perGB: Double

    /// A step.
    public init(aboveGB: Double, perGB: Double) {
      self.aboveGB = aboveGB
      self.perGB = perGB
    }
  }

  /// Prices by volume, the lowest step first; none where volume costs nothing.
  public var steps: [Step] = []
  /// Volume that is paid for whether it is used or not, in GB a month.
  public var committedGB = 0.0
  /// $ a month for each Mbit/s of the billed rate.
  public var perMbps = 0.0
  /// Rate that is paid for whether it is used or not, in Mbit/s.
  public var committedMbps = 0.0
  /// Share of the five-minute samples of a month that the billed rate is not below.
  public var percentile = 0.95

  /// Five-minute samples of a day.
  package static let samplesPerDay = 24 * 12
  /// Five-minute samples of a month of 30 days.
  public static let samplesPerMonth = 30 * samplesPerDay

  /// Nothing costs anything.
  public init() {}

  /// The price of a month's volume, each GB at the price of its step.
  public func volumePrice(gigabytes: Double) -> Double {
    let billed = max(gigabytes, committedGB)
    var price = 0.0
    for (index, step) in steps.enumerated() where billed > step.aboveGB {
      let end = index + 1 < steps.count ? min(billed, steps[index + 1].aboveGB) : billed
      price += (end - step.aboveGB) * step.perGB
    }
    return price
  }

  /// The rate that a month is billed by: the highest after the busiest samples were left out, 5 % of them at a percentile
  /// of 0.95.
  ///
  /// - Parameters:
  ///   - samples: mean rates of five minutes each, in Mbit/s, of one day, the rest of which has no traffic, or of several.
  ///   - days: days of the month that are like these; the others have no traffic.
  public func billedRate(samples: [Double], days: Int) -> Double {
    let repetitions = Self.repetitions(ofSamples: samples.count, days: max(1, days))
    return billedRate(of: samples.map { (mbps: $0, count: repetitions) })
  }

  /// The same for samples that each occur a number of times in the month.
  package func billedRate(of samples: [(mbps: Double, count: Double)]) -> Double {
    var free = (Double(Self.samplesPerMonth) * (1 - percentile)).rounded()
    for sample in samples.sorted(by: >) {
      free -= sample.count
      if free < -1e-6 { return max(committedMbps, sample.mbps) }
    }
    return committedMbps
  }

  /// The bill of a month with so many days like those of which volume and samples are known.
  public func monthlyBill(gigabytes: Double, samples: [Double], days: Int) -> Double {
    let volume = gigabytes * Self.repetitions(ofSamples: samples.count, days: days)
    return volumePrice(gigabytes: volume) + billedRate(samples: samples, days: days) * perMbps
  }

  /// How many times a month sees what some samples tell of: once on each of the days that are like them, and less often
  /// where they are those of several days.
  public static func repetitions(ofSamples count: Int, days: Int) -> Double {
    Double(days) / max(1, Double(count) / Double(samplesPerDay))
  }
}
