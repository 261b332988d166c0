import Advice
import Findings
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import TextFormats

/// What one failure did, from its rows of effects.csv: the effects that exceed their noise in most replications.
struct FailureOutcome {
  struct Effect {
    let measure: FailureMeasure
    let isAtReceivers: Bool
    /// Whether it was measured after the failure.
    let isAfter: Bool
    let expected: Double
    let observed: Double
    /// The viewers whom it concerns; 0 in the results of earlier releases.
    let viewers: Double
    /// Half the 95 % interval of a count among sampled viewers; otherwise 0.
    let halfWidth: Double
    let noise: Double
    /// Whether it exceeds its noise by itself, in most replications.
    let isSignificant: Bool

    var excess: Double { observed - expected }
    /// The change in multiples of the smallest one that is reported, which compares effects of different units.
    var size: Double { abs(excess) / measure.leastChange(from: expected) }
  }

  /// Sites of incidents.csv.
  struct Sites {
    /// Empty for all sites.
    let names: [String]

    /// `paris, lyon`, or `12 sites`.
    func text(counted: String = "sites") -> String {
      names.isEmpty ? "all sites" : names.count > 3 ? "\(names.count) \(counted)" : names.joined(separator: ", ")
    }
  }

  /// Why a run cannot show what viewers notice of a failure; the words follow "because".
  enum Obstacle: String, CaseIterable {
    case noPlayers = "cache-only mode has no simulated players"
    case longWindows = "output.interval is longer than the failure"
    case noReference = "nobody watched both during and outside the failure"
  }

  /// Its number in the tables.
  let number: String
  /// The key `what` of the failure.
  let kind: String
  let name: String
  /// In seconds since the start of the run.
  let period: ClosedRange<Double>
  /// The start as a time of day.
  let start: String
  let effects: [Effect]
  /// The counts of lost viewers of all groups; empty if they do not show a loss.
  private let losses: [Effect]
  /// The same for those who gave up at least once; empty unless viewers come back.
  private let firstLosses: [Effect]
  /// `nil` in the results of earlier releases.
  let harm: Incident?
  /// The viewers who gave up and are not lost, and the peaks of the recovery if there were any.
  private let notLost: Double
  private let recovery: [Effect]
  /// The sessions that ended with a fatal error, beyond the usual ones.
  private let fatalErrors: Double
  /// `nil` if the run can show what viewers notice.
  let obstacle: Obstacle?
  /// The sites that it hit, and those that took their viewers.
  let sites: Sites?
  let receivers: Sites?
  /// Whether its counts were scaled from a slice to the whole platform.
  let isScaled: Bool
  /// What happened to a part that stayed up.
  private let brownout: String?
  /// An outage of the workers loses plays when a title is due, which may be long after its end.
  private let lostToLatePublication: Double
  private let figures: MetricSummary

