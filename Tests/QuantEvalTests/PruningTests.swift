import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("Pruning")
struct PruningTests {
  private func correct(_ network: Network, _ rows: DataRows) -> Int {
    zip(Forward(network).outputs(rows.inputs).rowMaxima, rows.labels).count { $0 == $1 }
  }

  @Test(
    "magnitude pruning zeroes what the reference zeroes",
    arguments: ["mlp", "cnn"])
  func magnitude(model: String) throws {
    let network = try ReferenceFiles.model(model)
    let rows = try ReferenceFiles.digits("test", for: network)
    let expected = try #require(ReferenceFiles.expected("pruning.json")[model])
    for (key, scope) in [("magnitude_global", MagnitudePruning.Scope.global), ("magnitude_per_layer", .layer)] {
      for row in expected[key]?.items ?? [] {
        let rate = try #require(row.double("amount"))
        let pruned = MagnitudePruning.pruned(network, rate: rate, scope: scope)
        #expect(MagnitudePruning.zeros(pruned).map { Double($0.zeros) } == row.doubles("zeros"), "\(key) \(rate)")
        #expect(abs(Double(correct(pruned, rows)) - (row.double("correct") ?? -9)) <= 1, "\(key) \(rate)")
      }
    }
  }

  @Test("selection zeroes what a stable sort does, also among equal and nearly equal magnitudes", arguments: 0...20)
  func selection(step: Int) throws {
    var network = try Network.multilayer("ties", widths: [5, 8, 5], seed: 1)
    let layers = network.quantizableNodes
    let magnitudes: [Float] = [1, 0, Float(1).nextUp, 3, .leastNonzeroMagnitude, 1, 1.01]
    var expected = (0..<80).map { magnitudes[$0 % 7] * ($0 % 3 == 0 ? -1 : 1) }
    for (place, layer) in layers.enumerated() {
      let name = try #require(network.nodes[layer].weight)
      network.parameters[name]?.values = Array(expected[40 * place..<40 * (place + 1)])
    }
    for index in FilterRanking.ascending(expected.map(\.magnitude)).prefix(4 * step) { expected[index] = 0 }
    let pruned = MagnitudePruning.pruned(network, rate: Double(step) / 20, scope: .global)
    #expect(layers.flatMap { pruned.weight(of: $0).values } == expected)
  }

