internal import TextFormats

/// DepthToSpace, which turns groups of channels into square blocks of pixels, and its inverse SpaceToDepth.
package struct PixelShuffle: Operator {
  /// The order within the channel axis: D is the channel of the large image, R and C are the place in a block.
  package enum Mode: String, Sendable {
    /// The channel varies fastest, as in TensorFlow.
    case dcr = "DCR"
    /// The place varies fastest, as in PyTorch.
    case crd = "CRD"
  }

  /// The side of a block.
  package var block: Int
  package var mode = Mode.dcr
  /// Whether it is SpaceToDepth.
  var isInverse = false

  package init(block: Int, mode: Mode = .dcr, isInverse: Bool = false) {
    self.block = block
    self.mode = mode
    self.isInverse = isInverse
  }

  package var name: String { isInverse ? "SpaceToDepth" : "DepthToSpace" }
  package var quantization: QuantizationRule { .sharedRange }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let x = inputs[0]
    guard x.count == 4 else { throw ShapeMismatch("the shape \(x) is not that of images: [N, C, H, W]") }
    guard (1...1 << 15).contains(block) else { throw ShapeMismatch("a block size of \(block) is not supported") }
    let area = block * block
    if isInverse {
      guard x[2].isMultiple(of: block), x[3].isMultiple(of: block) else {
        throw ShapeMismatch("the height and width of \(x) are not multiples of the block size \(block)")
      }
      return try Shapes.limited([x[0], x[1] * area, x[2] / block, x[3] / block])
    }
    guard x[1].isMultiple(of: area) else {
      throw ShapeMismatch("the channels of \(x) are not a multiple of \(area), the square of the block size")
    }
    return try Shapes.limited([x[0], x[1] / area, x[2] * block, x[3] * block])
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let x = inputs[0].shape
    guard let shape = try? shape(of: [x]) else { preconditionFailure("the network was checked") }
    let (large, small) = isInverse ? (x, shape) : (shape, x)
    // The six axes of the large image, and their order in the small one.
    let axes = [large[0], large[1], small[2], block, small[3], block]
    let order = mode == .dcr ? [0, 3, 5, 1, 2, 4] : [0, 1, 3, 5, 2, 4]
    let back = order.indices.sortedOutOfLine { order[$0] < order[$1] }
    let split = Tensor(shape: isInverse ? axes : order.map { axes[$0] }, values: inputs[0].values)
    return Tensor(shape: shape, values: Rearrangement.transpose(split, isInverse ? order : back).values)
  }
}
