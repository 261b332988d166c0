package import TextFormats

extension ExperimentDesign {
  /// The most configurations of one comparison or sweep.
  private static let configurationLimit = 100_000
  /// The most runs, that is configurations times replications.
  private static let runLimit = 2_000_000

  /// Refuses a design that is too large, without listing its combinations.
  package func checkSize(of variations: [Variation], replications: Int) throws(InputError) {
    let counts = variations.map { Double($0.values.count) }
    let configurations =
      switch self {
      case .grid: counts.reduce(1, *)
      case .oneAtATime: counts.reduce(1) { $0 + $1 - 1 }
      case .latinHypercube(let points, _): Double(points)
      }
    let sizes = [
      ("configurations", configurations, Self.configurationLimit),
      ("runs", configurations * Double(replications), Self.runLimit),
    ]
    for (name, count, limit) in sizes where count > Double(limit) {
      throw InputError(
        InputPlace(source: "--vary"), "\(NumberText.shortest(count)) \(name) exceed the limit of \(limit)",
        suggestion: "use fewer values or replications, or sample with simrun sweep plan --design latin-hypercube")
    }
  }
}
