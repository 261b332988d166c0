import CommandSupport
import QuantEval
import Reporting
import TextFormats

/// `simrun quant prune MODEL`: what goes when weights or filters go.
enum QuantPruneVerb {
  private static let methods = ["magnitude", "l0"] + FilterCriterion.allCases.map(\.rawValue)

  static let verb = Verb(
    "prune", "Prune weights or filters and report the accuracy loss.",
    discussion: """
      A terminal gets the loss and the most pruned layers; of several rates, it names the largest that loses at most \
      0.01, as quant eval measures it. A pipe or another --format gets the following tables.

      magnitude sets the smallest weights to zero, one row per layer: layer, sparsity, accuracy, zeros. The others \
      rank the filters of every convolution, smallest score first, and set the first int(rate x filters) of each with \
      their biases to zero, one row per filter: layer, sparsity, accuracy, filter. The accuracy is that of the \
      network with all of it applied; it stays empty without labels. With --data standard error reports how close the \
      outputs stay.

      With --max-drop magnitude searches the largest share whose loss stays within that drop instead of taking \
      --rate; --fine-tune trains what is left for some epochs and keeps the zeros. l0 trains a gate on every input of \
      every dense layer with the penalty --lambda and removes what its closed gates read: layer, sparsity, accuracy, \
      zeros.

      --apply writes the network that is scored: filter pruning also removes dependent channels (residual additions, \
      depthwise convolutions, concatenations) and prints the plan on standard error; l0 removes unused neurons. \
      Training needs --train-rows or --train; without them it uses four fifths of the rows, and the others are scored. \
      Fine-tuning sets a fifth of the training rows aside for validation, and keeps the epoch that does best on them, or \
      the untrained model if none does better.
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
        "max-drop", "D", "magnitude: search the largest share with at most this loss, as in quant eval."),
      .value("fine-tune", "N", standard: "0", "Fine-tuning epochs after pruning."),
      .value(
        "learning-rate", "R", "Adam learning rate of the weights; by default chosen for the model by a trial step."),
      .value("lambda", "L", standard: "0.5", "l0: penalty for an open gate."),
      .value("epochs", "N", standard: "60", "l0: training epochs."),
      .value("seed", "S", standard: "1", "Seed of the validation rows, the row order and the gates."),
      .value("train-rows", "VALUE", "Rows of the CSV to train with, by their value in the column 'split'."),
      .value("train", "X", completion: .file, "Rows to train with."),
      .value("train-labels", "Y", completion: .file, "Their labels."),
      .value("apply", "OUT", completion: .file, "Write the smaller network (filters) or the sparse one (magnitude)."),
      ForceOption.file,
      QuantData.outputKindOption, TerminalSummary.formatOption,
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
    try QuantData.checkOutput(invocation.text("apply"))
    try announceTime(network, rows, rates: rates.count, invocation)
    let judge = try PruningJudge(network, rows.scored, invocation)
    if invocation.text("method") == "l0" { return try gates(network, rows, judge, invocation) }
    guard let criterion = invocation.text("method").flatMap(FilterCriterion.init(rawValue:)) else {
      return try magnitude(network, rows, rates, judge, invocation)
    }
    if let layer = invocation.text("layer"), !network.nodes.contains(where: { $0.name == layer }) {
      throw invocation.error(
        "layer", "there is no layer '\(layer)'",
        suggestion: NameSuggestion.phrase(for: layer, in: network.nodes.map(\.name)))
    }
    if !network.nodes.contains(where: \.operation.isConvolution) {
      complain("simrun: the model has no convolution, so no filter is pruned; --method magnitude prunes weights")
    }
    let tune = try tuning(network, rows, judge, invocation)
    var table = Table(["layer", "sparsity", "accuracy", "filter"], text: ["layer"])
    for rate in rates {
      let (removals, pruned): ([FilterPruning.Removal], Network)
      if let path = invocation.text("apply") {
        let plan = try PruningPlan(network, criterion, rate: rate)
        tell(plan, judge)
        (removals, pruned) = (plan.rows.map(\.removal), try tune(plan.network))
        try judge.write(pruned, to: path)
      } else {
        removals = FilterPruning.removals(network, criterion, rate: rate, layer: invocation.text("layer"))
        pruned = try tune(FilterPruning.masked(network, removals))
      }
      let counts = removals.map { network.weight(of: $0.node).shape[0] }
      let layers = zip(removals, counts).map { (network.nodes[$0.node].name, Double($0.filters.count) / Double($1)) }
      let convolutions = removals.indices.filter { network.nodes[removals[$0].node].operation.isConvolution }
      let removed = convolutions.reduce(0) { $0 + removals[$1].filters.count }
      let share = Double(removed) / Double(max(1, convolutions.reduce(0) { $0 + counts[$1] }))
      let parts = "filters" + (invocation.text("layer").map { " of \($0)" } ?? "")
      let accuracy = judge.accuracy(pruned, rate: share, of: parts, layers: layers)
      for (removal, (node, sparsity)) in zip(removals, layers) {
        for filter in removal.filters {
          table.append([.text(node), .number(sparsity), accuracy, .integer(Int64(filter))])
        }
      }
    }
    try judge.show(table, invocation)
    return .success
  }

  /// The search of `--max-drop` tries 6 to 37 rates.
  private static let typicalSearchedRates = 20

  private static func announceTime(_ network: Network, _ rows: PruningRows, rates: Int, _ invocation: Invocation) throws
  {
    let scored = rows.scored?.count ?? 0
    let each = QuantTime.inferences(
      epochs: try epochs(invocation), trainingRows: rows.train?.count ?? 0, scoredRows: scored)
    let models = invocation.isGiven("max-drop") ? typicalSearchedRates : rates
    let ranking = invocation.text("method") == "magnitude" ? QuantTime.Fixed.rankingOneWeight : 0
    QuantTime.announce(
      "prune", network, inferences: Double(scored) + Double(models) * each, perWeight: Double(models) * ranking)
  }

  /// The epochs of gate training or of fine-tuning.
  private static func epochs(_ invocation: Invocation) throws -> Int {
    invocation.text("method") == "l0"
      ? Int(try invocation.integer("epochs", in: 1...100_000) ?? 60)
      : Int(try invocation.integer("fine-tune", in: 0...100_000) ?? 0)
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

  private static func tell(_ plan: PruningPlan, _ judge: PruningJudge) {
    for row in plan.rows where row.parameters != row.keptParameters {
      judge.note(
        "\(row.layer): \(row.channels) -> \(row.kept) channels, \(row.parameters) -> \(row.keptParameters) parameters")
    }
  }

  private static func magnitude(
    _ network: Network, _ all: PruningRows, _ rates: [Double], _ judge: PruningJudge, _ invocation: Invocation
  ) throws -> ExitStatus {
    let rows = all.scored
    let scope = invocation.text("scope").flatMap(MagnitudePruning.Scope.init(rawValue:)) ?? .global
    var table = Table(["layer", "sparsity", "accuracy", "zeros"], text: ["layer"])
    let tune = try tuning(network, all, judge, invocation)
    var candidates: [(rate: Double, network: Network)] = []
    if judge.summary.maxDrop != nil {
      guard let rows, let reference = judge.reference else { throw invocation.error("max-drop", "needs --data") }
      let found = try MagnitudePruning.search(
        network, scope: scope, rows: rows.inputs, reference: reference, tune: tune, accepts: judge.summary.limit.allows)
      let counts =
        rows.labels.isEmpty ? "" : ": \(found.correct) of \(rows.count) correct, \(reference.ownScore.correct) before"
      judge.note("simrun: weights up to \(found.threshold) are pruned, \(found.rate) of all" + counts)
      candidates = [(found.rate, found.network)]
    } else {
      candidates = try rates.map {
        ($0, try tune(MagnitudePruning.pruned(network, rate: $0, scope: scope)))
      }
    }
    for (rate, pruned) in candidates {
      let zeros = MagnitudePruning.zeros(pruned)
      let layers = zeros.map { (network.nodes[$0.layer].name, Double($0.zeros) / Double(max(1, $0.count))) }
      let accuracy = judge.accuracy(pruned, rate: rate, of: "weights", layers: layers)
      if scope == .global { warnOfEmptiedLayers(pruned, "\(DisplayNumber.percent(rate)) of the weights", judge) }
      for (row, (name, sparsity)) in zip(zeros, layers) {
        table.append([.text(name), .number(sparsity), accuracy, .integer(Int64(row.zeros))])
      }
      if let path = invocation.text("apply") { try judge.write(pruned, to: path, isSparse: true) }
    }
    try judge.show(table, invocation)
    return .success
  }

  private static func warnOfEmptiedLayers(_ pruned: Network, _ what: String, _ judge: PruningJudge) {
    let layers = MagnitudePruning.nearlyEmptyLayers(pruned).map {
      "\(pruned.nodes[$0.layer].name) (\(DisplayNumber.percent($0.sparsity, decimals: 1)) zeros)"
    }
    guard !layers.isEmpty else { return }
    judge.summary.warnings.add(
      "pruning \(what) globally nearly empties \(layers.joined(separator: ", ")); "
        + "--scope layer prunes the same share of every layer", about: what, kind: "emptied")
  }

  /// Fine-tuning that leaves zeros alone; nothing where no passes are asked for.
  private static func tuning(
    _ original: Network, _ rows: PruningRows, _ judge: PruningJudge, _ invocation: Invocation
  ) throws -> (Network) throws -> Network {
    let epochs = try epochs(invocation)
    let seed = UInt64(try invocation.integer("seed", in: 0...Int64.max) ?? 1)
    try QuantData.refuse(invocation, ["learning-rate"], unless: epochs > 0, "with --fine-tune 0")
    guard epochs > 0 else { return { $0 } }
    guard let train = rows.train else {
      throw invocation.error("data", "fine-tuning needs at least 10 rows, or other rows in --train or --train-rows")
    }
    if train.labels.isEmpty { complain("simrun: no labels: the unpruned model's outputs are the training targets") }
    var tuning = try FineTuning(
      original: original, rows: train, epochs: epochs, seed: seed, kind: judge.kind,
      limit: judge.summary.limit)
    tuning.rate = try invocation.number("learning-rate", in: 0...10).map { Float($0) }
    return { pruned in
      let result = tuning.tuned(pruned)
      // A search tunes dozens of networks that it does not keep.
      guard !invocation.isGiven("max-drop") else { return result.network }
      let subject = "fine-tuning (learning rate \(DisplayNumber.significant(Double(result.rate), digits: 2)))"
      if result.epoch == 0 {
        judge.summary.warnings.add(
          "\(subject) was worse or no better on the validation rows; the untrained model is kept", about: subject)
      } else {
        judge.note("simrun: \(subject) kept epoch \(result.epoch) of \(epochs), the best on the validation rows")
      }
      return result.network
    }
  }

  private static func gates(_ network: Network, _ rows: PruningRows, _ judge: PruningJudge, _ invocation: Invocation)
    throws -> ExitStatus
  {
    var settings = GateTraining.Settings()
    settings.lambda = try invocation.number("lambda", in: 0...1_000) ?? 0.5
    settings.epochs = try epochs(invocation)
    settings.seed = UInt64(try invocation.integer("seed", in: 0...Int64.max) ?? 1)
    settings.choosesRate = !invocation.isGiven("learning-rate")
    if let rate = try invocation.number("learning-rate", in: 0...10) { settings.rate = Float(rate) }
    let trained = try GateTraining(network, rows: rows.training(invocation), settings: settings)
    if let score = judge.score(trained.network), score.correct < score.originalCorrect {
      judge.summary.warnings.add(
        "the trained model is worse on the held-back rows: \(score.correct) of \(score.total) correct, "
          + "\(score.originalCorrect) before; a smaller --lambda prunes less")
    }
    var table = Table(["layer", "sparsity", "accuracy", "zeros"], text: ["layer"])
    let dense = network.quantizableNodes.filter { network.nodes[$0].operation.isDense }
    let gates = dense.map { network.weight(of: $0).shape[1] }
    let closed = zip(gates, trained.openGates).map { $0 - $1 }
    let layers = closed.indices.map { (network.nodes[dense[$0]].name, Double(closed[$0]) / Double(gates[$0])) }
    let share = Double(closed.reduce(0, +)) / Double(max(1, gates.reduce(0, +)))
    let accuracy = judge.accuracy(trained.network, rate: share, of: "inputs of dense layers", layers: layers)
    for (count, (name, sparsity)) in zip(closed, layers) {
      table.append([.text(name), .number(sparsity), accuracy, .integer(Int64(count))])
    }
    if let path = invocation.text("apply") {
      let plan = try PruningPlan(removingUnreadFrom: trained.network)
      tell(plan, judge)
      try judge.write(plan.network, to: path)
    }
    try judge.show(table, invocation)
    return .success
  }
}
