import PageLayout
import QuantEval
import Reporting
import Studies
import TextFormats

/// The files of `quant compare --out`.
struct ComparePage {
  let original: ComparedModel
  let models: [ComparedModel]
  let reference: ReferenceOutputs
  let warnings: [String]

  func write(to folder: OutputDirectory) throws {
    try folder.write(CompareTables.summary(models), to: "compare.csv")
    try folder.write(CompareTables.layers(models), to: "layers.csv")
    let byOutput = OutputTables(reference) { CompareTables.summary(models, output: $0) }
    if let table = byOutput.joined(as: QuantSchemas.modelOutputs) { try folder.write(table, to: "outputs.csv") }
    try QuantSchemas.comparison.write(to: folder)
    var sections: [ReportPage.Section] = []
    if !warnings.isEmpty { sections.append(.init("Warnings", [.sentences(warnings)])) }
    if models.count > 1 { sections.append(.init("Overview", [.table(overview)])) }
    sections += models.map { .init(name($0), [.keyFigures(figures($0)), .sentences(findings($0))] + layers($0)) }
    sections.append(.init("Files", [.links(QuantSchemas.comparison.links(to: folder.contains))]))
    let first = reference.outputs[0]
    let output = reference.outputs.count > 1 ? "the first output, '\(first.name)'," : "the output"
    let page = ReportPage(
      title: "Quantization loss against \(name(original))",
      subtitle: "\(first.values.shape[0]) rows; \(output) is scored as \(first.kind.rawValue)",
      sections: sections)
    try folder.write(page.html, to: "report.html")
  }

  /// The file's name, or its path if another file has the same name.
  private func name(_ model: ComparedModel) -> String {
    let name = model.path.split(separator: "/").last ?? ""
    return ([original] + models).count { $0.path.split(separator: "/").last == name } > 1 ? model.path : String(name)
  }

  private var overview: Table {
    let texts = ["model", "quantization"]
    var table = Table(texts + figures(original).map(\.meaning), text: texts)
    for model in models {
      table.append(([name(model), model.format.name] + figures(model).map(\.value)).map { .text($0) })
    }
    return table
  }

  private func figures(_ model: ComparedModel) -> [(value: String, meaning: String)] {
    func cosine(_ value: Double) -> String { value.isNaN ? "undefined" : DisplayNumber.fixed(value, decimals: 4) }
    var figures = [
      (size(model), "size"), (decibels(model.score.logits), "output SQNR"),
      (cosine(model.score.logits.cosine), "cosine"),
    ]
    if let worst = model.score.parts.worst {
      figures.insert((decibels(worst.signalToNoise_dB), "SQNR of the worst part"), at: 2)
    }
    if !model.score.agreement.isNaN {
      figures.append((DisplayNumber.percent(model.score.agreement, decimals: 1), "top-1 agreement by \(unit)"))
    }
    if let embedding = model.score.embedding {
      figures.append((cosine(embedding.pooledCosine), "cosine of pooled vectors"))
      if let overlap = embedding.neighbourOverlap {
        figures.append((DisplayNumber.percent(overlap, decimals: 1), "top-\(embedding.neighbours) neighbour overlap"))
      }
    }
    if let accuracy = model.accuracy { figures.append(("\(points(accuracy.loss)) points", "accuracy loss")) }
    if let rare = model.score.allRare, rare.total > 0 {
      figures.append(("\(rare.kept) of \(rare.total)", "rare answers kept"))
    }
    if reference.outputs.count > 1 {
      figures.append((decibels(LossLimit.standard.worstOutput(model.score).logits), "SQNR of the worst output"))
    }
    return figures
  }

