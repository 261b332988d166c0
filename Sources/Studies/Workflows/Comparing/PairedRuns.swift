import CDNModel
import Findings
import Platform
import Runs
import ScenarioFiles
import Scenarios
import TextFormats

/// Runs of several configurations that play the same viewers, so that most of the noise cancels in their differences.
struct PairedRuns {
  private(set) var request: RunRequest

  /// - Parameter played: with `--shadow`, the place of the baseline and its played scenario.
  init(
    _ configurations: [Configuration], numbers: Range<Int>, played: (source: Int, file: ScenarioFile)? = nil,
    addsBounds: Bool = false, areExtra: Bool = false, engine: EngineOptions
  ) {
    // Other extra runs are paired with the first runs, and must be counted as those are.
    let areRepetitions = areExtra && numbers.lowerBound > 0
    let sources = zip(configurations.withSharedViewers, configurations).map { configuration, own in
      RunSource(name: own.name, file: configuration.file, isExtra: areExtra) { hash in
        // Results with `--shadow` are reused only with the same played baseline, and likewise where other configurations
        // make this one play more viewers than it would by itself.
        let sample = configuration.file.viewerSample
        let viewers =
          played.map { "shadow of \(hash($0.file))" } ?? (sample == own.file.viewerSample ? nil : "\(sample)")
        return [viewers, addsBounds ? "with bounds" : nil, areRepetitions ? "repetition" : nil].compactMap(\.self)
      }
    }
    request = RunRequest(sources, numbers: numbers)
    request.isComparison = true
    request.played = played
    request.addsBounds = addsBounds
    request.hasSeries = !areExtra
    request.skipsWarmupTotals = areRepetitions
    request.engine = engine
  }

  /// - Throws: `InputError` for a configuration that needs more memory than there is, or whose caches cannot be built.
  func check() throws {
    var largest = 0.0
    let played = request.played.map { [(request.sources[$0.source].name, $0.file)] } ?? []
    for (name, file) in request.sources.map({ ($0.name, $0.file) }) + played {
      let place = InputPlace(source: "configuration \(name)")
      if let objection = file.scenario.objectionToPlugins { throw InputError(place, objection) }
      let cdn = file.scenario.cdn
      let load = CacheLoad(sampleRate: file.sampleRate, objectCount: 0)
      do {
        let caches: [CacheSettings?] = [cdn.edge.cache, cdn.regional?.tier.cache, cdn.shield?.cache]
        for cache in caches { _ = try cache?.makeCache(for: load, seed: 0) }
        largest = max(largest, try file.memory())
      } catch {
        throw InputError(place, "\(error)")
      }
    }
    try RunScheduler(jobs: 1).checkMemory(of: request, largestRun: largest)
  }

  /// Returns the replications of each configuration; after an interruption, those that all have finished.
  func run(on scheduler: RunScheduler, title: String) throws -> [[Replication]] {
    let runs = try scheduler.runUntilInterrupted(request, title: title).finished
    // A full upstream link shows only in the run. Where one configuration has had to play everyone, all do.
    func isSampled(_ run: Replication) -> Bool { run.value(Metrics.viewerSample.sampledSites) ?? 0 > 0 }
    // With a lock timeout or without coalescing, such a link restarts the run in exact mode.
    let becameExact = zip(request.sources, runs).contains { source, own in
      !source.file.scenario.sharesEveryFetch && !own.allSatisfy(isSampled) && source.file.viewerSample.sampledSites > 0
    }
    let hasFullLink = becameExact || runs.joined().contains { $0.value(Metrics.viewerSample.upstreamLink) ?? 0 > 0 }
    let isComplete = runs[0].count == request.numbers.count
    guard isComplete, request.played == nil, hasFullLink, runs.joined().contains(where: isSampled) else { return runs }
    var everyone = request
    everyone.sources = request.sources.map(\.withEveryonePlayed)
    for (source, replications) in runs.enumerated() {
      for run in replications where !isSampled(run) {
        everyone.add(run, of: source)
      }
    }
    return try scheduler.runUntilInterrupted(everyone, title: title).finished
  }
}

extension [Configuration] {
  /// The configurations, each of which plays the viewers that any of them does.
  var withSharedViewers: [Configuration] {
    let own = map(\.file.viewerSample)
    return zip(self, own).map { configuration, sample in
      var shared = sample
      for other in own where shared.rate > 1 { shared.include(playersOf: other) }
      return configuration.with(configuration.file.playing(shared))
    }
  }
}
