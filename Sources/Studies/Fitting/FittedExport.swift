import Findings
import Reporting
import Scenarios
import TextFormats
import ViewingData
import ViewingExports

/// A session export or a table of daily plays as the files of a scenario.
final class FittedExport {
  let record: ExportRecord
  let ladder: ExportLadder
  let sessions: ExportSessions
  let options: ExportOptions
  let disks: [(site: String, bytes: Int64)]
  /// The numbers of the titles that have sessions, the most played first.
  let titles: [Int]
  let live: FittedLive?

  private static let segmentS = 4.0

  init(
    record: ExportRecord, ladder: ExportLadder, sessions: ExportSessions, options: ExportOptions,
    disks: [(site: String, bytes: Int64)]
  ) {
    (self.record, self.ladder, self.sessions, self.options, self.disks) = (record, ladder, sessions, options, disks)
    let (names, plays) = (record.titleNames, sessions.titles.map { $0.sessions })
    titles = plays.indices.filter { plays[$0] > 0 }.sorted {
      plays[$0] == plays[$1] ? names[$0] < names[$1] : plays[$0] > plays[$1]
    }
    live = FittedLive(
      names: zip(record.titleLabels, record.titleNames).map { $0.isEmpty ? $1 : $0 },
      localStart: sessions.curves.localStart,
      lengthS: record.period.lengthS, segmentS: Self.segmentS, isAlone: record.isAllLive, views: record.forEachLiveView)
  }

  private var period: ExportPeriod { record.period }

  /// The period of the file's totals: live sessions are followed to their end, if there are no others.
  var durationS: Double { record.isAllLive ? live?.lengthS ?? period.lengthS : period.lengthS }

  var keys: FittedRecord {
    FittedRecord(
      curves: sessions.curves, lengthS: period.lengthS, audience: sessions.audience,
      assumesDailyCurve: period.stepS >= 86_400)
  }

  /// The numbers of the sites that have sessions, the largest first.
  var sites: [Int] {
    sessions.sites.indices.filter { sessions.sites[$0].sessions > 0 }.sorted {
      (sessions.sites[$1].sessions, record.sites.names[$0]) < (sessions.sites[$0].sessions, record.sites.names[$1])
    }
  }

  /// `titles` with their plays; none if all viewing is live.
  var plays: [(name: String, plays: Double)] {
    (record.isAllLive ? [] : titles).map { title in
      let (label, id) = (record.titleLabels[title], record.titleNames[title])
      return (label.isEmpty ? id : "\(label) (\(id))", Double(sessions.titles[title].sessions) * sessions.audience)
    }
  }

  var assumesDisk: Bool { sites.contains { site in !disks.contains { $0.site == record.sites.names[site] } } }

  private static func twoDigits(_ value: Double) -> Int64 {
    var unit = 1.0
    while value / unit >= 100 { unit *= 10 }
    return Int64((value / unit).rounded(.up) * unit)
  }

  /// A disk on which policies differ: 15 % of the played files.
  var disk: String {
    Quantity.text(baseUnits: Self.twoDigits(min(1e17, max(1e8, 0.15 * sessions.playedBytes))), .byteSize)
  }

  /// A link with three times the rate of the busiest hour, and at least 10 Gbit/s.
  static func link(peakMegabits: Double) -> JSONValue {
    .text(Quantity.text(baseUnits: Self.twoDigits(min(1e15, max(1e10, 3e6 * peakMegabits / 3_600))), .bitRate))
  }

  // MARK: - Files

