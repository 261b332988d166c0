// What operators ask about their inputs: shapes, constants, and how both depend on the batch.

internal import TextFormats

/// What is known of a tensor while a model is read.
struct OnnxEdge {
  /// Its shape, for each number of rows that is thought of; one where they are the same.
  var shapes: [[Int]]
  /// Its elements if they are constant, likewise.
  var values: [Tensor]?
  /// Its element type in the file; here all are floats.
  var type: OnnxTensor.ElementType
  /// How it was dequantized.
  ///
  /// A constant that is computed from a dequantized one inherits this, so its values need a check.
  var dequantized: StoredQuantization?
}

extension OnnxReader {
  /// The tensor that a name stands for.
  func resolved(_ name: String) -> String {
    var name = name
    while let alias = aliases[name], alias != name { name = alias }
    return name
  }

  func edge(_ name: String) -> OnnxEdge? { edges[name] ?? edges[resolved(name)] }

  /// A constant that is the same for any batch.
  func known(_ name: String) -> Tensor? {
    guard let values = edge(name)?.values, values.count == 1 else { return nil }
    return values[0]
  }

  /// A constant, for each number of rows if it depends on it.
  func values(_ name: String) -> [Tensor]? { edge(name)?.values }

  /// The element type of a tensor.
  func type(of name: String) -> OnnxTensor.ElementType? { edge(name)?.type }

  /// Whether a tensor has whole numbers.
  func isWhole(_ name: String) -> Bool { !(edge(name)?.type.isFloating ?? true) }

  /// The shapes of an input, one for each number of rows.
  func shapes(_ node: OnnxNode, input: Int) throws(InputError) -> [[Int]] {
    guard node.inputs.count > input, let shapes = edge(node.inputs[input])?.shapes, !shapes.isEmpty else {
      throw error(node, "it has no input \(input + 1)")
    }
    return batches.indices.map { shapes[min($0, shapes.count - 1)] }
  }

  /// The shape of an input, for the first number of rows.
  func shape(_ node: OnnxNode, input: Int) throws(InputError) -> [Int] { try shapes(node, input: input)[0] }

  /// The constant behind an input; `nil` if the input is not given.
  /// - Parameter version: For which number of rows; without it the constant must not depend on it.
  func constant(_ node: OnnxNode, input: Int, _ what: String, version: Int? = nil) throws(InputError) -> Tensor? {
    guard node.inputs.count > input, !node.inputs[input].isEmpty else { return nil }
    guard let values = edge(node.inputs[input])?.values else {
      throw error(node, "its \(what) '\(node.inputs[input])' is computed from the data; only constants are supported")
    }
    guard version != nil || values.count == 1 else { throw error(node, "its \(what) depends on the size of the batch") }
    return values[min(version ?? 0, values.count - 1)]
  }

  /// The constant behind an input that must be there.
  func required(_ node: OnnxNode, input: Int, _ what: String, version: Int? = nil) throws(InputError) -> Tensor {
    guard let tensor = try constant(node, input: input, what, version: version) else {
      throw error(node, "it has no \(what)")
    }
    return tensor
  }

  /// The whole numbers behind an input.
  func integers(_ node: OnnxNode, input: Int, _ what: String, version: Int? = nil) throws(InputError) -> [Int] {
    let tensor = try required(node, input: input, what, version: version)
    guard isWhole(node.inputs[input]) || tensor.count == 0 else {
      throw error(node, "its \(what) are not whole numbers")
    }
    // Files write "to the end" as the largest number there is.
    return tensor.values.map { $0.isNaN ? 0 : Int(min(max($0, -0x1p60), 0x1p60)) }
  }

  /// Axes are an attribute in older opsets and an input since.
  func axes(_ node: OnnxNode, inputSinceOpset: Int64) throws(InputError) -> [Int] {
    guard opset >= inputSinceOpset, node.inputs.count > 1, !node.inputs[1].isEmpty else { return node.integers("axes") }
    return try integers(node, input: 1, "axes")
  }

  /// What a body gives for each number of rows; one tensor where it is always the same.
  func versions(
    _ node: OnnxNode, _ body: (_ version: Int) throws(InputError) -> Tensor
  ) throws(InputError) -> [Tensor] {
    var versions: [Tensor] = []
    for index in batches.indices { versions.append(try body(index)) }
    return versions
  }

  /// Extents that may depend on the batch: those that do are `nil`.
  /// - Parameter followBatch: Whether they must be the batch itself.
  func extents(_ node: OnnxNode, _ shapes: [[Int]], followBatch: Bool = false) throws(InputError) -> [Int?] {
    guard let first = shapes.first, shapes.allSatisfy({ $0.count == first.count }) else {
      throw error(node, "the number of its axes depends on the size of the batch")
    }
    var extents: [Int?] = []
    for axis in first.indices {
      let isFixed = shapes.allSatisfy { $0[axis] == first[axis] }
      guard isFixed || !followBatch || zip(shapes, batches).allSatisfy({ $0[axis] == $1 }) else {
        throw error(node, "an extent of it grows otherwise than the batch")
      }
      extents.append(isFixed ? first[axis] : nil)
    }
    return extents
  }

  /// The axis of a tensor that grows with the batch.
  func batchAxis(_ shapes: [[Int]]) -> Int? {
    guard let first = shapes.first, let last = shapes.last, first.count == last.count else { return nil }
    return first.indices.first { first[$0] != last[$0] }
  }

  /// Whether axes (all where none are named) include that of the batch.
  func coversBatch(_ name: String, axes: [Int]) -> Bool {
    guard let shapes = edge(name)?.shapes, edge(name)?.values == nil, let axis = batchAxis(shapes) else { return false }
    return axes.isEmpty || axes.contains(axis) || axes.contains(axis - shapes[0].count)
  }

  /// Whether a new shape, whose batch is on an axis, puts elements of different rows together.
  ///
  /// Axes beside that of the batch may be joined with it and parted from it again; what lies before and behind it must not
  /// change places.
  func mixesRows(_ node: OnnxNode, _ targets: [[Int]], _ axis: Int) throws(InputError) -> Bool {
    let shapes = try shapes(node, input: 0)
    guard let old = batchAxis(shapes), let last = shapes.last else { return true }
    // How many elements of the axis belong to one row.
    let own = max(1, last[old] - shapes[0][old])
    let (before, behind) = (shapes[0].prefix(old).reduce(own, *), shapes[0].dropFirst(old + 1).reduce(own, *))
    let (first, second) = (targets[0].prefix(axis).reduce(1, *), targets[0].dropFirst(axis + 1).reduce(1, *))
    return first == 0 || second == 0 || !before.isMultiple(of: first) || !behind.isMultiple(of: second)
  }
}
