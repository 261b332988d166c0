package import TextFormats

extension ScoringNetwork {
  /// Name of the metadata entry that holds the ranges of the layers' inputs: `name=range name=range`.
  package static let rangesKey = "simrun.input_ranges"

  /// Reads a precision: `fp32`, or `w` and `a` with 2 to 8 bits each.
  static func bits(of precision: String) -> (weights: Int, inputs: Int)? {
    if precision == "fp32" { return (32, 32) }
    guard precision.hasPrefix("w"), let middle = precision.firstIndex(of: "a") else { return nil }
    let parts = [
      precision[precision.index(after: precision.startIndex)..<middle], precision[precision.index(after: middle)...],
    ]
    let bits = parts.compactMap { Int($0) }
    guard bits.count == 2, bits.allSatisfy({ (2...8).contains($0) }) else { return nil }
    return (bits[0], bits[1])
  }

  /// Prepares a network.
  /// - Parameter source: Where it came from, for messages.
  /// - Throws: `InputError` for an unknown precision, an operation that is no dense layer or rectifier, or a model without
  ///   ranges where they are needed.
  package init(_ network: Network, precision: String, source: String) throws(InputError) {
    guard let bits = Self.bits(of: precision) else {
      throw InputError(
        InputPlace(source: source), "'\(precision)' is not a precision",
        suggestion: "fp32, or w8a8 with 2 to 8 bits each")
    }
    var plan: QuantizationPlan = [:]
    if bits.weights <= 8 {
      let ranges = try Self.ranges(network, source: source)
      for index in network.quantizableNodes {
        guard let range = ranges.first(where: { $0.name == network.nodes[index].name })?.range else {
          throw InputError(
            InputPlace(source: source), "it carries no range for the input of '\(network.nodes[index].name)'")
        }
        plan[index] = LayerQuantization(
          weight: QuantizedWeight.thresholds(network.weight(of: index), .perChannel).map {
            AffineQuantizer.symmetric(threshold: $0, bits: bits.weights)
          }, input: .symmetric(threshold: range, bits: bits.inputs))
      }
    }
    try self.init(network, plan: plan, source: source)
  }

  private static func ranges(_ network: Network, source: String) throws(InputError) -> [(name: String, range: Double)] {
    guard let text = network.metadata[rangesKey] else {
      throw InputError(
        InputPlace(source: source), "it carries no ranges of its layers' inputs (metadata \(rangesKey))",
        suggestion: "train it with 'simrun quant train', or use precision=fp32")
    }
    return text.split(separator: " ").compactMap { part in
      guard let split = part.lastIndex(of: "="), let range = Double(part[part.index(after: split)...]) else {
        return nil
      }
      return (String(part[..<split]), range)
    }
  }

  /// The ranges of the layers' inputs over rows, as ``rangesKey`` holds them.
  package static func ranges(of network: Network, rows: Tensor) throws -> String {
    let calibration = try Calibration(network, rows: rows, binnings: [], keepsMagnitudes: false)
    return network.quantizableNodes.map { index in
      let range = calibration[network.nodes[index].inputs[0]]?.statistics.absoluteMaximum ?? 0
      return "\(network.nodes[index].name)=\(Double(range))"
    }.joined(separator: " ")
  }
}
