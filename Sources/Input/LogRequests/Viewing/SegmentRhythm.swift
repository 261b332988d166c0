import TextFormats

/// How long the segments of a title last, which no line of a log says.
enum SegmentRhythm {
  /// Requests at shorter distances fill a buffer.
  private static let fillingS = 0.7

  /// Lengths by title, in seconds.
  ///
  /// Players that report say it themselves (CMCD `d`). A player whose buffer is full asks for the next segment when one
  /// has been played, so the most frequent distance between requests is the length. Titles that nobody watched so long
  /// take it from the size of their sound, whose rate is the same for all, or are as most others.
  static func seconds(of log: ViewingLog.Content, _ found: ViewingSessions) -> (byTitle: [Double], areAssumed: Bool) {
    let count = log.addresses.titles.count
    var said = [Int32](repeating: 0, count: count)
    for request in log.requests where request.segmentMilliseconds > 0 {
      let entry = log.addresses.entries[Int(request.object)]
      if entry.title >= 0 && found.givesPosition(entry) {
        said[Int(entry.title)] = max(said[Int(entry.title)], request.segmentMilliseconds)
      }
    }
    let measured = measure(found.sessions, titles: count)
    var seconds = (0..<count).map { said[$0] > 0 ? Double(said[$0]) / 1000 : measured[$0] }
    let sound = soundBytes(log, count)
    let rates = (0..<count).compactMap { title -> Double? in
      guard let length = seconds[title], sound[title] > 0 else { return nil }
      return sound[title] / length
    }.sortedOutOfLine()
    let known = seconds.compactMap { $0 }.sortedOutOfLine()
    // The most frequent length of all titles, to half a second.
    var frequent: [Int: Int] = [:]
    for length in known { frequent[Int((length * 2).rounded()), default: 0] += 1 }
    let usual = frequent.max { ($0.value, $1.key) < ($1.value, $0.key) }.map { Double($0.key) / 2 } ?? 6
    for title in 0..<count where seconds[title] == nil {
      let rate = rates.isEmpty ? 0 : rates[rates.count / 2]
      seconds[title] = rate > 0 && sound[title] > 0 ? sound[title] / rate : usual
    }
    // The second half of a session has the pace of playback.
    var paced = [[Double]](repeating: [], count: count)
    for session in found.sessions where log.addresses.unevenTitles.contains(Int32(session.title)) {
      guard case let length = seconds[session.title] ?? usual, session.hasSettled(segmentS: length) else { continue }
      let later = session.intervals.suffix(session.intervals.count / 2).map { Double($0) / 1000 }
      paced[session.title] += later.filter { $0 < 4 * length }
    }
    let lengths = zip(seconds, paced).map { length, paced -> Double in
      if paced.count >= 30 { return max(0.1, (paced.reduce(0, +) / Double(paced.count) * 1000).rounded() / 1000) }
      // Encoders cut at whole or half seconds; what was measured is a few per cent off.
      let length = length ?? usual
      let whole = max(0.5, (length * 2).rounded() / 2)
      return abs(whole - length) < 0.08 * length ? whole : (length * 1000).rounded() / 1000
    }
    return (lengths, known.isEmpty)
  }

  /// Audio requests for each video request, if the numbers of their segments drift apart.
  static func audioPerVideo(in log: ViewingLog.Content) -> Double? {
    var video = [Double](repeating: 0, count: log.addresses.titles.count)
    var audio = video
    var inStep = 0.0
    var positions: [SIMD2<Int32>: Int32] = [:]
    for request in log.requests where request.isViewer && !request.isAborted {
      let entry = log.addresses.entries[Int(request.object)]
      guard entry.title >= 0, entry.segment >= 0 else { continue }
      let viewer = SIMD2(request.client, entry.title)
      if entry.kind == .video {
        video[Int(entry.title)] += 1
        positions[viewer] = entry.segment
      } else if entry.kind == .audio {
        audio[Int(entry.title)] += 1
        if let position = positions[viewer], abs(position - entry.segment) <= 1 { inStep += 1 }
      }
    }
    let total = audio.reduce(0, +)
    let ratio = total / zip(video, audio).reduce(0) { $0 + ($1.1 > 0 ? $1.0 : 0) }
    return ratio.isFinite && abs(ratio - 1) > 0.03 && inStep < 0.8 * total ? ratio : nil
  }

  /// The rhythm of each title, tested against the time that its sessions took; `nil` where it shows no length.
  private static func measure(_ sessions: [ViewingSession], titles count: Int) -> [Double?] {
    var intervals = [[Int32]](repeating: [], count: count)
    var paces = [[SessionPace]](repeating: [], count: count)
    for session in sessions where !session.intervals.isEmpty {
      intervals[session.title] += session.intervals
      paces[session.title].append(SessionPace(session))
    }
    let lengths = zip(intervals, paces).map { intervals, paces -> Double? in
      guard let pace = SessionPace.median(paces.map { ($0.lateS, $0.spanS) }) else { return nil }
      var length = rhythm(intervals)
      // A clock of whole seconds turns the short distances of a filling buffer into 0 and 1.
      if pace < fillingS, length ?? 0 < 1.1 { return nil }
      // Segments must cover the time over which they were fetched.
      if pace > 1.5 * (length ?? pace) { length = rhythm(intervals.filter { Double($0) > 750 * pace }) ?? length }
      // Bursts of requests and a coarse clock change the distances, but not their mean.
      guard let steady = SessionPace.steady(paces) else { return length }
      return abs((length ?? 0) - steady) > 0.1 * steady ? steady : length
    }
    let timed = zip(lengths, paces).flatMap { length, paces in
      paces.compactMap { pace in length.map { ($0, pace.spanS) } }
    }
    guard let usual = SessionPace.median(timed) else { return lengths }
    let leads = paces.joined().filter { $0.keeps(to: usual) }.map { $0.lead(segmentS: usual) }.sortedOutOfLine()
    let bufferS = leads.dropLast(leads.count / 10).last ?? 0
    // A quick rhythm is that of the line, if all that was fetched fits into the buffer that other titles show.
    return zip(lengths, paces).map { length, paces in
      length ?? 0 < 0.6 * usual && paces.allSatisfy { $0.lead(segmentS: usual) <= bufferS + usual } ? nil : length
    }
  }

  /// The most frequent distance, taken over a window of 6 %; nil where fewer than 6 agree.
  private static func rhythm(_ intervals: [Int32]) -> Double? {
    let sorted = intervals.filter { Double($0) / 1000 > fillingS }.sortedOutOfLine()
    var first = 0
    var best = (count: 5, middle: 0)
    for last in sorted.indices {
      while Double(sorted[last]) > 1.06 * Double(sorted[first]) { first += 1 }
      if last - first + 1 > best.count { best = (last - first + 1, (first + last) / 2) }
    }
    return best.middle == 0 && best.count == 5 ? nil : Double(sorted[best.middle]) / 1000
  }

  /// Median size of the sound segments by title, in bytes; 0 where there are none.
  private static func soundBytes(_ log: ViewingLog.Content, _ count: Int) -> [Double] {
    var sizes = [[Int64]](repeating: [], count: count)
    for (object, entry) in log.addresses.entries.enumerated()
    where entry.kind == .audio && entry.title >= 0 && log.objects.bytes[object] > 0 {
      sizes[Int(entry.title)].append(log.objects.bytes[object])
    }
    return sizes.map { sizes in sizes.isEmpty ? 0 : Double(sizes.sortedOutOfLine()[sizes.count / 2]) }
  }
}
