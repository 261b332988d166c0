import Reporting
import Scenarios
import TextFormats
import ViewingData
import ViewingExports

/// A session export or a table of daily plays as the files of a scenario, and in words.
struct FittedExport {
  let reader: ExportReader
  let period: ExportPeriod
  let catalog: ExportCatalog
  let sessions: ExportSessions
  let options: ExportOptions
  let disks: [(site: String, bytes: Int64)]

  private static let segmentS = 4.0

  private var record: FittedRecord {
    FittedRecord(
      curves: sessions.curves, lengthS: period.lengthS, audience: sessions.audience,
      assumesDailyCurve: period.stepS >= 86_400)
  }

  /// The numbers of the sites that have sessions, the largest first.
  private var sites: [Int] {
    sessions.sites.indices.filter { sessions.sites[$0].sessions > 0 }.sorted {
      (sessions.sites[$1].sessions, sessions.siteNames[$0]) < (sessions.sites[$0].sessions, sessions.siteNames[$1])
    }
  }

  private static func twoDigits(_ value: Double) -> Int64 {
    var unit = 1.0
    while value / unit >= 100 { unit *= 10 }
    return Int64((value / unit).rounded(.up) * unit)
  }

  /// A disk on which policies differ: 15 % of the played files.
  private var disk: String {
    Quantity.text(baseUnits: Self.twoDigits(min(1e17, max(1e8, 0.15 * sessions.playedBytes))), .byteSize)
  }

  /// A link with three times the rate of the busiest hour, and at least 10 Gbit/s.
  private func link(peakMegabits: Double) -> JSONValue {
    .text(Quantity.text(baseUnits: Self.twoDigits(min(1e15, max(1e10, 3e6 * peakMegabits / 3_600))), .bitRate))
  }

  // MARK: - Files

  func writeTables(to output: OutputDirectory, progress: (Double) throws -> Void) throws {
    var titles = Table(["name", "length_s", "weight", "kind", "segment_s", "rate"], text: ["name", "kind"])
    let played = zip(catalog.titles, catalog.ladder.rates).filter { $0.0.plays > 0 }
    for (title, rate) in played.sorted(by: { ($1.0.plays, $0.0.name) < ($0.0.plays, $1.0.name) }) {
      titles.append([.text(title.name), .number(title.lengthS), .number(title.plays), .empty, .empty, .number(rate)])
    }
    try output.write(titles, to: "titles.csv")

    let region = reader.has(.country) ? ["region"] : []
    var table = Table(["name", "share", "disk"] + region, text: ["name", "disk", "region"])
    for site in sites {
      let name = sessions.siteNames[site]
      let share = (Double(sessions.sites[site].sessions) / Double(sessions.count) * 1e4).rounded(.up) / 1e4
      let disk = disks.last { $0.site == name }.map { Table.Cell.text(Quantity.text(baseUnits: $0.bytes, .byteSize)) }
      table.append([.text(name), .number(share), disk ?? .empty] + region.map { _ in .text(name) })
    }
    try output.write(table, to: "sites.csv")

    let ladder: JSONValue = [
      "segment_duration_ms": .number(Self.segmentS * 1_000),
      "bitrates_kbps": .array(catalog.ladder.kbps.map { .number($0) }),
      "segment_sizes_bits": [.array(catalog.ladder.kbps.map { .integer(Int64($0 * 1_000 * Self.segmentS)) })],
    ]
    try output.write(ladder.text() + "\n", to: "ladder.json")

    let file = try output.file("sessions.csv")
    try sessions.writeTable { bytes, done in
      try file.write(bytes)
      try progress(done)
    }
    try file.commit()
  }

