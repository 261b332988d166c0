import CommandSupport
import Findings
import PageLayout
import QuantEval
import Reporting
import Runs
import ScenarioFiles
import TextFormats

/// The pictures that open the page of `quant eval`, and their tables: the exported files, and the chosen model's layers.
struct QuantPictures {
  let summary: QuantSummary
  let choice: QuantChoice

  private static let mostLayers = 10
  private static let shapes: [LaneChart.Shape] = [.ring, .square, .diamond]
  /// The axis reaches so many times as far as the limit or the chosen loss; worse files become arrows.
  private static let reach = 2.5

  var pictures: [Picture] { [sizes] + (layers.map { [$0] } ?? []) }

  var tables: [(Table, String)] {
    var exports = Table(fields: QuantSchemas.exports.fields)
    for (index, row) in ([summary.original] + summary.rows).enumerated() {
      let (score, interval) = (row.score, index == 0 ? nil : choice.limit.worstOutput(row.score).accuracyLoss?.interval)
      exports.append([
        .text(row.name), .integer(Int64(row.bytes)), score.total > 0 ? .integer(Int64(score.correct)) : .empty,
        .metric(score.accuracy), .number(Self.loss(score)), .metric(interval?.lowerBound),
        .metric(interval?.upperBound),
        .text(index - 1 == summary.best ? "yes" : "no"),
      ])
    }
    var layers = Table(fields: QuantSchemas.chosenLayers.fields)
    for report in summary.layers {
      layers.append([.text(report.layer), .number(report.logits.signalToNoise_dB), .metric(report.logits.noiseShare)])
    }
    return [(exports, QuantSchemas.exports.fileName), (layers, QuantSchemas.chosenLayers.fileName)]
  }

  /// That of the worst output, which `--max-drop` limits.
  private static func loss(_ score: ModelScore) -> Double { score.outputs.map(\.loss).max() ?? 0 }

  private var sizes: Picture {
    let original = choice.original
    // Accuracy is drawn if it is what the limit is about; otherwise the loss is.
    let hasAccuracy = original.total > 0 && original.outputs.count == 1
    func height(_ loss: Double) -> Double { 100 * (hasAccuracy ? original.accuracy - loss : loss) }
    let all = [summary.original] + summary.rows
    let unit = DisplayUnit(for: Double(all.map(\.bytes).min() ?? 0), in: "B")
    let interval = choice.limit.worstOutput(choice.chosen.score).accuracyLoss?.interval
    let losses = all.map { Self.loss($0.score) }
    let needed =
      [choice.limit.maximum, losses[summary.best + 1], interval?.upperBound ?? 0].filter(\.isFinite).max() ?? 0
    let worst = max(needed, min(Self.reach * needed, losses.filter(\.isFinite).max() ?? 0))
    let best = min(losses.min() ?? 0, interval?.lowerBound ?? 0)
    let room = max(1e-4, worst - best) / 6
    let ends = [height(best - room), height(worst + room)]
    // A name is a precision and a method. A few methods are told by shapes; of more, the words that they share are left out.
    let words = summary.rows.map { $0.name.split(separator: " ") }
    let methods = words.map { own in
      own.dropFirst().filter { word in !words.allSatisfy { $0.contains(word) } }.joined(separator: " ")
    }
    let groups = methods.withoutRepeats
    let hasShapes = groups.count <= Self.shapes.count
    let names = zip(words, methods).map { $0[0] + (hasShapes ? "" : " \($1)") }
    let points = all.enumerated().map { index, row in
      let isChosen = index - 1 == summary.best
      let size = TerminalSummary.size(row.bytes)
      var point = TradeOffChart.Point(
        nil, index == 0 ? "\(row.name), \(size)" : names[index - 1] + (isChosen ? ", \(size)" : ""),
        x: .init(Double(row.bytes) * unit.factor),
        y: .init(height(losses[index].isFinite ? losses[index] : 2 * (worst + room))), isUnbeaten: false)
      point.highlight = index == 0 ? .ink : isChosen ? .blue : nil
      if index > 0, hasShapes { point.shape = groups.firstIndex(of: methods[index - 1]).map { Self.shapes[$0] } }
      if isChosen, let interval {
        let ends = [interval.lowerBound, interval.upperBound].map(height)
        point.interval = min(ends[0], ends[1])...max(ends[0], ends[1])
      }
      return point
    }
    let sizes = points.map(\.x.value)
    let measure =
      hasAccuracy
      ? "accuracy"
      : original.name != nil
        ? "loss of the worst output"
        : original.embedding != nil ? "cosine loss" : original.agreement.isNaN ? "noise power" : "changed answers"
    var chart = TradeOffChart(
      "",
      x: ChartAxis(
        "size of the exported file, logarithmic", unit: unit.name, scale: .logarithmic,
        range: 0.75 * (sizes.min() ?? 1)...1.25 * (sizes.max() ?? 1)),
      y: ChartAxis(measure, unit: "%", includesZero: false, range: min(ends[0], ends[1])...max(ends[0], ends[1])),
      points: points, edge: [], height: 280)
    chart.reference = height(0)
    chart.limit = (height(choice.limit.maximum), hasAccuracy)
    chart.legend = [
      .init(
        (choice.isWithinLimit ? "chosen" : "closest") + (interval == nil ? "" : ", with its 95 % interval"), mark: .dot,
        .blue),
      .init("limit: \(choice.limitWords)", line: .red),
    ]
    if hasShapes, groups.count > 1 { chart.legend += zip(groups, Self.shapes).map { .init($0, mark: $1, .grey) } }
    if case let count = losses.count(where: { $0 > worst + room }), count > 0 {
      chart.legend.append(.init("\(count) beyond the axis", mark: .triangle, .grey))
    }
    var picture = Picture(
      "accuracy-by-size", "\(measure.capitalisedFirst) against size", chart,
      data: [QuantSchemas.exports.fileName])
    picture.isHalf = true
    return picture
  }

  /// `nil` if no layer adds noise.
  private var layers: Picture? {
    let reports = summary.layers.filter(\.logits.noiseShare.isFinite)
    guard let worst = reports.first else { return nil }
    func row(_ name: String, _ signal: SignalComparison, _ tone: Tone) -> ForestChart.Row {
      var row = ForestChart.Row(name, 100 * signal.noiseShare, bar: tone)
      row.cells = [QuantSummary.decibels(signal)]
      return row
    }
    var rows = reports.prefix(Self.mostLayers).map { row($0.layer, $0.logits, .paleVermilion) }
    (rows[0].bar, rows[0].isMarked) = (.vermilion, true)
    rows.append(row("whole file", choice.limit.worstOutput(choice.chosen.score).logits, .grey))
    let rest = reports.count > Self.mostLayers ? " These are the worst \(Self.mostLayers) of \(reports.count)." : ""
    var picture = Picture(
      "layer-noise", "Of the layers, \(worst.layer) adds the most noise",
      caption: "Each layer of \(summary.rows[summary.best].name) is quantized alone." + rest,
      ForestChart(
        "", axis: ChartAxis("noise at the output, of the signal's power", unit: "%"), rows: rows, columns: ["SQNR"]),
      data: [QuantSchemas.chosenLayers.fileName])
    picture.isHalf = true
    return picture
  }
}
