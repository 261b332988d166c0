import Findings
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// The time of a what-if question for which players are simulated: the trouble, until it is over.
struct PlayedPeriod {
  let measured: Range<SimTime>
  /// The events or failures that it is about; empty for an overload or the busiest hour.
  let trouble: [DrillEvent]
  private let overloads: [Overload]
  /// The failures among `trouble` that began earlier; they are played from the measured period on, so that their start counts.
  private let postponed: [DrillEvent]
  /// The reference, and the side with the change.
  private let sides: [Scenario]

  static let (hour, longest) = (SimDuration.seconds(3_600), SimDuration.seconds(3 * 3_600))
  private static let margin = SimDuration.seconds(300)
  /// A crowd is played up to its first hour that is within this share of the busiest.
  private static let plateau = 0.1
  /// At the peak, a site gets at most this multiple of the players that a full link needs.
  private static let largestMargin = 1.5

  /// - Parameters:
  ///   - events: the first is played, and the others as far as they fit; without any, the worst overload is played,
  ///     or else the month's busiest hour.
  ///   - overloads: those that the change causes, the worst first.
  ///   - load: that of the cache run with the change.
  init(
    of events: [DrillEvent], overloads: [Overload], sides: [Scenario], load: MonthLoad, atMost limit: SimDuration
  ) {
    let spans = events.map { Self.playedSpan(of: $0, load, limit) }
    var measured: Range<SimTime>
    if let first = spans.first {
      measured = spans.reduce(first) { span, other in
        let both = min(span.lowerBound, other.lowerBound)..<max(span.upperBound, other.upperBound)
        return both.seconds <= (limit + Self.margin * 2).seconds ? both : span
      }
    } else if let worst = overloads.first {
      let start = max(worst.span.lowerBound, min(worst.peak.at - limit / 2, worst.span.upperBound - limit))
      measured = start..<start + Self.margin
    } else {
      let start = load.busiestStart(for: Self.hour) ?? .zero + sides[1].warmup
      let crowds = Self.occurrences(of: sides[1], in: start..<start + Self.hour).filter { $0.event.kind == .live }
      // The back end is busiest when the viewers of a live event log in.
      let hasBackEnd = sides.contains { $0.services != nil || $0.cluster != nil }
      measured = (hasBackEnd ? crowds.map(\.span.lowerBound) : []).reduce(start, min)..<start + Self.hour
    }
    let reach = measured.lowerBound..<max(measured.upperBound, measured.lowerBound + Self.longest)
    self.overloads = overloads.filter { $0.span.overlaps(reach) }
    let end = self.overloads.map { $0.span.upperBound + Self.margin }.reduce(measured.upperBound, max)
    measured = measured.lowerBound..<min(end, measured.lowerBound + limit)
    postponed = events.filter {
      $0.failure != nil && $0.span.overlaps(measured) && $0.span.lowerBound < measured.lowerBound
    }
    (self.measured, trouble, self.sides) = (measured, events, sides)
  }

  /// The hours and minutes of a time.
  func clock(_ time: SimTime) -> Substring { sides[1].calendar.dayAndTime(atSeconds: time.seconds).time.prefix(5) }

  var time: String { "\(clock(measured.lowerBound)) to \(clock(measured.upperBound))" }

  func covers(_ span: Range<SimTime>) -> Bool {
    span.lowerBound >= measured.lowerBound && span.upperBound <= measured.upperBound + Self.margin
  }

  /// Whether an overload goes on after the players have stopped.
  private var isCutShort: Bool { overloads.contains { $0.span.upperBound > measured.upperBound + Self.margin } }

  /// Which part of the trouble or of the month it is, in words for a sentence; `nil` if it has new events whole.
  func part(areEventsNew: Bool) -> String? {
    if areEventsNew, !isCutShort, trouble.allSatisfy({ covers($0.span) }) { return nil }
    let isBusiestHour = overloads.isEmpty && measured.seconds <= (Self.hour + Self.margin).seconds
    if trouble.isEmpty, isBusiestHour { return "in the busiest hour" }
    return areEventsNew && trouble.count == 1 && isBusiestHour && !covers(trouble[0].span)
      ? "in its busiest hour" : "from \(time)"
  }

  var remarks: [String] {
    (postponed.isEmpty ? [] : ["Players see the outage as if it began at \(clock(measured.lowerBound))."])
      + (isCutShort ? ["The run with players stopped at \(clock(measured.upperBound)), before the overload ends."] : [])
  }

  private static func peak(of demand: RateSeries, in span: Range<SimTime>) -> Double {
    zip(demand.periods, demand.rates).reduce(0) { $1.0.overlaps(span) ? max($0, $1.1) : $0 }
  }

