// Sabre's command line as a value.

/// The options of a session in Sabre's semantics, with Sabre's defaults.
package struct SabreOptions: Sendable, Equatable {
  /// How throughput and latency are averaged.
  package enum Estimator: Sendable, Equatable {
    /// Exponential averages with half lives in seconds.
    case ewma([Double])
    /// Means over the last so many requests.
    case sliding([Int])
  }

  /// Which buffered segment a better choice may replace.
  package enum Replacement: String, Sendable, CaseIterable {
    /// None.
    case none
    /// The first that is worse.
    case left
    /// The last that is worse.
    case right
  }

  /// A jump of the viewer.
  package struct Seek: Sendable, Equatable {
    /// Media time of the next request at which the viewer jumps, in seconds.
    package var whenSeconds: Double
    /// Media time jumped to, in seconds.
    package var toSeconds: Double

    /// A jump from one media time to another, in seconds.
    package init(whenSeconds: Double, toSeconds: Double) {
      self.whenSeconds = whenSeconds
      self.toSeconds = toSeconds
    }
  }

  /// Buffer capacity in seconds (`-b`).
  package var bufferSeconds = 25.0
  /// Averages (`-ma`, `-hl`, `-ws`).
  package var estimator = Estimator.ewma([3, 8])
  /// Whether downloads may be abandoned (not `-noa`).
  package var abandons = true
  /// Replacement (`-r`).
  package var replacement = Replacement.none
  /// Factor on every bandwidth (`-nm`).
  package var networkMultiplier = 1.0
  /// Length of the title in seconds (`-ml`); the size table repeats.
  ///
  /// `nil` for the title as it is.
  package var movieSeconds: Double?
  /// Jump (`-s`).
  package var seek: Seek?

  /// Sabre's defaults.
  package init() {}
}
