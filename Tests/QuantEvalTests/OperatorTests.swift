import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("Operators as their opsets define them")
struct OperatorTests {
  typealias Step = OnnxText.Step

  @Test("axes of a mean are an attribute before opset 18 and an input since")
  func reduceMean() throws {
    let old = OnnxText(
      opset: 13, input: [0, 2, 3],
      steps: [Step("ReduceMean", ["x"], "y", [("axes", .integers([-1])), ("keepdims", .integer(0))])])
    #expect(try old.output() == Tensor(shape: [1, 2], values: [2, 5]))
    var new = OnnxText(opset: 18, input: [0, 2, 3], steps: [Step("ReduceMean", ["x", "axes"], "y")])
    new.integers = [("axes", [2])]
    #expect(try new.output() == Tensor(shape: [1, 2, 1], values: [2, 5]))
    let all = OnnxText(opset: 18, input: [1, 2, 3], steps: [Step("ReduceMean", ["x"], "y")])
    #expect(try all.output() == Tensor(shape: [1, 1, 1], values: [3.5]))
    let none = OnnxText(
      opset: 18, input: [1, 2],
      steps: [Step("ReduceMean", ["x"], "m", [("noop_with_empty_axes", .integer(1))]), Step("Relu", ["m"], "y")])
    #expect(try none.output().values == [1, 2])
    let overRows = OnnxText(opset: 18, input: [0, 2, 3], steps: [Step("ReduceMean", ["x"], "y")])
    #expect(throws: InputError.self) { try overRows.output() }
  }

  @Test("softmax joins axes before opset 13 and takes the last one since")
  func softmax() throws {
    let old = try OnnxText(opset: 12, input: [0, 2, 2], steps: [Step("Softmax", ["x"], "y")]).output()
    let oldSum: Float = old.values.reduce(0, +)
    #expect(abs(oldSum - 1) < 1e-6)
    let new = try OnnxText(opset: 13, input: [0, 2, 2], steps: [Step("Softmax", ["x"], "y")]).output()
    let newSum: Float = new.values.reduce(0, +)
    #expect(abs(newSum - 2) < 1e-6)
  }

  @Test("squeeze and unsqueeze take their axes from where their opset has them", arguments: [11, 13] as [Int64])
  func squeeze(opset: Int64) throws {
    let isInput = opset >= 13
    func step(_ type: String, _ input: String, _ output: String, _ axis: Int64) -> Step {
      isInput ? Step(type, [input, "a\(axis)"], output) : Step(type, [input], output, [("axes", .integers([axis]))])
    }
    var model = OnnxText(
      opset: opset, input: [0, 1, 3], steps: [step("Squeeze", "x", "s", 1), step("Unsqueeze", "s", "y", 2)])
    if isInput { model.integers = [("a1", [1]), ("a2", [2])] }
    #expect(try model.output() == Tensor(shape: [1, 3, 1], values: [1, 2, 3]))
  }

  @Test("either limit of a clip may be missing")
  func clip() throws {
    var model = OnnxText(opset: 13, input: [0, 4], steps: [Step("Clip", ["x", "", "high"], "y")])
    model.floats = [("high", [], [2.5])]
    #expect(try model.output().values == [1, 2, 2.5, 2.5])
    model = OnnxText(opset: 13, input: [0, 4], steps: [Step("Clip", ["x", "low"], "y")])
    model.floats = [("low", [], [2.5])]
    #expect(try model.output().values == [2.5, 2.5, 3, 4])
  }

  @Test("a border may name its axes since opset 18")
  func pad() throws {
    var model = OnnxText(opset: 18, input: [0, 2, 2], steps: [Step("Pad", ["x", "pads", "value", "axes"], "y")])
    model.integers = [("pads", [1, 0]), ("axes", [-1])]
    model.floats = [("value", [], [9])]
    #expect(try model.output() == Tensor(shape: [1, 2, 3], values: [9, 1, 2, 9, 3, 4]))
  }

  @Test("two computed matrices can be multiplied, also by a Gemm")
  func products() throws {
    let transposed = Step("Transpose", ["x"], "t", [("perm", .integers([0, 2, 1]))])
    let product = OnnxText(opset: 13, input: [0, 2, 2], steps: [transposed, Step("MatMul", ["x", "t"], "y")])
    #expect(try product.output() == Tensor(shape: [1, 2, 2], values: [5, 11, 11, 25]))
    let gemm = OnnxText(
      opset: 13, input: [2, 2],
      steps: [Step("Relu", ["x"], "r"), Step("Gemm", ["x", "r", "x"], "y", [("transB", .integer(1))])])
    #expect(try gemm.output(rows: 2) == Tensor(shape: [2, 2], values: [6, 13, 14, 29]))
  }

