import AccessLogs
import CommandSupport
import Fitting
import Reporting
import Runs
import Studies
import TextFormats
import ViewingExports

/// `simrun fit LOG...`: from access logs or viewing data to a scenario.
enum FitVerb {
  static let verb = Verb(
    "fit", "Fit a scenario to access logs, a session export, daily plays or today's figures.",
    discussion: """
      Recognises the kind of file, and writes the scenario with titles.csv, sessions.csv, sites.csv and ladder.json. \
      Prints what was read, dropped and assumed, and charts it in fit.html. A run that is longer than the record \
      extends it. Live sessions become channels, with their audience curves in live-1.csv, live-2.csv and so on.

      A session export (CSV or JSON Lines) needs a time and a title; daily plays need a date, a title and a count. \
      Their roles for --columns are time, end_time, title, plays, watch, mean_watch, position, end_position, length, \
      bitrate, device, view, viewer, live, media, event, site and country. A suffix gives the unit, as in watch_ms.

      Access logs also give content.csv, and their metrics in measured/. For logs of up to a day, a run draws similar \
      sessions; --set viewers.sessions=sessions.csv replays the logged ones.

      Given a scenario with the key "today", it writes a copy that matches last month's viewing hours, traffic, peak and \
      hit ratio. It changes the sessions a day, the devices or access links, the daily curve and the popularity \
      exponent.
      """,
    operands: [
      Operand(
        "LOG",
        "Files of one kind, plain or compressed. A log's site name comes from the lines, or else from the file or folder. Or one scenario.",
        count: 0...10_000,
        completion: .file)
    ],
    options: [
      .value("output", "SCENARIO.json", short: "o", completion: .file, "The scenario to write."),
      ForceOption.folder, .flag("no-html", "No fit.html."),
      .value("jobs", "N", short: "j", "Threads for the runs of a scenario; all processors by default."),
    ] + LogsVerb.options + [
      LogsVerb.urlOption,
      .flag("public-paths", "Write the parts of URLs that look random, instead of their digests; they may be tokens."),
      .repeated("site", "NAME=LOG", "A log with the name of its site; several logs may share a site."),
      .repeated("disk", "NAME=SIZE", "Disk size of a site; estimated from hits and misses by default."),
      .value(
        "time-zone", "ZONE",
        "Time zone of the scenario's clock: a name such as Europe/Berlin, or an offset such as +02:00; UTC by default."),
      .choice(
        "date-order", ["auto", "dmy", "mdy"], "Order of day and month in viewing data with dates like 01/02/2026."),
      .choice(
        "rows", ["auto"] + ExportOptions.RowKind.allCases.map(\.rawValue),
        "What a row of viewing data is: a session, the plays of a period, or a running total; found from the values."),
      .value("length", "DURATION", "Length of the titles for which viewing data gives none."),
      .value("bitrate", "RATE", "Bit rate of all sessions, for viewing data without bit rates."),
      .value(
        "from", "DATE", "The first day to use, like 2026-01-31, on the scenario's clock; a time of day may follow."),
      .value("to", "DATE", "The last day to use, or the time at which the part ends."),
      .value("hours", "A:B", "Use only this part of the logs, in hours from their start."),
      .value(
        "foretell", "HOUR",
        "Back-test: keep the logged arrivals up to this hour, but predict their behaviour from the part in --hours."),
    ],
    examples: [
      Example("simrun fit service.json -o matched.json", "Calibrate a scenario to its figures under \"today\"."),
      Example("simrun fit views.csv.gz -o mine/service.json", "An export of player analytics."),
      Example(
        "simrun fit muc1.log.gz fra1.log.gz --disk muc1=30GB --disk fra1=110GB -o evening.json",
        "Two sites and their disks."),
      Example(
        "simrun fit muc1.log.gz --disk muc1=30GB --hours 0:4 --foretell 6 -o first.json",
        "Predict two hours from the first four."),
      Example(
        "simrun run evening.json --replications 10 --against measured",
        "Check a fitted scenario against the measurements."),
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    guard let output = invocation.text("output") else { throw invocation.missing("output") }
    var logs: [(site: String?, path: String)] = invocation.operands("LOG").map { (nil, $0) }
    for text in invocation.texts("site") {
      let (name, path) = try pair(text, "site", invocation)
      logs.append((name, path))
    }
    guard !logs.isEmpty else {
      throw invocation.error("LOG is missing", suggestion: "simrun fit access.log.gz -o evening.json")
    }
    if TodayFit.isScenario(logs[0].path) { return try match(logs.map(\.path), writing: output, invocation) }
    var study = FitStudy(logs: logs)
    study.logOptions = try LogsVerb.logOptions(invocation, hasColumns: false)
    study.columns = invocation.text("columns")
    study.writesPage = !invocation.flag("no-html")
    do { study.logOptions = try LogsVerb.logOptions(invocation) } catch { study.logColumnsError = error }
    study.exportOptions.dateOrder = ["dmy": .dayFirst, "mdy": .monthFirst][invocation.text("date-order") ?? ""]
    study.exportOptions.rows = invocation.text("rows").flatMap(ExportOptions.RowKind.init)
    study.exportOptions.lengthS = try invocation.quantity("length", .duration, in: 1_000_000_000...86_400_000_000_000)
      .map { Double($0) / 1e9 }
    study.exportOptions.kbps = try invocation.quantity("bitrate", .bitRate, in: 10_000...500_000_000).map {
      Double($0) / 1e3
    }
    study.summary = LogsVerb.showSummary
    study.patterns = try invocation.texts("url").map { try AddressPattern($0) }
    study.hasPublicPaths = invocation.flag("public-paths")
    for text in invocation.texts("disk") {
      let (name, size) = try pair(text, "disk", invocation)
      do throws(QuantityError) { study.disks.append((name, try Quantity.bytes(size))) } catch {
        throw invocation.error("disk", error.message, suggestion: error.suggestion)
      }
    }
    if let text = invocation.text("time-zone") {
      guard let zone = LocalTime(text) else {
        throw invocation.error(
          "time-zone", "'\(text)' is neither an offset nor a zone that this machine knows",
          suggestion: "--time-zone +02:00, or --time-zone Europe/Berlin with the package tzdata")
      }
      study.timeZone = zone
    }
    study.from = try date("from", invocation)
    study.to = try date("to", invocation)
    if let from = study.from, let to = study.to, from >= to { throw invocation.error("to", "it is before --from") }
    if let text = invocation.text("hours") {
      guard study.from == nil, study.to == nil else {
        throw invocation.error("hours", "cannot be combined with --from or --to")
      }
      let sides = text.split(separator: ":", omittingEmptySubsequences: false).map { Double($0) }
      guard sides.count == 2, let first = sides[0], let last = sides[1], first >= 0, first < last else {
        throw invocation.error("hours", "'\(text)' is not a range of hours", suggestion: "--hours 0:4")
      }
      study.hours = first...last
    }
    if let hour = try invocation.number("foretell", in: 0...1e6) {
      guard let hours = study.hours, hour > hours.upperBound else {
        throw invocation.error(
          "foretell", "it must be after the end of --hours", suggestion: "--hours 0:4 --foretell 6")
      }
      study.foretellUntil = hour
    }
    let findings = try ProgressLine.showing("fitting") { progress in
      study.progress = progress
      return try study.run(
        writing: output, version: Simrun.version, arguments: Array(CommandLine.arguments.dropFirst()))
    }
    let fitted = Screen.terminalWidth().map { FitStudy.text(of: findings, width: $0) }
    printText(fitted ?? findings.map { $0 + "\n" }.joined(), terminator: "")
    return .success
  }

  /// Matches a scenario to its `today`.
  private static func match(_ paths: [String], writing output: String, _ invocation: Invocation) throws -> ExitStatus {
    guard paths.count == 1 else {
      throw invocation.error("\(paths[0]) is a scenario, which is fitted without other files")
    }
    let shared = ["output", "force", "no-html", "jobs"]
    if let option = verb.options.map(\.name).first(where: { !shared.contains($0) && invocation.isGiven($0) }) {
      throw invocation.error(option, "it applies to logs and exports, and \(paths[0]) is a scenario")
    }
    let scheduler = RunScheduler(jobs: try ScenarioOptions.jobs(invocation), isQuiet: false)
    let fit = try TodayFit(path: paths[0], writing: output, on: scheduler) {
      complain(SummaryOption.wrapped("simrun: \($0)"))
    }
    printText(fit.screen().text, terminator: "")
    return .success
  }

  /// Seconds since 1970 on the local clock; a date without a time ends at the next midnight if it is that of `--to`.
  private static func date(_ option: String, _ invocation: Invocation) throws -> Double? {
    guard let text = invocation.text(option) else { return nil }
    guard text.wholeMatch(of: /\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d)?)?/) != nil,
      case .time(let microseconds) = Array(text.utf8).withUnsafeBytes({ DateText.read($0) })
    else {
      throw invocation.error(
        option, "'\(text)' is not a date", suggestion: "--\(option) 2026-01-31, or 2026-01-31T18:00")
    }
    return Double(microseconds) / 1e6 + (option == "to" && !text.contains(":") ? 86_400 : 0)
  }

  private static func pair(_ text: String, _ option: String, _ invocation: Invocation) throws -> (String, String) {
    let sides = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    if sides.count == 2, !sides[0].isEmpty, !sides[1].isEmpty { return (sides[0], sides[1]) }
    throw invocation.error(option, "'\(text)' should be NAME=\(option == "site" ? "LOG" : "SIZE")")
  }
}
