// A metric is declared once, as a stored property of the group of its component. Everything that shows figures reads
// them from these declarations: tables, end summary, verdict, comparison, conditions, pages and `simrun metrics`.

package import SimEngine
import TextFormats

/// What a run tells about one part of the platform: how it is called, what it means, and where it is shown.
package struct Metric: Hashable, Sendable {
  /// Part of the platform, the column `component`.
  package let component: String
  /// Name within the component, the column `metric`.
  package let name: String
  /// Unit of the values; empty for ratios and counts.
  package let unit: String
  /// What people call it, in the middle of a sentence: `the mean start-up time`.
  package let phrase: String
  /// Which values are better; `nil` where neither is.
  package let better: Better?
  /// The tables that have it.
  package let tables: MetricTables
  /// Where it is shown besides.
  package let shown: [Showing]

  package init(
    component: String, name: String, unit: String, phrase: String, better: Better?, tables: MetricTables,
    shown: [Showing]
  ) {
    self.component = component
    self.name = name
    self.unit = unit
    self.phrase = phrase
    self.better = better
    self.tables = tables
    self.shown = shown
  }

  package func isShown(_ place: Showing) -> Bool { shown.contains(place) }

  /// Component and name, as conditions and options write it: `player.rebuffer_ratio`.
  package var fullName: String { "\(component).\(name)" }
}

/// Which values of a metric are better.
package enum Better: String, Hashable, Sendable {
  case less, more
}

/// The tables that a metric stands in, and the entities for which it does.
package struct MetricTables: OptionSet, Hashable, Sendable {
  package let rawValue: UInt8

  package init(rawValue: UInt8) { self.rawValue = rawValue }

  /// summary.csv: the observed time, warm-up left out.
  package static let summary = MetricTables(rawValue: 1)
  /// timeseries.csv: every window, warm-up included.
  package static let series = MetricTables(rawValue: 2)
  /// summary.csv, a row a site or cache.
  package static let eachSummary = MetricTables(rawValue: 4)
  /// timeseries.csv, a row a site or node.
  package static let eachSeries = MetricTables(rawValue: 8)
  /// summary.csv, a row a class of devices.
  package static let devices = MetricTables(rawValue: 16)
  /// summary.csv, a row a player of the mix.
  package static let players = MetricTables(rawValue: 32)

  fileprivate static let each: [MetricTables] = [.summary, .series, .eachSummary, .eachSeries, .devices, .players]
}

/// How a metric is declared: all but its component, and how it is computed.
package final class Measure<Subject>: Sendable {
  fileprivate let name: String
  fileprivate let unit: String
  fileprivate let phrase: String
  fileprivate let better: Better?
  fileprivate let tables: MetricTables
  fileprivate let shown: [Showing]
  fileprivate let isPresent: @Sendable (Subject) -> Bool
  fileprivate let value: @Sendable (Subject) -> Double

  /// Declares a metric.
  ///
  /// `{component}` in a name or phrase stands for the component, for groups that several components share.
  ///
  /// - Parameters:
  ///   - condition: whether the scenario has the metric. It must not depend on the outcome: a count of zero is a value.
  ///   - value: the figure; NaN where nothing was observed.
  package init(
    _ name: String, _ phrase: String, unit: String = "", better: Better? = nil, in tables: MetricTables = .summary,
    _ shown: Showing..., when condition: @escaping @Sendable (Subject) -> Bool = { _ in true },
    value: @escaping @Sendable (Subject) -> Double
  ) {
    self.name = name
    self.phrase = phrase
    self.unit = unit
    self.better = better
    self.tables = tables
    self.shown = shown
    isPresent = condition
    self.value = value
  }
}

/// The metrics of one component that are computed from the same thing: its stored properties, in their order.
package protocol MetricGroup: Sendable {
  /// What the metrics are computed from.
  associatedtype Subject
}

