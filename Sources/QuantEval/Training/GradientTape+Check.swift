internal import TextFormats

extension GradientTape {
  /// - Throws: `InputError` naming an operator without a derivative between a trained layer and the scored output.
  static func check(_ network: Network) throws(InputError) {
    var trained: Set<String> = []
    for node in network.nodes where !node.parameters.isEmpty || node.inputs.contains(where: trained.contains) {
      trained.insert(node.output)
    }
    var scored: Set = [network.outputName]
    for node in network.nodes.reversed() where scored.contains(node.output) { scored.formUnion(node.inputs) }
    for node in network.nodes where trained.contains(node.output) && scored.contains(node.output) {
      guard !node.operation.isQuantizable, !node.operation.isDifferentiable else { continue }
      throw InputError(
        InputPlace(source: network.name, path: "node '\(node.name)' (\(node.operation.name))"),
        "this operation cannot be trained",
        suggestion: node.operation.own is Quantizing ? "begin with the float model" : nil)
    }
  }
}
