import Synchronization

/// Runs independent pieces of work, such as replications, on several threads, with results in order.
///
/// Each piece depends on its number alone and results are handed back by number, so the number of threads cannot
/// change a bit of them.
package enum ReplicationPool {
  /// The results of `work` for every number from 0 below `count`, in order, on up to `jobs` threads (at least one).
  ///
  /// The calling thread does the first piece. If that piece shares work again, the other threads help when they are free.
  package static func map<Result: Sendable>(
    count: Int, jobs: Int, _ work: @escaping @Sendable (Int) -> Result
  ) -> [Result] {
    results(count: count, jobs: jobs, work)
  }

  /// The processors that this process may use.
  package static var processors: Int { ProcessLimits.current.processors }

  fileprivate static func results<Result>(count: Int, jobs: Int, _ work: (Int) -> Result) -> [Result] {
    [Result](unsafeUninitializedCapacity: count) { cells, filledCount in
      // Each cell is written by one thread, and read only after all have finished.
      run(count: count, jobs: jobs) { [cells] in cells.initializeElement(at: $0, to: work($0)) }
      filledCount = count
    }
  }

  fileprivate static func run(count: Int, jobs: Int, _ work: (Int) -> Void) {
    guard jobs > 1 && count > 1 else { return (0..<count).forEach(work) }
    withoutActuallyEscaping(work) { work in
      let pieces = NumberedPieces(1..<count, work: work)
      HelperThreads.shared.share(pieces, among: min(jobs, count) - 1, jobs: jobs) {
        work(0)
        pieces.run()
      }
    }
  }
}

extension Array {
  /// Does something with every element on up to `jobs` threads; which thread does what leaves no trace.
  ///
  /// - Precondition: what `body` changes for one element it does not touch for another.
  package func each(jobs: Int, _ body: (Element) -> Void) {
    ReplicationPool.run(count: count, jobs: jobs) { body(self[$0]) }
  }

  /// The same with the results in the order of the elements.
  package func map<Result>(jobs: Int, _ transform: (Element) -> Result) -> [Result] {
    ReplicationPool.results(count: count, jobs: jobs) { transform(self[$0]) }
  }
}

/// Hands out numbers to threads.
private final class NumberedPieces: SharedWork, @unchecked Sendable {
  private let end: Int
  private let work: (Int) -> Void
  private let next: Atomic<Int>

  init(_ numbers: Range<Int>, work: @escaping (Int) -> Void) {
    end = numbers.upperBound
    next = Atomic(numbers.lowerBound)
    self.work = work
  }

  override func run() {
    while true {
      let number = next.wrappingAdd(1, ordering: .relaxed).oldValue
      guard number < end else { return }
      work(number)
    }
  }
}
