import AccessLogs
import Advice
import FitMeasures
import Reporting
import ScenarioFiles
import TextFormats
import ViewingData
import ViewingExports

extension FitStudy {
  private static let assumedKbps = 4_000.0

  /// The column that `--columns viewers=NAME` names.
  var viewersColumn: String? { columns.flatMap { $0.hasPrefix("viewers=") ? String($0.dropFirst(8)) : nil } }

  /// Fits tables of concurrent viewers, and writes the files.
  func fitViewers(first: TextInput, into output: FittedFolder) throws -> [String] {
    let source = InputPlace(source: first.source)
    let unused = [
      ("--url", !patterns.isEmpty), ("--foretell", foretellUntil != nil), ("--cache-key", logOptions.key != nil),
      ("--disk", !disks.isEmpty), ("--site", logs.contains { $0.site != nil }),
      ("--length", exportOptions.lengthS != nil), ("--public-paths", hasPublicPaths),
    ]
    if let (option, _) = unused.first(where: \.1) {
      throw InputError(source, "this is a table of concurrent viewers, to which \(option) does not apply")
    }
    var (all, rows) = ([AudienceSeries](), 0)
    var used: [String] = []
    var leftOut: [String] = []
    var clock: AudienceExport.Clock?
    for (index, log) in logs.enumerated() {
      let table = try AudienceExport(
        index == 0 ? first : TextInput(path: log.path), zone: timeZone.name == LocalTime.utc.name ? nil : timeZone,
        dateOrder: exportOptions.dateOrder)
      guard clock ?? table.clock == table.clock else {
        throw InputError(table.source, "dates, times of day and elapsed times cannot be fitted together")
      }
      let (series, columns, sums) = try table.channels(column: viewersColumn, option: "--columns viewers=")
      used += columns.filter { !sums.contains($0) }
      leftOut += table.columnNames.filter { !columns.contains($0) } + sums
      if let date = table.unsettledDate {
        InputWarnings.post(
          table.source, "the date '\(date)' is ambiguous, and is read with the day first",
          suggestion: "--date-order dmy or mdy")
      }
      (all, rows, clock) = (all + series, rows + table.rowCount, table.clock)
      try report(0.6 * Double(index + 1) / Double(logs.count))
    }
    let earliest = all.map(\.span.lowerBound).min() ?? 0
    let startS = (max(earliest + (hours?.lowerBound ?? 0) * 3_600, from ?? earliest) / 60).rounded(.down) * 60
    let endS = min(
      all.map(\.span.upperBound).max() ?? 0, earliest + (hours?.upperBound ?? .infinity) * 3_600, to ?? .infinity)
    let minutes = Int(max(0, (endS - startS) / 60).rounded(.up))
    guard minutes <= 365 * 1_440 else {
      throw InputError(source, "a fit of concurrent viewers covers up to 365 days", suggestion: "--from and --to")
    }
    let streams = Self.streams(of: all, from: startS, minutes: minutes)
    let totals = FileTotals(streams, minutes: minutes)
    let lengthS = 60 * Double(minutes)
    // A table without dates begins on a Monday, and one of elapsed times at 20:00.
    let localStart = startS + (clock == .dates ? 0 : clock == .elapsed ? 4 * 86_400 + 72_000 : 4 * 86_400)
    guard let live = FittedLive(streams, localStart: localStart, recorded: minutes, segmentS: 4, isAlone: true) else {
      throw InputError(source, "the table has no viewers in the fitted period")
    }
    let record = FittedRecord(
      curves: ArrivalCurves(localStart: localStart, lengthS: lengthS), lengthS: lengthS)
    let kbps = exportOptions.kbps ?? Self.assumedKbps
    let link = FittedExport.link(peakMegabits: 3.6 * live.peakViewers * kbps)
    var scenario: JSONValue = [
      "format_version": .integer(FormatVersion.scenario.current), "name": .text(output.name),
      "description": "Fitted to a table of concurrent viewers.", "fidelity": "caches", "start": record.start,
      "weekday": record.weekday, "duration": FittedRecord.duration(lengthS),
      "catalog": ["manifest": "none", "rungs": [.text("\(Int(kbps))kbit/s")]],
      "viewers": [
        "sample_rate": "auto", "access": [["share": 1, "rate": .text("\(max(50, Int(kbps / 200)))Mbit/s")]],
      ],
      "//network": "assumed: ample", "network": ["edge_link": link, "origin_link": link],
      "cdn": FittedPrices.cdn(edge: ["sites": 1]),
    ]
    live.add(to: &scenario, ladder: [])
    let begins = DateText.isoText(microseconds: Int64(localStart * 1e6)).prefix(16).replacing("T", with: " ")
    let assumed = [
      exportOptions.kbps == nil ? "\(Int(kbps)) kbit/s for every viewer (--bitrate)" : nil,
      clock == .elapsed ? "a start at 20:00" : nil,
      "one site, segments of 4 s, ample links and prices (cdn.prices, cdn.providers)",
    ]
    let read =
      [AudienceExport.list(used.withoutRepeats)]
      + (leftOut.isEmpty ? [] : ["not used: \(AudienceExport.list(leftOut.withoutRepeats, limit: 50))"])
    let sections = [
      ("read", ["\(DisplayNumber.count(Double(rows))) rows: concurrent viewers"]), ("columns", read),
      ("period", ["\(record.days) from \(clock == .dates ? begins : begins.suffix(5))"]), ("live", live.findings),
      ("month", [live.month]), ("assumed", assumed.compactMap(\.self)),
    ]
    let lines = sections.flatMap(FitPage.labelled)
    let page =
      writesPage ? FitPage(name: output.name, record: record, titles: [], lines: lines, hasDates: clock == .dates) : nil
    return try lines + output.store(scenario: scenario, totals: totals, page: page, writeTables: live.writeTables)
  }

  private static func streams(of all: [AudienceSeries], from startS: Double, minutes: Int) -> [RecordedStream] {
    let none = [Double](repeating: 0, count: minutes)
    let numbers = FittedLive.streamNumbers(names: all.map(\.name), sizes: all.map { $0.viewers.reduce(0, +) })
    var streams = numbers.names.map { RecordedStream(name: $0, viewers: none, arrivals: none) }
    for (series, number) in zip(all, numbers.byTitle) where number >= 0 {
      for (minute, viewers) in series.minutes(from: startS, count: minutes).enumerated() {
        streams[number].viewers[minute] += viewers
      }
    }
    return streams
  }
}
