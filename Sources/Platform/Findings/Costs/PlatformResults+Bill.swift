import CDNModel
import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  /// The bill for the traffic of some links under a contract.
  ///
  /// - Parameter bytes: that traffic in the measured period.
  func contractBill(
    _ contract: ContractSettings, _ flow: TrafficAccounts.Flow = .sent, of links: [Int], bytes: Int64,
    keptShare: Double? = nil
  ) -> ContractBill {
    ContractBill(
      contract, traffic: billingMonth.traffic(flow, of: links, days: contract.days), bytes: bytes,
      seconds: observed.seconds,
      keptShare: keptShare ?? scale.keptShare, requestsPerGB: requestsPerGB(flow, of: links))
  }

  /// The video and audio requests for each GB on some links in the measured period; if these were idle, those of all viewers.
  private func requestsPerGB(_ flow: TrafficAccounts.Flow, of links: [Int]) -> Double {
    func ratio(video: Int64, audio: Int64, bytes: Int64) -> Double? {
      bytes > 0 && video > 0 ? (Double(video) + Double(audio) * requestsPerAudioObject) / Double(bytes) * 1e9 : nil
    }
    func served(_ totals: SiteCounters) -> Double? {
      ratio(video: totals.requests, audio: totals.cache[.audioRequests], bytes: totals.carriedBytes)
    }
    func missed(_ cache: CacheTally) -> Double? {
      ratio(
        video: cache.requests - cache.hits, audio: cache[.audioMisses], bytes: cache.requestedBytes - cache.hitBytes)
    }
    let own: Double?
    if links == [topology.origin] {
      own = missed(middleTiers.last?.cache ?? observed.total.cache)
    } else {
      let places = observed.sites + observed.providers
      let totals = links.reduce(into: SiteCounters()) { $0.add(places[$1]) }
      own = flow == .sent ? served(totals) : missed(totals.cache)
    }
    return own ?? served(observed.everyone) ?? 0
  }

  /// By site: the bytes of the last night's fill that the measured period pays for, besides its own fills.
  ///
  /// Fills are made at night for the whole day, so a run of less than a day pays for them by its hours.
  var earlierFillBytes: [Int64] {
    let share = observed.seconds < 86_400 ? observed.seconds / 86_400 : 0
    return zip(lives.lastNightFills, observed.sites).map { max(0, Int64(Double($0) * share) - $1.fills.bytes) }
  }

  var ownedCost: OwnedCDNCost? {
    guard let prices = scenario.cdn.prices.owned,
      var cost = OwnedCDNCost(scenario, media: media, keptShare: scale.keptShare, seconds: observed.seconds)
    else { return nil }
    let fills = earlierFillBytes.reduce(0, +)
    let edge = Array(topology.sites)
    cost.peering = prices.peering.map { contractBill($0, of: edge, bytes: observed.total.carriedBytes) }
    cost.backbone = prices.backbone.map {
      contractBill($0, .upstream, of: edge, bytes: observed.total.upstreamBytes + fills)
    }
    cost.transit = prices.transit.map {
      contractBill($0, of: [topology.origin], bytes: observed.origin.link.sentBytes + (regional == nil ? fills : 0))
    }
    return cost
  }

  /// The bill of the measured period and of a month, at the prices of the scenario.
  var bill: DeliveryBill {
    let volume = periodVolume
    var (period, month) = (Costs(DeliveryCost(volume, prices: prices)), monthlyCosts)
    ownedCost?.add(toPeriod: &period, month: &month)
    let providerBills = providerSpans.map(\.bill)
    let vendors = scenario.providerPoints.count { !$0.isOrigin }
    let contracts: [(CostPart, [ContractBill])] = [
      (.sharedLinks, sharedLinkBills.map(\.bill)), (.overflow, Array(providerBills.prefix(vendors))),
      (.originDelivery, Array(providerBills.dropFirst(vendors))),
    ]
    for (part, bills) in contracts
    where !bills.isEmpty {
      let sum = bills.reduce(ContractBill(), +)
      (period[part], month[part]) = (sum.period, sum.month)
    }
    let defaults = DeliveryPrices()
    let byDefault: [(CostPart, KeyPath<DeliveryPrices, Double>)] = [
      (.egress, \.egressPerGB), (.midgress, \.midgressPerGB), (.fill, \.fillPerGB), (.storage, \.storagePerGBMonth),
      (.diskWrites, \.diskWritePerGB),
    ]
    let assumed =
      scenario.cdn.prices.areAssumed
      ? CostPart.allCases : byDefault.filter { prices[keyPath: $1] == defaults[keyPath: $1] }.map(\.0)
    return DeliveryBill(
      volume: volume, hours: observed.seconds / 3_600, period: period, earlierFillBytes: earlierFillBytes.reduce(0, +),
      month: month, assumedShare: month.total > 0 ? month.sum(of: assumed) / month.total : 0,
      billingMonth: billingMonth, keptShare: scale.keptShare)
  }

  private var middleTiers: [RegionalCounters] { [regional, shield].compactMap { $0?.observed } }

  private var periodVolume: DeliveryVolume {
    var volume = DeliveryVolume()
    let (total, middle, earlierFills) = (observed.total, middleTiers, earlierFillBytes.reduce(0, +))
    volume.egressBytes = total.carriedBytes
    volume.mediaBytes = observed.everyone.segmentBytes + observed.everyone.abandonedBytes
    volume.originBytes = observed.origin.link.sentBytes
    volume.midgressBytes = middle.reduce(total.cache[.fetchedBytes]) { $0 + $1.cache[.fetchedBytes] }
    volume.fillBytes = total.fills.bytes + earlierFills
    volume.diskWriteBytes = middle.reduce(total.diskWrittenBytes + earlierFills) { $0 + $1.cache[.writtenBytes] }
    let disks = (regionalDiskBytes + edgeDiskBytes).reduce(shieldDiskBytes, +)
    volume.storedByteSeconds = Double(disks) * observed.seconds
    volume.deliveredHours = Double(observed.everyone.playNs) / 3.6e12
    return volume
  }

  /// The parts that are priced per GB, for a month of the whole platform.
  private var monthlyCosts: Costs {
    func gigabytes(_ flow: TrafficAccounts.Flow, of links: some Sequence<Int>) -> Double {
      billingMonth.traffic(flow, of: Array(links)).gigabytes / scale.keptShare
    }
    var costs = Costs(DeliveryCost(DeliveryVolume()))
    costs[.egress] = gigabytes(.sent, of: topology.sites) * prices.egressPerGB
    costs[.midgress] = gigabytes(.fetched, of: topology.caches) * prices.midgressPerGB
    costs[.fill] = gigabytes(.filled, of: topology.sites) * prices.fillPerGB
    costs[.diskWrites] = gigabytes(.written, of: topology.caches) * prices.diskWritePerGB
    costs[.storage] = Equipment(platformOf: scenario).diskBytes / 1e9 * prices.storagePerGBMonth
    return costs
  }
}
