import Reporting
import ScenarioFiles
import TextFormats
import ViewingExports

/// What `fit` made of an export, on one screen, for its owner to check against their dashboard.
struct ExportStatement {
  private let fitted: FittedExport
  private let record: ExportRecord
  private let sessions: ExportSessions

  private static let width = 100
  private static let labelWidth = FitPage.labelWidth

  init(_ fitted: FittedExport) {
    self.fitted = fitted
    record = fitted.record
    sessions = fitted.sessions
  }

  var lines: [String] {
    let reasons = RowLedger.Reason.allCases.filter { record.ledger[$0].rows > 0 }
    let columns = record.columnSummaries
    let sections: [(label: String, lines: [String])] = [
      ("read", [reading]),
      (
        "columns",
        columns.prefix(2).flatMap(Self.wrapped) + (columns.count > 2 ? ["and \(columns.count - 2) more layouts"] : [])
      ),
      ("not used", Self.wrapped(record.unusedNumbers.withoutRepeats)),
      ("period", period), ("plays", [plays]), ("hours", [hours]), ("titles", [titles]), ("most played", mostPlayed),
      ("busiest", busiest), ("live", fitted.live?.findings ?? []),
      ("month", [fitted.live?.month ?? FittedLive.monthOnDemand]), ("sites", sites),
      ("ladder", [fitted.ladder.kbps.map { NumberText.shortest($0) }.joined(separator: ", ") + " kbit/s"]),
      ("dropped", reasons.filter(\.dropsRow).map(line)), ("changed", reasons.filter { !$0.dropsRow }.map(line)),
      ("assumed", assumptions),
    ]
    return sections.flatMap { label, lines in
      lines.enumerated().map {
        Self.padded($0 == 0 ? label : "", to: Self.labelWidth) + Self.cut($1, to: Self.width - Self.labelWidth)
      }
    }
  }

  // MARK: - Totals

  private var reading: String {
    let files = record.ledger.sources.count
    let unit = record.period.isMonthly ? "month" : [3_600: "hour", 86_400: "day", 604_800: "week"][record.period.stepS]
    let kind =
      switch record.rowKind {
      case .sessions: record.hasEndTimes ? "sessions, each with the time of its end" : "sessions"
      case .counts: "\(record.sumsWatchTime ? "watch time" : "plays") by title and \(unit ?? "period")"
      case .totals: "running totals, of which the increases are taken (--rows)"
      }
    return Self.counted(record.rowCount, "row") + (files > 1 ? " in \(files) files" : "")
      + (record.vendor.map { " of \($0)" } ?? "") + ": \(kind)"
  }

  private var period: [String] {
    let period = record.period
    let hours = DisplayNumber.significant(period.zoneS / 3_600)
    let zone = period.zoneS == 0 ? "UTC" : "UTC\(period.zoneS > 0 ? "+" : "")\(hours)"
    let cut = period.cutFrom.map { "cut to its last part: the data begins on \($0), and a run has 365 days (--to)" }
    return ["\(period.dates), \(fitted.keys.days)" + (period.isConverted ? ", in \(zone) (--time-zone)" : "")]
      + [cut].compactMap(\.self)
  }

  private var plays: String {
    Self.whole(sessions.audience > 1 ? record.plays : Double(sessions.count))
      + (record.viewers.map { ", by \($0 > 4_000 ? "about " : "")\(Self.counted($0, "viewer"))" } ?? "")
      + (record.sumsWatchTime ? ", estimated from the watch time" : "")
  }

  private var hours: String {
    let mean = sessions.watchedS / Double(sessions.count)
    let each =
      mean < 120
      ? "\(DisplayNumber.significant(mean, digits: 3)) s" : "\(DisplayNumber.significant(mean / 60, digits: 3)) min"
    return "\(Self.hours(sessions.watchedS * sessions.audience)), or \(each) a play"
      + (sessions.assumedWatchTimes == sessions.count ? ", assumed" : "")
  }

  private var titles: String { Self.whole(Double(fitted.titles.count)) }

