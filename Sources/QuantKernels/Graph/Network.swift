// A network as a list of nodes in execution order, and a table of parameters.

/// One step of a network.
package struct Node: Sendable {
  /// The name in reports; unique in its network.
  package var name: String
  /// What it computes.
  package var operation: Operation
  /// Names of the tensors it reads, computed ones or parameters.
  package var inputs: [String]
  /// Name of the tensor it computes.
  package var output: String
  /// Names of its parameters, in the order weight, bias; of batch normalisation scale, shift, mean, variance.
  package var parameters: [String]
  /// Present for a layer whose input and weights are integers of at most 8 bits in its file.
  package var storedLevels: StoredLevels?

  /// A node.
  package init(name: String, operation: Operation, inputs: [String], output: String, parameters: [String] = []) {
    self.name = name
    self.operation = operation
    self.inputs = inputs
    self.output = output
    self.parameters = parameters
  }

  /// Name of the weight of a convolution or dense layer.
  package var weight: String? { operation.isQuantizable ? parameters.first : nil }

  /// Name of the bias of a convolution or dense layer, if it has one.
  package var bias: String? { operation.isQuantizable && parameters.count > 1 ? parameters[1] : nil }
}

/// Parameters by name, in the order in which they were added.
package struct ParameterTable: Sendable {
  /// The names in order.
  package private(set) var names: [String] = []
  private var tensors: [String: Tensor] = [:]

  /// An empty table.
  package init() {}

  /// The parameter of a name; setting `nil` removes it.
  package subscript(name: String) -> Tensor? {
    get { tensors[name] }
    set {
      if newValue == nil {
        names.removeAll { $0 == name }
      } else if tensors[name] == nil {
        names.append(name)
      }
      tensors[name] = newValue
    }
  }

  /// Removes the parameters whose names meet a condition.
  package mutating func removeAll(where isRemoved: (String) -> Bool) {
    for name in names where isRemoved(name) { tensors[name] = nil }
    names.removeAll(where: isRemoved)
  }

  /// Number of scalars in all parameters.
  var scalarCount: Int { names.reduce(0) { $0 + (tensors[$1]?.count ?? 0) } }
}

/// A feed-forward network: rows in, rows out.
///
/// Where a model has several inputs a row holds them one after the other. Nodes stand in execution order, every tensor that a node reads is the input, a parameter, or the output of an earlier
/// node, and the shapes fit: ``init(name:inputName:inputShape:fixedBatch:outputName:outputNames:nodes:parameters:source:)`` checks it.
public struct Network: Sendable {
  /// The name of the model.
  public var name: String
  /// Name of the input tensor.
  package var inputName: String
  /// Shape of one input row, the batch aside.
  public var inputShape: [Int]
  /// The batch that the model insists on, if it does.
  package var fixedBatch: Int?
  /// Name of the selected or first output, which has the labels and is trained.
  package var outputName: String
  /// Names of all outputs, in the order of the file.
  package var outputNames: [String]
  /// The axis of the scored output that is the batch; `nil` where it has none because the batch is 1.
  package var outputBatchAxis: Int? = 0
  /// Whether the other outputs are left out of its scores.
  package var isOutputSelected = false
  /// The steps in execution order.
  package var nodes: [Node]
  /// The parameters.
  package var parameters: ParameterTable
  /// Extents of inputs and outputs that its file leaves free.
  package var freeExtents = FreeExtents()
  /// How its file is quantized.
  package var storedFormat = StoredFormat()
  /// Texts that the model carries beside its graph.
  package var metadata: [String: String] = [:]

  /// A network, checked.
  /// - Parameter source: Where it came from, for messages.
  /// - Throws: `InputError` naming the node whose inputs or shapes do not fit, or the parameter that is not finite.
  package init(
    name: String, inputName: String, inputShape: [Int], fixedBatch: Int? = nil, outputName: String,
    outputNames: [String]? = nil, nodes: [Node], parameters: ParameterTable, source: String
  ) throws {
    self.name = name
    self.inputName = inputName
    self.inputShape = inputShape
    self.fixedBatch = fixedBatch
    self.outputName = outputName
    self.outputNames = outputNames ?? [outputName]
    self.nodes = nodes
    self.parameters = parameters
    outputBatchAxis = try NetworkCheck(source: source).check(self)
  }

  /// Indices of the nodes whose weight and input are quantized: convolutions and dense layers, in execution order.
  package var quantizableNodes: [Int] { nodes.indices.filter { nodes[$0].operation.isQuantizable } }

  /// Whether it has the operators of a transformer: dense layers, a softmax and products of computed matrices.
  package var hasAttention: Bool {
    nodes.contains(where: \.operation.isDense) && nodes.contains { $0.operation.own is Softmax }
      && nodes.contains { $0.operation.own is MatrixMultiplication }
  }

  /// The index of the node that computes a tensor.
  package func producer(of tensor: String) -> Int? { nodes.firstIndex { $0.output == tensor } }

  /// Indices of the nodes that read a tensor.
  package func consumers(of tensor: String) -> [Int] {
    nodes.indices.filter { nodes[$0].inputs.contains(tensor) }
  }

  /// The weight of a quantizable node.
  /// - Precondition: The node is one.
  package func weight(of index: Int) -> Tensor {
    guard let name = nodes[index].weight, let tensor = parameters[name] else {
      preconditionFailure("\(nodes[index].name) has no weight")
    }
    return tensor
  }

  /// The bias of a quantizable node, zeros where it has none.
  package func bias(of index: Int) -> [Float] {
    if let name = nodes[index].bias, let tensor = parameters[name] { return tensor.values }
    return [Float](repeating: 0, count: weight(of: index).shape[0])
  }

  /// Sets the bias of a quantizable node, giving it one if it had none.
  package mutating func setBias(_ values: [Float], of index: Int) {
    let tensor = Tensor(shape: [values.count], values: values)
    if let name = nodes[index].bias {
      parameters[name] = tensor
    } else {
      let name = "\(nodes[index].name).bias"
      nodes[index].parameters.append(name)
      parameters[name] = tensor
    }
  }
}
