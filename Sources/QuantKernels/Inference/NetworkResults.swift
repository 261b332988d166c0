// All that a model takes and gives, in its own layout: what other tools feed and score.

package import TextFormats

extension Network {
  /// An input as the model declares it.
  package struct Input: Sendable {
    /// Its name.
    package let name: String
    /// Its shape, the batch aside.
    package let rowShape: [Int]
    /// The axis of the batch; `nil` where it has none.
    package let batchAxis: Int?
  }

  /// The inputs in the order of the file.
  package var inputs: [Input] {
    let parts = nodes.compactMap { node in
      node.operation.as(InputPart.self).map {
        Input(name: node.output, rowShape: $0.rowShape, batchAxis: $0.batchAxis)
      }
    }
    return parts.isEmpty ? [Input(name: inputName, rowShape: inputShape, batchAxis: 0)] : parts
  }
}

extension Network {
  /// Rows of the smallest constant table that the numbers of an input pick from, if they do.
  fileprivate func tableLength(_ input: String) -> Int? {
    nodes.filter { $0.operation.own is Gathering && $0.inputs.count > 1 && $0.inputs[1] == input }
      .compactMap { node in
        node.operation.as(Gathering.self).flatMap { $0.axis == 0 ? parameters[node.inputs[0]]?.shape.first : nil }
      }
      .min()
  }
}

extension Forward {
  /// Every output for rows, in the model's own layout: batches are joined along the axis that the batch has there.
  ///
  /// Outputs without such an axis are stacked in front, one for each batch, if there is more than one.
  package func results(
    _ rows: Tensor, round: ((String, Tensor) -> Tensor)? = nil
  ) -> [(name: String, tensor: Tensor)] {
    let axes = network.outputNames.map { batchAxis(of: $0) }
    let producers = network.outputNames.map { network.producer(of: $0) ?? -1 }
    var pieces = network.outputNames.map { _ in [Tensor]() }
    forEachBatch(rows) { batch, count in
      _ = run(
        batch, round: round,
        observe: { index, tensor in
          for (place, producer) in producers.enumerated() where producer == index {
            guard let axis = axes[place], count < tensor.shape[axis], count < batch.shape[0] else {
              pieces[place].append(tensor)
              continue
            }
            pieces[place].append(Rearrangement.slice(tensor, [.init(axis: axis, start: 0, count: count, step: 1)]))
          }
        })
    }
    return network.outputNames.enumerated().map { place, name in
      guard pieces[place].count > 1 else { return (name, pieces[place].first ?? Tensor(shape: [0], values: [])) }
      if let axis = axes[place] { return (name, Rearrangement.concatenate(pieces[place], axis: axis)) }
      let stacked = pieces[place].map { Tensor(shape: [1] + $0.shape, values: $0.values) }
      return (name, Rearrangement.concatenate(stacked, axis: 0))
    }
  }

  private func batchAxis(of output: String) -> Int? {
    func shape(_ batch: Int) -> [Int] {
      (try? NetworkCheck.shapes(of: network, batch: batch, source: network.name))?[output] ?? []
    }
    if let batch = network.fixedBatch { return shape(batch).first == batch ? 0 : nil }
    let (one, other) = (shape(2), shape(3))
    return one.indices.first { $0 < other.count && one[$0] != other[$0] }
  }
}

extension DataRows {
  /// How images lie in an array.
  package enum Layout: String, Sendable, CaseIterable {
    /// As the model takes them.
    case model
    /// [rows, height, width, channels] for a model that wants the channels first.
    case channelsLast = "channels-last"
  }

  /// Rows of a network with several inputs, an array in the layout of the model for each.
  /// - Throws: `InputError` for an array that is missing or does not fit.
  package init(_ arrays: [(name: String, array: NumpyArray)], for network: Network, source: String) throws(InputError) {
    var count = 1
    var parts: [(tensor: Tensor, isShared: Bool)] = []
    for input in network.inputs {
      let place = InputPlace(source: source, path: "array '\(input.name)'")
      guard let array = arrays.first(where: { $0.name == input.name })?.array else {
        throw InputError(
          place, "it is missing; the model's inputs are \(network.inputs.map(\.name).joined(separator: ", "))")
      }
      var tensor = array.tensor
      if let count = network.tableLength(input.name),
        let outside = tensor.values.first(where: { !(-Float(count)..<Float(count)).contains($0) })
      {
        throw InputError(
          place, "there is a \(Int(outside)) in it, and the model's table for it ends at \(count - 1)",
          suggestion: "prepare the texts with the tokenizer of this model")
      }
      var isShared = false
      if let axis = input.batchAxis, tensor.shape.count == input.rowShape.count + 1 {
        // The batch to the front.
        tensor = Rearrangement.transpose(tensor, [axis] + tensor.shape.indices.filter { $0 != axis })
      } else if tensor.shape == input.rowShape {
        isShared = true
        tensor.shape.insert(1, at: 0)
      }
      guard Array(tensor.shape.dropFirst()) == input.rowShape else {
        var wanted = input.rowShape.map(String.init)
        wanted.insert("N", at: input.batchAxis ?? 0)
        throw InputError(place, "its shape is \(array.shape), the model needs \(wanted.joined(separator: "x"))")
      }
      if !isShared {
        guard count == 1 || count == tensor.shape[0] else {
          throw InputError(place, "it has \(tensor.shape[0]) rows, others have \(count)")
        }
        count = tensor.shape[0]
      }
      parts.append((tensor, isShared))
    }
    var values: [Float] = []
    for row in 0..<count {
      for part in parts { values += part.tensor.rows(part.isShared ? 0..<1 : row..<row + 1).values }
    }
    self.init(inputs: Tensor(shape: [count] + network.inputShape, values: values))
  }
}

extension NumpyArray {
  /// A `.npy` file of 32-bit floats.
  package static func file(_ tensor: Tensor) -> [UInt8] {
    let shape = tensor.shape.map { "\($0)," }.joined(separator: " ")
    var header = "{'descr': '<f4', 'fortran_order': False, 'shape': (\(shape)), }"
    header += String(repeating: " ", count: 63 - (10 + header.utf8.count) % 64) + "\n"
    let length = [UInt8(header.utf8.count & 255), UInt8(header.utf8.count >> 8)]
    return [0x93] + Array("NUMPY".utf8) + [1, 0] + length + Array(header.utf8)
      + tensor.values.withUnsafeBytes { Array($0) }
  }
}
