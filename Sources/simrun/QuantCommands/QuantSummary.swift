import QuantEval
import Reporting
import TextFormats

/// `quant eval` and `quant compare` on a terminal: the accuracy that is lost, the size that is saved, and the layer
/// that loses most.
struct QuantSummary {
  /// A configuration or a file.
  struct Row {
    let name: String
    let score: ModelScore
    /// Labelled rows or tokens that it gets right.
    let correct: Int
    let bytes: Int
    /// The layer that loses most, with its figure.
    var layer: String?
  }

  /// The model that the others are compared with.
  let original: Row
  /// Labelled rows or tokens; 0 without labels.
  let total: Int
  let rows: [Row]
  /// The place of the row that the verdict is about.
  let best: Int
  var facts: [Fact] = []

  private static let mostRows = 12
  /// Multiplications that the search for a layer may take: a few seconds.
  private static let layerBudget = 1e11

  var screen: Screen {
    var screen = Screen()
    let row = rows[best]
    screen.paragraph("\(rows.count > 1 ? "Best: " : "")\(row.name) \(loss(row)), and \(saving(row))", hanging: 2)
    let layers = ([row] + rows.filter { $0.name != row.name }).compactMap { other in
      other.layer.map { other.name == row.name ? $0 : "in \(other.name), \($0)" }
    }
    screen.facts(layers.prefix(3).enumerated().map { Fact($0 == 0 ? "Worst layer" : "", $1) } + facts, indent: 2)
    screen.gap()
    // Of many rows, the most accurate are shown, in their order.
    let kept = rows.indices.sorted { Self.rank(rows[$0]) > Self.rank(rows[$1]) }.prefix(Self.mostRows)
    screen.table(table([original] + kept.sorted().map { rows[$0] }))
    screen.gap()
    let rest = rows.count > kept.count ? "\(rows.count - kept.count) less accurate rows are left out. " : ""
    screen.paragraph(rest + "--format table prints all columns; --out writes the error of every layer.")
    return screen
  }

  /// The order of `QuantTables.best`, which chooses the export.
  private static func rank(_ row: Row) -> (Int, Int, Double) {
    let noise = row.score.logits.signalToNoise_dB
    return (row.correct, -row.score.parts.lost.count, noise.isNaN ? -.infinity : noise)
  }

  private func loss(_ row: Row) -> String {
    let lostParts = row.score.parts.lost.count
    let parts = lostParts > 0 ? " but loses \(lostParts) of \(row.score.parts.extent) parts of its output" : ""
    guard total > 0 else {
      let (signal, agreement) = (row.score.logits, row.score.agreement)
      guard signal.isFinite else { return "overflows" }
      guard signal.signalToNoise_dB != .infinity else { return "has the output of the original" }
      let answers =
        agreement.isNaN ? "" : "changes \(DisplayNumber.percent(1 - agreement, decimals: 1)) of the answers, "
      return answers + "has an output SQNR of \(Self.decibels(signal))" + parts
    }
    let lost = original.correct - row.correct
    guard lost != 0 else { return "loses no accuracy" + parts }
    return "\(lost > 0 ? "loses" : "gains") \(points(abs(lost))) points of accuracy" + parts
  }

  private func saving(_ row: Row) -> String {
    let share = 1 - Double(row.bytes) / Double(max(1, original.bytes))
    return share > 0
      ? "saves \(DisplayNumber.percent(share, decimals: 1)) of the size"
      : share < 0 ? "is \(DisplayNumber.percent(-share, decimals: 1)) larger" : "saves no size"
  }

  private func table(_ shown: [Row]) -> MarkedTable {
    let names = ["correct of \(total)", "points lost", "same answer", "pooled cosine", "SQNR", "size", "saved"]
    var table = MarkedTable([Table.Column("", .text)] + names.map { Table.Column($0) })
    table.optionalColumns = [4, 3]
    for (index, row) in shown.enumerated() {
      let (score, isOther) = (row.score, index > 0)
      let cells: [String?] = [
        row.name, total > 0 ? "\(row.correct)" : nil,
        total > 0 && isOther ? points(original.correct - row.correct) : nil,
        isOther && !score.agreement.isNaN ? DisplayNumber.percent(score.agreement, decimals: 1) : nil,
        isOther ? score.embedding.map { DisplayNumber.fixed($0.pooledCosine, decimals: 4) } : nil,
        isOther ? Self.decibels(score.logits) : nil, TerminalSummary.size(row.bytes),
        isOther ? DisplayNumber.percent(1 - Double(row.bytes) / Double(max(1, original.bytes)), decimals: 1) : nil,
      ]
      table.append(cells.map { MarkedTable.Cell($0 ?? "") })
    }
    return table
  }

