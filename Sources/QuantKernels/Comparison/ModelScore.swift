/// A quantized model beside the labels and the float model.
///
/// The figures are those of its selected or first output.
public struct ModelScore: Sendable {
  /// Rows whose largest logit is the label.
  public let correct: Int
  /// Rows whose label is among the five largest logits.
  package let correctInFive: Int
  /// Rows with a label.
  public let total: Int
  /// Share of rows, or of unmasked tokens, pixels or labels, whose answer is that of the float model; NaN if there are no classes.
  public let agreement: Double
  /// Logits beside those of the float model.
  package let logits: SignalComparison
  /// Present if the outputs are embeddings.
  package let embedding: EmbeddingScore?
  /// The worst channel or slice of the output, and those that were lost.
  package let parts: OutputParts
  /// Present if one class dominates the answers of the float model.
  package let rare: RareAnswers?
  /// Present if every answer has a label.
  package let accuracyLoss: AccuracyLoss?
  /// Labelled rows or tokens that the float model gets right.
  package let originalCorrect: Int
  /// Output values that are infinite or NaN.
  package let nonFinite: Int
  /// The name of the output, if several are scored.
  package var name: String?
  /// The scores of the model's further outputs.
  package var others: [ModelScore] = []

  /// Scores logits.
  package init(_ found: Tensor, float expected: Tensor, labels: [Int]) {
    self.init(found, float: expected, labels: labels, kind: .classes)
  }

  /// Scores an output with the metrics that apply to its kind.
  package init(
    _ found: Tensor, float expected: Tensor, labels: [Int], kind: OutputKind, binary: BinaryScore? = nil,
    hasClassesFirst: Bool = false
  ) {
    let scores = found.classScores(binary: binary, hasClassesFirst: hasClassesFirst)
    let original = expected.classScores(binary: binary, hasClassesFirst: hasClassesFirst)
    if kind == .classes, original.rowCount > 1 {
      let (answers, predictions) = (scores.answers, original.predictions)
      agreement = Double(zip(answers, predictions).count { $0 == $1 }) / Double(predictions.count { $0 != nil })
      rare =
        RareAnswers(answers, original: predictions)
        ?? binary.flatMap { $0.labels.count > 1 ? RareAnswers(answers, original: predictions, labels: $0.labels) : nil }
      let isLabelled = !labels.isEmpty && labels.count == answers.count
      accuracyLoss = isLabelled ? AccuracyLoss(scores, reference: original, labels: labels) : nil
    } else {
      agreement = .nan
      rare = nil
      accuracyLoss = nil
    }
    correct = accuracyLoss?.correct ?? zip(scores.rowMaxima, labels).count { $0 == $1 }
    originalCorrect = accuracyLoss?.originalCorrect ?? zip(original.rowMaxima, labels).count { $0 == $1 }
    total = accuracyLoss?.total ?? labels.count
    let hasRowLabels = !labels.isEmpty && labels.count <= scores.shape[0]
    correctInFive = hasRowLabels ? scores.rowRanks(of: labels).count { $0 < 5 } : 0
    nonFinite = found.values.count { !$0.isFinite }
    embedding = kind == .embeddings ? EmbeddingScore(found, reference: expected) : nil
    logits = SignalComparison(expected, found)
    parts = OutputParts(found, reference: expected, kind: kind, overall: logits)
  }

  /// Share of rows that are right; NaN without labels.
  public var accuracy: Double { total == 0 ? .nan : Double(correct) / Double(total) }

  /// The loss in the metric that suits the output; infinite if it overflows.
  package var loss: Double {
    guard logits.isFinite else { return .infinity }
    if total > 0 { return Double(originalCorrect - correct) / Double(total) }
    if let embedding { return 1 - embedding.pooledCosine }
    return agreement.isNaN ? logits.noiseShare : 1 - agreement
  }

  /// The score of each output on its own.
  package var outputs: [ModelScore] {
    var first = self
    first.others = []
    return [first] + others
  }

  /// Whether further outputs or rare answers can lose more than `loss` shows.
  package var canHideLoss: Bool { !others.isEmpty || rare?.total ?? 0 > 0 }

  /// The lost parts of all outputs.
  package var lostParts: Int { outputs.reduce(0) { $0 + $1.parts.lost.count } }

  /// The rare answers of all outputs; `nil` if none has a dominant class.
  package var allRare: RareAnswers? { RareAnswers(sumOf: outputs.compactMap(\.rare)) }
}
