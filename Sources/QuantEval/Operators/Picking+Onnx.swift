internal import TextFormats

extension Slicing: OnnxOperator {
  static let types = ["Slice", "Split"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    if node.type == "Split" { return try readSplit(node, &reader) }
    var versions: [[Part?]] = []
    var named: [Int] = []
    for (index, x) in try reader.shapes(node, input: 0).enumerated() {
      let isOld = reader.opset < 10
      func list(_ input: Int, _ name: String) throws(InputError) -> [Int]? {
        if isOld { return node.attribute(name) == nil ? nil : node.integers(name) }
        return node.inputs.count > input && !node.inputs[input].isEmpty
          ? try reader.integers(node, input: input, name, version: index) : nil
      }
      guard let starts = try list(1, "starts"), let ends = try list(2, "ends"), starts.count == ends.count else {
        throw reader.error(node, "it has not as many starts as ends")
      }
      let axes = try list(3, "axes") ?? Array(starts.indices)
      let steps = try list(4, "steps") ?? [Int](repeating: 1, count: starts.count)
      guard axes.count == starts.count, steps.count == starts.count, !steps.contains(0) else {
        throw reader.error(node, "its axes or steps do not fit its starts")
      }
      var parts: [Part?] = []
      named = []
      for place in starts.indices {
        guard let axis = try? Shapes.axis(axes[place], of: x.count) else {
          throw reader.error(node, "there is no axis \(axes[place]) in the shape \(x)")
        }
        named.append(axis)
        parts.append(part(axis, starts[place], ends[place], steps[place], of: x[axis]))
      }
      versions.append(parts)
    }
    guard let parts = versions.first, versions.allSatisfy({ $0 == parts }) else {
      throw reader.error(node, "it cuts the batch", suggestion: "fix the batch with --shape")
    }
    let own = Slicing(parts: parts.compactMap { $0 })
    guard !own.parts.isEmpty else { return try reader.alias(node) }
    try reader.append(node, own, inputs: [node.inputs[0]])
  }

  /// `nil` where the whole axis is taken.
  private static func part(_ axis: Int, _ start: Int, _ end: Int, _ step: Int, of extent: Int) -> Part? {
    func counted(_ bound: Int) -> Int { bound < 0 ? bound + extent : bound }
    if step > 0 {
      let (first, last) = (min(max(counted(start), 0), extent), min(max(counted(end), 0), extent))
      let count = first < last ? (last - first + step - 1) / step : 0
      return count == extent && step == 1 ? nil : Part(axis: axis, start: first, count: count, step: step)
    }
    let (first, last) = (min(max(counted(start), 0), extent - 1), min(max(counted(end), -1), extent - 1))
    return Part(axis: axis, start: first, count: first > last ? (first - last - step - 1) / -step : 0, step: step)
  }

  /// Split: a slice for each of its outputs.
  private static func readSplit(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    let x = try reader.shape(node, input: 0)
    guard let axis = try? Shapes.axis(node.integer("axis", 0), of: x.count) else {
      throw reader.error(node, "there is no such axis in the shape \(x)")
    }
    var counts = node.integers("split")
    if node.inputs.count > 1, !node.inputs[1].isEmpty { counts = try reader.integers(node, input: 1, "split") }
    if counts.isEmpty {
      let width = (x[axis] + node.outputs.count - 1) / max(1, node.outputs.count)
      counts = node.outputs.indices.map { min(width, x[axis] - $0 * width) }
    }
    guard counts.count == node.outputs.count, counts.allSatisfy({ $0 >= 0 }), counts.reduce(0, +) == x[axis] else {
      throw reader.error(node, "parts of \(counts) do not make up an axis of \(x[axis])")
    }
    var start = 0
    for (index, count) in counts.enumerated() {
      if !node.outputs[index].isEmpty {
        try reader.append(
          node, Slicing(parts: [Part(axis: axis, start: start, count: count, step: 1)]), inputs: [node.inputs[0]],
          output: index)
      }
      start += count
    }
  }

  func write(_ draft: inout OnnxDraft) {
    draft.addIntegers("starts", parts.map(\.start))
    // What goes backwards to the first element ends before it.
    draft.addIntegers(
      "ends",
      parts.map { part in
        let end = part.start + part.count * part.step
        return end < 0 ? Int(Int32.min) : end
      })
    draft.addIntegers("axes", parts.map(\.axis))
    draft.addIntegers("steps", parts.map(\.step))
  }
}

