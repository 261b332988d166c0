// One layer at a time at a low precision: a ranking of the layers that need their bits.

/// What one layer costs at one precision while all others stay in float.
package struct LayerSensitivity: Sendable {
  /// Name of the layer.
  package let layer: String
  /// Index of its node.
  package let node: Int
  /// Bits of its weight and input.
  package let bits: Int
  /// How the network does.
  package let score: ModelScore
  /// Number of its weights.
  package let parameters: Int

  /// Every layer at every precision, per channel and by min-max; of each precision the worst layer first.
  package static func ranking(_ study: EvaluationStudy, bits: [Int]) -> [LayerSensitivity] {
    bits.flatMap { bits in
      let plan = QuantizationPlan(
        study.network, calibration: study.calibration, weightBits: bits, granularity: .perChannel, inputBits: bits,
        method: .minMax)
      let layers = study.network.quantizableNodes.map { index in
        LayerSensitivity(
          layer: study.network.nodes[index].name, node: index, bits: bits,
          score: study.score(plan.filter { $0.key == index }), parameters: study.network.weight(of: index).count)
      }
      return layers.sorted { $0.score.logits.signalToNoise_dB < $1.score.logits.signalToNoise_dB }
    }
  }
}

extension EvaluationStudy {
  /// How the network does under a plan.
  func score(_ plan: QuantizationPlan) -> ModelScore {
    score(SimulatedNetwork(network, plan: plan))
  }

  /// Scores one of many trials by its first output, without the costly neighbour search for embeddings.
  func score(_ simulated: SimulatedNetwork) -> ModelScore {
    ModelScore(
      simulated.outputs(rows.inputs), float: logits, labels: rows.labels,
      kind: outputKind == .classes ? .classes : .values, binary: reference.binary,
      hasClassesFirst: reference.outputs[0].hasClassesFirst)
  }
}
