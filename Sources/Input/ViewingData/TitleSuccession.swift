package import SimEngine
import TextFormats

/// Chooses the titles of a record's sessions each time that the record is repeated.
///
/// - A title whose popularity did not change beyond chance keeps its sessions.
/// - A title that was released during the record is a new title in each repetition.
/// - Other titles pass their sessions on by rank: the r-th at the end takes the sessions of the r-th at the start.
/// - Titles with one play stand for titles that the record does not show, and those with two for those with one or two
///   (Good, Biometrika 40, 1953). Otherwise a large disk would hit everything.
///
/// Sessions stay with titles of a similar length, and those of a site's local titles with its other local titles.
/// The thresholds were chosen by back-tests (`scripts/validate/demand`).
package struct TitleSuccession: Sendable {
  /// The titles of one class of lengths that rare titles are redrawn from.
  private struct RareTitles {
    var playedOnce: [Int] = []
    var playedOnceOrTwice: [Int] = []
    var unseen = 0..<0
  }

  /// For each title that is added to the catalog, the recorded one whose length and bit rates it has.
  package private(set) var originals: [Int] = []
  /// For each repetition after the record itself, the title that takes the sessions of each recorded title.
  private var successors: [[Int32]] = []
  private let plays: [Int]
  private let lengthClasses: [Int]
  private var rare: [RareTitles]

  /// The boundaries between classes of lengths, in seconds; the last two enclose feature films.
  private static let lengthLimits = [65.0, 260, 1_050, 2_100, 4_200, 16_800]

  /// - Parameters:
  ///   - trends: by title, for the period that is repeated.
  ///   - lengthsS: of all titles of the catalog.
  package init(trends: [TitleTrend], lengthsS: [Double], repetitions: Int) {
    plays = trends.map(\.plays)
    lengthClasses = lengthsS.map { length in Self.lengthLimits.count { $0 < length } }
    rare = Array(repeating: RareTitles(), count: Self.lengthLimits.count + 1)
    addUnseenTitles()
    let next = nextTitles(trends)
    var current = trends.indices.map(Int32.init)
    for _ in 0..<repetitions {
      current = next.indices.map { title in next[title].map { current[$0] } ?? Int32(addTitle(like: title)) }
      successors.append(current)
    }
  }

  private var titleCount: Int { lengthClasses.count + originals.count }

  private mutating func addTitle(like original: Int) -> Int {
    originals.append(original)
    return titleCount - 1
  }

  /// Their number is twice the lower bound of Chao (Scandinavian Journal of Statistics 11, 1984).
  private mutating func addUnseenTitles() {
    for (title, count) in plays.enumerated() where count == 1 || count == 2 {
      rare[lengthClasses[title]].playedOnceOrTwice.append(title)
      if count == 1 { rare[lengthClasses[title]].playedOnce.append(title) }
    }
    for (index, titles) in rare.enumerated() where !titles.playedOnce.isEmpty {
      let once = titles.playedOnce.count
      let estimate = once * (once - 1) / (titles.playedOnceOrTwice.count - once + 1)
      let first = titleCount
      for number in 0..<max(1, min(estimate, 1_000_000)) { _ = addTitle(like: titles.playedOnce[number % once]) }
      rare[index].unseen = first..<titleCount
    }
  }

  /// For each title, the one that takes its sessions in the next repetition; `nil` for a release.
  private func nextTitles(_ trends: [TitleTrend]) -> [Int?] {
    let lateTotal = trends.reduce(0) { $0 + $1.late }
    let scale = trends.reduce(0) { $0 + $1.early } / max(lateTotal, .leastNormalMagnitude)
    let hasSeveralHomes = Set(trends.compactMap(\.homeSite)).count > 1
    var next: [Int?] = Array(trends.indices)
    var groups: [SIMD2<Int>: [Int]] = [:]
    for (title, trend) in trends.enumerated() {
      let late = trend.late * scale
      let hasMoved = abs(trend.early - late) > 1.2 * ((trend.early + late) / 2).squareRoot()
      if trend.playsSoonAfterFirst >= 7 || hasMoved && late > 8 * trend.early { next[title] = nil }
      guard hasMoved || next[title] == nil else { continue }
      groups[SIMD2(lengthClasses[title], hasSeveralHomes ? Int(trend.homeSite ?? -1) : -1), default: []].append(title)
    }
    // A release is ranked by its share of the plays since it appeared; its first play only marks that time.
    let atEnd = zip(trends, next).map { trend, next in
      next == nil ? max(trend.late, (trend.late - 1) / max(0.02, 1 - trend.lateBeforeFirst / lateTotal)) : trend.late
    }
    // determinism: the groups are disjoint, so their order does not matter.
    for titles in groups.values {
      let atStart = titles.filter { next[$0] != nil }.sortedOutOfLine { trends[$0].early > trends[$1].early }
      for (title, successor) in zip(atStart, titles.sortedOutOfLine { atEnd[$0] > atEnd[$1] }) {
        next[title] = successor
      }
    }
    return next
  }

  /// The title that takes the sessions of a recorded one in a repetition; repetition 0 is the record.
  package func successor(of title: Int, in repetition: Int) -> Int {
    guard repetition > 0, !successors.isEmpty, title < plays.count else { return title }
    return Int(successors[min(repetition, successors.count) - 1][title])
  }

  /// Draws the title of a session that is modelled on a recorded one.
  package func title(like title: Int, in repetition: Int, _ stream: inout RandomStream) -> Int {
    guard title < plays.count, plays[title] == 1 || plays[title] == 2 else {
      return successor(of: title, in: repetition)
    }
    let titles = rare[lengthClasses[title]]
    return plays[title] == 1
      ? titles.unseen.lowerBound + stream.below(titles.unseen.count)
      : titles.playedOnceOrTwice[stream.below(titles.playedOnceOrTwice.count)]
  }
}
