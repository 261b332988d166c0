import CommandSupport
import PlayerModel
import Reporting

/// `play` on a terminal: a verdict, and the main figures of the report's row.
struct PlaySummary {
  private let cells: [String: String]

  private init(columns: [String], row: [String]) { cells = Dictionary(uniqueKeysWithValues: zip(columns, row)) }

  /// One session in any profile.
  ///
  /// - Parameter folder: that of the page, if one was written.
  static func screen(of report: PlayReport, title: PlayTitle, options: PlayOptions, folder: String?) -> Screen {
    var screen = screen(of: report, title: title, options: options)
    if let folder {
      screen.location(folder, hasPage: true)
    } else if options.profile == .platform {
      screen.paragraph("--out DIR draws the session on a page.")
    }
    return screen
  }

  private static func screen(of report: PlayReport, title: PlayTitle, options: PlayOptions) -> Screen {
    let summary = PlaySummary(columns: report.columns, row: report.row)
    let player = options.abr.label + (report.failure.map { " failed with a fatal error, because \($0)" } ?? "")
    if let quality = report.quality, quality.startup == nil {
      return screen("\(player): playback did not start", facts: summary.details)
    }
    var facts = [summary.bitRate(measuredShare: report.measuredShare)] + summary.details
    if !title.shortRenditions.isEmpty {
      let renditions = TerminalSummary.count(title.shortRenditions.count, "rendition")
      facts.insert(Fact("Broken title", "\(renditions) ended early, so a real player may fail"), at: 0)
    }
    return screen("\(player): \(summary.playback)", facts: facts)
  }

  /// A preset beside the log of a real player.
  static func screen(of report: AgainstReport) -> Screen {
    let summary = PlaySummary(columns: report.columns, row: report.row)
    let figures = [
      ("Start-up", "startup_s", "s"), ("Declared bit rate", "mean_kbps", "kbit/s"), ("Switches", "switches", ""),
      ("Stalls", "stalls", ""), ("Downloaded", "received_bytes", "B"), ("Median latency", "latency_median_s", "s"),
    ]
    var facts = figures.compactMap { label, column, unit -> Fact? in
      guard let simulated = summary.amount(column, unit), let real = summary.amount("real_" + column, unit) else {
        return nil
      }
      return Fact(label, "\(simulated) simulated, \(real) real")
    }
    if let same = summary.amount("same_rung") {
      facts.insert(Fact("Same rung", "\(same) of \(summary.count("segments", "segment"))"), at: 0)
    }
    let decisions = "\(summary.amount("decisions_right") ?? "0") of \(summary.count("decisions", "decision"))"
    return screen("\(summary.cells["abr"] ?? "") predicts \(decisions) of the real player", facts: facts)
  }

  private static func screen(_ verdict: String, facts: [Fact]) -> Screen {
    var screen = Screen()
    screen.paragraph(verdict, hanging: 2)
    screen.facts(facts, indent: 2)
    screen.gap()
    screen.paragraph("--format csv prints all figures, and --segments FILE writes every request.")
    return screen
  }

  /// The start-up and the stalls, whose columns differ by profile.
  private var playback: String {
    let startup = amount("startup_s", "s") ?? amount("startup_ms", "ms") ?? ""
    let length = amount("play_s", "s").map { " \($0)" } ?? ""
    let stalls = Int(number("rebuffer_count") ?? number("rebuffer_events") ?? 0)
    let start = "started after \(startup) and played\(length)"
    // Sabre counts a rounding error as a stall.
    let isRoundingError = number("rebuffer_ms").map { $0 < 1e-3 } ?? false
    guard stalls > 0, !isRoundingError else { return "\(start) without a stall" }
    let stalled = amount("rebuffer_s", "s") ?? amount("rebuffer_ms", "ms") ?? amount("rebuffer_s_skip_first", "s")
    return "\(start) with \(TerminalSummary.count(stalls, "stall")), \(stalled ?? "") in total"
  }

  private func bitRate(measuredShare: Double?) -> Fact {
    let kbps = number("mean_bitrate_kbps") ?? 0
    let declared = DisplayNumber.amount(kbps, "kbit/s")
    guard let measuredShare else { return Fact("Bit rate", "\(declared) as declared") }
    guard abs(measuredShare - 1) > 0.05 else { return Fact("Bit rate", declared) }
    let kind = measuredShare < 1 ? "a declared peak" : "declared"
    let measured = DisplayNumber.amount(kbps * measuredShare, "kbit/s")
    return Fact("Bit rate", "\(declared) is \(kind); the played renditions average \(measured)")
  }

  /// The further figures that this kind of session has.
  private var details: [Fact] {
    let texts: [(String, String?)] = [
      ("Switches", amount("switches")),
      ("Latency", amount("latency_median_s", "s").map { "\($0) behind the live edge (median)" }),
      ("Wait after seek", number("seek_wait_s") == 0 ? nil : amount("seek_wait_s", "s")),
      ("MOS", amount("mos").map { "\($0) of 5" }),
      ("Downloaded", amount("received_bytes", "B").map { "\($0) in \(count("requests", "request"))" }),
      ("Abandoned", (number("abandoned") ?? 0) > 0 ? count("abandoned", "request") : nil),
    ]
    return texts.compactMap { label, text in text.map { Fact(label, $0) } }
  }

  private func number(_ column: String) -> Double? { cells[column].flatMap { Double($0) } }

  private func amount(_ column: String, _ unit: String = "") -> String? {
    number(column).map { DisplayNumber.amount($0, unit) }
  }

  private func count(_ column: String, _ noun: String) -> String {
    TerminalSummary.count(Int(number(column) ?? 0), noun)
  }
}
