import Glibc
import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("Networks as they come")
struct ModelReadingTests {
  typealias Step = OnnxText.Step

  @Test("operators that are missing are listed whole, with how often they occur")
  func missingOperators() {
    let model = OnnxText(
      opset: 13, input: [0, 3],
      steps: [Step("Foo", ["x"], "a"), Step("Bar", ["a"], "b"), Step("Foo", ["b"], "c"), Step("Relu", ["c"], "y")])
    let error = #expect(throws: InputError.self) { try model.output() }
    #expect(error?.description.contains("Foo (2 times), Bar (1 times)") == true, "\(String(describing: error))")
  }

  @Test("free extents come from the user or the data, and are asked for otherwise")
  func freeExtents() throws {
    let model = OnnxText(opset: 13, input: [0, 2, -1, -2], steps: [Step("GlobalAveragePool", ["x"], "y")])
    let error = #expect(throws: InputError.self) { try model.output(Tensor(shape: [1, 2, 3, 4])) }
    #expect(error?.description.contains("axis 2 ('M1') of 'x', axis 3") == true, "\(String(describing: error))")
    #expect(error?.description.contains("--shape Nx2x") == true)
    var said = ModelSettings()
    said.shapes[""] = [nil, 2, 3, 4]
    #expect(try model.output(Tensor(shape: [5, 2, 3, 4]), settings: said).shape == [5, 2, 1, 1])
    var data = ModelSettings()
    data.dataShapes = ["": [9, 2, 3, 4]]
    #expect(try model.output(Tensor(shape: [1, 2, 3, 4]), settings: data).shape == [1, 2, 1, 1])
    said.shapes[""] = [nil, 3, 3, 4]
    #expect(throws: InputError.self) { try model.output(Tensor(shape: [1, 3, 3, 4]), settings: said) }
  }

  @Test("extents that a model leaves free are free in what is written of it, pruned or not")
  func writtenExtents() throws {
    let model = OnnxText(
      opset: 13, input: [0, -1, 2], steps: [Step("MatMul", ["x", "w"], "h"), Step("Relu", ["h"], "y")],
      floats: [("w", [2, 5], (0..<10).map { Float($0) - 4 })])
    var settings = ModelSettings()
    settings.dataShapes = ["": [9, 7, 2]]
    let network = try OnnxReader.network(bytes: model.bytes, source: "model", settings: settings)
    #expect(network.freeExtents.fixed.isEmpty)
    for network in [network, try PruningPlan(network, .l1, rate: 0.5).network] {
      let written = OnnxWriter.bytes(network)
      let graph = try #require(try OnnxModel(written, source: "written").graph)
      #expect(graph.inputs.map(\.symbols) == [["N", "M1", nil]])
      #expect(graph.inputs.map(\.extents) == [[nil, nil, 2]])
      #expect(graph.outputs.map(\.symbols) == [["N", "M1", nil]])
      let x = Tensor(shape: [2, 3, 2], values: (0..<12).map { Float($0) })
      settings.dataShapes = ["": x.shape]
      let again = try OnnxReader.network(bytes: written, source: "written", settings: settings)
      #expect(try Forward(again).run(x) == model.output(x, settings: settings))
    }
  }

  @Test("an extent that the weights depend on is written as it was read, and named")
  func dependentExtents() throws {
    let model = OnnxText(
      opset: 13, input: [0, 2, -1, -2],
      steps: [
        Step("ReduceMean", ["x"], "m", [("axes", .integers([3])), ("keepdims", .integer(0))]),
        Step("Flatten", ["m"], "f"), Step("MatMul", ["f", "w"], "y"),
      ], floats: [("w", [6, 1], [1, 2, 3, 4, 5, 6])])
    var settings = ModelSettings()
    settings.shapes[""] = [nil, 2, 3, 4]
    let network = try OnnxReader.network(bytes: model.bytes, source: "model", settings: settings)
    #expect(network.freeExtents.fixed.map(\.name) == ["M1"])
    #expect(network.freeExtents.fixed.map(\.value) == [3])
    let graph = try #require(try OnnxModel(OnnxWriter.bytes(network), source: "written").graph)
    #expect(graph.inputs.map(\.extents) == [[nil, 2, 3, nil]])
  }

