import CDNModel
internal import CPrefetch
import Scenarios
import SimEngine

/// The popularity of the titles hour by hour, before and during a run.
///
/// Every timeline begins at the same time before the run, so it does not depend on the length of history or run. Titles
/// are numbered by their rank at the start of the run. Those displaced by then follow, and later releases come last.
///
/// It stores the changes of each rank, so its memory grows with releases and drift and not with titles times hours.
final class PopularityTimeline: Sendable {
  /// Hours before the run at which the timeline begins; popularity stands still in a history before that.
  private static let lead = 31 * 24

  /// From this hour on, a title has a rank.
  private struct Change {
    var hour: Int32
    var title: Int32
  }

  private struct Release {
    var title: Int
    let rank: Int
    /// Its extra demand relative to that of an average release.
    let factor: Double
  }

  /// The hours for which popularity is known.
  private let hours: ClosedRange<Int>
  /// The changes of each rank in time order, from `firstChanges[rank]` on; the first holds from the beginning.
  private let changes: [Change]
  private let firstChanges: [Int32]
  /// The last change of each rank; most ranks have no other, so a draw needs one load from memory.
  private let lastChanges: [Change]
  /// In time order, with the first of each hour since the beginning, and the sums of the factors before each.
  private let releases: [Release]
  private let firstReleases: [Int]
  private let factorSums: [Double]
  /// The extra demand for an average release by its age in hours, relative to the demand for all ranks.
  private let boosts: [Double]
  /// For each hour: running sums of the extra demand over the hours of release, the oldest first.
  private let boostSums: [[Double]]
  private let boostTotals: [Double]
  /// For each hour and each of `guideSize` equal parts of its total, where the search in its sums begins (a guide table:
  /// Chen and Asau, 1974).
  private let guides: [Int32]
  private static let guideSize = 512
  /// The hour of each title's release; `Int32.min` for the titles from which the model began.
  private let releaseHours: [Int32]
  private let announcements: (key: StreamKey, share: Double)

  var titleCount: Int { releaseHours.count }

  /// `nil` where popularity is fixed.
  ///
  /// - Parameters:
  ///   - period: the time for which popularity is asked for; it includes the start of the run.
  ///   - releaseRanks: draws the rank that a release takes; `nil` if all ranks are equally likely.
  init?(_ settings: CatalogSettings, period: ClosedRange<SimTime>, key: StreamKey, releaseRanks: AliasTable? = nil) {
    guard settings.isDynamic else { return nil }
    let (shape, ranks) = (settings.releases ?? ReleaseSettings(), settings.titles)
    var dynamics = TitlePopularity.Dynamics(
      releasesPerDay: settings.releases?.perDay ?? 0, boost: 0, dailyDrift: settings.drift)
    dynamics.stepsPerDay = 24
    dynamics.releaseRanks = releaseRanks
    var model = TitlePopularity(titles: ranks, dynamics, stream: RandomStream(key.child(0)), shuffles: false)
    let hours = max(-Self.lead, Self.hour(of: period.lowerBound))...Self.hour(of: period.upperBound)

    var (releases, firstReleases, released) = ([Release](), [0], [Int32](repeating: .min, count: ranks))
    var (changed, order, factors) = ([(rank: Int, change: Change)](), [Int](), RandomStream(key.child(2)))
    for hour in -Self.lead...hours.upperBound {
      model.advance(toStep: hour + Self.lead) { rank, title in
        if hour > hours.lowerBound { changed.append((rank, Change(hour: Int32(hour), title: Int32(title)))) }
        guard title == released.count else { return }
        let factor = shape.boostCV > 0 ? factors.lognormal(mean: 1, cv: shape.boostCV) : 1
        releases.append(Release(title: title, rank: rank, factor: factor))
        released.append(Int32(hour))
      }
      firstReleases.append(releases.count)
      if hour == hours.lowerBound {
        changed = model.titles.enumerated().map { ($0, Change(hour: .min, title: Int32($1))) }
      }
      if hour == 0 { order = model.titles }
    }

    var numbers = [Int](repeating: -1, count: model.titleCount)
    for (rank, title) in order.enumerated() { numbers[title] = rank }
    for title in numbers.indices where numbers[title] < 0 {
      numbers[title] = order.count
      order.append(title)
    }
    for index in releases.indices { releases[index].title = numbers[releases[index].title] }
    (changes, firstChanges) = Self.byRank(changed, ranks: ranks, numbers: numbers)
    lastChanges = firstChanges.dropFirst().map { [changes] in changes[Int($0) - 1] }
    let (boosts, factorSums) = (
      Self.boosts(shape, ranks: ranks), releases.reduce(into: [0.0]) { $0.append($0[$0.count - 1] + $1.factor) }
    )
    boostSums = hours.map { hour in
      var sum = 0.0
      return (0..<min(boosts.count, hour + Self.lead + 1)).reversed().map { age in
        let step = hour + Self.lead - age
        sum += boosts[age] * (factorSums[firstReleases[step + 1]] - factorSums[firstReleases[step]])
        return sum
      }
    }
    boostTotals = boostSums.map { $0.last ?? 0 }
    guides = boostSums.flatMap { sums in
      var place = 0
      return (0..<Self.guideSize).map { part in
        let least = Double(part) / Double(Self.guideSize) * (sums.last ?? 0)
        while place < sums.count, sums[place] <= least { place += 1 }
        return Int32(place)
      }
    }
    (self.hours, self.releases, self.firstReleases) = (hours, releases, firstReleases)
    (self.boosts, self.factorSums, releaseHours) = (boosts, factorSums, order.map { released[$0] })
    announcements = (key.child(1), shape.announced)
  }

