import Synchronization

/// Adds up the progress of tasks that run on several threads.
final class TaskProgress: Sendable {
  private let state: Mutex<(shares: [Double], sum: Double)>
  private let report: @Sendable (Double) -> Void

  /// - Parameter report: told how many tasks are done, parts of tasks included.
  init(tasks: Int, report: @escaping @Sendable (Double) -> Void) {
    state = Mutex(([Double](repeating: 0, count: tasks), 0))
    self.report = report
  }

  /// A task has done a share of its work, from 0 to 1.
  func update(_ task: Int, _ share: Double) {
    let sum = state.withLock { state in
      state.sum += share - state.shares[task]
      state.shares[task] = share
      return state.sum
    }
    report(sum)
  }
}
