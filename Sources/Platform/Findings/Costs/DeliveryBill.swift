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
    case .overflow: "vendors"
    case .fixed: "fixed costs"
    case .originStorage: "origin storage"
    default: rawValue
    }
  }
}

/// Dollars by part; a platform has only some of the parts.
struct Costs: Sendable {
  private var dollars: [CostPart: Double] = [:]

  init(_ lines: [BillLine], _ cost: (BillLine) -> Double) {
    for line in lines { dollars[line.part, default: 0] += cost(line) }
  }

  subscript(part: CostPart) -> Double? { dollars[part] }

  func sum(of parts: [CostPart]) -> Double { parts.reduce(0) { $0 + (self[$1] ?? 0) } }
  var total: Double { sum(of: CostPart.allCases) }
}

/// How the month was arrived at.
struct MonthBasis: Sendable {
  let isExtrapolated: Bool
  let simulatedDays: Double
  let usesOtherDays: Bool
  let repeatsEvents: Bool
  /// In bit/s; NaN if no event was played for the bill.
  let playedProviderPeak: Double
}

/// What the delivery costs; every figure of money is a sum over its lines.
package struct DeliveryBill: Sendable {
  let lines: [BillLine]
  /// The traffic that no price applies to, in GB a month of the whole platform.
  let unpriced: [(words: String, gigabytes: Double)]
  /// Whether the scenario marks all prices as assumptions.
  let isAssumed: Bool

  /// The measured period of the simulated part.
  let volume: DeliveryVolume
  let hours: Double
  /// The part of the volume's fills that was made before the run.
  let earlierFillBytes: Int64

  let basis: MonthBasis
  let keptShare: Double
  var isInDollars = true

  var period: Costs { Costs(lines, \.period) }
  /// A month of the whole platform.
  var month: Costs { Costs(lines, \.month) }

  /// The share of the month that has default prices, or prices that are marked as assumed.
  var assumedShare: Double { lines.month > 0 ? lines.filter { isAssumed || $0.isDefault }.month / lines.month : 0 }

  /// The lines of the contract of a provider or a shared link.
  func lines(ofContract link: Int) -> [BillLine] { lines.filter { $0.contractLink == link } }

  /// The cost of the measured period, by the link that causes it.
  func periodByLink(count: Int) -> [Double] {
    lines.flatMap(\.shares).reduce(into: Array(repeating: 0, count: count)) { $0[$1.link] += $1.dollars }
  }
}
