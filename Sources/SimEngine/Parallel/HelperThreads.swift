import Glibc

/// Work that several threads can do together: each calls `run`, which returns when nothing is left to begin.
class SharedWork: @unchecked Sendable {
  /// The helper threads that are in `run`; guarded by their lock.
  fileprivate var helperCount = 0

  func run() { preconditionFailure("a subclass has the work") }
}

/// The threads that help with the shared work of the whole process.
///
/// They are kept between calls, because a run shares thousands of small pieces. A caller never waits for a helper to
/// begin, so on a busy machine it does the work alone. Nested calls share the threads of the largest number of jobs.
final class HelperThreads: @unchecked Sendable {
  static let shared = HelperThreads()

  private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
  private let hasOffers = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
  private let hasFinished = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
  /// The work that waits for helpers, once for each helper that it can use.
  private var offers: [SharedWork] = []
  private var threadCount = 0
  private var busyCount = 0
  private var threadLimit = 0

  private init() {
    pthread_mutex_init(mutex, nil)
    pthread_cond_init(hasOffers, nil)
    pthread_cond_init(hasFinished, nil)
  }

  /// Calls `ownPart` while up to `helpers` threads run the work, and returns when all who have begun it are done.
  ///
  /// - Parameter jobs: the threads that the process may use, the calling one included.
  func share(_ work: SharedWork, among helpers: Int, jobs: Int, ownPart: () -> Void) {
    pthread_mutex_lock(mutex)
    offers.append(contentsOf: repeatElement(work, count: helpers))
    threadLimit = max(threadLimit, jobs - 1)
    let wantedThreads = min(threadLimit, busyCount + offers.count)
    while threadCount < wantedThreads, startThread() { threadCount += 1 }
    pthread_mutex_unlock(mutex)
    for _ in 0..<helpers { pthread_cond_signal(hasOffers) }

    ownPart()

    pthread_mutex_lock(mutex)
    offers.removeAll { $0 === work }
    while work.helperCount > 0 { pthread_cond_wait(hasFinished, mutex) }
    pthread_mutex_unlock(mutex)
  }

  /// Returns `false` if the system refuses; the threads that exist then do the work.
  private func startThread() -> Bool {
    var thread = pthread_t()
    let status = pthread_create(&thread, nil, { _ in HelperThreads.shared.serve() }, nil)
    return status == 0
  }

  private func serve() -> UnsafeMutableRawPointer? {
    pthread_mutex_lock(mutex)
    while true {
      while offers.isEmpty { pthread_cond_wait(hasOffers, mutex) }
      helpWithFirstOffer()
    }
  }

  /// Holds the lock at its start and its end, so the work is released before its caller can go on.
  @inline(never)
  private func helpWithFirstOffer() {
    let work = offers.removeFirst()
    work.helperCount += 1
    busyCount += 1
    pthread_mutex_unlock(mutex)
    work.run()
    pthread_mutex_lock(mutex)
    busyCount -= 1
    work.helperCount -= 1
    if work.helperCount == 0 { pthread_cond_broadcast(hasFinished) }
  }
}
