package import TextFormats

extension NetworkTraining {
  /// The trained network, and the mean loss of each epoch.
  /// - Throws: `InputError` for an operation without derivative, or targets that do not fit the rows.
  package func trained(
    _ start: Network, inputs: Tensor, targets: Targets, progress: (_ epoch: Int, _ loss: Double) -> Void = { _, _ in }
  ) throws(InputError) -> (network: Network, losses: [Double]) {
    try GradientTape.check(start)
    let count = inputs.shape.first ?? 0
    let place = InputPlace(source: "training rows")
    switch targets {
    case .classes(let labels):
      guard labels.count == count, count > 0 else {
        throw InputError(place, "\(labels.count) classes for \(count) rows")
      }
      let classes = Forward(start).outputs(inputs.rows(0..<1)).rowCount
      try DataRows(inputs: inputs, labels: labels).checkLabels(classes: classes, source: "training rows")
    case .values(let values), .costs(let values, _):
      guard values.shape.first == count, count > 0 else {
        throw InputError(place, "targets of shape \(values.shape) for \(count) rows")
      }
    }
    return train(start, inputs: inputs, objective: TrainingObjective(targets)) { epoch, loss, _ in progress(epoch, loss)
    }
  }
}
