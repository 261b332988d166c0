import CDNCore
import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  /// Mean rates of five minutes each over the observed time, in Mbit/s; what a window carried is spread evenly over it.
  ///
  /// What is left at the end belongs to the last sample, so that no peak is that of a few seconds, or below the mean.
  func samples(_ carriedBytes: (ObservedWindow) -> Int64) -> [Double] {
    let width = BillingMonth.sampleSeconds
    let start = observed.from.seconds
    var bits = [Double](repeating: 0, count: max(1, Int(observed.seconds / width)))
    for window in observedWindows {
      let carried = Double(carriedBytes(window)) * 8
      var from = window.from.seconds - start
      let end = window.to.seconds - start
      while from < end {
        let sample = min(bits.count - 1, Int(from / width))
        let to = sample == bits.count - 1 ? end : min(end, Double(sample + 1) * width)
        bits[sample] += carried * (to - from) / window.seconds
        from = to
      }
    }
    let last = observed.seconds - Double(bits.count - 1) * width
    return bits.indices.map { bits[$0] / ($0 == bits.count - 1 ? last : width) / 1e6 }
  }

  /// The bill for one kind of traffic under a contract; see `BillingMonth.traffic` and `ContractBill` for the options.
  func contractBill(
    _ contract: ContractSettings, keptShare: Double? = nil, curve: DailyDemand? = nil, isPeakOnly: Bool = false,
    offPeakBytes: Int64 = 0, _ bytes: (ObservedWindow) -> Int64
  ) -> ContractBill {
    ContractBill(
      contract,
      traffic: billingMonth.traffic(
        samples(bytes), days: contract.days, curve: curve, isPeakOnly: isPeakOnly, bytes: bytes),
      bytes: bytes(observed), offPeakBytes: offPeakBytes, seconds: observed.seconds,
      keptShare: keptShare ?? scale.keptShare)
  }

  /// The bytes of some traffic in a month, over its bytes in the measured period.
  func monthlyFactor(_ bytes: (ObservedWindow) -> Int64) -> Double {
    bytes(observed) > 0
      ? billingMonth.traffic(samples(bytes), bytes: bytes).gigabytes * 1e9 / Double(bytes(observed)) : 0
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
      var cost = OwnedCDNCost(scenario, keptShare: scale.keptShare, seconds: observed.seconds)
    else { return nil }
    let fills = earlierFillBytes.reduce(0, +)
    cost.peering = prices.peering.map { contractBill($0) { $0.total.carriedBytes } }
    cost.backbone = prices.backbone.map { contractBill($0, offPeakBytes: fills) { $0.total.upstreamBytes } }
    cost.transit = prices.transit.map {
      contractBill($0, offPeakBytes: regional == nil ? fills : 0) { $0.origin.link.sentBytes }
    }
    return cost
  }

  /// The bill of the measured period and of a month, at the prices of the scenario.
  var bill: DeliveryBill {
    let volume = periodVolume
    var (period, month) = (Costs(DeliveryCost(volume, prices: prices)), monthlyCosts(of: volume))
    ownedCost?.add(toPeriod: &period, month: &month)
    for (part, bills) in [(CostPart.sharedLinks, sharedLinkBills.map(\.bill)), (.overflow, providerSpans.map(\.bill))]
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
    volume.mediaBytes = total.segmentBytes + total.abandonedBytes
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
  ///
  /// Disk writes follow the fetches of their tier, and fills recur at their mean rate.
  private func monthlyCosts(of volume: DeliveryVolume) -> Costs {
    let (edge, middle) = (observed.total.cache, middleTiers)
    let (ofEdge, ofOrigin) = (monthlyFactor { $0.total.cache[.fetchedBytes] }, monthlyFactor(\.origin.link.sentBytes))
    func fromUpstream(_ bytes: (CacheTally) -> Int64) -> Double {
      Double(bytes(edge)) * ofEdge + Double(middle.reduce(0) { $0 + bytes($1.cache) }) * ofOrigin
    }
    let fills = Double(volume.fillBytes) * BillingMonth.seconds / observed.seconds
    let whole = 1e-9 / scale.keptShare
    var costs = Costs(DeliveryCost(DeliveryVolume()))
    costs[.egress] = Double(volume.egressBytes) * monthlyFactor(\.total.carriedBytes) * whole * prices.egressPerGB
    costs[.midgress] = fromUpstream { $0[.fetchedBytes] } * whole * prices.midgressPerGB
    costs[.fill] = fills * whole * prices.fillPerGB
    costs[.diskWrites] = (fromUpstream { $0[.writtenBytes] } + fills) * whole * prices.diskWritePerGB
    costs[.storage] = Equipment(platformOf: scenario).diskBytes / 1e9 * prices.storagePerGBMonth
    return costs
  }
}
