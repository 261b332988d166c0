import QuantEval
import Reporting
import TextFormats

/// `simrun quant prune MODEL`: what goes when weights or filters go.
enum QuantPruneVerb {
  private static let methods = ["magnitude", "l0"] + FilterCriterion.allCases.map(\.rawValue)

  static let verb = Verb(
    "prune", "Prune weights or filters and report the accuracy loss.",
    discussion: """
      magnitude sets the smallest weights to zero, one row per layer: layer, sparsity, accuracy, zeros. The others \
      rank the filters of every convolution, smallest score first, and set the first int(rate x filters) of each with \
      their biases to zero, one row per filter: layer, sparsity, accuracy, filter. The accuracy is that of the \
      network with all of it applied; it stays empty without labels. With --data standard error reports how close the \
      outputs stay.

      With --max-drop magnitude searches the largest share whose accuracy stays within that drop instead of taking \
      --rate; --fine-tune trains what is left for some epochs and keeps the zeros. l0 trains a gate on every input of \
      every dense layer with the penalty --lambda and removes what its closed gates read: layer, sparsity, accuracy, \
      zeros.

      --apply writes the network that is scored: filter pruning also removes dependent channels (residual additions, \
      depthwise convolutions, concatenations) and prints the plan on standard error; l0 removes unused neurons. \
      Training needs --train-rows or --train; without them it uses four fifths of the rows, and the others are scored. \
      Fine-tuning keeps the epoch that does best on the scored rows, or the untrained model if none does better.
      """,
    operands: [QuantData.model],
    options: QuantData.options + [
      .choice("method", methods, standard: "magnitude", "What is pruned, and by which score."),
      .value("rate", "R,...", standard: "0.5", "Shares to prune, from 0 to 1."),
      .choice(
        "scope", MagnitudePruning.Scope.allCases.map(\.rawValue), standard: "global",
        "magnitude: smallest of all layers together, or of each."),
      .value("layer", "NAME", "Filters of this convolution only."),
      .value(
        "max-drop", "D", "magnitude: search the largest share that costs at most this accuracy, for example 0.01."),
      .value("fine-tune", "N", standard: "0", "Fine-tuning epochs after pruning."),
      .value(
        "learning-rate", "R", "Adam learning rate of the weights; by default chosen for the model by a trial step."),
      .value("lambda", "L", standard: "0.5", "l0: penalty for an open gate."),
      .value("epochs", "N", standard: "60", "l0: training epochs."),
      .value("seed", "S", standard: "1", "Order of the rows in training, and gates."),
      .value("train-rows", "VALUE", "Rows of the CSV to train with, by their value in the column 'split'."),
      .value("train", "X", completion: .file, "Rows to train with."),
      .value("train-labels", "Y", completion: .file, "Their labels."),
      .value("apply", "OUT", completion: .file, "Write the smaller network (filters) or the sparse one (magnitude)."),
      ForceOption.file,
      QuantData.outputKindOption, OutputFormat.option,
    ],
    examples: [
      Example("simrun quant prune cnn.onnx --method fpgm --rate 0.25", "Which filters are nearest to the median.")
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    try refuseIgnored(invocation)
    QuantData.endAtOnce()
    let network = try QuantData.network(invocation, isWritten: invocation.isGiven("apply"))
    let rows = try PruningRows(invocation, network)
    let rates = try invocation.numbers("rate", in: 0...1)
    guard rates.count == 1 || !invocation.isGiven("apply") else {
      throw invocation.error("apply", "writes one network, \(rates.count) rates are given")
    }
    if invocation.text("method") == "l0" { return try gates(network, rows, invocation) }
    guard let criterion = invocation.text("method").flatMap(FilterCriterion.init(rawValue:)) else {
      return try magnitude(network, rows, rates, invocation)
    }
    if let layer = invocation.text("layer"), !network.nodes.contains(where: { $0.name == layer }) {
      throw invocation.error(
        "layer", "there is no layer '\(layer)'",
        suggestion: NameSuggestion.phrase(for: layer, in: network.nodes.map(\.name)))
    }
    if !network.nodes.contains(where: \.operation.isConvolution) {
      complain("simrun: the model has no convolution, so no filter is pruned; --method magnitude prunes weights")
    }
    let tune = try tuning(network, rows, invocation)
    let judge = try PruningJudge(network, rows.scored, invocation)
    var table = Table(["layer", "sparsity", "accuracy", "filter"], text: ["layer"])
    for rate in rates {
      let (removals, pruned): ([FilterPruning.Removal], Network)
      if let path = invocation.text("apply") {
        let plan = try PruningPlan(network, criterion, rate: rate)
        tell(plan)
        (removals, pruned) = (plan.rows.map(\.removal), try tune(plan.network))
        try QuantData.write(pruned, OnnxWriter.bytes(pruned), to: path)
      } else {
        removals = FilterPruning.removals(network, criterion, rate: rate, layer: invocation.text("layer"))
        pruned = try tune(FilterPruning.masked(network, removals))
      }
      let accuracy = judge.accuracy(pruned, "\(rate) of all filters")
      for removal in removals {
        let node = network.nodes[removal.node].name
        let sparsity = Double(removal.filters.count) / Double(network.weight(of: removal.node).shape[0])
        for filter in removal.filters {
          table.append([.text(node), .number(sparsity), accuracy, .integer(Int64(filter))])
        }
      }
    }
    try OutputFormat.show(table, invocation)
    return .success
  }

  private static func refuseIgnored(_ invocation: Invocation) throws {
    let method = invocation.text("method") ?? ""
    let (isMagnitude, isGates) = (method == "magnitude", method == "l0")
    let trains = isGates || invocation.isGiven("fine-tune")
    try QuantData.refuse(invocation, ["output-kind"], unless: invocation.isGiven("data"), "without --data")
    try QuantData.refuse(invocation, ["scope", "max-drop"], unless: isMagnitude, "with --method \(method)")
    try QuantData.refuse(invocation, ["lambda", "epochs"], unless: isGates, "with --method \(method)")
    try QuantData.refuse(invocation, ["layer"], unless: !isMagnitude && !isGates, "with --method \(method)")
    try QuantData.refuse(invocation, ["layer"], unless: !invocation.isGiven("apply"), "with --apply")
    try QuantData.refuse(invocation, ["rate", "fine-tune"], unless: !isGates, "with --method l0")
    try QuantData.refuse(invocation, ["rate"], unless: !invocation.isGiven("max-drop"), "with --max-drop")
    try QuantData.refuse(
      invocation, ["train-rows", "train", "train-labels", "seed", "learning-rate"], unless: trains,
      "without --fine-tune")
  }

  private static func tell(_ plan: PruningPlan) {
    for row in plan.rows where row.parameters != row.keptParameters {
      complain(
        "\(row.layer): \(row.channels) -> \(row.kept) channels, \(row.parameters) -> \(row.keptParameters) parameters")
    }
  }

  private static func magnitude(
    _ network: Network, _ all: PruningRows, _ rates: [Double], _ invocation: Invocation
  ) throws -> ExitStatus {
    let rows = all.scored
    let scope = invocation.text("scope").flatMap(MagnitudePruning.Scope.init(rawValue:)) ?? .global
    var table = Table(["layer", "sparsity", "accuracy", "zeros"], text: ["layer"])
    let tune = try tuning(network, all, invocation)
    var candidates: [(what: String, network: Network)] = []
    if let drop = try invocation.number("max-drop", in: 0...1) {
      guard let rows, !rows.labels.isEmpty else { throw invocation.error("max-drop", "needs --data with labels") }
      let whole = correct(network, rows)
      let least = Int((Double(whole) - drop * Double(rows.count)).rounded(.up))
      let found = try MagnitudePruning.search(network, scope: scope, rows: rows, atLeast: least, tune: tune)
      complain(
        "simrun: weights up to \(found.threshold) are pruned, \(found.rate) of all: \(found.correct) of "
          + "\(rows.count) correct, \(whole) before")
      candidates = [("\(found.rate) of all weights", found.network)]
    } else {
      candidates = try rates.map {
        ("\($0) of all weights", try tune(MagnitudePruning.pruned(network, rate: $0, scope: scope)))
      }
    }
    let judge = try PruningJudge(network, rows, invocation)
    for (what, pruned) in candidates {
      let accuracy = judge.accuracy(pruned, what)
      if scope == .global { warnOfEmptiedLayers(pruned, what) }
      for row in MagnitudePruning.zeros(pruned) {
        table.append([
          .text(network.nodes[row.layer].name), .number(Double(row.zeros) / Double(max(1, row.count))), accuracy,
          .integer(Int64(row.zeros)),
        ])
      }
      if let path = invocation.text("apply") { try QuantData.write(pruned, OnnxWriter.bytes(pruned), to: path) }
    }
    try OutputFormat.show(table, invocation)
    return .success
  }

  private static func warnOfEmptiedLayers(_ pruned: Network, _ what: String) {
    let layers = MagnitudePruning.nearlyEmptyLayers(pruned).map {
      "\(pruned.nodes[$0.layer].name) (\(DisplayNumber.percent($0.sparsity, decimals: 1)) zeros)"
    }
    guard !layers.isEmpty else { return }
    complain(
      "warning: pruning \(what) globally nearly empties \(layers.joined(separator: ", ")); "
        + "--scope layer prunes the same share of every layer")
  }

  /// Fine-tuning that leaves zeros alone; nothing where no passes are asked for.
  private static func tuning(
    _ original: Network, _ rows: PruningRows, _ invocation: Invocation
  ) throws -> (Network) throws -> Network {
    let epochs = Int(try invocation.integer("fine-tune", in: 0...100_000) ?? 0)
    let seed = UInt64(try invocation.integer("seed", in: 0...Int64.max) ?? 1)
    try QuantData.refuse(invocation, ["learning-rate"], unless: epochs > 0, "with --fine-tune 0")
    guard epochs > 0 else { return { $0 } }
    guard let train = rows.train, let scored = rows.scored else {
      throw invocation.error("data", "fine-tuning needs at least 10 rows, or other rows in --train or --train-rows")
    }
    if train.labels.isEmpty { complain("simrun: no labels: the unpruned model's outputs are the training targets") }
    var tuning = try FineTuning(original: original, train: train, heldBack: scored, epochs: epochs, seed: seed)
    tuning.rate = try invocation.number("learning-rate", in: 0...10).map { Float($0) }
    return { pruned in
      let result = tuning.tuned(pruned)
      let subject = "fine-tuning (learning rate \(DisplayNumber.significant(Double(result.rate), digits: 2)))"
      complain(
        result.epoch == 0
          ? "warning: \(subject) was worse or no better on the held-back rows; the untrained model is kept"
          : "simrun: \(subject) kept epoch \(result.epoch) of \(epochs), the best on the held-back rows")
      return result.network
    }
  }

  private static func gates(_ network: Network, _ rows: PruningRows, _ invocation: Invocation) throws -> ExitStatus {
    var settings = GateTraining.Settings()
    settings.lambda = try invocation.number("lambda", in: 0...1_000) ?? 0.5
    settings.epochs = Int(try invocation.integer("epochs", in: 1...100_000) ?? 60)
    settings.seed = UInt64(try invocation.integer("seed", in: 0...Int64.max) ?? 1)
    settings.choosesRate = !invocation.isGiven("learning-rate")
    if let rate = try invocation.number("learning-rate", in: 0...10) { settings.rate = Float(rate) }
    let trained = try GateTraining(network, rows: rows.training(invocation), settings: settings)
    if let scored = rows.scored {
      let before = correct(network, scored)
      let after = correct(trained.network, scored)
      if after < before {
        complain(
          "warning: the trained model is worse on the held-back rows: \(after) of \(scored.count) correct, "
            + "\(before) before; a smaller --lambda prunes less")
      }
    }
    var table = Table(["layer", "sparsity", "accuracy", "zeros"], text: ["layer"])
    let accuracy = try PruningJudge(network, rows.scored, invocation).accuracy(
      trained.network, "what closed gates read")
    let layers = network.quantizableNodes.filter { network.nodes[$0].operation.isDense }
    for (layer, open) in zip(layers, trained.openGates) {
      let gates = network.weight(of: layer).shape[1]
      table.append([
        .text(network.nodes[layer].name), .number(Double(gates - open) / Double(gates)), accuracy,
        .integer(Int64(gates - open)),
      ])
    }
    if let path = invocation.text("apply") {
      let plan = try PruningPlan(removingUnreadFrom: trained.network)
      tell(plan)
      try QuantData.write(plan.network, OnnxWriter.bytes(plan.network), to: path)
    }
    try OutputFormat.show(table, invocation)
    return .success
  }

  private static func correct(_ network: Network, _ rows: DataRows) -> Int {
    zip(Forward(network).outputs(rows.inputs).rowMaxima, rows.labels).count { $0 == $1 }
  }
}
