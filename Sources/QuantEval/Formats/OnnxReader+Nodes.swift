// What operators add to a network: nodes, or constants computed on the way.
//
// Operators come as `any`: generic, all of this would be compiled once for each of them.

internal import TextFormats

extension OnnxReader {
  /// Sets the output of a node to a constant: one tensor, or one for each number of rows.
  mutating func setConstant(
    _ node: OnnxNode, _ versions: [Tensor], isWhole: Bool = false, type: OnnxTensor.ElementType? = nil, output: Int = 0
  ) throws(InputError) {
    guard node.outputs.count > output, !node.outputs[output].isEmpty else { throw error(node, "it has no output") }
    let isSame = versions.allSatisfy { $0 == versions[0] }
    let values = isSame ? [versions[0]] : versions
    edges[node.outputs[output]] = OnnxEdge(
      shapes: values.map(\.shape), values: values, type: type ?? (isWhole ? .int64 : .float))
  }

  /// Lets the output of a node stand for its input.
  mutating func alias(_ node: OnnxNode, isWhole: Bool? = nil) throws(InputError) {
    guard let input = node.inputs.first, let output = node.outputs.first else { throw error(node, "it has no input") }
    try alias(input, as: output, node)
    if let isWhole, !(isWhole && self.isWhole(input)) { edges[output]?.type = isWhole ? .int64 : .float }
  }

  mutating func alias(_ input: String, as output: String, _ node: OnnxNode) throws(InputError) {
    guard let edge = edge(input) else { throw error(node, "nothing computes '\(input)'") }
    edges[output] = edge
    if edge.values == nil { aliases[output] = resolved(input) }
  }

  /// Adds a constant that a node needs in one of its parts; its name.
  mutating func constant(of node: OnnxNode, _ what: String, _ value: Tensor) -> String {
    let name = "\(node.outputs.first ?? "")/\(what)"
    edges[name] = OnnxEdge(shapes: [value.shape], values: [value], type: .float)
    return name
  }

  /// Adds an operator in the middle of a node that needs several; the name of what it computes.
  mutating func appendPart(
    _ node: OnnxNode, _ name: String, _ own: any Operator, inputs: [String]
  ) throws(InputError) -> String {
    var part = node
    part.name = "\(node.name.isEmpty ? node.outputs.first ?? "" : node.name)/\(name)"
    part.outputs = ["\(node.outputs.first ?? "")/\(name)"]
    try append(part, own, inputs: inputs)
    return part.outputs[0]
  }

  /// Adds an operator that computes an output of a node, or computes it at once where all inputs are constants.
  /// - Parameters:
  ///   - parameters: Weights of the layer, with the names that they should have.
  ///   - output: Which output.
  ///   - isWhole: Whether it gives whole numbers; by default as its first input.
  mutating func append(
    _ node: OnnxNode, _ own: any Operator, inputs: [String], parameters: [(String, Tensor)] = [], output: Int = 0,
    isWhole: Bool? = nil, type: OnnxTensor.ElementType? = nil
  ) throws(InputError) {
    guard node.outputs.count > output, !node.outputs[output].isEmpty else { throw error(node, "it has no output") }
    guard inputs.first?.isEmpty == false else { throw error(node, "it has no input") }
    var operands: [OnnxEdge] = []
    for name in inputs where !name.isEmpty {
      guard let edge = edge(name) else { throw error(node, "nothing computes its input '\(name)'") }
      operands.append(edge)
    }
    let type = type ?? isWhole.map { $0 ? .int64 : .float } ?? operands.first?.type ?? .float
    if parameters.isEmpty, operands.allSatisfy({ $0.values != nil }) {
      return try fold(node, own, operands, type: type, output: output)
    }
    var label = node.name.isEmpty ? node.outputs[output] : node.name
    while takenNames.contains(label) { label += "'" }
    takenNames.insert(label)
    var names: [String] = []
    for (wanted, tensor) in parameters {
      // A parameter that several nodes share is stored once for each: methods change them layer by layer.
      var name = wanted
      while self.parameters[name] != nil { name = "\(label).\(name)" }
      self.parameters[name] = tensor
      names.append(name)
    }
    var read: [String] = []
    for name in inputs where !name.isEmpty { read.append(try dataInput(node, name)) }
    var shapes: [[Int]] = []
    for index in batches.indices {
      let taken = operands.map { $0.shapes[min(index, $0.shapes.count - 1)] } + parameters.map(\.1.shape)
      shapes.append(try shape(node, operator: own, for: taken))
    }
    var added = Node(
      name: label, operation: Operation(own), inputs: read, output: node.outputs[output], parameters: names)
    if added.operation.isQuantizable, operands[0].values == nil, let input = operands[0].dequantized?.byteQuantizer,
      let weight = parameters.first.flatMap({ edge($0.0)?.dequantized })
    {
      added.storedLevels = StoredLevels(input: .fixed(input), weightScales: weight.scales)
    }
    nodes.append(added)
    edges[node.outputs[output]] = OnnxEdge(shapes: shapes, type: type, dequantized: (own as? Dequantizing)?.stored)
  }