extension Gathering: OnnxOperator {
  static let types = ["Gather", "GatherND"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    if node.type == "GatherND" { return try readPoints(node, &reader) }
    let own = Gathering(axis: node.integer("axis", 0))
    if own.axis == 0, let versions = reader.values(node.inputs.count > 1 ? node.inputs[1] : ""), versions.count > 1,
      reader.values(node.inputs[0]) == nil
    {
      let shape = try reader.shape(node, input: 0)
      return try readOwn(
        node, versions, width: (shape.first ?? 0) / reader.batches[0], Array(shape.dropFirst()), &reader)
    }
    if let places = try? reader.integers(node, input: 1, "indices"), let x = try? reader.shape(node, input: 0),
      let axis = try? Shapes.axis(own.axis, of: x.count)
    {
      if let outside = places.first(where: { !(-x[axis]..<x[axis]).contains($0) }) {
        throw reader.error(node, "there is no element \(outside) among \(x[axis])")
      }
    }
    try reader.append(node, own, inputs: node.inputs, isWhole: reader.isWhole(node.inputs[0]))
  }

  /// GatherND: elements by constant places on the first axes, which are joined to one for it.
  private static func readPoints(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard node.integer("batch_dims", 0) == 0 else { throw reader.error(node, "batch_dims are not supported") }
    guard node.inputs.count > 1, let points = reader.values(node.inputs[1]) else {
      throw reader.error(node, "its indices are computed from the data; only constants are supported")
    }
    let shapes = try reader.shapes(node, input: 0)
    guard let depth = points[0].shape.last, (1...max(1, shapes[0].count)).contains(depth) else {
      throw reader.error(node, "indices of the shape \(points[0].shape) do not fit the shape \(shapes[0])")
    }
    var joined: [Tensor] = []
    for (version, shape) in shapes.enumerated() {
      let points = points[min(version, points.count - 1)]
      let places = (0..<points.count / depth).map { point in
        shape.prefix(depth).indices.reduce(0) { place, axis in
          let index = Int(points.values[point * depth + axis])
          return place * shape[axis] + min(max(index < 0 ? index + shape[axis] : index, 0), shape[axis] - 1)
        }
      }
      joined.append(Tensor(shape: points.shape.dropLast(), values: places.map { Float($0) }))
    }
    let behind = Array(shapes[0].dropFirst(depth))
    guard shapes[0][0] == shapes[shapes.count - 1][0] else {
      return try readOwn(node, joined, width: shapes[0][1..<depth].reduce(1, *), behind, &reader)
    }
    guard joined.allSatisfy({ $0 == joined[0] }) else {
      throw reader.error(node, "its indices depend on the size of the batch")
    }
    let flat = try reader.appendPart(
      node, "joined", Reshaping(target: [-1] + behind, allowsZero: true), inputs: [node.inputs[0]])
    let places = reader.constant(of: node, "places", joined[0])
    try reader.append(node, Gathering(axis: 0), inputs: [flat, places], isWhole: reader.isWhole(node.inputs[0]))
  }

  /// Places in all rows one after the other, where each row names its own alone: a Gather within the row.
  ///
  /// Exporters write the mask of attention so, `mask[row, place]`, with the numbers of the rows computed from the batch.
  /// - Parameter width: Elements of a row that are picked from, each of the shape `behind`.
  private static func readOwn(
    _ node: OnnxNode, _ versions: [Tensor], width: Int, _ behind: [Int], _ reader: inout OnnxReader
  ) throws(InputError) {
    let first = versions[0].shape.isEmpty ? versions[0] : versions[0].rows(0..<1)
    let isOwn = zip(versions, reader.batches).allSatisfy { places, batch in
      places.shape.first == batch && first.values.allSatisfy { (0..<Float(width)).contains($0) }
        && places.values.indices.allSatisfy { index in
          let (row, place) = index.quotientAndRemainder(dividingBy: first.count)
          return places.values[index] == Float(row * width) + first.values[place]
        }
    }
    guard isOwn else { throw reader.error(node, "it picks from other rows", suggestion: "fix the batch with --shape") }
    let rows = try reader.appendPart(
      node, "rows", Reshaping(target: [-1, width] + behind, allowsZero: true), inputs: [node.inputs[0]])
    let places = reader.constant(
      of: node, "places", Tensor(shape: Array(first.shape.dropFirst()), values: first.values))
    try reader.append(node, Gathering(axis: 1), inputs: [rows, places], isWhole: reader.isWhole(node.inputs[0]))
  }

  func write(_ draft: inout OnnxDraft) {
    draft.insert("Cast", [.integer("to", 7)], input: 1)
    draft.attributes = [.integer("axis", axis)]
  }
}

extension ElementGathering: OnnxOperator {
  static let types = ["GatherElements"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    try reader.append(
      node, ElementGathering(axis: node.integer("axis", 0)), inputs: node.inputs,
      isWhole: reader.isWhole(node.inputs[0])
    )
  }

  func write(_ draft: inout OnnxDraft) {
    draft.insert("Cast", [.integer("to", 7)], input: 1)
    draft.attributes = [.integer("axis", axis)]
  }
}
