// Tables that run a network hundreds of times: on as many rows as a minute has room for, and told beforehand.

/// How many rows the deep tables of a study look at, and how the search for mixed precision is done.
package struct StudyDepth: Sendable {
  /// Rows that are scored again and again.
  package let rows: Int
  /// Whether the search takes noise of layers to add up instead of trying every step: it then runs the network as often as
  /// there are steps, not the square of the layers.
  package let addsNoise: Bool
  /// About how many rows run through the network for all tables.
  package let inferences: Double

  /// Work that is worth doing, in multiplications: about a minute on one core.
  private static let budget = 2e12

  /// The depth that a network and its rows allow.
  ///
  /// It depends on sizes alone, never on a clock, so that the same call gives the same tables.
  /// - Parameter wanted: Rows that the user wants; `nil` chooses.
  package init(_ study: EvaluationStudy, wanted: Int? = nil) {
    self.init(study.network, rows: study.rows.count, wanted: wanted)
  }

  package init(_ network: Network, rows available: Int, wanted: Int?) {
    let layers = network.quantizableNodes.count
    addsNoise = layers > 12
    // Sensitivity, mixed precision, remedies, calibration sizes.
    let runs = 4 * layers * (addsNoise ? 3 : layers) + 100
    let affordable = Int(Self.budget / Double(runs) / network.workPerRow)
    rows = min(available, max(2, wanted ?? affordable))
    inferences = Double(runs) * Double(rows)
  }
}

extension EvaluationStudy {
  /// The same study on its first rows only.
  package func limited(to count: Int) -> EvaluationStudy {
    guard count < rows.count else { return self }
    var limited = self
    limited.rows = rows.rows(Array(0..<count))
    limited.reference.limit(to: count)
    return limited
  }
}