  /// - Parameter incidents: the rows of incidents.csv.
  init(
    _ rows: [TableRecord], incidents: [TableRecord], harm: Incident?, _ timeline: ScenarioTimeline,
    figures: MetricSummary
  ) {
    (self.harm, self.figures) = (harm, figures)
    let groups = incidents.filter { $0["failure"] == rows[0]["failure"] }
    func sites(_ group: String) -> Sites? {
      groups.first { $0["group"] == group }.map {
        Sites(names: $0["names"] == "all" ? [] : $0["names"].split(separator: ";").map(String.init))
      }
    }
    let declared = Int(rows[0]["failure"]).flatMap { timeline.declaredFailures[$0] }
    let what = rows[0]["what"].replacing("-", with: " ")
    let place = what.hasPrefix("edge ") ? sites("affected")?.text() : nil
    let ends = ["start_s", "end_s"].map(rows.mean).map { $0.isFinite ? $0 : 0 }
    (number, kind) = (rows[0]["failure"], rows[0]["what"])
    name = place.map { what == "edge site" ? $0 : "\(what) of \($0)" } ?? declared?.name ?? what
    period = ends[0]...max(ends[0], ends[1])
    start = timeline.text(ends[0])
    let measured = Self.effects(in: rows)
    func rowsOf(_ measures: [FailureMeasure]) -> [Effect] { measured.filter { $0.measure.isOne(of: measures) } }
    let separate = FailureMeasure.ofPeople + FailureMeasure.ofRecovery + [.fatalErrors]
    effects = Self.significant(among: measured.filter { !$0.measure.isOne(of: separate) })
    fatalErrors = rowsOf([.fatalErrors]).reduce(0) { $0 + $1.excess }
    let finalLosses = rowsOf([.finalLosses])
    let attempts = measured.filter(\.measure.isLoss)
    // The results of earlier releases count people only where viewers come back.
    let losses = Self.beyondNoise(finalLosses.isEmpty ? attempts : finalLosses, besides: attempts)
    self.losses = losses
    firstLosses = Self.beyondNoise(rowsOf([.firstLosses]), besides: attempts)
    let gaveUp: Double = firstLosses.reduce(0) { $0 + $1.excess }
    notLost = max(0, losses.reduce(gaveUp) { $0 - $1.excess })
    recovery = notLost > 0 ? rowsOf(FailureMeasure.ofRecovery) : []
    // Workers reach the viewers only through their titles, which are compared in every mode.
    let isOfIngestAlone = groups.isEmpty && rows.contains { $0["metric"] == FailureMeasure.lateTitles.name }
    let isCacheRun = figures.mean(Metrics.cacheRuns.cachesOnly) != nil
    obstacle = isOfIngestAlone ? nil : isCacheRun ? .noPlayers : Self.obstacle(in: rows, period)
    isScaled = Self.platformFactor(rows) > 1.001
    self.sites = sites("affected")
    receivers = sites("receiving")
    brownout = declared?.brownout
    lostToLatePublication = kind == "workers" ? figures.mean(Metrics.earlyPlays.lost) ?? 0 : 0
  }

  /// The default windows of a minute show a shorter failure, because stalls and departures outlast it.
  private static func obstacle(in rows: [TableRecord], _ period: ClosedRange<Double>) -> Obstacle? {
    let names = FailureMeasure.all.filter {
      $0.concernsViewers && !$0.isExact && !$0.isOne(of: FailureMeasure.ofPeople + [.fatalErrors])
    }.map(\.name)
    let tested = rows.filter { names.contains($0["metric"]) }
    if tested.isEmpty { return .noReference }
    return tested.mean("window_s") > max(60, period.upperBound - period.lowerBound) ? .longWindows : nil
  }

  private static func platformFactor(_ rows: [TableRecord]) -> Double { rows[0].number("platform_factor") ?? 1 }

  private static func effects(in rows: [TableRecord]) -> [Effect] {
    rows.grouped(by: "group", "phase", "metric").compactMap { rows in
      FailureMeasure.all.first { $0.name == rows[0]["metric"] }.map {
        let (whole, factor) = (platformFactor(rows), $0.isCount ? platformFactor(rows) : 1)
        return Effect(
          measure: $0, isAtReceivers: rows[0]["group"] != "affected",
          isAfter: rows[0]["phase"] == "after",
          expected: factor * rows.mean("expected"), observed: factor * rows.mean("observed"),
          viewers: whole * Double.maximum(0, rows.mean("viewers")),
          halfWidth: factor * Double.maximum(0, rows.mean("sampling_half_width_95")) / Double(rows.count).squareRoot(),
          noise: factor * rows.mean("noise"), isSignificant: rows.mean("is_significant") > 0.5)
      }
    }
  }

