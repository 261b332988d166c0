import Findings
import Platform
import Reporting
package import ScenarioFiles
import Scenarios
import Synchronization
import TextFormats

// The time and the memory that runs are expected to take.
extension RunScheduler {
  /// The expected time of a command's steps since its last announcement, so that several short ones add up.
  final class UnannouncedTime: Sendable {
    private let seconds = Mutex(0.0)

    /// Adds a step, and returns whether it is to be announced.
    func add(_ step: Double) -> Bool {
      seconds.withLock { sum in
        sum += step
        guard sum >= ExpectedTime.shortestAnnouncedS else { return false }
        sum = 0
        return true
      }
    }
  }

  /// Prints the expected cost of the runs that are not stored, if they make the command long.
  ///
  /// - Parameter requests: each with the number of times that it, or one like it, will be made.
  package func announce(_ title: String, _ requests: [(request: RunRequest, times: Int)]) throws {
    guard !isQuiet else { return }
    var seconds = 0.0
    var gigabytes = 0.0
    var total = 0
    for (request, times) in requests {
      let stored = Dictionary(grouping: store?.runs(of: request) ?? [], by: \.source)
      let leaders = Set(request.groups.map(\.[0]))
      for (index, source) in request.sources.enumerated() {
        let runs = times * (request.numbers.count - stored[index, default: []].count)
        let played = request.played?.source == index ? request.played?.file : nil
        total += runs
        for case let file? in [source.file, played] where runs > 0 && file.scenario.kind == .platform {
          let time = RunTime(
            scenario: file.scenario, pattern: file.pattern, sample: file.viewerSample, purpose: file.purpose)
          let sharesVisits = file.scenario.runsCachesOnly && !leaders.contains(index)
          seconds += Double(runs) * (sharesVisits ? time.cacheSeconds : time.seconds)
          gigabytes = max(gigabytes, try file.memory())
        }
      }
    }
    guard unannounced.add(seconds) else { return }
    Self.announce(title, runs: total, seconds: seconds, gigabytes: gigabytes)
  }

  /// The same for some runs like that of one scenario.
  package func announce(_ file: ScenarioFile, runs: Int) throws {
    try announce(file.scenario.name, [(RunRequest([RunSource(name: "", file: file)]), runs)])
  }

  /// Reports why a run restarts and its expected cost, if it is long.
  static func announceRestart(
    of file: ScenarioFile, as scenario: Scenario, playing sample: ViewerSample, gigabytes: Double
  ) {
    let time = RunTime(scenario: scenario, pattern: file.pattern, sample: sample, purpose: file.purpose)
    guard time.seconds >= ExpectedTime.shortestAnnouncedS else { return }
    let reason =
      scenario.runsFast ? "an upstream link is full, so every player is simulated" : "the run needs exact mode"
    announce("\(scenario.name) restarts: \(reason)", runs: 1, seconds: time.seconds, gigabytes: gigabytes)
  }

  private static func announce(_ title: String, runs: Int, seconds: Double, gigabytes: Double) {
    let memory = "\(rounded(gigabytes)) GB of memory" + (runs > 1 ? " for each" : "")
    ExpectedTime.print(title, seconds: seconds, details: (runs > 1 ? " for \(runs) runs," : "") + " and \(memory)")
  }

  /// Refuses a request whose largest run does not fit beside the results of all.
  package func checkMemory(of request: RunRequest, largestRun gigabytes: Double) throws {
    let results = request.resultGigabytes
    guard results + gigabytes > memory.gigabytes else { return }
    throw InputError(
      InputPlace(source: request.sources[0].file.path),
      "\(request.count) runs need about \(Self.rounded(results + gigabytes)) GB of memory, \(Self.rounded(results)) of it "
        + "for their results, and this machine has \(Self.rounded(memory.gigabytes)) for this process",
      suggestion: "compare fewer configurations or replications, lower scale.fraction, or lengthen output.interval")
  }

  private static func rounded(_ value: Double) -> String { DisplayNumber.significant(value, digits: 2) }
}

extension RunRequest {
  /// GB that the results of all runs take; they are held until they are written.
  var resultGigabytes: Double {
    sources.reduce(0) { $0 + ResultMemory.gigabytes(of: $1.file.scenario) } * Double(numbers.count)
  }
}