  @Test("constants come in several forms")
  func constants() throws {
    for (attribute, wanted) in [
      (("value_float", OnnxText.Attribute.float(2)), [3, 4] as [Float]),
      (("value_floats", .floats([1, 2])), [2, 4]),
    ] {
      let model = OnnxText(
        opset: 13, input: [0, 2], steps: [Step("Constant", [], "c", [attribute]), Step("Add", ["x", "c"], "y")])
      #expect(try model.output().values == wanted)
    }
    let reshape = OnnxText(
      opset: 13, input: [0, 4],
      steps: [Step("Constant", [], "c", [("value_ints", .integers([0, 2, -1]))]), Step("Reshape", ["x", "c"], "y")])
    #expect(try reshape.output().shape == [1, 2, 2])
    let text = OnnxText(
      opset: 13, input: [0, 2],
      steps: [Step("Constant", [], "c", [("value_string", .text("no"))]), Step("Add", ["x", "c"], "y")])
    #expect(throws: InputError.self) { try text.output() }
  }

  @Test("a dropout passes its input on, but not in training mode")
  func dropout() throws {
    var model = OnnxText(
      opset: 13, input: [0, 2], steps: [Step("Dropout", ["x", "ratio", "mode"], "d"), Step("Relu", ["d"], "y")])
    model.floats = [("ratio", [], [0.5])]
    model.integers = [("mode", [0])]
    #expect(try model.output().values == [1, 2])
    model.integers = [("mode", [1])]
    #expect(throws: InputError.self) { try model.output() }
  }

  @Test("automatic padding covers ceil(extent / step) windows", arguments: ["SAME_UPPER", "SAME_LOWER"])
  func automaticPadding(mode: String) throws {
    let model = OnnxText(
      opset: 13, input: [0, 1, 4],
      steps: [
        Step(
          "MaxPool", ["x"], "y",
          [("kernel_shape", .integers([3])), ("strides", .integers([2])), ("auto_pad", .text(mode))])
      ])
    // One column of padding: behind the last, or before the first.
    #expect(try model.output().values == (mode == "SAME_UPPER" ? [3, 4] : [2, 4]))
  }

  @Test("weights of four bits are stored two in a byte, the low half first", arguments: [1, 2, 7])
  func packed(count: Int) throws {
    let values = (0..<count).map { (index: Int) -> Int8 in Int8(index % 2 == 0 ? -index : index) }
    let expected: [Int: [UInt8]] = [1: [0], 2: [0x10], 7: [0x10, 0x3E, 0x5C, 0x0A]]
    #expect(PackedInt4(values).bytes == expected[count])
  }

  @Test("a row of a mask is picked by its own number, as exporters write attention")
  func ownRows() throws {
    var model = OnnxText(
      opset: 18, input: [0, 3],
      steps: [
        Step("Shape", ["x"], "size", [("end", .integer(1))]), Step("Squeeze", ["size"], "rows"),
        Step("Range", ["zero", "rows", "one"], "numbers"), Step("Unsqueeze", ["numbers", "behind"], "column"),
        Step("Expand", ["column", "pairs"], "own"), Step("Mul", ["own", "none"], "places"),
        Step("Add", ["places", "last"], "wanted"),
        Step("Concat", ["own", "wanted"], "points", [("axis", .integer(-1))]),
        Step("GatherND", ["x", "points"], "y"),
      ])
    model.integers = [("behind", [1, 2]), ("pairs", [1, 2, 1]), ("none", [0]), ("last", [2])]
    model.scalars = [("zero", 0), ("one", 1)]
    #expect(try model.output(rows: 2) == Tensor(shape: [2, 2], values: [3, 3, 6, 6]))
    // The older exporter joins all rows first.
    var joined = model
    joined.steps.removeLast(2)
    joined.steps += [
      Step("Mul", ["own", "width"], "starts"), Step("Add", ["starts", "wanted"], "points"),
      Step("Reshape", ["x", "line"], "all"), Step("Gather", ["all", "points"], "y"),
    ]
    joined.integers += [("width", [3]), ("line", [-1])]
    #expect(try joined.output(rows: 2) == Tensor(shape: [2, 2, 1], values: [3, 3, 6, 6]))
    // Places of other rows than their own.
    model.steps[8] = Step("GatherND", ["x", "others"], "y")
    model.steps.insert(Step("Concat", ["wanted", "own"], "others", [("axis", .integer(-1))]), at: 8)
    let error = #expect(throws: InputError.self) { try model.output(rows: 2) }
    #expect(error?.description.contains("picks from other rows") == true, "\(String(describing: error))")
  }

