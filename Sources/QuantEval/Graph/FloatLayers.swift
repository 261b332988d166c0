extension Network {
  /// A warning that names every node with weights that no configuration quantizes; `nil` if there is none.
  package var floatLayerWarning: String? { floatLayerWarning(quantizesTables: false) }

  func floatLayerWarning(quantizesTables: Bool) -> String? {
    var byKind: [(kind: String, names: [String])] = []
    for node in nodes where !(quantizesTables && node.operation.own is Gathering) {
      guard let kind = floatLayerKind(node) else { continue }
      if let row = byKind.firstIndex(where: { $0.kind == kind }) {
        byKind[row].names.append(node.name)
      } else {
        byKind.append((kind, [node.name]))
      }
    }
    guard !byKind.isEmpty else { return nil }
    return "these layers are not quantized and stay in floating point: "
      + byKind.map { "\($0.names.joined(separator: ", ")) (\($0.kind))" }.joined(separator: "; ")
  }

  private func floatLayerKind(_ node: Node) -> String? {
    let constants = node.inputs.map { parameters[$0] }
    switch node.operation.own {
    case is Recurrence: return node.operation.name
    case is MatrixMultiplication:
      guard let weight = constants[1] ?? constants[0] else { return nil }
      return weight.shape.count > 2 ? "MatMul with batched weights" : "MatMul with its weights on the left"
    case is Gathering:
      return constants[0]?.shape.count ?? 0 > 1 ? "embedding table, which only a whole export stores in bytes" : nil
    default: return nil
    }
  }
}
