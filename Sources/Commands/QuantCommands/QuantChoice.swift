import CommandSupport
import QuantEval
import Reporting
import TextFormats

/// Builds and scores the export of each configuration, and chooses the smallest one within `--max-drop`.
struct QuantChoice {
  /// A configuration as its exported file has it.
  struct Variant {
    let outcome: EvaluationStudy.Outcome
    /// `nil` if the file quantizes only the layers, and so has the score of `outcome`.
    let deployedScore: ModelScore?
    let bytes: Int
    /// Why the file that runs in integers cannot be built; the variant then quantizes only the layers.
    let failure: InputError?

    var score: ModelScore { deployedScore ?? outcome.score }
  }

  let limit: LossLimit
  let original: ModelScore
  let originalBytes: Int
  private(set) var variants: [Variant] = []
  /// The index of the smallest variant within the limit, or else of the most accurate one.
  private(set) var index = 0
  /// The export of that variant.
  private(set) var file: [UInt8] = []
  let encoding: WeightEncoding

  var chosen: Variant { variants[index] }
  var limitWords: String { limit.words(for: original) }
  var isWithinLimit: Bool { limit.allows(chosen.score) }

  init(
    _ study: EvaluationStudy, _ outcomes: [EvaluationStudy.Outcome], maxDrop: Double, encoding: WeightEncoding,
    _ invocation: Invocation
  ) throws {
    limit = LossLimit(maximum: maxDrop)
    original = study.floatScore
    originalBytes = study.original.fileBytes
    self.encoding = encoding
    for outcome in outcomes {
      var deployed: (network: DeployedNetwork, score: ModelScore)?
      var failure: InputError?
      do {
        if !invocation.flag("layers-only") { deployed = try study.deployed(outcome) }
      } catch let error as InputError {
        failure = error
      }
      let bytes =
        deployed.map { OnnxWriter.bytes($0.network, encoding: encoding) }
        ?? OnnxWriter.bytes(outcome.network, plan: outcome.plan, encoding: encoding)
      let variant = Variant(outcome: outcome, deployedScore: deployed?.score, bytes: bytes.count, failure: failure)
      if variants.isEmpty || prefers(variant, to: chosen) {
        index = variants.count
        file = bytes
      }
      variants.append(variant)
    }
  }

  /// What stands before the name of the chosen variant.
  var lead: String {
    guard variants.count > 1 else { return "" }
    return isWithinLimit ? "Smallest within \(limitWords): " : "None is within \(limitWords). Closest: "
  }

  /// `nil` unless the interval of the chosen variant's loss crosses the limit.
  private var doubt: String? {
    guard let loss = limit.worstOutput(chosen.score).accuracyLoss, limit.allows(loss: loss.interval.lowerBound),
      !limit.allows(loss: loss.interval.upperBound)
    else { return nil }
    let ends = [loss.interval.lowerBound, loss.interval.upperBound].map { DisplayNumber.fixed(100 * $0, decimals: 1) }
    return "the 95 % interval of the loss, \(ends[0]) to \(ends[1]) points, crosses the limit; use more rows"
  }

  /// The limit, and options that would give a better file.
  var facts: [Fact] {
    var facts: [Fact] = []
    if variants.count == 1 {
      facts.append(Fact("Limit", "it is \(isWithinLimit ? "" : "not ")within \(limitWords) (--max-drop)"))
    }
    if let doubt { facts.append(Fact("Certainty", doubt)) }
    if !isWithinLimit, variants.contains(where: { limit.allows($0.outcome.score) }) {
      facts.append(Fact("Try", "--layers-only, which keeps the other tensors in float and meets the limit"))
    }
    let hasNarrowWeights = variants.map(\.outcome.configuration).contains {
      $0.blockSize == nil && ($0.layerBits.min() ?? $0.weightBits) <= 4
    }
    if hasNarrowWeights, !encoding.packsInt4 {
      facts.append(Fact("Try", "--int4; without it, a weight of 4 bits or fewer takes a whole byte"))
    }
    return facts
  }

  /// Names a hidden loss of the chosen variant, or else of the smallest one that is rejected only for such a loss.
  var warnings: [String] {
    let seeminglyFine = variants.filter { limit.allows(loss: $0.score.loss) }.sorted { $0.bytes < $1.bytes }
    let all = ([chosen] + seeminglyFine).compactMap {
      limit.warning($0.score, of: "the export of \($0.outcome.configuration.name)")
    }
    return Array(all.prefix(1))
  }

  private func prefers(_ one: Variant, to other: Variant) -> Bool {
    let isAllowed = limit.allows(one.score)
    guard isAllowed == limit.allows(other.score) else { return isAllowed }
    if isAllowed, one.bytes != other.bytes { return one.bytes < other.bytes }
    return limit.rank(one.score) < limit.rank(other.score)
  }
}

extension Network {
  /// The size of its ONNX file, or of its export if it was not read from one.
  var fileBytes: Int { storedFormat.fileBytes > 0 ? storedFormat.fileBytes : OnnxWriter.bytes(self).count }
}
