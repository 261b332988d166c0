import TextFormats

/// How a model's file is quantized, and how large it is.
package struct StoredFormat: Sendable {
  /// The size of the file and of its external data.
  package var fileBytes = 0
  package var kinds: Set<String> = []
  /// Number of weights by their bit width.
  package var weightCounts: [Int: Int] = [:]
  /// Number of weights by the bit width of their layer's input.
  package var inputCounts: [Int: Int] = [:]
  /// Stored bit width of each tensor that was converted to a wider type.
  package var narrowBits: [String: Int] = [:]
  /// The integers from which each dequantized tensor comes.
  package var levels: [String: String] = [:]
  package var hasLinearQuantizer = false
  /// The integer layers whose sums can saturate in onnxruntime on x86 processors without VNNI.
  package var saturatingLayers = 0

  package init() {}

  /// Whether anything is stored or computed in integers or 16-bit floats.
  package var isQuantized: Bool { !kinds.isEmpty || hasLinearQuantizer }

  /// For example `float`, `QDQ` or `MatMulNBits+float16`.
  package var name: String {
    // determinism: the names are sorted.
    kinds.isEmpty ? (hasLinearQuantizer ? "QDQ" : "float") : kinds.sortedOutOfLine().joined(separator: "+")
  }

  /// The bit width of most quantized weights; 32 if there are none.
  package var weightBits: Int { Self.mostCommon(weightCounts) }

  /// The bit width of most quantized layer inputs; 32 if there are none.
  package var activationBits: Int { Self.mostCommon(inputCounts) }

  private static func mostCommon(_ counts: [Int: Int]) -> Int {
    // determinism: the order is total.
    counts.filter { $0.key < 32 }.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? 32
  }
}
