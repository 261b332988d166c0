/// One input of a network that has several: rows hold all of them one after the other, and this takes its own part.
///
/// So a network reads one tensor of rows whatever its inputs are, and everything that runs, calibrates or trains networks
/// need not know of more.
struct InputPart: Operator {
  /// Where it begins in a row.
  var offset: Int
  /// Its shape, the batch aside.
  var rowShape: [Int]
  /// The axis that the batch has in it; `nil` where it has none, and is the same for all rows.
  var batchAxis: Int?
  /// The element type that the file declares, by its number there.
  var elementType: Int64

  var type: OnnxTensor.ElementType? { OnnxTensor.ElementType(rawValue: elementType) }
  var name: String { "input" }
  var quantization: QuantizationRule { .float }

  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int] {
    guard let batch = inputs.first?.first, inputs[0].dropFirst().reduce(1, *) >= offset + rowShape.reduce(1, *) else {
      throw ShapeMismatch("rows of shape \(inputs.first ?? []) do not hold it")
    }
    var shape = rowShape
    if let batchAxis { shape.insert(batch, at: batchAxis) }
    return shape
  }

  func compute(_ inputs: [Tensor]) -> Tensor {
    let (width, count) = (inputs[0].rowCount, rowShape.reduce(1, *))
    let rows = batchAxis == nil ? 1 : inputs[0].shape[0]
    var values: [Float] = []
    values.reserveCapacity(rows * count)
    for row in 0..<rows { values += inputs[0].values[row * width + offset..<row * width + offset + count] }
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
