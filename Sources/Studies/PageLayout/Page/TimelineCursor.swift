import Reporting
import TextFormats

/// The values that the cursor of a timeline shows, as markup for `ReportPage.cursorScript`.
///
/// The cursor stops in the middle of each window and at each event. All its texts are made here, so the script only
/// looks them up.
struct TimelineCursor {
  private let chart: TimelineChart
  private let scale: AxisScale
  /// A window, or a moment.
  private let stops: [ClosedRange<Double>]

  /// Of more windows or events, evenly spaced ones are kept; a screen has no pixels for the rest.
  private static let mostStops = 1_200

  init(_ chart: TimelineChart) {
    self.chart = chart
    scale = AxisScale(chart.axis, values: [], isTight: true, tickCount: 1)
    let range = scale.range
    var (windows, moments) = ([ClosedRange<Double>](), [Double]())
    for strip in chart.strips {
      switch strip {
      case .lanes(let lanes):
        for lane in lanes.shownLanes(in: range) {
          moments += (lane.background + lane.intervals).map { max(range.lowerBound, $0.range.lowerBound) }
          moments += lane.marks.map(\.time)
        }
      case .lines(let lines):
        guard let series = lines.series.max(by: { $0.points.count < $1.points.count }) else { continue }
        for index in series.points.indices where !series.points[index].x.isNaN {
          let extent = series.extent(index)
          guard extent.overlaps(range) else { continue }
          let shown = extent.clamped(to: range)
          if extent.length == 0 || shown.length > 0 { windows.append(shown) }
        }
      }
    }
    func distinct(_ stops: [ClosedRange<Double>]) -> [ClosedRange<Double>] {
      var kept: [ClosedRange<Double>] = []
      for stop in stops.sorted(by: { $0.middle < $1.middle }) where stop.middle != kept.last?.middle {
        kept.append(stop)
      }
      return kept
    }
    func thinned(_ stops: [ClosedRange<Double>]) -> [ClosedRange<Double>] {
      let count = min(stops.count, Self.mostStops)
      return (0..<count).map { stops[$0 * stops.count / count] }
    }
    stops = distinct(thinned(distinct(windows)) + thinned(distinct(moments.map { $0...$0 })))
  }

  /// The cursor's line and a box for each strip.
  ///
  /// A row of values is its name and a text for each stop, with tabs.
  var html: String {
    let places = stops.map { DisplayNumber.fixed(scale.position($0.middle) ?? 0, decimals: 5) }
    let boxes = chart.strips.map { strip in
      let rows = rows(of: strip).map { $0.map(Self.oneField).joined(separator: "\t") }
      return "<div data-values=\"\(SVGText.escaped(rows.joined(separator: "\n")))\"></div>\n"
    }
    return "<div class=\"cursor\" aria-live=\"polite\" hidden data-places=\"\(places.joined(separator: " "))\" "
      + "data-times=\"\(stops.map { scale.text($0) }.joined(separator: "\t"))\">\n<span></span>\n\(boxes.joined())</div>\n"
  }

  private static func oneField(_ text: String) -> String {
    text.utf8.contains { $0 == 9 || $0 == 10 } ? String(text.map { $0.isWhitespace ? " " : $0 }) : text
  }

  private func rows(of strip: TimelineChart.Strip) -> [[String]] {
    switch strip {
    case .lanes(let chart):
      return chart.shownLanes(in: scale.range).map { lane in [lane.name] + stops.map { state(of: lane, at: $0.middle) }
      }
    case .lines(let chart):
      return (chart.series + chart.limits).map { series in
        [chart.series.count + chart.limits.count > 1 ? series.name : ""]
          + stops.map { stop in
            let value = series.value(at: stop.middle)
            return value.isFinite ? Self.text(value, unit: chart.yAxis.unit) : ""
          }
      }
    }
  }

