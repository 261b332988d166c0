/// How an exported file stores quantized weights.
///
/// The values that they stand for are the same in every encoding.
package struct WeightEncoding: Sendable {
  /// Whether weights of at most 4 bits are int4, two in a byte, which needs opset 21.
  package var packsInt4: Bool
  /// Whether 8-bit weights stay int8 in layers whose sums then saturate in onnxruntime on x86 without VNNI.
  ///
  /// Otherwise those layers get uint8 weights with the zero point 128.
  package var isSigned: Bool

  package init(packsInt4: Bool = false, isSigned: Bool = false) {
    (self.packsInt4, self.isSigned) = (packsInt4, isSigned)
  }
}

extension OnnxWriter {
  /// Whether a layer's weights are stored as uint8.
  ///
  /// Layers that cannot saturate keep int8, for which onnxruntime has faster kernels.
  func hasUnsignedWeights(_ index: Int) -> Bool {
    let node = network.nodes[index]
    guard !encoding.isSigned, plan[index]?.inputLevels != nil || deployed?.tensors[node.inputs[0]] != nil,
      weights[index]?.contains(where: { $0.maximum > StoredFormat.largestSafeWeight }) == true
    else { return false }
    guard let convolution = node.operation.as(Convolution.self) else { return node.operation.isDense }
    return !Convolution.isDepthwise(weight: network.weight(of: index).shape, groups: convolution.group)
  }
}
