package import Platform
import Reporting
package import ScenarioFiles
import Scenarios
package import SimEngine
import TextFormats

/// What the runs of a configuration are made from; the store finds them by its name and hashes.
package struct RunSource: Sendable {
  package let name: String
  package private(set) var file: ScenarioFile
  /// The hash of all of it, and the same without the prices.
  package private(set) var input: String
  private(set) var unpricedInput: String
  /// Whether its runs are `ExtraRuns`, which have a shorter hash.
  let isExtra: Bool
  /// Whether its runs keep their `accounts`; the store has no place for these, so such a run is always simulated.
  package var keepsAccounts = false
  /// That of the `sharedEvents` of a cache run; the context must identify it.
  package var playedTraffic: PlayedTraffic?

  /// - Parameter context: what changes its runs besides the scenario, given the hash of any other scenario that takes part.
  package init(
    name: String, file: ScenarioFile, isExtra: Bool = false,
    context: (_ hash: (ScenarioFile) -> String) -> [String] = { _ in [] }
  ) {
    func identity(_ hash: @escaping (ScenarioFile) -> String) -> String {
      let parts = [hash(file)] + context(hash)
      return parts.count == 1 ? parts[0] : SHA256.hexadecimal(of: parts.joined(separator: " "))
    }
    self.name = name
    self.file = file
    self.isExtra = isExtra
    input = String(identity(\.inputSHA256).prefix(isExtra ? 16 : .max))
    unpricedInput = identity {
      $0.changed { $0 = $0.withoutPrices }.inputSHA256 + ($0.purpose.isCutShort ? " cut" : "")
    }
  }

  /// The same configuration after an upstream link has filled.
  package var withEveryonePlayed: RunSource {
    var sample = file.viewerSample
    sample.playEveryone(because: .upstreamLink)
    var source = self
    source.file = file.playing(sample)
    source.input += " everyone played"
    source.unpricedInput += " everyone played"
    return source
  }
}

/// The runs that a study asks of the scheduler: the same replications of each of some configurations.
package struct RunRequest: Sendable {
  package var sources: [RunSource]
  package var numbers: Range<Int>
  package var hasSeries = true
  /// For repetitions, of which only the measured period is read.
  package var skipsWarmupTotals = false
  /// A comparison shares work between its configurations, and continues without a cache run whose plug-in has failed.
  package var isComparison = false
  /// Whether the cache runs of a comparison get the bounds of their edge caches.
  package var addsBounds = false
  /// With `--shadow`: a played run, which adds its viewer metrics to the cache run of one source.
  package var played: (source: Int, file: ScenarioFile)?
  package var engine = EngineOptions()
  /// Runs that the study already has.
  var known: [Run: Replication] = [:]

  /// One replication of one source.
  struct Run: Hashable {
    let source: Int
    let number: Int
  }

  package init(_ sources: [RunSource], numbers: Range<Int> = 0..<1) {
    self.sources = sources
    self.numbers = numbers
  }

  package var count: Int { sources.count * numbers.count }

  /// Adds a run that need not be made again.
  package mutating func add(_ run: Replication, of source: Int) {
    known[Run(source: source, number: Int(run.number))] = run
  }
}

/// Options of the simulation engine, none of which changes a result.
package struct EngineOptions: Sendable {
  package var queue = QueueBacking.radix
  /// Whether events and CPU time are counted by kind of event.
  package var profilesEvents = false
  /// Where a benchmark collects the CPU time by phase.
  package var phases: PhaseTimes?

  package init() {}

  /// A stored run has no profile.
  var needsSimulation: Bool { profilesEvents || phases != nil }
}
