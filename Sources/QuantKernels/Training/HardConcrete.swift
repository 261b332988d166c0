// Gates that are exactly zero with a probability that has a derivative: pruning by gradient descent.

internal import SimEngine

/// The hard concrete distribution.
///
/// Louizos, Welling, Kingma, "Learning sparse neural networks through L0 regularization", ICLR 2018: a binary concrete
/// variable of temperature beta, stretched to (gamma, zeta) and cut to [0, 1].
enum HardConcrete {
  /// Lower end of the stretched interval.
  static let gamma = -0.1
  /// Upper end.
  static let zeta = 1.1
  /// Temperature.
  static let beta = 2.0 / 3

  private static func sigmoid(_ x: Double) -> Double { 1 / (1 + DeterministicMath.exp(-x)) }

  /// A gate drawn with a uniform number: the stretched variable, the gate, and its derivative by log alpha.
  static func sample(logAlpha: Double, uniform u: Double) -> (stretched: Double, gate: Double, slope: Double) {
    let logit = DeterministicMath.log(u) - DeterministicMath.log(1 - u)
    let s = sigmoid((logit + logAlpha) / beta)
    let stretched = s * (zeta - gamma) + gamma
    let isInside = stretched > 0 && stretched < 1
    return (stretched, min(1, max(0, stretched)), isInside ? s * (1 - s) / beta * (zeta - gamma) : 0)
  }

  /// The probability that a gate is not zero.
  static func probabilityOfNonzero(logAlpha: Double) -> Double {
    sigmoid(logAlpha - beta * DeterministicMath.log(-gamma / zeta))
  }

  /// The gate used when the network is not trained.
  static func gate(logAlpha: Double) -> Double {
    min(1, max(0, sigmoid(logAlpha) * (zeta - gamma) + gamma))
  }
}

/// Training with a gate on every input of every dense layer and a price for each gate that is open.
package struct GateTraining: Sendable {
  /// What to train for.
  package struct Settings: Sendable {
    /// The price; the loss grows by lambda / rows * sum of P(gate != 0) * outputs of the layer.
    package var lambda = 0.1
    /// Passes over the rows.
    package var epochs = 60
    /// Rows of a step.
    var batch = 32
    /// Rate of Adam for weights.
    package var rate: Float = 3e-3
    /// Whether the rate for weights is lowered as far as the model needs.
    package var choosesRate = false
    /// Rate of Adam for log alpha.
    var gateRate: Float = 2e-2
    /// Where log alpha starts.
    var logAlpha: Float = 2
    /// Decides order and gates.
    package var seed: UInt64 = 1

    /// The standard settings.
    package init() {}
  }

  /// The trained network, its gates multiplied into the weights.
  package let network: Network
  /// Open gates of each dense layer, in execution order.
  package let openGates: [Int]

  /// Trains a network that has passed `GradientTape.check`, with this rate for its weights.
  package init(_ start: Network, rows: DataRows, settings: Settings, objective: TrainingObjective, rate: Float) {
    var network = start
    let layers = network.quantizableNodes.filter { start.nodes[$0].operation.own is Dense }
    var logAlphas: [Int: [Float]] = [:]
    for layer in layers {
      logAlphas[layer] = [Float](repeating: settings.logAlpha, count: network.weight(of: layer).shape[1])
    }
    var weightOptimizer = Optimizer(.adam(rate: rate))
    var gateOptimizer = Optimizer(.adam(rate: settings.gateRate))
    var random = RandomStream(
      StreamKey(seed: settings.seed, replication: 0, entity: "gate training", purpose: "order and gates"))
    for _ in 0..<settings.epochs {
      var order = Array(0..<rows.count)
      random.shuffle(&order)
      for first in stride(from: 0, to: order.count, by: settings.batch) {
        let batch = Array(order[first..<min(order.count, first + settings.batch)])
        var slopes: [Int: [Float]] = [:]
        var gates: [Int: [Float]] = [:]
        for layer in layers {
          let samples = logAlphas[layer]?.map {
            HardConcrete.sample(logAlpha: Double($0), uniform: random.uniformOpen())
          }
          slopes[layer] = samples?.map { Float($0.slope) }
          gates[layer] = samples?.map { Float($0.gate) }
        }
        let gradients = network.gradients(rows: batch, of: rows.inputs, objective: objective) { index, _ in
          GradientTape.LayerChange(gates: gates[index])
        }
        weightOptimizer.step(&network, gradients.parameters)
        for layer in layers {
          guard var alphas = logAlphas[layer], let slopes = slopes[layer],
            let own = gradients.parameters["gates of \(layer)"]
          else { continue }
          let price = settings.lambda / Double(rows.count) * Double(network.weight(of: layer).shape[0])
          let gradient = alphas.indices.map { index in
            let open = HardConcrete.probabilityOfNonzero(logAlpha: Double(alphas[index]))
            return own[index] * slopes[index] + Float(price * open * (1 - open))
          }
          gateOptimizer.step(&alphas, gradient, name: "gates of \(layer)")
          logAlphas[layer] = alphas
        }
      }
    }
    var open: [Int] = []
    for layer in layers {
      guard let name = network.nodes[layer].weight, let alphas = logAlphas[layer] else { continue }
      let gates = alphas.map { Float(HardConcrete.gate(logAlpha: Double($0))) }
      var weight = network.weight(of: layer)
      for index in weight.values.indices { weight.values[index] *= gates[index % gates.count] }
      network.parameters[name] = weight
      open.append(gates.count { $0 > 0 })
    }
    self.network = network
    openGates = open
  }
}
