extension ViewingSessions {
  /// The time within which the viewers of a live stream request a segment, in microseconds.
  private static let liveSpread: Int64 = 90_000_000
  /// After this time without a request, the number of a segment may stand for new content.
  private static let silence: Int64 = 600_000_000

  /// The titles that are live streams.
  ///
  /// All viewers of such a title request each segment at about the same time, and a newcomer begins with a segment that
  /// others have just requested. The first also holds for a title that few watch, and the second for a very popular one.
  /// A title is therefore live if 70 % of its requests come within `liveSpread` of the first one for their segment, and
  /// 30 % of its viewers, at least three, join where others are watching. Viewers of the log's first 90 s do not count.
  package func liveTitles(in log: ViewingLog.Content) -> Set<Int> {
    let (entries, count) = (log.addresses.entries, log.addresses.titles.count)
    var lowest = [Int32](repeating: .max, count: count)
    for session in sessions { lowest[session.title] = min(lowest[session.title], session.firstSegment) }
    // Whoever watches when the log begins seems to join in the middle.
    let start = (log.requests.first?.begin ?? 0) + Self.liveSpread
    let joining = sessions.filter { $0.begin > start && $0.firstSegment - lowest[$0.title] >= 10 }
    var (late, joins) = ([Int](repeating: 0, count: count), [Int](repeating: 0, count: count))
    for session in sessions where session.begin > start { late[session.title] += 1 }
    for session in joining { joins[session.title] += 1 }
    let isCandidate = (0..<count).map { joins[$0] >= 3 && joins[$0] * 10 >= late[$0] * 3 }
    guard isCandidate.contains(true) else { return [] }

    // By title and segment: the bursts of its requests.
    var bursts: [SIMD2<Int32>: [(first: Int64, last: Int64)]] = [:]
    var requests = [(all: Int, together: Int)](repeating: (0, 0), count: count)
    for request in log.requests where request.isViewer {
      let entry = entries[Int(request.object)]
      guard entry.title >= 0, isCandidate[Int(entry.title)], givesPosition(entry) else { continue }
      let key = SIMD2(entry.title, entry.segment)
      var burst = (first: request.begin, last: request.begin)
      let silence = log.addresses.restartedTitles.contains(entry.title) ? ContentVersions.silence : Self.silence
      if let last = bursts[key]?.last, request.begin - last.last <= silence {
        burst.first = last.first
        bursts[key]?.removeLast()
      }
      bursts[key, default: []].append(burst)
      requests[Int(entry.title)].all += 1
      if request.begin - burst.first <= Self.liveSpread { requests[Int(entry.title)].together += 1 }
    }
    var followers = [Int](repeating: 0, count: count)
    for session in joining where isCandidate[session.title] {
      let earlier = bursts[SIMD2(Int32(session.title), session.firstSegment - 1)] ?? []
      if earlier.contains(where: { abs($0.first - session.begin) <= Self.liveSpread }) { followers[session.title] += 1 }
    }
    return Set(
      (0..<count).filter { (title: Int) -> Bool in
        let hasFollowers: Bool = followers[title] >= 3 && followers[title] * 10 >= late[title] * 3
        return hasFollowers && requests[title].together * 10 >= requests[title].all * 7
      })
  }
}

extension ViewingLog.Content {
  /// The same log, in which the objects of some titles are no media.
  package func without(titles: Set<Int>) -> ViewingLog.Content {
    var log = self
    if !titles.isEmpty { log.addresses.forget(titles: titles) }
    return log
  }
}
