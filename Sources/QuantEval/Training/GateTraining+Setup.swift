extension GateTraining {
  /// Trains.
  /// - Throws: `InputError` naming an operation that has no derivative here.
  package init(_ start: Network, rows: DataRows, settings: Settings) throws {
    try GradientTape.check(start)
    let objective = TrainingObjective(labelsOf: rows, for: start)
    let rate =
      settings.choosesRate
      ? LearningRate.largest(upTo: settings.rate, changing: start, by: 0.25, inputs: rows.inputs, objective: objective)
      : settings.rate
    self.init(start, rows: rows, settings: settings, objective: objective, rate: rate)
  }
}
