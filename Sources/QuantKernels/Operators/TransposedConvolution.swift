/// The transpose of a convolution: every input pixel spreads a patch over the output.
///
/// That is an ordinary convolution of the input with zeros between its pixels. The weight is stored as the weight of that
/// convolution, [out, in / group, taps...] with the taps reversed, so that quantization, folding and training treat both
/// alike. Files have it as [in, out / group, taps...].
package struct TransposedConvolution: Operator {
  /// The window of the convolution that this is the transpose of.
  package var window: Window
  package var group: Int
  /// Rows and columns that the output has beyond what the window needs.
  package var extraRows = 0
  package var extraColumns = 0

  package init(window: Window, group: Int, extraRows: Int = 0, extraColumns: Int = 0) {
    self.window = window
    self.group = group
    self.extraRows = extraRows
    self.extraColumns = extraColumns
  }

  package var name: String { "ConvTranspose" }
  package var quantization: QuantizationRule { .layer }

  private func output(_ x: [Int]) -> (height: Int, width: Int) {
    func extent(_ count: Int, _ stride: Int, _ dilation: Int, _ kernel: Int, _ pads: Int, _ extra: Int) -> Int {
      (count - 1) * stride + dilation * (kernel - 1) + 1 - pads + extra
    }
    return (
      x.count == 3
        ? 1
        : extent(
          x[2], window.strideDown, window.dilationDown, window.kernelHeight, window.padTop + window.padBottom, extraRows
        ),
      extent(
        x[x.count - 1], window.strideAcross, window.dilationAcross, window.kernelWidth,
        window.padLeft + window.padRight, extraColumns)
    )
  }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard inputs.count >= 2, inputs[0].count == inputs[1].count, inputs[0].count == 3 || inputs[0].count == 4,
      inputs[0][1] == inputs[1][1] * group, inputs[0].last ?? 0 > 0
    else { throw ShapeMismatch("a weight does not fit the shapes \(inputs) in \(group) groups") }
    let x = inputs[0]
    try Shapes.checkBias(inputs, outputs: inputs[1][0])
    let extent = output(x)
    guard extent.height > 0, extent.width > 0 else { throw ShapeMismatch("nothing is left of the shape \(x)") }
    return try Shapes.limited([x[0], inputs[1][0]] + (x.count == 4 ? [extent.height, extent.width] : [extent.width]))
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let (x, weight) = (inputs[0], exchanged(inputs[1]))
    let extent = output(x.shape)
    let (channels, perGroup) = (inputs[1].shape[0], weight.shape[1])
    let (height, width) = (x.shape.count == 4 ? x.shape[2] : 1, x.shape[x.shape.count - 1])
    let (depth, rows) = (x.shape[1] / group, perGroup * window.kernelHeight * window.kernelWidth)
    let plane = extent.height * extent.width
    var y = Tensor(
      shape: [x.shape[0], channels] + (x.shape.count == 4 ? [extent.height, extent.width] : [extent.width]))
    let patches = UnsafeMutablePointer<Float>.allocate(capacity: max(1, rows * height * width))
    defer { patches.deallocate() }
    x.values.withUnsafeBufferPointer { x in
      weight.values.withUnsafeBufferPointer { weight in
        y.values.withUnsafeMutableBufferPointer { y in
          guard let source = x.baseAddress, let weight = weight.baseAddress, let target = y.baseAddress else { return }
          for image in 0..<inputs[0].shape[0] {
            for group in 0..<group {
              MatrixProduct.multiply(
                rows: rows, columns: height * width, depth: depth, weight + group * depth * rows, strideA: rows,
                transposeA: true, source + (image * self.group + group) * depth * height * width,
                strideB: height * width, into: patches, strideC: height * width)
              window.fold(
                patches, channels: perGroup, height: extent.height, width: extent.width, outputWidth: width,
                rows: 0..<height, onto: target + (image * channels + group * perGroup) * plane)
            }
          }
          if inputs.count > 2 {
            for channel in 0..<inputs[0].shape[0] * channels {
              let bias = inputs[2].values[channel % channels]
              for index in channel * plane..<(channel + 1) * plane { target[index] += bias }
            }
          }
        }
      }
    }
    return y
  }

  /// A stored weight in the layout of files, or the other way round.
  package func exchanged(_ weight: Tensor) -> Tensor {
    let (rows, columns) = (weight.shape[0] / group, weight.shape[1])
    let taps = weight.shape.dropFirst(2).reduce(1, *)
    var result = Tensor(shape: [columns * group, rows] + weight.shape.dropFirst(2))
    for own in 0..<group {
      for row in 0..<rows {
        for column in 0..<columns {
          let (from, to) = (
            ((own * rows + row) * columns + column) * taps, ((own * columns + column) * rows + row) * taps
          )
          for tap in 0..<taps { result.values[to + taps - 1 - tap] = weight.values[from + tap] }
        }
      }
    }
    return result
  }
}

extension TransposedConvolution {
  /// The ordinary convolution that gives the same output for the input of `spread(_:)`.
  var ordinary: Convolution {
    var plain = window
    (plain.strideDown, plain.strideAcross) = (1, 1)
    (plain.padTop, plain.padBottom, plain.padLeft, plain.padRight) = (0, 0, 0, 0)
    return Convolution(plain, group: group)
  }

  /// The input with zeros between and around its pixels.
  func spread(_ x: Tensor) -> Tensor {
    var result = Tensor(shape: spreadShape(x.shape))
    forEachPixel(x.shape) { result.values[$1] = x.values[$0] }
    return result
  }

  /// The gradient of an input from that of its spread form.
  func gathered(_ gradient: Tensor, shape: [Int]) -> Tensor {
    var result = Tensor(shape: shape)
    forEachPixel(shape) { result.values[$0] = gradient.values[$1] }
    return result
  }

  private var reach: (down: Int, across: Int) {
    (window.dilationDown * (window.kernelHeight - 1), window.dilationAcross * (window.kernelWidth - 1))
  }

  private func spreadShape(_ x: [Int]) -> [Int] {
    let extent = output(x)
    return x.prefix(2) + (x.count == 4 ? [extent.height + reach.down] : []) + [extent.width + reach.across]
  }

  /// Calls `body` with the positions of each element in the input and in its spread form; padding may cut some off.
  private func forEachPixel(_ x: [Int], _ body: (Int, Int) -> Void) {
    let spread = spreadShape(x)
    let (height, width) = (x.count == 4 ? x[2] : 1, x[x.count - 1])
    let (lines, length) = (x.count == 4 ? spread[2] : 1, spread[x.count - 1])
    for plane in 0..<x[0] * x[1] {
      for row in 0..<height {
        let line = row * window.strideDown + reach.down - window.padTop
        for column in 0..<width where line >= 0 && line < lines {
          let place = column * window.strideAcross + reach.across - window.padLeft
          guard place >= 0, place < length else { continue }
          body((plane * height + row) * width + column, (plane * lines + line) * length + place)
        }
      }
    }
  }
}

extension Operation {
  /// The ordinary convolution that computes a layer, transposed or not; its channels are on axis 1.
  var convolution: Convolution? { self.as(Convolution.self) ?? self.as(TransposedConvolution.self)?.ordinary }

  package var isGroupedConvolution: Bool { convolution?.group ?? 1 > 1 }

  /// What `convolution` takes for an input of the layer.
  func convolved(_ x: Tensor) -> Tensor { self.as(TransposedConvolution.self)?.spread(x) ?? x }
}
