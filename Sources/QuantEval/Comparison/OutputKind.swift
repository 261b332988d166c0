/// What a model's scored output means, which decides the metrics that apply to it.
package enum OutputKind: String, Sendable, CaseIterable {
  /// Scores of classes along the last axis, for each row or each token.
  case classes
  /// A vector for each row or each token.
  case embeddings
  /// Anything else, such as an image or a regression.
  case values
}

extension Network {
  /// The kind of the scored output, inferred from its shape, its name and the operators that produce it.
  package func outputKind(hasLabels: Bool) -> OutputKind {
    guard !hasLabels else { return .classes }
    var shape = (try? NetworkCheck.shapes(of: self, batch: fixedBatch ?? 1, source: name))?[outputName] ?? []
    if let axis = outputBatchAxis, axis < shape.count { shape.remove(at: axis) }
    let extents = shape.filter { $0 != 1 }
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

  /// Whether the output is that of a convolution or dense layer, at most rearranged.
  var endsInLayer: Bool {
    let last = producers(leadingTo: outputName).lazy.map { nodes[$0].operation }.first { operation in
      guard case .sharedRange = operation.quantization else { return true }
      return operation.limits != nil
    }
    return last?.isQuantizable == true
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

extension Tensor {
  /// An output as a matrix with one vector for each row or token.
  ///
  /// Trailing axes of extent 1 are ignored.
  var vectors: Tensor {
    let width = shape.dropFirst().last { $0 > 1 } ?? 1
    return Tensor(shape: [count / width, width], values: values)
  }

  /// The best class of each row or token; `nil` for padding, which ``Forward`` has set to zero.
  var predictions: [Int?] {
    let vectors = vectors
    let width = vectors.rowCount
    let hasTokens = vectors.shape.first != shape.first
    return vectors.rowMaxima.enumerated().map { index, best in
      hasTokens && values[index * width..<(index + 1) * width].allSatisfy { $0 == 0 } ? nil : best
    }
  }

  /// The best class of each row or token; -1 where a score is NaN.
  var answers: [Int] {
    let vectors = vectors
    let width = vectors.rowCount
    return vectors.rowMaxima.enumerated().map { index, best in
      values[index * width..<(index + 1) * width].contains(where: \.isNaN) ? -1 : best
    }
  }
}
