import CommandSupport
import QuantEval
import Reporting
import TextFormats

/// Scores pruned networks, and reports them: in a verdict on a terminal, and otherwise on standard error.
final class PruningJudge {
  private let rows: DataRows?
  let reference: ReferenceOutputs?
  let kind: OutputKind
  private let original: Network
  private let hasVerdict: Bool
  private let comparesRates: Bool
  var summary = PruningSummary()

  /// Runs the whole network; nothing without rows.
  init(_ network: Network, _ rows: DataRows?, _ invocation: Invocation) throws {
    let kind = try QuantData.outputKind(invocation, network, hasLabels: rows?.labels.isEmpty == false)
    self.kind = kind
    self.rows = rows
    original = network
    comparesRates = invocation.list("rate").count > 1
    hasVerdict = TerminalSummary.isWanted(invocation)
    reference = rows.map { ReferenceOutputs(network, rows: $0, kind: kind) }
    summary.warnings.add(reference?.warnings.first)
    summary.maxDrop = try invocation.number("max-drop", in: 0...1)
  }

  /// `nil` without rows.
  func score(_ pruned: Network) -> ModelScore? {
    rows.flatMap { reference?.score(SimulatedNetwork(pruned, plan: [:]), rows: $0.inputs) }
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
      TerminalSummary.show(summary.screen(original: reference?.ownScore))
    } else {
      try OutputFormat.show(table, invocation)
    }
    for warning in summary.warnings.texts { complain("warning: \(warning)") }
  }

  /// Adds a pruned network to the verdict, and returns its accuracy; empty without labels.
  func accuracy(_ pruned: Network, rate: Double, of parts: String, layers: [(name: String, share: Double)])
    -> Table.Cell
  {
    let score = score(pruned)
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
    if score.canHideLoss { note("simrun: pruning \(name) \(QuantSummary.loss(score, limit: summary.limit))") }
    // A verdict on several rates already applies the limit.
    if !hasVerdict || !comparesRates, let warning = summary.limit.warning(score, of: "pruning \(name)") {
      summary.warnings.add(warning, about: "pruning \(name)")
    }
    return score.total == 0 ? .empty : .number(score.accuracy)
  }
}
