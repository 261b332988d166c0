// Plain training of a float network on rows, for classes or for values.

internal import SimEngine

/// Training with Adam, in epochs over shuffled rows.
package struct NetworkTraining: Sendable {
  /// What the outputs should be.
  package enum Targets: Sendable {
    /// The class of each row; the loss is softmax cross-entropy.
    case classes([Int])
    /// One number a row and output; the loss is the mean squared error.
    case values(Tensor)
    /// What each choice costs, one number a row and output; the loss is the cost that is expected of the softmax.
    case costs(Tensor, smoothing: Float)
  }

  /// Passes over the rows.
  package var epochs = 20
  /// Rows of a step.
  var batch = 64
  /// The rate of Adam.
  package var rate: Float = 1e-3
  /// Share of the rate that is left in the last epoch; it falls by the same step every epoch.
  package var lastRate: Float = 1
  /// Decides the order of the rows.
  package var seed: UInt64 = 1
  /// Whether weights that are zero at the start stay zero: fine-tuning after pruning.
  package var keepsZeros = false

  /// The standard settings.
  package init() {}

  /// Trains a checked network, and shows it after each epoch.
  package func train(
    _ start: Network, inputs: Tensor, objective: TrainingObjective,
    progress: (_ epoch: Int, _ loss: Double, Network) -> Void
  ) -> (network: Network, losses: [Double]) {
    let count = inputs.shape[0]
    var network = start
    var optimizer = Optimizer(.adam(rate: rate))
    var zeros: [String: [Int]] = [:]
    for index in keepsZeros ? start.quantizableNodes : [] {
      guard let name = start.nodes[index].weight, let weight = start.parameters[name] else { continue }
      zeros[name] = weight.values.indices.filter { weight.values[$0] == 0 }
    }
    var losses: [Double] = []
    for epoch in 0..<epochs {
      var random = RandomStream(
        StreamKey(seed: seed, replication: UInt64(epoch), entity: "training", purpose: "order of rows"))
      var order = Array(0..<count)
      random.shuffle(&order)
      optimizer.share = 1 - (1 - lastRate) * Float(epoch) / Float(max(1, epochs - 1))
      var sum = 0.0
      for first in stride(from: 0, to: count, by: max(1, batch)) {
        let rows = Array(order[first..<min(count, first + max(1, batch))])
        let gradients = network.gradients(rows: rows, of: inputs, objective: objective)
        sum += gradients.loss * Double(rows.count)
        for name in network.parameters.names {
          guard let own = gradients.parameters[name], var tensor = network.parameters[name] else { continue }
          optimizer.step(&tensor.values, own, name: name)
          for index in zeros[name] ?? [] { tensor.values[index] = 0 }
          network.parameters[name] = tensor
        }
      }
      losses.append(sum / Double(count))
      progress(epoch + 1, sum / Double(count), network)
    }
    return (network, losses)
  }
}

extension Network {
  /// A chain of dense layers with rectifiers between them, its weights drawn for rectifiers.
  ///
  /// He, Zhang, Ren, Sun, "Delving deep into rectifiers", ICCV 2015: standard deviation sqrt(2 / inputs).
  /// - Parameter widths: Length of the input row, of each hidden row and of the output row; at least two.
  package static func multilayer(_ name: String, widths: [Int], seed: UInt64) throws -> Network {
    precondition(widths.count >= 2 && widths.allSatisfy { $0 > 0 }, "a network has an input and an output")
    var random = RandomStream(StreamKey(seed: seed, replication: 0, entity: name, purpose: "initial weights"))
    var nodes: [Node] = []
    var parameters = ParameterTable()
    var tensor = "input"
    for layer in 1..<widths.count {
      let (inputs, outputs) = (widths[layer - 1], widths[layer])
      let spread = (2 / Double(inputs)).squareRoot()
      let own = "fc\(layer)"
      parameters["\(own).weight"] = Tensor(
        shape: [outputs, inputs], values: (0..<inputs * outputs).map { _ in Float(random.normal() * spread) })
      parameters["\(own).bias"] = Tensor(shape: [outputs])
      nodes.append(
        Node(
          name: own, operation: .dense(isGemm: true), inputs: [tensor], output: own,
          parameters: ["\(own).weight", "\(own).bias"]))
      tensor = own
      guard layer < widths.count - 1 else { break }
      nodes.append(Node(name: "relu\(layer)", operation: .relu, inputs: [tensor], output: "relu\(layer)"))
      tensor = "relu\(layer)"
    }
    return try Network(
      name: name, inputName: "input", inputShape: [widths[0]], outputName: tensor, nodes: nodes, parameters: parameters,
      source: name)
  }
}
