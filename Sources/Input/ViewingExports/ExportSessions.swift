import AccessLogs
import SimEngine
import TextFormats
package import ViewingData

/// The sessions of an export in time order; a row with a number of plays becomes that many sessions.
///
/// What a row does not say is drawn from a random stream that is named by the row, so the order of rows does not matter.
package struct ExportSessions {
  package let siteNames: [String]
  /// The recorded plays for each session; above 1 if daily plays were too many to write out.
  package let audience: Double
  /// An estimate; `nil` if the rows do not name viewers.
  package let viewers: Int?
  package private(set) var count = 0
  package private(set) var curves: ArrivalCurves
  /// The sessions whose watch time was drawn, and those that were longer than the rest of their title.
  package private(set) var assumedWatchTimes = 0
  package private(set) var shortened = 0
  package private(set) var watchedS = 0.0
  /// By site: the sessions, and the megabits of the busiest hour.
  package private(set) var sites: [(sessions: Int, peakMegabits: Double)]
  /// By title: a bit for each rung that was played.
  private var playedRungs: [UInt16]
  private var sorted = ScratchArray<RecordedSession>()
  private let catalog: ExportCatalog

  private static let mostDrawnSessions = 20e6

  /// - Parameter progress: is given the share of the work that is done.
  package init(_ reader: ExportReader, period: ExportPeriod, catalog: ExportCatalog, progress: (Double) throws -> Void)
    throws
  {
    let plays = catalog.titles.reduce(0) { $0 + $1.plays }
    self.catalog = catalog
    siteNames = reader.sites.names
    audience = reader.has(.plays) ? max(1, (plays / Self.mostDrawnSessions).rounded(.up)) : 1
    viewers = reader.viewers.estimate > 0 ? reader.viewers.estimate : nil
    curves = ArrivalCurves(localStart: period.start + period.zoneS, lengthS: period.lengthS)
    sites = siteNames.map { _ in (0, 0) }
    playedRungs = catalog.titles.map { _ in 0 }
    guard plays / max(1_800, period.lengthS) <= 10_000 * Double(siteNames.count), audience <= 100_000 else {
      throw InputError(reader.source, "the table has more than 10000 plays a second for each site, which is the limit")
    }

    func hash(_ name: String) -> UInt64 { Array(name.utf8).withUnsafeBytes { NameTable.hash($0) } }
    let titleHashes = catalog.titles.map { hash($0.name) }
    let siteHashes = siteNames.map(hash)
    let root = StreamKey(seed: 1, replication: 0, entity: "fit", purpose: "sessions")
    let hours = AliasTable(weights: ArrivalCurves.typicalDay)
    // Equal rows of one day are different viewers. A table of counters distinguishes them in bounded memory.
    var repeats = [UInt32](repeating: 0, count: period.stepS >= 3_600 ? 1 << 24 : 0)
    var sorter = SessionSorter()
    try reader.forEach { time, row in
      guard period.contains(time) else { return }
      var key = root.child(time.bitPattern).child(titleHashes[Int(row.title)]).child(siteHashes[Int(row.site)])
      key = key.child(UInt64(row.watch > 0 ? min(1e9, row.watch.rounded()) : 0)).child(UInt64(row.plays))
      key = key.child(UInt64(row.kbps ?? 0))
      if !repeats.isEmpty {
        repeats[Int(key.bits >> 40)] &+= 1
        key = key.child(UInt64(repeats[Int(key.bits >> 40)]))
      }
      var stream = RandomStream(key)
      for _ in 0..<Int(Double(row.plays) / audience + stream.uniform()) {
        var offset = stream.uniform() * period.stepS
        if period.stepS >= 86_400 {
          let hour = Double(hours.sample(&stream)) + stream.uniform() - (time + period.zoneS) / 3_600
          offset = ((offset / 86_400).rounded(.down) + hour / 24 - (hour / 24).rounded(.down)) * 86_400
        }
        let arrival = time + offset - period.start
        guard 0..<period.lengthS ~= arrival else { continue }
        // A time of exactly 0 would mean a viewer who was watching already.
        let session = RecordedSession(arrivedS: max(1, (arrival * 1_000).rounded(.down)) / 1_000, site: Int(row.site))
        try sorter.add(completed(session, from: row, &stream))
        if sorter.count.isMultiple(of: 65_536) { try progress(Double(sorter.count) * audience / plays) }
      }
    }
    sorted = try sorter.finish()
    guard sorted.count > 0 else { throw InputError(reader.source, "the table has no play in the chosen hours") }
    addUp()
  }

  private mutating func completed(_ arrival: RecordedSession, from row: ExportRow, _ stream: inout RandomStream)
    -> RecordedSession
  {
    var session = arrival
    let length = catalog.titles[Int(row.title)].lengthS
    session.title = row.title
    session.number = UInt32(truncatingIfNeeded: stream.next())
    session.fromS = row.position > 0 ? min(length - 1, Double(row.position)) : 0
    let rest = length - session.fromS
    if !(row.watch > 0) {
      // The defaults of viewers.complete_share and viewers.partial.
      session.watchS = stream.chance(0.2) ? rest : (rest * stream.beta(0.8, 1.4)).rounded(.up)
      assumedWatchTimes += 1
    } else if row.plays > 1, Double(row.watch) < rest {
      // A power of a uniform variable that has the row's mean.
      session.watchS = rest * DeterministicMath.pow(stream.uniformOpen(), min(30, rest / Double(row.watch) - 1))
      session.watchS *= min(1, 31 * Double(row.watch) / rest)
    } else {
      session.watchS = min(rest, Double(row.watch))
      if Double(row.watch) > 1.05 * rest + 5 { shortened += 1 }
    }
    if catalog.ladder.isMeasured {
      session.topRung = Int8(catalog.ladder.rung(of: row) ?? catalog.ladder.rungs.sample(&stream))
      session.firstRung = session.topRung
    } else if row.isPhone, catalog.ladder.kbps.count > 1 {
      session.topRung = Int8(catalog.ladder.kbps.count - 2)
    }
    return session
  }

  private mutating func addUp() {
    var hours = sites.map { _ in (number: 0, megabits: 0.0) }
    count = sorted.count
    sorted.forEachBatch { batch in
      for session in batch {
        let site = Int(session.site)
        let rung = session.topRung < 0 ? catalog.ladder.kbps.count - 1 : Int(session.topRung)
        if case let hour = Int(session.arrivedS / 3_600), hour != hours[site].number { hours[site] = (hour, 0) }
        hours[site].megabits += session.watchS * catalog.ladder.kbps[rung] / 1_000 * audience
        sites[site].sessions += 1
        sites[site].peakMegabits = max(sites[site].peakMegabits, hours[site].megabits)
        playedRungs[Int(session.title)] |= 1 << rung
        watchedS += session.watchS
        curves.add(arrivalS: session.arrivedS)
      }
    }
  }

  /// The size of all files that were played.
  package var playedBytes: Double {
    playedRungs.indices.reduce(0) { sum, title in
      let kbps = catalog.ladder.kbps.enumerated().reduce(0) {
        $0 + (playedRungs[title] >> $1.offset & 1 == 1 ? $1.element : 0)
      }
      return sum + (kbps * 125 * catalog.ladder.rates[title] * catalog.titles[title].lengthS).rounded()
    }
  }

  /// Passes the table for `viewers.sessions` to `write` in pieces, each with the share of the rows that is done.
  package func writeTable(_ write: ([UInt8], Double) throws -> Void) rethrows {
    func cell(_ name: String) -> [UInt8] {
      var bytes = [UInt8(ascii: ",")]
      CSVText.append(ArraySlice(name.utf8), guardsFormulas: true, to: &bytes)
      return bytes
    }
    let titles = catalog.titles.map { cell($0.name) }
    let sites = siteNames.map(cell)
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
