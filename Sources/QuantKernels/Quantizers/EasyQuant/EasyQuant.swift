// Scales searched for the output that points in the same direction as that of the float layer.

/// EasyQuant's search.
///
/// Di Wu, Qi Tang, Yongle Zhao, Ming Zhang, Ying Fu, Debing Zhang, "EasyQuant: Post-training quantization via scale
/// optimization", 2020: layer by layer, with the input that the already quantized layers give, first the scale of the
/// weight and then that of the input is chosen from a grid around largest integer / largest magnitude so that the mean
/// cosine of quantized and float outputs (bias included, before the activation) is largest. S multiplies:
/// q = clip(round(x S)).
package struct EasyQuant: Sendable {
  /// Lower end of the grid as a multiple of the first scale.
  var alpha = 0.5
  /// Upper end.
  var beta = 2.0
  /// Points of the grid, both ends among them.
  var steps = 100
  /// How often each layer alternates between weight and input.
  var rounds = 1
  /// Calibration rows that are looked at, from the first.
  package var rowLimit = 50
  /// Receives the progress of each search.
  package var observer: (@Sendable (Event) -> Void)?

  /// A step of a search.
  package enum Event: Sendable {
    case started(layers: Int)
    /// `fraction` is the share of all multiplications that is done.
    case advanced(layer: Int, layers: Int, fraction: Double)
    /// The result of the guarded variant.
    case guarded(accepted: Int, layers: Int, heldBackRows: Int, gain_dB: Double)
  }

  /// The paper's settings, section 3.2.
  package init() {}

  /// A grid of its own; 0.2 and 3 is a wider one that is also met.
  package init(alpha: Double, beta: Double, steps: Int = 100, rounds: Int = 1) {
    self.alpha = alpha
    self.beta = beta
    self.steps = steps
    self.rounds = rounds
  }

  /// What was found for a layer.
  package struct Layer: Sendable {
    /// Index of its node.
    let node: Int
    /// Multiplying scale of the weight, one or one a channel.
    let weightScales: [Double]
    /// Where on the grid each is: 0 is the first scale, k the k-th point.
    let weightIndices: [Int]
    /// Multiplying scale of the input.
    let inputScale: Double
    /// Where on the grid it is.
    let inputIndex: Int
    /// Mean cosine with the first scales and with the chosen ones.
    let cosine: (before: Double, after: Double)
  }

  /// The first scale S and then the grid: S times equidistant factors from alpha to beta.
  ///
  /// The factors are computed before S is multiplied: at 7 bits one of them is 5/6, where the largest weight lies exactly
  /// between two integers (63 * 5/6 = 52.5), and the last bit of the product decides which one it gets.
  func candidates(_ scale: Double) -> [Double] {
    let step = steps > 1 ? (beta - alpha) / Double(steps - 1) : 0
    return [scale] + (0..<steps).map { scale * ($0 > 0 && $0 == steps - 1 ? beta : Double($0) * step + alpha) }
  }
}
