import Advice
import FitMeasures
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import TextFormats

/// Compares a cache run of a fitted scenario with the totals of its source.
struct FitCheck {
  /// `nil` if there was no run.
  private(set) var table: MarkedTable?
  /// Why there was none, or what the table leaves out.
  private(set) var remark: String?
  private(set) var warning: String?
  /// The byte hit ratio on the days that a comparison adds to the record.
  private(set) var laterHitRatio: Double?

  private static let tolerance = 0.1
  /// More sessions are thinned to save time, and fewer are multiplied if some are live, and so drawn at random.
  private static let simulatedSessions = 10_000.0...100_000
  /// A live audience is thinned to so many viewing hours, as long as it keeps so many viewers at its peak.
  private static let mostLiveHours = 600_000.0
  private static let leastLivePeak = 2_000.0

  /// - Parameter path: that of the scenario, beside its tables.
  /// - Throws: `InputError` if the scenario is invalid.
  init(_ scenario: JSONValue, at path: String, against totals: FileTotals, hits: LoggedHits?) throws {
    let inputs = InputCache()
    let written = try Self.validated(scenario, at: path, inputs: inputs)
    guard !totals.figures.isEmpty else {
      remark = "not possible: the file has no watch times"
      return
    }
    let (hasLive, sessions, range) = (scenario["live"] != nil, max(1, totals.sessions), Self.simulatedSessions)
    let isSampled = sessions > range.upperBound && scenario["viewers"]?["memberships"] != 0
    let filePeak = totals.figures.first { $0.kind == .peakViewers }?.value ?? 0
    var liveFactor =
      filePeak > range.lowerBound ? range.lowerBound / filePeak : (range.lowerBound / sessions).rounded(.up)
    if filePeak > 0, let hours = totals.figures.first(where: { $0.kind == .hours })?.value {
      let affordable = max(Self.mostLiveHours / hours, Self.leastLivePeak / filePeak)
      liveFactor = min(liveFactor, affordable > 1 ? affordable.rounded(.up) : affordable)
    }
    let factor = isSampled ? range.upperBound / sessions : hasLive ? max(1e-4, liveFactor) : 1
    // The highest of many sampled peaks would be too high, so the day of the file's peak is replayed in more detail.
    let day = max(0, (totals.peakS / 86_400 - 0.5).rounded(.down)) * 86_400..<min(totals.lengthS, totals.peakS + 3_600)
    let replaysDay = isSampled && totals.lengthS > 86_400
    let peakFactor = replaysDay ? min(1, factor * totals.lengthS / (day.upperBound - day.lowerBound)) : factor
    let usage: Usage
    let peak: Usage
    var hitRatio: Double?
    var laterDays: Int?
    do {
      usage = try Self.run(
        scenario, at: path, in: 0..<totals.lengthS, week: totals.week ?? 0, audience: factor, inputs: inputs)
      peak = replaysDay ? try Self.run(scenario, at: path, in: day, audience: peakFactor, inputs: inputs) : usage
      if let hits {
        let caches = ScenarioOverride(path: "fidelity", value: "caches", origin: "the check")
        hitRatio = try Self.quietly { try LoggedHits.simulated(written.with([caches])) }
        laterDays = hits.warmRatio == nil ? nil : LoggedHits.comparedDays(of: written)
        laterHitRatio = try laterDays.flatMap { days in
          try Self.quietly { try LoggedHits.simulated(written.with(ScenarioOverride.cacheRun(days: days))) }
        }
      }
    } catch {
      try Interruption.check()
      remark = "not possible: " + Self.text(of: error, beside: path)
      return
    }
    func simulated(_ kind: StatedFigure.Kind) -> Double? {
      if kind == .byteHitRatio { return hitRatio }
      return kind == .hours || kind == .traffic
        ? kind.value(in: usage).map { $0 / factor } : kind.value(in: peak).map { $0 / peakFactor }
    }
    let choosesRungs = totals.choosesRungs && scenario["viewers"]?["memberships"] != 0
    let atPeak = max(1, max(filePeak, peak.peakViewers / peakFactor) * min(1, peakFactor))
    var figures = totals.figures.map { kind, value in
      // Totals vary by chance with the number of sessions, and a peak with the viewers at that time.
      let chance =
        kind == .hours || kind == .traffic ? 1 / sessions.squareRoot() : 3 / atPeak.squareRoot()
      let unwatched = simulated(kind) ?? 0 > value ? totals.unwatchedShare : 0
      return StatedFigure(kind, value, tolerance: value * (max(Self.tolerance, chance) + unwatched))
    }
    if let hits { figures.append(StatedFigure(.byteHitRatio, hits.ratio, tolerance: hits.tolerance)) }
    let verdict = MeasuredVerdict(stated: figures, simulated: simulated)
    table = verdict.table(calling: "in the file")
    let remarks: [String] = [
      laterHitRatio.map {
        "byte hit ratio \(DisplayNumber.percent($0)) when extended to \(laterDays ?? 0) days, as in a comparison"
      },
      totals.week.map { "in week \($0 + 1), which has the peak" },
      totals.dropped.map { "without \($0)" },
      totals.unwatchedShare > 0.05 ? "a run also counts what is buffered and never watched" : nil,
      factor < 0.5 ? "simulated with a sample of the viewers" : nil,
    ].compactMap(\.self)
    remark = remarks.isEmpty ? nil : remarks.joined(separator: "; ")
    guard verdict.hasDifferences else { return }
    var cause = totals.cause
    if verdict.differs(.byteHitRatio), !verdict.differs(.traffic) {
      cause = "its caches are not like the logged ones (--disk, cdn.edge.policy)"
      if let hits, hits.sharesTokens, hitRatio ?? 1 < hits.ratio {
        cause =
          "viewers share tokens for a while, and simulated ones do not; a key without tokens saves less than predicted"
      }
    } else if !verdict.differs(.hours), !verdict.differs(.traffic) {
      cause = hasLive ? "a live crowd is spread out, or has another bit rate" : "sessions fetch at another pace"
    } else if choosesRungs, 0..<0.5 ~= verdict.row(.traffic)?.relativeDifference ?? -1 {
      cause =
        "its players reach higher rungs or buffer more than the logged ones (player.abr, player.buffer, viewers.access)"
    } else if verdict.row(.hours) != nil, !verdict.differs(.hours) {
      cause = "the ladder does not give the viewers their bit rates (ladder.json, viewers.devices)"
    }
    warning = "the fitted scenario differs from its source (\(verdict.differences)), probably because \(cause)"
  }

