import CDNModel
import PlatformCore
import Scenarios

/// What the servers and links of an owned CDN cost in the observed time; its disks are in the storage price.
struct OwnedCDNCost: Sendable {
  var edgeServers: [Double]
  var regionalServers: [Double]
  var shieldServers: Double
  var peering: Double?
  var backbone: Double?
  var transit: Double?

  var servers: Double { (edgeServers + regionalServers).reduce(shieldServers, +) }
  var total: Double { servers + (peering ?? 0) + (backbone ?? 0) + (transit ?? 0) }

  /// Adds the costs to the rows of cdn.csv.
  ///
  /// A contract is split by bytes, and transit goes to the tier that fetches.
  func allocate(to rows: inout [CDNRow]) {
    let top = ["shield", "regional", "edge"].first { tier in rows.contains { $0.tier == tier } }
    for (tier, servers) in [("edge", edgeServers), ("regional", regionalServers), ("shield", [shieldServers])] {
      let members = rows.indices.filter { rows[$0].tier == tier }
      guard let all = members.first.map({ rows[$0] }) else { continue }
      for (index, servers) in zip(members, [servers.reduce(0, +)] + servers) {
        func part(of cost: Double?, by bytes: (CDNRow) -> Int64) -> Double {
          (cost ?? 0) * Double(bytes(rows[index])) / Double(max(1, bytes(all)))
        }
        var cost = servers + (tier == top ? part(of: transit, by: \.fetchedBytes) : 0)
        if tier == "edge" {
          cost += part(of: peering, by: \.sentBytes) + part(of: backbone) { $0.fetchedBytes + $0.fillBytes }
        }
        rows[index].cost += cost
      }
    }
  }
}

/// The servers that the simulated part of a platform pays for, and their prices.
struct OwnedCDN: Sendable {
  fileprivate let settings: OwnedCDNSettings
  fileprivate let edgeServers: [Double]
  fileprivate let regionalServers: [Double]
  fileprivate let shieldServers: Double

  init?(_ scenario: Scenario, scale: PlatformScale, sites: Int) {
    guard let settings = scenario.cdn.prices.owned else { return nil }
    let (cdn, map) = (scenario.cdn, RegionalMap(scenario: scenario))
    self.settings = settings
    edgeServers = (0..<sites).map { Double(cdn.edge.cache(ofSite: $0).servers) * scenario.scale.viewers }
    regionalServers = (0..<map.kept).map {
      Double(cdn.regional?.tier.cache.servers ?? 0) * scenario.keptShare(of: map.sites(of: $0))
    }
    shieldServers = Double(cdn.shield?.cache.servers ?? 0) * scale.keptShare
  }
}

extension PlatformResults {
  /// Hardware and billed rates are monthly costs, of which the observed time bears its share of a month of 30 days.
  var ownedCost: OwnedCDNCost? {
    guard let owned else { return nil }
    let (settings, months) = (owned.settings, observed.seconds / (30 * 86_400))
    func cost(_ settings: ContractSettings?, earlierBytes: Int64 = 0, _ bytes: (ObservedWindow) -> Int64) -> Double? {
      guard let settings else { return nil }
      var rates = samples(bytes).map { $0 / scale.keptShare }
      let repetitions = DeliveryContract.repetitions(ofSamples: rates.count, days: settings.days)
      // Unlike a provider of overflow, an owned link carries traffic all day: at most the lowest rate of the run.
      rates += repeatElement(rates.min() ?? 0, count: max(0, DeliveryContract.samplesPerMonth / 30 - rates.count))
      let gigabytes = Double(bytes(observed) + earlierBytes) / 1e9 / scale.keptShare
      let volume = settings.contract.volumePrice(gigabytes: gigabytes * repetitions) / repetitions
      let rate = settings.contract.billedRate(samples: rates, days: settings.days) * settings.perMbps * months
      return (volume + rate) * scale.keptShare
    }
    let edge = settings.monthlyCost(ofServer: settings.edgeServer) * months
    let regional = settings.monthlyCost(ofServer: settings.regionalServer) * months
    // The fills of the night count by volume; they do not add to the peak.
    let fills = earlierFillBytes.reduce(0, +)
    return OwnedCDNCost(
      edgeServers: owned.edgeServers.map { $0 * edge }, regionalServers: owned.regionalServers.map { $0 * regional },
      shieldServers: owned.shieldServers * regional, peering: cost(settings.peering) { $0.total.carriedBytes },
      backbone: cost(settings.backbone, earlierBytes: fills) { $0.total.upstreamBytes },
      transit: cost(settings.transit, earlierBytes: self.regional == nil ? fills : 0) { $0.origin.link.sentBytes })
  }
}
