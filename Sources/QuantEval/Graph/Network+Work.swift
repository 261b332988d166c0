extension Network {
  /// Multiplications of a row, tensors that pass through counted as what moving them costs.
  package var workPerRow: Double {
    let batch = fixedBatch ?? 1
    let shapes = (try? NetworkCheck.shapes(of: self, batch: batch, source: name)) ?? [:]
    var work = 0.0
    for (index, node) in nodes.enumerated() {
      let count = Double(shapes[node.output]?.reduce(1, *) ?? 0)
      work += count * (node.operation.isQuantizable ? Double(weight(of: index).rowCount) + 60 : 30)
    }
    return max(1, work / Double(batch))
  }

  /// Multiplications that one core does in a second.
  private static let workPerSecond = 2.5e10

  /// Returns an estimate of the CPU time that the float inference of so many rows takes.
  package func inferenceSeconds(rows: Double) -> Double { rows * workPerRow / Self.workPerSecond }
}

extension Network {
  /// How many rows ``ModelPair/layerErrors(_:)`` can compare in roughly half a minute, estimated from the model's size.
  package var comparableRows: Int { max(2, Int(1e11 / workPerRow)) }
}
