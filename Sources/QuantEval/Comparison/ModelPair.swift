package import TextFormats

/// An original model and another version of it, which run on the same rows.
///
/// Inputs and outputs are matched by name. Their order, their float type and whether the batch is fixed may differ.
package struct ModelPair {
  let original: Forward
  let other: Forward
  /// Rows that run together.
  let batch: Int
  /// The shapes of all tensors for such a batch.
  let shapes: (original: [String: [Int]], other: [String: [Int]])

  /// Floats that the intermediate tensors of one batch may take.
  private static let activationLimit = 1 << 25

  /// - Parameter source: The other model's file.
  /// - Throws: `InputError` if the models differ in their inputs or outputs.
  package init(original: Network, other: Network, rows: Int, source: String) throws(InputError) {
    self.original = Forward(original)
    self.other = Forward(other)
    let rowShapes = try NetworkCheck.shapes(of: original, batch: original.fixedBatch ?? 1, source: source)
    let rowSize = original.nodes.reduce(1) { $0 + (rowShapes[$1.output]?.reduce(1, *) ?? 0) }
    // A model with several fixed inputs counts its whole batch as one row.
    let otherBatch = other.fixedBatch.map { other.inputPart(original.inputs[0].name)?.rowShape.first ?? $0 }
    batch = original.fixedBatch ?? otherBatch ?? max(1, min(rows, 64, Self.activationLimit / rowSize))
    shapes = (
      try NetworkCheck.shapes(of: original, batch: batch, source: source),
      try NetworkCheck.shapes(of: other, batch: other.fixedBatch ?? batch, source: source)
    )
    try checkSame("input", original.inputs.map(\.name), other.inputs.map(\.name), source: source)
    try checkSame("output", original.outputNames, other.outputNames, source: source)
    for name in original.inputs.map(\.name) {
      let types = [original, other].map { $0.inputPart(name)?.type ?? .float }
      guard types[0].isFloating == types[1].isFloating else {
        throw InputError(
          InputPlace(source: source, path: "input '\(name)'"), "its type is \(types[1]), the original's is \(types[0])")
      }
    }
  }

  static func checkNames(_ role: String, _ expected: [String], _ found: [String], source: String) throws(InputError) {
    func list(_ names: [String]) -> String { names.map { "'\($0)'" }.joined(separator: ", ") }
    guard Set(expected) == Set(found) else {
      throw InputError(
        InputPlace(source: source), "its \(role)s are \(list(found)), the original's are \(list(expected))")
    }
  }

  private func checkSame(_ role: String, _ expected: [String], _ found: [String], source: String) throws(InputError) {
    try Self.checkNames(role, expected, found, source: source)
    for name in expected where shapes.original[name] != shapes.other[name] {
      throw InputError(
        InputPlace(source: source, path: "\(role) '\(name)'"),
        "its shape is \(shapes.other[name] ?? []), the original's is \(shapes.original[name] ?? [])")
    }
  }

  /// Calls `body` with each batch and the number of its rows that count.
  ///
  /// A fixed batch is filled with its last row.
  func forEachBatch(_ rows: Tensor, _ body: (_ batch: Tensor, _ count: Int) -> Void) {
    let isFixed = original.network.fixedBatch ?? other.network.fixedBatch != nil
    for start in stride(from: 0, to: rows.shape[0], by: batch) {
      let count = min(batch, rows.shape[0] - start)
      body(rows.rows((0..<(isFixed ? batch : count)).map { start + min($0, count - 1) }), count)
    }
  }

  /// Runs the other model on a batch of the original's rows.
  /// - Parameter visit: Sees each computed tensor, and returns the value to continue with.
  func runOther(_ batch: Tensor, visit: (_ name: String, _ tensor: Tensor) -> Tensor) {
    var inputs: [String: Tensor] = [:]
    for name in original.network.inputs.map(\.name) {
      let tensor = original.network.inputPart(name)?.compute([batch]) ?? batch
      inputs[name] = HalfPrecision(other.network.inputPart(name)?.type)?.rounded(tensor) ?? tensor
    }
    let placeholder = Tensor(shape: [other.network.fixedBatch ?? batch.shape[0]] + other.network.inputShape)
    withoutActuallyEscaping(visit) { visit in
      _ = other.run(placeholder, round: { name, tensor in inputs[name] ?? visit(name, tensor) })
    }
  }

  /// Outputs of the other model, in the layouts of the original's.
  func otherOutputs(_ layouts: [OutputLayout], of rows: Tensor) -> [Tensor] {
    var outputs = layouts.map { _ in Tensor(shape: [0], values: []) }
    forEachBatch(rows) { batch, count in
      runOther(batch) { name, tensor in
        if let index = layouts.firstIndex(where: { $0.name == name }) {
          original.append(tensor, layouts[index], of: batch, count: count, to: &outputs[index])
        }
        return tensor
      }
    }
    return outputs
  }
}

extension Network {
  /// The operator that takes an input out of a row; `nil` if the row is the input.
  fileprivate func inputPart(_ name: String) -> InputPart? {
    producer(of: name).flatMap { nodes[$0].operation.as(InputPart.self) }
  }
}
