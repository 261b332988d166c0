import CDNModel
import Scenarios

/// How the live traffic of a site is divided among its servers.
///
/// Live segments lie beside the cache, so the servers do not count them. Each rendition of each channel has its expected
/// share of the bytes, at the server that its name is hashed to.
struct LiveServers: Sendable {
  fileprivate var shares: [Double]
  fileprivate let loadFactor: Double

  /// - Parameter files: as `expectedFiles` returns them.
  init(_ files: [(key: SegmentKey, weight: Double)], on servers: borrowing CacheServers, settings: CacheSettings) {
    loadFactor = settings.loadFactor
    shares = Array(repeating: settings.spread == .segment ? 1 : 0, count: servers.count)
    for file in files where settings.spread != .segment { shares[servers.holder(of: file.key) ?? 0] += file.weight }
    let sum = shares.reduce(.leastNormalMagnitude, +)
    shares = shares.map { $0 / sum }
  }

  /// The files of the live channels, with weights in proportion to their bytes during the run.
  static func expectedFiles(of scenario: Scenario, catalog: Catalog) -> [(key: SegmentKey, weight: Double)] {
    let viewers = RepresentationShares(scenario, catalog: catalog) { $0 <= $1 }
    return scenario.live.enumerated().flatMap { number, channel in
      let title = catalog.firstLiveTitle + number
      let seconds = scenario.expectedViewing(of: channel).seconds
      let rates = catalog.ratesByRepresentation(rungs: catalog.encode(ofTitle: title).meanRates)
      return zip(viewers.shares(ofTitle: title), rates).enumerated().map { file, use in
        (SegmentKey(title: title, representation: file, segment: 0), seconds * use.0 * use.1)
      }
    }
  }
}

extension CacheObservation {
  /// The bytes of each server with some live bytes; beyond `load_factor` times the mean, these spill over to the others.
  func serverBytes(withLive bytes: Int64) -> [Int64] {
    guard let liveServers, bytes > 0 else { return serverBytes }
    let most = liveServers.loadFactor * Double(serverBytes.reduce(bytes, +)) / Double(serverBytes.count)
    let loads = zip(serverBytes, liveServers.shares).map { max(Double($0), min(most, Double($0) + $1 * Double(bytes))) }
    let spilled = Double(serverBytes.reduce(bytes, +)) - loads.reduce(0, +)
    let room = loads.map { max(0, most - $0) }
    let allRoom = room.reduce(1, +)
    return zip(loads, room).map { Int64($0 + spilled * $1 / allRoom) }
  }
}
