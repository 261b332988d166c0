package import TextFormats

extension ModelPair {
  /// Floats that the intermediate tensors of one batch may take.
  private static let activationLimit = 1 << 25

  /// - Parameter source: The other model's file.
  /// - Throws: `InputError` if the models differ in their inputs or outputs.
  package init(original: Network, other: Network, rows: Int, source: String) throws(InputError) {
    let rowShapes = try NetworkCheck.shapes(of: original, batch: original.fixedBatch ?? 1, source: source)
    let rowSize = original.nodes.reduce(1) { $0 + (rowShapes[$1.output]?.reduce(1, *) ?? 0) }
    // A model with several fixed inputs counts its whole batch as one row.
    let otherBatch = other.fixedBatch.map { other.inputPart(original.inputs[0].name)?.rowShape.first ?? $0 }
    let batch = original.fixedBatch ?? otherBatch ?? max(1, min(rows, 64, Self.activationLimit / rowSize))
    let shapes = (
      try NetworkCheck.shapes(of: original, batch: batch, source: source),
      try NetworkCheck.shapes(of: other, batch: other.fixedBatch ?? batch, source: source)
    )
    self.init(original: Forward(original), other: Forward(other), batch: batch, shapes: shapes)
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
}
