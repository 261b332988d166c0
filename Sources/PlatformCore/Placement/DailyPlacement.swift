import CDNCore
import Scenarios
import SimEngine

/// The placement of one site that is planned anew each day: nightly placement, or the oracle of a long run.
struct DailyPlacement {
  private let forecast: DailyForecast
  let window: FillWindow
  /// Turns the worth of a file at one of equal sites into its uses at this site within the payback period.
  private let payback: Double
  /// The number of the next night.
  var night = 0

  /// - Parameter share: the site's simulated viewers, relative to all viewers of one of equal sites.
  init(_ forecast: DailyForecast, scenario: Scenario, share: Double) {
    let edge = scenario.cdn.edge
    (self.forecast, payback) = (forecast, share * (edge.fillPayback / .day))
    window = FillWindow(
      startSecond: 0, lengthSeconds: Int(edge.fillWindow.seconds), bitsPerSecond: scenario.simulatedFillRate)
  }

  var nextNight: SimTime { forecast.firstNight + .day * Int64(night) }

  /// Whether the fills of the next night cost nothing and take no time.
  var isFree: Bool { night == 0 || forecast.isOracle }

  /// Plans the next night for all servers that are up.
  mutating func plan(for servers: borrowing CacheServers, _ catalog: Catalog) -> PlannedFills {
    let (expected, uses) = (forecast.night(night), forecast.uses)
    var window = isFree ? nil : window
    window?.bitsPerSecond = max(1, self.window.bitsPerSecond / Int64(servers.count))
    night += 1
    func worth(_ file: SegmentKey) -> Double {
      expected.sessions[file.title] * uses.shares(ofTitle: file.title)[file.representation]
    }
    func bytes(_ file: SegmentKey) -> Int64 {
      catalog.fileBytes(title: file.title, representation: file.representation)
    }

    // Several servers divide the best files among them: twice as many as they hold leave each enough to choose from.
    var (candidates, room) = (
      [PlacementCandidate](),
      servers.count > 1 ? 2 * Double(servers.count) * Double(servers.pinnedCapacityBytes(of: 0)) : 0
    )
    for entry in expected.ranking {
      guard room > 0 else { break }
      let (file, size) = (entry.file, bytes(entry.file))
      room -= Double(size)
      candidates.append(
        PlacementCandidate(
          title: file.title, representation: file.representation,
          expectedBytesServed: Double(entry.worth) * Double(size),
          storedBytes: size))
    }
    let copies = servers.copies(of: candidates)
    var fills = PlannedFills()
    for server in 0..<servers.count where servers.isUp(server) {
      var ranking = expected.ranking
      if servers.count > 1 {
        ranking = servers.share(of: server).placeable(candidates, copies: copies).map {
          RankedFile($0.file, worth: $0.expectedBytesServed / Double($0.storedBytes))
        }
        ranking.rank()
      }
      // A replica has its part of the traffic, and one that is no longer wanted has none.
      let parts = copies.map { _ in Dictionary(uniqueKeysWithValues: ranking.map { ($0.file, Double($0.worth)) }) }
      let plan = PaybackPlan(
        ranking: ranking, placed: servers.placed(on: server), capacityBytes: servers.pinnedCapacityBytes(of: server),
        window: window, payback: payback, worth: { file in parts.map { $0[file] ?? 0 } ?? worth(file) }, bytes: bytes)
      fills.add(plan.steps, missing: plan.missedBytes, on: server)
    }
    return fills
  }
}

extension Scenario {
  /// Whether the edge sites are placed anew each day.
  var placesDaily: Bool {
    cdn.edge.placesFiles
      && (cdn.edge.forecaster == EdgeSettings.nightly || cdn.edge.forecaster == EdgeSettings.oracle && duration > .day)
  }

  /// The longest window of fast mode and of a shadow replay.
  ///
  /// Files come and go at the start of the window in which they are due, which shows if a minute of fills replaces more
  /// than a hundredth of a disk.
  var longestWindow: SimDuration {
    let refills = cdn.edge.placesFiles && ![EdgeSettings.oracle, EdgeSettings.nightly].contains(cdn.edge.forecaster)
    let share = Double(simulatedFillRate) / 8 * LinkLoad.longest.seconds / Double(cdn.edge.typicalDiskBytes)
    return refills && share > 0.01 ? LinkLoad.longest / 4 : LinkLoad.longest
  }

  /// The fill rate of a site in bit/s; it shrinks with `scale.viewers`, as the upstream links do.
  var simulatedFillRate: Int64 { max(1, Int64(Double(cdn.edge.fillBitsPerSecond) * scale.viewers)) }
}
