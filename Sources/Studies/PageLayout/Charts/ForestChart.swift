// A forest plot: values with their intervals, one below the other, against the line of zero.

package import Reporting

/// Values with intervals, one a row, as squares or as bars from zero.
package struct ForestChart: Chart {
  package struct Row: Sendable {
    /// What is compared.
    package var name: String
    package var value: Double
    /// Its interval; `nil` where none is known.
    package var interval: ClosedRange<Double>?
    /// The colour of a bar from zero; without one, the value is a square.
    package var bar: Tone?
    /// Further values, which are drawn as ticks across the bar.
    package var marks: [(value: Double, tone: Tone)] = []
    /// A text for each of the chart's columns.
    package var cells: [String] = []
    /// A line below the row.
    package var note = ""
    /// Whether its texts are bold.
    package var isMarked = false

    package init(_ name: String, _ value: Double, interval: ClosedRange<Double>? = nil, bar: Tone? = nil) {
      (self.name, self.value, self.interval, self.bar) = (name, value, interval, bar)
    }

    /// Whether the interval leaves out zero.
    var isClear: Bool { interval.map { !$0.contains(0) } ?? false }
  }

  package var title: String
  /// The horizontal axis, which includes zero.
  package var axis: ChartAxis
  package var rows: [Row]
  /// The headings of the figures beside the rows; without any, each row has its value and interval there.
  package var columns: [String]
  package var legend: [LegendEntry] = []

  /// Names and figures stand above and below their bars if they would take more than this share of the width.
  private static let widestTexts = 0.75
  private static let (rowHeight, gap) = (28.0, 18.0)

  package init(_ title: String, axis: ChartAxis, rows: [Row], columns: [String] = []) {
    precondition(rows.allSatisfy { $0.cells.count == columns.count }, "one cell a column")
    (self.title, self.axis, self.rows, self.columns) = (title, axis, rows, columns)
  }

  /// A step of ticks that people would choose, at least as large as a rough one.
  package static func step(for rough: Double) -> Double { AxisTicks.niceStep(for: rough) }

  /// What the chart shows in words.
  package var summary: String {
    let parts = rows.prefix(12).map { "\($0.name): \(Self.text($0))" }
    return
      "\(axis.label)\(rows.contains { $0.interval != nil } ? ", with intervals" : ""). \(parts.joined(separator: "; "))."
  }

  private static func text(_ row: Row) -> String {
    let interval = row.interval.map { " (\(number($0.lowerBound)) to \(number($0.upperBound)))" }
    return number(row.value) + (interval ?? "")
  }

  /// Three digits; what is smaller than a millionth is the rounding of sums, not a difference.
  private static func number(_ value: Double) -> String {
    abs(value) < 1e-6 ? "0" : DisplayUnit(for: 1, in: "").number(value.rounded(toDigits: 3))
  }

  package func drawing(width: Double) -> ChartDrawing {
    let (margin, size) = (ChartFrame.margin, ChartFrame.legendSize)
    let rows = rows.filter(\.value.isFinite)
    let headings = columns.isEmpty ? [""] : columns
    let cells = rows.map { columns.isEmpty ? [Self.text($0)] : $0.cells }
    let isBold = rows.contains(where: \.isMarked)
    func widest(_ texts: [String]) -> Double { texts.map { SVGText.width($0, size: size, isBold: isBold) }.max() ?? 0 }
    let widths = headings.indices.map { column in widest(cells.map { $0[column] } + [headings[column]]) + Self.gap }
    let (nameWidth, cellWidth) = (widest(rows.map(\.name)) + margin + 10, widths.reduce(margin, +))
    let isBeside = nameWidth + cellWidth <= width * Self.widestTexts
    var horizontal = axis
    (horizontal.includesZero, horizontal.scale) = (true, .linear)
    var extents = rows.flatMap { [$0.value, $0.interval?.lowerBound ?? $0.value, $0.interval?.upperBound ?? $0.value] }
    extents += rows.flatMap(\.marks).map(\.value)
    let (left, right) = isBeside ? (nameWidth, width - cellWidth) : (margin + 8, width - ChartFrame.rightMargin)
    let x = HorizontalAxis(
      scale: AxisScale(
        horizontal, values: extents, isTight: false, tickCount: max(3, min(6, Int((right - left) / 70)))),
      left: left, right: right, width: width)
    func figures(_ texts: [String], css: String, baseline: Double) -> String {
      texts.indices.filter { !texts[$0].isEmpty }.map {
        SVGText.text("\(css) end", right + widths[...$0].reduce(0, +), baseline, texts[$0])
      }.joined()
    }

    var drawing = ChartDrawing.title(title, width: width)
    if !legend.isEmpty { drawing.append(legend: legend, width: width) }
    drawing.height += 6
    if isBeside, !columns.isEmpty {
      drawing.append(ChartDrawing(body: figures(columns, css: "axis-title", baseline: 14), height: 18))
    }
    for (row, cells) in zip(rows, cells) {
      let css = row.isMarked ? "strong" : "legend"
      var plot = marks(of: row, x)
      if isBeside {
        plot += SVGText.text("\(css) end", left - 10, 18.5, row.name) + figures(cells, css: css, baseline: 18.5)
      } else {
        drawing.append(row.name, css: css, size: size, isBold: row.isMarked, width: width)
      }
      drawing.append(ChartDrawing(body: plot, height: Self.rowHeight))
      let listed = zip(headings, cells).filter { !isBeside && !$1.isEmpty }.map { $0.isEmpty ? $1 : "\($0): \($1)" }
      let note = (listed + [row.note]).filter { !$0.isEmpty }.joined(separator: "; ")
      drawing.append(note, css: "note", size: ChartFrame.tickSize, width: width)
      if !note.isEmpty { drawing.height += 6 }
    }
    drawing.body += x.line(at: drawing.height)
    drawing.append(x.labels())
    return drawing
  }

  /// The grid, the bar or square, and the whisker of a row.
  private func marks(of row: Row, _ x: HorizontalAxis) -> String {
    let (middle, zero, end) = (Self.rowHeight / 2, x.across(0), x.across(row.value))
    var text = x.scale.ticks.map { SVGText.line("grid", x.across($0.value), 0, x.across($0.value), Self.rowHeight) }
      .joined()
    text += SVGText.line("zero", zero, 0, zero, Self.rowHeight)
    let tooltip = "\(row.name): \(Self.text(row)) \(axis.unit)"
    if let tone = row.bar {
      text += SVGText.rectangle(tone.fill, min(zero, end), middle - 10, max(2, abs(end - zero)), 20, tooltip: tooltip)
    }
    for mark in row.marks { text += SVGText.rectangle(mark.tone.fill, x.across(mark.value) - 2, middle - 12, 4, 24) }
    if let interval = row.interval {
      let (low, high) = (x.across(interval.lowerBound), x.across(interval.upperBound))
      text += SVGText.line("whisker", low, middle, high, middle)
      // An arrow says that the interval goes on beyond the axis.
      for (at, isBeyond, side) in [
        (low, interval.lowerBound < x.scale.lower, -1.0), (high, interval.upperBound > x.scale.upper, 1),
      ] {
        text +=
          isBeyond
          ? SVGText.polygon("beyond", at, middle, [(8 * side, 0), (0, -5), (0, 5)])
          : SVGText.line("whisker", at, middle - 5, at, middle + 5)
      }
    }
    if row.bar == nil, x.scale.range.contains(row.value) {
      text += SVGText.rectangle(ChartStyle.fill(row.isClear ? 0 : 6), end - 5, middle - 5, 10, 10)
    }
    return text + SVGText.rectangle("hit", x.left, 0, x.right - x.left, Self.rowHeight, tooltip: tooltip)
  }
}
