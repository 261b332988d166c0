import NetModel
import SimEngine

/// Moves sessions to another site or to a provider, and divides shared links among the sites.
///
/// `World` calls it between windows.
final class SessionHandover {
  private let sites: [EdgeSite]
  private let providers: [EdgeSite]
  /// Those whose load counts: the sites, and the providers if any has a capacity.
  private let measured: [EdgeSite]
  private let steering: Steering
  private let links: SharedLinks
  /// What each site may carry because of links that it shares, in bit/s.
  private var limits: [Double]

  /// `nil` where nobody ever leaves a site for another, and no link is shared.
  init?(sites: [EdgeSite], providers: [EdgeSite], steering: Steering, links: SharedLinks) {
    guard steering.movesViewers else { return nil }
    self.links = links
    measured = sites + (steering.idleProviders.isUnlimited ? [] : providers)
    limits = links.limits(capacities: measured.map { $0.state.audience.clock.link.capacity.bitsPerSecond })
    self.sites = sites
    self.providers = providers
    self.steering = steering
    applyLimits(at: .zero)
  }

  private func applyLimits(at time: SimTime) {
    guard !links.isEmpty else { return }
    for (site, limit) in zip(measured, limits) where limit.isFinite || site.state.index < sites.count {
      site.state.limit(to: limit, at: time)
    }
  }

  /// Makes a new plan where one is due, from what all sites have carried by `border`.
  func weigh(at border: SimTime) {
    guard let board = steering.board, border >= board.nextUpdate else { return }
    let reports = measured.map { $0.state.loadReport(at: border) }
    // Like the reports, this is the state before the events at the border.
    let unavailable = steering.availability.unavailablePlaces(at: border - .nanoseconds(1))
    board.update(reports, without: unavailable, at: border)
    limits = links.limits(board.loads, before: limits)
    applyLimits(at: border)
    for (number, site) in measured.enumerated() {
      if let course = board.course(ofSite: number, at: border) { site.state.follow(course, at: border) }
    }
  }

  /// When the next plan is made, for which all sites have to be at one time.
  var nextPlan: SimTime { steering.board?.nextUpdate ?? .distantFuture }

  /// The same for the first plan after a time that the sites need not have reached.
  func plan(after time: SimTime) -> SimTime { steering.board.map { time.next($0.interval) } ?? .distantFuture }

  // MARK: - Running ahead

  /// Sites in an order in which those who leave one find the other still to run.
  func groups(from start: SimTime) -> [[EdgeSite]] {
    Self.layers(sites.indices.map { steering.failoverTargets(of: $0, from: start) }).map { $0.map { sites[$0] } }
      + (providers.isEmpty ? [] : [providers])
  }

  /// Sites in layers, each behind those that send viewers to it (Kahn, "Topological sorting of large networks", 1962); where
  /// they do so in a circle, one of the circle goes first.
  ///
  /// - Parameter failover targets: by site, where its viewers may go.
  static func layers(_ failoverTargets: [[Int]]) -> [[Int]] {
    var (left, layers) = (Array(failoverTargets.indices), [[Int]]())
    while let first = left.first {
      var sender = [Int?](repeating: nil, count: failoverTargets.count)
      for site in left { for failoverTarget in failoverTargets[site] { sender[failoverTarget] = site } }
      var layer = left.filter { sender[$0] == nil }
      // As many steps back as there are sites end on a circle.
      if layer.isEmpty { layer = [left.reduce(first) { site, _ in sender[site] ?? site }] }
      left.removeAll { sender[$0] == nil || $0 == layer[0] }
      layers.append(layer)
    }
    return layers
  }

  /// Hands over those who have left, in the order of the sites; returns whether there were any.
  @discardableResult
  func handOver() -> Bool {
    var hasMoved = false
    for site in sites + providers {
      guard let leaving = site.state.windows?.leaving, !leaving.isEmpty else { continue }
      site.state.windows?.leaving.removeAll(keepingCapacity: true)
      for passage in leaving {
        let target = passage.to < sites.count ? sites[passage.to] : providers[passage.to - sites.count]
        target.state.windows?.coming.append(passage)
      }
      hasMoved = true
    }
    return hasMoved
  }

  /// Shaka with a list of CDNs moves twice for each segment, or at low latency for each chunk.
  private static let mostMovesInWindow = 1_000

  /// Everybody is at `border` but those who came to a site that was there already; then plans are made.
  func settle(at border: SimTime) {
    for _ in 0..<Self.mostMovesInWindow {
      for site in sites + providers { site.state.catchUp(to: border) }
      guard handOver() else { break }
    }
    for site in sites + providers {
      for episode in site.state.windows?.goingHome.takeAll() ?? [] {
        sites[Int(episode.name.home)].state.schedule(episode)
      }
    }
    weigh(at: border)
  }
}
