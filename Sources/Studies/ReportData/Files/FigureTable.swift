/// The rows of summary.csv of several runs: one figure a metric and entity, with a value a run.
package struct FigureTable: Sendable {
  /// The figures, in the order in which they were first met.
  package private(set) var figures: [ResultFolder.Figure] = []
  private var places: [ResultFolder.Key: Int] = [:]
  private var entitiesByMetric: [[String]: [String]] = [:]

  package init() {}

  /// Adds the value of a run.
  package mutating func add(_ value: Double, of key: ResultFolder.Key, unit: String, run: Int) {
    let place = places[key] ?? figures.count
    if place == figures.count {
      places[key] = place
      entitiesByMetric[[key.component, key.metric], default: []].append(key.entity)
      figures.append(ResultFolder.Figure(key: key, unit: unit, values: []))
    }
    figures[place].extend(to: run + 1)
    figures[place].values[run] = value
  }

  /// Gives every figure a value for each of so many runs, NaN where it has none.
  package mutating func fill(runs: Int) {
    for place in figures.indices { figures[place].extend(to: runs) }
  }

  package subscript(key: ResultFolder.Key) -> ResultFolder.Figure? { places[key].map { figures[$0] } }

  /// The entities that have a metric, in the order in which they were first met.
  package func entities(component: String, metric: String) -> [String] { entitiesByMetric[[component, metric]] ?? [] }
}

extension ResultFolder.Figure {
  fileprivate mutating func extend(to count: Int) {
    if values.count < count { values += [Double](repeating: .nan, count: count - values.count) }
  }
}
