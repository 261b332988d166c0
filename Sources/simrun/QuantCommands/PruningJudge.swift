import QuantEval
import Reporting
import TextFormats

/// What pruning does to the outputs: without labels that is all there is to judge by.
struct PruningJudge {
  private let rows: DataRows?
  private let outputs: Tensor?
  private let kind: OutputKind

  /// Runs the whole network; nothing without rows.
  init(_ network: Network, _ rows: DataRows?, _ invocation: Invocation) throws {
    kind = try QuantData.outputKind(invocation, network, hasLabels: rows?.labels.isEmpty == false)
    self.rows = rows
    outputs = rows.map { Forward(network).outputs($0.inputs) }
  }

  /// The accuracy of a pruned network, empty without labels; the error of its outputs is reported at once.
  func accuracy(_ pruned: Network, _ what: String) -> Table.Cell {
    guard let rows, let outputs else { return .empty }
    let score = ModelScore(Forward(pruned).outputs(rows.inputs), float: outputs, labels: rows.labels, kind: kind)
    func short(_ value: Double) -> String { DisplayNumber.significant(value, digits: 3) }
    var detail = score.agreement.isNaN ? "" : ", and \(DisplayNumber.percent(score.agreement)) top-1 agreement"
    if let embedding = score.embedding {
      detail = ", a pooled cosine of \(short(embedding.pooledCosine))"
      if let overlap = embedding.neighbourOverlap {
        detail += " and \(DisplayNumber.percent(overlap)) neighbour overlap"
      }
    }
    complain(
      "simrun: without \(what) the outputs have a cosine of \(short(score.logits.cosine)) with those of the whole "
        + "network (\(short(score.logits.signalToNoise_dB)) dB)" + detail)
    return score.total == 0 ? .empty : .number(score.accuracy)
  }
}
