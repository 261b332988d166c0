/// A point of a series.
package struct ChartPoint: Sendable, Equatable {
  /// Value on the horizontal axis.
  package var x: Double
  /// Value on the vertical axis; not finite where the series has a gap.
  package var y: Double

  package init(_ x: Double, _ y: Double) {
    self.x = x
    self.y = y
  }
}
