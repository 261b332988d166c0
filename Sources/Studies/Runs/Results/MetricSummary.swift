// Metrics as people read them: a mean, half its interval over replications, and its unit.

package import Findings
package import Reporting
import SimEngine

/// The metrics of the replications of one configuration, whether just simulated or read from their folder.
package struct MetricSummary {
  /// How figures are written.
  enum Style {
    /// In a terminal: `0.376 +- 0.012 s`.
    case terminal
    /// On a page: `0.376 ± 0.012 s`.
    case page

    /// What stands between a figure and half its interval.
    var plusMinus: String { self == .page ? "±" : "+-" }
  }

  private var table: FigureTable
  private var runs: [Int]
  private let style: Style
  package var currency: Currency { Currency(of: table) }

  /// The figures of some runs of a folder.
  package init(folder: ResultFolder, runs: [Int]) {
    table = folder.figures
    self.runs = runs
    style = .page
  }

  /// The figures of replications.
  package init(_ replications: [Replication]) {
    var table = FigureTable()
    for (run, replication) in replications.enumerated() {
      for row in replication.summary { table.add(row.value, of: ResultFolder.Key(row), unit: row.unit, run: run) }
    }
    table.fill(runs: replications.count)
    self.table = table
    runs = Array(replications.indices)
    style = .terminal
  }

  /// The figures of those runs in which any of some metrics is above zero.
  func ofRuns(showing metrics: [Metric]) -> MetricSummary {
    var figures = self
    figures.runs = runs.filter { run in metrics.contains { table[ResultFolder.Key($0)]?.values[run] ?? 0 > 0 } }
    return figures
  }

  /// The same figures, in which each peak is that of the month, if the runs have that.
  package var ofMonth: MetricSummary {
    var figures = self
    for metric in MonthPeakMetrics.all {
      for figure in table.entities(metric).compactMap({ table[ResultFolder.Key(metric, entity: $0)] }) {
        var key = figure.key
        key.metric.trimPrefix(MonthPeakMetrics.prefix)
        for (run, value) in figure.values.enumerated() where value.isFinite && table[key] != nil {
          figures.table.add(value, of: key, unit: figure.unit, run: run)
        }
      }
    }
    return figures
  }

  // MARK: - Values

  package func values(_ metric: Metric, _ entity: String) -> [Double] {
    guard let figure = table[ResultFolder.Key(metric, entity: entity)] else { return [] }
    return runs.map { figure.values[$0] }.filter(\.isFinite)
  }

  /// The mean over the runs; `nil` where none has a value.
  package func mean(_ metric: Metric, entity: String = "all") -> Double? {
    let values = values(metric, entity)
    return values.isEmpty ? nil : Estimate(replications: values).mean
  }

  /// The sites, caches or other parts that have a metric, the greatest value first.
  package func parts(_ metric: Metric) -> [(entity: String, value: Double)] {
    let parts = table.entities(metric).compactMap { entity in
      entity == "all" ? nil : mean(metric, entity: entity).map { (entity: entity, value: $0) }
    }
    let order = parts.indices.sorted { (parts[$1].value, $0) < (parts[$0].value, $1) }
    return order.map { parts[$0] }
  }

  /// Whether the intervals of viewer metrics are the sampling errors of a single run.
  package var hasSamplingErrors: Bool { runs.count == 1 && Metrics.samplingErrors.all.contains { mean($0) != nil } }

  /// Student's t at 97.5 % for the 31 degrees of freedom of the viewers' subsamples.
  package static let studentOfSubsamples = 2.04

  // MARK: - Words

  /// A line of the summary, from the metrics that are declared for it; `nil` if the runs have none of them.
  package func line(_ line: SummaryLine, of metrics: [Metric] = Metrics.all) -> String? {
    var parts: [String] = []
    for metric in metrics {
      for case .line(line, let words) in metric.shown {
        if !isQuiet(metric), let phrase = phrase(words, metric) { parts.append(phrase) }
      }
    }
    return parts.isEmpty ? nil : parts.joined(separator: ", ")
  }

  /// Words with `{}` replaced by a metric's value, and `{s}` left out after 1; `nil` if the runs lack the metric.
  package func phrase(_ words: String, _ metric: Metric, hasSamplingError: Bool = true) -> String? {
    text(metric, hasSamplingError: hasSamplingError).map { Self.phrase(placed(words, metric), value: $0) }
  }

  /// The same for a value that is already formatted.
  package static func phrase(_ words: String, value: String) -> String {
    words.replacing("{s}", with: value == "1" ? "" : "s").replacing("{}", with: value)
  }

  private func isQuiet(_ metric: Metric) -> Bool {
    for case .quiet(let limit) in metric.shown { return values(metric, "all").allSatisfy { $0 <= limit } }
    return metric.isShown(.quietAtAllSites) && values(metric, "all") == values(Metrics.engine.sites, "all")
  }

  /// A text with `{where}` replaced by the part that has the greatest value of a metric, and `{period}` by the time that costs
  /// are for.
  package func placed(_ text: String, _ metric: Metric) -> String {
    if text.contains("{period}") {
      let period = mean(Metrics.cost.hours).map { DisplayNumber.duration($0 * 3_600) }
      return text.replacing("{period}", with: period ?? "the measured period")
    }
    guard text.contains("{where}") else { return text }
    // Folders of release 8535bdf have only the mean over the edge links.
    let whole = metric.component == Metrics.edgeLinks.use.component ? "the average site" : "the \(metric.component)"
    return text.replacing("{where}", with: parts(metric).first?.entity ?? whole)
  }

  /// A figure to three digits with its unit, and half its 95 % interval over replications where it has one.
  package func text(_ metric: Metric, entity: String = "all", hasSamplingError: Bool = true) -> String? {
    split(metric, entity: entity, hasSamplingError: hasSamplingError).map {
      $0.value + ($0.halfWidth.map { " \(style.plusMinus) \($0)" } ?? "") + $0.unit
    }
  }

  /// A figure, half its interval, and its unit with a space in front; rates have none, for their words say it.
  package func split(_ metric: Metric, entity: String = "all", hasSamplingError: Bool = true) -> (
    value: String, halfWidth: String?, unit: String
  )? {
    let values = values(metric, entity)
    guard !values.isEmpty else { return nil }
    let estimate = Estimate(replications: values)
    let text = MetricText(metric.name, unit: metric.unit.hasPrefix("$") ? currency.unit(metric.unit) : metric.unit)
    if text.unit.hasPrefix("bytes") {
      let size = DisplayUnit(for: estimate.mean, in: "B")
      return (size.number(estimate.mean), nil, " \(size.name)\(text.unit.dropFirst("bytes".count))")
    }
    if metric.unit == "$", estimate.mean == 0 || estimate.mean >= 0.0001 {
      let halfWidth = estimate.halfWidth.flatMap { $0 > 1e-5 * estimate.mean ? currency.text($0, digits: 2) : nil }
      return (currency.text(estimate.mean), halfWidth, "")
    }
    let shown = estimate.mean * text.factor
    let display = DisplayUnit(for: shown, in: text.unit)
    let unit = ["", "1/s", "1/h"].contains(display.name) ? "" : " \(display.name)"
    if shown > 0, shown * display.factor < 0.0001 { return ("less than 0.0001", nil, unit) }
    // The same value in every replication has no interval worth telling.
    let error = SamplingErrorMetrics.error(of: metric).flatMap { mean($0) }.map { $0 * Self.studentOfSubsamples }
    let halfWidth = (estimate.halfWidth ?? (hasSamplingError ? error : nil)).flatMap {
      $0 > 1e-5 * abs(estimate.mean) ? $0 * text.factor : nil
    }
    return (display.number(shown), halfWidth.map { display.number($0, digits: 2) }, unit)
  }
}
