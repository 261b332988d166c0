extension HorizontalAxis {
  /// The line of the axis with its ticks.
  package func line(at y: Double) -> String {
    SVGText.line("axis", left, y, right, y)
      + scale.ticks.map { SVGText.line("axis", across($0.value), y, across($0.value), y + 4) }.joined()
  }

  /// The labels of the ticks and the title; a label that would touch the one before it is left out.
  package func labels(hasTicks: Bool = true) -> ChartDrawing {
    var drawing = ChartDrawing(height: 22)
    var free = 0.0
    for tick in hasTicks ? scale.ticks : [] {
      // The last label would leave the drawing if it stood centred below its tick.
      let half = SVGText.width(tick.label, size: ChartFrame.tickSize) / 2
      let centre = min(max(across(tick.value), half + 2), width - half - 2)
      guard centre - half >= free else { continue }
      drawing.body += SVGText.text("tick middle", centre, 18, tick.label)
      free = centre + half + 6
    }
    for line in SVGText.lines(scale.label, width: width - 2 * ChartFrame.margin, size: ChartFrame.legendSize) {
      let half = SVGText.width(line, size: ChartFrame.legendSize) / 2
      drawing.height += 18
      drawing.body += SVGText.text(
        "axis-title middle", min((left + right) / 2, width - half - 2), drawing.height - 3, line)
    }
    drawing.height += 4
    return drawing
  }
}

extension ChartFrame {
  /// Where a plot begins whose vertical axis has these ticks.
  package static func left(for y: AxisScale) -> Double {
    max(44, (y.ticks.map { SVGText.width($0.label, size: tickSize) }.max() ?? 0) + 14)
  }

  /// What stands above a plot: the title, a legend, and the title of the vertical axis, which lies flat to be readable.
  package static func header(_ title: String, legend: [LegendEntry], axis: String, width: Double) -> ChartDrawing {
    var drawing = ChartDrawing.title(title, width: width)
    drawing.height += 3
    drawing.append(legend: legend, width: width)
    drawing.append(axis, css: "axis-title", size: legendSize, width: width)
    return drawing
  }

  /// The horizontal grid with its labels.
  package var grid: String {
    y.ticks.map { tick in
      let height = up(tick.value)
      return SVGText.line("grid", left, height, right, height)
        + SVGText.text("tick end", left - 7, height + 4, tick.label)
    }.joined()
  }
}
