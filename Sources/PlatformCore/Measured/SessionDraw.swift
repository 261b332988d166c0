import Scenarios
import SimEngine

/// Draws sessions like those of a table: titles as popular, watched for as long, at the same times.
///
/// Each session comes as often as a Poisson variable of mean 1 says: two in three come, at about their time, and keep what is
/// particular to their site. A second copy would find everything that the first left in the cache, so that a small site would
/// hit far too often. So whoever comes beyond the first is put together from three sessions: one tells site and time, one that
/// began at about the same time anywhere tells the title, and one of a title of about the same length tells what is
/// watched of it.
///
/// A table shows a title as often as it happened to be watched in one evening: popular ones a little too often, rare ones
/// not at all. So a title is kept only as often as its weight in the catalog allows, and else one of about the same length
/// takes its place that the table has too seldom.
struct SessionDraw {
  private let sessions: [ListedSession]
  private let titles: [ListedTitle]
  /// Numbers of the sessions whose title and beginning are known, in the order of arrival.
  private let known: [Int]
  /// Those who were there already when the table began.
  private let underWay: [Int]
  /// `known` by the length of their title, and where each session stands there.
  private let byLength: [Int]
  private var places: [Int]
  /// Probability that a session keeps its title, by title.
  private var keeps: [Double]
  /// Titles of about the same length that the table has too seldom, by their class of length.
  private var missing: [Int: (titles: [Int], table: AliasTable)] = [:]
  /// Draws from `known` what was watched before the table began, and after it ends; `nil` where nothing is known of it.
  private let before: AliasTable?
  private let after: AliasTable?

  /// `nil` for a table without a title.
  init?(_ sessions: [ListedSession], titles: [ListedTitle]) {
    let titled = sessions.indices.filter { sessions[$0].title != nil }
    let known = titled.filter { sessions[$0].arrivedS > 0 }
    if titled.isEmpty { return nil }
    self.sessions = sessions
    self.titles = titles
    self.known = known.isEmpty ? titled : known
    underWay = titled.filter { sessions[$0].arrivedS == 0 }
    func title(_ number: Int) -> Int { sessions[number].title ?? 0 }
    byLength = self.known.sorted { (titles[title($0)].lengthS, $0) < (titles[title($1)].lengthS, $1) }
    places = [Int](repeating: 0, count: sessions.count)
    for (place, number) in byLength.enumerated() { places[number] = place }

    var views = [Double](repeating: 0, count: titles.count)
    var first = [Double](repeating: .infinity, count: titles.count)
    for number in titled {
      views[title(number)] += 1
      first[title(number)] = min(first[title(number)], sessions[number].arrivedS)
    }
    keeps = views.map { _ in 1 }
    let classes = titles.map(Self.lengthClass)
    for number in 0...(classes.max() ?? 0) {
      let members = titles.indices.filter { classes[$0] == number }
      let weight = members.reduce(0) { $0 + titles[$1].weight }
      guard weight > 0 else { continue }
      let scale = members.reduce(0) { $0 + views[$1] } / weight
      for title in members where views[title] > 0 { keeps[title] = min(1, titles[title].weight * scale / views[title]) }
      let lacking = members.map { max(0, titles[$0].weight * scale - views[$0]) }
      if lacking.contains(where: { $0 > 0 }) { missing[number] = (members, AliasTable(weights: lacking)) }
    }
    // Titles that came out during the table were not watched before it, and go on as they went last.
    let end = max(1, sessions[titled[titled.count - 1]].arrivedS)
    let isNew = zip(first, views).map { Self.cannotBeChance(first: $0 / end, views: Int($1)) }
    func table(_ weights: [Double]) -> AliasTable? { weights.contains { $0 > 0 } ? AliasTable(weights: weights) : nil }
    before = table(self.known.map { isNew[title($0)] ? 0 : 1 })
    after = table(Self.later(self.known.map { (title($0), sessions[$0].arrivedS / end) }, isNew, classes))
  }

  /// How likely each session of a table is to come again after its end.
  ///
  /// What is wanted changes with the hour: long titles in the evening, short ones before. So titles of some length are as
  /// frequent as they were last, but which of them is wanted all of the table tells. New titles go on as they went last.
  private static func later(
    _ sessions: [(title: Int, time: Double)], _ isNew: [Bool], _ classes: [Int]
  ) -> [Double] {
    // Three classes of a quarter each: titles of a group differ by a factor of two at most.
    func group(_ title: Int) -> Int { classes[title] / 3 }
    let recent = sessions.map { DeterministicMath.exp(($0.time - 1) / memory) }
    var all = [Double](repeating: 0, count: (classes.max() ?? 0) / 3 + 1)
    var last = all
    for (number, session) in sessions.enumerated() where !isNew[session.title] {
      all[group(session.title)] += 1
      last[group(session.title)] += recent[number]
    }
    return sessions.enumerated().map { number, session in
      isNew[session.title] ? recent[number] : last[group(session.title)] / all[group(session.title)]
    }
  }

