// Operators of files that stand for constants: what they give is known when a model is read.

internal import TextFormats

/// Constant, ConstantOfShape, Shape, Size, Range.
enum ConstantForm: OnnxForm {
  static let types = ["Constant", "ConstantOfShape", "Shape", "Size", "Range"]
  /// More elements than a constant that a graph computes should have.
  private static let limit = 1 << 26

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    switch node.type {
    case "Constant": try readConstant(node, &reader)
    case "Shape", "Size":
      let shapes = try reader.shapes(node, input: 0).map { shape -> Tensor in
        if node.type == "Size" { return Tensor(shape: [], values: [Float(shape.reduce(1, *))]) }
        // A part of the extents, since opset 15.
        func bound(_ name: String, _ standard: Int) -> Int {
          let given = node.integer(name, standard)
          return min(max(given < 0 ? given + shape.count : given, 0), shape.count)
        }
        let (start, end) = (bound("start", 0), bound("end", shape.count))
        let part = start < end ? shape[start..<end].map { Float($0) } : []
        return Tensor(shape: [part.count], values: part)
      }
      try reader.setConstant(node, shapes, isWhole: true)
    case "ConstantOfShape":
      let value = node.attribute("value")?.tensor
      let versions = try reader.versions(node) { version throws(InputError) in
        let shape = try reader.integers(node, input: 0, "shape", version: version)
        try reader.checkConstant(node, shape)
        return Tensor(shape: shape, repeating: value?.tensor.values.first ?? 0)
      }
      try reader.setConstant(node, versions, isWhole: !(value?.type.isFloating ?? true))
    default:
      let versions = try reader.versions(node) { version throws(InputError) in
        func number(_ input: Int, _ what: String) throws(InputError) -> Float {
          guard let value = try reader.required(node, input: input, what, version: version).values.first else {
            throw reader.error(node, "its \(what) is empty")
          }
          return value
        }
        let (start, end, step) = (try number(0, "start"), try number(1, "limit"), try number(2, "step"))
        let count = ((end - start) / step).rounded(.up)
        guard count.isFinite, count <= Float(limit) else { throw reader.error(node, "its range has no end") }
        let values = (0..<Int(max(0, count))).map { start + Float($0) * step }
        return Tensor(shape: [values.count], values: values)
      }
      try reader.setConstant(node, versions, isWhole: reader.isWhole(node.inputs[0]))
    }
  }

  private static func readConstant(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    if let tensor = node.attribute("value")?.tensor {
      try reader.setConstant(node, [tensor.tensor], type: tensor.type)
    } else if let float = node.attribute("value_float")?.float {
      try reader.setConstant(node, [Tensor(shape: [], values: [float])], isWhole: false)
    } else if let integer = node.attribute("value_int")?.integer {
      try reader.setConstant(node, [Tensor(shape: [], values: [Float(integer)])], isWhole: true)
    } else if let list = node.attribute("value_floats") {
      try reader.setConstant(node, [Tensor(shape: [list.floats.count], values: list.floats)], isWhole: false)
    } else if let list = node.attribute("value_ints") {
      let values = list.integers.map { Float($0) }
      try reader.setConstant(node, [Tensor(shape: [values.count], values: values)], isWhole: true)
    } else {
      throw reader.error(node, "a constant of this kind is not supported")
    }
  }
}

/// If: the branch that a constant condition chooses takes its place.
enum BranchForm: OnnxForm {
  static let types = ["If"]

  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError) {
    guard let condition = reader.known(node.inputs.first ?? "")?.values.first else {
      throw reader.error(
        node, "its condition is computed from the data", suggestion: "fix the input that decides it: --set NAME=VALUE")
    }
    guard let branch = node.attribute(condition != 0 ? "then_branch" : "else_branch")?.graph else {
      throw reader.error(node, "it has no branch for this condition")
    }
    try reader.inline(OnnxGraph(branch), of: node)
  }
}
