import CDNModel
import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  package static let billTableName = "bill"

  /// The bill of the measured period and of a month, at the prices of the scenario.
  var bill: DeliveryBill {
    let billing = Billing(run: self)
    return DeliveryBill(
      lines: billing.lines, unpriced: billing.unpriced, isAssumed: scenario.cdn.prices.areAssumed, volume: periodVolume,
      hours: observed.seconds / 3_600, earlierFillBytes: earlierFillBytes.reduce(0, +), accounts: month,
      keptShare: scale.keptShare, isInDollars: scenario.cdn.prices.isInDollars)
  }

  /// Metrics declare money as `$`; their rows have the scenario's currency.
  func inCurrency(_ row: MetricRow) -> MetricRow {
    guard row.unit.hasPrefix("$") else { return row }
    return MetricRow(
      component: row.component, entity: row.entity, metric: row.metric,
      unit: scenario.cdn.prices.currency + row.unit.dropFirst(), value: row.value)
  }

  /// The monthly cost of the same platform with a multiple of all its traffic.
  package func monthlyCost(audience: Double) -> Double { Billing(run: self, audience: audience).lines.month }

  /// The part of the monthly cost that pays for ports, servers and disks.
  package var monthlyEquipmentCost: Double { Billing(run: self).equipmentLines.month }

  /// Rows of summary.csv: the investment, the cost per GB, the monthly bill by price, and what has no price.
  func priceRows(_ bill: DeliveryBill) -> [MetricRow] {
    let gigabytes = Billing(run: self).gigabytes(.sent, of: Array(topology.places))
    let investment = Investment(lines: bill.lines, costPerGB: gigabytes > 0 ? bill.lines.month / gigabytes : .nan)
    var rows = Metrics.investment.rows(of: investment, in: .summary)
    var byName = Dictionary(grouping: bill.lines.filter { $0.price > 0 }, by: \.name)
    for name in bill.lines.map(\.name) {
      guard let lines = byName.removeValue(forKey: name) else { continue }
      rows += Metrics.prices.rows(
        of: PriceLine(lines: lines, isAssumed: bill.isAssumed), entity: name.entity, in: .eachSummary)
    }
    return rows + bill.unpriced.flatMap { Metrics.unpriced.rows(of: $0.gigabytes, entity: $0.words, in: .eachSummary) }
  }

  /// bill.csv: the lines that cost something, and the traffic that has no price.
  var billTables: [ComponentTable] {
    guard !sites.isEmpty else { return [] }
    let (bill, currency) = (bill, scenario.cdn.prices.currency)
    var rows = bill.lines.filter { $0.month > 0 || $0.period > 0 }.map { line -> [ComponentTable.Field] in
      let words = line.name.words
      let key = line.name.key + (line.tier.map { ".\($0.number).price" } ?? "")
      return [
        .text(line.part.rawValue), .text(words.subject), .number(line.tier?.aboveGB), .number(line.quantity),
        .number(line.price), .text("\(currency) " + (line.tier == nil ? words.unit : "per GB")),
        .number(line.lifetimeMonths),
        .number(line.month), .number(line.period), .text(key),
        .text(line.isDefault ? "default" : bill.isAssumed ? "assumed" : "given"),
      ]
    }
    rows += bill.unpriced.map { words, gigabytes -> [ComponentTable.Field] in
      [
        .text(""), .text(words), .number(nil), .number(gigabytes), .number(0), .text("\(currency) per GB"),
        .number(nil),
        .number(0), .number(0), .text(""), .text("missing"),
      ]
    }
    let columns = [
      "part", "item", "tier_above_gb", "quantity", "price", "price_unit", "write_off_months", "cost_per_month",
      "cost_of_period", "price_key", "price_source",
    ]
    return [ComponentTable(name: Self.billTableName, columns: columns, rows: rows)]
  }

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

  private var periodVolume: DeliveryVolume {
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
