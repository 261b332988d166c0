import SimEngine

/// Decides from the sampled requests on an upstream link whether it is full.
///
/// One window has too few samples for that. The last 1, 2, 4, ... windows are therefore tried in turn, and the link is
/// full if it was over 90 % in one of these periods, and over 70 % beyond the sampling error.
struct CountedLoad {
  /// Running totals.
  struct Totals {
    var at = SimTime.zero
    var samples: Int64 = 0
    /// The bytes that the samples stand for, and those that the link could carry.
    var bytes = 0.0
    var possibleBytes = 0.0
  }

  private var history = [Totals()]
  /// The relative error of one sample: four standard deviations, and a third more because sizes vary.
  private let reach: Double

  private static let fullFrom = 0.9
  private static let certainFrom = 0.7
  /// The requests of a shorter period say little about the mean.
  private static let shortest = SimDuration.seconds(10)

  init(sampleRate: Int) { reach = 5.3 * (1 - 1 / Double(sampleRate)).squareRoot() }

  var totals: Totals { history[history.count - 1] }

  /// Adds the totals at the end of a window.
  mutating func add(_ totals: Totals) { history.append(totals) }

  var isFull: Bool {
    sequence(first: 1) { $0 + 1 < history.count ? 2 * $0 : nil }.contains { windows in
      let before = history[max(0, history.count - 1 - windows)]
      guard totals.at - before.at >= Self.shortest, totals.samples > before.samples else { return false }
      let use = (totals.bytes - before.bytes) / max(1, totals.possibleBytes - before.possibleBytes)
      let error = reach / Double(totals.samples - before.samples).squareRoot()
      let leastUse: Double = use * (1 - error)
      return use > Self.fullFrom && leastUse > Self.certainFrom
    }
  }
}
