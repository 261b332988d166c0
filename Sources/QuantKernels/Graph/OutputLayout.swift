/// Where an output of a network has its rows.
package struct OutputLayout: Sendable {
  package let name: String
  /// `nil` where it has no such axis because the batch is 1.
  package let batchAxis: Int?

  package init(name: String, batchAxis: Int?) {
    self.name = name
    self.batchAxis = batchAxis
  }

  /// The output with its batch axis in front.
  func batchFirst(_ output: Tensor) -> Tensor {
    guard let axis = batchAxis else { return Tensor(shape: [1] + output.shape, values: output.values) }
    guard axis > 0 else { return output }
    return Rearrangement.transpose(output, [axis] + output.shape.indices.filter { $0 != axis })
  }

  /// The output of a batch, with one row for each of its rows.
  func rows(_ output: Tensor, batch: Int) -> Tensor {
    // Some detectors list the anchors of all rows along one axis.
    guard batchAxis == 0, output.shape[0] > batch, output.shape[0].isMultiple(of: batch) else {
      return batchFirst(output)
    }
    return Tensor(shape: [batch, output.shape[0] / batch] + output.shape.dropFirst(), values: output.values)
  }
}

extension Network {
  package var outputLayout: OutputLayout { OutputLayout(name: outputName, batchAxis: outputBatchAxis) }

  /// The input that marks the padded tokens of an output, if there is one.
  package func paddingMask(for output: Tensor) -> InputPart? {
    guard output.shape.count > 2,
      let mask = nodes.first(where: { $0.output == "attention_mask" })?.operation.as(InputPart.self)
    else { return nil }
    return mask.batchAxis == 0 && mask.rowShape == [output.shape[1]] ? mask : nil
  }
}
