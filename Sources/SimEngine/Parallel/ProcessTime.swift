package import Glibc
import Synchronization

/// The CPU time of this process together with the programs that it starts, such as plug-ins.
package enum ProcessTime {
  /// The system adds a child's time to ours only when the child has ended, so the running ones are listed here.
  private static let running = Mutex<Set<pid_t>>([])

  /// Counts a child from now on.
  package static func childStarted(_ child: pid_t) { running.withLock { _ = $0.insert(child) } }

  /// Call this before waiting for the child, because its process ID can be reused afterwards.
  package static func childEnds(_ child: pid_t) { running.withLock { _ = $0.remove(child) } }

  /// CPU seconds so far.
  package static var seconds: Double {
    var ended = rusage()
    getrusage(__rusage_who_t(RUSAGE_CHILDREN.rawValue), &ended)
    let endedSeconds = seconds(in: ended.ru_utime) + seconds(in: ended.ru_stime)
    return running.withLock { children in
      children.reduce(seconds(on: CLOCK_PROCESS_CPUTIME_ID) + endedSeconds) { sum, child in
        var clock = clockid_t()
        return clock_getcpuclockid(child, &clock) == 0 ? sum + seconds(on: clock) : sum
      }
    }
  }

  private static func seconds(in time: timeval) -> Double { Double(time.tv_sec) + Double(time.tv_usec) * 1e-6 }

  /// Returns the reading of a POSIX clock.
  package static func seconds(on clock: clockid_t) -> Double {
    var time = timespec()
    clock_gettime(clock, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) * 1e-9
  }
}
