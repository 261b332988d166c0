import PlatformCore
package import Scenarios
import SimEngine

/// The memory that the results of a finished run take, until a comparison has written them and drawn its page.
package enum ResultMemory {
  /// A row with the spare capacity of its array, and its point on the page.
  private static let bytesPerRow = 1.75 * Double(MemoryLayout<MetricRow>.stride)
  /// The tables of fixed size, and a row of sessions.csv or cmcd.csv.
  private static let fixedBytes = 100e3
  private static let bytesPerRecord = 200.0

  package static func gigabytes(of scenario: Scenario) -> Double {
    (fixedBytes + rows(of: scenario) * bytesPerRow + records(of: scenario) * bytesPerRecord) / 1e9
  }

  /// The approximate number of rows in timeseries.csv and summary.csv.
  static func rows(of scenario: Scenario) -> Double {
    let sites = scenario.kind == .platform ? Double(scenario.simulatedEdgeSites) : 0
    let regionals = Double(RegionalMap(scenario: scenario).kept)
    let tiers = Double(scenario.cdn.tiers.count - 1)
    let links = Double(
      scenario.network.sharedLinks.count + scenario.providerPoints.count + Topology(scenario).backhauls.count)
    let shared = 5 * tiers + 2 * links
    if scenario.runsCachesOnly {
      let measured = (scenario.duration - scenario.warmup) / scenario.windowLength
      let all = measured + scenario.warmup / max(scenario.windowLength, .seconds(3_600))
      let ingest = scenario.publishesIntoCatalog ? 10.0 : 0
      return all * (9 + ingest + shared + 2 * regionals) + sites * (3 * measured + 4 * (scenario.duration / .day) + 20)
    }
    let components = [
      scenario.services != nil, scenario.cluster != nil, scenario.ingest != nil, !scenario.live.isEmpty,
    ]
    let perWindow = 20 + shared + 25 * Double(components.count { $0 }) + 6 * sites
    return perWindow * (scenario.duration / scenario.windowLength) + 20 * sites
  }

  /// The approximate number of rows in sessions.csv and cmcd.csv, which has a request every few seconds.
  private static func records(of scenario: Scenario) -> Double {
    guard scenario.kind == .platform, !scenario.runsCachesOnly else { return 0 }
    let audience = Audience(scenario: scenario)
    let played =
      PlatformScale(scenario: scenario).keptShare / Double(scenario.runsFast ? ViewerSample.rate(of: scenario) : 1)
    let live =
      scenario.live.reduce(0.0) { $0 + Double($1.audience.viewers) } * played
    let sessions = audience.perSecond * scenario.duration.seconds * played + live
    let requests = (audience.concurrency * played + live) * scenario.duration.seconds / 4
    let records = sessions * scenario.output.sessionSample + requests * scenario.player.cmcdSample
    return records.isFinite ? records : 0
  }
}
