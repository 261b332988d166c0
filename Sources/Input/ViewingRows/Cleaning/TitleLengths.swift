import TextFormats

/// The length of each title, and the watch time from which one of its sessions counts as stuck.
///
/// All sums are of whole numbers, so that the order of the rows cannot change them.
package struct TitleLengths {
  private struct Title {
    var plays = 0.0
    var stated = (least: Float.infinity, most: Float(0))
    /// The furthest position that was watched, and the watch time of the plays that have one.
    var reachS = 0.0
    var watched = (seconds: 0.0, plays: 0.0)
  }

  /// By title; 0 without plays.
  package private(set) var seconds: [Double]
  /// By title: the mean of the plausible watch times; NaN without any.
  private(set) var meanWatchS: [Double] = []
  private(set) var stuckFromS: [Float] = []
  /// The numbers of titles whose length is estimated from watch times, and whose length is assumed.
  package private(set) var estimated = 0
  package private(set) var assumed = 0
  package private(set) var assumedS = TitleLengths.usualS

  static let usualS = 2_520.0
  /// The mean share of its title that a session is assumed to watch.
  static let assumedShare = 0.49
  private static let longestS: Float = 86_400
  /// With this many sessions, a title was watched to its end.
  private static let manySessions = 20.0

  /// - Parameter given: the length of titles for which the rows have none.
  init(_ rows: PlayedRows, titles count: Int, hasSessions: Bool, given: Double?) {
    var titles = [Title](repeating: Title(), count: count)
    rows.forEach { row in
      let number = Int(row.title)
      titles[number].plays += row.plays
      guard row.length > 0, row.length < Self.longestS else { return }
      titles[number].stated = (
        min(titles[number].stated.least, row.length), max(titles[number].stated.most, row.length)
      )
    }
    seconds = titles.map { Double($0.stated.most) }
    settleDisputes(rows, titles)
    stuckFromS = hasSessions ? limitsOfWatchTime(rows, titles, given: given) : titles.map { _ in Self.longestS }
    rows.forEach { row in
      let number = Int(row.title)
      guard row.watch > 0, row.watch < stuckFromS[number] else { return }
      let reach = max(row.watch + (row.position > 0 ? row.position : 0), row.endPosition > 0 ? row.endPosition : 0)
      titles[number].reachS = max(titles[number].reachS, Double(reach < stuckFromS[number] ? reach : row.watch))
      titles[number].watched.seconds += row.weight
      titles[number].watched.plays += row.plays
    }
    meanWatchS = titles.map { $0.watched.seconds / $0.watched.plays }
    complete(titles, hasSessions: hasSessions, given: given)
  }

  /// Takes the median where the rows of a title state different lengths.
  private mutating func settleDisputes(_ rows: PlayedRows, _ titles: [Title]) {
    let isDisputed = titles.map { $0.stated.most > 1.1 * $0.stated.least }
    guard isDisputed.contains(true) else { return }
    // By title, and by the length within 1 %.
    var votes: [UInt64: (rows: Int, most: Float)] = [:]
    var totals = titles.map { _ in 0 }
    rows.forEach { row in
      guard isDisputed[Int(row.title)], row.length > 0, row.length < Self.longestS else { return }
      let key = UInt64(row.title) << 32 | UInt64(row.length.bitPattern >> 16)
      let vote = votes[key] ?? (0, 0)
      votes[key] = (vote.rows + 1, max(vote.most, row.length))
      totals[Int(row.title)] += 1
    }
    var below = titles.map { _ in 0 }
    for (key, vote) in votes.sortedOutOfLine(by: { $0.key < $1.key }) {
      let title = Int(key >> 32)
      // In a tie, the longer one wins unless it is implausible: the shorter may be that of an advertisement.
      if 2 * below[title] < totals[title] + (vote.most < 4 * 3_600 ? 1 : 0) { seconds[title] = Double(vote.most) }
      below[title] += vote.rows
    }
  }

  /// A stuck session lasts far longer than its title, or else than the other sessions.
  private func limitsOfWatchTime(_ rows: PlayedRows, _ titles: [Title], given: Double?) -> [Float] {
    var all = WatchHistogram()
    var own = titles.indices.map { titles[$0].plays >= Self.manySessions && seconds[$0] == 0 ? WatchHistogram() : nil }
    if titles.indices.contains(where: { titles[$0].plays > 0 && seconds[$0] == 0 }) {
      rows.forEach { row in
        guard row.watch > 0, row.watch < Self.longestS else { return }
        all.add(row.watch)
        own[Int(row.title)]?.add(row.watch)
      }
    }
    let common = max(4 * 3_600, 3 * all.quantile(0.75))
    return titles.indices.map { number in
      if let length = seconds[number] > 0 ? seconds[number] : given {
        return min(Self.longestS, Float(max(2 * length, length + 3_600)))
      }
      let limit = own[number].map { min($0.outliersFrom, max(common, 2.5 * $0.quantile(0.5))) } ?? common
      return min(Self.longestS, limit)
    }
  }

  private mutating func complete(_ titles: [Title], hasSessions: Bool, given: Double?) {
    let known = seconds.filter { $0 > 0 }.sortedOutOfLine()
    assumedS = given ?? (known.isEmpty ? assumedS : known[known.count / 2])
    func isSeenWhole(_ title: Title) -> Bool { hasSessions && title.watched.plays >= Self.manySessions }
    let shares = titles.filter(isSeenWhole).map { $0.watched.seconds / $0.watched.plays / $0.reachS }.sortedOutOfLine()
    let share = shares.isEmpty ? Self.assumedShare : shares[shares.count / 2]
    for (number, title) in titles.enumerated() where title.plays > 0 {
      var length = seconds[number]
      if length == 0, given == nil, title.watched.plays > 0 {
        length = max(title.reachS, isSeenWhole(title) ? 0 : meanWatchS[number] / share).rounded(.up)
        estimated += 1
      } else if length == 0 {
        length = assumedS
        assumed += 1
      }
      seconds[number] = min(Double(Self.longestS), max(1, (length * 10).rounded() / 10))
    }
  }
}

/// Counts watch times of up to a day, in quarters of an octave.
private struct WatchHistogram {
  private var counts = [UInt32](repeating: 0, count: 68)
  private static let firstBin = Float(1).bitPattern >> 21

  mutating func add(_ seconds: Float) { counts[Int(max(1, seconds).bitPattern >> 21 - Self.firstBin)] += 1 }

  private static func start(ofBin bin: Int) -> Float { Float(bitPattern: (UInt32(bin) + firstBin) << 21) }

  private var total: Double { counts.reduce(0) { $0 + Double($1) } }

  private func bin(ofQuantile share: Double) -> Int {
    var left = share * total
    return counts.firstIndex { count in
      left -= Double(count)
      return left <= 0
    } ?? counts.count - 1
  }

  func quantile(_ share: Double) -> Float { Self.start(ofBin: bin(ofQuantile: share) + 1) }

  /// Where a few scattered times of over an hour begin, after an octave without any; infinite if there are none.
  ///
  /// The viewers who watch to the end may also lie far above the others, but they are many, and have the same time.
  var outliersFrom: Float {
    var last = bin(ofQuantile: 0.85)
    for bin in counts.indices.dropFirst(last + 1) where counts[bin] > 0 {
      let isCluster = counts[bin] >= 3 && Double(counts[bin]) >= 0.04 * total
      if bin - last > 4, Self.start(ofBin: bin) >= 3_584, !isCluster { return Self.start(ofBin: bin) }
      last = bin
    }
    return .infinity
  }
}
