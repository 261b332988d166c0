import CDNModel
import PlatformCore
import Scenarios

/// The quantities that one contract bills in a month of the whole platform.
struct ContractBill: Sendable {
  struct Charge {
    /// The key of its price within the contract.
    let key: String
    let price: Double
    let quantity: Double
    /// The part of the quantity that is paid by the hour, whatever the traffic of that hour is.
    let standing: Double
    var tier: (number: Int, aboveGB: Double)?
  }

  let gigabytes: Double
  /// Each volume tier, and then the billed rate.
  private(set) var charges: [Charge] = []

  /// - Parameters:
  ///   - circuits: the simulated traffic, in the parts of which each has its own percentile.
  ///   - keptShare: the share of all traffic that this is.
  init(_ settings: ContractSettings, circuits: [MonthAccounts.Traffic], keptShare: Double) {
    var contract = settings.contract
    gigabytes = circuits.reduce(0) { $0 + $1.gigabytes } / keptShare
    let steps = contract.steps
    for (number, step) in steps.enumerated() {
      let end = number + 1 < steps.count ? steps[number + 1].aboveGB : .infinity
      func inTier(_ volume: Double) -> Double { max(0, min(volume, end) - step.aboveGB) }
      charges.append(
        Charge(
          key: steps.count == 1 ? "per_gb.0.price" : "per_gb", price: step.perGB,
          quantity: inTier(max(gigabytes, contract.committedGB)), standing: inTier(contract.committedGB),
          tier: steps.count == 1 ? nil : (number, step.aboveGB)))
    }
    // The committed rate is for all circuits together.
    let committed = contract.committedMbps
    contract.committedMbps = 0
    let used = circuits.reduce(0) { $0 + contract.billedRate(of: $1.samples) } / keptShare
    let rate = max(committed, used)
    charges.append(Charge(key: "per_mbps", price: contract.perMbps, quantity: rate, standing: rate))
  }
}