  /// All of an event that fits, the busiest hour of an outage, or a crowd from its arrival through its busiest hour.
  private static func playedSpan(of event: DrillEvent, _ load: MonthLoad, _ limit: SimDuration) -> Range<SimTime> {
    let span = event.span
    guard span.seconds > (limit + margin).seconds, !event.occurrence.event.isClusterScript else {
      return span.lowerBound..<span.upperBound + margin
    }
    func start(in period: Range<SimTime>) -> SimTime? {
      let start = max(period.lowerBound, span.lowerBound)
      return period.contains(start) && start + hour <= span.upperBound ? start : nil
    }
    guard !event.kind.isCrowd else {
      let demand = load.series()
      let window = demand.busiestWindow(
        of: hour, tolerance: plateau, canStart: { start(in: demand.periods[$0]) != nil })
      let end = (window.flatMap { start(in: demand.periods[$0.lowerBound]) } ?? span.lowerBound) + hour
      return (end - span.lowerBound <= limit ? span.lowerBound : end - hour)..<end
    }
    // Only a site is still listed with its viewers while it is down.
    let site = load.parts.first { $0.kind == .edge && event.failure?.which == [.name($0.name)] }
    let first = load.busiestStart(of: site ?? .init(), for: hour, start: start) ?? span.lowerBound
    return first..<first + hour
  }

  /// The events of a side in a period, each once.
  static func occurrences(of scenario: Scenario, in period: Range<SimTime>, inAnyWeek: Bool = false) -> [Occurrence] {
    let all =
      scenario.occurrences + scenario.playedFailures + scenario.regularOccurrences(in: period, inAnyWeek: inAnyWeek)
    return all.reduce(into: []) { found, next in
      if next.span.overlaps(period), !found.contains(where: { $0.event.isSame(as: next.event) }) { found.append(next) }
    }
  }

  /// The events of a side, with the recent failures whose caches may still be empty.
  private func occurrences(of scenario: Scenario) -> [Occurrence] {
    let lead = measured.lowerBound - Scenario.longestLead..<measured.lowerBound
    let recent = scenario.occurrences.filter { past in
      guard past.event.kind == .failure, let kind = past.event.number.map({ scenario.failures[$0].kind }) else {
        return false
      }
      let losesContent = kind is EdgeCacheFailure || (kind as? any OutageKind)?.keepsContent == false
      return losesContent && lead.contains(past.span.upperBound - .nanoseconds(1))
    }
    // An overload may be that of a recurring event.
    return Self.occurrences(of: scenario, in: measured, inAnyWeek: trouble.isEmpty && !overloads.isEmpty) + recent
  }

  /// Both sides start before the crowds that are under way, and before the end of those failures.
  private var start: SimTime {
    let firsts = sides.flatMap(occurrences).map {
      $0.event.kind.isCrowd || $0.event.isClusterScript ? $0.span.lowerBound : $0.span.upperBound
    }
    return max(.zero, firsts.reduce(measured.lowerBound, min) - Self.margin)
  }

  /// The events and failures of a side as its run has them.
  func events(of scenario: Scenario) -> [Occurrence] {
    var events = occurrences(of: scenario)
    for (index, event) in events.enumerated() where !event.event.kind.isCrowd {
      let isPostponed = event.event.kind == .failure && postponed.contains { $0.span == event.span }
      events[index].span = event.span.clamped(to: (isPostponed ? measured.lowerBound : start)..<SimTime.distantFuture)
    }
    return events
  }

  /// The run of one side.
  func run(of scenario: Scenario) -> EventRun {
    var run = scenario.playedRun(of: start..<measured.upperBound, with: events(of: scenario))
    run.scenario.warmup = measured.lowerBound - run.start
    return run
  }

  /// The viewer sampling rate of a side.
  ///
  /// - Parameters:
  ///   - run: its cache run, which gives the size of the audience.
  ///   - players: about how many are simulated at once; many sites get more.
  ///   - highestUse: the utilisation of the busiest resource in that run.
  func sampleRate(
    of scenario: Scenario, after run: Replication, demand: RateSeries, players: Double, highestUse: Double
  ) -> Int {
    // A side without the new event may not list its day.
    let listed = demand.periods.contains(where: measured.overlaps) ? measured : .zero..<SimTime.distantFuture
    let gbps = Self.peak(of: demand, in: listed) * PlatformScale(scenario: scenario).keptShare
    let viewersPerGbps = (run.value(Metrics.usage.peakViewers) ?? 0) / (run.value(Metrics.usage.peakTraffic) ?? 0)
    let shares = scenario.cdn.edge.siteShares.prefix(scenario.simulatedEdgeSites)
    // The smallest site gets enough players, unless it is tiny.
    let smallSites = min(shares.reduce(0, +) / (shares.min() ?? 1), 4 * Double(shares.count))
    // An overloaded link is nearly full before the peak, and needs enough players from then on.
    let margin = min(Self.largestMargin, max(1, highestUse / ViewerSample.nearlyFullFrom))
    let rate = gbps * viewersPerGbps / max(players, margin * Double(ViewerSample.leastPlayers) * smallSites)
    return rate >= 1 ? Int(min(rate, Double(ViewerSettings.highestSampleRate))) : 1
  }
}
