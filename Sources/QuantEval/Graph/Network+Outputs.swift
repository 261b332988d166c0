extension Network {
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
}
