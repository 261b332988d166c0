/// One layer with the input that it gets and the float output that it should give.
package struct LayerSample {
  package let operation: Operation
  package let weight: Tensor
  let bias: Tensor
  /// Images for a convolution, a matrix for a dense layer.
  let input: Tensor
  let target: Tensor
  /// The number of equal parts of the output that each have a cosine.
  let rows: Int
  let weightBits: Int
  let inputBits: Int

  package init(
    _ network: Network, node: Int, input: Tensor, floatInput: Tensor, rows: Int, weightBits: Int, inputBits: Int
  ) {
    operation = network.nodes[node].operation
    weight = network.weight(of: node)
    bias = Tensor(shape: [weight.shape[0]], values: network.bias(of: node))
    self.input = input
    target = operation.own.compute([floatInput, weight, bias])
    self.rows = input.shape[0].isMultiple(of: rows) ? rows : 1
    self.weightBits = weightBits
    self.inputBits = inputBits
  }

  var channels: Int { weight.shape[0] }

  func weightQuantizers(_ scales: [Double]) -> [AffineQuantizer]? {
    weightBits > 8 ? nil : scales.map { Self.quantizer($0, bits: weightBits) }
  }

  func inputQuantizer(_ scale: Double) -> AffineQuantizer? {
    inputBits > 8 ? nil : Self.quantizer(scale, bits: inputBits)
  }

  /// The quantizer of a multiplying scale; an all-zero range has none and gets scale 1.
  private static func quantizer(_ scale: Double, bits: Int) -> AffineQuantizer {
    scale > 0 && scale.isFinite ? .multiplying(by: scale, bits: bits) : .symmetric(threshold: 0, bits: bits)
  }

  func sums(_ output: Tensor) -> CosineSums {
    let plane = target.shape.dropFirst(2).reduce(1, *)
    let linesPerRow = target.shape[0] / rows
    var products = [Double](repeating: 0, count: rows * channels)
    var squares = products
    for line in 0..<target.shape[0] {
      let first = line / linesPerRow * channels
      for channel in 0..<channels {
        let start = (line * channels + channel) * plane
        var product = 0.0
        var square = 0.0
        for index in start..<start + plane {
          let value = Double(output.values[index])
          product += value * Double(target.values[index])
          square += value * value
        }
        products[first + channel] += product
        squares[first + channel] += square
      }
    }
    return CosineSums(products: products, squares: squares)
  }
}

/// For each row and output channel: the sum of output times target, and the sum of squared outputs.
struct CosineSums {
  var products: [Double] = []
  var squares: [Double] = []
}

/// Computes a layer at candidate scales.
///
/// Both scales must be set before the first call of ``sums()``.
protocol CandidateScorer {
  mutating func setWeightScales(_ scales: [Double])
  mutating func setInputScale(_ scale: Double)
  func sums() -> CosineSums
}

/// Scores any layer by simulating its quantization in floats.
struct FloatScorer: CandidateScorer {
  private let sample: LayerSample
  private var weight: Tensor
  private var input: Tensor

  init(_ sample: LayerSample) {
    self.sample = sample
    weight = sample.weight
    input = sample.input
  }

  mutating func setWeightScales(_ scales: [Double]) {
    guard let quantizers = sample.weightQuantizers(scales) else { return }
    weight = QuantizedWeight(sample.weight, quantizers: quantizers).tensor
  }

  mutating func setInputScale(_ scale: Double) {
    input = sample.inputQuantizer(scale)?.quantized(sample.input) ?? sample.input
  }

  func sums() -> CosineSums { sample.sums(sample.operation.own.compute([input, weight, sample.bias])) }
}
