import Findings
import QuantEval
import Reporting
import TextFormats

extension Table.Cell {
  /// A number, or an empty cell for a metric that is missing or undefined.
  static func metric(_ value: Double?) -> Table.Cell { value.flatMap { $0.isNaN ? nil : .number($0) } ?? .empty }
}

/// The tables of `quant eval`.
enum QuantTables {
  /// The columns of the grid that `--fail-if` can test; only an exported file has a run time.
  static let testedColumns =
    QuantSchemas.scores.map(\.name).filter { $0 != "runtime_ms" } + PartColumns.numbers + ["export_loss"]
    + OutputTables.numbers

  /// A row a configuration, the float model first and what was exported last.
  ///
  /// - Parameter output: The only output that the table describes.
  static func grid(
    _ study: EvaluationStudy, _ choice: QuantChoice?, export: QuantExport? = nil, output: Int? = nil
  ) -> Table {
    var table = Table(fields: QuantSchemas.grid.fields)
    func append(_ names: [Table.Cell], _ score: ModelScore, variant index: Int?, milliseconds: Double? = nil) {
      let score = score.of(output: output)
      let variant = index.flatMap { choice?.variants[$0] }
      let bytes = variant?.bytes ?? choice?.originalBytes ?? 0
      let loss = variant?.score.of(output: output).outputs.map(\.loss).max() ?? 0
      let isRecommended = choice?.isWithinLimit == true && index == choice?.index
      let verdict: [Table.Cell] =
        [.number(loss), .text(isRecommended ? "yes" : "no")]
        + OutputTables.cells(score, limit: choice?.limit ?? .standard)
      table.append(
        names + cells(score) + [
          score.total == 0 ? .empty : .number(Double(score.correctInFive) / Double(score.total)),
          .number(score.logits.meanSquaredError), .integer(Int64(bytes)), .metric(milliseconds),
          .metric(score.embedding?.pooledCosine), .metric(score.embedding?.neighbourOverlap),
        ] + PartColumns.cells(score) + verdict)
    }
    let stored = study.original.storedFormat
    append(
      [
        .integer(Int64(stored.weightBits)), .integer(Int64(stored.activationBits)), .text(stored.name),
        .text(stored.name),
      ],
      choice?.original ?? study.floatScore, variant: nil,
      milliseconds: export?.floatMilliseconds)
    guard let choice else { return table }
    for (index, variant) in choice.variants.enumerated() {
      append(names(variant.outcome.configuration), variant.score, variant: index)
    }
    if let export, let score = choice.chosen.deployedScore {
      var names = names(choice.chosen.outcome.configuration)
      names[3] = .text("\(choice.chosen.outcome.configuration.methodName) (exported)")
      append(names, score, variant: choice.index, milliseconds: export.milliseconds)
    }
    return table
  }

  private static func names(_ configuration: EvaluationConfiguration) -> [Table.Cell] {
    let mixed = configuration.layerBits.map(String.init).joined(separator: "/")
    return [
      mixed.isEmpty ? .integer(Int64(configuration.weightBits)) : .text(mixed),
      mixed.isEmpty || configuration.blockSize != nil ? .integer(Int64(configuration.inputBits)) : .text(mixed),
      .text(configuration.weightsName), .text(configuration.methodName),
    ]
  }

  private static func cells(_ score: ModelScore) -> [Table.Cell] {
    [
      score.total == 0 ? .empty : .integer(Int64(score.correct)), .integer(Int64(score.total)),
      score.total == 0 ? .empty : .number(score.accuracy), .metric(score.agreement), .number(score.logits.cosine),
      .number(score.logits.signalToNoise_dB),
    ]
  }

  /// Every layer of every configuration.
  static func layers(_ study: EvaluationStudy, _ outcomes: [EvaluationStudy.Outcome]) -> Table {
    var table = Table(fields: QuantSchemas.layers.fields)
    for outcome in outcomes {
      let configuration = outcome.configuration
      for report in LayerReport.reports(outcome.network, plan: outcome.plan, rows: study.rows, logits: study.logits) {
        let scales = report.weightScales
        table.append([
          .integer(Int64(configuration.weightBits)), .integer(Int64(configuration.inputBits)),
          .text(configuration.weightsName), .text(configuration.methodName), .text(report.layer),
          .number(report.graphwise.cosine), .number(report.graphwise.signalToNoise_dB),
          .number(report.layerwise.cosine), .number(report.layerwise.signalToNoise_dB),
          .number(report.logits.signalToNoise_dB), .integer(Int64(report.correct)),
          report.input.map { .number(Double($0.scale)) } ?? .empty,
          report.input.map { .integer(Int64($0.zeroPoint)) } ?? .empty,
          report.input == nil ? .empty : .number(report.inputSaturation),
          scales.min().map { .number(Double($0)) } ?? .empty, scales.max().map { .number(Double($0)) } ?? .empty,
        ])
      }
    }
    return table
  }

  /// Layers by what they cost alone at low precisions, the worst first.
  static func sensitivity(_ ranking: [LayerSensitivity]) -> Table {
    var table = Table(fields: QuantSchemas.sensitivity.fields)
    for row in ranking {
      table.append([
        .integer(Int64(row.bits)), .text(row.layer), .integer(Int64(row.score.correct)), .metric(row.score.agreement),
        .number(row.score.logits.signalToNoise_dB), .integer(Int64(row.parameters)),
      ])
    }
    return table
  }

  /// Remedies and what they give.
  static func fixes(_ fixes: [FixProposal]) -> Table {
    var table = Table(fields: QuantSchemas.fixes.fields)
    for row in fixes {
      table.append([
        .text(row.fix), .integer(Int64(row.score.correct)), .metric(row.score.agreement),
        .number(row.score.logits.signalToNoise_dB),
      ])
    }
    return table
  }

  /// The steps of the mixed precision search.
  static func mixed(_ steps: [MixedPrecision.Step]) -> Table {
    var table = Table(fields: QuantSchemas.mixed.fields)
    for (index, step) in steps.enumerated() {
      table.append([
        .integer(Int64(index)), .text(step.lowered), .text(step.bits.map(String.init).joined(separator: "/")),
        .integer(Int64(step.sizeBytes)), .integer(Int64(step.score.correct)),
        .number(step.score.logits.signalToNoise_dB), .text(step.isOnFront ? "yes" : "no"),
      ])
    }
    return table
  }

  /// How accuracy depends on the number of calibration rows.
  static func sweep(_ points: [CalibrationSweep.Point]) -> Table {
    var table = Table(fields: QuantSchemas.sweep.fields)
    for point in points {
      table.append([
        .integer(Int64(point.rows)), .integer(Int64(point.draw)), .integer(Int64(point.score.correct)),
        .number(point.score.logits.signalToNoise_dB),
      ])
    }
    return table
  }
}
