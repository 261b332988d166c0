import AccessLogs
import CDNModel
import Findings
import FitMeasures
import Scenarios
import Platform
import Reporting
import SimEngine
import TextFormats
import ViewingData
import ViewingExports

/// A fit as the files of a scenario, and in words.
struct FittedScenario {
  let name: String
  let log: ViewingLog.Content
  let catalog: FittedCatalog
  let sessions: FittedSessions
  let content: FittedContent
  let measured: MeasuredFigures
  let disks: FittedDisks
  let causes: MissCauses
  /// Viewers of the time that is foretold: only their arrivals are known.
  let foretold: [ListedSession]
  /// Begin of the run, in microseconds since 1970.
  let start: Int64
  let timeZone: LocalTime
  /// Its length, and the part at its beginning that is not compared, in hours.
  let hours: (length: Double, warmup: Double)
  let live: FittedLive?
  /// Whether all sessions are live.
  let isAllLive: Bool

  private func rounded(_ value: Double) -> Double { (value * 1000).rounded() / 1000 }

  // MARK: - Tables

  func writeTables(to output: OutputDirectory) throws {
    var titles = Table(fields: TableSchema.fittedTitles.fields)
    for (title, paths) in zip(catalog.titles, catalog.paths(in: log)) {
      titles.append([
        .text(title.name), .number(rounded(title.lengthS)), .number(rounded(title.weight)), .text(title.kind),
        .number(title.segmentS), .number(rounded(title.rate)), paths.isEmpty ? .empty : .text(paths),
      ])
    }
    if !isAllLive {
      try output.write(titles, to: "titles.csv")
      try writeSessions(to: output)
    }
    try live?.writeTables(to: output)
    var sites = Table(fields: TableSchema.fittedSites.fields.dropLast())
    for (site, name) in log.sites.enumerated() {
      sites.append([
        .text(name), .number(rounded(share(ofSite: site))),
        disks.known(ofSite: site).map { .text(Quantity.text(baseUnits: $0, .byteSize)) } ?? .empty,
      ])
    }
    try output.write(sites, to: "sites.csv")
    if measured.tellsHits, !isAllLive { try writeContent(to: output) }
    let sizes: [JSONValue] = catalog.pattern.map { relative in
      .array(catalog.ladder.map { .integer(Int64((relative * $0.bitsPerSecond * catalog.segmentS).rounded())) })
    }
    let ladder: JSONValue = [
      "segment_duration_ms": .number(catalog.segmentS * 1000),
      "bitrates_kbps": .array(catalog.ladder.map { .number(rounded($0.bitsPerSecond / 1000)) }),
      "segment_sizes_bits": .array(sizes),
    ]
    try output.write(ladder.text() + "\n", to: "ladder.json")
  }

  private func writeSessions(to output: OutputDirectory) throws {
    var table = Table(fields: TableSchema.fittedSessions.fields)
    for session in sessions.all.map(\.session) + foretold {
      guard let title = session.title else {
        table.append([
          .number(rounded(session.arrivedS)), .text(log.sites[session.site]), .empty, .empty, .empty, .empty, .empty,
          .empty, .empty,
        ])
        continue
      }
      let access: Table.Cell = session.accessMbps.map { .number(rounded($0)) } ?? .empty
      let topRung: Table.Cell = session.topRung.map { .integer(Int64($0)) } ?? .empty
      let firstRung: Table.Cell = session.firstRung.map { .integer(Int64($0)) } ?? .empty
      table.append([
        .number(rounded(session.arrivedS)), .text(log.sites[session.site]), .text(catalog.titles[title].name),
        .number(rounded(session.fromS)), .number(rounded(session.watchS)), access, topRung, firstRung,
        .text(session.actions.map(text).joined(separator: ";")),
      ])
    }
    try output.write(table, to: "sessions.csv")
  }

  private func text(_ action: ListedSession.Action) -> String {
    func tenth(_ seconds: Double) -> String { NumberText.shortest((seconds * 10).rounded() / 10) }
    switch action {
    case .pause(let at, let seconds): return "pause@\(tenth(at)):\(tenth(seconds))"
    case .seek(let at, let target): return "seek@\(tenth(at)):\(tenth(target))"
    }
  }

