// How far one tensor is from another: direction (cosine) and magnitude (signal to noise).

internal import Glibc

/// Sums over pairs of a reference value and what became of it.
public struct SignalComparison: Sendable {
  private var product = 0.0
  private var reference = 0.0
  private var other = 0.0
  private var error = 0.0
  private var count = 0

  /// Nothing compared yet.
  public init() {}

  /// Compares two tensors of the same size.
  public init(_ reference: Tensor, _ other: Tensor) {
    add(reference.values, other.values)
  }

  /// Takes in more values; sums are in double, in order.
  public mutating func add(_ expected: [Float], _ found: [Float]) {
    precondition(expected.count == found.count, "\(found.count) values beside \(expected.count)")
    for (a, b) in zip(expected, found) { add(a, b) }
  }

  @inline(__always)
  mutating func add(_ expected: Float, _ found: Float) {
    let (a, b) = (Double(expected), Double(found))
    count += 1
    product += a * b
    reference += a * a
    other += b * b
    error += (a - b) * (a - b)
  }

  /// The sum of the squares of the reference.
  var referenceEnergy: Double { reference }

  /// The cosine of the angle between the two; 1 if both are zero, 0 if one is.
  public var cosine: Double {
    if reference == 0 && other == 0 { return 1 }
    return reference == 0 || other == 0 ? 0 : product / (reference * other).squareRoot()
  }

  /// Sum of squared errors over the sum of squares; infinite where only the reference is zero.
  public var noiseShare: Double { error == 0 ? 0 : error / reference }

  /// Whether all values were finite.
  package var isFinite: Bool { error.isFinite }

  /// The mean of squared errors.
  public var meanSquaredError: Double { error / Double(max(1, count)) }

  /// 10 log10 (sum of squares / sum of squared errors) in dB; infinite where there is no error.
  public var signalToNoise_dB: Double {
    if error == 0 { return .infinity }
    return reference == 0 || !isFinite ? -.infinity : 10 * log10(reference / error)
  }
}

/// A quantized model beside the labels and the float model.
public struct ModelScore: Sendable {
  /// Rows whose largest logit is the label.
  public let correct: Int
  /// Rows whose label is among the five largest logits.
  public let correctInFive: Int
  /// Rows with a label.
  public let total: Int
  /// Share of rows, or of unmasked tokens, whose best class is that of the float model; NaN if there are no classes.
  public let agreement: Double
  /// Logits beside those of the float model.
  public let logits: SignalComparison
  /// Present if the outputs are embeddings.
  package let embedding: EmbeddingScore?
  /// The worst channel or slice of the output, and those that were lost.
  package let parts: OutputParts

  /// Scores logits.
  public init(_ found: Tensor, float expected: Tensor, labels: [Int]) {
    self.init(found, float: expected, labels: labels, kind: .classes)
  }

  /// Scores outputs with the metrics that apply to their kind.
  package init(_ found: Tensor, float expected: Tensor, labels: [Int], kind: OutputKind) {
    correct = zip(found.rowMaxima, labels).count { $0 == $1 }
    correctInFive = labels.isEmpty ? 0 : found.rowRanks(of: labels).count { $0 < 5 }
    total = labels.count
    if kind == .classes, expected.rowCount > 1 {
      let predictions = expected.predictions
      let same = zip(found.answers, predictions).count { $0 == $1 }
      agreement = Double(same) / Double(predictions.count { $0 != nil })
    } else {
      agreement = .nan
    }
    embedding = kind == .embeddings ? EmbeddingScore(found, reference: expected) : nil
    logits = SignalComparison(expected, found)
    parts = OutputParts(found, reference: expected, kind: kind, overall: logits)
  }

  /// Share of rows that are right; NaN without labels.
  public var accuracy: Double { total == 0 ? .nan : Double(correct) / Double(total) }
}
