/// The byte hit ratio of a replay on each whole day of its trace, warm-up included.
///
/// Sendable by being used by one run at a time.
package final class DayRecorder: @unchecked Sendable {
  package private(set) var ratios: [Double] = []
  /// The first request after each day that has yet to end.
  private var ends: ArraySlice<Int>
  private var day = (requested: Int64(0), missed: Int64(0))

  /// - Parameter ends: see `RequestTrace.endsOfDays`.
  package init(ends: [Int]) { self.ends = ends[...] }

  /// The request at which the replay has to report next.
  var endOfDay: Int? { ends.first }

  /// Adds what the counts have grown by, up to a request.
  package func add(from before: ReplayCounts, to after: ReplayCounts, reaching request: Int) {
    day.requested += after.requestBytes - before.requestBytes
    day.missed += after.missBytes - before.missBytes
    guard request == ends.first else { return }
    ratios.append(1 - Double(day.missed) / Double(day.requested))
    (day, ends) = ((0, 0), ends.dropFirst())
  }
}

extension RequestTrace {
  /// The first request after each whole day that has any; empty without times.
  package var endsOfDays: [Int] {
    let day: Int64 = 86_400_000_000
    return times.indices.dropFirst().filter { times[$0] / day > times[$0 - 1] / day }
  }
}
