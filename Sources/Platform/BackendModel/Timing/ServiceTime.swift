package import SimEngine
import TextFormats

/// How long a piece of work takes: a mean, a spread and a shape.
package struct ServiceTime: Sendable, Hashable {
  /// Shape of the distribution.
  package enum Shape: String, CaseIterable, Sendable {
    /// Skewed to the right, by mean and coefficient of variation.
    case lognormal
    /// Memoryless; the coefficient of variation is 1.
    case exponential
    /// Always the mean.
    case constant
  }

  /// Mean.
  package var mean = SimDuration.milliseconds(5)
  /// Coefficient of variation of the lognormal shape.
  package var cv = 1.0
  /// Shape.
  package var shape = Shape.lognormal

  /// 5 ms on average, lognormal.
  package init() {}

  /// A service time.
  init(mean: SimDuration, cv: Double = 1, shape: Shape = .lognormal) {
    self.mean = mean
    self.cv = cv
    self.shape = shape
  }
}

/// Draws service times of one kind from a stream of its own.
struct ServiceSampler: Sendable {
  /// No service takes longer than this many means; it bounds what a lognormal tail can do to a station.
  private static let longestOverMean = 1e4

  private let time: ServiceTime
  private let lognormal: LognormalShape
  private(set) var stream: RandomStream

  init(_ time: ServiceTime, _ stream: RandomStream) {
    self.time = time
    lognormal = LognormalShape(mean: 1, cv: time.cv)
    self.stream = stream
  }

  /// A service time, `slowness` times as long as usual; one draw, none for a constant.
  mutating func draw(slowness: Double = 1) -> SimDuration {
    guard time.mean > .zero else { return .zero }
    let factor =
      switch time.shape {
      case .constant: 1.0
      case .exponential: stream.exponential(mean: 1)
      case .lognormal: stream.lognormal(mu: lognormal.mu, sigma: lognormal.sigma)
      }
    return time.mean.scaled(by: min(factor, Self.longestOverMean) * slowness)
  }
}
