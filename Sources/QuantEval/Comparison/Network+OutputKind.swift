extension Network {
  /// The kind of the scored output, inferred from its shape, its name and the operators that produce it.
  package func outputKind(hasLabels: Bool) -> OutputKind {
    guard !hasLabels else { return .classes }
    var shape = (try? NetworkCheck.shapes(of: self, batch: fixedBatch ?? 1, source: name))?[outputName] ?? []
    if let axis = outputBatchAxis, axis < shape.count { shape.remove(at: axis) }
    let extents = shape.filter { $0 != 1 }
    if extents.count > 1, let (axis, isSoftmax) = channelAxis(), isSoftmax,
      axis == 1 || OutputParts.channelAxes(of: [OutputParts.leastValues] + shape) == [axis] && extents.count > 2
    {
      return .classes
    }
    guard (1...2).contains(extents.count) else { return .values }
    let lowercased = outputName.lowercased()
    if ["embed", "hidden", "pooler", "pooled"].contains(where: { lowercased.contains($0) }) { return .embeddings }
    if Self.namesCoordinates(lowercased) { return .values }
    for index in producers(leadingTo: outputName) {
      let node = nodes[index]
      if let axis = node.operation.as(Softmax.self)?.axis {
        return extents.count == 1 || axis == -1 || axis == shape.count ? .classes : .values
      }
      if isNormalization(node) { return .embeddings }
      if node.operation.own is Extremum { return .values }
      // One probability for each anchor of a detector.
      if node.operation.as(Pointwise.self) == .sigmoid, shape.count == 2, shape[1] == 1 { return .values }
      if node.operation.isDense { return weight(of: index).shape[0] == extents.last ? .classes : .values }
      if node.operation.isQuantizable || node.operation.own is MatrixMultiplication { break }
    }
    return extents.count == 1 || lowercased.contains("logit") ? .classes : .values
  }

  /// The axis of the output over which its last Softmax runs, or on which its last convolution has its channels.
  ///
  /// `isSoftmax` says whether the output still has the scores of that Softmax, or their logarithms.
  private func channelAxis() -> (axis: Int, isSoftmax: Bool)? {
    let shapes = (try? NetworkCheck.shapes(of: self, batch: fixedBatch ?? 1, source: name)) ?? [:]
    guard outputBatchAxis == 0, let rank = shapes[outputName]?.count, rank > 2 else { return nil }
    // For each axis of the output, that of the present tensor.
    var (axes, keepsScores) = (Array(0..<rank), true)
    for index in producers(leadingTo: outputName) {
      let operation = nodes[index].operation
      guard shapes[nodes[index].output]?.count == rank else { break }
      if let order = operation.as(Transposition.self)?.order, order.count == rank { axes = axes.map { order[$0] } }
      if let softmax = operation.as(Softmax.self), !softmax.isFlattened {
        return axes.firstIndex(of: (softmax.axis + rank) % rank).map { ($0, keepsScores) }
      }
      if operation.isQuantizable || operation.own is MatrixMultiplication {
        let isProduct = operation.isDense || operation.own is MatrixMultiplication
        return axes.firstIndex(of: isProduct ? rank - 1 : 1).map { ($0, false) }
      }
      if operation.own is Reshaping { break }
      if case .sharedRange = operation.quantization { continue }
      if !(operation.own is Resizing), operation.as(Pointwise.self) != .logarithm { keepsScores = false }
    }
    return nil
  }

  /// Whether an output has its classes on axis 1, before its pixels; where the operators do not show it, the shape does.
  func hasClassesFirst(_ output: Tensor) -> Bool {
    guard output.shape.count > 2, output.shape[1] > 1, output.rowCount > output.shape[1] else { return false }
    if let (axis, _) = channelAxis() { return axis == 1 }
    return output.shape.count > 3 && OutputParts.channelAxes(of: output.shape).first == 1
  }

  /// Whether the output is that of a convolution or dense layer, at most rearranged.
  var endsInLayer: Bool { lastComputation?.isQuantizable == true }

  /// Whether the output is that of a sigmoid, at most rearranged.
  var endsInSigmoid: Bool { lastComputation?.as(Pointwise.self) == .sigmoid }

  private var lastComputation: Operation? {
    producers(leadingTo: outputName).lazy.map { nodes[$0].operation }.first { operation in
      guard case .sharedRange = operation.quantization else { return true }
      return operation.limits != nil
    }
  }

  /// Whether a name is usual for the boxes or landmarks of a detector, which have the shape of class scores.
  private static func namesCoordinates(_ name: String) -> Bool {
    func has(_ words: String...) -> Bool { words.contains { name.contains($0) } }
    return (has("box", "landmark", "keypoint", "kps", "coord", "offset") || name == "loc")
      && !has("score", "logit", "prob", "conf", "cls", "class")
  }

  /// The nodes before a tensor, nearest first, following the first computed input of each.
  private func producers(leadingTo tensor: String) -> some Sequence<Int> {
    sequence(state: tensor) { name in
      guard let index = producer(of: name) else { return nil }
      name = nodes[index].inputs.first { parameters[$0] == nil } ?? inputName
      return index
    }
  }

  /// Whether a node is a layer normalization, or divides by a norm or a standard deviation.
  private func isNormalization(_ node: Node) -> Bool {
    guard node.operation == .divide else { return node.operation.own is LayerNormalization }
    return producers(leadingTo: node.inputs[1]).prefix(5).contains {
      nodes[$0].operation.as(Pointwise.self) == .squareRoot || nodes[$0].operation.as(Reduction.self)?.kind == .norm
    }
  }
}

extension BinaryScore {
  /// `nil` unless the network's output has one number for each row, token or pixel, or independent labels behind a sigmoid.
  init?(_ network: Network, outputs: Tensor) {
    let hasOneChannel = outputs.shape.count > 2 && (outputs.shape[1] == 1 || outputs.shape.last == 1)
    let isSingle = outputs.rowCount == 1 || hasOneChannel && network.outputKind(hasLabels: false) == .values
    guard isSingle || network.endsInSigmoid && outputs.count > 0 else { return nil }
    let labels =
      isSingle
      ? (1, 1)
      : network.hasClassesFirst(outputs)
        ? (outputs.shape[1], outputs.rowCount / outputs.shape[1]) : (outputs.vectors.rowCount, 1)
    let isProbability = !network.endsInLayer && outputs.isWithinUnitRange
    let isPadded = network.paddingMask(for: outputs) != nil
    self.init(isProbability: isProbability, isPadded: isPadded, labels: labels)
  }
}
