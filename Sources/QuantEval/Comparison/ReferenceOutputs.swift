package import TextFormats

/// The outputs of an original model, against which other models are scored.
package struct ReferenceOutputs: Sendable {
  /// One output, for all rows.
  package struct Output: Sendable {
    let layout: OutputLayout
    package fileprivate(set) var values: Tensor
    package internal(set) var kind: OutputKind
    /// Present if it has single numbers, which may stand for two classes.
    fileprivate let single: BinaryScore?
    fileprivate let hasChannelsFirst: Bool

    package var name: String { layout.name }

    var hasClassesFirst: Bool { kind == .classes && hasChannelsFirst }

    fileprivate func binary(labelCount: Int) -> BinaryScore? {
      kind == .classes && [0, values.count].contains(labelCount) ? single : nil
    }
  }

  /// The selected output, or else all of them; the labels belong to the first.
  package internal(set) var outputs: [Output] = []
  /// Further outputs that cannot be scored, because they have no finite values for each row.
  package let unscored: [String]
  /// One class for each row or token; empty without labels.
  private(set) var labels: [Int]

  /// - Parameter kind: That of the first output; `nil` infers it.
  package init(_ network: Network, rows: DataRows, kind: OutputKind? = nil) {
    labels = rows.labels
    let layouts = network.scoredLayouts
    for (layout, values) in zip(layouts, Forward(network).outputs(layouts, of: rows.inputs)) {
      guard outputs.isEmpty || values.count > 0 && values.firstNonFinite == nil else { continue }
      let selected = network.selecting(layout)
      let inferred = selected.outputKind(hasLabels: outputs.isEmpty && !labels.isEmpty)
      outputs.append(
        Output(
          layout: layout, values: values, kind: inferred, single: BinaryScore(selected, outputs: values),
          hasChannelsFirst: selected.hasClassesFirst(values)))
    }
    if let kind { outputs[0].kind = kind }
    let scored = outputs.map(\.name)
    unscored = network.isOutputSelected ? [] : network.outputNames.filter { !scored.contains($0) }
  }

  /// - Parameter source: The model's file.
  /// - Throws: `InputError` if the first output is empty or not finite.
  package func checkValues(source: String) throws(InputError) {
    let tensor = outputs[0].values
    let place = InputPlace(source: source, path: "output '\(outputs[0].name)'")
    guard tensor.count > 0 else { throw InputError(place, "it is empty for these data") }
    if let index = tensor.firstNonFinite {
      throw InputError(place, "it is \(tensor.values[index]) for row \(index / tensor.rowCount)")
    }
  }

  /// - Throws: `InputError` unless there is one class for each row or token of the first output.
  package mutating func setLabels(_ values: [Double], source: String) throws(InputError) {
    let first = outputs[0]
    let scores = first.values.classScores(
      binary: first.binary(labelCount: values.count), hasClassesFirst: first.hasClassesFirst)
    labels = try AccuracyLoss.labels(values, for: scores, source: source)
  }

  var layouts: [OutputLayout] { outputs.map(\.layout) }

  /// Present if the numbers of the first output each stand for two classes.
  var binary: BinaryScore? { outputs[0].binary(labelCount: labels.count) }

  /// Whether a row of the first output has several answers.
  package var hasTokens: Bool {
    let values = outputs[0].values
    return (binary == nil ? values.vectors.shape[0] : values.count) != values.shape[0]
  }

  /// The score of the original itself.
  package var ownScore: ModelScore { score(outputs.map(\.values)) }

  package func score(_ model: SimulatedNetwork, rows: Tensor) -> ModelScore { score(model.outputs(layouts, of: rows)) }

  package func score(_ pair: ModelPair, rows: Tensor) -> ModelScore { score(pair.otherOutputs(layouts, of: rows)) }

  /// - Parameter found: Another model's values of each output.
  func score(_ found: [Tensor]) -> ModelScore {
    let scores = outputs.enumerated().map { index, output in
      let labels = index == 0 ? labels : []
      var score = ModelScore(
        found[index], float: output.values, labels: labels, kind: output.kind,
        binary: output.binary(labelCount: labels.count), hasClassesFirst: output.hasClassesFirst)
      if outputs.count > 1 { score.name = output.name }
      return score
    }
    var first = scores[0]
    first.others = Array(scores.dropFirst())
    return first
  }

  /// Keeps only the first rows, which have at most one label each.
  mutating func limit(to count: Int) {
    labels = Array(labels.prefix(count))
    for index in outputs.indices { outputs[index].values = outputs[index].values.rows(0..<count) }
  }
}
