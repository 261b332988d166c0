package import TextFormats

/// The accuracy of two models on the same labels, with a paired interval of the difference.
package struct AccuracyLoss: Sendable {
  /// The label of a token that is not scored.
  static let ignoredLabel = -100

  /// Labelled rows or tokens.
  package private(set) var total = 0
  /// How many of them the original gets right.
  package private(set) var originalCorrect = 0
  /// How many of them the other model gets right.
  package private(set) var correct = 0
  /// How many of them only one of the models gets right.
  private var discordant = 0
  /// The labels and the net number of answers lost in each row.
  private var rows: [(labels: Int, lost: Int)]

  /// - Parameter labels: One for each row or token.
  init(_ found: Tensor, reference: Tensor, labels: [Int]) {
    let answers = found.answers
    rows = Array(repeating: (0, 0), count: reference.shape[0])
    let tokens = labels.count / rows.count
    for (index, expected) in reference.predictions.enumerated() {
      guard let expected, labels[index] != Self.ignoredLabel else { continue }
      let before = expected == labels[index] ? 1 : 0
      let after = answers[index] == labels[index] ? 1 : 0
      total += 1
      originalCorrect += before
      correct += after
      discordant += abs(before - after)
      rows[index / tokens].labels += 1
      rows[index / tokens].lost += before - after
    }
  }

  /// The original's accuracy minus the other model's.
  package var loss: Double { Double(originalCorrect - correct) / Double(max(1, total)) }

  /// The 95 % interval of the loss.
  ///
  /// It is the Wald interval of paired proportions with one added to both discordant counts, so that it has a width
  /// even if no answer changed. Tokens of one row are correlated, so the variance between rows is used if it is larger.
  package var interval: ClosedRange<Double> {
    let count = Double(total + 2)
    let center = Double(originalCorrect - correct) / count
    var variance = (Double(discordant + 2) / count - center * center) / count
    if rows.count > 1, rows.contains(where: { $0.labels > 1 }) {
      let residuals = rows.map { (Double($0.lost) - loss * Double($0.labels)) / Double(total) }
      variance = max(variance, residuals.reduce(0) { $0 + $1 * $1 } * Double(rows.count) / Double(rows.count - 1))
    }
    let halfWidth = 1.959964 * variance.squareRoot()
    return max(-1, center - halfWidth)...min(1, center + halfWidth)
  }

  /// Checks that there is one class for each row or token of an output, and returns the classes.
  package static func labels(_ values: [Double], for output: Tensor, source: String) throws(InputError) -> [Int] {
    let place = InputPlace(source: source)
    let predictions = output.predictions
    let classes = output.vectors.rowCount
    let tokens = predictions.count / output.shape[0]
    guard values.count == predictions.count else {
      throw InputError(
        place, "\(values.count) labels for \(output.shape[0]) rows" + (tokens > 1 ? " of \(tokens) tokens" : ""))
    }
    var labels: [Int] = []
    for (index, value) in values.enumerated() {
      guard let label = predictions[index] == nil ? ignoredLabel : Int(exactly: value),
        (0..<classes).contains(label) || tokens > 1 && label == ignoredLabel
      else {
        throw InputError(
          place,
          "row \(index / tokens) has the label \(NumberText.shortest(value)), the model has the classes 0 to \(classes - 1)"
        )
      }
      labels.append(label)
    }
    guard labels.contains(where: { $0 != ignoredLabel }) else { throw InputError(place, "no token has a label") }
    return labels
  }
}
