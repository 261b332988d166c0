public import SimEngine

/// A kind of access line.
public struct AccessClass: Hashable, Sendable {
  /// Name in scenarios and reports.
  public var name: String
  /// Share of the viewers relative to the other classes.
  public var share: Double
  /// Downstream rate of a line.
  public var cap: BitRate
  /// Round trip time that the line adds.
  public var roundTrip: SimDuration
  /// Probability that a segment is lost on the line.
  public var lossRate: Double

  /// A class.
  public init(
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
  public func connectionCap(pathRoundTrip: SimDuration) -> BitRate {
    guard lossRate > 0 else { return cap }
    return min(cap, LossyPath(lossRate: lossRate, roundTrip: pathRoundTrip + roundTrip).pftkCap)
  }
}
