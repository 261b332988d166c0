internal import CIntegerKernels

/// Scores a large layer as a product of integer matrices.
///
/// Both operands are arranged for the kernel once, so a candidate costs one rounding pass and one product.
struct IntegerScorer: CandidateScorer {
  private static let panelWidth = Int(SEARCH_PANEL_CHANNELS)

  private let sample: LayerSample
  private let path: IntegerPath
  /// The depth of the product and the output channels, padded for the kernel.
  private let depth: Int
  private let channels: Int
  private let weight: [Float]
  private let input: [Float]
  private let target: [Float]
  private let bias: [Double]
  private var weightLevels: [Int16]
  private var inputLevels: [Int16]
  private var weightScales: [Double] = []
  private var inputScale = 1.0

  /// Whether a layer is one product that is worth arranging, whose sums fit 32 bits and whose patches fit in memory.
  static func suits(_ sample: LayerSample) -> Bool {
    (sample.operation.isDense || sample.operation.as(Convolution.self)?.group == 1)
      && max(sample.weightBits, sample.inputBits) <= 8 && sample.weight.count >= 1 << 13
      && sample.weight.rowCount <= 1 << 17 && sample.target.count / sample.channels * sample.weight.rowCount <= 1 << 27
  }

  init(_ sample: LayerSample, path: IntegerPath = .best) {
    func padded(_ matrix: Tensor, toMultiplesOf steps: [Int]) -> Tensor {
      let amounts = zip(matrix.shape, steps).map { ($1 - $0 % $1) % $1 }
      return amounts == [0, 0] ? matrix : Rearrangement.pad(matrix, [0, 0] + amounts, value: 0)
    }
    self.sample = sample
    self.path = path
    let width = Self.panelWidth
    var filters = Tensor(shape: [sample.channels, sample.weight.rowCount], values: sample.weight.values)
    filters = padded(filters, toMultiplesOf: [width, 2])
    channels = filters.shape[0]
    depth = filters.shape[1]
    filters.shape = [channels / width, width, depth / 2, 2]
    weight = Rearrangement.transpose(filters, [0, 2, 1, 3]).values
    input = padded(Self.patches(sample), toMultiplesOf: [width, 2]).values
    var outputs = Rearrangement.transpose(sample.target, [0] + sample.target.shape.indices.dropFirst(2) + [1])
    outputs.shape = [outputs.count / sample.channels, sample.channels]
    target = padded(outputs, toMultiplesOf: [1, width]).values
    bias = (0..<channels).map { $0 < sample.channels ? Double(sample.bias.values[$0]) : 0 }
    weightLevels = Array(repeating: 0, count: weight.count)
    inputLevels = Array(repeating: 0, count: input.count)
  }

  /// The input as a matrix with one line for each output position.
  private static func patches(_ sample: LayerSample) -> Tensor {
    guard let window = sample.operation.as(Convolution.self)?.window else { return sample.input }
    let kernel = ConvolutionKernel(window: window, group: 1, input: sample.input.shape, outputChannels: sample.channels)
    var values: [Float] = []
    values.reserveCapacity(kernel.input.batch * kernel.positions * kernel.depth)
    kernel.forEachPatchMatrix(sample.input.values) { _, _, _, matrix, columns in
      let block = Array(UnsafeBufferPointer(start: matrix, count: kernel.depth * columns))
      values += Rearrangement.transpose(Tensor(shape: [kernel.depth, columns], values: block), [1, 0]).values
    }
    return Tensor(shape: [values.count / kernel.depth, kernel.depth], values: values)
  }

  mutating func setWeightScales(_ scales: [Double]) {
    weightScales = (0..<channels).map { scales[$0 % scales.count] }.map { $0.isFinite ? $0 : 1 }
    let limit = Double(AffineQuantizer.largest(bits: sample.weightBits))
    for first in stride(from: 0, to: channels, by: Self.panelWidth) {
      let multipliers = (0..<2 * Self.panelWidth).map { weightScales[first + $0 / 2] }
      weight[(first * depth)...].withUnsafeBufferPointer { values in
        weightLevels.withUnsafeMutableBufferPointer { [path, depth] levels in
          search_round(
            path.code, values.baseAddress, Self.panelWidth * depth, multipliers, limit,
            levels.baseAddress?.advanced(by: first * depth))
        }
      }
    }
  }

  mutating func setInputScale(_ scale: Double) {
    inputScale = scale.isFinite ? scale : 1
    let limit = Double(AffineQuantizer.largest(bits: sample.inputBits))
    let multipliers = Array(repeating: inputScale, count: 2 * Self.panelWidth)
    search_round(path.code, input, input.count, multipliers, limit, &inputLevels)
  }

  func sums() -> CosineSums {
    let lines = target.count / channels / sample.rows
    let scales = weightScales.map { 1 / ($0 * inputScale) }
    var sums = CosineSums()
    for row in 0..<sample.rows {
      var products = [Double](repeating: 0, count: channels)
      var squares = products
      inputLevels[(row * lines * depth)...].withUnsafeBufferPointer { input in
        target[(row * lines * channels)...].withUnsafeBufferPointer { target in
          search_cosine_sums(
            path.code, input.baseAddress, lines, depth, weightLevels, channels, scales, bias, target.baseAddress,
            &products, &squares)
        }
      }
      sums.products += products.prefix(sample.channels)
      sums.squares += squares.prefix(sample.channels)
    }
    return sums
  }
}
