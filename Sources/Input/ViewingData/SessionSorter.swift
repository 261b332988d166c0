import SimEngine
package import TextFormats

/// Sorts any number of sessions by arrival time in bounded memory: an external merge sort.
///
/// Simultaneous sessions are ordered by their `number`, and then keep the order in which they were added.
package struct SessionSorter {
  private let batchSize: Int
  private var batch: [RecordedSession] = []
  private let stored: ScratchArray<RecordedSession>
  /// The sorted runs in `stored`; a batch that continues the last run extends it.
  private var runs: [Range<Int>] = []

  package init(batchSize: Int = 1 << 18) {
    self.batchSize = batchSize
    stored = ScratchArray(memoryLimit: batchSize)
  }

  package var count: Int { stored.count + batch.count }

  package mutating func add(_ session: RecordedSession) throws(FileError) {
    batch.append(session)
    if batch.count == batchSize { try flush() }
  }

  private static func precedes(_ left: RecordedSession, _ right: RecordedSession) -> Bool {
    (left.arrivedS, left.number) < (right.arrivedS, right.number)
  }

  private mutating func flush() throws(FileError) {
    guard !batch.isEmpty else { return }
    batch.sort(by: Self.precedes)
    let continues = !runs.isEmpty && !Self.precedes(batch[0], stored[stored.count - 1])
    let start = continues ? runs.removeLast().lowerBound : stored.count
    try stored.append(contentsOf: batch)
    runs.append(start..<stored.count)
    batch.removeAll(keepingCapacity: true)
  }

  /// Returns all sessions in order.
  package mutating func finish() throws(FileError) -> ScratchArray<RecordedSession> {
    try flush()
    guard runs.count > 1 else { return stored }
    let merged = ScratchArray<RecordedSession>(memoryLimit: batchSize)
    var buffers = runs.map { _ in ArraySlice<RecordedSession>() }
    // The next session of each run, the earliest last.
    var heads: [(session: RecordedSession, run: Int)] = []
    func advance(_ run: Int) {
      if buffers[run].isEmpty {
        buffers[run] = stored[runs[run].prefix(1_024)][...]
        runs[run] = runs[run].dropFirst(1_024)
      }
      guard let next = buffers[run].popFirst() else { return }
      let place = heads.partitioningIndex {
        $0.run < run ? !Self.precedes(next, $0.session) : Self.precedes($0.session, next)
      }
      heads.insert((next, run), at: place)
    }
    for run in runs.indices { advance(run) }
    while let head = heads.popLast() {
      batch.append(head.session)
      advance(head.run)
      guard batch.count == 4_096 || heads.isEmpty else { continue }
      try merged.append(contentsOf: batch)
      batch.removeAll(keepingCapacity: true)
    }
    return merged
  }
}