/// A group of metrics with the component that it belongs to.
///
///     Metrics.playback.rebufferRatio                      the declaration, checked by the compiler
///     Metrics.player.rows(of: span, in: .summary)         rows for a table
@dynamicMemberLookup
package final class MetricList<Group: MetricGroup>: Sendable {
  /// The metrics, in the order of their declaration.
  package let all: [Metric]
  private let component: String
  private let group: Group
  private let measures: [Measure<Group.Subject>]
  private let index: MetricIndex

  package init(_ component: String, _ group: Group) {
    self.component = component
    self.group = group
    // A property is one metric, or one for each of several kinds.
    measures = Mirror(reflecting: group).children.flatMap { _, value in
      (value as? Measure<Group.Subject>).map { [$0] } ?? value as? [Measure<Group.Subject>] ?? []
    }
    all = measures.map { Metric(component, $0) }
    index = MetricIndex(all, measures: measures.map { ObjectIdentifier($0) })
  }

  package subscript(dynamicMember measure: KeyPath<Group, Measure<Group.Subject>>) -> Metric {
    let wanted = group[keyPath: measure]
    return index.byMeasure[ObjectIdentifier(wanted)] ?? Metric(component, wanted)
  }

  /// The rows of what was observed.
  ///
  /// - Parameters:
  ///   - tables: those metrics that stand in this table.
  ///   - time: end of the window, for time series.
  ///   - isCacheRun: whether to compute only the metrics that need no players.
  package func rows(
    of subject: Group.Subject, entity: String = "all", in tables: MetricTables, at time: SimTime? = nil,
    isCacheRun: Bool = false
  ) -> [MetricRow] {
    var rows: [MetricRow] = []
    addRows(of: subject, entity: entity, in: tables, at: time, isCacheRun: isCacheRun, to: &rows)
    return rows
  }

  /// The same without an array of their own, for loops over sites and windows.
  package func addRows(
    of subject: Group.Subject, entity: String = "all", in tables: MetricTables, at time: SimTime? = nil,
    isCacheRun: Bool = false, to rows: inout [MetricRow]
  ) {
    let places = (isCacheRun ? index.byTableOfCacheRuns : index.byTable)[tables] ?? []
    for place in places {
      let measure = measures[place]
      guard measure.isPresent(subject) else { continue }
      let (metric, value) = (all[place], measure.value(subject))
      if !(value > 0), tables == .eachSummary, metric.shown.contains(.namesParts) { continue }
      rows.append(
        MetricRow(
          component: component, entity: entity, metric: metric.name, unit: metric.unit, value: value,
          timeS: time?.seconds))
    }
  }
}

/// The lookups of a `MetricList`; not generic, so that start-up does not instantiate their types for every group.
private struct MetricIndex {
  /// For each table, the positions of its metrics in the list.
  private(set) var byTable: [MetricTables: [Int]] = [:]
  private(set) var byTableOfCacheRuns: [MetricTables: [Int]] = [:]
  let byMeasure: [ObjectIdentifier: Metric]

  init(_ metrics: [Metric], measures: [ObjectIdentifier]) {
    byMeasure = Dictionary(uniqueKeysWithValues: zip(measures, metrics))
    for (place, metric) in metrics.enumerated() {
      for table in MetricTables.each where metric.tables.rawValue & table.rawValue != 0 {
        byTable[table, default: []].append(place)
        if metric.shown.contains(.cacheRuns) { byTableOfCacheRuns[table, default: []].append(place) }
      }
    }
  }
}

extension Metric {
  fileprivate init<Subject>(_ component: String, _ measure: Measure<Subject>) {
    func filled(_ text: String) -> String { text.replacingIfPresent("{component}", with: component) }
    self.component = component
    name = filled(measure.name)
    unit = measure.unit
    phrase = filled(measure.phrase).replacingIfPresent("_", with: " ")
    better = measure.better
    tables = measure.tables
    shown = measure.shown.map { $0.filled(component: component.replacingIfPresent("_", with: " ")) }
  }
}
