/// How well a model preserves the embeddings of another.
///
/// Token vectors are mean-pooled under the mask.
package struct EmbeddingScore: Sendable {
  /// The mean over the rows of the cosine between the two pooled vectors.
  package let pooledCosine: Double
  /// How many nearest neighbours are compared: 10, or a quarter of the rows if that is less.
  package let neighbours: Int
  /// The mean share of a row's nearest neighbours that both models find; `nil` for fewer than four rows.
  package let neighbourOverlap: Double?

  /// The neighbours of at most this many evenly spaced rows are searched, among all rows.
  private static let queryLimit = 1000

  init(_ found: Tensor, reference: Tensor) {
    let expected = Self.pooled(reference)
    let actual = Self.pooled(found)
    let rows = expected.shape[0]
    let cosines = (0..<rows).map { SignalComparison(expected.rows([$0]), actual.rows([$0])).cosine }
    pooledCosine = cosines.reduce(0, +) / Double(max(1, rows))
    neighbours = min(10, rows / 4)
    guard neighbours > 0 else {
      neighbourOverlap = nil
      return
    }
    let count = min(rows, Self.queryLimit)
    let queries = (0..<count).map { $0 * rows / count }
    let pairs = zip(
      Self.nearest(neighbours, to: queries, in: expected), Self.nearest(neighbours, to: queries, in: actual))
    let shared = pairs.reduce(0) { sum, pair in sum + pair.0.count(where: pair.1.contains) }
    neighbourOverlap = Double(shared) / Double(count * neighbours)
  }

  /// One unit vector for each row.
  ///
  /// Padded tokens are zero and do not change its direction.
  private static func pooled(_ output: Tensor) -> Tensor {
    let width = output.vectors.rowCount
    let tokens = Tensor(shape: [output.shape[0], output.rowCount / width, width], values: output.values)
    let means = Rearrangement.mean(tokens, axes: [1], keepsAxes: false)
    let norms = Reduction(kind: .norm, axes: [1], keepsAxes: true).compute([means])
    return Pairwise.divide.compute([means, ElementwiseKernel.map(norms) { $0 == 0 ? 1 : $0 }])
  }

  /// The other rows with the largest cosine to each query; ties go to the earlier row.
  private static func nearest(_ count: Int, to queries: [Int], in vectors: Tensor) -> [[Int]] {
    let rows = vectors.shape[0]
    let cosines = DenseKernel.forward(vectors.rows(queries), weight: vectors, bias: nil).values
    return queries.enumerated().map { position, query in
      var best: [(row: Int, cosine: Float)] = []
      for row in 0..<rows where row != query {
        let cosine = cosines[position * rows + row]
        guard cosine > (best.count < count ? -.infinity : best[count - 1].cosine) else { continue }
        best.insert((row, cosine), at: best.firstIndex { $0.cosine < cosine } ?? best.count)
        if best.count > count { best.removeLast() }
      }
      return best.map(\.row)
    }
  }
}
