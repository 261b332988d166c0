import CDNModel
import PlatformCore
import Scenarios

/// What one contract costs.
struct ContractBill: Sendable {
  /// For a month of the whole platform, and the rate in Mbit/s that it is billed by.
  private(set) var month = 0.0
  private(set) var billedMbps = 0.0
  /// The part of `month` that pays for requests.
  private(set) var forRequests = 0.0
  /// For the measured period of the simulated part: its hours of the rate and the commitment, and its share of the bytes beyond.
  private(set) var period = 0.0

  init() {}

  /// - Parameters:
  ///   - traffic: that of the simulated part, which has `keptShare` of the viewers.
  ///   - bytes: those of the measured period.
  init(
    _ settings: ContractSettings, traffic: BillingMonth.Traffic, bytes: Int64, seconds: Double,
    keptShare: Double, requestsPerGB: Double = 0
  ) {
    let (contract, months) = (settings.contract, seconds / BillingMonth.seconds)
    let gigabytes = traffic.gigabytes
    forRequests = gigabytes / keptShare * requestsPerGB * settings.perMillionRequests / 1e6
    let used = forRequests + contract.volumePrice(gigabytes: gigabytes / keptShare) - contract.volumePrice(gigabytes: 0)
    billedMbps = contract.billedRate(of: traffic.samples.map { ($0.mbps / keptShare, $0.count) })
    month = contract.volumePrice(gigabytes: gigabytes / keptShare) + billedMbps * contract.perMbps + forRequests
    let volumeShare = gigabytes > 0 ? Double(bytes) / 1e9 / gigabytes : 0
    period = (used * volumeShare + (month - used) * months) * keptShare
  }

  static func + (left: ContractBill, right: ContractBill) -> ContractBill {
    var sum = left
    sum.month += right.month
    sum.billedMbps += right.billedMbps
    sum.forRequests += right.forRequests
    sum.period += right.period
    return sum
  }
}
