// What a report shows, as data: sections and their figures. Which metrics a figure draws stands in their declarations
// (`Showing.chart`); a figure appears where the run has rows for it.

import Findings
import Reporting
import Runs

/// A metric in a figure, and its name in the legend.
struct ChartedMetric: Sendable {
  let component: String
  let metric: String
  /// `nil`: the words of the metric, or the entity where a figure compares entities.
  let label: String?

  /// Component and name, as `Metric.fullName` has it.
  var fullName: String { "\(component).\(metric)" }
}

/// The entities whose rows a figure draws.
enum ChartedEntities: Sendable {
  /// The platform as a whole.
  case whole
  /// All of one kind: `device` stands for `device-tv` and `device-phone`.
  case each(String)
  /// Each site, cache or node, whatever it is called.
  case parts
  /// Whatever there is.
  case every

  func contains(_ entity: String) -> Bool {
    switch self {
    case .whole: entity == "all"
    case .each(let kind): entity.hasPrefix("\(kind)-")
    case .parts: entity != "all"
    case .every: true
    }
  }
}

/// A figure: how metrics are drawn.
struct FigureLayout: Sendable {
  /// The form of a figure.
  enum Form: Sendable {
    /// A line a row, over time.
    case lines
    /// One line a row as long as they are few, else their median with the band from the least to the most.
    case spread
    /// Areas on each other, over time.
    case areas
    /// A bar a row, from summary.csv.
    case bars
    /// A group of bars a component (or entity), a colour a metric, from summary.csv.
    case groupedBars
    /// Misses of each tier by cause, from cdn.csv.
    case missCauses
  }

  /// Name of the file under `charts/`, without `.svg`.
  var file: String
  /// The title, which says what is shown.
  var title: String
  /// Title of the vertical axis; its unit is that of the rows.
  var axis: String
  /// The form.
  var form: Form
  /// The metrics.
  var metrics: [ChartedMetric]
  /// The entities whose rows are drawn.
  var entities: ChartedEntities
  /// A remark below the figure.
  var remark: String
  /// What the categories of bars are.
  var categories: String
  /// What is counted, for rows without a unit of their own.
  var counted: String
  /// Whether the vertical axis starts at zero.
  var includesZero: Bool
  /// Whether values of very different size share the figure: then on a logarithmic axis, or as a table.
  var spansDecades = false

  /// A figure of the metrics that are declared for it.
  init(
    _ chart: ReportChart, _ title: String, axis: String, of counted: String = "", by categories: String = "",
    form: Form = .lines, entities: ChartedEntities = .whole, includesZero: Bool = true
  ) {
    self.init(file: chart.rawValue, title, axis: axis, metrics: Self.metrics(of: chart))
    self.counted = counted
    self.categories = categories
    self.form = form
    self.entities = entities
    self.includesZero = includesZero
  }

  /// A plain figure of any metrics over time.
  init(file: String, _ title: String, axis: String, metrics: [ChartedMetric]) {
    self.file = file
    self.title = title
    self.axis = axis
    self.metrics = metrics
    form = .lines
    entities = .whole
    remark = ""
    categories = ""
    counted = ""
    includesZero = true
  }

  /// The metrics that are declared for a chart, in their order.
  static func metrics(of chart: ReportChart) -> [ChartedMetric] { metricsByChart[chart] ?? [] }

  private static let metricsByChart: [ReportChart: [ChartedMetric]] = Metrics.all.reduce(into: [:]) { charts, metric in
    for case .chart(let chart, let label) in metric.shown {
      charts[chart, default: []].append(ChartedMetric(component: metric.component, metric: metric.name, label: label))
    }
  }
}

extension FigureLayout {
  /// Whether a row is one of a metric that the figure draws.
  func draws(_ charted: ChartedMetric, _ key: ResultFolder.Key) -> Bool {
    key.metric == charted.metric && key.component == charted.component && entities.contains(key.entity)
  }

  /// The name of a row in the legend.
  func label(_ charted: ChartedMetric, _ key: ResultFolder.Key, unit: String) -> String {
    if let label = charted.label { return label }
    if case .whole = entities { return MetricText(key.metric, unit: unit).name }
    if form == .groupedBars { return MetricText(key.metric, unit: unit).name }
    if case .parts = entities { return key.entity }
    // `tv` for `device-tv`, but `edge-3` as it is.
    let words = key.entity.split(separator: "-", maxSplits: 1)
    let name = words.count == 2 && Int(words[1]) == nil ? String(words[1]) : key.entity
    // The parameters of a player keep their spelling.
    return name.contains("=") ? name : name.replacing("_", with: " ")
  }
}

extension FigureLayout {
  /// The same figure for values of very different size.
  var spanningDecades: FigureLayout {
    var copy = self
    copy.spansDecades = true
    return copy
  }
}

/// Rows of a table of events that a section marks on its time axes.
struct EventMarks: Sendable {
  /// The table.
  var file: String
  /// Its column of simulated time in seconds.
  var time: String
  /// Its column that says where something happened.
  var place: String
  /// Events that are marked, and what they are called; all under their own names if empty.
  var names: [(event: String, name: String)] = []
}

/// A section: figures, and the components whose totals its table lists.
struct SectionLayout: Sendable {
  /// Its heading.
  var title: String
  /// One sentence that tells how to read it; shown if the section is.
  var introduction: String
  /// The figures.
  var figures: [FigureLayout]
  /// Components whose rows of summary.csv are listed behind a line that opens them.
  var components: [String]
  /// Tables of the folder that belong to the section.
  var files: [String]
  /// Events that are marked beside those of the scenario.
  var marks: EventMarks?

  init(
    _ title: String, _ introduction: String = "", tables components: [String] = [], files: [String] = [],
    marks: EventMarks? = nil, _ figures: [FigureLayout]
  ) {
    self.marks = marks
    self.title = title
    self.introduction = introduction
    self.figures = figures
    self.components = components
    self.files = files
  }
}
