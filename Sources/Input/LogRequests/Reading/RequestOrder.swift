/// The order of time in which a log has its lines.
package enum RequestOrder: Sendable {
  /// Oldest first, apart from the seconds by which servers write out of turn.
  case ascending
  /// Newest first, as log services return lines.
  case descending
  case mixed

  /// Judges by a sample of the times, which are in microseconds.
  package init(count: Int, time: (Int) -> Int64) {
    let stride = max(1, count / 1000)
    let samples = Array(Swift.stride(from: 1, to: count, by: stride))
    let jumpsBack = samples.count { time($0 - 1) - time($0) > 30_000_000 }
    let jumpsOn = samples.count { time($0) - time($0 - 1) > 30_000_000 }
    let coarse = Array(Swift.stride(from: 0, to: count, by: max(1, count / 32))).map(time)
    let steps = zip(coarse, coarse.dropFirst())
    if min(jumpsBack, jumpsOn) * 10 > samples.count {
      self = .mixed
    } else {
      self = steps.count { $0 > $1 } > 3 * steps.count { $0 < $1 } ? .descending : .ascending
    }
  }

  /// For reports; nil for the usual order.
  package var note: String? {
    switch self {
    case .ascending: nil
    case .descending: "the newest line comes first; requests were sorted by time"
    case .mixed: "the lines are not in order of time; requests were sorted"
    }
  }
}
