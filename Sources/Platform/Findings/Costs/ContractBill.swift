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
    /// The part of the quantity that the traffic accounts for; the rest is an unused commitment.
    let used: Double
    var tier: (number: Int, aboveGB: Double)?
  }

  /// The volume and the billed rate of the simulated traffic.
  struct Use {
    let gigabytes: Double
    let mbps: Double
  }

  let gigabytes: Double
  /// Each volume tier, and then the billed rate.
  private(set) var charges: [Charge] = []

  var monthly: Double { charges.reduce(0) { $0 + $1.price * $1.quantity } }

  /// - Parameter keptShare: the share of all traffic that is simulated.
  init(_ settings: ContractSettings, use: Use, keptShare: Double) {
    let contract = settings.contract
    gigabytes = use.gigabytes / keptShare
    let steps = contract.steps
    for (number, step) in steps.enumerated() {
      let end = number + 1 < steps.count ? steps[number + 1].aboveGB : .infinity
      func inTier(_ volume: Double) -> Double { max(0, min(volume, end) - step.aboveGB) }
      charges.append(
        Charge(
          key: steps.count == 1 ? "per_gb.0.price" : "per_gb", price: step.perGB,
          quantity: inTier(max(gigabytes, contract.committedGB)), standing: inTier(contract.committedGB),
          used: inTier(gigabytes),
          tier: steps.count == 1 ? nil : (number, step.aboveGB)))
    }
    // The committed rate is for all circuits together.
    let rate = max(contract.committedMbps, use.mbps / keptShare)
    charges.append(
      Charge(key: "per_mbps", price: contract.perMbps, quantity: rate, standing: rate, used: use.mbps / keptShare))
  }
}

extension ContractBill.Use {
  /// - Parameter circuits: the parts of the traffic, each of which has its own percentile.
  init(_ circuits: [MonthAccounts.Traffic], percentile: Double) {
    var contract = DeliveryContract()
    contract.percentile = percentile
    gigabytes = circuits.reduce(0) { $0 + $1.gigabytes }
    mbps = circuits.reduce(0) { $0 + contract.billedRate(of: $1.samples) }
  }
}
