internal import TextFormats

/// Squeeze and Unsqueeze in a network that is built in code; the ONNX reader turns them into `Reshaping`.
struct UnitAxes: Operator {
  var axes: [Int]
  var removes: Bool

  var name: String { removes ? "Squeeze" : "Unsqueeze" }
  var quantization: QuantizationRule { .sharedRange }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    removes ? try Reshaping.squeezed(inputs[0], axes) : try Reshaping.unsqueezed(inputs[0], axes)
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    guard let shape = try? shape(of: [inputs[0].shape]) else { preconditionFailure("the network checks its shapes") }
    return Tensor(shape: shape, values: inputs[0].values)
  }
}

extension UnitAxes: OnnxOperator {
  static let types: [String] = []
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try Reshaping.read(node, &reader)
  }
  func write(_ draft: inout OnnxDraft) { if !axes.isEmpty { draft.addIntegers("axes", axes) } }
}
