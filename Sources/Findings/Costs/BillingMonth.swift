import CDNCore
import PlatformCore
import Scenarios
import SimEngine

/// Extends the traffic of the measured period to a month of 30 days (docs/costs.md).
///
/// What was measured before the first one-off event is normal, and repeats every day. The daily curve fills the hours that
/// are missing. What was measured from the event on occurs once.
struct BillingMonth: Sendable {
  static let seconds = 30 * 86_400.0
  /// The length of a billing sample.
  static let sampleSeconds = 300.0
  private static let samplesPerDay = DeliveryContract.samplesPerDay

  /// The traffic of one kind in the month.
  struct Traffic {
    /// Five-minute rates, and how often each occurs.
    var samples: [(mbps: Double, count: Double)]

    var gigabytes: Double { samples.reduce(0) { $0 + $1.mbps * $1.count } * BillingMonth.sampleSeconds / 8_000 }
  }

  private let startS: Double
  /// By sample of the measured period.
  private let isNormal: [Bool]
  /// By sample: the share of a running service's viewers that is there; below 1 if the run begins without any.
  private let presence: [Double]
  /// Whole days of normal samples.
  private let normalDays: Int
  /// Where no sample is normal: the last minutes before the first event, which give the normal level instead.
  private let leadIn: (windows: [ObservedWindow], presence: Double)?
  /// Whether one-off events cover the whole run, and so have to count as normal.
  let repeatsEvents: Bool
  /// The daily curve of the simulated sites.
  let demand: DailyDemand
  /// The weekly curve from the scenario's weekday on, and the time from the start of that day to the first sample.
  private let weekly: [Double]
  private let sinceWeekdayS: Double

  /// Whether less than a day of normal traffic was measured.
  var isExtrapolated: Bool { normalDays == 0 }

  init(_ scenario: Scenario, observed: ObservedWindow, windows: [ObservedWindow]) {
    let (from, to) = (observed.from.seconds, observed.to.seconds)
    let starts = (0..<max(1, Int(observed.seconds / Self.sampleSeconds))).map { from + Double($0) * Self.sampleSeconds }
    let events = scenario.oneOffEvents.filter { $0.upperBound > observed.from }
    let firstEvent = events.map(\.lowerBound.seconds).min() ?? .infinity
    let before = starts.map { min(to, $0 + Self.sampleSeconds) <= firstEvent }
    let outside = starts.map { start in
      !events.contains { $0.lowerBound.seconds < start + Self.sampleSeconds && start < $0.upperBound.seconds }
    }
    let normal = [before, outside].first { $0.contains(true) }
    let leading = windows.filter { $0.seconds > 0 && (firstEvent - Self.sampleSeconds...firstEvent) ~= $0.to.seconds }
    (startS, repeatsEvents) = (from, normal == nil && leading.isEmpty)
    isNormal = normal ?? starts.map { _ in leading.isEmpty }
    normalDays = isNormal.prefix { $0 }.count / Self.samplesPerDay

    weekly = scenario.weeklyFactors
    sinceWeekdayS =
      from + (scenario.viewers.recording == nil ? scenario.start : scenario.recordStart + scenario.recordOffset).seconds
    let sessionS = max(1, scenario.regularSessionS)
    demand = DailyDemand(scenario: scenario, sites: 0..<scenario.simulatedEdgeSites, meanSessionS: sessionS)
    let beginsFull = scenario.viewers.recording != nil && scenario.recordOffset == .zero || !scenario.live.isEmpty
    func presence(from start: Double, to end: Double) -> Double {
      let share = 1 - DeterministicMath.exp(-((start + end) / 2 + scenario.viewers.earlier.seconds) / sessionS)
      return beginsFull || share > 0.99 ? 1 : share
    }
    self.presence = starts.map { presence(from: $0, to: min(to, $0 + Self.sampleSeconds)) }
    leadIn =
      normal != nil || leading.isEmpty
      ? nil : (leading, presence(from: leading[0].from.seconds, to: leading[leading.count - 1].to.seconds))
  }