  private func findings(_ model: ComparedModel) -> [String] {
    let format = model.format
    var sentences = [
      "Format: \(format.name), stored with \(format.weightBits)-bit weights and \(format.activationBits)-bit layer inputs. "
        + "Its size is \(DisplayNumber.percent(model.sizeRatio, decimals: 1)) of the original's \(size(original))."
    ]
    if model.score.canHideLoss { sentences.insert("It \(QuantSummary.loss(model.score, limit: .standard)).", at: 0) }
    if let worst = model.score.parts.worst, worst.signalToNoise_dB < ComparedModel.exact_dB {
      let verdict = model.score.parts.lost.isEmpty ? "" : " That part is lost, whatever the overall SQNR says."
      sentences.append("The worst part of the output is \(worst.name): \(decibels(worst.signalToNoise_dB)).\(verdict)")
    }
    if let accuracy = model.accuracy {
      let interval = accuracy.interval
      sentences.append(
        "It gets \(accuracy.correct) of \(accuracy.total) \(unit)s right, the original \(accuracy.originalCorrect). "
          + "The paired 95 % interval of the loss is \(points(interval.lowerBound)) to \(points(interval.upperBound)) "
          + "points" + (interval.contains(0) ? ", which includes zero." : "."))
    }
    if let worst = model.errorSources.first {
      sentences.append("The largest error of a single node arises at \(worst.layer): \(decibels(worst.layerwise)).")
    }
    return sentences
  }

  private func layers(_ model: ComparedModel) -> [ReportPage.Item] {
    let matched = model.layers.filter { $0.match != nil }
    let coverage = ReportPage.Item.remark(
      "\(matched.count) of \(model.layers.count) nodes of the original were matched, and compared on \(model.layerRows) "
        + "rows."
        + (matched.count < model.layers.count ? " The error of the others counts at the next matched node." : ""))
    let worst = model.errorSources.prefix(10)
    guard !worst.isEmpty else { return [.paragraph("No matched node differs from the original."), coverage] }
    let shown = matched.filter { layer in layer.hasWeights || worst.contains { $0.layer == layer.layer } }
    func bars(_ signal: (LayerError) -> SignalComparison) -> [BarChart.Value] {
      shown.map { signal($0).signalToNoise_dB }.map { .init($0 < ComparedModel.exact_dB ? $0 : .nan) }
    }
    let chart = BarChart(
      "Where the error arises", x: "layer, in execution order", y: ChartAxis("SQNR", unit: "dB"),
      categories: shown.map(label),
      series: [.init("this node alone", bars(\.layerwise)), .init("accumulated", bars(\.graphwise))])
    let texts = ["nodes with the largest error", "operator"]
    var table = Table(texts + ["this node alone", "accumulated"], text: texts)
    for layer in worst {
      table.append(
        [layer.layer, layer.operation, decibels(layer.layerwise), decibels(layer.graphwise)].map { .text($0) })
    }
    let remark =
      "Lower is worse: each 6 dB less doubles the error. A node alone gets the original's inputs, and exact or overflowing nodes have no bar."
    guard bars(\.layerwise).contains(where: \.value.isFinite) else { return [.table(table), coverage] }
    return [.figure(chart, remark: remark, dataFile: "layers.csv"), .table(table), coverage]
  }

  /// Shortens a name like `/encoder/layer.3/attention/self/key/MatMul` for the chart, to `3/atte/self/key`.
  private func label(_ layer: LayerError) -> String {
    var parts = layer.layer.split(separator: "/")
    if parts.count > 1, layer.hasWeights, parts.last == layer.operation[...] { parts.removeLast() }
    guard let block = parts.dropLast().lastIndex(where: { $0.last?.isNumber == true }) else {
      return parts.joined(separator: "/")
    }
    let rest = parts[(block + 1)...]
    let path = rest.count > 2 ? rest.dropLast().map { $0.prefix(4) } + rest.suffix(1) : Array(rest)
    return ([parts[block].drop { !$0.isNumber }] + path).joined(separator: "/")
  }

  private var unit: String { reference.hasTokens ? "token" : "row" }

  private func points(_ share: Double) -> String { DisplayNumber.fixed(100 * share, decimals: 1) }

  private func size(_ model: ComparedModel) -> String {
    let text = DisplayNumber.scaled(Double(model.format.fileBytes))
    return "\(text.filter { !$0.isLetter }) \(text.filter(\.isLetter))B"
  }

  private func decibels(_ signal: SignalComparison) -> String {
    signal.isFinite ? decibels(signal.signalToNoise_dB) : "overflow"
  }

  private func decibels(_ value: Double) -> String {
    value.isFinite ? "\(DisplayNumber.fixed(value, decimals: 1)) dB" : value > 0 ? "exact" : "overflow"
  }
}
