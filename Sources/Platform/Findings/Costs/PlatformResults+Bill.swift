import CDNModel
import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  package static let billTableName = TableSchema.bill.name

  /// The bill of the measured period and of a month, at the prices of the scenario.
  var bill: DeliveryBill { billing.bill }

  var billing: Billing {
    Billing(
      scenario: scenario, traffic: BilledTraffic(known: knownTraffic, topology: topology, run: self), media: media,
      keptShare: scale.keptShare)
  }

  /// The monthly cost of the same platform with a multiple of all its traffic.
  package func monthlyCost(audience: Double) -> Double {
    var grown = billing
    grown.audience = audience
    return grown.lines.month
  }

  /// The part of the monthly cost that pays for ports, servers and disks.
  package var monthlyEquipmentCost: Double { billing.equipmentLines.month }

  /// What `RepricedRun` needs of this run; `nil` if it has no bill.
  package var trafficQuantities: TrafficQuantities? {
    guard hasBill else { return nil }
    _ = RepricedRun(billing)
    return knownTraffic.quantities
  }

  /// An interrupted run has not simulated its month, and may not have reached its measured period.
  var hasBill: Bool { !sites.isEmpty && (isComplete || obstacle != nil) }

  var billTables: [ComponentTable] { hasBill ? [billing.table(of: bill)] : [] }

  /// By site: the bytes of the last night's fill that the measured period pays for, besides its own fills.
  ///
  /// Fills are made at night for the whole day, so a run of less than a day pays for them by its hours.
  var earlierFillBytes: [Int64] {
    let share = observed.seconds < 86_400 ? observed.seconds / 86_400 : 0
    return zip(lives.lastNightFills, observed.sites).map { max(0, Int64(Double($0) * share) - $1.fills.bytes) }
  }

  /// The measured period of a site or a provider.
  func counters(of place: Int) -> SiteCounters {
    topology.sites.contains(place) ? observed.sites[place] : observed.providers[place - topology.sites.count]
  }

  /// The measured period of a regional cache or the shield.
  func middleCounters(of link: Int) -> RegionalCounters {
    let tier = topology.regionals.contains(link) ? regional : shield
    return tier?.measured[topology.links[link].number] ?? RegionalCounters()
  }

  var periodVolume: DeliveryVolume {
    var volume = DeliveryVolume()
    let (total, earlierFills) = (observed.total, earlierFillBytes.reduce(0, +))
    let middle = [regional, shield].compactMap { $0?.observed }
    volume.mediaBytes = observed.everyone.segmentBytes + observed.everyone.abandonedBytes
    volume.originBytes = observed.origin.link.sentBytes
    volume.midgressBytes = middle.reduce(total.cache[.fetchedBytes]) { $0 + $1.cache[.fetchedBytes] }
    volume.diskWriteBytes = middle.reduce(total.diskWrittenBytes + earlierFills) { $0 + $1.cache[.writtenBytes] }
    volume.deliveredHours = Double(observed.everyone.playNs) / 3.6e12
    return volume
  }
}
