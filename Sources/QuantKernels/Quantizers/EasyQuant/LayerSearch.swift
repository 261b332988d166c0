/// EasyQuant's search over one layer.
package struct LayerSearch {
  let settings: EasyQuant
  let sample: LayerSample
  /// The largest magnitude of the weight, or of each of its output channels.
  let weightRanges: [Double]
  /// The largest magnitude of the input.
  let inputRange: Double

  package init(settings: EasyQuant, sample: LayerSample, weightRanges: [Double], inputRange: Double) {
    self.settings = settings
    self.sample = sample
    self.weightRanges = weightRanges
    self.inputRange = inputRange
  }

  /// - Parameter progress: Called with the share of the candidates that have been scored.
  package func run(_ index: Int, progress: (Double) -> Void) -> (
    layer: EasyQuant.Layer, quantization: LayerQuantization
  ) {
    var scorer: any CandidateScorer = IntegerScorer.suits(sample) ? IntegerScorer(sample) : FloatScorer(sample)
    let targetSquares = sample.sums(sample.target).squares
    let weightGrids = weightRanges.map { grid($0, bits: sample.weightBits) }
    let inputGrid = grid(inputRange, bits: sample.inputBits)
    var weightIndices = weightGrids.map { _ in 0 }
    var inputIndex = 0
    var weightScales: [Double] { zip(weightGrids, weightIndices).map { $0[$1] } }
    var scored = 0

    /// The mean cosine over the rows, of the whole output or of each channel.
    func cosines(byChannel: Bool = false) -> [Double] {
      let sums = scorer.sums()
      let width = byChannel ? 1 : sample.channels
      var totals = [Double](repeating: 0, count: sample.channels / width)
      for start in stride(from: 0, to: targetSquares.count, by: width) {
        let part = start..<start + width
        let norms = targetSquares[part].reduce(0, +) * sums.squares[part].reduce(0, +)
        if norms > 0 { totals[start / width % totals.count] += sums.products[part].reduce(0, +) / norms.squareRoot() }
      }
      return totals.map { $0 / Double(sample.rows) }
    }

    /// The first candidate with the largest cosine.
    func best(byChannel: Bool, apply: (Int) -> Void) -> [Int] {
      var best = Array(repeating: (index: 0, cosine: -Double.infinity), count: byChannel ? sample.channels : 1)
      for candidate in 0...settings.steps {
        apply(candidate)
        for (channel, cosine) in cosines(byChannel: byChannel).enumerated() where cosine > best[channel].cosine {
          best[channel] = (candidate, cosine)
        }
        scored += 1
        progress(Double(scored) / Double(2 * settings.rounds * (settings.steps + 1)))
      }
      return best.map(\.index)
    }

    scorer.setWeightScales(weightScales)
    scorer.setInputScale(inputGrid[0])
    let before = cosines()[0]
    for _ in 0..<settings.rounds {
      if sample.weightBits <= 8 {
        // A channel of a dense layer may have one value for each row, and so no cosine: all share one factor.
        let found = best(byChannel: weightGrids.count > 1 && !sample.operation.isDense) { candidate in
          scorer.setWeightScales(weightGrids.map { $0[candidate] })
        }
        weightIndices = weightGrids.indices.map { found[$0 % found.count] }
        scorer.setWeightScales(weightScales)
      }
      if inputGrid[0].isFinite {
        inputIndex = best(byChannel: false) { scorer.setInputScale(inputGrid[$0]) }[0]
        scorer.setInputScale(inputGrid[inputIndex])
      }
    }
    let layer = EasyQuant.Layer(
      node: index, weightScales: weightScales, weightIndices: weightIndices, inputScale: inputGrid[inputIndex],
      inputIndex: inputIndex, cosine: (before, cosines()[0]))
    return (
      layer,
      LayerQuantization(weight: sample.weightQuantizers(weightScales), input: sample.inputQuantizer(layer.inputScale))
    )
  }

  /// The candidate scales of a range; they are infinite if there is nothing to quantize.
  private func grid(_ range: Double, bits: Int) -> [Double] {
    settings.candidates(bits > 8 ? .infinity : Double(AffineQuantizer.largest(bits: bits)) / range)
  }
}
