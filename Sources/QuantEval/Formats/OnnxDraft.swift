/// A node on its way into a file: operators add what they need to say.
struct OnnxDraft {
  /// The operator's name in the file.
  var type: String
  /// Names of the inputs.
  var inputs: [String]
  /// Shapes of the inputs.
  let shapes: [[Int]]
  /// The opset of the file.
  let opset: Int64
  var attributes: [OnnxWrittenAttribute] = []
  /// Outputs of the operator before the one that is meant.
  var skippedOutputs = 0
  /// Where the size of the batch can be read: a tensor and its axis.
  let batch: (tensor: String, axis: Int)
  private(set) var constants: [OnnxConstant] = []
  private(set) var before: [OnnxWrittenNode] = []
  private(set) var after: [(type: String, attributes: [OnnxWrittenAttribute], integers: [Int]?)] = []
  private let name: String

  init(
    _ node: Node, inputs: [String], shapes: [[Int]], opset: Int64, batch: (tensor: String, axis: Int)
  ) {
    (type, name, self.inputs, self.shapes, self.opset) = (node.operation.name, node.name, inputs, shapes, opset)
    self.batch = batch
  }

  /// Adds an input of whole numbers.
  mutating func addIntegers(_ what: String, _ values: [Int]) {
    constants.append(OnnxConstant("\(name)/\(what)", integers: values))
    inputs.append("\(name)/\(what)")
  }

  /// Adds an input of floats.
  mutating func addConstant(_ what: String, _ tensor: Tensor) {
    constants.append(OnnxConstant("\(name)/\(what)", tensor))
    inputs.append("\(name)/\(what)")
  }

  /// Puts a node between an input and this one.
  mutating func insert(_ type: String, _ attributes: [OnnxWrittenAttribute], input: Int = 0) {
    inputs[input] = compute(type, [inputs[input]], attributes)
  }

  /// Puts a node behind this one.
  mutating func follow(_ type: String, _ attributes: [OnnxWrittenAttribute], integers: [Int]? = nil) {
    after.append((type, attributes, integers))
  }

  private mutating func compute(
    _ type: String, _ inputs: [String], _ attributes: [OnnxWrittenAttribute] = []
  ) -> String {
    let result = "\(name)/\(type)\(before.count)"
    before.append(
      OnnxWrittenNode(type: type, name: result, inputs: inputs, outputs: [result], attributes: attributes))
    return result
  }

  /// Adds an input that is a shape; extents that are `nil` follow the batch.
  mutating func addShape(_ extents: [Int?]) {
    func constant(_ what: String, _ values: [Int]) -> String {
      constants.append(OnnxConstant("\(name)/\(what)", integers: values))
      return "\(name)/\(what)"
    }
    let shape = compute("Shape", [batch.tensor])
    let size = compute("Gather", [shape, constant("axis", [batch.axis])])
    let scaled = compute("Mul", [size, constant("follows", extents.map { $0 == nil ? 1 : 0 })])
    inputs = [inputs[0], compute("Add", [scaled, constant("fixed", extents.map { $0 ?? 0 })])]
  }

  /// Adds the attributes of a window over one or two axes.
  mutating func add(_ window: Window, rank: Int, isPooling: Bool = false) {
    let isLine = rank == 1
    func both(_ down: Int, _ across: Int) -> [Int] { isLine ? [across] : [down, across] }
    attributes += [
      .integers("kernel_shape", both(window.kernelHeight, window.kernelWidth)),
      .integers("strides", both(window.strideDown, window.strideAcross)),
      .integers(
        "pads", both(window.padTop, window.padLeft) + both(window.padBottom, window.padRight)),
    ]
    // Dilated poolings came with opset 19 for means; of maxima they are older.
    let dilations = both(window.dilationDown, window.dilationAcross)
    if !isPooling || dilations.contains(where: { $0 != 1 }) { attributes.append(.integers("dilations", dilations)) }
  }

  /// Adds scales and zero points that the model carries in itself.
  mutating func add(_ stored: StoredQuantization) {
    let extents = stored.scales.count == 1 ? [] : [stored.scales.count]
    addConstant("own_scale", Tensor(shape: extents, values: stored.scales))
    let raw = stored.zeroPoints.map { UInt8(truncatingIfNeeded: $0) }
    constants.append(
      OnnxConstant("\(name)/own_zero_point", shape: extents, type: stored.minimum < 0 ? .int8 : .uint8, raw: raw))
    inputs.append("\(name)/own_zero_point")
    attributes = [.integer("axis", stored.axis)]
  }
}
