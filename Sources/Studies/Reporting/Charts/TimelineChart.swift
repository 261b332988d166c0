/// Several metrics below each other on one time axis, with the events named above the first.
package struct TimelineChart: Chart {
  package let title: String
  private var strips: [LineChart]

  /// The height of a strip's plot with its axis.
  private static let stripHeight = 118.0
  /// What the first strip has for the names of events, and the last one for the title of the time axis.
  private static let (namesHeight, axisHeight) = (47.0, 20.0)

  /// - Parameter charts: charts over the same time; their titles become those of their vertical axes.
  package init(_ title: String, charts: [LineChart]) {
    self.title = title
    strips = charts.enumerated().map { index, chart in
      var strip = chart
      strip.yAxis.title = chart.title
      if chart.title.hasSuffix(strip.yAxis.unit) { strip.yAxis.unit = "" }
      strip.title = ""
      strip.namesSpans = index == 0
      if index < charts.count - 1 { strip.xAxis = ChartAxis("", scale: chart.xAxis.scale) }
      strip.height =
        Self.stripHeight + (index == 0 && !chart.spans.isEmpty ? Self.namesHeight : 0)
        + (index == charts.count - 1 ? Self.axisHeight : 0)
        + ChartFrame.growth(legend: chart.series.map(\.name), width: ReportPage.timelineWidths.narrow, beyond: 0)
      return strip
    }
  }

  package var summary: String { strips.map(\.summary).joined(separator: " ") }
  package var height: Double { strips.reduce(0) { $0 + $1.height } }

  package func body(width: Double) -> String {
    var top = 0.0
    return strips.map { strip in
      defer { top += strip.height }
      return "<g transform=\"translate(0 \(SVGText.coordinate(top)))\">\n\(strip.body(width: width))</g>\n"
    }.joined()
  }
}
