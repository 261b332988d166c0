internal import Synchronization

/// Counts what parallel runs have done and reports it.
final class ProgressLedger: Sendable {

  private let runs: Int
  private let report: (@Sendable (Int, Int, Int64) -> Void)?
  private let state = Mutex((finished: 0, requests: Int64(0), byRun: [Int]()))

  init(runs: Int, report: (@Sendable (Int, Int, Int64) -> Void)?) {
    self.runs = runs
    self.report = report
  }

  /// Returns the number by which the run reports.
  func startRun() -> Int {
    state.withLock { state in
      state.byRun.append(0)
      return state.byRun.count - 1
    }
  }

  func finish(_ run: Int, requests: Int) {
    state.withLock { $0.finished += 1 }
    advance(run, to: requests)
  }

  func advance(_ run: Int, to requests: Int) {
    guard let report else { return }
    let now = state.withLock { state in
      state.requests += Int64(requests - state.byRun[run])
      state.byRun[run] = requests
      return (finished: state.finished, requests: state.requests)
    }
    report(now.finished, runs, now.requests)
  }
}
