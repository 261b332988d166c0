import Findings
import Platform
import PlatformCore
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// What must hold between a run and one whose scenario differs only in what is observed, or in parts that are not used.
enum SwarmRelations {
  /// Values that must not change a result of a scenario.
  static func neutralOverrides(for scenario: Scenario) -> [ScenarioOverride] {
    // In fast mode an interval that is no whole number of minutes ends windows, and so changes the approximation.
    let isWholeMinutes = scenario.output.interval.nanoseconds % 60_000_000_000 == 0
    var settings = [("output.session_sample", "0.37")]
    if !scenario.runsFast || isWholeMinutes { settings.append(("output.interval", scenario.runsFast ? "2min" : "23s")) }
    guard scenario.kind == .platform else { return settings.map(override) }
    settings += [("player.frame_sample", "0.02"), ("player.cmcd_sample", "0.3")]
    let channels = scenario.live.map { LiveChannelSettings.settings.resolved($0) }
    settings.append(("live", JSONValue.array([["name": "idle"]] + channels).text()))
    // A failover expects the load that it will bring, which may reach any threshold on a small link.
    let hasSmallLinks = !scenario.cdn.edge.listed.isEmpty || scenario.failures.contains { $0.kind is EdgeLinkFailure }
    if let steering = scenario.cdn.steering, steering.above == nil, scenario.cdn.overflow == nil, !hasSmallLinks,
      steering.interval == SteeringSettings().interval
    {
      settings.append(("cdn.steering.above", "10"))
    }
    return settings.map(override)
  }

  private static func override(_ path: String, _ value: String) -> ScenarioOverride {
    ScenarioOverride(path: path, value: value, origin: "--set \(path)=\(value)")
  }

  /// Metrics that are defined by the windows of the time series.
  private static func dependsOnObservation(_ metric: String) -> Bool {
    ["full_s", "cold_", "history_needed"].contains { part in
      metric.split(separator: part, omittingEmptySubsequences: false).count > 1
    }
      || ["events"].contains(metric)
  }

  /// The difference that rounding may cause.
  private static func tolerance(of row: MetricRow) -> Double { 1e-4 * max(abs(row.value), 1e-6) }

  /// The first result in which two runs differ, in words.
  static func difference(between first: PlatformResults, and second: PlatformResults) -> String? {
    var values: [String: Double] = [:]
    func name(_ row: MetricRow) -> String { "\(row.component).\(row.metric) of \(row.entity)" }
    for row in second.summary { values[name(row)] = row.value }
    for row in first.summary where !dependsOnObservation(row.metric) && !["engine", "frames"].contains(row.component) {
      let other = values[name(row)] ?? .nan
      let isEqual = abs(row.value - other) <= tolerance(of: row)
      if !isEqual, !(row.value.isNaN && other.isNaN) { return "\(name(row)) changes from \(row.value) to \(other)" }
    }
    return nil
  }

  /// The first row of summary.csv that only one of two runs has.
  static func unsharedRow(of first: [MetricRow], and second: [MetricRow]) -> String? {
    func names(_ rows: [MetricRow]) -> Set<String> {
      let fixed = rows.filter {
        $0.entity == "all" || Metrics.metric($0.component, $0.metric)?.isShown(.namesParts) != true
      }
      return Set(fixed.map { "\($0.component).\($0.metric) of \($0.entity)" })
    }
    return names(first).symmetricDifference(names(second)).min()
  }

  /// Runs the neutral variant of a scenario, and another seed; returns the first relation that is broken.
  static func violation(in file: ScenarioFile, _ results: PlatformResults, identity: RunIdentity) throws -> String? {
    let catalog = Catalog.shared(scenario: file.scenario.withoutIdleChannels, pattern: file.pattern, identity: identity)
    if let outside = results.valueOutOfRange(topBitrateKbps: catalog.topBitrateKbps) { return outside }
    let reseeded = try RunScheduler(jobs: 1).results(of: file, RunIdentity(seed: identity.seed + 1))
    if let row = unsharedRow(of: results.summary, and: reseeded.summary) {
      return "\(row) is written for only one of the seeds \(identity.seed) and \(identity.seed + 1)"
    }
    // Some media have no frames to replay.
    let overrides = neutralOverrides(for: file.scenario).filter { (try? file.with([$0])) != nil }
    let neutral = try RunScheduler(jobs: 1).results(of: file.with(overrides), identity)
    return difference(between: results, and: neutral).map { change in
      "\(change) with " + overrides.map { "--set '\($0.path)=\($0.value)'" }.joined(separator: " ")
    }
  }
}
