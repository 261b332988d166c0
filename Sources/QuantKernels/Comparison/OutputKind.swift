/// What a model's scored output means, which decides the metrics that apply to it.
package enum OutputKind: String, Sendable, CaseIterable {
  /// Scores of classes or of independent labels, for each row, token or pixel.
  case classes
  /// A vector for each row or each token.
  case embeddings
  /// Anything else, such as an image or a regression.
  case values
}

extension Tensor {
  /// An output as a matrix with one vector for each row or token.
  ///
  /// Trailing axes of extent 1 are ignored.
  package var vectors: Tensor {
    let width = shape.dropFirst().last { $0 > 1 } ?? 1
    return Tensor(shape: [count / width, width], values: values)
  }

  /// An output with the scores of each answer along its last axis.
  package func classScores(binary: BinaryScore?, hasClassesFirst: Bool) -> Tensor {
    binary?.logits(self)
      ?? (hasClassesFirst ? Rearrangement.transpose(self, [0] + shape.indices.dropFirst(2) + [1]) : self)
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
