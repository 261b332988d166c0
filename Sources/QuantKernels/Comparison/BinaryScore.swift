internal import SimEngine

/// How a single number chooses between the classes 0 and 1.
package struct BinaryScore: Sendable {
  /// A probability splits at 0.5, and a logit at 0.
  let isProbability: Bool
  /// Whether zeros stand for padded tokens.
  private let isPadded: Bool

  /// The independent labels of each answer, and the distance between successive ones in the output.
  let labels: (count: Int, stride: Int)

  package init(isProbability: Bool, isPadded: Bool, labels: (count: Int, stride: Int)) {
    self.isProbability = isProbability
    self.isPadded = isPadded
    self.labels = labels
  }

  /// Keeps the logit of a saturated probability finite.
  private static let leastProbability = 1e-7

  /// The two logits of each number, along a new last axis.
  package func logits(_ outputs: Tensor) -> Tensor {
    var logits = Tensor(shape: outputs.rowCount == 1 ? [outputs.count, 2] : outputs.shape + [2])
    for (index, value) in outputs.values.enumerated() where !isPadded || value != 0 {
      var logit = value
      if isProbability, !value.isNaN {
        let probability = Self.limited(value)
        logit = Float(DeterministicMath.log(probability / (1 - probability)))
      }
      // Two zeros would count as padding.
      logits.values[2 * index + 1] = logit == 0 ? -.leastNormalMagnitude : logit
    }
    return logits
  }

  /// The gradient of the outputs, given that of their `logits`.
  func gradient(_ ofLogits: Tensor, at outputs: Tensor) -> Tensor {
    let values = outputs.values.enumerated().map { index, value -> Float in
      let slope = ofLogits.values[2 * index + 1]
      let probability = Self.limited(value)
      return isProbability ? slope / Float(probability * (1 - probability)) : slope
    }
    return Tensor(shape: outputs.shape, values: values)
  }

  private static func limited(_ probability: Float) -> Double {
    min(max(Double(probability), leastProbability), 1 - leastProbability)
  }
}

extension Tensor {
  /// The classes that the label of a row can name; a single number has two.
  package var classCount: Int { rowCount == 1 ? 2 : rowCount }
}
