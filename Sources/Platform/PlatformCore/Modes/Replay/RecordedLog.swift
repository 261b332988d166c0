import SimEngine

/// The request logs of all edge sites and providers over a whole run, kept for shadow replays.
///
/// Sendable because nothing changes it once the run is over.
final class RecordedLog: @unchecked Sendable {
  /// For each place its log in pieces, in time order.
  private var pieces: [[[LoggedRequest]]] = []

  /// Appends a log for each place.
  func append(_ logs: [[LoggedRequest]]) {
    while pieces.count < logs.count { pieces.append([]) }
    for (place, var log) in logs.enumerated() where !log.isEmpty {
      log.sortByTime()
      // A copy without spare capacity.
      pieces[place].append(log.withUnsafeBufferPointer { [LoggedRequest]($0) })
    }
  }

  /// Reads the log of one place window by window.
  struct Reader {
    fileprivate var pieces: ArraySlice<[LoggedRequest]>
    fileprivate var offset = 0

    mutating func entries(before end: SimTime) -> [LoggedRequest] {
      var entries: [LoggedRequest] = []
      while let piece = pieces.first {
        let stop = piece[offset...].firstIndex { $0.at >= end }
        entries += piece[offset..<(stop ?? piece.count)]
        offset = stop ?? 0
        if stop != nil { break }
        pieces.removeFirst()
      }
      return entries
    }
  }

  /// The logs of some places, for a replay.
  final class Source: RequestSource {
    private var readers: [Reader]

    init(_ readers: [Reader]) { self.readers = readers }

    func nextChange(after time: SimTime) -> SimTime { .distantFuture }

    func logs(in step: Range<SimTime>, jobs: Int, beside otherWork: [() -> Void]) -> [[LoggedRequest]] {
      otherWork.each(jobs: jobs) { $0() }
      return readers.indices.map { readers[$0].entries(before: step.upperBound) }
    }
  }

  func reader(of place: Int) -> Reader { Reader(pieces: place < pieces.count ? pieces[place][...] : []) }
}