  private var mostPlayed: [String] {
    let rows = fitted.titles.prefix(5).map { title in
      let label = record.titleLabels[title]
      let name = label.isEmpty ? record.titleNames[title] : "\(Self.cut(label, to: 30)) (\(record.titleNames[title]))"
      let use = sessions.titles[title]
      return [
        Self.cut(name, to: 48), Self.whole(Double(use.sessions) * sessions.audience),
        Self.hours(use.watchedS * sessions.audience),
      ]
    }
    let widths = (0..<3).map { column in rows.map(\.[column].count).max() ?? 0 }
    return rows.map { row in
      let cells = [1, 2].map { String(repeating: " ", count: widths[$0] - row[$0].count) + row[$0] }
      return "\(Self.padded(row[0], to: widths[0]))  \(cells[0]) \(row[1] == "1" ? "play " : "plays")  \(cells[1]) h"
    }
  }

  private var busiest: [String] {
    guard record.period.stepS <= 86_400 else { return [] }
    let time = record.period.localTime(after: sessions.busiest.startS)
    let plays = Self.counted(sessions.busiest.sessions * Int(sessions.audience), "play")
    return [
      record.period.stepS == 86_400
        ? "the day \(time.prefix(10)), with \(plays)" : "the hour from \(time), with \(plays)"
    ]
  }

  private var sites: [String] {
    let all = fitted.sites
    let shares = all.prefix(5).map { site in
      let share = Double(sessions.sites[site].sessions) / Double(sessions.count)
      return "\(Self.cut(record.sites.names[site], to: 24)) \(Self.percent(share))"
    }
    return Self.wrapped(shares + (all.count > 5 ? ["and \(all.count - 5) more"] : []))
  }

  // MARK: - Rows

  private func line(_ reason: RowLedger.Reason) -> String {
    let entry = record.ledger[reason]
    let text = "\(Self.counted(entry.rows, "row")): \(words(reason))"
    guard let place = record.ledger.firstPlace(reason), let line = place.line else { return text }
    let file = record.ledger.sources.count > 1 ? "\(place.source.split(separator: "/").last ?? ""):" : "line "
    let whole = "\(text) (\(entry.rows > 1 ? "first " : "")at \(file)\(line))"
    return whole.count <= Self.width - Self.labelWidth ? whole : text
  }

  private func words(_ reason: RowLedger.Reason) -> String {
    let entry = record.ledger[reason]
    func share(_ part: Double, besides rest: Double) -> String { Self.percent(part / (part + rest)) }
    let plays = record.sumsWatchTime ? "" : ", \(share(entry.plays, besides: record.plays)) of the plays"
    switch reason {
    case .repeated: return "repeats or snapshots of a view, which counts once"
    case .overlap: return "also in an overlapping file"
    case .repeatedCount: return "repeats of a title and time, which count once"
    case .total: return "totals of other rows"
    case .firstTotal: return "first readings of running totals, with earlier plays"
    case .otherEvent: return "other events than the start of a play"
    case .neverPlayed: return "views that never played"
    case .otherMedia: return "music and other media without video"
    case .live:
      return "live\(plays)"
        + (entry.watchedS > 0 ? " and \(share(entry.watchedS, besides: record.watchedS)) of the hours" : "")
    case .noTitle:
      let example = record.firstTitle(reason)
      return "no title" + (example.isEmpty ? "" : ", as in '\(example)'") + plays
    case .noTime: return "no time"
    case .noCount: return record.sumsWatchTime ? "no watch time" : "no number of plays"
    case .strayDate: return "dates far from all others"
    case .outsidePeriod: return "outside the period"
    case .impossibleWatch: return "impossible watch times, replaced by the title's mean"
    case .stuckWatch:
      return "stuck watch times of \(Self.hours(entry.watchedS)) h, replaced by the title's mean"
    case .longerThanTitle: return "watch times longer than the title, cut to its end"
    case .wrongLength: return "another length than most rows of the title have"
    case .startFromEnd: return "resumed, at the end position less the watch time"
    case .startFromEarlierView: return "resumed where the viewer's earlier view ended"
    case .roundedID: return "rounded ids of views or viewers, which are left out"
    case .roundedTitle: return "rounded ids of titles, which are taken as they are"
    }
  }

