import CDNModel
import PlatformCore

/// The parts of a bill.
package enum CostPart: String, CaseIterable, Sendable {
  case egress, midgress, fill, storage
  case diskWrites = "disk_writes"
  case servers, ports, peering, backbone
  case originTransit = "origin_transit"
  case sharedLinks = "transit"
  case originDelivery = "origin_delivery"
  case overflow, fixed, encoding
  case originStorage = "origin_storage"

  /// What people call it.
  package var words: String {
    switch self {
    case .storage: "disks"
    case .diskWrites: "disk wear"
    case .originTransit: "origin transit"
    case .sharedLinks: "shared links"
    case .originDelivery: "delivery from the origin"
    case .overflow: "third-party CDNs"
    case .fixed: "fixed costs"
    case .originStorage: "origin storage"
    default: rawValue
    }
  }
}

/// Dollars by part; a platform has only some of the parts.
struct Costs: Sendable {
  private var dollars = [Double?](repeating: nil, count: CostPart.allCases.count)

  /// The parts that are priced per GB.
  init(_ cost: DeliveryCost) {
    (self[.egress], self[.midgress], self[.fill]) = (cost.egress, cost.midgress, cost.fill)
    (self[.storage], self[.diskWrites]) = (cost.storage, cost.diskWrites)
  }

  subscript(part: CostPart) -> Double? {
    get { dollars[CostPart.allCases.firstIndex(of: part) ?? 0] }
    set { dollars[CostPart.allCases.firstIndex(of: part) ?? 0] = newValue }
  }

  func sum(of parts: [CostPart]) -> Double { parts.reduce(0) { $0 + (self[$1] ?? 0) } }
  var total: Double { sum(of: CostPart.allCases) }
}

/// What the delivery costs.
package struct DeliveryBill: Sendable {
  /// The measured period of the simulated part.
  let volume: DeliveryVolume
  let hours: Double
  let period: Costs
  /// The part of the volume's fills that was made before the run.
  let earlierFillBytes: Int64

  /// A month of the whole platform.
  let month: Costs
  /// The share of it that has default prices, or prices that are marked as assumed.
  let assumedShare: Double
  /// How the month was arrived at.
  let billingMonth: BillingMonth
  let keptShare: Double
}
