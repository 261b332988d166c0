/// Moves the mean error of each output channel into the bias.
///
/// Nagel, van Baalen, Blankevoort, Welling, "Data-free quantization through weight equalization and bias correction",
/// ICCV 2019, section 4.2, in its form with data: layer after layer, earlier layers already corrected,
/// bias += mean over the calibration rows of (float output - quantized output).
enum BiasCorrection {
  /// The network with corrected biases, and what was added to each quantized layer's, in execution order.
  static func corrected(
    _ network: Network, plan: QuantizationPlan, rows: Tensor
  ) -> (network: Network, deltas: [(node: Int, delta: [Float])]) {
    var corrected = network
    var deltas: [(node: Int, delta: [Float])] = []
    let float = Forward(network)
    for index in network.quantizableNodes where plan[index] != nil {
      let expected = float.tensor(ofNode: index, rows)
      let simulated = SimulatedNetwork(corrected, plan: plan)
      let found = simulated.forward.tensor(ofNode: index, rows, layer: simulated.layer)
      let channels = network.weight(of: index).shape[0]
      let delta = SignalComparison.channelMeans(
        expected, channels: channels, isDense: network.nodes[index].operation.isDense, minus: found)
      corrected.setBias(zip(corrected.bias(of: index), delta).map { $0 + $1 }, of: index)
      deltas.append((index, delta))
    }
    return (corrected, deltas)
  }
}