  func writeTables(to output: OutputDirectory, progress: (Double) throws -> Void) throws {
    var titles = Table(fields: TableSchema.fittedTitles.fields.dropLast())
    for title in self.titles {
      titles.append([
        .text(record.titleNames[title]), .number(record.lengths.seconds[title]),
        .number(Double(sessions.titles[title].sessions) * sessions.audience), .empty, .empty,
        .number(ladder.rates[title]),
      ])
    }
    if !record.isAllLive { try output.write(titles, to: "titles.csv") }

    let hasRegions = record.has(.country)
    var table = Table(fields: TableSchema.fittedSites.fields.dropLast(hasRegions ? 0 : 1))
    for site in sites {
      let name = record.sites.names[site]
      let share = (Double(sessions.sites[site].sessions) / Double(sessions.count) * 1e4).rounded(.up) / 1e4
      let disk = disks.last { $0.site == name }.map { Table.Cell.text(Quantity.text(baseUnits: $0.bytes, .byteSize)) }
      table.append([.text(name), .number(share), disk ?? .empty] + (hasRegions ? [.text(name)] : []))
    }
    try output.write(table, to: "sites.csv")

    let manifest: JSONValue = [
      "segment_duration_ms": .number(Self.segmentS * 1_000),
      "bitrates_kbps": .array(ladder.kbps.map { .number($0) }),
      "segment_sizes_bits": [.array(ladder.kbps.map { .integer(Int64($0 * 1_000 * Self.segmentS)) })],
    ]
    try output.write(manifest.text() + "\n", to: "ladder.json")

    try live?.writeTables(to: output)
    guard !record.isAllLive else { return }
    let file = try output.file("sessions.csv")
    try sessions.writeTable { bytes, done in
      try file.write(bytes)
      try progress(done)
    }
    try file.commit()
  }

  func scenario(named name: String) -> JSONValue {
    let lengthS = period.lengthS
    // Devices choose the rungs of live viewers by their heights, which must therefore differ.
    let heights = ladder.kbps.reduce(into: [Int64]()) { heights, kbps in
      heights.append(max(FittedScenario.usualHeight(kbps: kbps), live == nil ? 0 : (heights.last ?? 0) + 2))
    }
    let kind = record.rowKind == .sessions ? "a session export" : "counts of plays"
    // A live crowd needs room for its bursts.
    let liveMegabits = 3.6 * (live?.peakViewers ?? 0) * (ladder.kbps.last ?? 0)
    let peaks = sessions.sites.map { $0.peakMegabits + liveMegabits * Double($0.sessions) / Double(sessions.count) }
    var viewers: JSONValue = [
      "sessions": "sessions.csv",
      "memberships": .integer(
        Int64(record.viewers ?? 1 + Int(Double(sessions.count) * 86_400 / max(86_400, period.lengthS)))),
      "sample_rate": "auto",
    ]
    keys.addKeys(to: &viewers)
    if ladder.isMeasured || options.kbps != nil {
      let mbps = max(50, Int((ladder.kbps.last ?? 0) * (ladder.rates.max() ?? 1) / 200))
      viewers["//access"] = "assumed: fast enough for each session to get its bit rate"
      viewers["access"] = [["share": 1, "rate": .text("\(mbps)Mbit/s")]]
    } else {
      viewers["//access"] = "assumed, like the ladder"
      viewers["access"] = [
        ["share": 1, "rate": "3Mbit/s"], ["share": 3, "rate": "6Mbit/s"], ["share": 16, "rate": "50Mbit/s"],
      ]
    }
    var scenario: JSONValue = [
      "format_version": .integer(FormatVersion.scenario.current), "name": .text(name),
      "description": .text("Fitted to \(kind) from \(period.dates)."), "fidelity": "caches", "start": keys.start,
      "weekday": keys.weekday, "duration": FittedRecord.duration(lengthS),
      "warmup": FittedRecord.duration(lengthS - min(7 * 86_400, (lengthS / 2).rounded(.up))),
      "catalog": [
        "manifest": "ladder.json", "titles": "titles.csv",
        "heights": .array(heights.map { .integer($0) }),
      ],
      "viewers": viewers, "//player": "assumed", "player": ["abr": "throughput", "buffer": "20s"],
      "//network": "assumed: ample",
      "network": [
        "edge_link": Self.link(peakMegabits: peaks.max() ?? 0),
        "origin_link": Self.link(peakMegabits: peaks.reduce(0, +)),
      ],
      "cdn": FittedPrices.cdn(edge: [
        "sites": "sites.csv", "//disk": "assumed for sites without their own: 15 % of the played files",
        "disk": .text(disk), "policy": "lru", "prefill": "empty", "forecaster": "nightly",
      ]),
    ]
    let rungs = ladder.isMeasured ? zip(ladder.kbps, heights).map { (kbps: $0, height: $1) } : []
    live?.add(to: &scenario, ladder: rungs)
    return scenario
  }
}