  @Test("single elements are picked by constant places")
  func points() throws {
    var model = OnnxText(opset: 13, input: [2, 3], steps: [Step("GatherND", ["x", "points"], "y")])
    model.floats = [("points", [2, 2], [0, 1, 1, -1])]
    #expect(try model.output(rows: 2) == Tensor(shape: [2], values: [2, 6]))
    model = OnnxText(
      opset: 13, input: [2, 3], steps: [Step("GatherElements", ["x", "places"], "y", [("axis", .integer(1))])])
    model.floats = [("places", [2, 2], [2, 0, -1, 1])]
    #expect(try model.output(rows: 2) == Tensor(shape: [2, 2], values: [3, 1, 6, 5]))
  }

  @Test("what is not a number can be replaced, also once the model is written anew")
  func notANumber() throws {
    var model = OnnxText(
      opset: 13, input: [0, 3],
      steps: [
        Step("Sub", ["x", "one"], "less"), Step("Div", ["less", "less"], "ones"), Step("IsNaN", ["ones"], "bad"),
        Step("Where", ["bad", "x", "ones"], "y"),
      ])
    model.floats = [("one", [], [2])]
    let network = try OnnxReader.network(bytes: model.bytes, source: "model")
    let again = try OnnxReader.network(bytes: OnnxWriter.bytes(network), source: "again")
    for network in [network, again] {
      #expect(Forward(network).run(Tensor(shape: [1, 3], values: [1, 2, 3])).values == [1, 2, 1])
    }
  }

  @Test("a cubic resize as onnxruntime has it")
  func cubic() throws {
    for (coordinates, slope, wanted) in [
      ("half_pixel", -0.75, [0.90078378, 1.27924561, 1.89659190, 2.5, 3.10340738, 3.72075510, 4.09921455]),
      ("align_corners", -0.5, [1, 1.4375, 2, 2.5, 3, 3.5625, 4]),
    ] as [(String, Float, [Float])] {
      var model = OnnxText(
        opset: 18, input: [1, 1, 1, 4],
        steps: [
          Step(
            "Resize", ["x", "", "scales"], "y",
            [
              ("mode", .text("cubic")), ("coordinate_transformation_mode", .text(coordinates)),
              ("cubic_coeff_a", .float(slope)),
            ])
        ])
      model.floats = [("scales", [4], [1, 1, 1, 1.75])]
      let found = try model.output().values
      #expect(zip(found, wanted).allSatisfy { abs($0 - $1) < 1e-5 }, "\(found)")
      #expect(found.count == 7)
    }
  }

  @Test("a model from onnxruntime's dynamic quantizer gives for each row what it gives for it alone")
  func dynamicQuantization() throws {
    var model = OnnxText(
      opset: 13, input: [0, 2, 2],
      steps: [
        Step("DynamicQuantizeLinear", ["x"], "q scale zero"),
        Step("MatMulInteger", ["q", "weight", "zero", "weight_zero"], "sums"),
        Step("Cast", ["sums"], "floats", [("to", .integer(1))]), Step("Mul", ["scale", "weight_scale"], "both"),
        Step("Mul", ["floats", "both"], "y"),
      ])
    model.floats = [("weight", [2, 2], [3, 1, 1, 2]), ("weight_zero", [], [1]), ("weight_scale", [2], [0.5, 2])]
    // 255 and 510 steps of 1 and 2: the second row has twice the scale of the first.
    let x = Tensor(shape: [2, 2, 2], values: [-55, 200, 7, 0, -110, 400, 7, 0])
    let y = try model.output(x)
    #expect(y == Tensor(shape: [2, 2, 2], values: [-55, 400, 7, 0, -110, 800, 8, 0]))
    #expect(try model.output(x.rows(1..<2)) == y.rows(1..<2))
    #expect(try model.output(Tensor(shape: [1, 2, 2])).values == [0, 0, 0, 0])
  }
}
