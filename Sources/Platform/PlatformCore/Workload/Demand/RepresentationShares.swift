import PlayerModel
package import Scenarios
import ViewingData

/// Shares of the viewers by the file of a title that suits them best: their device's codec and the highest rendition
/// that device, access and player allow.
package struct RepresentationShares: Sendable {
  private let catalog: Catalog
  /// Shares by file, for each `Catalog.fileSet`.
  private var byFileSet: [Int: [Double]] = [:]

  /// Shares by representation of each title, where titles differ in complexity.
  private var byTitle: [[Double]] = []

  /// - Parameters:
  ///   - knowsComplexity: whether files are as large as each title's are; else as titles are on average.
  ///   - fits: whether an access of so many bit/s carries a file of so many bit/s.
  package init(
    _ scenario: Scenario, catalog: Catalog, knowsComplexity: Bool = false,
    fits: (_ file: Double, _ access: Double) -> Bool
  ) {
    self.catalog = catalog
    let viewers = scenario.viewers
    let byAverage = Self.shareChoosingByAverage(scenario.player)
    let devices = DeviceClass.classes(of: viewers, catalog: catalog)
    let groups = Self.groups(of: viewers, devices: devices, renditions: catalog.renditionCount)
    let caps = devices.map { Self.rateCaps(of: scenario.player, on: $0.name) }
    func shares(_ title: Int, complexity: Double) -> [Double] {
      var shares = [Double](repeating: 0, count: catalog.representationCount)
      let encode = catalog.encode(ofTitle: title)
      for group in groups {
        let codec = devices[group.device].codec(title: title, catalog: catalog)
        let qualities = group.qualities ?? devices[group.device].qualities(title: title, catalog: catalog)
        func add(_ share: Double, choosingBy rates: [Double]) {
          let best = (0..<min(qualities, encode.renditionCount)).last {
            fits(rates[$0] * catalog.codecRates[codec] * complexity, group.bitsPerSecond)
          }
          for (player, part) in caps[group.device] {
            let allowed = player.map { catalog.allowedQualities(ofTitle: title, codec: codec, $0) } ?? .max
            shares[catalog.representation(rendition: min(best ?? 0, allowed - 1), codec: codec)] += share * part
          }
        }
        let averageShare = encode.averageRates.isEmpty ? 0 : group.share * byAverage
        add(group.share - averageShare, choosingBy: encode.nominalRates)
        if averageShare > 0 { add(averageShare, choosingBy: encode.averageRates) }
      }
      return shares + encode.trackShares
    }
    // A cap excludes other renditions of each title.
    if knowsComplexity || caps.joined().contains(where: { $0.player != nil }) {
      byTitle = (0..<catalog.titleCount).map {
        shares($0, complexity: knowsComplexity ? catalog.complexity(ofTitle: $0) : 1)
      }
      return
    }
    for title in 0..<catalog.titleCount where byFileSet[catalog.fileSet(ofTitle: title)] == nil {
      byFileSet[catalog.fileSet(ofTitle: title)] = shares(title, complexity: 1)
    }
  }

  /// The players of a device that have a `max_rate`, with their shares; `nil` stands for all others.
  private static func rateCaps(of settings: Scenarios.PlayerSettings, on device: String)
    -> [(player: PlayerModel.PlayerSettings?, share: Double)]
  {
    let weights =
      settings.mix.isEmpty ? [1] : settings.mix.map { $0.devices.isEmpty || $0.devices.contains(device) ? $0.share : 0 }
    let total = weights.reduce(0, +)
    let capped = zip(settings.models, weights).filter { $0.parameters.maxRateKbps != nil && $1 > 0 }
    guard !capped.isEmpty else { return [(nil, 1)] }
    return capped.map { ($0, $1 / total) } + [(nil, max(0, 1 - capped.reduce(0) { $0 + $1.1 } / total))]
  }

  /// The share of the players that choose a rendition by its declared average, and not by its peak.
  private static func shareChoosingByAverage(_ player: Scenarios.PlayerSettings) -> Double {
    let shares = player.mix.isEmpty ? [1] : player.mix.map(\.share)
    let chosen = zip(player.models, shares).filter { $0.0.abr == .hlsJs }
    return chosen.reduce(0) { $0 + $1.1 } / max(.leastNormalMagnitude, shares.reduce(0, +))
  }

  /// Viewers with the same device, highest rendition and access rate.
  private struct Group {
    let device: Int
    /// `nil` for what the device shows.
    let qualities: Int?
    let bitsPerSecond: Double
    var share = 0.0
  }

  /// The scenario's mixtures, with the top rungs and access rates of a table of sessions where it has them.
  private static func groups(of viewers: ViewerSettings, devices: [DeviceClass], renditions: Int) -> [Group] {
    let deviceTotal = devices.reduce(0) { $0 + $1.settings.share }
    let accessTotal = viewers.access.reduce(0) { $0 + $1.share }
    let rates = viewers.accessClasses.map { Double($0.bitsPerSecond) }
    let sessions = viewers.recording?.totals.sample(limit: 2_000) ?? [RecordedSession(arrivedS: 0, site: 0)]
    var groups: [Group] = []
    var numbers: [SIMD3<Int>: Int] = [:]
    for session in sessions {
      let listed = session.accessMbps.flatMap { mbps in
        rates.indices.min { abs(rates[$0] - mbps * 1e6) < abs(rates[$1] - mbps * 1e6) }
      }
      for (number, device) in devices.enumerated() {
        let qualities = session.topRung < 0 ? nil : min(renditions, Int(session.topRung) + 1)
        for access in listed.map({ $0..<$0 + 1 }) ?? viewers.access.indices {
          let index = numbers[SIMD3(number, qualities ?? 0, access)] ?? groups.count
          if index == groups.count {
            numbers[SIMD3(number, qualities ?? 0, access)] = index
            groups.append(Group(device: number, qualities: qualities, bitsPerSecond: rates[access]))
          }
          let share = listed == nil ? viewers.access[access].share / accessTotal : 1
          groups[index].share += share * (device.settings.share / deviceTotal) / Double(sessions.count)
        }
      }
    }
    return groups
  }

  /// Shares of a title's viewers by file; audio comes last.
  package func shares(ofTitle title: Int) -> [Double] {
    if !byTitle.isEmpty { return byTitle[title] }
    guard let found = byFileSet[catalog.fileSet(ofTitle: title)] else {
      preconditionFailure("every title's files have been looked at")
    }
    return found
  }
}