  private func points(_ lost: Int) -> String {
    DisplayNumber.fixed(100 * Double(lost) / Double(total), decimals: total > 1_000 ? 2 : 1)
  }

  private static func decibels(_ signal: SignalComparison) -> String {
    guard signal.isFinite else { return "overflow" }
    let value = signal.signalToNoise_dB
    return value == .infinity ? "exact" : "\(DisplayNumber.fixed(value, decimals: 1)) dB"
  }

  /// The rows on which a network can run so many times within the budget.
  static func affordableRows(_ network: Network, runs: Int) -> Int {
    max(2, Int(layerBudget / Double(runs) / network.workPerRow))
  }
}

extension QuantSummary {
  /// The configurations of `quant eval`; the layers of the best and the worst one are examined.
  init(_ study: EvaluationStudy, _ outcomes: [EvaluationStudy.Outcome], export: QuantExport?, to file: String?) {
    var rows = outcomes.map {
      Row(
        name: QuantEvalVerb.name($0.configuration), score: $0.score, correct: $0.score.correct,
        bytes: $0.network.parameterBytes($0.plan))
    }
    let best = rows.indices.max { Self.rank(rows[$0]) < Self.rank(rows[$1]) } ?? 0
    let worst = rows.indices.min { Self.rank(rows[$0]) < Self.rank(rows[$1]) } ?? 0
    let sample = study.limited(to: Self.affordableRows(study.network, runs: study.network.quantizableNodes.count + 3))
    for index in best == worst ? [best] : [best, worst] {
      let outcome = outcomes[index]
      let layers = LayerReport.reports(outcome.network, plan: outcome.plan, rows: sample.rows, logits: sample.logits)
      rows[index].layer = layers.filter { $0.logits.signalToNoise_dB < ComparedModel.exact_dB }
        .min { $0.logits.signalToNoise_dB < $1.logits.signalToNoise_dB }
        .map { "\($0.layer): quantized alone, it leaves an SQNR of \(Self.decibels($0.logits))" }
    }
    let (float, stored) = (study.floatScore, study.original.storedFormat)
    let original = Row(
      name: stored.name, score: float, correct: float.correct,
      bytes: stored.isQuantized ? stored.fileBytes : study.network.parameterBytes([:]))
    self.init(original: original, total: float.total, rows: rows, best: best)
    guard let export, let file else { return }
    let clauses = [
      export.score.map { loss(Row(name: file, score: $0, correct: $0.correct, bytes: export.bytes)) },
      "takes \(TerminalSummary.size(export.bytes)) with its graph",
      export.milliseconds.map { "needs \(DisplayNumber.amount($0, "ms")) a row in onnxruntime" },
    ]
    facts = [Fact("Exported", "\(file) " + clauses.compactMap(\.self).joined(separator: ", "))]
  }

  /// The files of `quant compare`.
  init(original: ComparedModel, _ models: [ComparedModel]) {
    func row(_ model: ComparedModel) -> Row {
      Row(
        name: model.path, score: model.score, correct: model.accuracy?.correct ?? 0, bytes: model.format.fileBytes,
        layer: model.errorSources.first.map {
          "\($0.layer): its own error has an SQNR of \(Self.decibels($0.layerwise))"
        })
    }
    let rows = models.map(row)
    let best = rows.indices.max { Self.rank(rows[$0]) < Self.rank(rows[$1]) } ?? 0
    self.init(original: row(original), total: original.accuracy?.total ?? 0, rows: rows, best: best)
    guard let interval = models[best].accuracy?.interval else { return }
    let ends = [interval.lowerBound, interval.upperBound].map { DisplayNumber.fixed(100 * $0, decimals: 1) }
    facts = [Fact("Certainty", "the 95 % interval of the loss is \(ends[0]) to \(ends[1]) points")]
  }
}
