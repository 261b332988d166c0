import AccessLogs
import Reporting
import TextFormats
import ViewingExports

extension FitStudy {
  /// Opens the first file, and finds out whether it is viewing data or an access log.
  func openFirst() throws -> (input: TextInput, isViewingData: Bool)? {
    guard let path = logs.first?.path else { return nil }
    let input = try TextInput(path: path)
    let (sample, isWhole) = try input.sample()
    // Rotation leaves empty files among the logs of a server.
    if isWhole,
      logs.count == 1 || exportOptions.kbps != nil && !ExportOptions.isViewingData(sample: sample, byDefault: false),
      ExportOptions.lacksRows(sample)
    {
      throw InputError(
        InputPlace(source: path), "the file has no rows of data", suggestion: "check the period of the export")
    }
    if columns.map(ExportOptions.describesViewing) == true || exportOptions.rows != nil { return (input, true) }
    guard logOptions.format == nil else { return (input, false) }
    if sample.lazy.filter({ $0 > 0x20 }).starts(with: "[{".utf8) {
      throw InputError(
        InputPlace(source: path), "this is a JSON array, not JSON Lines", suggestion: "convert it: jq -c '.[]' FILE")
    }
    let describesLog = !patterns.isEmpty || logOptions.key != nil || columns?.contains(/url|request|bytes/) == true
    return (input, ExportOptions.isViewingData(sample: sample, byDefault: !describesLog))
  }

  /// Reads session exports or tables of daily plays; this is the first 80 % of the progress.
  func fitExports(first: TextInput) throws -> FittedExport {
    let source = InputPlace(source: first.source)
    let logOnly = [
      ("--url", !patterns.isEmpty), ("--foretell", foretellUntil != nil), ("--cache-key", logOptions.key != nil),
      ("a log format", logOptions.format != nil), ("--public-paths", hasPublicPaths),
    ]
    if let (option, _) = logOnly.first(where: \.1) {
      throw InputError(source, "this is viewing data, and \(option) applies to access logs only")
    }
    var options = exportOptions
    if let columns { try options.setColumns(columns) }
    options.part.from = from
    options.part.to = to
    options.part.hours = hours
    options.keptSites = disks.map(\.site) + logs.compactMap(\.site)
    var reader = ExportReader(options)
    let sizes = InputSizes(paths: logs.map(\.path))
    for (index, log) in logs.enumerated() {
      let input = index == 0 ? first : try TextInput(path: log.path)
      try reader.read(input, site: log.site) { try report(0.45 * sizes.share(inFile: index, read: $0)) }
    }
    let record = try ExportRecord(&reader, zone: timeZone.offsets()) {
      try report(0.45 + 0.15 * $0)
    }
    let period = record.period
    let ladder = ExportLadder(record)
    let sessions = try ExportSessions(record, ladder: ladder) { try report(0.6 + 0.2 * $0) }
    if let disk = disks.first(where: { !record.sites.names.contains($0.site) }) {
      throw InputError(
        InputPlace(source: "--disk \(disk.site)"), "there is no site '\(disk.site)'",
        suggestion: "the table has the sites \(record.sites.names.sorted().joined(separator: ", ").shortened(to: 300))")
    }
    if period.emptyDays > 0 {
      InputWarnings.post(
        source, "\(period.emptyDays) of the days from \(period.dates) have no plays, and are simulated without any",
        suggestion: "check for missing files and wrong dates, or choose a part with --from and --to")
    }
    let unusable = record.ledger[.noTitle].rows + record.ledger[.noTime].rows
    if unusable * 10 > record.rowCount {
      InputWarnings.post(
        record.ledger.firstPlace(.noTitle) ?? record.ledger.firstPlace(.noTime) ?? source,
        "\(unusable * 100 / record.rowCount) % of the rows have no title or no time, so their traffic is missing",
        suggestion: "choose other columns with --columns, or scale the rest with viewers.record.audience")
    }
    if timeZone.name != LocalTime.utc.name, !period.isConverted {
      InputWarnings.post(source, "--time-zone has no effect: the table has only dates, or local times without a zone")
    }
    if options.kbps != nil, ladder.isMeasured {
      InputWarnings.post(
        source, "--bitrate has no effect: the table has bit rates", suggestion: "--columns bitrate=none")
    }
    if options.lengthS != nil, record.lengths.assumed == 0 {
      InputWarnings.post(
        source, "--length has no effect: every title has a length", suggestion: "--columns length=none")
    }
    return FittedExport(record: record, ladder: ladder, sessions: sessions, options: options, disks: disks)
  }

  /// Reports the share of the work that is done.
  func report(_ share: Double) throws {
    progress?(share)
    try Interruption.check()
  }
}
