import Findings
package import Studies

/// The declarations of the tables of `quant eval` and `quant compare`.
package enum QuantSchemas {
  typealias Field = TableSchema.Field

  package static let evaluation = DataPackage([
    exports, chosenLayers, grid, gridOutputs, layers, fixes, sensitivity, mixed, sweep,
  ])
  package static let comparison = DataPackage([models, modelOutputs, modelLayers])

  private static let correct = Field.integer("correct", "The rows that the model classifies correctly.")
  private static let agreement = Field.number("agree_with_fp32", "The share of rows with the original's top class.")
  private static let noise = Field.number("logit_sqnr_db", "The signal-to-quantization-noise ratio of the output.")
  private static let layer = Field.text("layer", "The name of the node.")
  static let pooledCosine = Field.number("pooled_cosine", "For embeddings, the mean cosine to the original's.")
  static let neighbourOverlap = Field.number(
    "neighbour_overlap", "For embeddings, the share of the nearest neighbours that stay the same.")

  private static let methods: [Field] = [
    .text("weights", "Whether weights have one scale for each tensor, channel or block."),
    .text("activation", "The calibration method of the activations."),
  ]

  static let gridNames: [Field] =
    [
      .text("wbits", "The bits of the weights; for mixed precision, those of each layer."),
      .text("abits", "The bits of the activations, likewise."),
    ] + methods

  static let scores: [Field] = [
    correct,
    .integer("total", "The rows with a label."),
    .number("accuracy", "Correct over total."),
    agreement,
    .number("logit_cosine", "The cosine similarity to the original's output."),
    noise,
    .number("top5_accuracy", "The share of rows whose label is among the top five classes."),
    .number("logit_mse", "The mean squared error of the output."),
    .integer("size_bytes", "The size of the original file, or of the export of this configuration."),
    .number("runtime_ms", "The measured inference time; only with an export."),
    pooledCosine, neighbourOverlap,
  ]

  static let parts: [Field] = [
    .number("worst_part_sqnr_db", "The signal-to-noise ratio of the worst channel of the output."),
    .integer("lost_parts", "The channels of the output that the noise drowns."),
    .text("worst_part", "The name of the worst channel."),
  ]

  static let rare: [Field] = [
    .integer("rare_kept", "If one class has over 80 % of the original's answers, the other answers that stay."),
    .integer("rare_lost", "Those that change."),
    .integer("rare_new", "The answers that leave the dominant class."),
    .number("rare_lost_share", "Lost over kept and lost."),
  ]

  private static let worstOutput = Field.text("worst_output", "Of several outputs, the one that loses most.")
  private static let output = Field.text("output", "The output that the row describes.")

  private static let verdict: [Field] = [
    .number("export_loss", "What the export of this configuration loses, in the metric of --max-drop."),
    .text("recommended", "yes for the smallest export within --max-drop, or no."),
  ]

  static let grid = TableSchema(
    "eval", "the accuracy of the export of each configuration, after that of the original",
    fields: gridNames + scores + parts + verdict + rare + [worstOutput])

  static let exports = TableSchema(
    "exports", "the original and the exported file of each configuration, as the summary has them",
    fields: [
      .text("name", "The configuration."), .integer("size_bytes", "The size of the file."), correct,
      .number("accuracy", "The share of the rows that are correct."),
      .number("loss", "What the file loses, in the metric of --max-drop."),
      .number("loss_low", "With labels, the lower end of the 95 % interval of that loss."),
      .number("loss_high", "Its upper end."),
      .text("chosen", "yes for the file that the verdict is about, or no."),
    ])

  static let chosenLayers = TableSchema(
    "chosen_layers", "the layers of the chosen configuration that add noise, the worst first",
    fields: [
      layer,
      .number("final_sqnr_db", "The signal-to-noise ratio of the worst output, if only this layer is quantized."),
      .number("noise_share", "The power of that noise over that of the signal."),
    ])

  static let gridOutputs = TableSchema(
    "outputs", "each configuration by output, if the model has several", fields: grid.fields.dropLast() + [output])

  private static let graphwiseCosine = Field.number(
    "graphwise_cosine", "The cosine similarity of its output, with the errors of all earlier layers.")
  private static let graphwiseNoise = Field.number(
    "graphwise_sqnr_db", "The signal-to-noise ratio of its output, with the errors of all earlier layers.")
  private static let layerwiseCosine = Field.number(
    "layerwise_cosine", "The cosine similarity of its output, with only its own error.")
  private static let layerwiseNoise = Field.number(
    "layerwise_sqnr_db", "The signal-to-noise ratio of its output, with only its own error.")

  private static let bits: [Field] = [
    .integer("wbits", "The bits of the weights."), .integer("abits", "The bits of the activations."),
  ]

  private static let ofLayer: [Field] = [
    layer, graphwiseCosine, graphwiseNoise, layerwiseCosine, layerwiseNoise,
    .number("final_sqnr_db", "The signal-to-noise ratio of the model's output, if only this layer is quantized."),
    .integer("only_this_layer_correct", "The rows that are then correct."),
    .number("input_scale", "The scale of its quantized input."),
    .integer("input_zero_point", "The zero point of that input."),
    .number("input_saturation", "The share of its input values that are clipped."),
    .number("weight_scale_min", "The smallest scale of its weights."),
    .number("weight_scale_max", "The largest one."),
  ]

  static let layers = TableSchema(
    "layers", "the error of each layer in each configuration", fields: bits + methods + ofLayer)

  static let fixes = TableSchema(
    "fixes", "remedies for the worst configuration, the best first",
    fields: [.text("fix", "The remedy."), correct, agreement, noise])

  static let sensitivity = TableSchema(
    "sensitivity", "the loss when only one layer is quantized",
    fields: [
      .integer("bits", "The bits of that layer."), layer, correct, agreement, noise,
      .integer("parameters", "The number of its parameters."),
    ])

  static let mixed = TableSchema(
    "mixed", "the steps of the search for mixed precision",
    fields: [
      .integer("step", "The number of the step, from 0."),
      .text("lowered_layer", "The layer that got fewer bits."),
      .text("bits", "The bits of each layer afterwards."),
      .integer("size_bytes", "The size of the parameters."),
      correct, noise,
      .text("on_front", "yes if the step is Pareto-optimal, or no."),
    ])

  static let sweep = TableSchema(
    "calibration_size", "the accuracy by the number of calibration rows",
    fields: [
      .integer("calibration_rows", "The rows that calibration used."),
      .integer("draw", "The number of the random choice of these rows."), correct, noise,
    ])

  private static let model = Field.text("model", "The path of the quantized model.")

  static let models = TableSchema(
    "compare", "each quantized model against the original",
    fields: [model, .text("quantization", "How it is stored.")] + CompareColumn.allCases.map(\.field) + parts + rare + [
      worstOutput
    ])

  static let modelOutputs = TableSchema(
    "outputs", "each quantized model by output, if it has several", fields: models.fields.dropLast() + [output])

  static let modelLayers = TableSchema(
    "layers", "the error at every node of each model",
    fields: [
      model, layer,
      .text("operator", "Its ONNX operator."),
      .text("matched_tensor", "The tensor of the quantized model that it is compared with."),
      .text("matched_by", "How that tensor was found: by name or by values."),
      graphwiseNoise, graphwiseCosine, layerwiseNoise, layerwiseCosine,
    ])
}

extension CompareColumn {
  fileprivate var field: TableSchema.Field { .init(rawValue, isCount ? .integer : .number, meaning) }

  private var meaning: String {
    switch self {
    case .weightBits: "The bits of the weights."
    case .activationBits: "The bits of the activations."
    case .size: "The size of the file."
    case .sizeRatio: "That size over the original's."
    case .sqnr: "The signal-to-quantization-noise ratio of the output."
    case .cosine: "The cosine similarity to the original's output."
    case .agreement: "The share of rows with the original's top class."
    case .pooledCosine: QuantSchemas.pooledCosine.meaning
    case .neighbourOverlap: QuantSchemas.neighbourOverlap.meaning
    case .total: "The rows with a label."
    case .originalAccuracy: "The accuracy of the original."
    case .accuracy: "The accuracy of this model."
    case .accuracyLoss: "The original's accuracy minus this model's."
    case .accuracyLossLow: "The lower end of the 95 % interval of that loss."
    case .accuracyLossHigh: "Its upper end."
    case .nonFinite: "The output values that are not finite."
    }
  }
}
