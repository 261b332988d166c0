import Platform
import Scenarios
import Synchronization

/// Keeps the decision who is played, which takes a second for a large platform.
final class DecidedSample: Sendable {
  fileprivate let value: Mutex<ViewerSample?>

  init(_ sample: ViewerSample? = nil) { value = Mutex(sample) }
}

extension ScenarioFile {
  /// Who is played in the runs of this scenario.
  var viewerSample: ViewerSample {
    decidedSample.value.withLock { known in
      let sample =
        known ?? ViewerSample(scenario: scenario, pattern: pattern, edgeTrace: edgeTrace, seed: UInt64(scenario.seed))
      known = sample
      return sample
    }
  }

  /// The value of `viewers.sample_rate`, with `"auto"` resolved; 1 in exact mode, which ignores it.
  package var viewerSampleRate: Int { scenario.runsFast ? ViewerSample.rate(of: scenario) : 1 }

  /// The sampling rates that the scenario leaves to simrun; `nil` where it sets them, or samples nothing.
  var automaticSampleRate: Int? { scenario.samplesCaches && scenario.cdn.sampleRate == nil ? sampleRate : nil }
  var automaticViewerSampleRate: Int? {
    scenario.runsFast && scenario.viewers.sampleRate == nil ? viewerSampleRate : nil
  }

  /// Whether a run is so large that its subsamples give the intervals of a comparison.
  package var needsOneReplication: Bool { viewerSampleRate > 1 || scenario.runsCachesOnly }

  /// The same scenario with other played viewers.
  func playing(_ sample: ViewerSample) -> ScenarioFile {
    var file = self
    file.decidedSample = DecidedSample(sample)
    return file
  }
}

extension CompareStudy {
  /// The configurations, each of which plays the viewers that any of them does.
  var withSharedViewers: [Configuration] {
    let own = configurations.map(\.file.viewerSample)
    return zip(configurations, own).map { configuration, sample in
      var shared = sample
      for other in own where shared.rate > 1 { shared.include(playersOf: other) }
      return configuration.with(configuration.file.playing(shared))
    }
  }
}

extension ScenarioOverride {
  static func commonRate(_ rate: Int, at path: String) -> ScenarioOverride {
    ScenarioOverride(path: path, value: "\(rate)", origin: "the comparison's sampling rate")
  }
}
