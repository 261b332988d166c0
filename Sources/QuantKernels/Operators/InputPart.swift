/// One input of a network that has several: rows hold all of them one after the other, and this takes its own part.
///
/// So a network reads one tensor of rows whatever its inputs are, and everything that runs, calibrates or trains networks
/// need not know of more.
package struct InputPart: Operator {
  /// Where it begins in a row.
  var offset: Int
  /// Its shape, the batch aside.
  package var rowShape: [Int]
  /// The axis that the batch has in it; `nil` where it has none, and is the same for all rows.
  var batchAxis: Int?
  /// The element type that the file declares, by its number there.
  package var elementType: Int64

  package init(offset: Int, rowShape: [Int], batchAxis: Int? = nil, elementType: Int64) {
    self.offset = offset
    self.rowShape = rowShape
    self.batchAxis = batchAxis
    self.elementType = elementType
  }

  package var type: OnnxTensor.ElementType? { OnnxTensor.ElementType(rawValue: elementType) }
  package var name: String { "input" }
  package var quantization: QuantizationRule { .float }

  package func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard let batch = inputs.first?.first, inputs[0].dropFirst().reduce(1, *) >= offset + rowShape.reduce(1, *) else {
      throw ShapeMismatch("rows of shape \(inputs.first ?? []) do not hold it")
    }
    var shape = rowShape
    if let batchAxis { shape.insert(batch, at: batchAxis) }
    return shape
  }

  package func compute(_ inputs: [Tensor]) -> Tensor {
    let (width, count) = (inputs[0].rowCount, rowShape.reduce(1, *))
    let rows = batchAxis == nil ? 1 : inputs[0].shape[0]
    var values: [Float] = []
    values.reserveCapacity(rows * count)
    for row in 0..<rows {
      let first: Int = row * width + offset
      values += inputs[0].values[first..<first + count]
    }
    if let precision = HalfPrecision(type) {
      values = precision.rounded(Tensor(shape: [values.count], values: values)).values
    }
    guard let batchAxis, batchAxis > 0 else {
      return Tensor(shape: (batchAxis == nil ? [] : [rows]) + rowShape, values: values)
    }
    var order = Array(1...rowShape.count)
    order.insert(0, at: batchAxis)
    return Rearrangement.transpose(Tensor(shape: [rows] + rowShape, values: values), order)
  }
}

extension Network {
  /// Where the size of the batch can be read.
  package var batchSource: (tensor: String, axis: Int) {
    for node in nodes {
      if let axis = node.operation.as(InputPart.self)?.batchAxis { return (node.output, axis) }
    }
    return (inputName, 0)
  }
}