  /// The counts of an earlier release have noise, and are added up before they are tested, so that a noisy one does not count as zero.
  ///
  /// A loss that one group, or one kind of attempt, shows beyond doubt is not hidden by the noise of the others.
  private static func beyondNoise(_ counts: [Effect], besides attempts: [Effect]) -> [Effect] {
    let sum: Double = counts.reduce(0) { $0 + $1.excess }
    let variance: Double = counts.reduce(0) { $0 + $1.noise * $1.noise }
    let least: Double = counts.reduce(0) { $0 + $1.measure.leastChange(from: $1.expected) }
    return sum > ((counts + attempts).contains(where: \.isSignificant) ? 0 : max(variance.squareRoot(), least))
      ? counts : []
  }

  private static func significant(among measured: [Effect]) -> [Effect] {
    let effects = measured.filter(\.isSignificant)
    // The wait for the back end is a part of the start-up time.
    guard effects.contains(where: { $0.measure.name == FailureMeasure.startup.name }) else { return effects }
    return effects.filter { $0.measure.name != FailureMeasure.backEndWait.name }
  }

  var hasEffect: Bool { !effects.isEmpty || isNoticed }
  var isNoticed: Bool { effects.contains(where: \.measure.concernsViewers) || gaveUp > 0 }

  /// Whether the run shows that viewers noticed nothing.
  var isUnnoticed: Bool { !isNoticed && obstacle == nil }

  private func effect(_ measure: FailureMeasure) -> Effect? { effects.first { $0.measure.name == measure.name } }

  /// The demand that nobody delivered, as a share and as a rate; `nil` if there was none.
  var unserved: (share: Effect, traffic: Effect)? {
    guard let share = effect(.unservedShare), let traffic = effect(.unservedTraffic) else { return nil }
    return (share, traffic)
  }

  /// The viewers who left or never played, beyond the usual ones.
  var lost: Double { losses.reduce(lostToLatePublication) { $0 + $1.excess } }

  var gaveUp: Double { lost + notLost }

  /// Those whose video plays again; earlier releases took everyone for that who was not lost.
  var returned: Double { min(notLost, harm?.returned ?? notLost) }

  /// The viewers at the places where playback got worse; `nil` where the results do not say.
  var affected: Double? {
    let sum = [false, true].reduce(0) { sum, isAtReceivers in
      let own = effects.filter { $0.isAtReceivers == isAtReceivers && ($0.measure.isLoss || !$0.measure.isCount) }
      let (starts, others) = (own.filter(\.measure.concernsStart), own.filter { !$0.measure.concernsStart })
      let watching = others.map(\.viewers).max() ?? 0
      var turnedAway = starts.filter(\.measure.isLoss).reduce(0) { $0 + $1.excess }
      // Someone who returns or is replaced may be turned away several times.
      turnedAway = min(turnedAway, starts.map(\.viewers).max() ?? 0)
      return sum + (watching > 0 ? watching + turnedAway : starts.map(\.viewers).max() ?? 0)
    }
    return sum > 0 ? max(sum, gaveUp) : nil
  }

  // MARK: - Words

  /// `12 sites failed for 20 min`.
  var event: String {
    let verbs: [(ClusterHappening.Action, String)] = [
      (.freeze, "froze"), (.partition, "lost contact"), (.slowDown, "slowed down"),
    ]
    let verb = verbs.first { $0.0.failureName == kind }?.1 ?? "failed"
    return "\(name) \(brownout ?? verb) for "
      + DisplayNumber.duration(period.upperBound - period.lowerBound)
  }

  /// `6,650 viewers were lost, and 104,000 were affected`; `nil` if viewers did not notice it.
  var size: String? {
    guard isNoticed else { return nil }
    let lostPlays = losses.isEmpty && !effects.contains(where: \.measure.concernsViewers)
    if lostPlays, notLost < 0.5 { return "\(Self.were(lost, "play")) lost to late publication" }
    let positions = effects.filter { $0.measure.isCount && !$0.measure.isLoss }.enumerated().map {
      "\(Self.were($1.excess, $0 == 0 ? "resume position" : "")) \($1.measure.words)"
    }
    if let people {
      let rest = positions.isEmpty ? affected.map { ["\(Self.were($0)) affected"] } ?? [] : positions
      return ([people] + rest).joined(separator: people.contains(" and ") ? "; " : ", and ")
    }
    if let unserved {
      return "\(unserved.share.values[1]) of the demand went unserved, or \(unserved.traffic.values[1])"
    }
    let uncounted = gaveUp >= 0.5 ? ["too few simulated players gave up for a count"] : []
    let noticed = affected.map { "\(Self.were($0, "viewer")) affected" } ?? "viewers noticed it"
    return ([positions.isEmpty ? noticed : positions.joined(separator: ", and ")] + uncounted).joined(separator: "; ")
  }

