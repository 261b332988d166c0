package import Reporting

/// A chart below the finding that it shows, with the files that have its data.
package struct Picture: Chart {
  /// The name of its file in `charts/`, without `.svg`.
  package let name: String
  /// The finding.
  package var title: String
  package var caption: String
  package let chart: any Chart
  package let dataFiles: [String]
  /// Whether it takes half the width of a page.
  package var isHalf = false

  package init(_ name: String, _ title: String, caption: String = "", _ chart: any Chart, data: [String]) {
    (self.name, self.title, self.caption, self.chart, dataFiles) = (name, title, caption, chart, data)
  }

  package var summary: String { "\(caption) \(chart.summary)" }

  /// The text of its file, which has the finding too.
  package var file: String { svg(width: isHalf ? Self.width : 1_000) }

  package func drawing(width: Double) -> ChartDrawing {
    var drawing = ChartDrawing.title(title, width: width)
    drawing.append(caption, css: "axis-title", size: ChartFrame.legendSize, width: width)
    drawing.height += 8
    drawing.append(chart.drawing(width: width))
    return drawing
  }
}
