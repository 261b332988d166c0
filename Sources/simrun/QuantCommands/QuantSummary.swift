import QuantEval
import Reporting
import TextFormats

/// The `quant` commands on a terminal: the accuracy that is lost, the size that is saved, and the layer that loses most.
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
  var rows: [Row]
  /// The place of the row that the verdict is about.
  let best: Int
  var facts: [Fact] = []
  /// What stands before the name of that row.
  var lead = ""
  var footer = "--format table prints all columns; --out writes the error of every layer."

  private static let mostRows = 12
  /// Multiplications that the search for a layer may take: a few seconds.
  private static let layerBudget = 1e11

  var headline: String {
    let row = rows[best]
    let loss = Self.loss(row.score, lost: original.correct - row.correct, of: total)
    return "\(lead)\(row.name) \(loss), and \(Self.saving(row.bytes, of: original.bytes))"
  }

  var screen: Screen {
    var screen = Screen()
    let row = rows[best]
    screen.paragraph(headline, hanging: 2)
    let layers = ([row] + rows.filter { $0.name != row.name }).compactMap { other in
      other.layer.map { other.name == row.name ? $0 : "in \(other.name), \($0)" }
    }
    screen.facts(layers.prefix(3).enumerated().map { Fact($0 == 0 ? "Worst layer" : "", $1) } + facts, indent: 2)
    screen.gap()
    // Of many rows, that of the verdict and the most accurate are shown, in their order.
    let others = rows.indices.filter { $0 != best }.sorted { Self.rank(rows[$0]) > Self.rank(rows[$1]) }
    let kept = [best] + others.prefix(Self.mostRows - 1)
    screen.table(table([original] + kept.sorted().map { rows[$0] }))
    screen.gap()
    let rest = rows.count > kept.count ? "\(rows.count - kept.count) more rows are left out. " : ""
    screen.paragraph(rest + footer)
    return screen
  }

  /// Higher for a more accurate row.
  private static func rank(_ row: Row) -> (Int, Int, Double) {
    let noise = row.score.logits.signalToNoise_dB
    return (row.correct, -row.score.parts.lost.count, noise.isNaN ? -.infinity : noise)
  }

  /// - Parameter lost: The labelled rows that the original gets right, less those that this model does.
  static func loss(_ score: ModelScore, lost: Int, of total: Int) -> String {
    let lostParts = score.parts.lost.count
    let parts = lostParts > 0 ? " but loses \(lostParts) of \(score.parts.extent) parts of its output" : ""
    guard total > 0 else {
      let (signal, agreement) = (score.logits, score.agreement)
      guard signal.isFinite else { return "overflows" }
      guard signal.signalToNoise_dB != .infinity else { return "has the output of the original" }
      if let cosine = score.embedding?.pooledCosine {
        return "has a pooled cosine of \(DisplayNumber.fixed(cosine, decimals: 4))" + parts
      }
      let answers =
        agreement.isNaN ? "" : "changes \(DisplayNumber.percent(1 - agreement, decimals: 1)) of the answers, "
      return answers + "has an output SQNR of \(Self.decibels(signal))" + parts
    }
    guard lost != 0 else { return "loses no accuracy" + parts }
    return "\(lost > 0 ? "loses" : "gains") \(points(abs(lost), of: total)) points of accuracy" + parts
  }

  static func saving(_ bytes: Int, of original: Int) -> String {
    let share = 1 - Double(bytes) / Double(max(1, original))
    return share > 0
      ? "saves \(DisplayNumber.percent(share, decimals: 1)) of the size"
      : share < 0 ? "is \(DisplayNumber.percent(-share, decimals: 1)) larger" : "saves no size"
  }

  func table(_ shown: [Row]) -> MarkedTable {
    let names = [
      "correct of \(total)", "points lost", "same answer", "pooled cosine", "SQNR", "lost parts", "size", "saved",
    ]
    var table = MarkedTable([Table.Column("", .text)] + names.map { Table.Column($0) })
    table.optionalColumns = [4, 3]
    for (index, row) in shown.enumerated() {
      let (score, isOther) = (row.score, index > 0)
      let cells: [String?] = [
        row.name, total > 0 ? "\(row.correct)" : nil,
        total > 0 && isOther ? Self.points(original.correct - row.correct, of: total) : nil,
        isOther && !score.agreement.isNaN ? DisplayNumber.percent(score.agreement, decimals: 1) : nil,
        isOther ? score.embedding.map { DisplayNumber.fixed($0.pooledCosine, decimals: 4) } : nil,
        isOther ? Self.decibels(score.logits) : nil, score.parts.lost.isEmpty ? nil : "\(score.parts.lost.count)",
        TerminalSummary.size(row.bytes),
        isOther ? DisplayNumber.percent(1 - Double(row.bytes) / Double(max(1, original.bytes)), decimals: 1) : nil,
      ]
      table.append(cells.map { MarkedTable.Cell($0 ?? "") })
    }
    return table
  }

  private static func points(_ lost: Int, of total: Int) -> String {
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

extension QuantSummary.Row {
  init(_ name: String, _ score: ModelScore, bytes: Int) {
    self.init(name: name, score: score, correct: score.correct, bytes: bytes)
  }
}

extension QuantSummary {
  /// Models that are compared with an original by their own labels.
  init(original: Row, rows: [Row], best: Int) {
    self.init(original: original, total: original.score.total, rows: rows, best: best)
  }

  /// The exports of `quant eval`.
  init(_ study: EvaluationStudy, _ choice: QuantChoice) {
    self.init(
      original: Row(study.original.storedFormat.name, choice.limit.original, bytes: choice.originalBytes),
      rows: choice.variants.map { Row($0.outcome.configuration.name, $0.score, bytes: $0.bytes) }, best: choice.index)
    lead = choice.lead
    facts = choice.facts
    footer = "Each row is an exported file. --max-drop sets the limit; --out writes the error of every layer."
  }

  /// Examines the layers of the chosen configuration and of the worst one.
  mutating func findWorstLayers(_ study: EvaluationStudy, _ choice: QuantChoice) {
    let worst = rows.indices.min { Self.rank(rows[$0]) < Self.rank(rows[$1]) } ?? 0
    let sample = study.limited(to: Self.affordableRows(study.network, runs: study.network.quantizableNodes.count + 3))
    for index in best == worst ? [best] : [best, worst] {
      let outcome = choice.variants[index].outcome
      let layers = LayerReport.reports(outcome.network, plan: outcome.plan, rows: sample.rows, logits: sample.logits)
      rows[index].layer = layers.filter { $0.logits.signalToNoise_dB < ComparedModel.exact_dB }
        .min { $0.logits.signalToNoise_dB < $1.logits.signalToNoise_dB }
        .map { "\($0.layer): quantized alone, it leaves an SQNR of \(Self.decibels($0.logits))" }
    }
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
    if rows.count > 1 { lead = "Best: " }
    guard let interval = models[best].accuracy?.interval else { return }
    let ends = [interval.lowerBound, interval.upperBound].map { DisplayNumber.fixed(100 * $0, decimals: 1) }
    facts = [Fact("Certainty", "the 95 % interval of the loss is \(ends[0]) to \(ends[1]) points")]
  }
}