  /// From this many fatal errors for each viewer who gave up, the headline names them as the reason.
  private static let fatalShare = 0.9

  /// Those who gave up and what became of them, the largest harm first; `nil` if no count is known.
  private var people: String? {
    // The table of the causes has whole people.
    let away = notLost - returned >= 1 ? notLost - returned : 0
    let fates = [
      isCountable(returned) ? "\(Self.number(returned)) returned" : nil,
      isCountable(away) ? "\(Self.were(away)) still away at the end" : nil,
    ].compactMap(\.self)
    if lost >= notLost, isCountable(lost) {
      let lead = "\(Self.were(lost, "viewer")) lost\(Self.interval(of: losses, at: lost))"
      return ([lead] + fates).joined(separator: ", ")
    }
    guard isCountable(gaveUp) else { return nil }
    let count = Self.number(gaveUp)
    let verb = fatalErrors >= Self.fatalShare * gaveUp ? "had a fatal error" : "gave up"
    let lead = "\(count) viewer\(count == "1" ? "" : "s") \(verb)\(Self.interval(of: firstLosses, at: gaveUp))"
    if Self.number(returned) == count { return lead + " but returned" }
    if Self.number(away) == count { return lead + " and did not return before the run ended" }
    let all = fates + (isCountable(lost) ? ["\(Self.were(lost)) lost"] : [])
    return all.isEmpty ? lead : "\(lead), of whom \(Purchase.list(all))"
  }

  /// Whether the interval of some of the people excludes zero; its variance is in proportion to their number.
  private func isCountable(_ count: Double) -> Bool {
    let halfWidth = Self.halfWidth(of: firstLosses.isEmpty ? losses : firstLosses)
    return count >= 0.5 && count * gaveUp > halfWidth * halfWidth
  }

  private static func halfWidth(of counts: [Effect]) -> Double {
    counts.reduce(0) { $0 + $1.halfWidth * $1.halfWidth }.squareRoot()
  }

  private static func interval(of counts: [Effect], at total: Double) -> String {
    let percent = (100 * halfWidth(of: counts) / total).rounded()
    return percent >= 1 ? " (+- \(DisplayNumber.count(percent)) %)" : ""
  }

  private static func number(_ value: Double) -> String { DisplayNumber.count(value.rounded(toDigits: 3)) }

  /// `1 viewer was`, `12 were`.
  private static func were(_ value: Double, _ noun: String = "") -> String {
    let text = number(value)
    return text + (noun.isEmpty ? "" : " \(noun)\(text == "1" ? "" : "s")") + (text == "1" ? " was" : " were")
  }

  /// `96 titles were late by 41 min on average, 34 fewer were published`; `nil` unless workers delayed titles.
  var lateTitles: String? {
    func count(_ measure: FailureMeasure, _ one: String, _ many: String) -> String? {
      effect(measure).map { DisplayNumber.count(max(1, $0.observed)) }.map { "\($0) \($0 == "1" ? one : many)" }
    }
    guard let late = count(.lateTitles, "title was late", "titles were late") else { return nil }
    let delay = effect(.titleDelay).map { " by \(DisplayNumber.duration($0.observed)) on average" } ?? ""
    let clauses = [
      late + delay, count(.unpublishedTitles, "fewer was published", "fewer were published"),
      count(.missedDeadlines, "more missed its deadline", "more missed their deadlines"),
    ]
    return clauses.compactMap(\.self).joined(separator: ", ")
  }