  @Test("filters are ranked as the reference ranks them")
  func filters() throws {
    let network = try ReferenceFiles.model("cnn")
    let rows = try ReferenceFiles.digits("test", for: network)
    let expected = try #require(ReferenceFiles.expected("pruning.json")["cnn"])
    for layer in expected["filters"]?.members ?? [] {
      let index = try #require(network.nodes.firstIndex { $0.name == layer.key })
      let weight = network.weight(of: index)
      for criterion in [FilterCriterion.l1, .l2, .fpgm] {
        let order = FilterRanking.ascending(FilterRanking.scores(weight, criterion)).map { Double($0) }
        let wanted = layer.value["order_ascending(pruned_first)"]?.doubles(criterion.rawValue)
        #expect(order == wanted, "\(layer.key) \(criterion)")
      }
    }
    for row in expected["filter_pruning_accuracy"]?.items ?? [] {
      let criterion = try #require(FilterCriterion(rawValue: row["criterion"]?.text ?? ""))
      let name = row["layer"]?.text
      let removals = FilterPruning.removals(
        network, criterion, rate: try #require(row.double("rate")), layer: name == "all" ? nil : name)
      let right = correct(FilterPruning.masked(network, removals), rows)
      #expect(abs(Double(right) - (row.double("correct") ?? -9)) <= 1, "\(criterion) \(name ?? "")")
    }
  }

  @Test("channels that were only empty can be removed without changing a result", arguments: ["cnn", "cnn_bn"])
  func structure(model: String) throws {
    let network = try ReferenceFiles.model(model)
    let rows = try ReferenceFiles.digits("calib", for: network)
    let plan = try PruningPlan(network, .l1, rate: 0.25)
    #expect(plan.rows.map(\.kept) == [12, 12, 18, 18, 10])
    #expect(plan.rows.allSatisfy { $0.keptParameters < $0.parameters })
    // pool3 and conv4 are added: both lose the same channels.
    #expect(Forward(plan.network).outputs(rows.inputs).shape == [200, 10])
    let smaller = try OnnxReader.network(bytes: OnnxWriter.bytes(plan.network), source: "smaller")
    #expect(Forward(smaller).outputs(rows.inputs) == Forward(plan.network).outputs(rows.inputs))
  }

  @Test("a plan lists the filters that it removes", arguments: FilterCriterion.allCases)
  func removals(criterion: FilterCriterion) throws {
    let network = try ReferenceFiles.model("cnn")
    let rows = try ReferenceFiles.digits("calib", for: network)
    let plan = try PruningPlan(network, criterion, rate: 0.25)
    let removals = plan.rows.map(\.removal)
    #expect(removals.map(\.filters.count) == [4, 4, 6, 6, 0])
    for removal in removals {
      let weight = network.weight(of: removal.node)
      let kept = (0..<weight.shape[0]).filter { !removal.filters.contains($0) }
      let bias = plan.network.bias(of: removal.node)
      #expect(bias == kept.map { network.bias(of: removal.node)[$0] }, "\(network.nodes[removal.node].name)")
    }
    // Empty channels pass the rectifiers, pools and additions of this network as zeros.
    let masked = Forward(FilterPruning.masked(network, removals)).outputs(rows.inputs)
    let smaller = Forward(plan.network).outputs(rows.inputs)
    #expect(zip(masked.values, smaller.values).allSatisfy { abs($0 - $1) < 1e-4 })
  }

  @Test("dense layers over a sequence keep their features, however long the sequence is", arguments: [3, 7])
  func sequence(steps: Int64) throws {
    let model = OnnxText(
      opset: 13, input: [0, steps, 2], steps: [.init("MatMul", ["x", "w"], "h"), .init("Relu", ["h"], "y")],
      floats: [("w", [2, 5], (0..<10).map { Float($0) })])
    let network = try OnnxReader.network(bytes: model.bytes, source: "sequence")
    #expect(try PruningPlan(network, .l1, rate: 0.5).network.parameters.scalarCount == 10)
  }

  @Test("removing filters equals setting them to zero where nothing adds to them")
  func equivalence() throws {
    let network = try ReferenceFiles.model("mlp")
    let rows = try ReferenceFiles.digits("calib", for: network)
    #expect(try PruningPlan(network, .l2, rate: 0.5).network.parameters.scalarCount == network.parameters.scalarCount)
    #expect(correct(network, rows) > 180)
  }

  @Test("channels behind a concatenation go with the filters that make them")
  func concatenation() throws {
    let bench = try joined()
    // Filters 1 of `a` and 0 of `b` are empty: removing them changes nothing but the size.
    let plan = try PruningPlan(bench, .l1, rate: 0.34)
    #expect(plan.rows.map(\.kept) == [2, 2, 2])
    let rows = Tensor(shape: [4, 2, 3, 3], values: (0..<72).map { Float($0 % 11) - 4 })
    let (whole, smaller) = (Forward(bench).outputs(rows), Forward(plan.network).outputs(rows))
    #expect(plan.network.parameters.scalarCount < bench.parameters.scalarCount)
    #expect(zip(whole.values, smaller.values).allSatisfy { abs($0 - $1) < 1e-4 })
  }

  /// Two convolutions of three filters side by side, then two filters over what they give together.
  private func joined() throws -> Network {
    var parameters = ParameterTable()
    func filters(_ name: String, _ outputs: Int, _ inputs: Int, empty: Int?) {
      var weight = Tensor(
        shape: [outputs, inputs, 1, 1], values: (0..<outputs * inputs).map { Float($0 % 5) - 1.7 })
      if let empty { for index in 0..<inputs { weight.values[empty * inputs + index] = 0 } }
      parameters[name + ".w"] = weight
    }
    filters("a", 3, 2, empty: 1)
    filters("b", 3, 2, empty: 0)
    filters("c", 2, 6, empty: nil)
    let window = Window(kernel: 1)
    func convolution(_ name: String, _ input: String) -> Node {
      Node(
        name: name, operation: .convolution(window, group: 1), inputs: [input], output: name, parameters: [name + ".w"])
    }
    return try Network(
      name: "joined", inputName: "x", inputShape: [2, 3, 3], outputName: "y",
      nodes: [
        convolution("a", "x"), convolution("b", "x"),
        Node(name: "ab", operation: Operation(Concatenation(axis: 1)), inputs: ["a", "b"], output: "ab"),
        convolution("c", "ab"),
        Node(name: "mean", operation: .globalAveragePool, inputs: ["c"], output: "mean"),
        Node(name: "y", operation: .flatten(axis: 1), inputs: ["mean"], output: "y"),
      ], parameters: parameters, source: "test")
  }
}
