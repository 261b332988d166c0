/// A horizontal axis with its place in pixels, which the strips of a timeline share.
package struct HorizontalAxis {
  package let scale: AxisScale
  package let left: Double
  package let right: Double
  /// That of the whole drawing.
  package let width: Double

  package init(scale: AxisScale, left: Double, right: Double, width: Double) {
    self.scale = scale
    self.left = left
    self.right = right
    self.width = width
  }

  /// The pixel of a value, kept inside the plot.
  package func across(_ value: Double) -> Double { left + min(max(scale.position(value) ?? 0, 0), 1) * (right - left) }

  package func shows(_ range: ClosedRange<Double>) -> Bool {
    range.upperBound >= scale.lower && range.lowerBound <= scale.upper
  }
}

/// A plot area with both axes.
package struct ChartFrame {
  package let x: HorizontalAxis
  package let y: AxisScale
  package let top: Double
  package let bottom: Double

  package init(x: HorizontalAxis, y: AxisScale, top: Double, bottom: Double) {
    self.x = x
    self.y = y
    self.top = top
    self.bottom = bottom
  }

  package static let tickSize = 12.0
  package static let legendSize = 13.0
  /// The room beside texts, and that to the right of a plot.
  package static let (margin, rightMargin) = (12.0, 18.0)

  package var left: Double { x.left }
  package var right: Double { x.right }

  /// Where a point lies in pixels; `nil` where it has no place.
  package func point(_ xValue: Double, _ yValue: Double) -> (x: Double, y: Double)? {
    guard x.scale.position(xValue) != nil, y.position(yValue) != nil else { return nil }
    return (across(xValue), up(yValue))
  }

  package func across(_ value: Double) -> Double { x.across(value) }

  /// Vertical pixel of a value, kept inside the plot.
  package func up(_ value: Double) -> Double {
    bottom - min(max(y.position(value) ?? 0, 0), 1) * (bottom - top)
  }
}
