import QuantEval
import Reporting
import TextFormats

/// `quant prune` on a terminal: what pruning loses, and what the written file saves.
struct PruningSummary {
  /// A pruned network.
  struct Candidate {
    /// What is pruned, such as `50 % of the weights`.
    let name: String
    /// `nil` without data.
    let score: ModelScore?
    /// The pruned share of each layer.
    let layers: [(name: String, share: Double)]
    /// Orders the candidates.
    let rate: Double
  }

  var candidates: [Candidate] = []
  var facts: [Fact] = []
  var warnings = AlikeWarnings()
  /// The limit that a search kept to.
  var maxDrop: Double?

  var limit: LossLimit { maxDrop.map(LossLimit.init) ?? .standard }

  private static let mostRows = 10

  /// - Parameter original: The score of the unpruned network; `nil` without data.
  func screen(original: ModelScore?) -> Screen {
    var screen = Screen()
    let ordered = candidates.sorted { $0.rate < $1.rate }
    guard var chosen = ordered.first else { return screen }
    var others: [Fact] = []
    if let original {
      let allowed = maxDrop == nil ? ordered.last { $0.score.map(limit.allows) ?? false } : chosen
      chosen = allowed ?? chosen
      let rule = "\(allowed == nil ? "None is" : "The most") within \(limit.words(for: original))"
      let lead = ordered.count > 1 || maxDrop != nil ? "\(rule): pruning" : "Pruning"
      screen.paragraph("\(lead) \(result(chosen, original))", hanging: 2)
      others = ordered.filter { $0.rate != chosen.rate }.enumerated().map {
        Fact($0 == 0 ? "Other rates" : "", result($1, original))
      }
    } else {
      screen.paragraph("Pruning \(chosen.name) has an unknown loss: give --data to measure it", hanging: 2)
    }
    screen.facts(others + facts, indent: 2)
    screen.gap()
    var table = MarkedTable([Table.Column("layer", .text), Table.Column("pruned")])
    for layer in chosen.layers.sorted(by: { $0.share > $1.share }).prefix(Self.mostRows) {
      table.append([MarkedTable.Cell(layer.name), MarkedTable.Cell(DisplayNumber.percent(layer.share, decimals: 1))])
    }
    if !table.rows.isEmpty { screen.table(table) }
    screen.gap()
    screen.paragraph("--format table prints every layer and rate.")
    return screen
  }

  private func result(_ candidate: Candidate, _ original: ModelScore) -> String {
    let score = candidate.score ?? original
    let loss = QuantSummary.loss(score, limit: limit)
    let counts = original.total > 0 ? " (\(score.correct) of \(original.total) correct)" : ""
    return "\(candidate.name) \(loss)\(counts)"
  }
}