  /// Groups changes by their rank, and gives their titles the numbers of the catalog.
  private static func byRank(_ changed: [(rank: Int, change: Change)], ranks: Int, numbers: [Int]) -> (
    [Change], [Int32]
  ) {
    var firsts = [Int32](repeating: 0, count: ranks + 1)
    for (rank, _) in changed { firsts[rank + 1] += 1 }
    for rank in 0..<ranks { firsts[rank + 1] += firsts[rank] }
    var (changes, next) = (changed.map(\.change), firsts)
    for (rank, change) in changed {
      changes[Int(next[rank])] = Change(hour: change.hour, title: Int32(numbers[Int(change.title)]))
      next[rank] += 1
    }
    return (changes, firsts)
  }

  /// A linear rise to the peak, then a decay until a millionth of the demand is left.
  private static func boosts(_ shape: ReleaseSettings, ranks: Int) -> [Double] {
    let steps = Int((shape.rise.seconds / 3_600).rounded()) + 1
    var boosts = (1...steps).map { shape.boost * 2 / Double(ranks) / Double(steps) * Double($0) }
    let decay = DeterministicMath.pow(0.5, 3_600 / shape.halfLife.seconds)
    while case let next = boosts[boosts.count - 1] * decay, next >= 1e-6 { boosts.append(next) }
    return boosts
  }

  private static func hour(of time: SimTime) -> Int {
    let (hour, rest) = time.nanoseconds.quotientAndRemainder(dividingBy: 3_600_000_000_000)
    return Int(rest < 0 ? hour - 1 : hour)
  }

  @inline(always)
  private func knownHour(at time: SimTime) -> Int {
    min(hours.upperBound, max(hours.lowerBound, PopularityTimeline.hour(of: time)))
  }

  private func releases(in hour: Int) -> Range<Int> {
    firstReleases[hour + Self.lead]..<firstReleases[hour + Self.lead + 1]
  }

  @inline(always)
  private func title(ofRank rank: Int, in hour: Int) -> Int {
    if lastChanges[rank].hour <= hour { return Int(lastChanges[rank].title) }
    var index = Int(firstChanges[rank + 1]) - 1
    while changes[index].hour > hour { index -= 1 }
    return Int(changes[index].title)
  }

  /// The title of a session that begins at a time.
  func title(at time: SimTime, ranks: AliasTable, _ stream: inout RandomStream) -> Int {
    let hour = knownHour(at: time)
    let release = drawsBoost(in: hour, &stream) ? boostedRelease(in: hour, &stream) : nil
    return release ?? title(ofRank: ranks.sample(&stream), in: hour)
  }

  /// `title(at:ranks:_:)` for many sessions, in stages between which the tables arrive from memory.
  ///
  /// - Parameter sessions: the time of each, and the key of its random stream.
  func titles(of sessions: [(at: SimTime, key: StreamKey)], ranks: AliasTable) -> [Int] {
    let draws = [(hour: Int, stream: RandomStream, isBoosted: Bool)](count: sessions.count) { index in
      let hour = knownHour(at: sessions[index].at)
      var stream = RandomStream(sessions[index].key)
      let isBoosted = drawsBoost(in: hour, &stream)
      ranks.withColumn(for: stream) { prefetch_line($0) }
      return (hour, stream, isBoosted)
    }
    var titles = [Int](count: draws.count) { index in
      var stream = draws[index].stream
      let rank = ranks.sample(&stream)
      lastChanges.prefetch(rank)
      return rank
    }
    titles.withUnsafeMutableBufferPointer { titles in
      for index in draws.indices { titles[index] = title(ofRank: titles[index], in: draws[index].hour) }
      for index in [Int](indicesBelow: draws.count, where: { draws[$0].isBoosted }) {
        var stream = draws[index].stream
        let hour = draws[index].hour
        titles[index] = boostedRelease(in: hour, &stream) ?? title(ofRank: ranks.sample(&stream), in: hour)
      }
    }
    return titles
  }