  /// The shape that an operator gives.
  func shape(_ node: OnnxNode, operator own: any Operator, for inputs: [[Int]]) throws(InputError) -> [Int] {
    do throws(ShapeMismatch) { return try own.shape(of: inputs) } catch { throw self.error(node, error.message) }
  }

  /// Computes an operator whose inputs are all constants.
  mutating func fold(
    _ node: OnnxNode, _ own: any Operator, _ operands: [OnnxEdge], type: OnnxTensor.ElementType, output: Int
  ) throws(InputError) {
    let constants = operands.compactMap(\.values)
    var results: [Tensor] = []
    for version in 0..<(constants.map(\.count).max() ?? 1) {
      let inputs = constants.map { $0[min(version, $0.count - 1)] }
      let shape = try shape(node, operator: own, for: inputs.map(\.shape))
      try checkConstant(node, shape)
      results.append(own.compute(inputs))
    }
    if !type.isFloating, own is Pairwise,
      results.contains(where: \.hasInexactIntegers)
    {
      throw error(node, "whole numbers from 2^24 on are not supported in arithmetic")
    }
    try setConstant(node, results, type: type, output: output)
    edges[node.outputs[output]]?.dequantized = (own as? Dequantizing)?.stored ?? operands.first?.dequantized
  }

  /// - Throws: `InputError` for a shape that no constant of a sane graph has.
  func checkConstant(_ node: OnnxNode, _ shape: [Int]) throws(InputError) {
    guard let shape = try? Shapes.limited(shape), shape.reduce(1, *) <= 1 << 28 else {
      throw error(node, "a constant of shape \(shape) is too large or makes no sense")
    }
  }

  /// The name under which a node reads a tensor; a constant becomes a parameter.
  mutating func dataInput(_ node: OnnxNode, _ name: String) throws(InputError) -> String {
    guard let values = values(name) else { return resolved(name) }
    if let known = dataConstants[name] { return known }
    func store(_ tensor: Tensor) -> String {
      var own = name
      while parameters[own] != nil { own += "'" }
      parameters[own] = tensor
      return own
    }
    guard values.count > 1 else {
      let own = store(values[0])
      dataConstants[name] = own
      return own
    }
    // A constant that the batch makes larger: one row of it, repeated.
    let extents = try extents(node, values.map(\.shape), followBatch: true)
    var row = values[0]
    for axis in extents.indices where extents[axis] == nil { row = Rearrangement.pick(row, axis: axis, [0]) }
    guard extents.contains(where: { $0 == nil }),
      values.allSatisfy({ Rearrangement.expand(row, $0.shape) == $0 })
    else { throw error(node, "its input '\(name)' depends on the size of the batch") }
    let repeated = "\(name)/repeated"
    nodes.append(
      Node(
        name: repeated, operation: Operation(Expansion(extents: extents)), inputs: [store(row), batchInput],
        output: repeated))
    dataConstants[name] = repeated
    return repeated
  }
}
