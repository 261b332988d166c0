/// Several metrics below each other on one time axis, with the events named above the first.
package struct TimelineChart: Chart {
  package let title: String
  private var strips: [LineChart]

  /// What the first strip has for a row of event names, and the last one for the title of the time axis.
  private static let (nameHeight, axisHeight) = (16.0, 20.0)

  /// - Parameters:
  ///   - charts: charts over the same time; their titles become those of their vertical axes.
  ///   - isBlank: whether a script draws the lines.
  ///   - stripHeight: the height of a strip's plot with its axis.
  package init(_ title: String, charts: [LineChart], isBlank: Bool = false, stripHeight: Double = 134) {
    self.title = title
    strips = charts.enumerated().map { index, chart in
      var strip = chart
      let names = chart.legend.map(\.name)
      strip.yAxis.title = chart.title
      if chart.title.hasSuffix(strip.yAxis.unit) { strip.yAxis.unit = "" }
      strip.title = ""
      strip.isBlank = isBlank
      strip.namedKinds = charts[..<index].allSatisfy(\.spans.isEmpty) ? [.failure, .event, .warmup] : []
      strip.hasLegend = index == 0 || names != charts[index - 1].legend.map(\.name)
      if index < charts.count - 1 { strip.xAxis = ChartAxis("", scale: chart.xAxis.scale, range: chart.xAxis.range) }
      let named = chart.spans.count { strip.namedKinds.contains($0.kind) }
      strip.height =
        stripHeight + Double(min(3, named)) * Self.nameHeight + (index == charts.count - 1 ? Self.axisHeight : 0)
        + ChartFrame.growth(legend: strip.hasLegend ? names : [], width: ReportPage.timelineWidths.narrow, beyond: 0)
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
