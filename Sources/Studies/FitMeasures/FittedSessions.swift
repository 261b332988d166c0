package import AccessLogs
import Platform
package import Scenarios
import SimEngine
import TextFormats

/// The sessions of a log in the terms of a scenario.
package struct FittedSessions: Sendable {
  /// What a session came to.
  package struct Fitted: Sendable {
    package var session: ListedSession
    /// Time from the first request to the end, pauses included, in seconds.
    var lastsS = 0.0
    /// Whether it went on when the log ended.
    package var isCut = false

    package init(session: ListedSession, lastsS: Double = 0) { (self.session, self.lastsS) = (session, lastsS) }
  }

  /// In the order of arrival.
  package private(set) var all: [Fitted] = []
  /// Media that players hold at most, in seconds: what they fetch beyond what was watched.
  package let bufferS: Double
  /// The interval in which it lies with a confidence of 95 %; `nil` where it is assumed.
  package let bufferRange: ClosedRange<Double>?
  /// Rates of access, lowest first, with the share of the sessions near each.
  package let access: [(mbps: Double, share: Double)]

  /// - Parameters:
  ///   - start: the beginning of the run, in microseconds since 1970.
  ///   - end: the end of the part of the log that was read.
  package init(_ found: ViewingSessions, _ catalog: FittedCatalog, from start: Int64, to end: Int64) {
    (bufferS, bufferRange) = Self.buffer(found)
    let rates = found.sessions.compactMap(Self.accessMbps).sortedOutOfLine()
    access = Self.classes(rates)
    var rungs: [Int: Int] = [:]
    for (position, rung) in catalog.ladder.enumerated() { rungs[rung.rendition] = position }
    for session in found.sessions {
      var fitted = watching(session, catalog, segmentS: found.segmentSeconds[session.title])
      fitted.session.arrivedS = max(0, Double(session.begin - start) / 1e6)
      // Who asks for the middle of a title at once was there before.
      let isUnderWay = fitted.session.arrivedS < found.segmentSeconds[session.title] + 1
      if isUnderWay && fitted.session.fromS > 0 { fitted.session.arrivedS = 0 }
      fitted.isCut = Double(end - session.lastNewSegment) / 1e6 < found.segmentSeconds[session.title] + 2
      let counted = session.segmentsByRendition.reduce(0, +)
      fitted.session.topRung = session.segmentsByRendition.enumerated().compactMap { rendition, segments in
        segments > 0 && segments * 10 >= counted ? rungs[rendition] : nil
      }.max()
      fitted.session.firstRung = rungs[Int(session.firstRendition)]
      // An access carries what the player asked for.
      let title = catalog.titles[session.title]
      let audio = catalog.audio?.bitsPerSecond ?? 0
      let asked = fitted.session.topRung.map { (catalog.ladder[$0].bitsPerSecond * title.rate + audio) / 1e6 } ?? 0
      fitted.session.accessMbps = Self.accessMbps(session).map { max($0, asked / Self.usedShare) }
      // On an ample or unknown line the replayed player stays at its top rung, so it gets the logged median rung.
      if counted >= Self.leastSteadySegments, fitted.session.accessMbps ?? .infinity >= Self.ampleLine * asked {
        let played = session.segmentsByRendition.enumerated().compactMap { rendition, segments in
          rungs[rendition].map { (rung: $0, segments: Int(segments)) }
        }
        fitted.session.topRung = Self.medianRung(of: played)
      }
      all.append(fitted)
    }
    let order = all.indices.sortedOutOfLine { (all[$0].session.arrivedS, $0) < (all[$1].session.arrivedS, $1) }
    all = order.map { all[$0] }
    completeCut(catalog)
  }

  /// In a shorter session, the low rungs of the start may be the majority.
  private static let leastSteadySegments = 30
  /// A line with this multiple of a rung's rate does not explain lower rungs.
  private static let ampleLine = 2.0

  private static func medianRung(of played: [(rung: Int, segments: Int)]) -> Int? {
    var left = played.reduce(0) { $0 + $1.segments } / 2
    return played.sortedOutOfLine(by: <).first {
      left -= $0.segments
      return left < 0
    }?.rung
  }

  /// What was watched, from the requests: a player with a full buffer asks for a segment whenever one has been played.
  private func watching(_ session: ViewingSession, _ catalog: FittedCatalog, segmentS length: Double) -> Fitted {
    func position(_ segment: Int32) -> Double { Double(segment - catalog.firstSegment) * length }
    var fitted = Fitted(session: ListedSession(arrivedS: 0, site: session.site))
    fitted.session.title = session.title
    fitted.session.fromS = max(0, position(session.firstSegment))
    var (stretch, since, watched, paused) = (session.firstSegment, session.begin, 0.0, 0.0)
    // A player that is idle for longer than a segment lasts has a viewer who pauses.
    var pauses = session.gaps.map { ($0.after, $0.at, Double($0.length) / 1e6 - length) }.filter { $0.2 > 5 }[...]
    func takePauses(before time: Int64) -> Double {
      var sum = 0.0
      while let (segment, at, seconds) = pauses.first, at < time {
        let playhead = max(position(stretch), position(segment + 1) - bufferS + length / 2)
        fitted.session.actions.append(.pause(at: playhead, seconds: seconds))
        sum += seconds
        pauses = pauses.dropFirst()
      }
      return sum
    }
    for jump in session.jumps {
      let rest = takePauses(before: jump.at)
      let fetched = position(jump.from + 1) - position(stretch)
      let played = min(max(0, fetched), max(0, Double(jump.at - since) / 1e6 - rest))
      fitted.session.actions.append(.seek(at: position(stretch) + played, to: position(jump.to)))
      watched += played
      paused += rest
      (stretch, since) = (jump.to, jump.at)
    }
    let rest = takePauses(before: .max)
    let fetched = position(session.lastSegment + 1) - position(stretch)
    // Playing had come so far when the last segment was asked for, and would have come to there when the next one was.
    let least = min(fetched, max(0, Double(session.lastNewSegment - since) / 1e6 - rest))
    // A simulated player holds at least two segments.
    let most = max(least, fetched - max(bufferS, 2 * length) + length)
    let total = catalog.titles[session.title].lengthS
    let reachesEnd = position(session.lastSegment + 1) >= total - length / 2 && fetched > bufferS
    watched += reachesEnd ? fetched : (least + most) / 2
    fitted.session.watchS = max(1, watched)
    fitted.lastsS = fitted.session.watchS + paused + rest
    return fitted
  }

  /// Lets sessions that the end of the log cuts off go on for as long as others did that had come as far.
  ///
  /// Whole sessions alone would say too little, because short ones are seen whole more often than long ones. So every cut
  /// one goes on like any other of a title of about the same length that had come further, cut or whole; beginning with
  /// those that had come furthest, so that the others know how they went on (Efron, The two sample problem with censored
  /// data, 1967: what Kaplan and Meier estimate).
  private mutating func completeCut(_ catalog: FittedCatalog) {
    func length(_ number: Int) -> Double { all[number].session.title.map { catalog.titles[$0].lengthS } ?? 0 }
    func rest(_ number: Int) -> Double { max(1, length(number) - all[number].session.fromS) }
    /// Watched share of what was left of the title, as far as the log shows, and in the end.
    let seen = all.indices.map { min(1, all[$0].session.watchS / rest($0)) }
    var whole = seen
    // Of those who were there when the log began the beginning is missing.
    let others = all.indices.filter { all[$0].session.arrivedS > 0 }.sortedOutOfLine {
      (length($0), $0) < (length($1), $1)
    }
    let cut = all.indices.filter { all[$0].isCut }.sortedOutOfLine { (seen[$1], $0) < (seen[$0], $1) }
    for (rank, number) in cut.enumerated() {
      let place = others.partitioningIndex { length($0) >= length(number) }
      let reach = max(40, min(1000, others.count / 40))
      let further = others[max(0, place - reach)..<min(others.count, place + reach)].filter { seen[$0] > seen[number] }
      // Steps of the golden ratio spread evenly over those that there are.
      let point = (Double(rank + 1) * 0.618_033_988_749_895).truncatingRemainder(dividingBy: 1)
      whole[number] = further.isEmpty ? 1 : max(seen[number], whole[further[Int(point * Double(further.count))]])
      all[number].session.watchS = max(all[number].session.watchS, whole[number] * rest(number))
    }
  }

  /// Share of its access that a player makes use of at most.
  private static let usedShare = 0.8

  /// Rate at which large answers reached the viewer; nil where there were too few.
  private static func accessMbps(_ session: ViewingSession) -> Double? {
    if session.timedBytes < 1_000_000 || session.timedMicroseconds < 10_000 { return nil }
    return Double(session.timedBytes) * 8 / Double(session.timedMicroseconds)
  }

  private static let assumedBufferS = 30.0

  /// The median lead of the requests over playback, in the sessions that have settled without a seek or a pause.
  private static func buffer(_ found: ViewingSessions) -> (Double, ClosedRange<Double>?) {
    let leads = found.sessions.compactMap { session -> (seconds: Double, hasSettled: Bool, isLong: Bool)? in
      let segmentS = found.segmentSeconds[session.title]
      let fetched = Double(session.fetchedSegments) * segmentS
      let elapsed = Double(session.lastNewSegment - session.begin) / 1e6
      let pauses = session.gaps.contains { Double($0.length) / 1e6 > max(5, 1.25 * segmentS) }
      guard session.jumps.isEmpty, !pauses, fetched > elapsed else { return nil }
      return (fetched - elapsed, session.hasSettled(segmentS: segmentS), fetched > 180)
    }
    // On a slow line, a buffer that seems to have settled may grow for minutes.
    let settled = leads.filter(\.hasSettled)
    let long = settled.filter(\.isLong)
    let ahead = (long.count >= 10 ? long : settled).map(\.seconds).sortedOutOfLine()
    guard !ahead.isEmpty, !found.assumesSegmentSeconds else {
      // The buffer holds at least what players fetched at once.
      let fetched = leads.map(\.seconds).sortedOutOfLine().dropLast(leads.count / 10).last ?? 0
      return (min(240, max(assumedBufferS, fetched.rounded())), nil)
    }
    // The median lies between two of the values by their order alone.
    let reach = Int(Double(ahead.count).squareRoot().rounded(.up))
    let range = ahead[max(0, ahead.count / 2 - reach)]...ahead[min(ahead.count - 1, ahead.count / 2 + reach)]
    return (min(240, max(4, ahead[ahead.count / 2].rounded())), range)
  }

  /// Up to 16 classes with equal shares.
  private static func classes(_ sorted: [Double]) -> [(mbps: Double, share: Double)] {
    if sorted.isEmpty { return [(25, 1)] }
    let count = min(16, sorted.count)
    return (0..<count).map { number in
      let part = sorted[(number * sorted.count / count)..<((number + 1) * sorted.count / count)]
      return (part[part.startIndex + part.count / 2], Double(part.count) / Double(sorted.count))
    }
  }
}
