import SimEngine

/// How a title was played during one period of a record.
package struct TitleTrend: Sendable {
  package fileprivate(set) var plays = 0
  /// The plays, weighted by their nearness to the start and to the end of the period.
  fileprivate(set) var early = 0.0
  fileprivate(set) var late = 0.0
  /// The plays in as many sessions after the first play as there were before it; a release has many.
  fileprivate(set) var playsSoonAfterFirst = 0
  fileprivate var sessionsBeforeFirst = 0
  /// The sum of `late` over all titles before the first play.
  fileprivate(set) var lateBeforeFirst = 0.0
  /// The state of a majority vote among the sites (Boyer and Moore, 1981).
  fileprivate var leadingSite: Int32 = -1
  fileprivate var lead = 0

  /// The site that has nearly all of the plays, if there is one.
  var homeSite: Int32? { plays >= 10 && lead * 10 >= plays * 9 ? leadingSite : nil }
}

/// Computes the trends of all titles from sessions in time order.
struct TrendCounter {
  private(set) var trends: [TitleTrend]
  private let period: Range<Double>
  private var sessions = 0
  private var late = 0.0
  /// By position in the period; the half-life is a sixth of it.
  private let weights = (0...1_024).map { DeterministicMath.pow(0.5, 6 * Double($0) / 1_024) }

  init(titles: Int, period: Range<Double>) {
    trends = Array(repeating: TitleTrend(), count: titles)
    self.period = period
  }

  mutating func add(_ session: RecordedSession) {
    let step = Int((session.arrivedS - period.lowerBound) / (period.upperBound - period.lowerBound) * 1_024)
    var trend = trends[Int(session.title)]
    if trend.plays == 0 {
      trend.sessionsBeforeFirst = sessions
      trend.lateBeforeFirst = late
    }
    trend.plays += 1
    trend.early += weights[step]
    trend.late += weights[1_024 - step]
    if sessions < 2 * trend.sessionsBeforeFirst { trend.playsSoonAfterFirst += 1 }
    if trend.lead == 0 { trend.leadingSite = session.site }
    trend.lead += trend.leadingSite == session.site ? 1 : -1
    trends[Int(session.title)] = trend
    sessions += 1
    late += weights[1_024 - step]
  }
}
