import Platform
import Scenarios
import Testing
@testable import Findings

@testable import Studies
@testable import ResultRows

@Suite("Where metrics are shown")
struct MetricShowingTests {
  private static let figures = ReportSections.all.flatMap(\.figures) + [ReportSections.monthlyCost]

  @Test("every chart that metrics name is drawn once, and from a table that has them", arguments: ReportChart.allCases)
  func charts(chart: ReportChart) throws {
    let layouts = Self.figures.filter { $0.file == chart.rawValue }
    #expect(layouts.count == 1)
    let layout = try #require(layouts.first)
    guard layout.form != .missCauses else { return }
    let metrics = Metrics.all.filter { metric in
      metric.shown.contains { if case .chart(chart, _) = $0 { true } else { false } }
    }
    #expect(!metrics.isEmpty)
    let isSummary = layout.form == .bars || layout.form == .groupedBars
    for metric in metrics {
      // The rows of the whole platform stand in one place, those of its parts in another.
      let whole: MetricTables = isSummary ? .summary : .series
      let parts: MetricTables = isSummary ? [.eachSummary, .devices, .players] : .eachSeries
      let needed = if case .whole = layout.entities { whole } else { parts }
      #expect(!metric.tables.isDisjoint(with: needed), "\(metric.fullName) in \(chart.rawValue)")
    }
  }

  @Test("the figures of every component are listed in one section")
  func sections() {
    let listed = ReportSections.all.flatMap(\.components)
    #expect(Set(listed).count == listed.count)
    // The top of the page tells how much was simulated.
    #expect(Set(listed) == Set(Metrics.all.map(\.component)).subtracting(["engine"]))
  }

  @Test("a metric that is shown as a figure of a whole run has one")
  func summaries() {
    for metric in Metrics.all {
      for shown in metric.shown {
        switch shown {
        case .chart, .cacheRuns, .backEnd: break
        case .comparedOverTime: #expect(metric.tables.contains(.series), "\(metric.fullName)")
        default: #expect(!metric.tables.isDisjoint(with: [.summary, .eachSummary]), "\(metric.fullName)")
        }
      }
    }
  }
}
