import PageLayout
import QuantEval
import Reporting
import TextFormats

/// The top of the page of `quant eval`: the verdict of the terminal, and the best remedy.
struct QuantVerdict {
  let summary: QuantSummary
  /// The remedies of the worst configuration: that itself first, then the best.
  let fixes: [FixProposal]

  /// The verdict, the pictures, and the table of the terminal.
  func items(_ pictures: [Picture]) -> [ReportPage.Item] {
    let drawn = pictures.map(ReportPage.Item.picture)
    return [.lead(summary.headline + "."), .facts(summary.facts)]
      + [
        .sideBySide(Array(drawn.prefix(1)), Array(drawn.dropFirst())),
        .markedTable(summary.table([summary.original] + summary.rows)),
      ]
  }

  /// That table once for each output.
  var outputs: [ReportPage.Item] {
    summary.original.score.outputs.enumerated().flatMap { index, output -> [ReportPage.Item] in
      let rows = ([summary.original] + summary.rows).map {
        QuantSummary.Row($0.name, $0.score.of(output: index), bytes: $0.bytes)
      }
      let single = QuantSummary(
        original: rows[0], rows: Array(rows.dropFirst()), best: summary.best, limit: summary.limit)
      return [.paragraph("Output '\(output.name ?? "")':"), .markedTable(single.table(rows))]
    }
  }

  /// `nil` unless a remedy helps.
  var remedy: String? {
    guard fixes.count > 1, isBetter(fixes[1].score, fixes[0].score) else { return nil }
    return "Of the remedies tried on the worst of all, \"\(fixes[1].fix)\" helps most: from \(told(fixes[0].score)) to "
      + "\(told(fixes[1].score))."
  }

  /// By right answers where classes are known, then by lost parts and agreement with the float network; ties by noise.
  private func isBetter(_ one: ModelScore, _ other: ModelScore) -> Bool {
    if one.total > 0, one.correct != other.correct { return one.correct > other.correct }
    if one.parts.lost.count != other.parts.lost.count { return one.parts.lost.count < other.parts.lost.count }
    if !one.agreement.isNaN, one.agreement != other.agreement { return one.agreement > other.agreement }
    return one.logits.signalToNoise_dB > other.logits.signalToNoise_dB
  }

  private func told(_ score: ModelScore) -> String {
    let lost = score.parts.lost.count
    return figures(score) + (lost > 0 ? ", but \(lost) of \(score.parts.extent) parts of the output lost" : "")
  }

  private func figures(_ score: ModelScore) -> String {
    if score.agreement.isNaN { return "\(DisplayNumber.fixed(score.logits.signalToNoise_dB, decimals: 1)) dB SQNR" }
    let agreement = "\(DisplayNumber.percent(score.agreement)) agreement with float"
    guard score.total > 0 else { return agreement }
    return "\(score.correct) correct, \(agreement)"
  }
}