  /// Whether a session is part of the extra demand for releases.
  @inline(always)
  private func drawsBoost(in hour: Int, _ stream: inout RandomStream) -> Bool {
    let total = boostTotals[hour &- hours.lowerBound]
    return total > 0 && stream.uniform() * (1 + total) < total
  }

  /// The release that such a session watches; `nil` if rounding leaves none.
  @inline(always)
  private func boostedRelease(in hour: Int, _ stream: inout RandomStream) -> Int? {
    let sums = boostSums[hour - hours.lowerBound]
    let draw = stream.uniform()
    let target = draw * boostTotals[hour - hours.lowerBound]
    var place = Int(
      guides[
        (hour - hours.lowerBound) * PopularityTimeline.guideSize + Int(draw * Double(PopularityTimeline.guideSize))])
    // The guide is seldom more than a few places short, and these steps need no branch.
    for _ in 0..<3 where place < sums.count { place &+= (sums[place] <= target).bit }
    while place < sums.count, sums[place] <= target { place += 1 }
    guard place < sums.count else { return nil }
    let age = sums.count - 1 - place
    let candidates = releases(in: hour - age)
    let sum = factorSums[candidates.lowerBound] + (target - (place > 0 ? sums[place - 1] : 0)) / boosts[age]
    var (low, high) = (candidates.lowerBound, candidates.upperBound - 1)
    while low < high {
      let middle = (low + high) / 2
      let isBelow = (factorSums[middle + 1] > sum).bit
      high &-= (high &- middle) &* isBelow
      low &+= (middle &+ 1 &- low) &* (1 &- isBelow)
    }
    return releases[low].title
  }

  /// Whether a title is a release, and not one from which the model began.
  func isRelease(_ title: Int) -> Bool { releaseHours[title] != .min }

  /// All releases in time order, those before the run included.
  var releaseTimes: [(title: Int, time: SimTime)] {
    releases.map { ($0.title, SimTime.seconds(Double(releaseHours[$0.title]) * 3_600)) }
  }

  /// The rank that each release took, by title.
  var ranksOfReleases: [Int: Int] { Dictionary(uniqueKeysWithValues: releases.map { ($0.title, $0.rank) }) }

  func isAvailable(_ title: Int, at time: SimTime) -> Bool { releaseHours[title] <= Self.hour(of: time) }

  private func isAnnounced(_ title: Int) -> Bool {
    var stream = RandomStream(announcements.key.child(UInt64(title)))
    return stream.chance(announcements.share)
  }

  /// Calls `body` with each recent release and its extra demand.
  private func forEachBoost(at time: SimTime, _ body: (_ title: Int, _ boost: Double) -> Void) {
    let hour = knownHour(at: time)
    for age in 0..<min(boosts.count, hour + Self.lead + 1) {
      for release in releases[releases(in: hour - age)] { body(release.title, boosts[age] * release.factor) }
    }
  }

  /// The relative demand for each title at a time.
  ///
  /// - Parameters:
  ///   - ranks: the weight of each rank.
  ///   - run: if given, announced releases count with their mean boost over a run of this length.
  func weights(ranks: [Double], at time: SimTime, announcedFor run: SimDuration? = nil) -> [Double] {
    let (hour, total) = (knownHour(at: time), ranks.reduce(0, +))
    var weights = [Double](repeating: 0, count: titleCount)
    weights.withUnsafeMutableBufferPointer { weights in
      for (rank, weight) in ranks.enumerated() { weights[title(ofRank: rank, in: hour)] = weight / total }
    }
    forEachBoost(at: time) { if run == nil || !isAnnounced($0) { weights[$0] += $1 } }
    let count = Int(((run ?? .zero).seconds / 3_600).rounded(.up))
    for hour in 0..<count {
      forEachBoost(at: .seconds(Double(hour) * 3_600)) { if isAnnounced($0) { weights[$0] += $1 / Double(count) } }
    }
    return weights
  }

  /// The announced releases from a day before a time to a day after it, each with its share of the demand on its first day.
  func announced(around time: SimTime, ranks: [Double]) -> [(title: Int, share: Double)] {
    let (hour, total) = (knownHour(at: time), ranks.reduce(0, +))
    let boost = boosts.prefix(24).reduce(0, +) / 24
    let all = 1 + boostTotals[hour - hours.lowerBound]
    let (first, last) = (releases(in: max(-Self.lead, hour - 23)), releases(in: min(hours.upperBound, hour + 24)))
    return releases[first.lowerBound..<last.upperBound].filter { isAnnounced($0.title) }.map {
      ($0.title, (ranks[$0.rank] / total + boost * $0.factor) / all)
    }
  }
}