  /// The month of the traffic that has these samples in the measured period.
  ///
  /// - Parameters:
  ///   - days: the days of the month that have any traffic.
  ///   - curve: the daily curve, if it is not that of all simulated sites.
  ///   - isPeakOnly: whether there is no traffic at other times of the day, as with overflow.
  ///   - bytes: the traffic of a window.
  func traffic(
    _ measured: [Double], days: Int = 30, curve: DailyDemand? = nil, isPeakOnly: Bool = false,
    bytes: (ObservedWindow) -> Int64
  ) -> Traffic {
    let rates = isPeakOnly ? measured : zip(measured, presence).map(/)
    func level(_ sample: Int) -> Double {
      (curve ?? demand).level(atS: startS + (Double(sample) + 0.5) * Self.sampleSeconds)
    }
    let normal = rates.indices.filter { isNormal[$0] }
    let levels = normal.reduce(0) { $0 + level($1) }
    var factor = levels > 0 ? normal.reduce(0) { $0 + rates[$1] } / levels : 0
    if let leadIn {
      let expected = leadIn.windows.reduce(0) { $0 + (curve ?? demand).level(atS: $1.from.seconds) * $1.seconds }
      let megabits = leadIn.windows.reduce(0) { $0 + Double(bytes($1)) * 8e-6 } / (isPeakOnly ? 1 : leadIn.presence)
      factor = expected > 0 ? megabits / expected : 0
    }
    let period = max(1, normalDays) * Self.samplesPerDay
    var samples = (0..<period).map { sample in
      let isMeasured = sample < rates.count
      let rate = isMeasured && isNormal[sample] ? rates[sample] : isPeakOnly && !isMeasured ? 0 : factor * level(sample)
      return (mbps: rate, count: Double(days) / Double(max(1, normalDays)))
    }
    for sample in rates.indices where sample >= period || !isNormal[sample] {
      let count = min(1, samples[sample % period].count)
      samples[sample % period].count -= count
      samples.append((rates[sample], count))
    }
    guard normalDays < 7, !isPeakOnly, Set(weekly).count > 1 else { return Traffic(samples: samples) }
    // Less than a week stands for all weekdays, in proportion to the weekly curve.
    let week = (0..<period).flatMap { sample in
      let timeS = sinceWeekdayS + (Double(sample < rates.count ? sample : 0) + 0.5) * Self.sampleSeconds
      let mean = samples[sample].mbps / weekly[cyclic: timeS / 86_400]
      return weekly.map { (mbps: mean * $0, count: samples[sample].count / 7) }
    }
    return Traffic(samples: week + samples[period...])
  }
}

/// What one contract costs.
struct ContractBill: Sendable {
  /// For a month of the whole platform, and the rate in Mbit/s that it is billed by.
  private(set) var month = 0.0
  private(set) var billedMbps = 0.0
  /// For the measured period of the simulated part: its hours of the rate and the commitment, and its share of the bytes beyond.
  private(set) var period = 0.0

  init() {}

  /// - Parameters:
  ///   - traffic: that of the simulated part, which has `keptShare` of the viewers.
  ///   - offPeakBytes: bytes of the period that count by volume only, and recur at their mean rate.
  init(
    _ settings: ContractSettings, traffic: BillingMonth.Traffic, bytes: Int64, offPeakBytes: Int64 = 0, seconds: Double,
    keptShare: Double
  ) {
    let (contract, months) = (settings.contract, seconds / BillingMonth.seconds)
    let gigabytes = traffic.gigabytes + Double(offPeakBytes) / 1e9 / months * Double(settings.days) / 30
    let used = contract.volumePrice(gigabytes: gigabytes / keptShare) - contract.volumePrice(gigabytes: 0)
    billedMbps = contract.billedRate(of: traffic.samples.map { ($0.mbps / keptShare, $0.count) })
    month = contract.volumePrice(gigabytes: gigabytes / keptShare) + billedMbps * contract.perMbps
    let volumeShare = gigabytes > 0 ? Double(bytes + offPeakBytes) / 1e9 / gigabytes : 0
    period = (used * volumeShare + (month - used) * months) * keptShare
  }

  static func + (left: ContractBill, right: ContractBill) -> ContractBill {
    var sum = left
    sum.month += right.month
    sum.billedMbps += right.billedMbps
    sum.period += right.period
    return sum
  }
}
