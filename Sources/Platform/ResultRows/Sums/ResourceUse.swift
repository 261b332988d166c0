/// How near a link or a station came to its limit, from its use in every window of the observed time.
package struct ResourceUse: Sendable {
  /// The greatest use in any window, as a share of what the resource could do; NaN before the first window.
  ///
  /// Links and servers replace it by that of windows which do not depend on `output.interval`.
  package var peak = Double.nan
  /// Time in windows in which it was full, in seconds.
  package private(set) var fullSeconds = 0.0

  /// From this use on a resource counts as full: over a whole window no link is used to the last bit.
  package static let full = 0.95

  package init() {}

  /// Adds a window.
  package mutating func add(_ use: Double, seconds: Double) {
    guard use.isFinite else { return }
    peak = peak.isNaN ? use : max(peak, use)
    if use >= Self.full { fullSeconds += seconds }
  }
}
