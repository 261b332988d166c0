import QuantEval
import Reporting
import TextFormats

/// Scores pruned networks, and reports them: in a verdict on a terminal, and otherwise on standard error.
final class PruningJudge {
  private let rows: DataRows?
  private let outputs: Tensor?
  private let kind: OutputKind
  private let original: Network
  private let hasVerdict: Bool
  var summary = PruningSummary()

  /// Runs the whole network; nothing without rows.
  init(_ network: Network, _ rows: DataRows?, _ invocation: Invocation) throws {
    kind = try QuantData.outputKind(invocation, network, hasLabels: rows?.labels.isEmpty == false)
    self.rows = rows
    original = network
    hasVerdict = TerminalSummary.isWanted(invocation)
    outputs = rows.map { Forward(network).outputs($0.inputs) }
  }

  /// Prints a detail, unless a verdict replaces it.
  func note(_ text: String) { if !hasVerdict { complain(text) } }

  /// Writes a pruned network.
  /// - Parameter isSparse: Whether it has zeros in place of what was pruned.
  func write(_ pruned: Network, to path: String, isSparse: Bool = false) throws {
    let file = OnnxWriter.bytes(pruned)
    try QuantData.write(pruned, file, to: path)
    let saving =
      isSparse ? "stores its zeros, so they save no size" : QuantSummary.saving(file.count, of: original.fileBytes)
    summary.facts.append(Fact("Written", "\(path) takes \(TerminalSummary.size(file.count)), and \(saving)"))
  }

  /// Prints the verdict or the table, and then the warnings.
  func show(_ table: Table, _ invocation: Invocation) throws {
    if hasVerdict {
      let score = outputs.map { ModelScore($0, float: $0, labels: rows?.labels ?? [], kind: kind) }
      TerminalSummary.show(summary.screen(original: score))
    } else {
      try OutputFormat.show(table, invocation)
    }
    for warning in summary.warnings { complain("warning: \(warning)") }
  }

  /// Adds a pruned network to the verdict, and returns its accuracy; empty without labels.
  func accuracy(_ pruned: Network, rate: Double, of parts: String, layers: [(name: String, share: Double)])
    -> Table.Cell
  {
    var score: ModelScore?
    if let rows, let outputs {
      score = ModelScore(Forward(pruned).outputs(rows.inputs), float: outputs, labels: rows.labels, kind: kind)
    }
    let name = "\(DisplayNumber.percent(rate)) of the \(parts)"
    summary.candidates.append(.init(name: name, score: score, layers: layers, rate: rate))
    guard let score else { return .empty }
    let what = "\(DisplayNumber.significant(rate)) of all \(parts)"
    func short(_ value: Double) -> String { DisplayNumber.significant(value, digits: 3) }
    var detail = score.agreement.isNaN ? "" : ", and \(DisplayNumber.percent(score.agreement)) top-1 agreement"
    if let embedding = score.embedding {
      detail = ", a pooled cosine of \(short(embedding.pooledCosine))"
      if let overlap = embedding.neighbourOverlap {
        detail += " and \(DisplayNumber.percent(overlap)) neighbour overlap"
      }
    }
    note(
      "simrun: without \(what) the outputs have a cosine of \(short(score.logits.cosine)) with those of the whole "
        + "network (\(short(score.logits.signalToNoise_dB)) dB)" + detail)
    return score.total == 0 ? .empty : .number(score.accuracy)
  }
}
