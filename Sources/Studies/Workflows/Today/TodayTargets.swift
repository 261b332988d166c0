import Advice
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Which figure of `today` decides which setting, and why some figures cannot be met.
struct TodayTargets {
  typealias Kind = StatedFigure.Kind

  private let file: ScenarioFile
  let values: [Kind: Double]
  /// Whether `ofSessions` decides the live audiences, because nobody watches on demand.
  let scalesLive: Bool
  /// The figures that decide the sessions a day, the bit rate, the daily curve and the exponent.
  let ofSessions: Kind?
  let ofBitRate: Kind?
  let ofPeak: Kind?
  let ofExponent: Kind?

  var currency: Currency { Currency(of: file.scenario) }
  var solved: [Kind] { [ofSessions, ofBitRate, ofPeak, ofExponent].compactMap(\.self) }

  /// - Throws: `InputError` if nothing is stated, or arithmetic shows that the figures contradict each other.
  init(_ file: ScenarioFile) throws {
    let (scenario, today) = (file.scenario, file.scenario.today ?? TodaySettings())
    let all: [Kind: Double?] = [
      .hours: today.viewingHours, .traffic: today.trafficBytes, .peakTraffic: today.peakBitsPerSecond.map { $0 / 1e9 },
      .peakViewers: today.peakViewers, .byteHitRatio: today.byteHitRatio, .bill: today.bill,
    ]
    let values = all.compactMapValues { $0 }
    func first(_ kinds: Kind?..., if isFree: Bool) -> Kind? {
      isFree ? kinds.compactMap(\.self).first { values[$0] != nil } : nil
    }
    scalesLive = scenario.hasLiveViewers && !scenario.has(.onDemand)
    let hasFreeAudience = scalesLive || scenario.has(.drawnViewers)
    let peak = first(.peakTraffic, .peakViewers, if: hasFreeAudience)
    (self.file, self.values) = (file, values)
    ofSessions = first(.hours, .traffic, peak, if: hasFreeAudience)
    ofBitRate = first(.traffic, if: ofSessions != .traffic && scenario.viewers.recording == nil)
    ofPeak = ofSessions == peak || scalesLive ? nil : peak
    ofExponent = first(.byteHitRatio, if: scenario.hasZipfPopularity)
    let place = InputPlace(source: file.path, path: "today")
    guard scenario.kind == .platform else { throw InputError(place, "a cluster has no viewers to calibrate") }
    guard !values.isEmpty else {
      throw InputError(
        place, "the scenario states no figures to calibrate to",
        suggestion: #"add "today": {"traffic": "7200TB", "viewing_hours": 4200000, "peak_traffic": "84Gbps"}"#)
    }
    try checkArithmetic()
  }

  /// Why a stated figure decides no setting.
  func reasonForChecking(_ kind: Kind) -> String? {
    let scenario = file.scenario
    if kind == .bill || kind == .peakViewers && values[.peakTraffic] != nil { return nil }
    if scenario.viewers.recording != nil { return "the demand is recorded" }
    if scenario.viewers.memberships == 0 { return "nobody watches on demand" }
    return scenario.catalog.titleTable.isEmpty ? "popularity is a measured curve" : "a table lists the titles"
  }

  // MARK: - Refusals

  func refusal(_ kind: Kind, _ reason: String, suggestion: String? = nil) -> InputError {
    InputError(file.document.place(of: kind.key) ?? InputPlace(source: file.path), reason, suggestion: suggestion)
  }

  private func text(_ kind: Kind) -> String { kind.text(values[kind] ?? .nan, in: currency) }

  private func checkArithmetic() throws {
    if values[.byteHitRatio] != nil, !file.scenario.cdn.edge.ownsSites {
      throw refusal(
        .byteHitRatio, "this is the hit ratio of your own sites, and the scenario has none",
        suggestion: "remove it, and give each of cdn.providers its \"hit_ratio\"")
    }
    let means: [(total: Kind, peak: Kind, factor: Double, words: String)] = [
      (.traffic, .peakTraffic, 8e-9 / MonthAccounts.seconds, ""),
      (.hours, .peakViewers, 3_600 / MonthAccounts.seconds, " hours"),
    ]
    for (total, peak, factor, words) in means {
      guard let mean = values[total].map({ $0 * factor }), values[peak] ?? .infinity < 0.99 * mean else { continue }
      throw refusal(
        peak,
        "a peak of \(text(peak)) is below the mean: \(text(total))\(words) in 30 days are \(peak.text(mean, in: currency)) on average"
      )
    }
  }

  /// The reason why a figure is out of reach.
  ///
  /// - Parameter nearest: the run in which its setting went as far as it can.
  func refusal(_ kind: Kind, nearest: TodayRun) -> InputError {
    let reached = kind.text(nearest[kind], in: currency)
    let isTooHigh = nearest[kind] > values[kind] ?? 0
    // Beside a premiere alone, the hours follow from the scenario's own audiences.
    if kind == ofBitRate, ofSessions == nil {
      let factor = DisplayNumber.significant((values[kind] ?? 0) / nearest[kind], digits: 2)
      return refusal(
        kind,
        "\(text(kind)) cannot be reached: the live audiences give \(isTooHigh ? "at least" : "at most") \(reached)",
        suggestion: "multiply the viewers in live[].audience by \(factor) or \(isTooHigh ? "less" : "more")")
    }
    if kind == ofBitRate {
      let ladder = LadderUse(file)
      let traffic: Double = values[.traffic] ?? 0
      let hours: Double = values[.hours] ?? .nan
      let needed: Double = traffic * 8 / 3_600 / hours
      let most = nearest[.traffic] * 8 / 3_600 / nearest[.hours]
      func mbps(_ rate: Double) -> String {
        DisplayNumber.significant(rate / 1e6, digits: abs(needed / most - 1) < 0.1 ? 3 : 2)
      }
      let limit =
        needed > max(most, ladder.top)
        ? "the top rung has \(mbps(ladder.top))"
        : needed < min(most, ladder.rungs[0])
          ? "the lowest rung has \(mbps(ladder.rungs[0]))"
          : "these devices, codecs and players take \(needed > most ? "at most" : "at least") \(mbps(most))"
      return refusal(
        kind, "\(text(kind)) in these hours need \(mbps(needed)) Mbit/s, and \(limit)",
        suggestion: "check catalog.rungs, and that traffic and hours cover the same 30 days")
    }
    let (cause, keys) =
      switch (kind, isTooHigh) {
      case (.byteHitRatio, true):
        ("even equally popular titles give", "the disks, catalog.titles and the live audiences")
      case (.byteHitRatio, false):
        ("even the steepest popularity gives only", "the disks, catalog.releases and the warm-up")
      case (ofPeak, true):
        ("no daily curve gives less than", "viewers.weekly, and the audiences of live events and premieres")
      case (ofPeak, false):
        ("no daily curve gives more than", "whether the month had a live event or a premiere, and add it")
      case _ where scalesLive: ("the nearest live audiences give", "live[].audience, and the links")
      case (_, true): ("live audiences and premieres alone give", "their sizes")
      case (_, false): ("1,000 sessions a day per member give only", "viewers.memberships")
      }
    return refusal(kind, "\(text(kind)) cannot be reached: \(cause) \(reached)", suggestion: "check \(keys)")
  }
}
