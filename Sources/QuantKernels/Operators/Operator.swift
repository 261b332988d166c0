// What a node of a network does. An operator declares the shape of its output, its arithmetic, and what the
// quantizer does with it. QuantEval/Operators says how it stands in a file, and OnnxRegistry lists those that files may have.

/// Something that a node can compute.
package protocol Operator: Sendable, Hashable {
  /// The name that files and messages use.
  var name: String { get }
  /// What happens to it when the network shall run in integers.
  var quantization: QuantizationRule { get }
  /// The shape of its output.
  /// - Parameter inputs: Shapes of its inputs, then of its parameters.
  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int]
  /// Its output.
  /// - Precondition: The shapes were checked.
  func compute(_ inputs: [Tensor]) -> Tensor
}

/// What quantization does to an operator.
package enum QuantizationRule: Sendable {
  /// A layer: its weight and input are quantized, and runtimes have an integer kernel for it.
  case layer
  /// Runtimes have an integer kernel whose output has a range of its own.
  case ownRange
  /// It only picks or moves values, so input and output have one range.
  case sharedRange
  /// It takes floats and gives floats.
  case float
}

/// What is wrong with the shapes at a node.
package struct ShapeMismatch: Error {
  /// What is wrong, in words.
  package let message: String
  /// A finding.
  package init(_ message: String) { self.message = message }
}

/// The operator of a node, whichever it is.
package struct Operation: Sendable, Equatable {
  /// The operator itself.
  package let own: any Operator

  /// The operation of an operator.
  package init(_ own: some Operator) { self.own = own }

  /// The operator as one of a kind; `nil` if it is another.
  package func `as`<Kind: Operator>(_ kind: Kind.Type) -> Kind? { own as? Kind }

  /// The name that files and messages use.
  package var name: String { own.name }

  /// Whether its weight and input are what gets quantized.
  package var isQuantizable: Bool {
    if case .layer = own.quantization { return true }
    return false
  }

  /// Whether it is a convolution.
  package var isConvolution: Bool { own is Convolution }

  /// Whether it is a dense layer.
  package var isDense: Bool { own is Dense }

  /// Whether two operations are the same.
  package static func == (one: Operation, other: Operation) -> Bool { one.own.isEqual(to: other.own) }
}

extension Operator {
  fileprivate func isEqual(to other: any Operator) -> Bool { other as? Self == self }
}

extension Operation {
  /// The limits of a rectifier or clip.
  package var limits: (minimum: Float, maximum: Float)? {
    switch self.as(Pointwise.self) {
    case .relu: (0, .infinity)
    case .clip(let minimum, let maximum): (minimum, maximum)
    default: nil
    }
  }

  /// What quantization does to it.
  package var quantization: QuantizationRule { own.quantization }
}
