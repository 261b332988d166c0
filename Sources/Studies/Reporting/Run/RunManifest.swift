// run.json: what was run, so that any number can be traced to its scenario, seed and version.

package import TextFormats

/// What `run.json` says.
///
/// Everything but `machine` is the same for the same scenario, seed and arguments.
package struct RunManifest: Sendable {
  /// How a run ended.
  package enum Status: String, Sendable {
    /// All results are there.
    case complete
    /// Interrupted: results are partial.
    case incomplete
  }

  package var toolVersion: String
  /// Revision of its source.
  package var gitRevision: String
  /// The arguments after the name of the tool.
  package var arguments: [String]
  package var scenarioName: String
  /// The scenario with all its defaults.
  package var scenario: JSONValue
  package var seed: UInt64
  /// How random streams follow from the seed, so that a change of it is visible.
  package var seedScheme: String
  package var replications: Int
  /// Digest over all events.
  package var digest: UInt64
  /// Events processed.
  package var eventCount: UInt64
  /// How the run ended.
  package var status: Status
  /// Names of the tables beside run.json.
  package var tables: [String] = []
  /// Every replication of every configuration, in the order of the tables.
  package var runs: [Run] = []
  /// What each configuration is, and each unchanged scenario that a comparison refers to.
  package var configurations: [JSONValue] = []
  /// The files that were read, each with its checksum.
  package var inputs: [JSONValue] = []
  /// The placement plan that was read from the output folder.
  package var previousPlan: JSONValue?
  package var warnings: [RunWarning] = []
  /// Where the segment sizes come from.
  package var media: String?
  /// Clock, processor time and memory; differs between runs.
  package var machine: ProcessMeasure

  package init(
    toolVersion: String, gitRevision: String, arguments: [String], scenarioName: String, scenario: JSONValue,
    seed: UInt64, seedScheme: String, replications: Int, digest: UInt64, eventCount: UInt64, status: Status,
    machine: ProcessMeasure
  ) {
    self.toolVersion = toolVersion
    self.gitRevision = gitRevision
    self.arguments = arguments
    self.scenarioName = scenarioName
    self.scenario = scenario
    self.seed = seed
    self.seedScheme = seedScheme
    self.replications = replications
    self.digest = digest
    self.eventCount = eventCount
    self.status = status
    self.machine = machine
  }

  /// One replication of one configuration.
  package struct Run: Sendable, Equatable {
    /// `base`, or the varied values.
    package var configuration: String
    /// SHA-256 of all that it was made from: its resolved scenario and the files that it read.
    package var inputSHA256: String
    /// Number of the replication.
    package var replication: UInt64
    package var digest: UInt64
    package var events: UInt64
    /// Simulated time that it reached, in nanoseconds.
    package var reachedNs: Int64
    /// Whether it reached the scenario's end.
    package var isComplete: Bool
    /// In fast mode: the sampling rate of the caches, and the error of the edge's byte hit ratio that is due to it.
    package var sampleRate: Int?
    package var samplingError = 0.0
    /// Who was played, and the standard errors of the viewer metrics; `null` where `viewers.sample_rate` is 1.
    package var viewerSampling = JSONValue.null

    /// A replication.
    package init(
      configuration: String, inputSHA256: String, replication: UInt64, digest: UInt64, events: UInt64,
      reachedNs: Int64, isComplete: Bool
    ) {
      self.configuration = configuration
      self.inputSHA256 = inputSHA256
      self.replication = replication
      self.digest = digest
      self.events = events
      self.reachedNs = reachedNs
      self.isComplete = isComplete
    }

    /// The entry of run.json.
    package var json: JSONValue {
      [
        "configuration": .text(configuration), "input_sha256": .text(inputSHA256),
        "replication": .integer(Int64(clamping: replication)), "digest": .text(RunManifest.text(digest: digest)),
        "event_count": .integer(Int64(clamping: events)), "reached_ns": .integer(reachedNs),
        "complete": .flag(isComplete),
        "sampling": sampleRate.map { ["rate": .integer(Int64($0)), "byte_hit_ratio_error": .number(samplingError)] }
          ?? .null,
        "viewer_sampling": viewerSampling,
      ]
    }

    /// Reads what `json` wrote; `nil` if the value is something else.
    package init?(_ value: JSONValue) {
      guard case .text(let configuration) = value["configuration"], case .text(let hash) = value["input_sha256"],
        case .integer(let replication) = value["replication"], case .text(let digest) = value["digest"],
        case .integer(let events) = value["event_count"], case .integer(let reached) = value["reached_ns"],
        case .flag(let isComplete) = value["complete"], let number = UInt64(exactly: replication),
        let digest = UInt64(digest, radix: 16), let events = UInt64(exactly: events)
      else { return nil }
      self.init(
        configuration: configuration, inputSHA256: hash, replication: number, digest: digest, events: events,
        reachedNs: reached, isComplete: isComplete)
      if case .integer(let rate)? = value["sampling"]?["rate"] { sampleRate = Int(rate) }
      if case .number(let error)? = value["sampling"]?["byte_hit_ratio_error"] { samplingError = error }
      viewerSampling = value["viewer_sampling"] ?? .null
    }
  }

  /// SHA-256 of the canonical text of the resolved scenario.
  package var scenarioSHA256: String { SHA256.hexadecimal(of: scenario.text()) }

  /// The digest as 16 hexadecimal digits.
  package static func text(digest: UInt64) -> String {
    let digits = String(digest, radix: 16)
    return String(repeating: "0", count: 16 - digits.count) + digits
  }

  /// The text of `run.json`.
  package var text: String {
    var json: JSONValue = [
      FormatVersion.key: .integer(FormatVersion.runManifest.current),
      "tool_version": .text(toolVersion), "git_revision": .text(gitRevision),
      "argv": .array(arguments.map { .text($0) }), "scenario_name": .text(scenarioName),
      // Seeds and counts beyond 2^63 do not fit JSON's integers; text keeps them exact.
      "seed": Int64(exactly: seed).map { .integer($0) } ?? .text("\(seed)"), "seed_scheme": .text(seedScheme),
      "replications": .integer(Int64(replications)), "status": .text(status.rawValue),
      "digest": .text(Self.text(digest: digest)), "event_count": .integer(Int64(clamping: eventCount)),
      "scenario_sha256": .text(scenarioSHA256), "scenario": scenario,
      "tables": .array(tables.map { .text($0) }), "runs": .array(runs.map(\.json)),
      "configurations": .array(configurations),
      "inputs": .array(inputs), "warnings": .array(warnings.map(\.json)),
      "machine": [
        "started_at": .text(machine.startedAt), "wall_s": .number(machine.wallSeconds),
        "cpu_s": .number(machine.cpuSeconds), "peak_memory_bytes": .integer(machine.peakMemoryBytes),
        "host": .text(machine.host), "system": .text(machine.system), "program": .text(machine.program),
      ],
    ]
    if let media { json["media"] = .text(media) }
    if let previousPlan { json["previous_plan"] = previousPlan }
    return json.text(indented: true) + "\n"
  }
}
