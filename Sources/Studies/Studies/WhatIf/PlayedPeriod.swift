import Findings
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// The minutes of a cache run in which its new events begin, as a short run with simulated players.
struct PlayedPeriod {
  let measured: Range<SimTime>
  private let start: SimTime

  /// A crowd has arrived, and the viewers of a failed site have moved, well within this time.
  private static let longestEvent = SimDuration.seconds(3_600)
  private static let margin = SimDuration.seconds(300)
  /// The run reaches this far for other events, so that it stays shorter than a day.
  private static let reach = SimDuration.seconds(10 * 3_600)

  /// `nil` without events.
  init?(of events: [Occurrence], in scenario: Scenario) {
    guard let first = events.map(\.span.lowerBound).min() else { return nil }
    let ends = events.filter { $0.span.lowerBound < first + Self.reach }.map {
      min($0.span.upperBound + Self.margin, $0.span.lowerBound + Self.longestEvent)
    }
    measured = first..<ends.reduce(first, max)
    let underway = scenario.occurrences.map(\.span).filter { $0.contains(first) && first < $0.lowerBound + Self.reach }
    start = max(.zero, underway.map(\.lowerBound).reduce(first, min) - Self.margin * 2)
  }

  /// The short run of one side, with warm caches, ample upstream links and no back end.
  ///
  /// - Parameters:
  ///   - run: its cache run, which gives the size of the audience.
  ///   - players: about how many are simulated at once; many sites get more.
  func scenario(of file: ScenarioFile, after run: Replication, players: Double) throws -> ScenarioFile {
    let scenario = file.scenario
    let moved = scenario.starting(earlierBy: .zero - start.sinceStart)
    var edits = events(of: file)
    edits.set("fidelity", "fast")
    edits.set("start", moved.start.nanoseconds, .clockTime)
    edits.set("weekday", .text(moved.weekday.rawValue))
    edits.set("warmup", (measured.lowerBound - start).nanoseconds, .duration)
    edits.set("duration", (measured.upperBound - start).nanoseconds, .duration)
    var earlier = SimDuration.seconds(3 * 3_600)
    if scenario.viewers.recording != nil {
      edits.set("viewers.record.start", moved.recordStart.nanoseconds, .clockTime)
      edits.set("viewers.record.skip_days", .integer(Int64(moved.viewers.record.skipDays)))
      earlier = min(earlier, moved.recordOffset)
    }
    edits.set("viewers.earlier", earlier.nanoseconds, .duration)
    edits.set("viewers.sample_rate", .integer(sampleRate(of: scenario, after: run, players: players)))
    edits.set("cdn.history", "0s")
    for tier in scenario.cdn.tiers where tier.cache.prefill == .empty { edits.set("\(tier.key).prefill", "popular") }
    // Caches without their history would fill these links, and the cache run has the true load on them.
    let ample: JSONValue = "1000Tbit/s"
    if !scenario.providerPoints.contains(where: \.isOrigin) { edits.set("network.origin_link", ample) }
    for tier in scenario.cdn.tiers where tier.key != "cdn.edge" { edits.set("\(tier.key).link", ample) }
    for key in ["services", "cluster", "ingest", "today"] { edits.set(key, .null) }
    edits.set("output", ["session_sample": 0])
    edits.set("player.frame_sample", 0)
    var played = try file.with(edits.overrides(from: "the run with simulated players"))
    played.purpose.isCutShort = true
    return played
  }

  /// Keeps the continuous channels, and the events that begin in the run; their time of day now places these.
  private func events(of file: ScenarioFile) -> ScenarioEdits {
    let root = file.document.root.value
    let kept = file.scenario.occurrences.filter { (start..<measured.upperBound).contains($0.span.lowerBound) }
    func undated(_ item: JSONValue?, _ kind: ScenarioEvent.Kind, _ number: Int?) -> JSONValue? {
      guard var item, let event = kept.first(where: { $0.event.kind == kind && $0.event.number == number })?.event
      else { return nil }
      for key in ["day", "every", "advertising"] { item[key] = nil }
      if kind == .live { item["start"] = .text(Quantity.text(baseUnits: event.timeOfDay.nanoseconds, .clockTime)) }
      return item
    }
    let failures = (root["failures"]?.listItems ?? []).enumerated().compactMap { undated($1, .failure, $0) }
    let channels = (root["live"]?.listItems ?? []).enumerated().compactMap { number, item -> JSONValue? in
      guard !file.scenario.live[number].isEvent else { return undated(item, .live, number) }
      var channel = item
      for key in ["start", "advertising"] { channel[key] = nil }
      for key in ["at", "half_time"] { channel["audience"]?[key] = nil }
      return channel
    }
    var edits = ScenarioEdits()
    edits.set("failures", .array(failures))
    edits.set("live", .array(channels))
    edits.set("viewers.premiere", undated(root["viewers"]?["premiere"], .premiere, nil) ?? .null)
    for (number, region) in (root["regions"]?.listItems ?? []).enumerated() {
      edits.set("regions.\(number).premiere", undated(region["premiere"], .premiere, number) ?? .null)
    }
    return edits
  }

  private func sampleRate(of scenario: Scenario, after run: Replication, players: Double) -> Int64 {
    let gbps = run.traffic(in: start.seconds...(measured.upperBound + scenario.output.interval).seconds).map(\.y).max()
    let viewersPerGbps = (run.value(Metrics.usage.peakViewers) ?? 0) / (run.value(Metrics.usage.peakTraffic) ?? 0)
    let shares = scenario.cdn.edge.siteShares.prefix(scenario.simulatedEdgeSites)
    // The smallest site gets enough players, unless it is tiny.
    let smallSites = min(shares.reduce(0, +) / (shares.min() ?? 1), 4 * Double(shares.count))
    let rate = (gbps ?? 0) * viewersPerGbps / max(players, 1.5 * Double(ViewerSample.leastPlayers) * smallSites)
    return rate >= 1 ? Int64(min(rate, Double(ViewerSettings.highestSampleRate))) : 1
  }
}
