// An operator on 16-bit floats is computed in 32 bits, and its result is rounded.

internal import TextFormats

extension OnnxReader {
  /// Operators that only copy values, so that their results need no rounding.
  private static let copyingOperators: Set<String> = [
    "Concat", "DepthToSpace", "Dropout", "Expand", "Flatten", "Gather", "Identity", "MaxPool", "Relu", "Reshape",
    "Slice", "SpaceToDepth", "Split", "Squeeze", "Transpose", "Unsqueeze", "Where",
  ]

  /// The 16-bit format of a node's floating-point outputs, if they have one.
  func halfPrecision(of node: OnnxNode) -> HalfPrecision? {
    let declared = node.integer(node.type == "Cast" ? "to" : "output_dtype", 0)
    if declared != 0 { return HalfPrecision(OnnxTensor.ElementType(rawValue: Int64(declared))) }
    if node.type == "ConstantOfShape" { return HalfPrecision(node.attribute("value")?.tensor?.type) }
    return HalfPrecision(node.inputs.compactMap { type(of: $0) }.first(where: \.isFloating))
  }

  /// Reads a node and rounds its floating-point outputs.
  mutating func read(_ node: OnnxNode, as form: any OnnxForm.Type, in precision: HalfPrecision) throws(InputError) {
    guard settings.roundsActivations, !Self.copyingOperators.contains(node.type) else {
      try form.read(node, &self)
      for name in node.outputs where !isWhole(name) { edges[name]?.type = precision.elementType }
      return
    }
    var exact = node
    exact.name = node.label
    exact.outputs = node.outputs.map { $0.isEmpty ? "" : "\($0)/unrounded" }
    try form.read(exact, &self)
    var rounding = node
    rounding.name = "\(node.label)/\(precision.rawValue)"
    for (index, name) in exact.outputs.enumerated() where edge(name) != nil {
      if isWhole(name) {
        try alias(name, as: node.outputs[index], node)
      } else {
        try append(rounding, Pointwise.narrow(precision), inputs: [name], output: index, type: precision.elementType)
      }
    }
  }
}
