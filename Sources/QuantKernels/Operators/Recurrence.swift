/// A recurrent layer over a sequence [steps, batch, features]; inputs are x, W, R and, as `parts` says, bias and states.
package struct Recurrence: Operator {
  /// The kind of cell.
  package enum Cell: String { case lstm = "LSTM", gru = "GRU" }
  /// Which of its results.
  package enum Result { case sequence, state, memory }

  package var cell: Cell
  package var hidden: Int
  /// "forward", "reverse" or "bidirectional".
  package var direction: String
  package var result: Result
  /// GRU: whether the reset gate multiplies after the product with R.
  package var resetsAfter: Bool
  /// Which inputs there are after x, W and R, in this order: bias, first state, first memory.
  package var hasBias: Bool
  package var hasState: Bool
  var hasMemory: Bool
  /// Whether the sequence and each state are quantized dynamically before they meet the weights, row by row.
  var quantizesInputs = false

  package init(
    cell: Cell, hidden: Int, direction: String, result: Result, resetsAfter: Bool, hasBias: Bool, hasState: Bool,
    hasMemory: Bool, quantizesInputs: Bool = false
  ) {
    self.cell = cell
    self.hidden = hidden
    self.direction = direction
    self.result = result
    self.resetsAfter = resetsAfter
    self.hasBias = hasBias
    self.hasState = hasState
    self.hasMemory = hasMemory
    self.quantizesInputs = quantizesInputs
  }

  package var name: String { cell.rawValue }
  package var quantization: QuantizationRule { .float }
  private var gates: Int { cell == .lstm ? 4 : 3 }
  private var directions: Int { direction == "bidirectional" ? 2 : 1 }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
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

  package func compute(_ inputs: [Tensor]) -> Tensor {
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
