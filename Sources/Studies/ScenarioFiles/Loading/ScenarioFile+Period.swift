import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// The mode and the duration of a scenario before an option made it a cache run; they give its events their day.
struct WrittenPeriod: Sendable {
  let mode: SimulationMode
  let duration: SimDuration?
  /// Whether the cache run stands for that very period.
  let isShadow: Bool

  /// `nil` unless the overrides are those of `--days` or `--shadow`.
  init?(of text: JSONText, replacedBy overrides: [ScenarioOverride]) {
    isShadow = overrides.contains { $0.cause == .shadow }
    guard isShadow || overrides.contains(where: { $0.cause == .days }) else { return nil }
    mode = text.root["fidelity"].flatMap { SimulationMode(rawValue: $0.value.plainText) } ?? .exact
    duration = text.root["duration"].flatMap { try? Quantity.nanoseconds($0.value.plainText) }.map { .nanoseconds($0) }
  }
}

extension ScenarioOverride {
  /// Makes a played scenario the cache run of the same period.
  package static let shadow = ScenarioOverride(path: "fidelity", value: "caches", origin: "--shadow", cause: .shadow)
}

extension ScenarioFile {
  /// The same scenario, in which a cache run measures its events.
  ///
  /// A `duration` that the file states is extended only if it has a day or more, and would not measure an event at all.
  var withEventsInPlace: ScenarioFile {
    var requested = scenario.period
    if case .commonDuration(let own)? = overrides.last(where: { $0.path == "duration" })?.cause {
      requested.duration = own
    }
    var file = measuringEvents
    if file.scenario.period != requested { file.purpose.requestedPeriod = requested }
    return file
  }

  private var measuringEvents: ScenarioFile {
    guard scenario.runsCachesOnly else { return self }
    var written = scenario
    written.mode = writtenPeriod?.mode ?? .caches
    if writtenPeriod?.isShadow == true {
      var shadow = changed { $0 = written.asCacheRun }
      shadow.purpose.isShadow = true
      return shadow
    }
    written.duration = writtenPeriod?.duration ?? scenario.duration
    let (events, warmup) = (scenario.events, scenario.warmup)
    let missesEvent = events.contains { scenario.span(of: $0).upperBound <= .zero + warmup }
    guard !events.isEmpty, writtenPeriod != nil || scenario.duration >= .day && missesEvent else { return self }
    let run = written.cacheRun(
      measuring: scenario.duration - warmup, after: warmup, events: .measured(withFailures: true))
    var file = changed { $0.period = run.period }
    guard run.duration > scenario.duration || run.warmup < warmup else { return file }
    func text(_ length: SimDuration) -> String { DisplayNumber.duration(length.seconds) }
    let change =
      run.duration > scenario.duration
      ? "the run is extended from \(text(scenario.duration)) to \(text(run.duration))"
      : "the warm-up is shortened from \(text(warmup)) to \(text(run.warmup))"
    let purpose = scenario.partlyMeasuredEvents.first.map { "it measures all of \($0.key)" }
    file.extended = (scenario.duration, "\(change), so that \(purpose ?? "\(events[0].key) keeps its weekday")")
    return file
  }

  /// The same scenario with overrides that state its period, which `--days` then no longer adjusts.
  package func withStatedPeriod(_ overrides: [ScenarioOverride]) throws -> ScenarioFile {
    var file = self
    file.writtenPeriod = nil
    return try file.with(overrides)
  }

  /// The `headroomRun` of its scenario.
  package var headroomRun: ScenarioFile {
    var file = changed { $0 = $0.headroomRun }
    file.purpose = RunPurpose(needsOnlyDemand: true)
    return file
  }

  /// The message for the user if the run ends before some events begin that have their own day.
  package var noteOfLaterEvents: String? {
    let end = SimTime.zero + scenario.duration
    let later = scenario.occurrences.filter { $0.span.lowerBound >= end }.map(\.event.key)
    guard let first = later.first, !purpose.isCutShort else { return nil }
    let subject = later.count == 1 ? "\(first) comes" : "\(first) and \(later.count - 1) more come"
    return "\(subject) after the run, and so only the monthly bill and the limits include that traffic"
  }

  /// Returns the message for the user if the run of any configuration was extended.
  package static func noteOfExtension(in configurations: [ScenarioFile]) -> String? {
    configurations.filter { $0.extended != nil }.max { $0.scenario.duration < $1.scenario.duration }?.extended?.note
  }
}
