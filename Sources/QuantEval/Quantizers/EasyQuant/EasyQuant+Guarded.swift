// EasyQuant as a refinement of min-max that has to prove itself on rows that it was not fitted to.

extension EasyQuant {
  /// The fewest calibration rows that can be split into searched and held-back ones.
  package static let minimumGuardedRows = 4
  /// A smaller total gain on the held-back rows is taken for chance.
  private static let minimumGain_dB = 0.3

  /// Starts from min-max and searches on every second row.
  ///
  /// A layer keeps its searched scales only if they lower the error of the model's output, both on the searched and on
  /// the held-back rows. Unlike in the published method, dense layers may have a scale for each channel.
  package func guardedPlan(
    _ network: Network, rows: Tensor, calibration: Calibration, bits: Int, inputBits: Int, granularity: Granularity
  ) -> QuantizationPlan {
    let minMax = QuantizationPlan(
      network, calibration: calibration, weightBits: bits, granularity: granularity, inputBits: inputBits,
      method: .minMax)
    let count = min(rows.shape[0], 2 * rowLimit)
    guard count >= Self.minimumGuardedRows else { return minMax }
    let halves = [0, 1].map { rows.rows(stride(from: $0, to: count, by: 2).map { $0 * rows.shape[0] / count }) }
    var runs = halves.map { PartialRun(Forward(network), rows: $0) }
    var float = runs[0]
    let expected = runs.map { $0.outputs() }
    func quality(_ model: SimulatedNetwork, half: Int) -> Double {
      SignalComparison(expected[half], runs[half].outputs(layer: model.layer)).signalToNoise_dB
    }
    var model = SimulatedNetwork(network, plan: minMax)
    var best = (searched: quality(model, half: 0), heldBack: quality(model, half: 1))
    let start = best.heldBack
    var accepted = 0
    forEachLayer(of: network) { index, progress in
      float.advance(to: index)
      for half in runs.indices { runs[half].advance(to: index, layer: model.layer) }
      let sample = LayerSample(
        network, node: index, input: runs[0].layerInput, floatInput: float.layerInput, rows: halves[0].shape[0],
        weightBits: bits, inputBits: inputBits)
      let search = LayerSearch(
        settings: self, sample: sample, weightRanges: QuantizedWeight.thresholds(sample.weight, granularity),
        inputRange: Double(calibration[network.nodes[index].inputs[0]]?.statistics.absoluteMaximum ?? 0))
      let candidate = model.replacing(index, of: network, with: search.run(index, progress: progress).quantization)
      let heldBack = quality(candidate, half: 1)
      guard heldBack > best.heldBack else { return }
      let searched = quality(candidate, half: 0)
      guard searched > best.searched else { return }
      model = candidate
      best = (searched, heldBack)
      accepted += 1
    }
    let helps = best.heldBack - start >= Self.minimumGain_dB
    observer?(
      .guarded(
        accepted: helps ? accepted : 0, layers: minMax.count, heldBackRows: halves[1].shape[0],
        gain_dB: best.heldBack - start))
    return helps ? model.plan : minMax
  }
}
