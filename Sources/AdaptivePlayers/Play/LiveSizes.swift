// A recorded title as an endless live stream: its sizes by segment and by chunk.

internal import SimEngine

/// The sizes of a stream that plays a title round and round, cut anew.
package struct LiveSizes {
  /// The title in segments of the stream.
  package let segments: PlayTitle
  /// The same in chunks.
  package let chunks: PlayTitle

  /// Cuts a title; where its own segments are longer than a chunk, their bytes are spread evenly.
  package init(_ title: PlayTitle, _ stream: LiveStream) {
    segments = title.cut(into: stream.segmentDuration)
    chunks = title.cut(into: stream.chunkDuration)
  }

  /// Lends the stream to `body`: by segment as a session sees it, and the sizes of its chunks.
  package func withViews<Result>(
    _ stream: LiveStream, audioKbps: Double?, _ body: (LiveTitle, SegmentSizes) -> Result
  ) -> Result {
    segments.withView(audioKbps: audioKbps) { whole in
      chunks.withView(audioKbps: audioKbps) { part in
        guard let sizes = part.sizes else { preconditionFailure("a title from a file has sizes") }
        return body(LiveTitle(stream, ladder: whole.ladder, sizes: whole.sizes), sizes)
      }
    }
  }
}

extension PlayTitle {
  /// The title in pieces of one length, repeated until it ends with a whole piece.
  func cut(into length: SimDuration) -> PlayTitle {
    let borders = starts(count: segmentCount + 1).map(\.nanoseconds)
    let total = borders[segmentCount]
    let columns = bitratesKbps.count
    // Bits of each quality before every border.
    var before = [Double](repeating: 0, count: columns)
    for bits in sizesBits { before.append(before[before.count - columns] + bits) }
    /// Bits of a quality from the beginning to a time, over all repetitions.
    func bits(until time: Int64, _ quality: Int, _ row: inout Int) -> Double {
      let (rounds, rest) = time.quotientAndRemainder(dividingBy: total)
      if rest < borders[row] { row = 0 }
      while row + 1 < segmentCount, borders[row + 1] <= rest { row += 1 }
      let share = Double(rest - borders[row]) / Double(borders[row + 1] - borders[row])
      let inside = before[row * columns + quality] + share * sizesBits[row * columns + quality]
      return Double(rounds) * before[segmentCount * columns + quality] + inside
    }
    let rounds: Int64 = (1...1000).first(where: { total * $0 % length.nanoseconds == 0 }) ?? 1
    let pieces = max(1, Int(total * rounds / length.nanoseconds))
    var sizes = [Double](repeating: 0, count: pieces * columns)
    for quality in 0..<columns {
      var row = 0
      var last = 0.0
      for piece in 0..<pieces {
        let next = bits(until: length.nanoseconds * Int64(piece + 1), quality, &row)
        sizes[piece * columns + quality] = max(1, next - last)
        last = next
      }
    }
    var cut = self
    cut.segmentMs = length.milliseconds
    cut.sizesBits = sizes
    cut.starts = []
    return cut
  }
}
