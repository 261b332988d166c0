internal import TextFormats

/// A recurrent layer over a sequence [steps, batch, features]; inputs are x, W, R and, as `parts` says, bias and states.
struct Recurrence: Operator {
  /// The kind of cell.
  enum Cell: String { case lstm = "LSTM", gru = "GRU" }
  /// Which of its results.
  enum Result { case sequence, state, memory }

  var cell: Cell
  var hidden: Int
  /// "forward", "reverse" or "bidirectional".
  var direction: String
  var result: Result
  /// GRU: whether the reset gate multiplies after the product with R.
  var resetsAfter: Bool
  /// Which inputs there are after x, W and R, in this order: bias, first state, first memory.
  var hasBias: Bool
  var hasState: Bool
  var hasMemory: Bool
  /// Whether the sequence and each state are quantized dynamically before they meet the weights, row by row.
  var quantizesInputs = false

  var name: String { cell.rawValue }
  var quantization: QuantizationRule { .float }
  private var gates: Int { cell == .lstm ? 4 : 3 }
  private var directions: Int { direction == "bidirectional" ? 2 : 1 }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    let wanted = 3 + (hasBias ? 1 : 0) + (hasState ? 1 : 0) + (hasMemory ? 1 : 0)
    guard inputs.count == wanted, inputs[0].count == 3, (1...1 << 24).contains(hidden) else {
      throw ShapeMismatch("it wants a sequence [steps, batch, features] and its weights, it has the shapes \(inputs)")
    }
    let (steps, batch, features) = (inputs[0][0], inputs[0][1], inputs[0][2])
    var expected = [inputs[0], [directions, gates * hidden, features], [directions, gates * hidden, hidden]]
    if hasBias { expected.append([directions, 2 * gates * hidden]) }
    expected += [[Int]](repeating: [directions, batch, hidden], count: wanted - expected.count)
    guard expected == inputs else { throw ShapeMismatch("inputs of the shapes \(inputs) should have \(expected)") }
    return result == .sequence ? [steps, directions, batch, hidden] : [directions, batch, hidden]
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    var x = inputs[0]
    if quantizesInputs { x = Rearrangement.transpose(quantized(Rearrangement.transpose(x, [1, 0, 2])), [1, 0, 2]) }
    let (steps, batch) = (x.shape[0], x.shape[1])
    guard let shape = try? shape(of: inputs.map(\.shape)) else { preconditionFailure("the network was checked") }
    var output = Tensor(shape: shape)
    let width = gates * hidden
    for way in 0..<directions {
      func part(_ index: Int) -> Tensor {
        let tensor = inputs[index]
        return Tensor(shape: Array(tensor.shape.dropFirst()), values: tensor.rows(way..<way + 1).values)
      }
      let (weight, recurrent) = (part(1), part(2))
      let biases = hasBias ? part(3).values : [Float](repeating: 0, count: 2 * width)
      // The products with x of all steps at once; the rest one step after the other.
      let driven = DenseKernel.forward(x, weight: weight, bias: Array(biases[..<width]))
      let stateIndex = hasBias ? 4 : 3
      var state = hasState ? part(stateIndex) : Tensor(shape: [batch, hidden])
      var memory = hasMemory ? part(stateIndex + 1) : Tensor(shape: [batch, hidden])
      let isReversed = direction == "reverse" || way == 1
      for step in 0..<steps {
        let time = isReversed ? steps - 1 - step : step
        let own = Array(driven.values[time * batch * width..<(time + 1) * batch * width])
        switch cell {
        case .lstm: advance(own, recurrent, biases, &state, &memory)
        case .gru: advance(own, recurrent, biases, &state)
        }
        if result == .sequence {
          let start = (time * directions + way) * batch * hidden
          output.values.replaceSubrange(start..<start + batch * hidden, with: state.values)
        }
      }
      if result != .sequence {
        let start = way * batch * hidden
        output.values.replaceSubrange(
          start..<start + batch * hidden, with: result == .state ? state.values : memory.values)
      }
    }
    return output
  }

  private func quantized(_ rows: Tensor) -> Tensor {
    quantizesInputs ? DynamicRange(bits: 8, rowSize: rows.rowCount).quantized(rows) : rows
  }

  /// Gates i, o, f, c: C = f C + i tanh(c), H = o tanh(C).
  private func advance(
    _ driven: [Float], _ recurrent: Tensor, _ biases: [Float], _ state: inout Tensor, _ memory: inout Tensor
  ) {
    let width = 4 * hidden
    let fed = DenseKernel.forward(quantized(state), weight: recurrent, bias: Array(biases[width...])).values
    for row in 0..<state.shape[0] {
      for unit in 0..<hidden {
        func gate(_ index: Int) -> Float {
          driven[row * width + index * hidden + unit] + fed[row * width + index * hidden + unit]
        }
        let place = row * hidden + unit
        let kept = ElementwiseKernel.sigmoid(gate(2)) * memory.values[place]
        memory.values[place] = kept + ElementwiseKernel.sigmoid(gate(0)) * ElementwiseKernel.tanh(gate(3))
        state.values[place] = ElementwiseKernel.sigmoid(gate(1)) * ElementwiseKernel.tanh(memory.values[place])
      }
    }
  }

  /// Gates z, r, h: H = (1 - z) h + z H.
  private func advance(_ driven: [Float], _ recurrent: Tensor, _ biases: [Float], _ state: inout Tensor) {
    let width = 3 * hidden
    let bias = Array(biases[width...])
    let fed = DenseKernel.forward(state, weight: recurrent, bias: bias).values
    var reset = state
    var update = state
    for row in 0..<state.shape[0] {
      for unit in 0..<hidden {
        let (place, own) = (row * hidden + unit, row * width + unit)
        update.values[place] = ElementwiseKernel.sigmoid(driven[own] + fed[own])
        reset.values[place] = ElementwiseKernel.sigmoid(driven[own + hidden] + fed[own + hidden])
      }
    }
    var late: [Float] = []
    if !resetsAfter {
      let gated = Pairwise.multiply.compute([reset, state])
      let rows = recurrent.rows(2 * hidden..<3 * hidden)
      late = DenseKernel.forward(gated, weight: rows, bias: Array(bias[(2 * hidden)...])).values
    }
    for row in 0..<state.shape[0] {
      for unit in 0..<hidden {
        let (place, own) = (row * hidden + unit, row * width + unit + 2 * hidden)
        let candidate = ElementwiseKernel.tanh(
          driven[own] + (resetsAfter ? reset.values[place] * fed[own] : late[place]))
        let share = update.values[place]
        state.values[place] = (1 - share) * candidate + share * state.values[place]
      }
    }
  }
}

extension Recurrence: OnnxOperator {
  static let types = ["LSTM", "GRU"]
  static let microsoftTypes = ["DynamicQuantizeLSTM"]

  @_optimize(none)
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