  @Test("shapes and tables of positions follow the length of a text in what is written, as far as the table reaches")
  func followingConstants() throws {
    var model = OnnxText(
      opset: 17, input: [0, -1],
      steps: [
        Step("Shape", ["x"], "length", [("start", .integer(1))]),
        Step("Slice", ["table", "zero", "length", "zero"], "positions"), Step("Add", ["x", "positions"], "sum"),
        Step("Concat", ["rest", "length", "one"], "target", [("axis", .integer(0))]),
        Step("Reshape", ["sum", "target"], "column"), Step("MatMul", ["column", "w"], "y"),
      ])
    model.integers = [("zero", [0]), ("one", [1]), ("rest", [-1])]
    model.floats = [("table", [8], (0..<8).map { 10 * Float($0) }), ("w", [1, 2], [1, -1])]
    func settings(_ length: Int) -> ModelSettings {
      var settings = ModelSettings()
      settings.dataShapes = ["": [9, length]]
      return settings
    }
    var network = try OnnxReader.network(bytes: model.bytes, source: "model", settings: settings(3))
    #expect(network.freeExtents.fixed.isEmpty)
    let written = OnnxWriter.bytes(network)
    let graph = try #require(try OnnxModel(written, source: "written").graph)
    #expect((graph.inputs + graph.outputs).map(\.extents) == [[nil, nil], [nil, nil, 2]])
    for length in [2, 5] {
      let x = Tensor(shape: [2, length], values: (0..<2 * length).map { Float($0) })
      let again = try OnnxReader.network(bytes: written, source: "written", settings: settings(length))
      #expect(try Forward(again).run(x) == model.output(x, settings: settings(length)))
    }
    #expect(throws: InputError.self) {
      try OnnxReader.network(bytes: written, source: "written", settings: settings(7))
    }
    // Of a table that was changed nothing is known beyond what was read.
    network.parameters["positions"]?.values[0] = 5
    let changed = try #require(try OnnxModel(OnnxWriter.bytes(network), source: "changed").graph)
    #expect(changed.inputs.map(\.extents) == [[nil, 3]])
  }

  @Test("free extents of several inputs come from the arrays of their names")
  func extentsOfSeveral() throws {
    var model = OnnxText(opset: 13, input: [0, -1], steps: [Step("Add", ["x", "mask"], "y")])
    model.otherInputs = [("mask", [0, -1], 7)]
    var settings = ModelSettings()
    settings.dataShapes = ["x": [9, 5], "mask": [9, 5], "labels": [9]]
    let network = try OnnxReader.network(bytes: model.bytes, source: "model", settings: settings)
    #expect(network.inputs.map(\.rowShape) == [[5], [5]])
    settings.dataShapes["mask"] = nil
    for (settings, told) in [
      (settings, ["input 'mask'", "no array of this name", "a .npz with x, mask"]),
      (ModelSettings(), ["axis 1 ('M1') of 'mask'", "--shape x=Nx128,mask=Nx128"]),
    ] {
      let error = #expect(throws: InputError.self) { try model.output(Tensor(shape: [1, 10]), settings: settings) }
      for part in told { #expect(error?.description.contains(part) == true, "\(String(describing: error))") }
    }
  }

  @Test("what a text is filled up with is not scored, but written")
  func padding() throws {
    var model = OnnxText(
      opset: 13, input: [0, 2, 2],
      steps: [
        Step("Unsqueeze", ["attention_mask", "last"], "mask"), Step("Mul", ["mask", "zero"], "nothing"),
        Step("Add", ["x", "nothing"], "y"),
      ])
    model.otherInputs = [("attention_mask", [0, 2], 7)]
    model.integers = [("last", [2]), ("zero", [0])]
    let network = try OnnxReader.network(bytes: model.bytes, source: "padded")
    let rows = Tensor(shape: [2, 6], values: [1, 2, 3, 4, 1, 0, 5, 6, 7, 8, 1, 1])
    #expect(Forward(network).outputs(rows).values == [1, 2, 0, 0, 5, 6, 7, 8])
    #expect(Forward(network).results(rows)[0].tensor.values == [1, 2, 3, 4, 5, 6, 7, 8])
  }

  @Test("numbers of words that the model's table does not have are refused")
  func foreignWords() throws {
    var model = OnnxText(
      opset: 13, input: [0, 2], steps: [Step("Gather", ["table", "ids"], "w"), Step("Add", ["w", "x"], "y")])
    model.otherInputs = [("ids", [0, 2], 7)]
    model.floats = [("table", [5], [1, 2, 3, 4, 5])]
    let network = try OnnxReader.network(bytes: model.bytes, source: "words")
    func rows(_ ids: [Float]) throws -> DataRows {
      let arrays = [("x", Tensor(shape: [1, 2])), ("ids", Tensor(shape: [1, 2], values: ids))]
      return try DataRows(
        arrays.map { ($0.0, try NumpyArray(bytes: NumpyArray.file($0.1), source: $0.0)) }, for: network, source: "data")
    }
    #expect(try Forward(network).run(rows([4, 0]).inputs).values == [5, 1])
    let error = #expect(throws: InputError.self) { try rows([4, 5]) }
    #expect(error?.description.contains("there is a 5 in it") == true, "\(String(describing: error))")
  }

  @Test("several inputs are read from one row, several outputs are all there")
  func severalInputs() throws {
    var model = OnnxText(
      opset: 13, input: [0, 2],
      steps: [
        Step("Add", ["x", "state"], "sum"), Step("Cast", ["k"], "n", [("to", .integer(1))]),
        Step("Mul", ["sum", "n"], "y"),
      ])
    model.otherInputs = [("state", [2, 0, 2], 1), ("k", [1], 7)]
    model.outputs = ["y", "sum"]
    let network = try OnnxReader.network(bytes: model.bytes, source: "several")
    #expect(network.inputs.map(\.name) == ["x", "state", "k"])
    #expect(network.inputs.map(\.batchAxis) == [0, 1, nil])
    let arrays = [
      ("x", Tensor(shape: [3, 2], values: [1, 2, 3, 4, 5, 6])),
      ("state", Tensor(shape: [2, 3, 2], values: (0..<12).map { Float($0) * 10 })),
      ("k", Tensor(shape: [1], values: [2])),
    ]
    let rows = try DataRows(
      arrays.map { ($0.0, try NumpyArray(bytes: NumpyArray.file($0.1), source: $0.0)) }, for: network, source: "data")
    let results = Forward(network).results(rows.inputs)
    #expect(results.map(\.name) == ["y", "sum"])
    #expect(results[1].tensor.shape == [2, 3, 2])
    #expect(results[1].tensor.values == [1, 12, 23, 34, 45, 56, 61, 72, 83, 94, 105, 116])
    #expect(results[0].tensor.values == results[1].tensor.values.map { 2 * $0 })
    let again = try OnnxReader.network(bytes: OnnxWriter.bytes(network), source: "again")
    #expect(Forward(again).results(rows.inputs).map(\.tensor) == results.map(\.tensor))
    #expect(throws: InputError.self) { try DataRows([], for: network, source: "data") }
  }

  @Test("weights may lie beside the model; a file that is cut off or missing is named with its tensor")
  func externalData() throws {
    let folder = "/tmp/simrun-external-\(getpid())/"
    mkdir(folder, 0o755)
    defer { for name in ["weights", "m.onnx"] { unlink(folder + name) }; rmdir(folder) }
    func model(_ location: String) -> [UInt8] {
      var model = WireWriter()
      model.message(7) { graph in
        graph.message(1) { node in
          node.text(1, "x")
          node.text(1, "w")
          node.text(2, "y")
          node.text(4, "Add")
        }
        graph.message(5) { tensor in
          tensor.integer(1, 3)
          tensor.integer(2, 1)
          tensor.text(8, "w")
          for (key, value) in [("location", location), ("offset", "4"), ("length", "12")] {
            tensor.message(13) { entry in
              entry.text(1, key)
              entry.text(2, value)
            }
          }
          tensor.integer(14, 1)
        }
        graph.message(11) { value in
          value.text(1, "x")
          value.message(2) { type in
            type.message(1) { tensor in
              tensor.integer(1, 1)
              tensor.message(2) { shape in
                shape.message(1) { $0.text(2, "N") }
                shape.message(1) { $0.integer(1, 3) }
              }
            }
          }
        }
        graph.message(12) { $0.text(1, "y") }
      }
      model.message(8) { $0.integer(2, 18) }
      return model.bytes
    }
    func write(_ floats: [Float]) throws {
      let file = try #require(fopen(folder + "weights", "w"))
      fwrite(floats, 4, floats.count, file)
      fclose(file)
    }
    try write([9, 1, 2, 3])
    let network = try OnnxReader.network(bytes: model("weights"), source: folder + "m.onnx")
    #expect(Forward(network).run(Tensor(shape: [1, 3])).values == [1, 2, 3])
    try write([9, 1, 2])
    for (location, message) in [
      ("weights", "which has only 12"), ("none", "should be in"), ("../weights", "outside the model's folder"),
    ] {
      let error = #expect(throws: InputError.self) {
        try OnnxReader.network(bytes: model(location), source: folder + "m.onnx")
      }
      #expect(
        error?.description.contains("tensor 'w'") == true && error?.description.contains(message) == true,
        "\(String(describing: error))")
    }
  }

  @Test("images with the channels last are not taken for others, and can be turned")
  func layout() throws {
    let x = Tensor(shape: [1, 2, 4, 3], values: (0..<24).map { Float($0) })
    let array = try NumpyArray(bytes: NumpyArray.file(x), source: "x.npy")
    let error = #expect(throws: InputError.self) { try DataRows(array, rowShape: [3, 2, 4], source: "x.npy") }
    #expect(error?.description.contains("--layout channels-last") == true)
    let turned = try DataRows(array, rowShape: [3, 2, 4], layout: .channelsLast, source: "x.npy").inputs
    #expect(turned.shape == [1, 3, 2, 4])
    #expect(turned.values.prefix(4) == [0, 3, 6, 9])
  }
}
