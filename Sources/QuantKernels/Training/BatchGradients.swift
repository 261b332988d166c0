extension Network {
  /// The mean loss of some rows, and its gradients by parameter.
  ///
  /// A model with a fixed batch size takes the rows in several passes, whose gradients are accumulated.
  package func gradients(
    rows: [Int], of inputs: Tensor, objective: TrainingObjective,
    change: (Int, Tensor) -> GradientTape.LayerChange = { _, _ in GradientTape.LayerChange() }
  ) -> (loss: Double, parameters: [String: [Float]]) {
    let forward = Forward(self)
    let size = fixedBatch ?? rows.count
    var loss = 0.0
    var sums: [String: [Float]] = [:]
    for start in stride(from: 0, to: rows.count, by: size) {
      let part = Array(rows[start..<min(rows.count, start + size)])
      let batch = inputs.rows((0..<size).map { part[min($0, part.count - 1)] })
      let tape = GradientTape(self, batch, change: change)
      var output = outputLayout.rows(tape.output, batch: size)
      forward.clearPadding(&output, batch)
      let result = objective.value(output.rows(0..<part.count), rows: part)
      let share = Double(part.count) / Double(rows.count)
      loss += result.loss * share
      var gradient = Tensor(shape: output.shape)
      gradient.values.replaceSubrange(0..<result.gradient.count, with: result.gradient.values.map { $0 * Float(share) })
      forward.clearPadding(&gradient, batch)
      if let axis = outputBatchAxis, axis > 0 {
        var order = Array(gradient.shape.indices.dropFirst())
        order.insert(0, at: axis)
        gradient = Rearrangement.transpose(gradient, order)
      }
      gradient.shape = tape.output.shape
      sums.merge(tape.gradients(of: gradient).parameters) { zip($0, $1).map(+) }
    }
    return (loss, sums)
  }
}

extension Optimizer {
  /// Updates every parameter that has a gradient.
  package mutating func step(_ network: inout Network, _ gradients: [String: [Float]]) {
    for name in network.parameters.names {
      guard let gradient = gradients[name], var tensor = network.parameters[name] else { continue }
      step(&tensor.values, gradient, name: name)
      network.parameters[name] = tensor
    }
  }
}
