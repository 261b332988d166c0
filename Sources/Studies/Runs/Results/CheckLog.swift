import Findings
import Platform
package import Reporting
import ScenarioFiles
package import Scenarios
import SimEngine
import TextFormats

/// What the health checks of steering did in a run: when they drained which site or vendor.
package struct CheckLog {
  private typealias Drain = (name: String, period: ClosedRange<Double>)

  private var drains: [Drain]
  /// More places than these are counted instead of named.
  private static let mostNamed = 3

  /// - Parameter rows: those of health_checks.csv; every replication has the same.
  package init(_ rows: [TableRecord]) {
    drains = rows.grouped(by: "entity", "start_s").compactMap { rows in
      guard let start = rows[0].number("start_s"), let end = rows[0].number("end_s"), start <= end else { return nil }
      return (rows[0]["entity"], start...end)
    }
  }

  package init(of scenario: Scenario) {
    drains = scenario.checkDrains.map { ($0.name, $0.period.lowerBound.seconds...$0.period.upperBound.seconds) }
  }

  package var names: [String] { drains.map(\.name).withoutRepeats }

  /// The drains that begin within a period, or else the others.
  package func drains(beginningIn period: ClosedRange<Double>?, isInverted: Bool = false) -> CheckLog {
    var log = self
    log.drains = drains.filter { (period?.contains($0.period.lowerBound) ?? false) != isInverted }
    return log
  }

  /// `dropped oak 5 times, for 10 min in all`; `nil` if the checks did nothing.
  package var words: String? {
    guard names.count <= Self.mostNamed else { return "dropped \(names.count) targets \(Self.times(drains.count))" }
    let clauses = names.map { name in
      let own = drains.filter { $0.name == name }
      let length = DisplayNumber.duration(own.reduce(0) { $0 + $1.period.upperBound - $1.period.lowerBound })
      return own.count == 1 ? "\(name) for \(length)" : "\(name) \(Self.times(own.count)), for \(length) in all"
    }
    return clauses.isEmpty ? nil : "dropped " + clauses.joined(separator: ", and ")
  }

  private static func times(_ count: Int) -> String { count == 2 ? "twice" : "\(count) times" }

  /// The drains as events of a timeline that ends at a time.
  package func spans(until end: Double) -> [LineChart.Span] {
    drains.filter { $0.period.lowerBound < end }.map {
      LineChart.Span("checks drop \($0.name)", $0.period.clamped(to: 0...end))
    }
  }
}