  private var assumptions: [String] {
    let lengths = record.lengths
    let replaced = record.ledger[.impossibleWatch].plays + record.ledger[.stuckWatch].plays
    let unknown = Int(Double(sessions.assumedWatchTimes) * sessions.audience - replaced)
    let hasWatchTimes = sessions.assumedWatchTimes < sessions.count
    let knowsPositions = record.has(.position) || record.has(.endPosition) || record.viewers != nil && hasWatchTimes
    let all: [(applies: Bool, text: String)] = [
      (
        sessions.audience > 1,
        "one play in \(Int(sessions.audience)) is written; viewers.record.audience restores the rest"
      ),
      (record.period.stepS > 86_400, "the plays of a row are spread evenly over its days"),
      (record.period.stepS >= 86_400, "the times of day, with a peak at 21:00"),
      (record.period.lengthS < 86_400, "the rest of the day, with a peak at 21:00 (--time-zone)"),
      (
        record.period.lengthS < 3 * 86_400,
        "how popularity changes in longer runs, because the recording has under three days"
      ),
      (3 * 86_400..<7 * 86_400 ~= record.period.lengthS, "equal weekdays, because the recording is under a week"),
      (
        lengths.estimated > 0,
        "the lengths of \(Self.counted(lengths.estimated, "title")), from their watch times (--length)"
      ),
      (
        lengths.assumed > 0,
        "a length of \(NumberText.shortest(lengths.assumedS)) s for \(Self.counted(lengths.assumed, "title")) (--length)"
      ),
      (record.watchesUntilEnd, "every session plays from its start time to its end time, without a pause"),
      (!hasWatchTimes, "the watch times: half of the title on average"),
      (hasWatchTimes && unknown > 0, "the title's mean watch time for \(Self.counted(unknown, "play")) without one"),
      (!knowsPositions, "every play starts at the beginning; resumed ones would lower the hit ratio"),
      (
        !fitted.ladder.isMeasured && fitted.options.kbps == nil,
        "the ladder and the access links (--bitrate)" + (record.hasPhones ? "; phones stop at 3000 kbit/s" : "")
      ),
      (
        record.has(.country) && record.sites.merged == 0,
        "one site for each country; --columns country=none makes one for all"
      ),
      (
        record.sites.merged > 0,
        "\(record.sites.merged) small countries share the site '\(ExportSites.otherName)'; --columns site=COLUMN keeps each"
      ),
      (
        fitted.assumesDisk,
        "a disk of \(fitted.disk) at each site, for 15 % of the played files (--disk, cdn.edge.disk)"
      ),
      (true, "segments of 4 s, a buffer of 20 s, ample links and prices (cdn.prices, cdn.providers)"),
    ]
    return (record.isAllLive ? Array(all.suffix(1)) : all).filter(\.applies).map(\.text)
  }

  // MARK: - Text

  /// With commas from 10,000 on.
  private static func whole(_ number: Double) -> String {
    DisplayNumber.grouped(number).replacing("\u{202F}", with: number < 9_999.5 ? "" : ",")
  }

  private static func counted(_ count: Int, _ noun: String) -> String {
    "\(whole(Double(count))) \(noun)\(count == 1 ? "" : "s")"
  }

  private static func hours(_ seconds: Double) -> String {
    seconds < 36_000 ? DisplayNumber.significant(seconds / 3_600, digits: 2) : whole(seconds / 3_600)
  }

  private static func percent(_ share: Double) -> String {
    DisplayNumber.percent(share, digits: share < 0.1 ? 2 : 3)
  }

  private static func padded(_ text: String, to width: Int) -> String {
    text + String(repeating: " ", count: max(0, width - text.count))
  }

  /// Makes control characters visible, and then shortens the text.
  private static func cut(_ text: String, to width: Int) -> String {
    let visible = text.shortened(to: 4 * width)
    return visible.count <= width ? visible : visible.prefix(width - 3) + "..."
  }

  /// A list in as few lines as it needs.
  private static func wrapped(_ items: [String]) -> [String] {
    var lines: [String] = []
    for item in items {
      guard let last = lines.last else {
        lines.append(item)
        continue
      }
      let fits = last.count + item.count + 3 <= width - labelWidth
      lines[lines.count - 1] = fits ? "\(last), \(item)" : last + ","
      if !fits { lines.append(item) }
    }
    return lines
  }
}