  /// What would have lessened it, the largest cause first; a sentence each.
  ///
  /// - Parameter drained: the places that the health checks have drained meanwhile.
  func advice(drained: [String]) -> [String] {
    guard isNoticed, let harm else { return [] }
    // A full link also harms those who stay, and a cache run counts no people.
    let silent = harm.causes.filter { $0.kind == .capacity || $0.kind == .stranded && unserved != nil }
    let named = harm.causes.named.filter { $0.gaveUp > 0 }
    let causes = named + silent.byKind.filter { cause in !named.contains { $0.kind == cause.kind } }
    return causes.prefix(Self.mostAdvice).map { $0.advice(figures, drained: drained).capitalisedFirst + "." }
  }

  private static let mostAdvice = 2

  /// The effects that `size` does not give.
  var changes: [Effect] { effects.filter { !$0.measure.isCount && !$0.measure.isExact } + recovery }

  /// Before and during; where there are too many rows, it keeps the largest of those that viewers noticed.
  func table(limit: Int = .max, indent: String = "") -> MarkedTable {
    let all = changes
    func rank(_ index: Int) -> (Int, Double, Int) {
      let measure = all[index].measure
      let comesFirst = measure.concernsViewers || measure.isOne(of: FailureMeasure.ofRecovery)
      return (
        comesFirst ? 0 : measure.name == FailureMeasure.traffic.name ? 2 : 1, -all[index].size, index
      )
    }
    let kept = all.indices.sorted { rank($0) < rank($1) }.prefix(limit).sorted().map { all[$0] }
    let phase = kept.contains { $0.isAfter } ? "during/after" : "during"
    let cut = kept.count < all.count ? "\(kept.count) of \(all.count) effects" : ""
    let heading = kept.contains { place(of: $0) != nil } || cut.isEmpty ? cut : indent + cut
    var table = MarkedTable([.init("", .text), .init(heading, .text), .init("before"), .init(phase)])
    table.isNarrow = true
    var last: String?
    for effect in kept.filter({ !$0.isAtReceivers }) + kept.filter(\.isAtReceivers) {
      let place = place(of: effect)
      // A failed site is soon empty, so its rebuffering covers only the first moments.
      let isBrief =
        kind == "edge-site" && !effect.isAtReceivers && effect.measure.name == FailureMeasure.rebuffering.name
      let after = effect.measure.isOne(of: FailureMeasure.ofRecovery) ? " in the recovery" : ", after the return"
      let words = effect.measure.words + (effect.isAfter ? after : isBrief ? ", until all left" : "")
      let names = place == nil ? ["", indent + words] : [place == last ? "" : indent + (place ?? ""), words]
      table.append((names + effect.values).map { .init($0) })
      last = place
    }
    return table
  }

  /// `nil` where the effect is that on all viewers.
  private func place(of effect: Effect) -> String? {
    if effect.isAtReceivers { return receivers.map { "at \($0.text(counted: "other sites"))" } }
    guard let sites, receivers != nil || !sites.names.isEmpty else { return nil }
    return "at \(sites.names.count > 3 ? "the " : "")\(sites.text())"
  }
}

extension FailureOutcome.Effect {
  /// The expected and the observed value, each with its unit.
  var values: [String] {
    let text = MetricText(measure.name, unit: measure.unit)
    return [expected, observed].map { value in
      let shown = abs(value * text.factor) < 0.001 ? 0 : value * text.factor
      return DisplayNumber.amount(text.unit == "%" && shown < 100 ? shown.rounded(toDigits: 2) : shown, text.unit)
    }
  }

  /// `byte hit ratio fell from 84 % to 21 %`.
  var words: String {
    "\(measure.words) \(observed > expected ? "rose" : "fell") from \(values[0]) to \(values[1])"
      + (isAfter ? " afterwards" : isAtReceivers ? " at other sites" : "")
  }
}