  private func writeContent(to output: OutputDirectory) throws {
    var table = Table(fields: TableSchema.fittedContent.fields)
    for row in content.rows {
      let disk = disks.known(ofSite: row.site) ?? FittedDisks.assumed
      table.append([
        .text(log.sites[row.site]), .text(catalog.titles[row.title].name), .integer(Int64(row.rung)),
        .number(rounded(row.fromS)), .number(rounded(row.toS)), .number(row.askedS.rounded()),
        .text(Quantity.text(baseUnits: disk, .byteSize)), .integer(row.isHeld ? 1 : 0), .integer(row.isAudio ? 1 : 0),
      ])
    }
    try output.write(table, to: "content.csv")
  }

  // MARK: - The scenario

  private func share(ofSite site: Int) -> Double {
    Double(sessions.all.count { $0.session.site == site }) / Double(sessions.all.count)
  }

  /// Lines of the rungs: as their names tell (`720p`, `1280x720`), else those that pictures of their rate usually have.
  private var heights: [Int64] {
    var last: Int64 = 0
    let height = #/(?:^|[^0-9])([0-9]{3,4})(?:[pP]|$|[^0-9kKmM.])/#
    return catalog.ladder.map { rung in
      let named = rung.name.matches(of: height).last
        .flatMap { Int64($0.output.1) }.flatMap { Self.usualHeights.map(\.lines).contains($0) ? $0 : nil }
      last = max(last + (live == nil ? 0 : 2), named ?? Self.usualHeight(kbps: rung.bitsPerSecond / 1000))
      return last
    }
  }

  static func usualHeight(kbps: Double) -> Int64 { (usualHeights.last { $0.kbps <= kbps } ?? usualHeights[0]).lines }

  /// The titles that were played, the most played first.
  var plays: [(name: String, plays: Double)] {
    var counts = catalog.titles.map { _ in 0.0 }
    for case let title? in sessions.all.map(\.session.title) where !isAllLive { counts[title] += 1 }
    return counts.indices.filter { counts[$0] > 0 }.sorted { (counts[$1], $0) < (counts[$0], $1) }
      .map { (catalog.titles[$0].name, counts[$0]) }
  }

  var record: FittedRecord {
    let seconds = start / 1_000_000
    var curves = ArrivalCurves(
      localStart: Double(seconds + timeZone.offset(atUnixSeconds: seconds)),
      lengthS: (hours.warmup > 0 ? hours.warmup : hours.length) * 3_600)
    for fitted in sessions.all where fitted.session.arrivedS > 0 { curves.add(arrivalS: fitted.session.arrivedS) }
    return FittedRecord(curves: curves, lengthS: max(1, (hours.length * 3_600).rounded()))
  }

  /// Lines of pictures, and the rate from which on they are usual (Apple, "HLS Authoring Specification", table of H.264).
  private static let usualHeights: [(kbps: Double, lines: Int64)] = [
    (0, 144), (100, 234), (120, 240), (250, 270), (300, 360), (650, 432), (900, 480), (1_200, 504), (1_600, 540),
    (1_900, 576), (2_500, 720), (5_200, 1080), (9_000, 1440), (13_000, 2160),
  ]

