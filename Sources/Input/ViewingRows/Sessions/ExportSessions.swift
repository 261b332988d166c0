import LogRequests
import SimEngine
import TextFormats
package import ViewingData

/// The sessions of an export in time order; a row with a number of plays becomes that many sessions.
///
/// What a row does not say is drawn from a random stream that is named by the row, so the order of rows does not matter.
package struct ExportSessions {
  /// The sessions of a title, and the seconds that they watch.
  package typealias Use = (sessions: Int, watchedS: Double)

  /// The recorded plays for each session; above 1 if daily plays were too many to write out.
  package let audience: Double
  package private(set) var count = 0
  package private(set) var curves: ArrivalCurves
  /// The sessions whose watch time was drawn.
  package private(set) var assumedWatchTimes = 0
  package private(set) var watchedS = 0.0
  /// By site: the sessions, and the megabits of the busiest hour.
  package private(set) var sites: [(sessions: Int, peakMegabits: Double)]
  package private(set) var titles: [Use]
  /// The hour of the local clock with the most arrivals, or the day if the rows have only dates.
  package private(set) var busiest = (startS: 0.0, sessions: 0)
  /// By title: a bit for each rung that was played.
  private var playedRungs: [UInt16]
  private var sorted = ScratchArray<RecordedSession>()
  private let record: ExportRecord
  private let ladder: ExportLadder

  private static let mostDrawnSessions = 20e6

  /// - Parameter progress: is given the share of the work that is done.
  package init(_ record: ExportRecord, ladder: ExportLadder, progress: (Double) throws -> Void) throws {
    let plays = record.plays
    let period = record.period
    let siteNames = record.sites.names
    self.record = record
    self.ladder = ladder
    audience = record.rowKind == .sessions ? 1 : max(1, (plays / Self.mostDrawnSessions).rounded(.up))
    curves = ArrivalCurves(localStart: period.start + period.zoneS, lengthS: period.lengthS)
    sites = siteNames.map { _ in (0, 0) }
    titles = record.titleNames.map { _ in (0, 0) }
    playedRungs = record.titleNames.map { _ in 0 }
    guard plays / max(1_800, period.lengthS) <= 10_000 * Double(siteNames.count), audience <= 100_000 else {
      throw InputError(record.source, "the table has more than 10000 plays a second for each site, which is the limit")
    }

    func hash(_ name: String) -> UInt64 { Array(name.utf8).withUnsafeBytes { NameTable.hash($0) } }
    let titleHashes = record.titleNames.map(hash)
    let siteHashes = siteNames.map(hash)
    let root = StreamKey(seed: 1, replication: 0, entity: "fit", purpose: "sessions")
    let hours = AliasTable(weights: ArrivalCurves.typicalDay)
    // Equal rows of one day are different viewers. A table of counters distinguishes them in bounded memory.
    var repeats = [UInt32](repeating: 0, count: period.stepS >= 3_600 ? 1 << 24 : 0)
    var sorter = SessionSorter()
    try record.forEach { row in
      let time = row.time
      let spanS = period.span(at: time)
      var key = root.child(time.bitPattern).child(titleHashes[Int(row.title)]).child(siteHashes[Int(row.site)])
      key = key.child(UInt64(row.watch > 0 ? min(1e9, row.watch.rounded()) : 0)).child(UInt64(row.plays))
      key = key.child(UInt64(row.kbps ?? 0))
      if row.position > 0 { key = key.child(UInt64(min(1e9, row.position))) }
      if !repeats.isEmpty {
        repeats[Int(key.bits >> 40)] &+= 1
        key = key.child(UInt64(repeats[Int(key.bits >> 40)]))
      }
      var stream = RandomStream(key)
      let count = Int(row.plays / audience + stream.uniform())
      for number in 0..<count {
        var offset = stream.uniform() * spanS
        if period.stepS >= 86_400 {
          let hour = Double(hours.sample(&stream)) + stream.uniform() - (time + period.zoneS) / 3_600
          offset = ((offset / 86_400).rounded(.down) + hour / 24 - (hour / 24).rounded(.down)) * 86_400
        }
        let arrival = time + offset - period.start
        guard 0..<period.lengthS ~= arrival else { continue }
        // A time of exactly 0 would mean a viewer who was watching already.
        let session = RecordedSession(arrivedS: max(1, (arrival * 1_000).rounded(.down)) / 1_000, site: Int(row.site))
        try sorter.add(completed(session, from: row, part: (number, count), &stream))
        if sorter.count.isMultiple(of: 65_536) { try progress(Double(sorter.count) * audience / plays) }
      }
    }
    sorted = try sorter.finish()
    guard sorted.count > 0 else { throw InputError(record.source, "the table has no play in the chosen period") }
    addUp()
  }

  /// - Parameter part: which of the row's sessions it is.
  private mutating func completed(
    _ arrival: RecordedSession, from row: ExportRow, part: (number: Int, count: Int), _ stream: inout RandomStream
  ) -> RecordedSession {
    var session = arrival
    let length = record.lengths.seconds[Int(row.title)]
    session.title = row.title
    session.number = UInt32(truncatingIfNeeded: stream.next())
    session.fromS = row.position > 0 ? min(length - 1, Double(row.position)) : 0
    let rest = length - session.fromS
    let isKnown = row.watch > 0
    let mean = isKnown ? Double(row.watch) : record.lengths.meanWatchS[Int(row.title)]
    if !isKnown { assumedWatchTimes += 1 }
    if mean.isNaN {
      // The defaults of viewers.complete_share and viewers.partial.
      session.watchS = stream.chance(0.2) ? rest : (rest * stream.beta(0.8, 1.4)).rounded(.up)
    } else if part.count > 1, mean < rest {
      // Each session has the mean of its own slice of a power of a uniform variable, so that together they have the row's.
      let power = min(31, rest / mean)
      func integral(_ number: Int) -> Double {
        number == 0 ? 0 : DeterministicMath.pow(Double(number) / Double(part.count), power)
      }
      session.watchS = mean * Double(part.count) * (integral(part.number + 1) - integral(part.number))
    } else {
      session.watchS = min(rest, mean)
    }
    if ladder.isMeasured {
      session.topRung = Int8(ladder.rung(of: row) ?? ladder.rungs.sample(&stream))
      session.firstRung = session.topRung
    } else if row.isPhone, ladder.kbps.count > 1 {
      session.topRung = Int8(ladder.kbps.count - 2)
    }
    return session
  }

  private mutating func addUp() {
    var hours = sites.map { _ in (number: 0, megabits: 0.0) }
    count = sorted.count
    let unitS = record.period.stepS >= 86_400 ? 86_400.0 : 3_600
    let sinceUnitS = Double(curves.secondOfDay).truncatingRemainder(dividingBy: unitS)
    var current = busiest
    sorted.forEachBatch { batch in
      for session in batch {
        let site = Int(session.site)
        let rung = session.topRung < 0 ? ladder.kbps.count - 1 : Int(session.topRung)
        if case let hour = Int(session.arrivedS / 3_600), hour != hours[site].number { hours[site] = (hour, 0) }
        hours[site].megabits += session.watchS * ladder.kbps[rung] / 1_000 * audience
        sites[site].sessions += 1
        sites[site].peakMegabits = max(sites[site].peakMegabits, hours[site].megabits)
        playedRungs[Int(session.title)] |= 1 << rung
        watchedS += session.watchS
        titles[Int(session.title)].sessions += 1
        titles[Int(session.title)].watchedS += session.watchS
        let startS = ((session.arrivedS + sinceUnitS) / unitS).rounded(.down) * unitS - sinceUnitS
        current = (startS, startS == current.startS ? current.sessions + 1 : 1)
        if current.sessions > busiest.sessions { busiest = current }
        curves.add(arrivalS: session.arrivedS)
      }
    }
  }

  /// The size of all files that were played.
  package var playedBytes: Double {
    playedRungs.indices.reduce(0) { sum, title in
      let kbps = ladder.kbps.enumerated().reduce(0) {
        $0 + (playedRungs[title] >> $1.offset & 1 == 1 ? $1.element : 0)
      }
      return sum + (kbps * 125 * ladder.rates[title] * record.lengths.seconds[title]).rounded()
    }
  }

  /// Passes the table for `viewers.sessions` to `write` in pieces, each with the share of the rows that is done.
  package func writeTable(_ write: ([UInt8], Double) throws -> Void) rethrows {
    func cell(_ name: String) -> [UInt8] {
      var bytes = [UInt8(ascii: ",")]
      CSVText.append(ArraySlice(name.utf8), guardsFormulas: true, to: &bytes)
      return bytes
    }
    let titles = record.titleNames.map(cell)
    let sites = record.sites.names.map(cell)
    var text = Array("arrived_s,site,title,from_s,watch_s,top_rung,first_rung\n".utf8)
    func append(thousandths value: Int) {
      text += String(value / 1_000).utf8
      guard value % 1_000 > 0 else { return }
      text.append(UInt8(ascii: "."))
      text += String(1_000 + value % 1_000).utf8.dropFirst()
    }
    func appendCell(_ thousandths: Int) {
      text.append(UInt8(ascii: ","))
      if thousandths >= 0 { append(thousandths: thousandths) }
    }
    var done = 0
    try sorted.forEachBatch { batch in
      for session in batch {
        append(thousandths: Int((session.arrivedS * 1_000).rounded()))
        text += sites[Int(session.site)]
        text += titles[Int(session.title)]
        appendCell(Int(session.fromMs))
        appendCell(Int(session.watchMs))
        appendCell(Int(session.topRung) * 1_000)
        appendCell(Int(session.firstRung) * 1_000)
        text.append(UInt8(ascii: "\n"))
      }
      done += batch.count
      try write(text, Double(done) / Double(count))
      text.removeAll(keepingCapacity: true)
    }
  }
}
