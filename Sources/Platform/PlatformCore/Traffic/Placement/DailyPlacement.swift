import CDNModel
package import Scenarios
package import SimEngine

/// The placement of one site that is planned anew each day: nightly placement, or the oracle of a long run.
struct DailyPlacement: PlacementPlanner {
  private let forecast: DailyForecast
  private let window: FillWindow
  private let site: Int
  private let simulatedShare: Double
  private let paybackDays: Double
  /// The number of the next night.
  private var night = 0
  private var continuesPlan = false

  init(_ forecast: DailyForecast, scenario: Scenario, site: Int) {
    let edge = scenario.cdn.edge
    self.forecast = forecast
    self.site = site
    simulatedShare = scenario.scale.viewers
    paybackDays = edge.fillPayback / .day
    window = FillWindow(
      startSecond: 0, lengthSeconds: Int(edge.fillWindow.seconds), bitsPerSecond: scenario.simulatedFillRate)
  }

  var nextStep: SimTime { forecast.time(ofNight: night) }

  /// The forecast takes its counts from the source of demand.
  var countsSessions: Bool { false }
  func count(title: Int) {}
  func totals(at now: SimTime) -> FillTotals { FillTotals() }

  /// Replaces the placed files of a server by those of an earlier plan; the least valuable may no longer fit.
  mutating func resume(from files: [SegmentKey], on server: Int, of cache: CacheContent) {
    func bytes(_ file: SegmentKey) -> Int64 {
      cache.catalog.fileBytes(title: file.title, representation: file.representation)
    }
    continuesPlan = true
    for file in cache.servers.placed(on: server).files {
      cache.servers.withdraw(file, bytes: bytes(file), from: server)
    }
    let sessions = forecast.night(night).sessions
    var ranking = files.sorted().map { file in
      let share = forecast.uses.share(ofTitle: file.title, representation: file.representation)
      return RankedFile(file, worth: sessions[file.title] * share)
    }
    ranking.rank()
    var room = cache.servers.pinnedCapacityBytes(of: server)
    for file in ranking.map(\.file) where bytes(file) <= room {
      if cache.servers.place(file, bytes: bytes(file), on: server) { room -= bytes(file) }
    }
  }

  /// Plans the next night for all servers; one that is down may return within the window.
  mutating func step(for servers: borrowing CacheServers, _ catalog: Catalog) -> PlannedFills? {
    let (expected, uses) = (forecast.night(night), forecast.uses)
    // Turns the worth of a file at one of equal sites into its uses at this site within the payback period.
    let payback = forecast.counts.share(ofSite: site, at: nextStep) * simulatedShare * paybackDays
    var window = expected.isFree ? nil : window
    window?.bitsPerSecond = max(1, self.window.bitsPerSecond / Int64(servers.count))
    // A single server never looks at the files that cannot pay back.
    let files = forecast.ranking(ofNight: night, downTo: expected.isFree || servers.count > 1 ? 0 : 1 / payback)
    night += 1
    @inline(__always)
    func worth(_ file: SegmentKey) -> Double {
      expected.sessions[file.title] * uses.share(ofTitle: file.title, representation: file.representation)
    }
    func bytes(_ file: SegmentKey) -> Int64 {
      catalog.fileBytes(title: file.title, representation: file.representation)
    }

    // Several servers divide the best files among them: twice as many as they hold leave each enough to choose from.
    var (candidates, room) = (
      [PlacementCandidate](),
      servers.count > 1 ? 2 * Double(servers.count) * Double(servers.pinnedCapacityBytes(of: 0)) : 0
    )
    for entry in files {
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
    var fills = PlannedFills(
      bitsPerSecond: expected.isFree ? nil : self.window.bitsPerSecond,
      within: .seconds(Double(self.window.lengthSeconds)))
    for server in 0..<servers.count {
      var ranking = files
      if servers.count > 1 {
        ranking = servers.share(of: server).placeable(candidates, copies: copies).map {
          RankedFile($0.file, worth: $0.expectedBytesServed / Double($0.storedBytes))
        }
        // An earlier plan may have put a file on another server.
        if copies == nil, continuesPlan {
          let elsewhere = (0..<servers.count).map { servers.placed(on: $0) }
          ranking.removeAll { entry in elsewhere.contains { $0.contains(entry.file) } }
        }
        ranking.rank()
      }
      // A replica has its part of the traffic, and one that is no longer wanted has none.
      let parts = copies.map { _ in Dictionary(uniqueKeysWithValues: ranking.map { ($0.file, Double($0.worth)) }) }
      let placed = servers.placed(on: server)
      let held = placed.mapFiles { RankedFile($0, worth: parts == nil ? worth($0) : parts?[$0] ?? 0) }
      let plan = PaybackPlan(
        ranking: ranking, placed: placed, held: held, capacityBytes: servers.pinnedCapacityBytes(of: server),
        window: window, payback: payback, bytes: bytes)
      fills.add(plan.steps, missing: plan.missedBytes, on: server)
    }
    return fills
  }
}

extension Scenario {
  /// Whether the edge sites are placed anew each day.
  package var placesDaily: Bool {
    cdn.edge.placesFiles
      && (cdn.edge.forecasterKind == .nightly || cdn.edge.forecasterKind == .oracle && duration > .day)
  }

  /// The last daily placement of a site before the history.
  func firstNight(ofSite site: Int) -> SimTime {
    lastTimeBeforeHistory(
      at: cdn.edge.forecasterKind == .oracle ? cdn.lastFill : cdn.edge.fillStart - timeZone(ofSite: site))
  }

  func timeZone(ofSite site: Int) -> SimDuration {
    .seconds(regions.isEmpty ? 0 : regions[regionNumber(ofSite: site)].timeZone * 3_600)
  }

  /// The last moment up to the start of the history at which the scenario's clock shows a time of day.
  func lastTimeBeforeHistory(at clock: SimDuration) -> SimTime {
    let day = SimDuration.day.nanoseconds
    return .zero - cdn.history - .nanoseconds(((start - cdn.history - clock).nanoseconds % day + day) % day)
  }

  /// When the nightly forecast has first counted enough of a table of sessions; `nil` if nothing needs it.
  package var firstRecordedPlacement: SimTime? {
    let placesNightly = placesDaily && cdn.edge.forecasterKind == .nightly
    guard placesNightly || titleRouting?.usedSides.count == 2, RecordedPeriod(self)?.repeated.isEmpty == false else {
      return nil
    }
    var night = placesNightly ? firstNight(ofSite: 0) : firstHotSet(ofSite: 0)
    while (night + recordOffset).seconds < RecordedDemand.leastCountedS { night = night + .day }
    return night
  }

  /// The longest window of fast mode.
  ///
  /// Files come and go at the start of the window in which they are due, which shows if a minute of fills replaces more
  /// than a hundredth of a disk.
  var longestWindow: SimDuration {
    let refills = cdn.edge.placesFiles && cdn.edge.forecasterKind == .periodic
    let share = Double(simulatedFillRate) / 8 * LinkLoad.longest.seconds / Double(cdn.edge.typicalDiskBytes)
    return refills && share > 0.01 ? LinkLoad.longest / 4 : LinkLoad.longest
  }

  /// The fill rate of a site in bit/s; it shrinks with `scale.viewers`, as the upstream links do.
  var simulatedFillRate: Int64 { max(1, Int64(Double(cdn.edge.fillBitsPerSecond) * scale.viewers)) }
}