  private static func text(_ value: Double, unit: String) -> String {
    let number = abs(value) < 1_000 ? DisplayNumber.significant(value, digits: 3) : DisplayNumber.grouped(value)
    return number.replacingIfPresent("\u{202F}", with: ",") + (unit.isEmpty ? "" : " \(unit)")
  }

  private func state(of lane: LaneChart.Lane, at time: Double) -> String {
    let current = (lane.background + lane.intervals).filter {
      $0.range.lowerBound <= time && time < $0.range.upperBound || $0.range.lowerBound == time
    }
    let names =
      (lane.spreads ? current : current.suffix(1)).map(\.name) + lane.marks.filter { $0.time == time }.map(\.name)
    return names.joined(separator: ", ")
  }
}

extension ClosedRange<Double> {
  fileprivate var middle: Double { (lowerBound + upperBound) / 2 }
}

extension ReportPage {
  /// Moves the cursor of each timeline by pointer, touch and keys.
  ///
  /// It writes names and values as text only.
  static let cursorScript = """
    for (const cursor of document.querySelectorAll(".cursor")) {
      const timeline = cursor.parentNode, line = cursor.querySelector("span");
      const places = cursor.dataset.places.split(" ").map(Number), times = cursor.dataset.times.split("\\t");
      let stop = -1;
      const layout = () => {
        const chart = [...timeline.querySelectorAll("svg")].find(svg => svg.getBoundingClientRect().width);
        const frame = chart.getBoundingClientRect(), outer = timeline.getBoundingClientRect();
        const zoom = frame.width / chart.viewBox.baseVal.width;
        const boxes = [...chart.querySelectorAll(".strip")].map(strip => strip.dataset.box.split(" ").map(Number));
        return {
          outer, left: frame.left - outer.left + boxes[0][0] * zoom, width: (boxes[0][1] - boxes[0][0]) * zoom,
          tops: boxes.map(box => frame.top - outer.top + box[2] * zoom),
          bottom: [...chart.querySelectorAll(".strip")].at(-1).getBoundingClientRect().bottom - outer.top};
      };
      const show = index => {
        stop = Math.max(0, Math.min(places.length - 1, index));
        const {outer, left, width, tops, bottom} = layout(), x = left + places[stop] * width, isLate = x > outer.width / 2;
        cursor.hidden = false;
        line.style.cssText = `left:${x}px;top:${tops[0]}px;height:${bottom - tops[0]}px`;
        let free = 0;
        cursor.querySelectorAll("div").forEach((box, strip) => {
          const rows = box.dataset.values.split("\\n").map(row => row.split("\\t")).filter(row => row[stop + 1]);
          const texts = rows.map(row => (row[0] ? row[0] + ": " : "") + row[stop + 1]);
          box.textContent = (strip ? texts : [times[stop], ...texts]).join(texts.length > 4 ? "; " : "\\n");
          const top = Math.max(free, tops[strip]), side = isLate ? outer.width - x : x;
          box.style.cssText = `${isLate ? "right" : "left"}:${side + 8}px;top:${top}px;`
            + `max-width:${Math.min(440, outer.width - side - 24)}px`;
          free = top + box.offsetHeight + 2;
        });
      };
      const point = event => {
        const {outer, left, width} = layout(), place = (event.clientX - outer.left - left) / width;
        show(places.reduce((best, own, index) => Math.abs(own - place) < Math.abs(places[best] - place) ? index : best, 0));
      };
      timeline.tabIndex = 0;
      timeline.classList.add("live");
      timeline.onpointermove = timeline.onpointerdown = point;
      timeline.onpointerleave = event => { if (event.pointerType == "mouse") cursor.hidden = true; };
      timeline.onblur = () => cursor.hidden = true;
      timeline.onkeydown = event => {
        const jump = event.shiftKey ? 10 : 1;
        const next = {ArrowLeft: stop - jump, ArrowRight: stop + jump, Home: 0, End: places.length}[event.key];
        if (event.key == "Escape") cursor.hidden = true;
        if (next === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
        event.preventDefault();
        show(next);
      };
    }

    """
}