  /// Loads the scenario as `simrun validate` does.
  private static func validated(_ scenario: JSONValue, at path: String, inputs: InputCache) throws -> ScenarioFile {
    do {
      return try quietly {
        try ScenarioFile(JSONText(parsing: scenario.text(), source: path), overrides: [], inputs: inputs)
      }
    } catch let error as InputError {
      throw InputError(
        InputPlace(source: "fit"),
        "the scenario would be invalid, so it was not written: \(text(of: error, beside: path))",
        suggestion: "check how the input is read (simrun logs, --url, --columns), or fit a part with --from and --to")
    }
  }

  /// The first line of an error, without the hidden folder in which the files are prepared.
  private static func text(of error: any Error, beside path: String) -> String {
    let line = String("\(error)".prefix { $0 != "\n" })
    return line.replacing(ScenarioFile.path(of: "", beside: path), with: "").shortened(to: 300)
  }

  /// Runs without warnings about input, and without marking the new tables as inputs.
  private static func quietly<Value>(_ body: () throws -> Value) throws -> Value {
    try InputWarnings.handling(with: { _ in }) { try OpenedFiles.ignoring { Result(catching: body) }.get() }
  }

  /// Replays the record from the start of one of its days, without headers.
  private static func run(
    _ fitted: JSONValue, at path: String, in period: Range<Double>, week: Int = 0, audience factor: Double,
    inputs: InputCache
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
    return try quietly {
      let document = try JSONText(parsing: scenario.text(), source: path)
      let file = try ScenarioFile(document, overrides: [audience], inputs: inputs)
      return try RunScheduler(jobs: 1).usage(of: file.changed { $0.skipInAudienceTables(weeks: week) })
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
