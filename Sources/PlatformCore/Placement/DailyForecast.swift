import CDNCore
import Scenarios
import SimEngine
import Synchronization

/// What placement expects of each day, for the sites that share their `PlayCounts`.
///
///     plays of past days --> DailyRates ----------------.
///     announced releases and premieres, with an error --+--> sessions by title --> files by worth
///
/// A night's forecast depends on its number alone. The oracle takes the true demand of the coming day instead.
final class DailyForecast: @unchecked Sendable {
  /// The forecast of one night, for one of equal sites.
  struct Night: Sendable {
    /// Sessions a day, by title.
    let sessions: [Double]
    let ranking: [RankedFile]
    /// Whether its fills cost nothing and take no time: those of the first forecast, and of the oracle.
    let isFree: Bool
  }

  private struct State: Sendable {
    var number = -1
    var rates: DailyRates?
    var night: Night?
  }

  /// The last placement before the history.
  let firstNight: SimTime
  let uses: FileUses
  let counts: any PlayCounts
  private let isOracle: Bool
  private let catalog: Catalog
  private let audience: RegionalAudience
  private let premieres: [(title: Int, at: SimTime, sessions: Double)]
  private let announcedCV: Double
  private let key: StreamKey
  private let state = Mutex(State())

  /// The first forecast counts up to this many days.
  private static let firstDays = 7

  /// - Parameters:
  ///   - scenario: it differs from that of the world in cache settings at most.
  ///   - site: one of the sites that the forecast is for.
  init(_ scenario: Scenario, in world: WorldPlan, site: Int, counts: any PlayCounts, uses: FileUses) {
    let demand = Demand(scenario: scenario, ofSite: site, share: 1)
    self.uses = uses
    self.counts = counts
    catalog = world.catalog
    audience = world.audiences[scenario.regionNumber(ofSite: site)]
    isOracle = scenario.cdn.edge.forecasterKind == .oracle
    premieres = [(catalog.premiereTitle, demand.premiere), (audience.ownPremiere, demand.ownPremiere)].compactMap {
      guard let title = $0, let rate = $1, let start = rate.knots.first else { return nil }
      return (title, .seconds(start.timeS), rate.expectedArrivals(until: .infinity))
    }
    announcedCV = (scenario.catalog.releases ?? ReleaseSettings()).announcedCV
    key = world.identity.key(entity: "placement", purpose: "forecast")
    firstNight = scenario.firstNight(ofSite: site)
  }

  /// The forecast of a night, counted from `firstNight`; cheapest if the nights are asked for in their order.
  func night(_ number: Int) -> Night {
    state.withLock { state in
      if state.number == number, let night = state.night { return night }
      if state.number > number { state = State() }
      var isFirst = true
      while state.number < number {
        state.number += 1
        isFirst = state.rates == nil
        if !isOracle { count(before: state.number, into: &state.rates) }
      }
      let night = ranked(sessions(on: time(ofNight: number), state.rates), isFree: isFirst)
      state.night = night
      return night
    }
  }

  func time(ofNight number: Int) -> SimTime { firstNight + .day * Int64(number) }

  private func count(before night: Int, into rates: inout DailyRates?) {
    let days = rates == nil ? Self.firstDays : 1
    guard let counted = counts.plays(beforeNight: night, at: time(ofNight: night), days: days) else { return }
    let twoDaysAgo = time(ofNight: night - 2)
    rates?.observe(counted.plays) { catalog.timeline?.isAvailable($0, at: twoDaysAgo) == false }
    if rates == nil { rates = DailyRates(counted.plays, days: counted.days) }
  }

  /// The expected sessions of each title on the day from a time on.
  private func sessions(on day: SimTime, _ rates: DailyRates?) -> [Double] {
    func error(_ name: Int) -> Double {
      var stream = RandomStream(key.child(0).child(UInt64(name)))
      return isOracle || announcedCV == 0 ? 1 : stream.lognormal(mean: 1, cv: announcedCV)
    }
    var expected = isOracle ? counts.futurePlays(onDayFrom: day) : []
    if let rates {
      expected = counts.perSite(rates.rates)
      for (title, share) in catalog.timeline?.announced(around: day, ranks: catalog.rankWeights) ?? []
      where audience.watches(title) {
        expected[title] = share * counts.sessionsPerDay * error(title + premieres.count)
      }
    }
    expected += repeatElement(0, count: catalog.titleCount - expected.count)
    // A premiere is watched for some hours, so it stays for the night after it too.
    for (number, premiere) in premieres.enumerated() where premiere.at > day - .day && premiere.at <= day + .day {
      expected[premiere.title] = premiere.sessions * error(number)
    }
    return expected
  }

  private func ranked(_ sessions: [Double], isFree: Bool) -> Night {
    var ranking: [RankedFile] = []
    for title in sessions.indices where sessions[title] > 0 {
      for (representation, uses) in uses.shares(ofTitle: title).enumerated() where uses > 0 {
        ranking.append(
          RankedFile(.wholeFile(title: title, representation: representation), worth: sessions[title] * uses))
      }
    }
    ranking.rank()
    return Night(sessions: sessions, ranking: ranking, isFree: isFree)
  }
}
