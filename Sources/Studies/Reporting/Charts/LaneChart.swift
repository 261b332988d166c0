/// Named rows of labelled intervals and marks, as a strip of a timeline.
package struct LaneChart: Sendable {
  package struct Interval: Sendable {
    package var range: ClosedRange<Double>
    /// What the tooltip and the cursor call it.
    package var name: String
    package var tone: Tone
    package var label: Label

    package enum Label: Sendable {
      case none
      /// The name stands inside it, if it fits.
      case inside
      /// The name stands inside it, or else outside.
      case always
    }

    package init(_ name: String, _ range: ClosedRange<Double>, _ tone: Tone, label: Label = .inside) {
      (self.name, self.range, self.tone, self.label) = (name, range, tone, label)
    }
  }

  package enum Shape: Sendable {
    case diamond, ring, square, dot, triangle

    package func drawing(x: Double, y: Double, tone: Tone, tooltip: String = "") -> String {
      switch self {
      case .diamond: SVGText.polygon("mark \(tone.fill)", x, y, [(0, -7), (7, 0), (0, 7), (-7, 0)], tooltip: tooltip)
      case .triangle: SVGText.polygon("mark \(tone.fill)", x, y, [(0, 6), (-6, -5), (6, -5)], tooltip: tooltip)
      case .ring: SVGText.circle("hollow", x, y, radius: 4, tooltip: tooltip)
      case .square: SVGText.rectangle("hollow", x - 4, y - 4, 8, 8, tooltip: tooltip)
      case .dot: SVGText.circle(tone.fill, x, y, radius: 5, tooltip: tooltip)
      }
    }
  }

  package struct Mark: Sendable {
    package var name: String
    package var time: Double
    package var shape: Shape
    package var tone: Tone

    package init(_ name: String, at time: Double, _ shape: Shape, _ tone: Tone = .ink) {
      (self.name, self.time, self.shape, self.tone) = (name, time, shape, tone)
    }
  }

  package struct Lane: Sendable {
    package var name: String
    /// Later ones are drawn over earlier ones.
    package var intervals: [Interval]
    package var marks: [Mark]
    /// Intervals that are drawn as a thin line: behind the others, and below them.
    package var background: [Interval] = []
    package var underlines: [Interval] = []
    /// Whether intervals go to further rows, so that neither they nor their labels overlap.
    package var spreads = false

    package init(_ name: String, _ intervals: [Interval], marks: [Mark] = []) {
      (self.name, self.intervals, self.marks) = (name, intervals, marks)
    }
  }

  /// The heading of the strip; may be empty.
  package var title: String
  package var lanes: [Lane]
  package var legend: [LegendEntry]
  /// Bands behind the lanes.
  package var spans: [LineChart.Span] = []

  private static let (rowHeight, barHeight, labelHeight) = (22.0, 17.0, 16.0)
  /// Beyond so many rows, a label is left to its tooltip.
  private static let (mostRows, mostLabelRows) = (7, 3)

  package init(_ title: String = "", _ lanes: [Lane], legend: [LegendEntry] = []) {
    (self.title, self.lanes, self.legend) = (title, lanes, legend)
  }

  /// The lane of some events, the most important kind first.
  package init(events: [LineChart.Span], name: String = "events") {
    let tones: [(LineChart.Span.Kind, Tone)] = [
      (.failure, .red), (.limit, .orange), (.event, .midBlue), (.warmup, .paleGrey), (.harmless, .paleGrey),
    ]
    var lane = Lane(
      name,
      tones.flatMap { kind, tone in
        events.filter { $0.kind == kind }.map { Interval($0.name, $0.range, tone, label: .always) }
      })
    lane.spreads = true
    self.init("", [lane])
  }

  package var summary: String {
    lanes.prefix(12).compactMap { lane in
      let names = lane.intervals.filter { $0.label != .none }.prefix(6).map(\.name)
      return names.isEmpty ? nil : "\(lane.name): \(names.joined(separator: ", "))."
    }.joined(separator: " ")
  }

  /// Where the lanes begin if their names are whole.
  package var left: Double { (lanes.map { SVGText.width($0.name, size: ChartFrame.tickSize) }.max() ?? 0) + 14 }

  /// The lanes that have anything within an axis.
  package func shownLanes(in range: ClosedRange<Double>) -> [Lane] {
    lanes.compactMap { lane in
      var shown = lane
      // An interval that only touches the axis with its end is not shown.
      func isShown(_ interval: Interval) -> Bool {
        let own = interval.range
        return own.lowerBound == own.upperBound
          ? range.contains(own.lowerBound) : own.upperBound > range.lowerBound && own.lowerBound < range.upperBound
      }
      shown.intervals = lane.intervals.filter(isShown)
      shown.background = lane.background.filter(isShown)
      shown.underlines = lane.underlines.filter(isShown)
      shown.marks = lane.marks.filter { range.contains($0.time) }
      return shown.intervals.isEmpty && shown.background.isEmpty && shown.marks.isEmpty ? nil : shown
    }
  }

  /// The lanes below each other, without the heading.
  package func lanes(along x: HorizontalAxis) -> ChartDrawing {
    var drawing = ChartDrawing(height: 4)
    for lane in shownLanes(in: x.scale.range) {
      drawing.append(lane.spreads ? spreadRows(of: lane, x) : row(of: lane, x))
    }
    drawing.body = spans.bands(along: x, top: 4, bottom: drawing.height) + drawing.body
    return drawing
  }

  // MARK: - Rows

  private func name(of lane: Lane, top: Double, _ x: HorizontalAxis) -> String {
    lane.name.isEmpty
      ? "" : SVGText.text("tick end", x.left - 7, top + 15, SVGText.fitted(lane.name, width: x.left - 9))
  }

  private func bar(_ interval: Interval, of lane: Lane, top: Double, height: Double, _ x: HorizontalAxis) -> String {
    let (from, to) = (x.across(interval.range.lowerBound), x.across(interval.range.upperBound))
    let tooltip =
      (lane.spreads || lane.name.isEmpty ? "" : "\(lane.name): ") + "\(interval.name), \(x.scale.text(interval.range))"
    return
      "<rect class=\"bar \(interval.tone.fill)\" x=\"\(SVGText.fineCoordinate(from))\" y=\"\(SVGText.coordinate(top))\" "
      + "width=\"\(SVGText.fineCoordinate(max(lane.spreads ? 2 : 0.01, to - from)))\" height=\"\(SVGText.coordinate(height))\">"
      + "<title>\(SVGText.escaped(tooltip))</title></rect>\n"
  }

  /// The label of an interval inside it; `nil` if it does not fit.
  private func insideLabel(_ interval: Interval, top: Double, _ x: HorizontalAxis) -> String? {
    let (from, to) = (x.across(interval.range.lowerBound), x.across(interval.range.upperBound))
    guard SVGText.width(interval.name, size: ChartFrame.tickSize) + 8 <= to - from else { return nil }
    return SVGText.text("\(interval.tone.label) middle", (from + to) / 2, top + 15, interval.name)
  }

  /// One row, with the labels that do not fit into their intervals above it; the longest intervals get theirs first.
  private func row(of lane: Lane, _ x: HorizontalAxis) -> ChartDrawing {
    var above: [(text: String, extent: ClosedRange<Double>, row: Int, anchor: Double)] = []
    let outside = lane.intervals.filter { $0.label == .always && insideLabel($0, top: 0, x) == nil }
    for interval in outside.sorted(by: { $0.range.length > $1.range.length }) {
      let text = SVGText.fitted(interval.name, width: x.width - 8)
      let half = SVGText.width(text, size: ChartFrame.tickSize) / 2 + 3
      let anchor = (x.across(interval.range.lowerBound) + x.across(interval.range.upperBound)) / 2
      let centre = min(max(anchor, half), x.width - half)
      let extent = centre - half...centre + half
      let row = (0..<Self.mostLabelRows).first { row in !above.contains { $0.row == row && $0.extent.overlaps(extent) }
      }
      if let row { above.append((text, extent, row, anchor)) }
    }
    let rowCount: Int? = above.map { $0.row + 1 }.max()
    let top: Double = rowCount.map { Double($0) * Self.labelHeight + 3 } ?? 0
    var text = name(of: lane, top: top, x)
    for label in above {
      let baseline = top - 5 - Double(label.row) * Self.labelHeight
      text += SVGText.text("note middle", (label.extent.lowerBound + label.extent.upperBound) / 2, baseline, label.text)
      text += SVGText.line("axis", label.anchor, top - 2, label.anchor, top + 2)
    }
    let middle = top + 2 + Self.barHeight / 2
    text += SVGText.line("grid", x.left, middle, x.right, middle)
    for interval in lane.background { text += bar(interval, of: lane, top: middle - 3, height: 6, x) }
    for interval in lane.intervals { text += bar(interval, of: lane, top: top + 2, height: Self.barHeight, x) }
    for interval in lane.underlines { text += bar(interval, of: lane, top: top + Self.rowHeight - 1.5, height: 1.5, x) }
    let ranges = lane.intervals.map(\.range)
    for (index, interval) in lane.intervals.enumerated() where interval.label != .none {
      // The label goes into the longest part that no later interval covers.
      let free = interval.range.clamped(to: x.scale.range).parts(outside: ranges[(index + 1)...])
      guard let widest = free.max(by: { $0.length < $1.length }) else { continue }
      text += insideLabel(Interval(interval.name, widest, interval.tone), top: top, x) ?? ""
    }
    for mark in lane.marks {
      text += mark.shape.drawing(
        x: x.across(mark.time), y: middle, tone: mark.tone,
        tooltip: "\(lane.name): \(mark.name), \(x.scale.text(mark.time))")
    }
    return ChartDrawing(body: text, height: top + Self.rowHeight + (lane.underlines.isEmpty ? 0 : 2))
  }

  /// Each interval in the first row that has room for it and its label.
  private func spreadRows(of lane: Lane, _ x: HorizontalAxis) -> ChartDrawing {
    var rows: [[ClosedRange<Double>]] = []
    var (bars, labels) = (name(of: lane, top: 0, x), "")
    for interval in lane.intervals {
      let (from, to) = (x.across(interval.range.lowerBound), x.across(interval.range.upperBound))
      let (roomBefore, roomAfter) = (from - x.left - 6, x.width - to - 10)
      var shown = interval
      if insideLabel(interval, top: 0, x) == nil {
        shown.name = SVGText.fitted(interval.name, width: max(roomBefore, roomAfter, to - from - 9))
      }
      let wide = SVGText.width(shown.name, size: ChartFrame.tickSize)
      let isInside = insideLabel(shown, top: 0, x) != nil
      // Each place is the room that the bar and its label take, and where a label outside begins.
      let places: [(extent: ClosedRange<Double>, label: Double?)] =
        isInside
        ? [(from + 0.1...max(from + 0.1, to - 0.1), nil)]
        : (wide <= roomAfter ? [(from...to + wide + 14, to + 6)] : [])
          + (wide <= roomBefore ? [(from - wide - 14...to + 2, from - wide - 5)] : [])
      let free = (0..<Self.mostRows).lazy.flatMap { row in places.map { (row: row, place: $0) } }.first { choice in
        choice.row >= rows.count || !rows[choice.row].contains { $0.overlaps(choice.place.extent) }
      }
      // The rest share a last row without labels.
      let row = free?.row ?? Self.mostRows
      while rows.count <= row { rows.append([]) }
      let top = Double(row) * Self.rowHeight
      bars += bar(interval, of: lane, top: top + 2, height: Self.barHeight, x)
      guard let place = free?.place else { continue }
      rows[row].append(place.extent)
      labels +=
        place.label.map { SVGText.text("note", $0, top + 15, shown.name) } ?? insideLabel(shown, top: top, x) ?? ""
    }
    return ChartDrawing(body: bars + labels, height: Double(rows.count) * Self.rowHeight)
  }
}

extension ClosedRange<Double> {
  package var length: Double { upperBound - lowerBound }
}
