/// Weight-only quantization of a dense layer, with a scale and a zero point for each block of consecutive inputs.
///
/// It follows onnxruntime's `MatMulNBitsQuantizer` with asymmetric ranges and rounding to nearest.
package struct WeightBlocks: Sendable {
  /// The block sizes and bit widths for which onnxruntime has kernels.
  package static let sizes = [16, 32, 64, 128, 256]
  package static let widths = [2, 4, 8]

  package let size: Int
  package let bits: Int
  /// The shape of the weight.
  package let outputs: Int
  package let inputs: Int
  /// One for each block, output by output.
  package private(set) var scales: [Float] = []
  package private(set) var zeroPoints: [UInt8] = []
  /// The integers; the last block of each output is padded to `size`.
  package private(set) var levels: [UInt8] = []

  package var blocksPerOutput: Int { (inputs + size - 1) / size }

  /// - Parameter weight: [outputs, inputs].
  package init(_ weight: Tensor, size: Int, bits: Int) {
    precondition(Self.sizes.contains(size) && Self.widths.contains(bits), "no kernel has such blocks")
    self.size = size
    self.bits = bits
    outputs = weight.shape[0]
    inputs = weight.rowCount
    levels.reserveCapacity(outputs * blocksPerOutput * size)
    for output in 0..<outputs {
      let end = (output + 1) * inputs
      for start in stride(from: output * inputs, to: end, by: size) {
        append(weight.values[start..<min(end, start + size)])
      }
    }
  }

  /// The weight that the integers represent.
  var dequantized: Tensor {
    var weight = Tensor(shape: [outputs, inputs])
    for output in 0..<outputs {
      let start = output * blocksPerOutput * size
      for input in 0..<inputs {
        let block = (start + input) / size
        let steps = Float(levels[start + input]) - Float(zeroPoints[block])
        weight.values[output * inputs + input] = steps * scales[block]
      }
    }
    return weight
  }

  /// Packs integers into bytes, low bits first; those of each output start at a whole byte.
  package func packed(_ integers: [UInt8]) -> [UInt8] {
    let width = integers.count / max(1, outputs)
    let rowBytes = (width * bits + 7) / 8
    var bytes = [UInt8](repeating: 0, count: outputs * rowBytes)
    for output in 0..<outputs {
      for column in 0..<width {
        bytes[output * rowBytes + column * bits / 8] |= integers[output * width + column] << (column * bits % 8)
      }
    }
    return bytes
  }

  private mutating func append(_ block: ArraySlice<Float>) {
    let highest = Float((1 << bits) - 1)
    // With this order of arguments, NaN becomes 0.
    func level(_ value: Float) -> UInt8 { UInt8(min(highest, max(0, value)).rounded()) }
    let low = block.reduce(0, min)
    let range = min(block.reduce(0, max) - low, .greatestFiniteMagnitude)
    let scale = range / highest
    let reciprocal = scale > 0 ? 1 / scale : 0
    let zeroPoint = level(-low / scale)
    scales.append(scale)
    zeroPoints.append(zeroPoint)
    for value in block { levels.append(level(value * reciprocal + Float(zeroPoint))) }
    levels.append(contentsOf: repeatElement(zeroPoint, count: size - block.count))
  }
}
