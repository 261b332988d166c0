package import Reporting

/// A menu that replaces a timeline with that of a region or a site.
///
/// Drawing every place would make a page of many megabytes. Each option therefore carries its curves as text, and
/// `ReportPage.script` draws them into one blank chart. Without scripts the menu stays hidden.
package struct PlaceMenu: Sendable {
  package struct Place: Sendable {
    let name: String
    /// For each strip of the chart: the values of windows of equal length.
    let curves: [[Double]]

    package init(_ name: String, curves: [[Double]]) {
      self.name = name
      self.curves = curves
    }
  }

  /// What the first option calls the timeline that is shown at first.
  package var firstName = ""
  let blank: TimelineChart
  private let groups: [(title: String, places: [Place])]
  /// The most values of a curve.
  private let limit: Int

  /// A value is one of so many steps from zero to the top of its axis, written as two digits of base 36.
  private static let steps = 1_000.0
  private static let digits = Array("0123456789abcdefghijklmnopqrstuvwxyz".utf8)
  /// The points of all curves together, and the least and the most of one curve.
  private static let (allPoints, pointsOfCurve) = (200_000, 240...1_200)

  /// - Parameter strips: charts without series, whose time axes have the range of the curves.
  package init(strips: [LineChart], groups: [(title: String, places: [Place])]) {
    self.groups = groups.filter { !$0.places.isEmpty }
    let curves = groups.flatMap(\.places).flatMap(\.curves)
    limit = min(Self.pointsOfCurve.upperBound, max(Self.pointsOfCurve.lowerBound, Self.allPoints / (curves.count + 1)))
    // Windows without values give the cursor its stops.
    let count = min(limit, curves.first?.count ?? 0)
    let charts = strips.map { strip in
      var chart = strip
      let range = strip.xAxis.range ?? 0...1
      let ends = (0..<count).map { ChartPoint(range.lowerBound + range.length * Double($0 + 1) / Double(count), .nan) }
      chart.series = [LineChart.Series(strip.title, windows: ends, start: range.lowerBound)]
      return chart
    }
    blank = TimelineChart("The chosen site or CDN over time", charts: charts, isBlank: true)
  }

  var html: String {
    var text = "<label hidden>Show <select autocomplete=\"off\">\n<option>\(SVGText.escaped(firstName))</option>\n"
    for (title, places) in groups {
      text += "<optgroup label=\"\(SVGText.escaped(title))\">\n"
      for place in places {
        let curves = place.curves.map { Self.encoded(Self.thinned($0, to: limit)) }.joined(separator: ";")
        text += "<option data-curves=\"\(curves)\">\(SVGText.escaped(place.name))</option>\n"
      }
      text += "</optgroup>\n"
    }
    return text + "</select></label>\n"
  }

  /// Keeps of several neighbours the value that is farthest from the mean, so that peaks and outages stay visible.
  static func thinned(_ values: [Double], to limit: Int) -> [Double] {
    guard values.count > limit else { return values }
    let known = values.filter(\.isFinite)
    let mean = known.reduce(0, +) / Double(known.count)
    return (0..<limit).map { (index: Int) -> Double in
      let first: Int = index * values.count / limit
      let end: Int = (index + 1) * values.count / limit
      let finite: [Double] = values[first..<end].filter(\.isFinite)
      return finite.max { abs($0 - mean) < abs($1 - mean) } ?? .nan
    }
  }

  /// The top of the axis, a colon, and two characters for each value; `--` is a gap.
  static func encoded(_ values: [Double]) -> String {
    let highest = values.filter(\.isFinite).max().flatMap { $0 > 0 ? $0 : nil } ?? 1
    let decade = AxisTicks.decade(below: highest)
    let top = decade * ([1, 1.5, 2, 3, 4, 6, 8].first { $0 * decade >= highest * (1 - 1e-9) } ?? 10)
    var bytes = Array("\(DisplayNumber.significant(top)):".utf8)
    for value in values {
      let step = value.isFinite ? Int((max(0, value) / top * steps).rounded()) : nil
      bytes.append(step.map { digits[$0 / 36] } ?? UInt8(ascii: "-"))
      bytes.append(step.map { digits[$0 % 36] } ?? UInt8(ascii: "-"))
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
