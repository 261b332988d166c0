// From the messages of a file to a network: operators of any supported opset are brought to those of Operators/, what
// depends on constants and shapes alone is computed, and what cannot be done is named with its node.

internal import TextFormats

/// Reads ONNX models: opsets 7 to 23, any number of inputs and outputs, weights in the file or beside it.
///
/// ONNX operator specification, https://onnx.ai/onnx/operators/; the differences between opsets that matter here are
/// said where they are handled.
///
/// A free batch is thought to have first two and then three rows: a constant or an extent that comes out differently
/// depends on the batch, and how is seen from the two.
public struct OnnxReader {
  let source: String
  let opset: Int64
  let settings: ModelSettings
  /// Rows that the batch is thought to have: one number where it is fixed.
  var batches = [2, 3]
  /// What is known of each tensor of the file.
  var edges: [String: OnnxEdge] = [:]
  /// Names that a node reads in place of another: outputs of Identity, Dropout and removed nodes.
  var aliases: [String: String] = [:]
  /// The parameters that constants have become which nodes read as data.
  var dataConstants: [String: String] = [:]
  var parameters = ParameterTable()
  var nodes: [Node] = []
  /// The tensor whose first axis is the batch.
  var batchInput = ""
  var takenNames: Set<String> = []
  private var depth = 0
  private var format = StoredFormat()

  /// The network in a file.
  /// - Throws: `FileError` when it cannot be read, `InputError` with byte offset or node for all that is wrong with it.
  public static func network(file path: String, settings: ModelSettings = ModelSettings()) throws -> Network {
    try network(bytes: InputFile.bytes(path), source: path, settings: settings)
  }

  /// The network in bytes.
  /// - Parameter source: The file that they are from: weights in other files lie beside it.
  /// - Throws: `InputError` as for a file.
  package static func network(
    bytes: [UInt8], source: String, settings: ModelSettings = ModelSettings()
  ) throws -> Network {
    let model = try OnnxModel(bytes, source: source)
    guard let graph = model.graph else {
      throw InputError(InputPlace(source: source), "there is no graph in it", suggestion: "is it an ONNX model?")
    }
    guard (7...25).contains(model.opset) else {
      throw InputError(
        InputPlace(source: source, path: "model/opset_import"), "opset \(model.opset) is not supported",
        suggestion: "convert the model to an opset from 7 to 25")
    }
    func read(_ settings: ModelSettings) throws -> (network: Network, inputs: OnnxInputs) {
      var reader = OnnxReader(source: source, opset: model.opset, settings: settings)
      return try reader.network(graph)
    }
    var (network, inputs) = try read(settings)
    if settings.findsFreeExtents {
      network.freeExtents = freeExtents(graph, network, inputs, read: { try read($0).network }, settings: settings)
    }
    network.metadata = model.metadata
    let tensors = graph.initializers + graph.nodes.flatMap(\.attributes).compactMap(\.tensor)
    network.storedFormat.fileBytes =
      bytes.count + ExternalData.totalSize(of: tensors.compactMap(\.externalFile), source: source)
    return network
  }

  private init(source: String, opset: Int64, settings: ModelSettings) {
    (self.source, self.opset, self.settings) = (source, opset, settings)
  }

  private mutating func network(_ graph: OnnxGraph) throws -> (network: Network, inputs: OnnxInputs) {
    try checkOperators(graph)
    addConstants(graph)
    let inputs = try OnnxInputs(
      graph.inputs.filter { edges[$0.name] == nil }, settings: settings, source: source)
    if let batch = inputs.fixedBatch { batches = [batch] }
    batchInput = inputs.name
    takenNames.insert(inputs.name)
    edges[inputs.name] = OnnxEdge(shapes: batches.map { [$0] + inputs.rowShape }, type: .float)
    for (name, value) in inputs.constants {
      edges[name] = OnnxEdge(shapes: [[]], values: [Tensor(shape: [], values: [value])], type: .int64)
    }
    for (name, part) in inputs.parts {
      nodes.append(Node(name: name, operation: Operation(part), inputs: [inputs.name], output: name))
      let shapes = try batches.map { try part.shape(of: [[$0] + inputs.rowShape]) }
      edges[name] = OnnxEdge(
        shapes: shapes, type: OnnxTensor.ElementType(rawValue: part.elementType) ?? .float)
    }
    for node in try ordered(graph.nodes) { try lower(node) }
    let outputs = try nameOutputs(graph.outputs)
    fuseBiases(keeping: outputs)
    dropUnusedNodes(outputs + inputs.parts.map(\.name))
    var network = try Network(
      name: graph.name, inputName: inputs.name, inputShape: inputs.rowShape, fixedBatch: inputs.fixedBatch,
      outputName: scored(outputs), outputNames: outputs, nodes: nodes, parameters: parameters, source: source)
    network.storedFormat = format
    network.isOutputSelected = settings.output != nil
    return (network, inputs)
  }

