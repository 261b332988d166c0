/// A point of a series.
public struct ChartPoint: Sendable, Equatable {
  /// Value on the horizontal axis.
  public var x: Double
  /// Value on the vertical axis; not finite where the series has a gap.
  public var y: Double

  /// A point.
  public init(_ x: Double, _ y: Double) {
    self.x = x
    self.y = y
  }
}
