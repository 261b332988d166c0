import Findings
import Platform
import Reporting
package import ScenarioFiles
import Scenarios
import Synchronization
import TextFormats

// The time and the memory that runs are expected to take.
extension RunScheduler {
  /// The expected time of a command's steps.
  final class ExpectedSteps: Sendable {
    private let seconds = Mutex((unannounced: 0.0, begun: 0.0, toCome: 0.0))
    /// The shares of the whole command that have begun, and at which the known steps end.
    private let shares = Mutex((begun: 0.0, end: 1.0))

    /// Adds a step, and returns whether it is to be announced; several short ones add up.
    func add(_ step: Double) -> Bool {
      seconds.withLock { sums in
        sums.toCome += step
        sums.unannounced += step
        guard sums.unannounced >= ExpectedTime.shortestAnnouncedS else { return false }
        sums.unannounced = 0
        return true
      }
    }

    /// Begins some of the work, and returns the shares of the whole command at which it begins and ends.
    func begin(_ work: Double) -> ClosedRange<Double> {
      let (before, toCome) = seconds.withLock { sums in
        defer { sums.begun += work }
        sums.toCome = max(0, sums.toCome - work)
        return (sums.begun, sums.toCome)
      }
      return shares.withLock { shares in
        guard work + toCome > 0 else { return 0...1 }
        // Work that nobody has foreseen needs room.
        let first = shares.begun < shares.end ? shares.begun : shares.end * before / (before + work + toCome)
        shares.begun = toCome > 0 ? first + (shares.end - first) * work / (work + toCome) : shares.end
        return first...shares.begun
      }
    }

    func end(at share: Double) { shares.withLock { $0.end = share } }
  }

  /// Shows some work as the first part of a command, because only its results tell how long the rest will take.
  package func leavingProgress<Result>(_ share: Double, during work: () throws -> Result) rethrows -> Result {
    steps.end(at: 1 - share)
    defer { steps.end(at: 1) }
    return try work()
  }

  /// The number and the expected time of the runs of a request that are not stored, and the scenarios that they run.
  func work(of request: RunRequest) -> (runs: Int, seconds: Double, files: [ScenarioFile]) {
    var work = (runs: 0, seconds: 0.0, files: [ScenarioFile]())
    let stored = Dictionary(grouping: store?.runs(of: request) ?? [], by: \.source)
    let groups = request.groups
    for (index, source) in request.sources.enumerated() {
      let runs = request.numbers.count - stored[index, default: []].count
      let played = request.played?.source == index ? request.played?.file : nil
      let leader = groups.first { $0.contains(index) }?[0] ?? index
      work.runs += runs
      for case let file? in [source.file, played] where runs > 0 && file.scenario.kind == .platform {
        let time = RunTime(
          scenario: file.scenario, pattern: file.pattern, sample: file.decideViewerSample(jobs: jobs),
          purpose: file.purpose,
          sharesCaches: file.scenario.cdn == request.sources[leader].file.scenario.cdn)
        let isShared = file.scenario.mode == source.file.scenario.mode && leader != index
        work.seconds += Double(runs) * (isShared ? time.secondsWhenShared : time.seconds)
        work.files.append(file)
      }
    }
    return work
  }

  /// Prints the expected cost of the runs that are not stored, if they make the command long.
  ///
  /// - Parameter requests: each with the number of times that it, or one like it, will be made.
  package func announce(_ title: String, _ requests: [(request: RunRequest, times: Int)]) throws {
    guard !isQuiet else { return }
    var (runs, seconds, gigabytes) = (0, 0.0, 0.0)
    for (request, times) in requests where times > 0 {
      let work = work(of: request)
      runs += times * work.runs
      seconds += Double(times) * work.seconds
      for file in work.files { gigabytes = max(gigabytes, try file.memory()) }
    }
    guard steps.add(seconds) else { return }
    Self.announce(title, runs: runs, seconds: seconds, gigabytes: gigabytes)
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
