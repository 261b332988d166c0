package import Platform
import Scenarios
import Synchronization

/// Keeps the decision who is played, which takes a second for a large platform.
final class DecidedSample: Sendable {
  fileprivate let value: Mutex<ViewerSample?>

  init(_ sample: ViewerSample? = nil) { value = Mutex(sample) }
}

extension ScenarioFile {
  /// Who is played in the runs of this scenario.
  package var viewerSample: ViewerSample { decideViewerSample(jobs: 1) }

  /// The same, on several threads if it is not known yet.
  @discardableResult
  package func decideViewerSample(jobs: Int) -> ViewerSample {
    decidedSample.value.withLock { known in
      let sample =
        known
        ?? ViewerSample(
          scenario: scenario, pattern: pattern, edgeTrace: edgeTrace, seed: UInt64(scenario.seed), jobs: jobs)
      known = sample
      return sample
    }
  }

  /// The value of `viewers.sample_rate`, with `"auto"` resolved; 1 in exact mode, which ignores it.
  package var viewerSampleRate: Int { scenario.runsFast ? ViewerSample.rate(of: scenario) : 1 }

  /// The sampling rates that the scenario leaves to simrun; `nil` where it sets them, or samples nothing.
  package var automaticSampleRate: Int? { scenario.samplesCaches && scenario.cdn.sampleRate == nil ? sampleRate : nil }
  package var automaticViewerSampleRate: Int? {
    scenario.runsFast && scenario.viewers.sampleRate == nil ? viewerSampleRate : nil
  }

  /// Whether a run is so large that its subsamples give the intervals of a comparison.
  package var needsOneReplication: Bool { viewerSampleRate > 1 || scenario.runsCachesOnly }

  /// The same scenario with other played viewers.
  package func playing(_ sample: ViewerSample) -> ScenarioFile {
    var file = self
    file.decidedSample = DecidedSample(sample)
    return file
  }

  /// The sampling rate of the caches in a run of this scenario by itself.
  package var sampleRate: Int { scenario.samplesCaches ? SegmentSample.rate(scenario: scenario, catalog: catalog) : 1 }

  /// The overrides that `--vary` has made.
  package var varied: [ScenarioOverride] { overrides.filter { $0.cause == .vary } }

  /// Its path, and the varied settings that can change the requests at its caches.
  package var requestSettings: [String] {
    varied.filter { !$0.keepsRequests }.map { "\($0.path)=\($0.value)" } + [path]
  }

  /// The catalog of its first replication.
  package var catalog: Catalog {
    Catalog.shared(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: UInt64(scenario.seed)))
  }
}

extension ScenarioOverride {
  package var keepsRequests: Bool { Feature.of(key: path)?.keepsRequests == true }

  package static func commonRate(_ rate: Int, at path: String) -> ScenarioOverride {
    ScenarioOverride(path: path, value: "\(rate)", origin: "the comparison's sampling rate", cause: .chosen(note: nil))
  }
}
