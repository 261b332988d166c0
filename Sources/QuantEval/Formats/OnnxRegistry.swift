internal import TextFormats

/// Operators of files: what each becomes when a model is read.
protocol OnnxForm: SendableMetatype {
  /// Names in files.
  static var types: [String] { get }
  /// Names in onnxruntime's domain, `com.microsoft`.
  static var microsoftTypes: [String] { get }
  /// Adds what a node of the file does.
  static func read(_ node: OnnxNode, _ reader: inout OnnxReader) throws(InputError)
}

extension OnnxForm {
  static var microsoftTypes: [String] { [] }
}

/// An operator that can be read from a file and written to one.
protocol OnnxOperator: Operator, OnnxForm {
  /// Says how it stands in a file, given its inputs; the name is that of the operator.
  func write(_ draft: inout OnnxDraft)
  /// The opset that brought it.
  var sinceOpset: Int64 { get }
}

extension OnnxOperator {
  func write(_ draft: inout OnnxDraft) {}
  var sinceOpset: Int64 { 13 }
}

/// All operators that files may have.
enum OnnxRegistry {
  private static let forms: [any OnnxForm.Type] = [
    BranchForm.self, ChannelNormalization.self, Concatenation.self, ConstantForm.self, Convolution.self, Dense.self,
    DynamicQuantizationForm.self, ElementGathering.self, Expansion.self, Extremum.self, Flattening.self, Gathering.self,
    GlobalAveragePooling.self, GroupNormalization.self,
    IntegerLayerForm.self, LayerNormalization.self, MatrixMultiplication.self, Padding.self, Pairwise.self,
    PixelShuffle.self, Pointwise.self, Pooling.self,
    Quantizing.self, Recurrence.self, Reduction.self, Reshaping.self, Resizing.self, Selection.self, Slicing.self,
    Softmax.self, Transposition.self, TransposedConvolution.self, BlockQuantizationForm.self, QOperatorForm.self,
  ]

  private static let byType: [String: any OnnxForm.Type] = {
    var table: [String: any OnnxForm.Type] = [:]
    for form in forms { for type in form.types { table[type] = form } }
    return table
  }()

  /// Names of all operators, in order.
  static let types = forms.flatMap { $0.types }.sorted()

  /// How an operator is read.
  static func form(_ node: OnnxNode) -> (any OnnxForm.Type)? {
    if node.domain == "com.microsoft" { return forms.first { $0.microsoftTypes.contains(node.type) } }
    return node.domain.isEmpty || node.domain == "ai.onnx" ? byType[node.type] : nil
  }
}
