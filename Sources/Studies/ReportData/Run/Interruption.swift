// SIGINT and SIGTERM. They end the process at once, except in a command that polls for them to save partial results.

import Glibc
import Synchronization
package import TextFormats

/// A request by the user or the system to end the process.
package enum Interruption {
  private static let flag = Atomic<Bool>(false)
  private static let isPolled = Atomic<Bool>(false)

  /// The time that a polling command gets to end; Slurm and Kubernetes wait 30 s by default before they kill it.
  private static let graceSeconds: UInt32 = 20

  /// The run was asked to end.
  ///
  /// Polling costs one relaxed load.
  package static var requested: Bool { flag.load(ordering: .relaxed) }

  /// From now on SIGINT and SIGTERM remove temporary files and exit with status 130, until `startPolling` is called.
  package static func install() {
    // Globals are initialised here, never inside the handler.
    flag.store(false, ordering: .relaxed)
    isPolled.store(false, ordering: .relaxed)
    TemporaryPaths.prepare()
    var action = sigaction()
    action.__sigaction_handler.sa_handler = { Interruption.handle($0) }
    // A second signal of the same kind has its default effect.
    action.sa_flags = Int32(bitPattern: UInt32(SA_RESETHAND)) | Int32(SA_RESTART)
    // A parent may have started us from a thread that blocks signals.
    var signals = sigset_t()
    sigemptyset(&signals)
    for number in [SIGINT, SIGTERM, SIGALRM] {
      sigaction(number, &action, nil)
      sigaddset(&signals, number)
    }
    pthread_sigmask(SIG_UNBLOCK, &signals, nil)
  }

  /// From now on a signal sets `requested`, and ends the process only after a grace period.
  ///
  /// Call it after the input has been read, before work that polls `requested` or is about to finish.
  package static func startPolling() { isPolled.store(true, ordering: .relaxed) }

  /// Throws ``Interrupted`` if the run was asked to end.
  package static func check() throws(Interrupted) {
    if requested { throw Interrupted() }
  }

  /// Runs in a signal handler, so it must not allocate or lock.
  private static func handle(_ signal: Int32) {
    if signal != SIGALRM, isPolled.load(ordering: .relaxed) {
      if !flag.exchange(true, ordering: .relaxed) { alarm(graceSeconds) }
      return
    }
    TemporaryPaths.removeAll()
    // The standard error may be a full pipe, and a blocked write would never end.
    var errors = pollfd(fd: STDERR_FILENO, events: Int16(POLLOUT), revents: 0)
    let message: StaticString = "simrun: interrupted\n"
    if poll(&errors, 1, 0) == 1, errors.revents == Int16(POLLOUT) {
      _ = write(STDERR_FILENO, message.utf8Start, message.utf8CodeUnitCount)
    }
    _exit(130)
  }
}
