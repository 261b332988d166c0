import Testing

@testable import ReportData
@testable import Reporting
@testable import PageLayout

@Suite("Timelines") struct TimelineTests {
  private static let windows = [ChartPoint(60, 1), ChartPoint(120, 5), ChartPoint(180, .nan), ChartPoint(240, 2)]

  @Test("a window's value holds from its start to its end, and nowhere else")
  func steps() {
    let series = LineChart.Series("a", windows: Self.windows)
    #expect(series.corners(in: 30...120) == [.init(30, 1), .init(60, 1), .init(60, 5), .init(120, 5)])
    #expect([0, 59, 61, 239].map(series.value(at:)) == [1, 1, 5, 2])
    #expect([-1, 150, 241].allSatisfy { series.value(at: $0).isNaN })
  }

  @Test("the first window starts with the run, unless earlier ones are left out")
  func firstWindow() {
    #expect(LineChart.Series.start(ofWindowsEnding: [40, 60, 120]) == 0)
    #expect(LineChart.Series.start(ofWindowsEnding: [60, 90, 120, 180]) == 0)
    #expect(LineChart.Series.start(ofWindowsEnding: [900, 1_200, 1_500]) == 600)
  }

  @Test("a state takes the last of several changes at one time")
  func changes() {
    let series = LineChart.Series("a", changes: [.init(-5, 1), .init(3, 2), .init(3, 7), .init(20, 9)], over: 0...10)
    #expect(series.points == [.init(3, 1), .init(10, 7)] && series.start == 0)
  }

  @Test("the labels of events never overlap or leave the drawing", arguments: [360.0, 1_200])
  func eventLabels(width: Double) {
    let spans = (0..<30).map {
      LineChart.Span("event number \($0)" + String(repeating: "W", count: $0), Double($0 * 8)...Double($0 * 8 + $0 % 5))
    }
    let x = HorizontalAxis(
      scale: AxisScale(ChartAxis("", range: 0...240), values: [], isTight: true, tickCount: 4), left: 60,
      right: width - 18, width: width)
    let labels = LaneChart(events: spans).lanes(along: x).body.matches(
      of: #/<text class="note" x="([\d.]+)" y="([\d.]+)">([^<]*)</#
    )
    .map { (left: Double($0.1) ?? .nan, row: $0.2, width: SVGText.width(String($0.3), size: ChartFrame.tickSize)) }
    #expect(labels.count >= 7)
    for (index, label) in labels.enumerated() {
      #expect(label.left >= 60 && label.left + label.width <= width)
      #expect(
        !labels[..<index].contains {
          $0.row == label.row && $0.left < label.left + label.width && label.left < $0.left + $0.width
        })
    }
  }

  @Test("the cursor stops in each window and at each event, and has every strip's values as text")
  func cursor() {
    let chart = LineChart(
      "Viewers", x: ChartAxis("", scale: .elapsed), y: ChartAxis(""), series: [.init("a", windows: Self.windows)],
      spans: [.init("\"<b>\tkill", 68...100)])
    let html = TimelineCursor(TimelineChart("t", charts: [chart])).html
    #expect(html.contains("data-times=\"0 to 60 s\t68 s\t60 s to 120 s\t120 s to 180 s\t180 s to 240 s\""))
    #expect(html.contains("data-values=\"events\t\t&quot;&lt;b&gt; kill\t&quot;&lt;b&gt; kill\t\t\""))
    #expect(html.contains("data-values=\"\t1\t5\t5\t\t2\""))
  }
}
