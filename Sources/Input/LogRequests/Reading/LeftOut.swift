/// Why a line of a log is not used.
package enum LeftOutReason: String, Sendable, CaseIterable {
  /// The line is not written in any known way: broken lines, binary data.
  case unreadable = "not readable"
  /// The line has no address that was asked for, as after a broken TLS greeting.
  case noAddress = "no address"
  /// Something else than GET or HEAD.
  case otherMethod = "neither GET nor HEAD"
  /// The server refused or failed: 404 and the like.
  case failed = "refused or failed"
  /// The cache had no part in it: health checks, passes.
  case notCached = "not for the cache"
  /// Crawlers, monitors and other programs.
  case program = "from programs"
  /// Neither video nor sound: pictures, subtitles, pages.
  case notMedia = "neither video nor audio"
  /// Days away from all others: the clock was wrong.
  case otherTime = "far from the others in time"
}

/// How many lines of a log were not used, by reason, with an example each.
package struct LeftOutLines: Sendable {
  /// Lines that were read.
  package var lines = 0
  private var counts = [Int](repeating: 0, count: LeftOutReason.allCases.count)
  private var examples = [String](repeating: "", count: LeftOutReason.allCases.count)

  /// None.
  package init() {}

  /// Counts a line; the first one of a reason is kept as its example.
  package mutating func add(_ reason: LeftOutReason, example: @autoclosure () -> String) {
    guard let index = LeftOutReason.allCases.firstIndex(of: reason) else { return }
    if counts[index] == 0 { examples[index] = example() }
    counts[index] += 1
  }

  /// Counts the lines that a later stage left out, too.
  package func adding(_ other: LeftOutLines) -> LeftOutLines {
    var sum = self
    for index in counts.indices {
      if counts[index] == 0 { sum.examples[index] = other.examples[index] }
      sum.counts[index] += other.counts[index]
    }
    return sum
  }

  /// Lines left out for a reason.
  package subscript(reason: LeftOutReason) -> Int {
    LeftOutReason.allCases.firstIndex(of: reason).map { counts[$0] } ?? 0
  }

  /// One text a reason that occurred: `12 lines left out: refused or failed, such as ...`.
  package var texts: [String] {
    LeftOutReason.allCases.indices.filter { counts[$0] > 0 }.map { index in
      "\(counts[index]) lines skipped, \(LeftOutReason.allCases[index].rawValue): \(examples[index])"
    }
  }
}
