// A folder of results read back: pages, baselines and collected sweeps start from the files that users have, so they
// can be made again at any time.

package import TextFormats

/// The tables of a results folder: run.json, summary.csv and timeseries.csv.
package struct ResultFolder: Sendable {
  /// What a row measures.
  package struct Key: Hashable, Sendable {
    /// Part of the platform.
    package var component: String
    /// Which one of its kind, `all` for their total.
    package var entity: String
    /// Name of the metric.
    package var metric: String

    package init(component: String, entity: String, metric: String) {
      (self.component, self.entity, self.metric) = (component, entity, metric)
    }
  }

  /// One run: a replication of a configuration.
  package struct Run: Hashable, Sendable {
    /// `base`, or the varied values.
    package var configuration: String
    /// Number of the replication, from 0.
    package var replication: String

    package init(configuration: String, replication: String) {
      self.configuration = configuration
      self.replication = replication
    }
  }

  /// One metric of summary.csv.
  package struct Figure: Sendable {
    /// What it measures.
    package var key: Key
    /// Its unit; empty for ratios and counts.
    package var unit: String
    /// One value a run, NaN where the run has none.
    package var values: [Double]
  }

  /// One metric of timeseries.csv.
  package struct Series: Sendable {
    /// What it measures.
    package var key: Key
    /// Its unit; empty for ratios and counts.
    package var unit: String
    /// The points of each run, by time.
    package var points: [[ChartPoint]]
  }

  package let path: String
  /// The folder as pages call it.
  package let title: String
  /// The runs, in the order of the files.
  package let runs: [Run]
  /// The metrics of summary.csv.
  package let figures: FigureTable
  /// The metrics of summary.csv, in the order of the file.
  package var summary: [Figure] { figures.figures }
  /// The metrics of timeseries.csv, in the order of the file; empty where there is no such file.
  package private(set) var series: [Series]
  /// run.json; `nil` where there is none, as after a comparison.
  package let manifest: JSONValue?
  private let seriesIndex: [Key: Int]
  /// Which results the folder had when it was read.
  package let stamp: [Int]?

  /// Collects the rows of summary.csv and timeseries.csv from `metrics`.
  package init(
    _ path: String, title: String?, stamp: [Int]?, manifest: JSONValue?,
    metrics: (_ isSeries: Bool, _ add: (MetricReader.Row) -> Void) throws -> Void
  ) throws {
    self.path = path
    self.title = title ?? path
    self.stamp = stamp
    self.manifest = manifest
    var runs = RunList()
    var figures = FigureTable()
    try metrics(false) {
      figures.add($0.value, of: $0.key, unit: $0.unit, run: runs.index($0.run))
    }

    var series: [Series] = []
    var seriesIndex: [Key: Int] = [:]
    try metrics(true) { row in
      let run = runs.index(row.run)
      let place = seriesIndex[row.key] ?? series.count
      if place == series.count {
        seriesIndex[row.key] = place
        series.append(Series(key: row.key, unit: row.unit, points: []))
      }
      while series[place].points.count <= run { series[place].points.append([]) }
      series[place].points[run].append(ChartPoint(row.time ?? .nan, row.value))
    }
    let count = runs.all.count
    figures.fill(runs: count)
    for place in series.indices {
      let missing = count - series[place].points.count
      series[place].points += [[ChartPoint]](repeating: [], count: missing)
    }
    self.runs = runs.all
    self.figures = figures
    self.series = series
    self.seriesIndex = seriesIndex
  }

  /// The runs of several folders together, so that they can be drawn over each other; everything else is the first's.
  ///
  /// - Precondition: there is a folder.
  package init(joining folders: [ResultFolder]) {
    let first = folders[0]
    var figures = FigureTable()
    var series: [Series] = []
    var seriesIndex: [Key: Int] = [:]
    var offset = 0
    for folder in folders {
      for figure in folder.summary {
        for (run, value) in figure.values.enumerated() {
          figures.add(value, of: figure.key, unit: figure.unit, run: offset + run)
        }
      }
      for one in folder.series {
        let place = seriesIndex[one.key] ?? series.count
        if place == series.count {
          seriesIndex[one.key] = place
          series.append(Series(key: one.key, unit: one.unit, points: []))
        }
        let missing = offset - series[place].points.count
        series[place].points += [[ChartPoint]](repeating: [], count: missing) + one.points
      }
      offset += folder.runs.count
    }
    figures.fill(runs: offset)
    for place in series.indices {
      series[place].points += [[ChartPoint]](repeating: [], count: offset - series[place].points.count)
    }
    path = first.path
    title = first.title
    stamp = first.stamp
    runs = folders.flatMap(\.runs)
    self.figures = figures
    self.series = series
    self.seriesIndex = seriesIndex
    manifest = first.manifest
  }

  /// The same folder with only the windows that end after a time, if it has any.
  package func keepingSeries(after seconds: Double) -> ResultFolder {
    var later = self
    for index in series.indices {
      later.series[index].points = series[index].points.map { $0.filter { $0.x > seconds } }
    }
    return later.series.contains { !$0.points.joined().isEmpty } ? later : self
  }

  /// The configurations, in the order of the files.
  package var configurations: [String] {
    var seen: Set<String> = []
    return runs.map(\.configuration).filter { seen.insert($0).inserted }
  }

  /// Indices of the runs of a configuration.
  package func runs(of configuration: String) -> [Int] {
    runs.indices.filter { runs[$0].configuration == configuration }
  }

  /// A metric of summary.csv.
  package func figure(_ component: String, _ metric: String, entity: String = "all") -> Figure? {
    figures[Key(component: component, entity: entity, metric: metric)]
  }

  /// A metric of timeseries.csv.
  package func timeSeries(_ component: String, _ metric: String, entity: String = "all") -> Series? {
    seriesIndex[Key(component: component, entity: entity, metric: metric)].map { series[$0] }
  }

  /// Reads a table of metrics in a results folder.
  package static func readMetrics(
    _ path: String, isSeries: Bool = false, others: [String] = [], _ body: (MetricReader.Row) throws -> Void
  ) throws {
    let input = try OpenedFiles.ignoring { try TextInput(path: path) }
    try MetricReader.read(input, source: path, isSeries: isSeries, others: others, body)
  }
}

/// Runs in the order in which they are first met; neighbouring rows mostly belong to the same one.
private struct RunList {
  private(set) var all: [ResultFolder.Run] = []
  private var places: [ResultFolder.Run: Int] = [:]

  mutating func index(_ run: ResultFolder.Run) -> Int {
    if let place = places[run] { return place }
    places[run] = all.count
    all.append(run)
    return all.count - 1
  }
}
