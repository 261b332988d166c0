internal import CIntegerKernels

/// How the input of a layer becomes integers of at most 8 bits.
package enum InputLevels: Sendable {
  /// One quantizer for all rows.
  case fixed(AffineQuantizer)
  /// Each row has its own range.
  case dynamic(DynamicRange)
  /// The values are bytes minus a zero point, which may differ for each image or matrix row.
  case centered
}

/// What a quantized file says about a layer, whose weights the network holds as floats.
package struct StoredLevels: Sendable {
  let input: InputLevels
  /// One scale, or one for each output channel.
  let weightScales: [Float]

  package init(input: InputLevels, weightScales: [Float]) {
    self.input = input
    self.weightScales = weightScales
  }
}

/// A convolution or dense layer that multiplies integers.
///
/// Output channel c is s_x s_w[c] sum (q_x - z_x) (q_w - z_w) + bias[c] (Jacob et al., CVPR 2018, section 2.2). The sum is
/// exact, so every processor gives the same bits.
struct IntegerLayer: Sendable {
  /// `nil` for a dense layer.
  private let convolution: Convolution?
  private let outputs: Int
  private let input: InputLevels
  private let weights: WeightPanels

  /// Positions that are computed together, so that their pixels and one panel stay in the second-level cache.
  private static let blockPositions = 32 * Int(INTEGER_TILE_POSITIONS)
  /// The padded image is stored, so a layer with more padding than this stays in float.
  private static let largestPadding = 256
  /// The largest distance of a byte from its zero point.
  private static let largestLevel: Int32 = 255

  /// Packs a layer; `nil` for one that has to be computed in float.
  ///
  /// Those are transposed convolutions, and layers whose sums could exceed 32 bits.
  init?(_ network: Network, node: Int, weight: QuantizedWeight, input: InputLevels, path: IntegerPath = .best) {
    let operation = network.nodes[node].operation
    convolution = operation.as(Convolution.self)
    let window = convolution?.window ?? Window(kernel: 1)
    guard convolution != nil || operation.isDense, network.weight(of: node).count > 0,
      max(window.padTop, window.padBottom, window.padLeft, window.padRight) <= Self.largestPadding
    else { return nil }
    let levels = weight.levels
    guard Double(levels.rowCount) * Double(levels.absoluteMaximum) * Double(Self.largestLevel) < 0x1p31 else {
      return nil
    }
    outputs = levels.shape[0]
    self.input = input
    weights = WeightPanels(
      levels, groups: convolution?.group ?? 1, scales: (0..<outputs).map { weight.quantizer(of: $0).scale },
      bias: network.bias(of: node), path: path)
  }

  /// Packs a layer of a quantized file; `nil` also if its weights are no longer multiples of their scales.
  init?(stored network: Network, node: Int) {
    guard let stored = network.nodes[node].storedLevels else { return nil }
    let floats = network.weight(of: node)
    guard [1, floats.shape[0]].contains(stored.weightScales.count) else { return nil }
    let weight = QuantizedWeight(
      floats,
      quantizers: stored.weightScales.map {
        AffineQuantizer(scale: $0, zeroPoint: 0, minimum: -Self.largestLevel, maximum: Self.largestLevel)
      })
    guard weight.tensor == floats else { return nil }
    self.init(network, node: node, weight: weight, input: stored.input)
  }

  /// The real output for an input.
  func output(_ x: Tensor) -> Tensor {
    let (image, shape) = layout(x.shape)
    let count = shape.reduce(1, *)
    guard count > 0 else { return Tensor(shape: shape) }
    let quantizers = quantizers(x, images: image.input.images)
    let pixels = UnsafeMutableRawPointer.allocate(byteCount: image.byteCount, alignment: 64)
    defer { pixels.deallocate() }
    image.fill(pixels, with: x.values, quantizers: quantizers)
    let values = [Float](unsafeUninitializedCapacity: count) { values, filled in
      if let target = values.baseAddress { multiply(image, pixels, image.starts, quantizers, into: target) }
      filled = count
    }
    return Tensor(shape: shape, values: values)
  }

  private func layout(_ x: [Int]) -> (image: PixelImage, outputShape: [Int]) {
    if let convolution {
      let kernel = ConvolutionKernel(
        window: convolution.window, group: convolution.group, input: x, outputChannels: outputs)
      let image = PixelImage(
        window: kernel.window, input: (x[0], x[1], kernel.input.height, kernel.input.width),
        output: (kernel.output.height, kernel.output.width), hasChannelsLast: false, weights: weights)
      return (image, kernel.outputShape(rank: x.count))
    }
    let rows = x.dropLast().reduce(1, *)
    // An image has one quantizer.
    let (images, width) = if case .fixed = input { (1, rows) } else { (rows, 1) }
    let image = PixelImage(
      window: Window(kernel: 1), input: (images, x[x.count - 1], 1, width), output: (1, width), hasChannelsLast: true,
      weights: weights)
    return (image, x.dropLast() + [outputs])
  }

  /// The quantizer of each image.
  private func quantizers(_ x: Tensor, images: Int) -> [AffineQuantizer] {
    let size = x.count / images
    switch input {
    case .fixed(let quantizer): return Array(repeating: quantizer, count: images)
    case .dynamic(let range):
      let imagesPerRow = max(1, range.rowSize / max(1, size))
      return stride(from: 0, to: images, by: imagesPerRow).flatMap { first in
        let count = min(imagesPerRow, images - first)
        return repeatElement(range.quantizer(of: x.values, first * size..<(first + count) * size), count: count)
      }
    case .centered:
      return (0..<images).map { image in
        let lowest = Tensor.extremes(x.values, image * size..<(image + 1) * size).minimum
        let zero = min(Float(Self.largestLevel), max(0, -lowest))
        return AffineQuantizer(scale: 1, zeroPoint: Int32(zero), minimum: 0, maximum: Self.largestLevel)
      }
    }
  }

  private func multiply(
    _ image: PixelImage, _ pixels: UnsafeRawPointer, _ starts: UnsafePointer<Int>, _ quantizers: [AffineQuantizer],
    into values: UnsafeMutablePointer<Float>
  ) {
    let positions = image.output.height * image.output.width
    let total = quantizers.count * positions
    let (offsets, strides) = (image.offsets, image.strides(channels: outputs, positions: positions))
    let product = weights.isDepthwise ? integer_depthwise_product : integer_panel_product
    let path = weights.path.code
    let sums = UnsafeMutablePointer<Int32>.allocate(capacity: Self.blockPositions * WeightPanels.width)
    defer { sums.deallocate() }
    for first in stride(from: 0, to: total, by: Self.blockPositions) {
      let end = min(total, first + Self.blockPositions)
      for var panel in weights.panels {
        product(
          path, pixels + panel.inputOffset, starts + first, end - first, offsets, offsets.count, panel.weights, sums)
        // A block can span several images.
        var (position, index) = (first, first / positions)
        while position < end {
          let count = min(end, (index + 1) * positions) - position
          let place = (position - index * positions) * strides.position + panel.outputs.lowerBound * strides.channel
          integer_scale_sums(
            path, sums + (position - first) * WeightPanels.width, count, panel.outputs.count, &panel.scales,
            Int32(quantizers[index].zeroByte), quantizers[index].scale, strides,
            values + index * positions * outputs + place)
          (position, index) = (position + count, index + 1)
        }
      }
    }
  }
}
