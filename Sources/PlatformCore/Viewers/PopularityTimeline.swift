import CDNModel
import Scenarios
import SimEngine

/// The popularity of the titles hour by hour, before and during a run.
///
/// Every timeline begins at the same time before the run, so it does not depend on the length of history or run. Titles
/// are numbered by their rank at the start of the run. Those displaced by then follow, and later releases come last.
struct PopularityTimeline: Sendable {
  /// Hours before the run at which the timeline begins: more than the longest history.
  private static let lead = 31 * 24

  private let hours: [TitlePopularity]
  private let firstHour: Int
  /// The catalog's number of each title of the model.
  private let numbers: [Int]
  /// The hour of each title's release; `nil` for the titles from which the model began.
  private let releaseHours: [Int?]
  private let announcements: (key: StreamKey, share: Double)

  var titleCount: Int { numbers.count }

  /// `nil` where popularity is fixed.
  ///
  /// - Parameter period: the time for which popularity is asked for; it includes the start of the run.
  init?(_ settings: CatalogSettings, period: ClosedRange<SimTime>, key: StreamKey) {
    guard settings.isDynamic else { return nil }
    let releases = settings.releases ?? ReleaseSettings()
    var dynamics = TitlePopularity.Dynamics(
      releasesPerDay: settings.releases?.perDay ?? 0, boost: releases.boost, dailyDrift: settings.drift)
    dynamics.stepsPerDay = 24
    dynamics.riseSteps = Int((releases.rise.seconds / 3_600).rounded())
    dynamics.decay = DeterministicMath.pow(0.5, 3_600 / releases.halfLife.seconds)
    var model = TitlePopularity(titles: settings.titles, dynamics, stream: RandomStream(key.child(0)), shuffles: false)

    firstHour = max(-Self.lead, Self.hour(of: period.lowerBound))
    var (hours, released) = ([TitlePopularity](), [Int?](repeating: nil, count: settings.titles))
    for hour in -Self.lead...Self.hour(of: period.upperBound) {
      model.advance(toStep: hour + Self.lead)
      released += repeatElement(Int?.some(hour), count: model.titleCount - released.count)
      if hour >= firstHour { hours.append(model) }
    }

    var numbers = [Int](repeating: -1, count: model.titleCount)
    var order = hours[-firstHour].titles
    for (rank, title) in order.enumerated() { numbers[title] = rank }
    for title in numbers.indices where numbers[title] < 0 {
      numbers[title] = order.count
      order.append(title)
    }
    (self.hours, self.numbers, releaseHours) = (hours, numbers, order.map { released[$0] })
    announcements = (key.child(1), releases.announced)
  }

  private static func hour(of time: SimTime) -> Int { Int((time.seconds / 3_600).rounded(.down)) }

  private func model(at time: SimTime) -> TitlePopularity {
    hours[min(hours.count - 1, max(0, Self.hour(of: time) - firstHour))]
  }

  /// The title of a session that begins at a time.
  func title(at time: SimTime, ranks: AliasTable, _ stream: inout RandomStream) -> Int {
    numbers[model(at: time).title(&stream) { ranks.sample(&$0) }]
  }

  /// Whether a title is a release, and not one from which the model began.
  func isRelease(_ title: Int) -> Bool { releaseHours[title] != nil }

  func isAvailable(_ title: Int, at time: SimTime) -> Bool { releaseHours[title] ?? .min <= Self.hour(of: time) }

  /// The relative demand for each title at a time.
  ///
  /// - Parameters:
  ///   - ranks: the weight of each rank.
  ///   - run: if given, announced releases count with their mean boost over a run of this length.
  func weights(ranks: [Double], at time: SimTime, announcedFor run: SimDuration? = nil) -> [Double] {
    func isAnnounced(_ title: Int) -> Bool {
      var stream = RandomStream(announcements.key.child(UInt64(title)))
      return run != nil && stream.chance(announcements.share)
    }
    let (now, total) = (model(at: time), ranks.reduce(0, +))
    var weights = [Double](repeating: 0, count: titleCount)
    for (title, weight) in zip(now.titles, ranks) { weights[numbers[title]] = weight / total }
    for release in now.fresh where !isAnnounced(release.title) { weights[numbers[release.title]] += release.boost }
    let count = Int(((run ?? .zero).seconds / 3_600).rounded(.up))
    for hour in 0..<count {
      for release in model(at: .seconds(Double(hour) * 3_600)).fresh where isAnnounced(release.title) {
        weights[numbers[release.title]] += release.boost / Double(count)
      }
    }
    return weights
  }
}