  /// The scenario, with a comment on the source of each value.
  var json: JSONValue {
    let record = record
    let seconds = min(365 * 86_400, hours.length * 3600)
    let viewers = log.viewerCount
    let perDay = Double(sessions.all.count) / Double(max(1, viewers)) * 24 / hours.length
    let access: [JSONValue] = sessions.access.map { access in
      ["share": .number(rounded(access.share)), "rate": .text("\(max(1, Int64(access.mbps * 1000)))kbit/s")]
    }
    let known = sessions.all.compactMap(\.session.topRung)
    let devices: [JSONValue] = catalog.ladder.indices.map { rung in
      [
        "name": .text("up to \(catalog.ladder[rung].name)"),
        "share": .number(rounded(Double(known.count { $0 == rung }) / Double(max(1, known.count)))),
        "height": .integer(heights[rung]), "codecs": [.text(DeviceSettings.everyCodec)],
      ]
    }
    var edge: JSONValue = [
      "//sites": "disk sizes as given, or estimated from the hits", "sites": "sites.csv",
      "//prefill": "nothing beyond what 'content' and viewers.like bring",
      "prefill": "empty", "forecaster": "nightly",
    ]
    if measured.tellsHits {
      edge["//content"] = "initial cache content, inferred from the first responses in the log"
      edge["content"] = "content.csv"
    }
    if !isAllLive {
      disks.policy.addKeys(to: &edge)
      causes.addKeys(to: &edge)
      if !log.signedLinks.isEmpty {
        edge["//signed_links"] = "found in the log's URLs; write none only if the cache checks them itself"
        edge["signed_links"] = .array(log.signedLinks.prefix(64).map { .text($0.shortened(to: 40)) })
      }
    }
    var scenario: JSONValue = [
      "format_version": .integer(FormatVersion.scenario.current), "name": .text(name),
      "description": .text("Fitted to \(sessions.all.count) sessions at \(log.sites.count) sites."),
      "//start": .text("of the log, \(timeZone.name)"),
      "start": record.start, "weekday": record.weekday,
      "duration": .text("\(Int64(seconds))s"),
    ]
    if hours.warmup > 0 {
      scenario["//warmup"] = "the fitted period; the rest is predicted"
      scenario["warmup"] = .text("\(Int64(hours.warmup * 3600))s")
    }
    scenario["catalog"] = [
      "//manifest": "segment sizes from the log", "manifest": "ladder.json",
      "//titles": "titles in the log, plus an estimate of unwatched ones", "titles": "titles.csv",
      "heights": .array(heights.map { .integer($0) }),
    ]
    let renditions = catalog.ladder.map(\.name) + (catalog.audio?.languages.map(\.name) ?? [])
    if !isAllLive { scenario["catalog"]?["rendition_names"] = .array(renditions.prefix(64).map { .text($0) }) }
    if let audio = catalog.audio { scenario["catalog"]?["audio"] = audio.json }
    // Resampling would blur the changes of popularity that a log of several days shows.
    let table = foretold.isEmpty && hours.length <= 24 ? "like" : "sessions"
    var audience: JSONValue = [
      "//memberships": "clients in the log", "memberships": .integer(Int64(viewers)),
      "sessions_per_day": .number(rounded(min(1000, perDay))),
      "//\(table)": table == "like"
        ? "each replication draws similar sessions; use the key 'sessions' to replay them"
        : foretold.isEmpty
          ? "the sessions of the log are replayed"
          : "sessions of the fitted hours are replayed; later ones keep only their arrival times",
      "\(table)": "sessions.csv",
      "//access": sessions.all.contains { $0.session.accessMbps != nil }
        ? "transfer rates of large responses" : "assumed, because the log has no durations of large responses",
      "access": .array(access),
      "//devices": "the highest rung that players requested", "devices": .array(devices),
      "//sample_rate": "in fast mode, a large audience is sampled", "sample_rate": "auto",
    ]
    record.addKeys(to: &audience)
    scenario["viewers"] = audience
    if seconds > 30 * 86_400 {
      scenario["fidelity"] = "caches"
    } else if ViewerSample.automaticRate(sessions: Double(sessions.all.count)) > 1 {
      scenario["//fidelity"] = "too many sessions for exact mode"
      scenario["fidelity"] = "fast"
    }
    scenario["player"] = [
      "//abr": "assumed", "abr": "dynamic",
      "//buffer": sessions.bufferRange == nil
        ? "assumed, because no session filled its buffer" : "media fetched beyond what is watched",
      "buffer": .text("\(Int(sessions.bufferS))s"),
    ]
    scenario["network"] = ["tcp": ["//header_bytes": "logs count payload only", "header_bytes": 0]]
    scenario["cdn"] = FittedPrices.cdn(edge: edge, hasLinks: false)
    scenario["output"] = ["interval": seconds > 300 * 86_400 ? "600s" : "300s"]
    let rungs = zip(catalog.ladder, heights).map { (kbps: $0.bitsPerSecond / 1_000, height: $1) }
    live?.add(to: &scenario, ladder: rungs)
    return scenario
  }

  // MARK: - In words

