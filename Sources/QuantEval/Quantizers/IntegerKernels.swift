// Which steps of a network a runtime runs in integers with profit. In networks of convolutions these are nearly all; in
// transformers the dense layers alone, since sums, normalisations and attention between them want floats.

/// The steps of a network that run in integers.
struct IntegerKernels {
  private let network: Network
  /// Indices of the steps.
  private(set) var nodes: Set<Int>
  /// Dense layers over more than one axis: their kernel takes integers and gives floats for the asking.
  private let givingFloats: Set<Int>

  /// Chooses among the layers that are quantized and all steps that have an integer kernel.
  ///
  /// A sum or product is worth it if what it reads has levels anyway and what reads it wants some: else numbers would be turned
  /// to levels and back for its sake. That also keeps masks, which are as low as floats go, out of every range.
  init(_ network: Network, layers: Set<Int>) {
    self.network = network
    let shapes = (try? NetworkCheck.shapes(of: network, batch: network.fixedBatch ?? 1, source: network.name)) ?? [:]
    // determinism: each is judged by itself.
    givingFloats = layers.filter {
      network.nodes[$0].operation.isDense && shapes[network.nodes[$0].output]?.count != 2
    }
    nodes = layers
    for (index, node) in network.nodes.enumerated() {
      if case .ownRange = node.operation.quantization { nodes.insert(index) }
    }
    var producers: [String: Int] = [:]
    var readers: [String: [Int]] = [:]
    for (index, node) in network.nodes.enumerated() {
      producers[node.output] = index
      for name in Set(node.inputs) { readers[name, default: []].append(index) }
    }
    while true {
      var (haveLevels, areWanted) = (Set<String>(), Set(network.outputNames))
      for (index, node) in network.nodes.enumerated() {
        let isMoved = if case .sharedRange = node.operation.quantization { true } else { false }
        if givesLevels(index) || isMoved && hasLevels(node.inputs[0]) { haveLevels.insert(node.output) }
      }
      for (index, node) in network.nodes.enumerated().reversed() {
        let isMoved = if case .sharedRange = node.operation.quantization { true } else { false }
        if givesLevels(index) || isMoved && areWanted.contains(node.output) { areWanted.formUnion(node.inputs) }
      }
      func hasLevels(_ name: String) -> Bool {
        name == network.inputName || network.parameters[name] != nil || haveLevels.contains(name)
      }
      // determinism: each is judged by itself.
      let idle = nodes.filter { index in
        let node = network.nodes[index]
        return !layers.contains(index) && !(areWanted.contains(node.output) && node.inputs.allSatisfy(hasLevels))
      }
      guard !idle.isEmpty else { return }
      nodes.subtract(idle)
    }
  }

  /// Whether what a step computes has levels, wanted or not.
  func givesLevels(_ index: Int) -> Bool { nodes.contains(index) && !givingFloats.contains(index) }

  /// Inputs of dense layers that also continue in float, such as the residual path of a transformer.
  var branchPoints: Set<String> {
    // determinism: each is judged by itself.
    inputs.filter { name in
      let consumers = network.consumers(of: name)
      let kernels = consumers.filter(nodes.contains)
      return network.parameters[name] == nil && kernels.allSatisfy { network.nodes[$0].operation.isDense }
        && (kernels.count < consumers.count || network.outputNames.contains(name))
    }
  }

  /// Names of the tensors that the steps read.
  // determinism: the order of insertion into a set does not matter.
  var inputs: Set<String> { Set(nodes.flatMap { network.nodes[$0].inputs }) }
}
