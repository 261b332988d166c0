import PlatformCore
import Scenarios
import SimEngine

/// A viewer metric of audience.csv and incidents.csv.
package struct ViewerColumn: Sendable {
  package let name: String
  package let unit: String
  /// What a page calls it.
  package let words: String
  /// What the description of a table says about it.
  let meaning: String
  package let better: Better
  let value: @Sendable (SiteCounters) -> Double

  package static let all = [
    ViewerColumn(
      name: "startup_mean_s", unit: "s", words: "mean start-up", meaning: "The mean start-up time.", better: .less
    ) { Double($0.startupNs) / 1e9 / Double($0.starts) },
    ViewerColumn(
      name: "rebuffer_ratio", unit: "", words: "rebuffering",
      meaning: "The rebuffering time over the time spent playing or rebuffering.", better: .less
    ) { Double($0.stallNs) / (Double($0.stallNs) + Double($0.playNs)) },
    ViewerColumn(
      name: "mean_bitrate_kbps", unit: "kbit/s", words: "bit rate", meaning: "The mean bit rate of what was played.",
      better: .more
    ) { $0.playedKbit / (Double($0.playNs) / 1e9) },
    ViewerColumn(
      name: "abandoned_share", unit: "", words: "abandoned, of ended sessions",
      meaning: "The share of the ended sessions that were abandoned while waiting.", better: .less
    ) {
      let lost = $0.lostAtStartup + $0.lostInStall + $0.lostAfterJump
      return Double(lost) / Double(lost + $0.completions)
    },
  ]
}

extension PlatformResults {
  package static let audienceTableName = TableSchema.audience.name

  /// audience.csv: the viewers of the platform, of each region and of each site, with the standard errors of the metrics.
  ///
  /// A viewer counts at the site that serves them, and the platform includes those at providers. Sites
  /// without `regions` are grouped by their regional cache.
  var audienceTables: [ComponentTable] {
    guard ownSites.count > 1 else { return [] }
    let map = RegionalMap(scenario: scenario)
    let regions = sites.indices.map { site in
      let name = scenario.region(ofSite: site)
      return name.isEmpty && map.kept > 1 ? scenario.name(ofRegional: map.regional(of: site)) : name
    }
    let members = Dictionary(grouping: sites.indices) { regions[$0] }
    let peaks = sites.indices.map { peakPeriods.peakUtilisation(of: [$0]) }
    func row(_ level: String, _ name: String, region: String = "", _ group: [Int]) -> [ComponentTable.Field] {
      let atSites = group.reduce(SiteCounters()) { $0 + observed.sites[$1] }
      let totals = level == "platform" ? observed.everyone : atSites
      let subsamples = viewerSubsamples(of: level == "platform" || played.isEmpty ? played : group.map { played[$0] })
      return [
        .text(level), .text(name), .text(region), .integer(totals.arrivals),
        .number(Double(atSites.cache.hitBytes) / Double(atSites.cache.requestedBytes)),
        .number(group.map { peaks[$0] }.max()),
      ]
        + ViewerColumn.all.flatMap { column -> [ComponentTable.Field] in
          guard !isCachesOnly else { return [.number(nil), .number(nil)] }
          let values = subsamples.map { column.value($0.totals) }.filter(\.isFinite)
          return [.number(column.value(totals)), .number(Self.standardError(of: values))]
        }
    }
    var rows = [row("platform", "all", Array(sites.indices))]
    for (site, region) in regions.enumerated() where !region.isEmpty && members[region]?.first == site {
      rows.append(row("region", region, region: region, members[region] ?? []))
    }
    rows += sites.indices.map { row("site", siteNames[$0], region: regions[$0], [$0]) }
    return [ComponentTable(.audience, rows: rows)]
  }
}