  /// What was found, assumed and left out.
  var findings: [String] {
    let total = measured.total()
    func share(_ part: Double, _ whole: Double) -> String {
      DisplayNumber.percent(part / max(whole, 1))
    }
    func range(_ range: ClosedRange<Double>?) -> String {
      guard let range, range.lowerBound < range.upperBound else { return "" }
      let (low, high) = (range.lowerBound, range.upperBound)
      return " (\(DisplayNumber.significant(low, digits: 3)) to \(DisplayNumber.significant(high, digits: 3)))"
    }
    let watch = Estimate(replications: sessions.all.filter { !$0.isCut }.map(\.session.watchS))
    let interval = watch.halfWidth.map { " +- \(DisplayNumber.significant($0, digits: 2))" } ?? ""
    let popularity = catalog.popularity
    let unseen = Double(popularity.unseenCounts.lowerBound)...Double(popularity.unseenCounts.upperBound)
    let sites = log.sites.enumerated().map { site, name in
      let part = self.share(ofSite: site)
      let halfWidth = 196 * (part * (1 - part) / Double(sessions.all.count)).squareRoot()
      return "\(name) \(share(part, 1))"
        + (halfWidth > 0 ? " +- \(DisplayNumber.significant(halfWidth, digits: 2))" : "")
    }
    // A measured value outside the limits of the simulated player has been replaced.
    let isMeasured = sessions.bufferRange?.overlaps(sessions.bufferS - 0.5...sessions.bufferS + 0.5) == true
    let buffer =
      !isMeasured
      ? "a buffer of \(Int(sessions.bufferS)) s is assumed"
      : "players buffer \(Int(sessions.bufferS))\(range(sessions.bufferRange)) s"
    var lines = [
      "format      \(log.formatName), \(log.lines) lines",
      "addresses   " + log.addresses.patternTexts.joined(separator: ", "),
      "sites       " + sites.joined(separator: ", "),
      "sessions    \(sessions.all.count), \(DisplayNumber.significant(watch.mean, digits: 3))\(interval) s watched "
        + "on average; \(buffer)",
      "titles      \(catalog.seenCount) seen, \(popularity.unseenCount)\(range(unseen)) more estimated; popularity falls like "
        + "(rank + \(DisplayNumber.significant(popularity.shift, digits: 2)))^-"
        + DisplayNumber.significant(popularity.exponent, digits: 3) + range(popularity.exponents),
      "ladder      " + catalog.ladderText,
    ]
    if isAllLive { lines.removeAll { $0.hasPrefix("titles") } }
    lines +=
      FitPage.labelled("live", live?.findings ?? [])
      + FitPage.labelled("month", [live?.month ?? FittedLive.monthOnDemand])
    if let audio = catalog.audio { lines.append("audio       " + audio.text) }
    if measured.tellsHits {
      lines.append(
        "hits        \(share(total.hits, total.requests)) of video requests, \(share(total.hitBytes, total.bytes)) "
          + "of all bytes")
    } else {
      lines.append("hits        not in the log")
    }
    if !isAllLive { lines += causes.findings + disks.policy.findings }
    if !isAllLive, !log.signedLinks.isEmpty {
      let parts = log.signedLinks.joined(separator: ", ").shortened(to: 44)
      lines.append("links       signed (\(parts)); a hit skips the origin's check")
    }
    lines += ["recorded    \(record.days)"] + (isAllLive ? [] : record.findings + disksInWords)
    if catalog.assumesSegmentS {
      lines.append(
        "assumed     segments of \(NumberText.shortest(catalog.segmentS)) s, and so the bit rates and watch times, because "
          + "no session requests them at the pace of playback")
    }
    lines.append(
      "assumed     latencies, ABR algorithm and patience; link capacities and prices, until you set "
        + "network.edge_link (or the column link of sites.csv) and cdn.prices")
    lines.append("intervals   95 % confidence")
    return lines + log.leftOut.map { "skipped     \($0)" }
  }

  /// What was assumed of disks that nobody gave.
  private var disksInWords: [String] {
    let estimated = log.sites.indices.filter { disks.estimated[$0] != nil }
    let unknown = log.sites.indices.filter { disks.known(ofSite: $0) == nil }
    var lines: [String] = []
    if let first = estimated.first {
      let sizes = estimated.map { site in
        "\(log.sites[site]) \(Quantity.text(baseUnits: disks.estimated[site] ?? 0, .byteSize))"
      }
      lines.append(
        "assumed     disk sizes estimated from hits and misses: \(sizes.joined(separator: ", ")); to override: "
          + ArgumentLine.text(["--disk", "\(log.sites[first])=500GB"]))
    }
    if let first = unknown.first {
      let names = unknown.map { log.sites[$0] }.joined(separator: ", ")
      lines.append(
        "assumed     a disk of \(Quantity.text(baseUnits: FittedDisks.assumed, .byteSize)) each at \(names), "
          + "because the log does not show it full; to override: "
          + ArgumentLine.text(["--disk", "\(log.sites[first])=500GB"]))
    }
    return lines
  }
}
