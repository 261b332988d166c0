/// A name in a legend, and the sample that stands before it.
package struct LegendEntry: Sendable, Equatable {
  package enum Sample: Equatable {
    /// With the classes of a stroke, or of a fill.
    case line(String)
    case box(String)
    case mark(LaneChart.Shape, Tone)
  }

  let name: String
  let sample: Sample

  package init(_ name: String, sample: Sample) { (self.name, self.sample) = (name, sample) }
  package init(_ name: String, _ tone: Tone) { self.init(name, sample: .box(tone.fill)) }
  package init(_ name: String, line tone: Tone) { self.init(name, sample: .line(tone.stroke)) }
  package init(_ name: String, mark: LaneChart.Shape, _ tone: Tone = .ink) {
    self.init(name, sample: .mark(mark, tone))
  }
}

extension ChartDrawing {
  /// Adds a legend below, in as many rows as it needs; it begins beside a heading if there is one.
  package mutating func append(legend entries: [LegendEntry], heading: String = "", width: Double) {
    let (margin, size) = (ChartFrame.margin, ChartFrame.legendSize)
    append(heading, css: "strong", size: size, isBold: true, width: width)
    var x = heading.isEmpty ? width : margin + SVGText.width(heading, size: size, isBold: true) + 18
    for entry in entries {
      let indent: Double = if case .line = entry.sample { 30 } else { 18 }
      let name = SVGText.fitted(entry.name, width: width - 2 * margin - indent, size: size)
      let needed = indent + SVGText.width(name, size: size)
      if x + needed > width - margin { (x, height) = (margin, height + size + 6) }
      let middle = height - 7.5
      switch entry.sample {
      case .line(let css): body += SVGText.line("line \(css)", x, middle, x + 24, middle)
      case .box(let css): body += SVGText.rectangle(css, x, middle - 6, 12, 12)
      case .mark(let shape, let tone): body += shape.drawing(x: x + 6, y: middle, tone: tone)
      }
      body += SVGText.text("legend", x + indent, height - 3, name)
      x += needed + 16
    }
  }
}
