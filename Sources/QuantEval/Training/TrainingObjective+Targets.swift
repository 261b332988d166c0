extension TrainingObjective {
  /// The labels alone.
  init(labelsOf rows: DataRows, for network: Network) {
    self.init(.classes(rows.labels))
    let forward = Forward(network)
    guard rows.count > 0, forward.outputs(rows.inputs.rows(0..<1)).rowCount == 1 else { return }
    binary = BinaryScore(network, outputs: forward.outputs(rows.inputs))
  }

  /// Distillation from the model as it was before quantization or pruning.
  ///
  /// Hard labels alone make a pretrained model overfit a small sample within a few steps. They are therefore mixed with
  /// the teacher's soft scores, weighted by its accuracy on the rows. Without labels, its outputs are the targets.
  /// - Parameter temperature: Above 1 it softens the scores, so that the unlikely classes count too.
  init(_ rows: DataRows, teacher network: Network, temperature: Float = 1) {
    let outputs = Forward(network).outputs(rows.inputs)
    self.init(rows.labels.isEmpty ? .values(outputs) : .classes(rows.labels))
    self.temperature = temperature
    guard !rows.labels.isEmpty else { return }
    if outputs.rowCount == 1 { binary = BinaryScore(network, outputs: outputs) }
    let logits = binary?.logits(outputs) ?? outputs
    let correct = rows.correct(in: logits)
    teacher = (logits, Float(correct) / Float(rows.count))
  }
}