  func scenario(named name: String) -> JSONValue {
    let lengthS = min(365 * 86_400, period.lengthS)
    let peaks = sessions.sites.map(\.peakMegabits)
    var viewers: JSONValue = [
      "sessions": "sessions.csv",
      "memberships": .integer(
        Int64(sessions.viewers ?? 1 + Int(Double(sessions.count) * 86_400 / max(86_400, period.lengthS)))),
      "sample_rate": "auto",
    ]
    record.addKeys(to: &viewers)
    if catalog.ladder.isMeasured || options.kbps != nil {
      let mbps = max(50, Int((catalog.ladder.kbps.last ?? 0) * (catalog.ladder.rates.max() ?? 1) / 200))
      viewers["//access"] = "assumed: fast enough for each session to get its bit rate"
      viewers["access"] = [["share": 1, "rate": .text("\(mbps)Mbit/s")]]
    } else {
      viewers["//access"] = "assumed, like the ladder"
      viewers["access"] = [
        ["share": 1, "rate": "3Mbit/s"], ["share": 3, "rate": "6Mbit/s"], ["share": 16, "rate": "50Mbit/s"],
      ]
    }
    return [
      "format_version": .integer(FormatVersion.scenario.current), "name": .text(name),
      "description": .text("Fitted to \(kind) from \(period.dates)."), "fidelity": "caches", "start": record.start,
      "weekday": record.weekday, "duration": FittedRecord.duration(lengthS),
      "warmup": FittedRecord.duration(lengthS - min(7 * 86_400, (lengthS / 2).rounded(.up))),
      "catalog": [
        "manifest": "ladder.json", "titles": "titles.csv",
        "heights": .array(catalog.ladder.kbps.map { .integer(FittedScenario.usualHeight(kbps: $0)) }),
      ],
      "viewers": viewers, "//player": "assumed", "player": ["abr": "throughput", "buffer": "20s"],
      "//network": "assumed: ample",
      "network": [
        "edge_link": link(peakMegabits: peaks.max() ?? 0), "origin_link": link(peakMegabits: peaks.reduce(0, +)),
      ],
      "cdn": [
        "edge": [
          "sites": "sites.csv", "//disk": "assumed for sites without their own: 15 % of the played files",
          "disk": .text(disk), "policy": "lru", "prefill": "empty", "forecaster": "nightly",
        ]
      ],
    ]
  }

  // MARK: - In words

  private var kind: String { reader.has(.plays) ? "counts of plays" : "a session export" }

  var findings: [String] {
    let shares = sites.prefix(8).map { site in
      let percent = Double(sessions.sites[site].sessions) / Double(sessions.count) * 100
      return "\(sessions.siteNames[site].shortened(to: 40)) \(DisplayNumber.significant(percent, digits: 3)) %"
    }
    let watched = DisplayNumber.significant(sessions.watchedS / Double(sessions.count), digits: 3)
    var lines = ["format      \(kind), \(reader.rowCount) rows"] + reader.columnSummaries.map { "columns     \($0)" }
    lines += [
      "recorded    \(record.days), \(period.dates)",
      "sessions    \(sessions.count), \(watched) s watched on average"
        + (sessions.viewers.map { ", by \($0) viewers" } ?? ""),
      "titles      \(catalog.titles.count { $0.plays > 0 })",
      "sites       \(shares.joined(separator: ", "))" + (sites.count > 8 ? " and \(sites.count - 8) more" : ""),
      "ladder      \(catalog.ladder.kbps.map { NumberText.shortest($0) }.joined(separator: ", ")) kbit/s",
    ]
    return lines + record.findings + assumptions.map { "assumed     \($0)" }
      + reader.skippedRows.map { "skipped     \($0)" }
  }

  private var assumptions: [String] {
    let lengthS = NumberText.shortest(catalog.assumedLengthS)
    let all: [(applies: Bool, text: String)] = [
      (
        sessions.audience > 1,
        "one play in \(Int(sessions.audience)) is written; viewers.record.audience restores the rest"
      ),
      (period.stepS > 86_400, "each row covers a week, and its plays are spread evenly over the days"),
      (
        catalog.estimatedLengths > 0,
        "the lengths of \(catalog.estimatedLengths) titles, from their watch times (--length)"
      ),
      (catalog.assumedLengths > 0, "a length of \(lengthS) s for \(catalog.assumedLengths) titles (--length)"),
      (
        sessions.assumedWatchTimes > 0,
        "the watch times of \(sessions.assumedWatchTimes) sessions: half of the title on average"
      ),
      (sessions.shortened > 0, "\(sessions.shortened) sessions that are longer than their title end with it"),
      (!reader.has(.position), "every session starts at the beginning of its title"),
      (
        !catalog.ladder.isMeasured && options.kbps == nil,
        "the ladder and the viewers' lines (--bitrate)" + (reader.has(.device) ? "; phones stop at 3000 kbit/s" : "")
      ),
      (reader.has(.country), "one site for each country; --columns country=none makes one for all"),
      (
        sites.contains { site in !disks.contains { $0.site == sessions.siteNames[site] } },
        "a disk of \(disk) at each site, which holds 15 % of the played files (cdn.edge.disk, --disk)"
      ),
      (true, "segments of 4 s, a buffer of 20 s, ample links and default prices (cdn.prices)"),
    ]
    return all.filter(\.applies).map(\.text)
  }
}
