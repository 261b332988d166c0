import Advice
import Platform
import Reporting
import Runs
import ScenarioFiles
import TextFormats

/// Compares a cache run of a fitted scenario with the totals of its source.
struct FitCheck {
  /// `nil` if there was no run.
  private(set) var table: MarkedTable?
  /// Why there was none, or what the table leaves out.
  private(set) var remark: String?
  private(set) var warning: String?

  private static let tolerance = 0.1
  /// More sessions are thinned to save time, and fewer are multiplied if some are live, and so drawn at random.
  private static let simulatedSessions = 10_000.0...100_000

  /// - Parameter path: that of the scenario, beside its tables.
  init(_ scenario: JSONValue, at path: String, against totals: FileTotals) throws {
    guard !totals.figures.isEmpty else {
      remark = "not possible: the file has no watch times"
      return
    }
    let (hasLive, sessions, range) = (scenario["live"] != nil, max(1, totals.sessions), Self.simulatedSessions)
    let isSampled = sessions > range.upperBound && scenario["viewers"]?["memberships"] != 0
    let filePeak = totals.figures.first { $0.kind == .peakViewers }?.value ?? 0
    let liveFactor =
      filePeak > range.lowerBound ? range.lowerBound / filePeak : (range.lowerBound / sessions).rounded(.up)
    let factor = isSampled ? range.upperBound / sessions : hasLive ? max(1e-4, liveFactor) : 1
    // The highest of many sampled peaks would be too high, so the day of the file's peak is replayed in more detail.
    let day = max(0, (totals.peakS / 86_400 - 0.5).rounded(.down)) * 86_400..<min(totals.lengthS, totals.peakS + 3_600)
    let replaysDay = isSampled && totals.lengthS > 86_400
    let peakFactor = replaysDay ? min(1, factor * totals.lengthS / (day.upperBound - day.lowerBound)) : factor
    let usage: Usage
    let peak: Usage
    do {
      let inputs = InputCache()
      usage = try Self.run(scenario, at: path, in: 0..<totals.lengthS, audience: factor, inputs: inputs)
      peak = replaysDay ? try Self.run(scenario, at: path, in: day, audience: peakFactor, inputs: inputs) : usage
    } catch {
      try Interruption.check()
      remark =
        "not possible: "
        + "\(error)".replacing(path.dropLast(path.reversed().prefix { $0 != "/" }.count), with: "").shortened(to: 300)
      return
    }
    func simulated(_ kind: StatedFigure.Kind) -> Double? {
      kind == .hours || kind == .traffic
        ? kind.value(in: usage).map { $0 / factor } : kind.value(in: peak).map { $0 / peakFactor }
    }
    let choosesRungs = totals.choosesRungs && scenario["viewers"]?["memberships"] != 0
    let atPeak = max(1, max(filePeak, peak.peakViewers / peakFactor) * min(1, peakFactor))
    let figures = totals.figures.map { kind, value in
      let chance =
        kind == .hours || kind == .traffic ? 1 / sessions.squareRoot() : 3 / atPeak.squareRoot()
      let unwatched = simulated(kind) ?? 0 > value ? totals.unwatchedShare : 0
      return StatedFigure(kind, value, tolerance: value * (max(Self.tolerance, chance) + unwatched))
    }
    let verdict = MeasuredVerdict(stated: figures, simulated: simulated)
    table = verdict.table(calling: "in the file")
    let remarks = [
      totals.dropped.map { "without \($0)" },
      totals.unwatchedShare > 0.05 ? "a run also counts what is buffered and never watched" : nil,
      factor < 0.5 ? "simulated with a sample of the viewers" : nil,
    ].compactMap(\.self)
    remark = remarks.isEmpty ? nil : remarks.joined(separator: "; ")
    guard verdict.hasDifferences else { return }
    var cause = totals.cause
    if !verdict.differs(.hours), !verdict.differs(.traffic) {
      cause = hasLive ? "a live crowd is spread out, or has another bit rate" : "sessions fetch at another pace"
    } else if choosesRungs, 0..<0.5 ~= verdict.row(.traffic)?.relativeDifference ?? -1 {
      cause =
        "its players reach higher rungs or buffer more than the logged ones (player.abr, player.buffer, viewers.access)"
    } else if verdict.row(.hours) != nil, !verdict.differs(.hours) {
      cause = "the ladder does not give the viewers their bit rates (ladder.json, viewers.devices)"
    }
    warning = "the fitted scenario differs from its source (\(verdict.differences)), probably because \(cause)"
  }

  /// Replays the record from the start of one of its days, without headers.
  private static func run(
    _ fitted: JSONValue, at path: String, in period: Range<Double>, audience factor: Double, inputs: InputCache
  ) throws
    -> Usage
  {
    var scenario = fitted
    scenario["fidelity"] = "caches"
    scenario["warmup"] = "0s"
    scenario["duration"] = FittedRecord.duration(period.upperBound - period.lowerBound)
    scenario["viewers"]?["record"]?["skip_days"] = .integer(Int64(period.lowerBound / 86_400))
    scenario["network"] = ["tcp": ["header_bytes": 0]]
    scenario["output"] = ["interval": "1d"]
    scenario["cdn"] = ["edge": ["sites": fitted["cdn"]?["edge"]?["sites"] ?? 1, "prefill": "empty"]]
    scenario["viewers"]?["sessions"] = fitted["viewers"]?["like"] ?? fitted["viewers"]?["sessions"]
    scenario["viewers"]?["like"] = nil
    let written = fitted["viewers"]?["record"]?["audience"].flatMap { Double($0.plainText) } ?? 1
    let audience = ScenarioOverride(path: "viewers.record.audience", value: "\(written * factor)", origin: "the check")
    return try InputWarnings.handling(with: { _ in }) {
      try OpenedFiles.ignoring {
        Result {
          let document = try JSONText(parsing: scenario.text(), source: path)
          return try RunScheduler(jobs: 1).usage(of: ScenarioFile(document, overrides: [audience], inputs: inputs))
        }
      }.get()
    }
  }

  /// For the terminal: a line for each figure.
  var lines: [String] {
    let rows = (table?.rows ?? []).map { $0.map(\.text) }
    let widths = (0..<3).map { column in rows.map(\.[column].count).max() ?? 0 }
    let figures = rows.map { row in
      let pads = (0..<3).map { String(repeating: " ", count: widths[$0] - row[$0].count) }
      return "\(row[0])\(pads[0])  \(pads[1])\(row[1]) in the file, \(pads[2])\(row[2]) simulated (\(row[3]))"
    }
    return FitPage.labelled("check", figures + (remark?.split(separator: "; ").map(String.init) ?? []))
  }
}
