import CommandSupport
import PageLayout
import QuantEval
import Reporting
import Studies
import TextFormats

/// The files that `quant eval --out` leaves.
enum QuantPage {
  static func write(
    _ study: EvaluationStudy, _ choice: QuantChoice, _ summary: QuantSummary, model: String, warnings: [String],
    deepRows: Int?, isQuiet: Bool, to folder: OutputDirectory
  ) throws {
    try folder.checkReplaceable(["eval.csv", "layers.csv", "report.html"], by: .quantEval)
    let whole = study
    let outcomes = choice.variants.map(\.outcome)
    let depth = StudyDepth(study, wanted: deepRows)
    let study = whole.limited(to: depth.rows)
    if depth.rows < whole.rows.count {
      complain(
        "simrun: per-layer tables use the first \(depth.rows) of \(whole.rows.count) rows; --deep-rows sets more"
      )
    }
    func tell(_ part: String) { if !isQuiet { complain("simrun: \(part)") } }
    let grid = QuantTables.grid(whole, choice)
    tell("layers")
    let layers = QuantTables.layers(study, outcomes)
    tell("sensitivity")
    let ranking = LayerSensitivity.ranking(study, bits: [4, 3, 2])
    let sensitivity = QuantTables.sensitivity(ranking)
    tell("mixed precision")
    let steps = MixedPrecision(study, addsNoise: depth.addsNoise).steps()
    let mixed = QuantTables.mixed(steps)
    tell("calibration rows")
    let points = CalibrationSweep.points(study)
    let sweep = QuantTables.sweep(points)
    tell("remedies")
    let worst = outcomes.min(by: { $0.score.logits.signalToNoise_dB < $1.score.logits.signalToNoise_dB })
    let remedies = try worst.map { try FixProposal.tried(study, $0.configuration) } ?? []
    let fixes = QuantTables.fixes(remedies)
    let byOutput = OutputTables(whole.reference) { QuantTables.grid(whole, choice, output: $0) }
      .joined(as: QuantSchemas.gridOutputs)
    var tables =
      [
        (grid, "eval.csv"), (layers, "layers.csv"), (sensitivity, "sensitivity.csv"), (mixed, "mixed.csv"),
        (sweep, "calibration_size.csv"),
      ] + (remedies.isEmpty ? [] : [(fixes, "fixes.csv")])
    if let byOutput { tables.append((byOutput, "outputs.csv")) }
    let opening = QuantPictures(summary: summary, choice: choice)
    tables += opening.tables

    let pictures = opening.pictures
    let verdict = QuantVerdict(summary: summary, fixes: remedies)
    var sections = [ReportPage.Section("", verdict.items(pictures) + warnings.map(ReportPage.Item.warning))]
    if byOutput != nil { sections.append(.init("Outputs", verdict.outputs)) }
    let scope = byOutput == nil ? "" : " They describe '\(whole.network.outputName)'; --output selects another output."
    func fold(_ title: String, _ items: [ReportPage.Item]) {
      let remark = "These trials quantize only the layers, so they differ from the exported files." + scope
      sections.append(.init(title, items + [.remark(remark)], isFolded: true))
    }
    fold("Layers", [.foldedTable("Every layer of every configuration", layers, dataFile: "layers.csv")])
    if let worst {
      let introduction = "Remedies tried on the worst configuration, \(worst.configuration.name), the best first."
      fold("Remedies", [.paragraph(introduction)] + (verdict.remedy.map { [.paragraph($0)] } ?? []) + [.table(fixes)])
    }
    fold(
      "Sensitivity",
      [
        .figure(sensitivityChart(study, ranking), dataFile: "sensitivity.csv"),
        .foldedTable("One layer at a time", sensitivity),
      ])
    fold("Mixed precision", [.figure(mixedChart(steps), dataFile: "mixed.csv"), .foldedTable("Steps", mixed)])
    fold(
      "Calibration rows",
      [.figure(sweepChart(points), dataFile: "calibration_size.csv"), .foldedTable("Every draw", sweep)])
    sections.append(.init("Divergence rules", try divergenceFigures(study), isFolded: true))
    let links = QuantSchemas.evaluation.links { name in tables.contains { $0.1 == name } }
    sections.append(.init("Files", [.links(links)], isFolded: true))
    let page = ReportPage(
      title: "Quantization of \(model)", subtitle: "\(whole.rows.count) rows", sections: sections)
    try folder.store(.quantEval) { stage in
      for (table, name) in tables { try stage.write(table, to: name) }
      try QuantSchemas.evaluation.write(to: stage)
      try ReportFiles.write(page, pictures.map(ReportFiles.NamedChart.init), to: stage)
    }
  }

