// All numbers are floats here, and truths and whole numbers are cast to them and back wherever an operator wants the type of its
// own: two passes over a tensor for nothing.

extension OnnxWriter {
  /// Operators that give truths.
  private static let givingTruths: Set<String> = [
    "And", "Equal", "Greater", "GreaterOrEqual", "IsNaN", "Less", "LessOrEqual", "Not", "Or", "Xor",
  ]

  /// Lets what casts a tensor back to the type that it had read the tensor itself.
  mutating func leaveOutDetours(_ inputs: [(name: String, type: Int64)]) {
    var types: [String: Int] = [:]
    for (name, type) in inputs { types[name] = Int(type) }
    var origins: [String: String] = [:]
    var direct: [String: String] = [:]
    for index in nodes.indices {
      nodes[index].inputs = nodes[index].inputs.map { direct[$0] ?? $0 }
      guard let output = nodes[index].outputs.first else { continue }
      if Self.givingTruths.contains(nodes[index].type) { types[output] = 9 }
      guard nodes[index].type == "Cast", case .integer(_, let type)? = nodes[index].attributes.first else { continue }
      let source = nodes[index].inputs[0]
      types[output] = type
      origins[output] = source
      // Only floats hold all that they were cast from.
      if let origin = origins[source], types[source] == 1, type != 1, types[origin] == type { direct[output] = origin }
    }
    let outputs = Set(network.outputNames)
    while true {
      let read = Set(nodes.flatMap(\.inputs)).union(outputs)
      let count = nodes.count
      nodes.removeAll { $0.type == "Cast" && !$0.outputs.contains(where: read.contains) }
      guard nodes.count < count else { return }
    }
  }
}
