internal import Synchronization

/// Counts what parallel runs have done and reports it.
final class ProgressLedger: Sendable {
  private let runs: Int
  private let report: (@Sendable (Int, Int, Int64) -> Void)?
  private let state = Mutex((finished: 0, requests: Int64(0)))

  init(runs: Int, report: (@Sendable (Int, Int, Int64) -> Void)?) {
    self.runs = runs
    self.report = report
  }

  func advance(_ requests: Int64) {
    guard let report else { return }
    let now = state.withLock { state in
      state.requests += requests
      return state
    }
    report(now.finished, runs, now.requests)
  }

  func finishRun() {
    guard let report else { return }
    let now = state.withLock { state in
      state.finished += 1
      return state
    }
    report(now.finished, runs, now.requests)
  }
}
