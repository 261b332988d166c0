import Glibc
import SimEngine
import Synchronization

/// The memory that runs share which go on at the same time.
///
/// A whole platform takes gigabytes, and a study has as many runs under way as there are processors: those for which there
/// is no room wait. No result depends on it.
package final class MemoryBudget: Sendable {
  /// The memory that this process may use: the machine's, or less under a cgroup limit or `ulimit -v`.
  package static let machine = MemoryBudget(gigabytes: Double(ProcessLimits.current.memoryBytes) / 1e9)

  package let gigabytes: Double
  private let taken = Mutex((runs: 0, gigabytes: 0.0))

  /// What several runs take of it together: needs are estimates, and the machine has other things to do.
  private static let sharedPart = 0.75

  init(gigabytes: Double) { self.gigabytes = gigabytes }

  /// The memory that one run holds.
  final class Reservation {
    private let budget: MemoryBudget
    private(set) var gigabytes: Double

    fileprivate init(_ gigabytes: Double, of budget: MemoryBudget) {
      (self.budget, self.gigabytes) = (budget, gigabytes)
      acquire()
    }

    /// Waits for room for another amount, before a restart.
    ///
    /// The old amount is released first, so that runs which all restart do not wait for each other.
    func change(to need: Double) {
      release()
      gigabytes = need
      acquire()
    }

    private func acquire() { while !budget.take(gigabytes) { usleep(20_000) } }
    fileprivate func release() { budget.taken.withLock { $0 = ($0.runs - 1, $0.gigabytes - gigabytes) } }
  }

  /// Does something that needs so many GB, as soon as there is room for it or nothing else goes on.
  func lending<Result>(_ need: Double, _ body: (Reservation) throws -> Result) rethrows -> Result {
    let reservation = Reservation(need, of: self)
    defer { reservation.release() }
    return try body(reservation)
  }

  /// How many runs fit side by side if each needs so many GB.
  func runsAtOnce(needing need: Double) -> Int { Int(min(1e9, Self.sharedPart * gigabytes / max(1e-9, need))) }

  /// Whether there was room.
  package func take(_ need: Double) -> Bool {
    taken.withLock { taken in
      guard taken.runs == 0 || taken.gigabytes + need <= Self.sharedPart * gigabytes else { return false }
      taken = (taken.runs + 1, taken.gigabytes + need)
      return true
    }
  }
}