  /// The part of a table after which a session says a third as much about what is wanted at its end.
  private static let memory = 0.12

  /// Titles of a class differ in length by a quarter at most.
  private static func lengthClass(_ title: ListedTitle) -> Int {
    var length = title.lengthS
    var number = 0
    while length >= 60 {
      length /= 1.25
      number += 1
    }
    return number
  }

  /// Whether a title with so many views was first watched so late that it cannot have been there from the start:
  /// (1 - first) ^ views is below one in a million.
  private static func cannotBeChance(first: Double, views: Int) -> Bool {
    var chance = 1.0
    for _ in 0..<min(views, 10_000) where chance >= 1e-6 { chance *= max(0, 1 - first) }
    return views > 3 && chance < 1e-6
  }

  // MARK: - Drawing

  /// A viewing of the title of a session, or of one that the table has too seldom, like those of others of about the same
  /// length.
  private func viewing(like number: Int, _ stream: inout RandomStream) -> ListedSession {
    func length(_ number: Int) -> Double { titles[sessions[number].title ?? 0].lengthS }
    var title = sessions[number].title ?? 0
    var place = places[number]
    if stream.uniform() >= keeps[title], let others = missing[Self.lengthClass(titles[title])] {
      title = others.titles[others.table.sample(&stream)]
      place = byLength.partitioningIndex { length($0) >= titles[title].lengthS }
    }
    let like = byLength[neighbour(of: place, within: max(10, byLength.count / 50), count: byLength.count, &stream)]
    return sessions[like].moved(to: title, scale: titles[title].lengthS / length(like))
  }

  /// One of the places around another; those beyond an end are reflected there, so that each comes as often as any other.
  private func neighbour(of place: Int, within distance: Int, count: Int, _ stream: inout RandomStream) -> Int {
    let distance = min(distance, count / 2)
    let other = min(place, count - 1) + stream.below(2 * distance + 1) - distance
    return other < 0 ? -1 - other : other >= count ? 2 * count - 1 - other : other
  }

  /// Somebody who watched before the table began; `nil` where every title is new.
  func earlier(_ stream: inout RandomStream) -> ListedSession? {
    before.map { viewing(like: known[$0.sample(&stream)], &stream) }
  }

  /// What a viewer came for of whom only the arrival is known.
  func completed(_ session: ListedSession, _ stream: inout RandomStream) -> ListedSession {
    guard session.title == nil, let after else { return session }
    return viewing(like: known[after.sample(&stream)], &stream).arriving(like: session)
  }

  /// Somebody who comes like the session of a number, and wants what others wanted then.
  private func session(like number: Int, _ stream: inout RandomStream) -> ListedSession {
    let session = sessions[number]
    if session.title == nil { return completed(session, &stream) }
    if session.arrivedS == 0 { return sessions[underWay[stream.below(underWay.count)]].arriving(like: session) }
    let place = known.partitioningIndex { $0 >= number }
    let other = neighbour(of: place, within: max(25, known.count / 25), count: known.count, &stream)
    return viewing(like: known[other], &stream).arriving(like: session)
  }

  /// The sessions of one site in one replication, in the order of arrival.
  ///
  /// Everybody comes within five minutes around the time that the table has; who was watching when it begins is there from
  /// the start.
  func sessions(ofSite site: Int, until endS: Double, _ stream: inout RandomStream) -> [ListedSession] {
    var drawn: [ListedSession] = []
    for number in sessions.indices where sessions[number].site == site && sessions[number].arrivedS < endS {
      for copy in 0..<stream.poisson(mean: 1) {
        var session =
          copy == 0 ? completed(sessions[number], &stream) : session(like: number, &stream)
        if session.arrivedS > 0 {
          session.arrivedS = max(0, min(session.arrivedS + 300 * (stream.uniform() - 0.5), endS - 1))
        }
        drawn.append(session)
      }
    }
    let order = drawn.indices.sorted { (drawn[$0].arrivedS, $0) < (drawn[$1].arrivedS, $1) }
    return order.map { drawn[$0] }
  }
}

extension ListedSession {
  /// The same viewing by somebody else.
  fileprivate func arriving(like other: ListedSession) -> ListedSession {
    var session = self
    session.arrivedS = other.arrivedS
    session.site = other.site
    return session
  }
}

extension Array {
  /// The first place whose element belongs to the second part of an array that falls into two.
  package func partitioningIndex(where isInSecond: (Element) -> Bool) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if isInSecond(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
