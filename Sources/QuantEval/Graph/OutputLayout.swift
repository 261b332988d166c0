/// Where an output of a network has its rows.
struct OutputLayout: Sendable {
  let name: String
  /// `nil` where it has no such axis because the batch is 1.
  let batchAxis: Int?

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
  var outputLayout: OutputLayout { OutputLayout(name: outputName, batchAxis: outputBatchAxis) }

  /// The selected output, or else the first one and all others that are computed for each row.
  var scoredLayouts: [OutputLayout] {
    guard !isOutputSelected, outputNames.count > 1 else { return [outputLayout] }
    let batches = fixedBatch.map { [$0] } ?? [2, 3]
    let byBatch = batches.map { try? NetworkCheck.shapes(of: self, batch: $0, source: name) }
    var layouts = [outputLayout]
    for output in outputNames where !layouts.contains(where: { $0.name == output }) {
      guard !inputs.contains(where: { $0.name == output }) else { continue }
      let shapes = byBatch.map { $0?[output] ?? [] }
      let axis = shapes[0].indices.first { axis in
        let perRow = axis == 0 && fixedBatch == nil ? max(1, shapes[0][0] / batches[0]) : 1
        return zip(shapes, batches).allSatisfy { $0.dropFirst(axis).first == perRow * $1 }
      }
      if fixedBatch == 1 {
        layouts.append(OutputLayout(name: output, batchAxis: axis == 0 ? 0 : nil))
      } else if let axis {
        layouts.append(OutputLayout(name: output, batchAxis: axis))
      }
    }
    return layouts
  }

  /// The same network, of which only one output is scored.
  func selecting(_ output: OutputLayout) -> Network {
    var network = self
    network.outputName = output.name
    network.outputBatchAxis = output.batchAxis
    network.isOutputSelected = true
    return network
  }

  /// The input that marks the padded tokens of an output, if there is one.
  func paddingMask(for output: Tensor) -> InputPart? {
    guard output.shape.count > 2,
      let mask = nodes.first(where: { $0.output == "attention_mask" })?.operation.as(InputPart.self)
    else { return nil }
    return mask.batchAxis == 0 && mask.rowShape == [output.shape[1]] ? mask : nil
  }
}
