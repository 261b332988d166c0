// Bits where they are needed: a greedy search from 8 bits down.

/// A greedy search over the precisions of the layers' weights and inputs.
///
/// The idea of AIMET's automatic mixed precision and of accuracy-driven tuning: every layer begins at the highest
/// precision; in each step the layer is lowered whose lowering costs the least noise for the bytes that it saves. The
/// steps form a path from largest to smallest; those that no other step beats in both size and rows right are the
/// Pareto front.
package struct MixedPrecision {
  /// One step of the search.
  package struct Step: Sendable {
    /// The layer that was lowered; empty for the start.
    package let lowered: String
    /// Bits of every quantizable layer, in execution order.
    package let bits: [Int]
    /// Bytes of all quantizable weights at these bits.
    package let sizeBytes: Int
    /// How the network does.
    package let score: ModelScore
    /// Whether no step is both at least as small and at least as right, and better in one.
    package fileprivate(set) var isOnFront = false
  }

  private let study: EvaluationStudy
  private let ladder: [Int]
  private let layers: [Int]
  private var plans: [Int: QuantizationPlan] = [:]
  private let addsNoise: Bool

  /// Prepares a search over a ladder of precisions, the highest first.
  /// - Parameter addsNoise: Takes the noise of a step for the sum of what its layers cause alone, instead of trying every
  ///   layer in every step.
  package init(_ study: EvaluationStudy, ladder: [Int] = [8, 6, 4, 3, 2], addsNoise: Bool = false) {
    self.study = study
    self.addsNoise = addsNoise
    self.ladder = ladder
    layers = study.network.quantizableNodes
    for bits in ladder {
      plans[bits] = QuantizationPlan(
        study.network, calibration: study.calibration, weightBits: bits, granularity: .perChannel, inputBits: bits,
        method: .minMax)
    }
  }

  /// The plan with given bits of every layer.
  func plan(_ bits: [Int]) -> QuantizationPlan {
    var plan: QuantizationPlan = [:]
    for (layer, bits) in zip(layers, bits) { plan[layer] = plans[bits]?[layer] }
    return plan
  }

  private func size(_ bits: [Int]) -> Int {
    zip(layers, bits).reduce(0) { $0 + Self.bytes(study.network.weight(of: $1.0).count, bits: $1.1) }
  }

  private static func bytes(_ weights: Int, bits: Int) -> Int { (weights * bits + 7) / 8 }

  /// The noise that a layer causes at each precision while all others are in float.
  private func noiseAlone(_ layer: Int) -> [Double] {
    ladder.map { bits in
      study.score((plans[bits] ?? [:]).filter { $0.key == layers[layer] }).logits.noiseShare
    }
  }

  /// The steps from the highest to the lowest precision of all layers.
  /// - Complexity: O(layers^2 * precisions) runs over the rows; O(layers * precisions) where noise is added.
  package func steps() -> [Step] {
    let alone = addsNoise ? layers.indices.map { noiseAlone($0) } : []
    var levels = [Int](repeating: 0, count: layers.count)
    func bits() -> [Int] { levels.map { ladder[$0] } }
    var steps = [Step(lowered: "", bits: bits(), sizeBytes: size(bits()), score: study.score(plan(bits())))]
    while levels.contains(where: { $0 + 1 < ladder.count }) {
      var best: (layer: Int, score: ModelScore?, worth: Double)?
      for layer in layers.indices where levels[layer] + 1 < ladder.count {
        let weights = study.network.weight(of: layers[layer]).count
        let before = Self.bytes(weights, bits: ladder[levels[layer]])
        levels[layer] += 1
        let after = Self.bytes(weights, bits: ladder[levels[layer]])
        let score = addsNoise ? nil : study.score(plan(bits()))
        // Noise power for a byte saved; logits without noise are the cheapest of all.
        let noise = score?.logits.noiseShare ?? layers.indices.reduce(0) { $0 + alone[$1][levels[$1]] }
        let worth = noise / Double(max(1, before - after))
        if best.map({ worth < $0.worth }) ?? true { best = (layer, score, worth) }
        levels[layer] -= 1
      }
      guard let best else { break }
      levels[best.layer] += 1
      steps.append(
        Step(
          lowered: study.network.nodes[layers[best.layer]].name, bits: bits(), sizeBytes: size(bits()),
          score: best.score ?? study.score(plan(bits()))))
    }
    for index in steps.indices {
      steps[index].isOnFront = !steps.contains { other in
        other.sizeBytes <= steps[index].sizeBytes && other.score.correct >= steps[index].score.correct
          && (other.sizeBytes < steps[index].sizeBytes || other.score.correct > steps[index].score.correct)
      }
    }
    return steps
  }
}
