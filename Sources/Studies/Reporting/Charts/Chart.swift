/// A chart that draws itself as SVG.
package protocol Chart: Sendable {
  /// The title, which says what is shown.
  var title: String { get }
  /// What the chart shows in words, for people who do not see it.
  var summary: String { get }
  /// Lays it out for a width in pixels; letters keep their size, so a narrow chart is higher.
  func drawing(width: Double) -> ChartDrawing
}

/// The elements inside an `svg` element, and the height that they take.
package struct ChartDrawing {
  package var body: String
  package var height: Double

  package init(body: String = "", height: Double = 0) {
    self.body = body
    self.height = height
  }

  /// Adds another drawing below.
  package mutating func append(_ other: ChartDrawing) {
    body +=
      height == 0 ? other.body : "<g transform=\"translate(0 \(SVGText.coordinate(height)))\">\n\(other.body)</g>\n"
    height += other.height
  }

  /// Adds a text below, in as many lines as it needs.
  package mutating func append(_ text: String, css: String, size: Double, isBold: Bool = false, width: Double) {
    for line in SVGText.lines(text, width: width - 2 * ChartFrame.margin, size: size, isBold: isBold) {
      height += size + 6
      body += SVGText.text(css, ChartFrame.margin, height - 3, line)
    }
  }

  /// The title of a chart; nothing if it is empty.
  package static func title(_ title: String, width: Double) -> ChartDrawing {
    var drawing = ChartDrawing(height: title.isEmpty ? 0 : 5)
    drawing.append(title, css: "title", size: 16, isBold: true, width: width)
    return drawing
  }
}

extension Chart {
  /// Width in pixels of the drawing; pages scale it.
  package static var width: Double { 760 }

  /// The chart as an `svg` element.
  /// - Parameters:
  ///   - standalone: Whether it is a file of its own, with its name space and style, or part of a page that has the
  ///     style.
  ///   - width: Width in pixels of the drawing; letters keep their size.
  package func svg(standalone: Bool = true, width: Double = Self.width) -> String {
    let drawing = drawing(width: width)
    let (wide, high) = (SVGText.coordinate(width), SVGText.coordinate(drawing.height))
    var text = "<svg class=\"chart\" role=\"img\" aria-label=\"\(SVGText.escaped("\(title). \(summary)"))\""
    text += " viewBox=\"0 0 \(wide) \(high)\""
    if standalone { text += " xmlns=\"http://www.w3.org/2000/svg\" width=\"\(wide)\" height=\"\(high)\"" }
    text += ">\n"
    if standalone {
      text += "<style>\n\(ChartStyle.variables("svg"))\(ChartStyle.rules)</style>\n"
      text += SVGText.rectangle("frame", 0, 0, width, drawing.height)
    }
    return text + drawing.body + "</svg>\n"
  }
}
