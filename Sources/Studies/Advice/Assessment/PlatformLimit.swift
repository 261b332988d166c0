// What held a run back: resources that were full, queues that grew, requests that failed, and the viewers lost to them.

import Findings
import Reporting
package import Runs
import ScenarioFiles
package import Scenarios

/// Finds what limits the platform in the figures of a run.
package struct PlatformLimit {
  private let figures: MetricSummary
  private let loads: [ResourceLoad]
  private let namesLosses: Bool
  /// The links whose capacity is a default.
  private let unstated: [Metric]

  /// From this share on, failures and losses are worth telling.
  private static let notable = 0.001
  private static let notableDiversion = 0.01
  /// Stations whose answers take longer than this on average hold viewers up.
  private static let slowSeconds = 1.0
  /// Resources of one kind that are named; more are counted.
  private static let mostNamed = 3

  /// The limits that some figures tell of.
  ///
  /// - Parameters:
  ///   - namesLosses: whether the shares of all sessions that were abandoned follow the resources.
  ///   - defaults: those of the scenario; a capacity among them is named only if it is reached.
  package init(_ figures: MetricSummary, namesLosses: Bool = true, defaults: [AssumedDefault] = []) {
    let links = ["network.origin_link": Metrics.originLink.peakUse, "network.edge_link": Metrics.edgeLinks.peakUse]
    unstated = defaults.compactMap { links[$0.key] }
    self.figures = figures
    loads = figures.loads
    self.namesLosses = namesLosses
  }

  /// The first bottleneck and what to do about it, as a clause; `nil` where nothing is measured.
  package var clause: String? {
    if let first = findings.first {
      let isLink = fullInMonth.map { !$0.isEmpty } ?? ((full + overload).first?.contains("link") == true)
      return first + (isLink ? " (simrun headroom sizes the links)" : "")
    }
    return nearest.map {
      "nothing reached its limit, and the busiest resource was \($0.words), at \(DisplayNumber.percent($0.use))"
    } ?? (unstated.isEmpty ? nil : "nothing reached its limit")
  }

  /// All that limits the platform; where nothing does, what was nearest to its limit.
  package var summary: String? {
    bottlenecks ?? nearest.map { "none; the busiest resource was \($0.words), at \(DisplayNumber.percent($0.use))" }
  }

  package var bottlenecks: String? { findings.isEmpty ? nil : findings.joined(separator: "; ") }

  /// The resources at their limit, and then the viewers who left; without a resource, abandonment is no bottleneck.
  private var findings: [String] {
    let resources =
      (fullInMonth ?? (full.isEmpty ? overload : full)) + Self.exceededRatings(figures)
      + [queue, failures, starts, positions, deadlines].compactMap(\.self)
    let concernsViewers = namesLosses && resources.count > (deadlines == nil ? 0 : 1)
    return resources + [diversion].compactMap(\.self)
      + (concernsViewers ? [lostAtStart, lostInStall].compactMap(\.self) : [])
  }

  /// Servers and disks that are loaded beyond their rated limits.
  static func exceededRatings(_ figures: MetricSummary) -> [String] {
    [(Metrics.hardware.serverUse, "server throughput"), (Metrics.hardware.writeUse, "drive writes")].compactMap {
      metric, words in
      guard let use = figures.mean(metric), use > 1 else { return nil }
      let isHotSpot = metric == Metrics.hardware.serverUse && figures.mean(Metrics.capacity.servers) ?? 1 == 0
      return figures.placed("\(words) at \(DisplayNumber.percent(use)) of the limit ({where})", metric)
        + (isHotSpot ? ", since \(hotSpotAdvice)" : "")
    }
  }

  /// Why the capacity plan has no servers for one of its `hotSpots`, and what helps.
  package static let hotSpotAdvice =
    "one title or file fills a server, which more servers do not cure; set cdn.edge.spread=segment, or a low cdn.edge.load_factor"

  // MARK: - Resources

  /// Of each kind of link, the busiest that is full in the month; `nil` if the runs do not have its loads.
  private var fullInMonth: [String]? {
    let links = loads.filter { $0.demandGbps != nil }
    guard !links.isEmpty else { return nil }
    return links.filter(\.isFull).map(\.metric).withoutRepeats.map { kind in
      let full = links.filter { $0.isFull && $0.metric == kind }
      let others = full.dropFirst().map(\.entity)
      return "\(full[0].name) is \(full[0].isOverloaded ? "overloaded" : "full"): it needs \(full[0].need)"
        + (others.isEmpty ? "" : ", and \(Self.list(others)) \(others.count == 1 ? "is" : "are") full too")
    }
  }

  /// Links and stations that were full for some time, each by its name: the mean over sites would hide one of them.
  private var full: [String] {
    Metrics.all.compactMap { metric in
      for case .full(let words) in metric.shown {
        var parts = figures.parts(metric)
        // Of its kind there is only one.
        if parts.isEmpty, let whole = figures.mean(metric) { parts = [("the \(metric.component)", whole)] }
        parts.removeAll { $0.value <= 0 }
        guard let longest = parts.first else { return nil }
        let (list, isOne) = (Self.list(parts.map(\.entity)), parts.count == 1)
        return words.replacing("{where}", with: list).replacing("{s}", with: isOne ? "" : "s")
          + (isOne ? " was full for " : " were full for up to ") + DisplayNumber.duration(longest.value)
      }
      return nil
    }
  }

  /// The sites whose load sends viewers to a provider or to other sites.
  private var diversion: String? {
    let sites = figures.parts(Metrics.diversion.peakShare).filter { $0.value >= Self.notableDiversion }
    guard let most = sites.first else { return nil }
    return
      "\(Self.list(sites.map(\.entity))) sent up to \(DisplayNumber.percent(most.value)) of \(sites.count == 1 ? "its" : "their") "
      + "viewers elsewhere because of the load"
  }

  /// A link that is too small for the rest of an event, or for a busier day.
  private var overload: [String] {
    guard let use = figures.mean(Metrics.cacheRuns.overload), use > 1 else { return [] }
    let coversPeak = [Metrics.cacheRuns.cachesOnly, Metrics.monthlyCost.playedProviderPeak].contains {
      figures.mean($0) != nil
    }
    let when = coversPeak ? "for the month's peak" : "outside the measured period"
    return [figures.placed("the link of {where} is too small \(when)", Metrics.cacheRuns.overload)]
  }

  /// The resource that was nearest to full in its busiest window.
  private var nearest: ResourceLoad? { loads.first { $0.use > 0 && !unstated.contains($0.metric) } }

  // MARK: - What goes wrong

  /// The station that kept its callers waiting longest.
  private var queue: String? {
    worst(\.latency, from: Self.slowSeconds).map { station, seconds in
      let waiting = figures.mean(station.waitingMean).map { ", with \(number($0)) queued on average" } ?? ""
      return "\(station.latency.component) took \(number(seconds)) s to respond\(waiting)"
    }
  }

  private var failures: String? {
    worst(\.failedShare, from: Self.notable).map { station, share in
      "\(DisplayNumber.percent(share)) of the requests to \(station.failedShare.component) failed"
    }
  }

  /// The station with the greatest value of a metric, if that is worth telling.
  private func worst(
    _ metric: KeyPath<MetricList<StationMetrics>, Metric>, from least: Double
  ) -> (MetricList<StationMetrics>, Double)? {
    var worst: (MetricList<StationMetrics>, Double)?
    for station in [Metrics.gatewayCalls, Metrics.relationalCalls, Metrics.historyCalls, Metrics.searchCalls] {
      guard let value = figures.mean(station[keyPath: metric]), value >= least, value > worst?.1 ?? 0 else { continue }
      worst = (station, value)
    }
    return worst
  }

  private var starts: String? {
    figures.failedStartShare.flatMap(notable).map { "\($0) of session start attempts failed" }
  }

  /// A cluster without viewers, and the results of earlier releases, have only the failed commands.
  private var positions: String? {
    let shares = [
      (Metrics.viewers.unsavedPositions, "of resume positions were not saved"),
      (Metrics.viewers.missedPositions, "of sessions did not find their resume position"),
    ].compactMap { metric, words in figures.mean(metric).map { (share: $0, words: words) } }
    guard !shares.isEmpty else { return commands }
    let clauses = shares.compactMap { share, words in notable(share).map { "\($0) \(words)" } }
    return clauses.isEmpty ? nil : clauses.joined(separator: ", and ")
  }

  private var commands: String? {
    guard let failed = figures.mean(Metrics.cluster.failedCommands), let all = figures.mean(Metrics.cluster.commands)
    else { return nil }
    return notable(failed / all).map { "\($0) of session cluster commands failed" }
  }

  private var deadlines: String? {
    guard let missed = figures.mean(Metrics.publication.missed),
      let decided = figures.mean(Metrics.publication.decided),
      decided > 0
    else { return nil }
    // A source that inspection rejects misses its deadline however many workers there are.
    let rejected = Metrics.metric("ingest", "failed_rejected").flatMap { figures.mean($0) } ?? 0
    return notable((missed - rejected) / decided).map { share in
      let backlog = figures.mean(Metrics.ingest.backlogPeak).map {
        ", with a backlog of up to \(number($0)) core-hours"
      }
      return "the encoding workers published \(share) of the titles after their deadline\(backlog ?? "")"
    }
  }

  private var lostAtStart: String? {
    guard let worst = Self.worstStartupPart(in: figures), let share = notable(worst.share) else { return nil }
    return "\(share) of sessions were abandoned while waiting for \(worst.words)"
  }

  /// The part of a start-up during which most viewers gave up.
  static func worstStartupPart(in figures: MetricSummary) -> (words: String, share: Double)? {
    figures.parts(Metrics.startupParts.lostShare).first.map {
      (parts[$0.entity] ?? $0.entity.replacing("_", with: " "), $0.value)
    }
  }

  private static let parts = [
    "gateway": "the gateway", "account": "the account lookup", "resume": "the resume position",
    "manifest": "the manifest",
    "first_segments": "the first segments",
    "dns": "DNS", "connection": "the connection", "license": "the DRM licence", "device": "the device",
  ]

  private var lostInStall: String? {
    guard let lost = figures.mean(Metrics.viewers.leftInStall), let new = figures.mean(Metrics.arrivals.sessions) else {
      return nil
    }
    let all = new + (figures.mean(Metrics.viewers.earlierSessions) ?? 0)
    let jumped = figures.mean(Metrics.viewers.leftAfterJump) ?? 0
    return notable((lost + jumped) / all).map {
      "\($0) of sessions\(all > new ? ", those already playing included," : "") were abandoned while rebuffering"
        + (jumped > 0 ? " or after a seek" : "")
    }
  }

  // MARK: - Words

  /// `a, b, c and 7 more`.
  private static func list(_ all: [String]) -> String {
    var names = Array(all.prefix(mostNamed))
    if all.count > names.count { names.append("\(all.count - names.count) more") }
    return names.count == 1 ? names[0] : "\(names.dropLast().joined(separator: ", ")) and \(names[names.count - 1])"
  }

  private func notable(_ share: Double) -> String? { share >= Self.notable ? DisplayNumber.percent(share) : nil }

  private func number(_ value: Double) -> String { DisplayNumber.significant(value, digits: 3) }
}

extension MetricSummary {
  /// The share of the attempts to start that failed; the results of earlier releases have only the gateway's counts.
  package var failedStartShare: Double? {
    if let share = mean(Metrics.serviceUse.failedStarts) { return share }
    guard let failed = mean(Metrics.gateway.startsFailed), let served = mean(Metrics.gateway.startsServed),
      failed + served > 0
    else { return nil }
    return failed / (failed + served)
  }
}
