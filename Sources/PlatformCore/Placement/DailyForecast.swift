import CDNCore
import Scenarios
import SimEngine
import Synchronization

/// What placement expects of each day, for the sites of one region that share a regional cache.
///
///     sessions of past days, at all sites of the regional cache --> DailyRates --.
///     announced releases and premieres, with an error ---------------------------+--> sessions by title --> files by worth
///
/// The counts of past days are Poisson draws from the demand of those days. They have the distribution of the simulated
/// sessions, include the sites that `scale.fraction` leaves out, and need no message between sites. A night's forecast
/// therefore depends on its number alone. The oracle takes the true demand of the coming day instead.
final class DailyForecast: @unchecked Sendable {
  /// The forecast of one night, for one of equal sites.
  struct Night: Sendable {
    /// Sessions a day, by title.
    let sessions: [Double]
    let ranking: [RankedFile]
  }

  private struct State: Sendable {
    var number: Int
    var rates: DailyRates?
    var night: Night?
  }

  let isOracle: Bool
  /// The last placement before the history.
  let firstNight: SimTime
  let uses: FileUses
  private let catalog: Catalog
  private let audience: RegionalAudience
  /// The audiences whose sessions are counted, each with its size in equal sites.
  private let pool: [(audience: RegionalAudience, sites: Double)]
  private let sessionsPerDay: Double
  private let premieres: [(title: Int, at: SimTime, sessions: Double)]
  private let announcedCV: Double
  private let key: StreamKey
  private let state = Mutex<State?>(nil)

  /// The days of sessions that the first forecast has seen.
  private static let firstDays = 7

  /// - Parameters:
  ///   - site: one of the sites that the forecast is for.
  ///   - poolSizes: by region, the viewers whose sessions are counted, in those of equal sites.
  init(
    scenario: Scenario, catalog: Catalog, audiences: [RegionalAudience], site: Int, poolSizes: [Double], uses: FileUses,
    identity: RunIdentity
  ) {
    let (edge, region) = (scenario.cdn.edge, scenario.regionNumber(ofSite: site))
    (self.catalog, self.uses, audience) = (catalog, uses, audiences[region])
    isOracle = edge.forecaster == EdgeSettings.oracle
    pool = zip(audiences, poolSizes).filter { $1 > 0 }.map { (audience: $0, sites: $1) }
    sessionsPerDay = Double(scenario.viewers.memberships) * scenario.viewers.sessionsPerDay / Double(edge.sites)
    let demand = Demand(scenario: scenario, ofSite: site, share: 1)
    premieres = [(catalog.premiereTitle, demand.premiere), (audiences[region].ownPremiere, demand.ownPremiere)]
      .compactMap {
        guard let title = $0, let rate = $1, let start = rate.knots.first else { return nil }
        return (title, .seconds(start.timeS), rate.expectedArrivals(until: .infinity))
      }
    announcedCV = (scenario.catalog.releases ?? ReleaseSettings()).announcedCV
    key = identity.key(entity: "placement", purpose: "forecast")
    let zone = SimDuration.seconds(scenario.regions.isEmpty ? 0 : scenario.regions[region].timeZone * 3_600)
    let clock = isOracle ? scenario.cdn.lastFill : edge.fillStart - zone
    let (day, since) = (SimDuration.day.nanoseconds, (scenario.start - scenario.cdn.history - clock).nanoseconds)
    firstNight = .zero - scenario.cdn.history - .nanoseconds((since % day + day) % day)
  }

  /// The forecast of a night, counted from `firstNight`; cheapest if the nights are asked for in their order.
  func night(_ number: Int) -> Night {
    state.withLock { state in
      if state?.number == number, let night = state?.night { return night }
      var next =
        state.take().flatMap { $0.number <= number ? $0 : nil } ?? State(number: 0, rates: isOracle ? nil : firstRates)
      while next.number < number {
        next.number += 1
        let twoDaysAgo = time(ofNight: next.number - 2)
        let counts = isOracle ? [] : counts(before: next.number, days: 1)
        next.rates?.observe(counts) { catalog.timeline?.isAvailable($0, at: twoDaysAgo) == false }
      }
      let night = ranked(sessions(on: time(ofNight: number), next.rates))
      next.night = night
      state = next
      return night
    }
  }

