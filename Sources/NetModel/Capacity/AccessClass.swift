package import SimEngine

/// A kind of access line.
package struct AccessClass: Hashable, Sendable {
  /// Name in scenarios and reports.
  var name: String
  /// Share of the viewers relative to the other classes.
  var share: Double
  /// Downstream rate of a line.
  var cap: BitRate
  /// Round trip time that the line adds.
  var roundTrip: SimDuration
  /// Probability that a segment is lost on the line.
  var lossRate: Double

  /// A class.
  package init(
    name: String, share: Double, cap: BitRate, roundTrip: SimDuration = .zero, lossRate: Double = 0
  ) {
    self.name = name
    self.share = share
    self.cap = cap
    self.roundTrip = roundTrip
    self.lossRate = lossRate
  }

  /// The most that one connection gets: the line's rate, or less if the line loses segments (`LossyPath.pftkCap`).
  ///
  /// - Parameter pathRoundTrip: round trip time of the path behind the line.
  package func connectionCap(pathRoundTrip: SimDuration) -> BitRate {
    guard lossRate > 0 else { return cap }
    return min(cap, LossyPath(lossRate: lossRate, roundTrip: pathRoundTrip + roundTrip).pftkCap)
  }
}