  /// Noise with one layer at few bits and all others in float.
  private static func sensitivityChart(_ study: EvaluationStudy, _ ranking: [LayerSensitivity]) -> BarChart {
    let layers = study.network.quantizableNodes
    return BarChart(
      "Signal to noise with one layer at few bits", x: "layer", y: ChartAxis("signal to noise", unit: "dB"),
      categories: layers.map { study.network.nodes[$0].name },
      series: [4, 3, 2].map { bits in
        .init(
          "\(bits) bits",
          layers.map { layer in
            let found = ranking.first { $0.node == layer && $0.bits == bits }
            return .init(found?.score.logits.signalToNoise_dB ?? .nan)
          })
      })
  }

  private static func mixedChart(_ steps: [MixedPrecision.Step]) -> LineChart {
    func line(_ name: String, _ steps: [MixedPrecision.Step]) -> LineChart.Series {
      .init(
        name, steps.map { ChartPoint(Double($0.sizeBytes), $0.score.logits.signalToNoise_dB) }.sorted { $0.x < $1.x })
    }
    return LineChart(
      "Signal to noise with mixed precision", x: ChartAxis("size of the parameters alone", unit: "bytes"),
      y: ChartAxis("signal to noise", unit: "dB"),
      series: [line("greedy search", steps), line("Pareto front", steps.filter(\.isOnFront))])
  }

  /// Noise over the number of calibration rows, a line a draw.
  private static func sweepChart(_ points: [CalibrationSweep.Point]) -> LineChart {
    let draws = (points.map(\.draw).max() ?? 0) + 1
    return LineChart(
      "Calibration rows", x: ChartAxis("rows", scale: .logarithmic), y: ChartAxis("signal to noise", unit: "dB"),
      series: (0..<draws).map { draw in
        .init(
          "draw \(draw + 1)",
          points.filter { $0.draw == draw }.map { ChartPoint(Double($0.rows), $0.score.logits.signalToNoise_dB) })
      })
  }

  /// P and Q of NVIDIA's rule at the chosen threshold, for every quantized input that has a histogram.
  private static func divergenceFigures(_ study: EvaluationStudy) throws -> [ReportPage.Item] {
    let inputs = Set(study.network.quantizableNodes.map { study.network.nodes[$0].inputs[0] })
    let calibration = try Calibration(
      study.network, rows: study.calibrationRows, tensors: inputs, keepsMagnitudes: false)
    return calibration.tensors.compactMap { tensor in
      guard let pair = tensor.histogram(.magnitudes).flatMap({ NvidiaRules.distributions($0) }) else { return nil }
      func line(_ name: String, _ values: [Double]) -> LineChart.Series {
        .init(name, values.enumerated().map { ChartPoint(Double($0) * pair.binWidth, $1) })
      }
      return .figure(
        LineChart(
          "\(tensor.name): P and Q", x: ChartAxis("magnitude"), y: ChartAxis("share"),
          series: [
            line("P, the clipped distribution", pair.reference), line("Q, quantized to 128 levels", pair.levelled),
          ]))
    }
  }
}
