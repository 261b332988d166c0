package import TextFormats

/// What makes a list of nodes a network: known tensors, fitting shapes, finite parameters.
package struct NetworkCheck {
  /// Name of the model's file in messages.
  let source: String

  /// The axis of the scored output that is the batch; `nil` where the batch is 1 and the output has none.
  /// - Throws: `InputError` with everything that is wrong.
  func check(_ network: Network) throws(InputError) -> Int? {
    var findings: [InputDiagnostic] = []
    for name in network.nodes.flatMap(\.parameters) {
      guard let tensor = network.parameters[name] else { continue }
      if let index = tensor.values.firstIndex(where: { !$0.isFinite }) {
        findings.append(finding("tensor '\(name)'", "element \(index) is \(tensor.values[index])"))
      }
    }
    guard findings.isEmpty else { throw InputError(findings) }
    func output(_ batch: Int) throws(InputError) -> [Int] {
      let shapes = try Self.shapes(of: network, batch: batch, source: source)
      for name in network.outputNames where shapes[name] == nil {
        throw InputError(place("output '\(name)'"), "nothing computes it")
      }
      return shapes[network.outputName] ?? []
    }
    let shape = try output(network.fixedBatch ?? 2)
    if let batch = network.fixedBatch {
      if shape.first == batch { return 0 }
      guard batch == 1 else {
        throw InputError(
          place("output '\(network.outputName)'"), "its shape \(shape) has no row for each of \(batch) rows")
      }
      return nil
    }
    let other = try output(3)
    guard let axis = shape.indices.first(where: { $0 < other.count && shape[$0] != other[$0] }) else {
      throw InputError(place("output '\(network.outputName)'"), "it is not a batch of rows")
    }
    return axis
  }

  private func place(_ path: String) -> InputPlace { InputPlace(source: source, path: path) }
  private func finding(_ path: String, _ message: String) -> InputDiagnostic {
    InputDiagnostic(place: place(path), message: message)
  }

  /// Shapes of all tensors for a batch.
  /// - Throws: `InputError` naming the node whose inputs are missing or do not fit.
  package static func shapes(of network: Network, batch: Int, source: String) throws(InputError) -> [String: [Int]] {
    var shapes: [String: [Int]] = [:]
    func mismatch(_ path: String, _ message: String) -> InputError {
      InputError(InputPlace(source: source, path: path), message)
    }
    do throws(ShapeMismatch) { shapes[network.inputName] = try Shapes.limited([batch] + network.inputShape) } catch {
      throw mismatch("input '\(network.inputName)'", error.message)
    }
    for node in network.nodes {
      let path = "node '\(node.name)' (\(node.operation.name))"
      func shape(_ name: String, _ isParameter: Bool) throws(InputError) -> [Int] {
        if !isParameter, let known = shapes[name] { return known }
        guard let tensor = network.parameters[name] else {
          throw mismatch(path, "the tensor '\(name)' is neither a parameter nor computed before")
        }
        return tensor.shape
      }
      var inputs: [[Int]] = []
      for name in node.inputs { inputs.append(try shape(name, false)) }
      var parameters: [[Int]] = []
      for name in node.parameters { parameters.append(try shape(name, true)) }
      guard shapes[node.output] == nil else { throw mismatch(path, "the tensor '\(node.output)' is computed twice") }
      do throws(ShapeMismatch) {
        shapes[node.output] = try node.operation.own.shape(of: inputs + parameters)
      } catch { throw mismatch(path, error.message) }
    }
    return shapes
  }
}
