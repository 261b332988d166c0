package import Scenarios

/// What players change in the ordinary days of a month that rests on visits.
package struct PlayedDays {
  /// The reasons to play them.
  package var limits: [ShortcutLimit] = []
  /// `nil` without limits, and if they could not be played.
  package var correction: PlayedCorrection?
  /// A collapse that was played only at the peak, although it may also happen at lower loads.
  package var partlyPlayed: Set<ShortcutLimit> = []

  /// Those of a month in which nothing is played.
  package init() {}

  /// Whether larger links would make the whole correction needless.
  var correctsOnlyFullLinks: Bool {
    correction != nil && limits.allSatisfy { $0 == .fullLinks || $0 == .fullUpstreamLinks }
  }
}
