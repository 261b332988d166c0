import Glibc
import SimEngine
import Synchronization

/// The memory that runs share which go on at the same time.
///
/// A whole platform takes gigabytes, and a study has as many runs under way as there are processors: those for which there
/// is no room wait. No result depends on it.
public final class MemoryBudget: Sendable {
  /// The memory that this process may use: the machine's, or less under a cgroup limit or `ulimit -v`.
  public static let machine = MemoryBudget(gigabytes: Double(ProcessLimits.current.memoryBytes) / 1e9)

  /// All that there is.
  public let gigabytes: Double
  private let taken = Mutex((runs: 0, gigabytes: 0.0))

  /// What several runs take of it together: needs are estimates, and the machine has other things to do.
  private static let sharedPart = 0.75

  init(gigabytes: Double) { self.gigabytes = gigabytes }

  /// Does something that needs so many GB, as soon as there is room for it or nothing else goes on.
  func lending<Result>(_ need: Double, _ body: () throws -> Result) rethrows -> Result {
    while !take(need) { usleep(20_000) }
    defer { taken.withLock { $0 = ($0.runs - 1, $0.gigabytes - need) } }
    return try body()
  }

  /// Whether there was room.
  func take(_ need: Double) -> Bool {
    taken.withLock { taken in
      guard taken.runs == 0 || taken.gigabytes + need <= Self.sharedPart * gigabytes else { return false }
      taken = (taken.runs + 1, taken.gigabytes + need)
      return true
    }
  }
}
