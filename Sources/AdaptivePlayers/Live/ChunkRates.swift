// What a player makes of the chunks of one answer.

internal import SimEngine

/// The rate of a segment that came chunk by chunk.
///
/// While a segment is made, most of its answer is waiting. dash.js therefore takes each chunk by itself, from its first byte
/// to its last one, and the mean of these rates for that of the segment; the last chunk does not count
/// (`FetchLoader`, moof parsing).
struct ChunkRates: BitwiseCopyable, Sendable {
  private var sumKbps: Float = 0
  private var lastKbps: Float = 0
  private var busyMs: Float = 0
  private var count: UInt16 = 0

  /// Takes in a chunk.
  mutating func add(bytes: Int64, over time: SimDuration) {
    if lastKbps > 0 {
      sumKbps += lastKbps
      count += 1
    }
    lastKbps = Float(Double(bytes) * 8 / max(time.milliseconds, 1))
    busyMs += Float(time.milliseconds)
  }

  /// Time in which chunks were coming.
  var busy: SimDuration { .seconds(Double(busyMs) / 1000) }

  /// Time that so many bytes take at the mean rate.
  /// - Precondition: there was a chunk.
  func time(for bytes: Int64) -> SimDuration {
    let kbps = count > 0 ? Double(sumKbps) / Double(count) : Double(lastKbps)
    precondition(kbps > 0, "a segment has a chunk")
    return .seconds(Double(bytes) * 8 / kbps / 1000)
  }
}
