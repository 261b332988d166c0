internal import TextFormats

extension Recurrence: OnnxOperator {
  static let types = ["LSTM", "GRU"]
  static let microsoftTypes = ["DynamicQuantizeLSTM"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let cell = Cell(rawValue: node.type) ?? .lstm
    let direction = node.text("direction", "forward")
    guard ["forward", "reverse", "bidirectional"].contains(direction), node.integer("layout", 0) == 0,
      node.attribute("activations") == nil, node.attribute("clip") == nil, node.integer("input_forget", 0) == 0
    else { throw reader.error(node, "only the standard activations and layout are supported") }
    func has(_ input: Int) -> Bool { node.inputs.count > input && !node.inputs[input].isEmpty }
    guard has(0), has(1), has(2), !has(7) else { throw reader.error(node, "peepholes are not supported") }
    let shapes = try reader.shapes(node, input: 0)
    guard shapes.allSatisfy({ $0.first == shapes[0].first }) else {
      throw reader.error(
        node, "it runs along the free extent of the input", suggestion: "fix the length of the sequence with --shape")
    }
    if has(4) {
      let lengths = try reader.constant(node, input: 4, "sequence lengths")?.values ?? []
      guard lengths.allSatisfy({ Int($0) == shapes[0].first }) else {
        throw reader.error(node, "sequences of several lengths are not supported")
      }
    }
    var inputs = [0, 1, 2, 3, 5, 6].filter(has).map { node.inputs[$0] }
    let isQuantized = microsoftTypes.contains(node.type)
    for input in 1...2 where isQuantized { inputs[input] = try dequantizedWeight(node, input: input, &reader) }
    for (index, result) in [Result.sequence, .state, .memory].enumerated() {
      guard node.outputs.count > index, !node.outputs[index].isEmpty else { continue }
      let own = Recurrence(
        cell: cell, hidden: node.integer("hidden_size", 0), direction: direction, result: result,
        resetsAfter: node.integer("linear_before_reset", 0) != 0, hasBias: has(3), hasState: has(5), hasMemory: has(6),
        quantizesInputs: isQuantized && reader.settings.roundsActivations)
      try reader.append(node, own, inputs: inputs, output: index)
    }
  }

  /// DynamicQuantizeLSTM stores its weights transposed, with one scale for each direction or each gate unit.
  private static func dequantizedWeight(
    _ node: OnnxNode, input: Int, _ reader: inout OnnxReader
  ) throws(InputError) -> String {
    let levels = try reader.required(node, input: input, "weight")
    let stored = try reader.quantization(node, scale: 6 + 2 * input, axis: 0, type: .int8)
    let count = stored.scales.count
    guard levels.shape.count == 3, [1, levels.shape[0], levels.shape[0] * levels.shape[2]].contains(count) else {
      throw reader.error(node, "\(count) scales do not fit a weight of shape \(levels.shape)")
    }
    var weight = Rearrangement.transpose(levels, [0, 2, 1])
    weight.values = stored.dequantized(Tensor(shape: [count, weight.count / count], values: weight.values)).values
    return reader.constant(of: node, "\(node.inputs[input])/float", weight)
  }

  func write(_ draft: inout OnnxDraft) {
    var rest = draft.inputs.dropFirst(3)
    let bias = hasBias ? rest.removeFirst() : ""
    let state = hasState ? rest.removeFirst() : ""
    draft.inputs = draft.inputs.prefix(3) + [bias, "", state] + (cell == .lstm ? [rest.first ?? ""] : [])
    draft.skippedOutputs = result == .sequence ? 0 : result == .state ? 1 : 2
    draft.attributes = [.integer("hidden_size", hidden), .text("direction", direction)]
    if cell == .gru { draft.attributes.append(.integer("linear_before_reset", resetsAfter ? 1 : 0)) }
  }
}
