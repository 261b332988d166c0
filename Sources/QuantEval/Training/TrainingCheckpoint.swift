// Training that can be stopped: everything that the next pass depends on, as JSON.

package import TextFormats

extension QuantizationAwareTraining {
  /// The state after the passes so far: parameters, ranges, and what the optimizer remembers.
  ///
  /// The order of rows of a pass depends on the seed and its number alone, so a restored training goes on bit for bit.
  package var checkpoint: JSONValue {
    [
      "passes": .integer(Int64(passes)),
      "parameters": .object(
        network.parameters.names.map {
          JSONValue.Member($0, CheckpointNumbers.numbers(network.parameters[$0]?.values ?? []))
        }),
      "ranges": .array(
        network.quantizableNodes.compactMap { ranges[$0]?.maximum }.map { JSONValue.number($0) }),
      "minima": .array(
        network.quantizableNodes.compactMap { ranges[$0]?.minimum }.map { JSONValue.number($0) }),
      "optimizer": optimizer.checkpoint(network.parameters.names),
    ]
  }

  /// Takes over a state.
  /// - Throws: `InputError` where it does not belong to this network.
  package mutating func restore(_ text: JSONText) throws(InputError) {
    let root = text.root
    guard case .number(let number)? = root["passes"]?.content, let count = number.integer, count >= 0 else {
      throw InputError(root.place, "the number of passes is missing")
    }
    var restored = network
    for name in network.parameters.names {
      guard let shape = network.parameters[name]?.shape else { continue }
      let values = try CheckpointNumbers.floats(root["parameters"]?[name], at: root.place, "parameter '\(name)'")
      guard values.count == shape.reduce(1, *) else {
        throw InputError(root.place, "the parameter '\(name)' has \(values.count) numbers, the model \(shape)")
      }
      restored.parameters[name] = Tensor(shape: shape, values: values)
    }
    let maxima = try CheckpointNumbers.doubles(root["ranges"], at: root.place, "ranges")
    let minima = try CheckpointNumbers.doubles(root["minima"], at: root.place, "minima")
    let layers = network.quantizableNodes
    guard maxima.count == layers.count, minima.count == layers.count else {
      throw InputError(root.place, "there are \(maxima.count) ranges for \(layers.count) layers")
    }
    try optimizer.restore(root["optimizer"], at: root.place)
    network = restored
    passes = Int(count)
    for (place, layer) in layers.enumerated() { setRange(layer, minima[place], maxima[place]) }
  }
}

extension Optimizer {
  /// What it remembers of the named values.
  func checkpoint(_ names: [String]) -> JSONValue {
    .object(
      names.compactMap { name in
        guard let first = first[name] else { return nil }
        return JSONValue.Member(
          name,
          [
            "steps": .integer(Int64(steps[name] ?? 0)), "first": CheckpointNumbers.numbers(first),
            "second": CheckpointNumbers.numbers(second[name] ?? []),
          ])
      })
  }

  /// Takes over what another remembered.
  mutating func restore(_ node: JSONNode?, at place: InputPlace) throws(InputError) {
    guard case .object(let members)? = node?.content else { throw InputError(place, "the optimizer is missing") }
    for member in members {
      guard case .number(let number)? = member.value["steps"]?.content, let count = number.integer else {
        throw InputError(member.keyPlace, "the number of steps is missing")
      }
      steps[member.key] = Int(count)
      first[member.key] = try CheckpointNumbers.floats(member.value["first"], at: member.keyPlace, "first")
      second[member.key] = try CheckpointNumbers.floats(member.value["second"], at: member.keyPlace, "second")
    }
  }
}