  private func time(ofNight number: Int) -> SimTime { firstNight + .day * Int64(number) }

  private var firstRates: DailyRates { DailyRates(counts(before: 0, days: Self.firstDays), days: Self.firstDays) }

  // MARK: - Demand

  /// The relative demand for each title, as first sessions of a visit, on the day from a time on.
  private func weights(ofDayFrom start: SimTime) -> [Double] {
    guard let timeline = catalog.timeline else { return Array(catalog.popularity.prefix(catalog.regularCount)) }
    var day = [Double](repeating: 0, count: catalog.regularCount)
    for hour in stride(from: 3.0, to: 24, by: 6) {
      let weights = timeline.weights(ranks: catalog.rankWeights, at: start + .seconds(hour * 3_600))
      let total = weights.reduce(0, +)
      for title in day.indices { day[title] += weights[title] / total }
    }
    return day
  }

  /// The sessions a day that these weights lead to at one of equal sites, later episodes included.
  private func sessions(_ weights: [Double], of audience: RegionalAudience) -> [Double] {
    var first = weights
    for (title, isForeign) in audience.isForeign.enumerated() where isForeign { first[title] = 0 }
    let all = EpisodeChains(audience.viewers, catalog)?.sessions(first: first) ?? first
    let scale = sessionsPerDay / max(all.reduce(0, +), .leastNormalMagnitude)
    return all.map { $0 * scale }
  }

  /// Draws the mean daily sessions of the pool over some days like the one before a night.
  private func counts(before night: Int, days: Int) -> [Double] {
    let weights = weights(ofDayFrom: time(ofNight: night - 1))
    var means = weights.map { _ in 0.0 }
    for (audience, sites) in pool {
      for (title, sessions) in sessions(weights, of: audience).enumerated() { means[title] += sessions * sites }
    }
    let key = key.child(UInt64(night) + 1)
    return means.indices.map { title in
      guard means[title] > 0 else { return 0 }
      var stream = RandomStream(key.child(UInt64(title)))
      return Double(stream.poisson(mean: means[title] * Double(days))) / Double(days)
    }
  }

  // MARK: - Forecast

  /// The expected sessions of each title on the day from a time on; the true ones without `rates`.
  private func sessions(on day: SimTime, _ rates: DailyRates?) -> [Double] {
    func error(_ name: Int) -> Double {
      var stream = RandomStream(key.child(0).child(UInt64(name)))
      return isOracle || announcedCV == 0 ? 1 : stream.lognormal(mean: 1, cv: announcedCV)
    }
    func isForeign(_ title: Int, to audience: RegionalAudience) -> Bool {
      !audience.isForeign.isEmpty && audience.isForeign[title]
    }
    var expected: [Double]
    if let rates {
      expected = rates.rates
      for title in expected.indices where expected[title] > 0 {
        var sites = 0.0
        for index in pool.indices where !isForeign(title, to: pool[index].audience) { sites += pool[index].sites }
        expected[title] = isForeign(title, to: audience) || sites == 0 ? 0 : expected[title] / sites
      }
      for (title, share) in catalog.timeline?.announced(around: day, ranks: catalog.rankWeights) ?? []
      where !isForeign(title, to: audience) {
        expected[title] = share * sessionsPerDay * error(title + premieres.count)
      }
    } else {
      expected = sessions(weights(ofDayFrom: day), of: audience)
    }
    expected += repeatElement(0, count: catalog.titleCount - expected.count)
    // A premiere is watched for some hours, so it stays for the night after it too.
    for (number, premiere) in premieres.enumerated() where premiere.at > day - .day && premiere.at <= day + .day {
      expected[premiere.title] = premiere.sessions * error(number)
    }
    return expected
  }

  private func ranked(_ sessions: [Double]) -> Night {
    var ranking: [RankedFile] = []
    for title in sessions.indices where sessions[title] > 0 {
      for (representation, uses) in uses.shares(ofTitle: title).enumerated() where uses > 0 {
        ranking.append(
          RankedFile(.wholeFile(title: title, representation: representation), worth: sessions[title] * uses))
      }
    }
    ranking.rank()
    return Night(sessions: sessions, ranking: ranking)
  }
}