  /// - Throws: `InputError` naming every operator that cannot be read, and how often it occurs.
  private func checkOperators(_ graph: OnnxGraph) throws(InputError) {
    var missing: [(type: String, count: Int, first: OnnxNode)] = []
    for node in graph.nodes where OnnxRegistry.form(node) == nil {
      let type = node.domain.isEmpty ? node.type : "\(node.domain).\(node.type)"
      if let known = missing.firstIndex(where: { $0.type == type }) {
        missing[known].count += 1
      } else {
        missing.append((type, 1, node))
      }
    }
    guard let first = missing.first else { return }
    let list = missing.sorted { $0.count > $1.count }.map {
      "\($0.type.isEmpty ? "without a name" : $0.type) (\($0.count) times)"
    }
    throw error(
      first.first,
      missing.count == 1
        ? "the operator \(list[0]) is not supported"
        : "\(missing.count) operators are not supported: \(list.joined(separator: ", "))",
      suggestion: NameSuggestion.phrase(for: first.first.type, in: OnnxRegistry.types))
  }

  private mutating func addConstants(_ graph: OnnxGraph) {
    for tensor in graph.initializers {
      edges[tensor.name] = OnnxEdge(shapes: [tensor.shape], values: [tensor.tensor], type: tensor.type)
    }
  }

  private mutating func lower(_ node: OnnxNode) throws(InputError) {
    guard let form = OnnxRegistry.form(node) else { throw error(node, "the operator \(node.type) is not supported") }
    guard node.inputs.first != nil || form is ConstantForm.Type else { throw error(node, "it has no input") }
    if let precision = halfPrecision(of: node) {
      try read(node, as: form, in: precision)
    } else {
      try form.read(node, &self)
    }
    // The format is taken out of the reader meanwhile, or each node would copy its tables.
    var recorded = StoredFormat()
    swap(&recorded, &format)
    recorded.record(node, self)
    format = recorded
  }

  /// Puts the nodes of a branch in the place of the node that chose it.
  mutating func inline(_ graph: OnnxGraph, of node: OnnxNode) throws(InputError) {
    guard depth < 16 else { throw error(node, "branches are nested too deeply") }
    try checkOperators(graph)
    depth += 1
    addConstants(graph)
    for node in graph.nodes { try lower(node) }
    depth -= 1
    for (name, output) in zip(node.outputs, graph.outputs) { try alias(output.name, as: name, node) }
  }

  /// Nodes in an order in which every input is there before it is read; files need not have it.
  private func ordered(_ nodes: [OnnxNode]) throws(InputError) -> [OnnxNode] {
    var known: Set<String> = [""]
    // determinism: the order of insertion into a set does not matter.
    for name in edges.keys { known.insert(name) }
    var order: [OnnxNode] = []
    var waiting = nodes
    while !waiting.isEmpty {
      var later: [OnnxNode] = []
      for node in waiting {
        if node.inputs.allSatisfy({ known.contains($0) }) {
          order.append(node)
          known.formUnion(node.outputs)
        } else {
          later.append(node)
        }
      }
      if later.count == waiting.count, let stuck = later.first {
        let missing = stuck.inputs.filter { !known.contains($0) }
        throw error(stuck, "nothing computes its input '\(missing.first ?? "")', or only what it computes itself")
      }
      waiting = later
    }
    return order
  }

  /// Lets computed outputs have the names that the file gives them.
  private mutating func nameOutputs(_ outputs: [OnnxValue]) throws -> [String] {
    var names: [String] = []
    for output in outputs where edges[output.name] != nil {
      let source = resolved(output.name)
      names.append(output.name)
      guard source != output.name || edges[source]?.values != nil else { continue }
      if let tensor = edges[source]?.values?.first { parameters[source] = tensor }
      let isFree = !outputs.contains { $0.name == source } && !names.dropLast().contains(source)
      if isFree, let producer = nodes.firstIndex(where: { $0.output == source && !($0.operation.own is InputPart) }) {
        nodes[producer].output = output.name
        for index in nodes.indices {
          nodes[index].inputs = nodes[index].inputs.map { $0 == source ? output.name : $0 }
        }
        aliases[source] = output.name
        aliases[output.name] = nil
      } else {
        let name = source == output.name ? "\(output.name)/constant" : source
        if name != source { parameters[name] = parameters[source] }
        nodes.append(Node(name: "\(output.name)/copy", operation: .identity, inputs: [name], output: output.name))
      }
    }
    guard !names.isEmpty else {
      throw InputError(InputPlace(source: source, path: "model/graph"), "nothing computes an output of it")
    }
    return names
  }

  private func scored(_ outputs: [String]) throws(InputError) -> String {
    guard let wanted = settings.output else { return outputs[0] }
    guard outputs.contains(wanted) else {
      throw InputError(
        InputPlace(source: source), "it has no output '\(wanted)'",
        suggestion: NameSuggestion.phrase(for: wanted, in: outputs) ?? outputs.prefix(8).joined(separator: ", "))
    }
    return wanted
  }

  /// A finding at a node.
  func error(_ node: OnnxNode, _ message: String, suggestion: String? = nil) -> InputError {
    InputError(
      InputPlace(source: source, byteOffset: UInt64(node.offset), path: "node '\(node.label)' (\(node.type))"), message,
      suggestion: suggestion)
  }
}
